package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.data.files.ClusterLock;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.RestorationPlan.Kind;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.reversal.GuestUpdate;
import org.jpmxcfs.fuse.proxmox.reversal.Versions;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Writes planned actions as Proxmox's own tools would: a guest through the API, other files under
 * their cluster locks. It writes nothing over a newer version, and reads each result back.
 */
final class PlanWriter {
    /** How long a change that another node has acknowledged may take to arrive here. */
    private static final Duration ARRIVES_WITHIN = Duration.ofSeconds(5);

    private final RestorationTarget target;
    private final Consumer<String> remarks;

    /** A writer that passes on sentences about results, such as that a change is pending. */
    PlanWriter(RestorationTarget target, Consumer<String> remarks) {
        this.target = target;
        this.remarks = remarks;
    }

    /** Writes none of the actions unless all locks are free and all files are as planned. */
    void write(List<Action> actions, Consumer<Action> written) throws IOException {
        underLocks(
                lockedPaths(actions).iterator(),
                target.files(),
                files -> {
                    for (Action action : actions) {
                        requireAsPlanned(files, action);
                        requireStillStopped(action);
                    }
                    // Proxmox may refuse, so it is asked before any file is written.
                    List<Action> ordered = new ArrayList<>(actions);
                    ordered.sort((one, other) -> Boolean.compare(isForApi(other), isForApi(one)));
                    for (Action action : ordered) {
                        write(files, action);
                        written.accept(action);
                    }
                    return null;
                });
    }

    /** One path for each lock that is needed, in one order for all writers. */
    private List<String> lockedPaths(List<Action> actions) throws IOException {
        SortedMap<String, String> byLock = new TreeMap<>();
        // Without this directory no tool of Proxmox has ever run here.
        if (target.files().kind(TreePaths.LOCKS) == SharedFiles.Kind.DIRECTORY) {
            for (Action action : actions) {
                if (action.kind() != Kind.MAKE_DIRECTORY && ClusterLock.isUsedFor(action.path())) {
                    byLock.put(ClusterLock.nameFor(action.path()), action.path());
                }
            }
        }
        return List.copyOf(byLock.values());
    }

    private static Void underLocks(
            Iterator<String> paths, SharedFiles files, ClusterLock.Work<Void> work)
            throws IOException {
        if (!paths.hasNext()) {
            return work.run(files);
        }
        return ClusterLock.ofFile(files, paths.next(), LockSupport::parkNanos)
                .hold(locked -> underLocks(paths, locked, work));
    }

    private static void requireAsPlanned(SharedFiles files, Action action) throws IOException {
        if (action.kind() != Kind.MAKE_DIRECTORY) {
            RestorationPlan.requireUnchanged(
                    action.path(), action.present(), files.readIfFile(action.path()));
        }
    }

    /** A guest may have been started while the question waited; its file does not show that. */
    private void requireStillStopped(Action action) throws IOException {
        GuestPath guest = GuestPath.parse(action.path());
        if (guest != null && action.kind() == Kind.DELETE) {
            target.api().ifPresent(ProxmoxApi::forget);
            target.requireStopped(guest);
        }
    }

    private void write(SharedFiles files, Action action) throws IOException {
        requireAsPlanned(files, action);
        Optional<GuestUpdate> update = updateFor(action);
        if (update.isPresent()) {
            update(files, action, update.get(), target.api().orElseThrow());
            return;
        }
        switch (action.kind()) {
            case DELETE -> files.delete(action.path());
            case MAKE_DIRECTORY -> files.makeDirectory(action.path());
            case CREATE, REPLACE -> files.replace(action.path(), action.content());
        }
        Optional<byte[]> wanted = Optional.ofNullable(action.content());
        if (!Versions.isSame(wanted, target.files().readIfFile(action.path()))) {
            throw new RefusedException(
                    Printable.path(action.path()) + " was written, and changed again at once",
                    "'jpmxcfs history' shows by whom");
        }
    }

    private boolean isForApi(Action action) {
        return updateFor(action).isPresent();
    }

    /** The update of a guest that needs the API. A damaged file is beyond what the API can do. */
    private Optional<GuestUpdate> updateFor(Action action) {
        return target.api()
                .flatMap(api -> action.guestUpdate())
                .filter(update -> !update.parameters().isEmpty())
                .filter(
                        update ->
                                update.present()
                                        .file()
                                        .otherLines()
                                        .equals(update.wanted().file().otherLines()));
    }

    private void update(SharedFiles files, Action action, GuestUpdate update, ProxmoxApi api)
            throws IOException {
        GuestPath guest = GuestPath.parse(action.path());
        String name = update.present().key().toString();
        Map<String, String> parameters = update.parameters();
        byte[] present = action.present().orElseThrow();
        try {
            api.update(guest, present, parameters);
        } catch (IOException refused) {
            boolean isUntouched = dropLeftovers(files, guest, update, api);
            throw new RefusedException(
                    name + ": " + refused.getMessage(),
                    isUntouched
                            ? "--without-api writes its file directly"
                            : "a part was applied: see '%s pending %d'"
                                    .formatted(guest.type().command(), guest.id()));
        }
        Polling.await(
                ARRIVES_WITHIN,
                () -> {
                    GuestSettings seen = read(files, guest);
                    return update.missedIn(new GuestSettings(seen.key(), update.withRest(seen)))
                            .isEmpty();
                });
        GuestSettings updated = read(files, guest);
        Optional<byte[]> completed = update.withRest(updated).content();
        if (!Versions.isSame(completed, updated.file().content())) {
            RestorationTarget.requireUnlocked(guest, updated.file().content().orElseThrow());
            files.replace(action.path(), completed.orElseThrow());
        }
        GuestSettings result = read(files, guest);
        List<String> missed = update.missedIn(result);
        if (!missed.isEmpty()) {
            throw new RefusedException(
                    "%s: Proxmox accepted the request, but did not set %s as planned"
                            .formatted(name, String.join(", ", missed)),
                    "see '%s config %d'".formatted(guest.type().command(), guest.id()));
        }
        List<String> pending = update.pendingIn(result);
        if (!pending.isEmpty()) {
            remarks.accept(
                    "%s: %s %s pending until the guest restarts"
                            .formatted(
                                    name,
                                    String.join(", ", pending),
                                    pending.size() == 1 ? "is" : "are"));
        }
    }

    /**
     * Reverts the pending changes that a refused request has left, which the next edit would apply.
     * Returns whether the settings are as before.
     */
    private static boolean dropLeftovers(
            SharedFiles files, GuestPath guest, GuestUpdate update, ProxmoxApi api)
            throws IOException {
        GuestSettings left = read(files, guest);
        List<String> leftovers =
                update.pendingIn(left).stream()
                        .filter(setting -> !update.present().isPending(setting))
                        .toList();
        if (!leftovers.isEmpty()) {
            try {
                api.update(
                        guest,
                        left.file().content().orElseThrow(),
                        Map.of("revert", String.join(",", leftovers)));
            } catch (IOException refusedAgain) {
                return false;
            }
        }
        return update.present().changesTo(read(files, guest)).isEmpty();
    }

    private static GuestSettings read(SharedFiles files, GuestPath guest) throws IOException {
        return GuestSettings.read(guest, files.read(guest.toString()))
                .orElseThrow(
                        () ->
                                new RefusedException(
                                        guest + " was moved or deleted a moment ago",
                                        "run the command again"));
    }
}
