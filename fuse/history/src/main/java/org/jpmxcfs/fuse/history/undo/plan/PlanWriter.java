package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Step;
import org.jpmxcfs.fuse.history.undo.reversal.ApiUpdate;
import org.jpmxcfs.fuse.history.undo.reversal.GuestUpdate;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Writes planned actions as Proxmox's own tools would: through the API where that has a way,
 * otherwise under the cluster lock of the file. It writes nothing over a newer version, and reads
 * each result back.
 */
final class PlanWriter {
    /** How long a change that another node has acknowledged may take to arrive here. */
    private static final Duration ARRIVES_WITHIN = Duration.ofSeconds(5);

    private static final String SDN_LOCK = "sdn/.lock";

    private final RestorationTarget target;
    private final Consumer<String> remarks;

    /** A writer that passes on sentences about results, such as that a change is pending. */
    PlanWriter(RestorationTarget target, Consumer<String> remarks) {
        this.target = target;
        this.remarks = remarks;
    }

    /**
     * Carries out no step unless all locks are free and all files are as planned. No lock is held
     * during a request, because Proxmox takes the same locks.
     */
    void write(List<Step> steps, Consumer<Action> written) throws IOException {
        for (Step step : steps) {
            requireSendable(step);
        }
        List<Action> all = steps.stream().map(Step::action).toList();
        int leading = (int) steps.stream().takeWhile(step -> step.update().isEmpty()).count();
        underLocks(
                all,
                files -> {
                    for (Action action : all) {
                        requireAsPlanned(files, action);
                        requireStillStopped(action);
                    }
                    requireSdnUnlocked(files, all);
                    return write(files, all.subList(0, leading), written);
                });
        List<Action> rest = new ArrayList<>();
        for (Step step : steps.subList(leading, steps.size())) {
            if (step.update().isPresent()) {
                update(step.action(), step.update().get());
                written.accept(step.action());
            } else {
                rest.add(step.action());
            }
        }
        underLocks(rest, files -> write(files, rest, written));
    }

    private void requireSendable(Step step) throws RefusedException {
        GuestPath guest = GuestPath.parse(step.action().path());
        for (ProxmoxRequest request : step.update().map(ApiUpdate::requests).orElse(List.of())) {
            if (guest != null && target.api().orElseThrow().wouldGarble(guest, request)) {
                throw new RefusedException(
                        "%s: pvesh would garble a value that is not ASCII on the way to %s"
                                .formatted(nameOf(step.action()), guest.node()),
                        "run the command on that node, or give --without-api");
            }
        }
    }

    private void underLocks(List<Action> actions, ClusterLock.Work<Void> work) throws IOException {
        underLocks(lockedPaths(actions).iterator(), target.files(), work);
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

    /** Whoever holds this token prepares changes of SDN, and will apply all that is pending. */
    private static void requireSdnUnlocked(SharedFiles files, List<Action> actions)
            throws IOException {
        List<String> paths = actions.stream().map(Action::path).toList();
        if (paths.stream().anyMatch(path -> path.startsWith("sdn/") && path.endsWith(".cfg"))
                && !paths.contains(SDN_LOCK)
                && files.kind(SDN_LOCK) == SharedFiles.Kind.FILE) {
            throw new RefusedException(
                    "SDN is locked by a program that is changing it",
                    "wait for it, or run 'pvesh delete /cluster/sdn/lock --force 1'");
        }
    }

    /** A guest may have been started while the question waited; its file does not show that. */
    private void requireStillStopped(Action action) throws IOException {
        GuestPath guest = GuestPath.parse(action.path());
        boolean changesSlot = action.guestUpdate().filter(GuestUpdate::changesSlot).isPresent();
        if (guest != null && (action.kind() == Kind.DELETE || changesSlot)) {
            target.api().ifPresent(ProxmoxApi::forget);
            target.requireStopped(guest);
        }
    }

    private Void write(SharedFiles files, List<Action> actions, Consumer<Action> written)
            throws IOException {
        for (Action action : actions) {
            if (!isDone(action)) {
                write(files, action);
            }
            written.accept(action);
        }
        return null;
    }

    /** A request may have done it already: Proxmox deletes the secret of a token with the token. */
    private boolean isDone(Action action) throws IOException {
        return !Versions.isSame(action.present(), action.wanted())
                && Versions.isSame(read(action), action.wanted());
    }

    private void write(SharedFiles files, Action action) throws IOException {
        requireAsPlanned(files, action);
        switch (action.kind()) {
            case DELETE -> files.delete(action.path());
            case MAKE_DIRECTORY -> files.makeDirectory(action.path());
            case CREATE, REPLACE -> files.replace(action.path(), action.content());
        }
        if (!Versions.isSame(action.wanted(), read(action))) {
            throw new RefusedException(
                    Printable.path(action.path()) + " was written, and changed again at once",
                    "'jpmxcfs history' shows by whom");
        }
    }

    private void update(Action action, ApiUpdate update) throws IOException {
        if (isDone(action)) {
            return;
        }
        requireAsPlanned(target.files(), action);
        send(action, update);
        Polling.await(
                ARRIVES_WITHIN, () -> update.missedIn(update.completed(read(action))).isEmpty());
        underLocks(List.of(action), files -> complete(files, action, update));
        Optional<byte[]> result = read(action);
        List<String> missed = update.missedIn(result);
        if (!missed.isEmpty()) {
            throw new RefusedException(
                    "%s: Proxmox accepted the request, but did not set %s as planned"
                            .formatted(nameOf(action), String.join(", ", missed)),
                    whereToLook(action));
        }
        update.remarksOn(result).forEach(remarks);
    }

    private void send(Action action, ApiUpdate update) throws IOException {
        List<ProxmoxRequest> requests = new ArrayList<>(update.requests());
        update.digest()
                .ifPresent(digest -> requests.set(0, requests.get(0).with("digest", digest)));
        try {
            send(requests);
        } catch (IOException refused) {
            throw new RefusedException(
                    nameOf(action) + ": " + refused.getMessage(),
                    cleanUp(action, update)
                            ? "--without-api writes its file directly"
                            : "a part was applied: " + whereToLook(action));
        }
    }

    private void send(List<ProxmoxRequest> requests) throws IOException {
        for (ProxmoxRequest request : requests) {
            target.api().orElseThrow().send(request);
        }
    }

    /** Discards what a refused request has left. Returns whether the settings are as before. */
    private boolean cleanUp(Action action, ApiUpdate update) throws IOException {
        try {
            send(update.cleanUp(read(action)));
        } catch (IOException refusedAgain) {
            return false;
        }
        Optional<ObjectFile> left = ObjectFile.read(action.path(), read(action));
        return ObjectFile.read(action.path(), action.present())
                .flatMap(before -> left.map(before::changesTo))
                .filter(List::isEmpty)
                .isPresent();
    }

    /** Writes the changes that the API does not take. */
    private static Void complete(SharedFiles files, Action action, ApiUpdate update)
            throws IOException {
        Optional<byte[]> left = files.readIfFile(action.path());
        Optional<byte[]> completed = update.completed(left);
        if (Versions.isSame(completed, left)) {
            return null;
        }
        GuestPath guest = GuestPath.parse(action.path());
        if (guest != null && left.isPresent()) {
            RestorationTarget.requireUnlocked(guest, left.get());
        }
        if (completed.isPresent()) {
            files.replace(action.path(), completed.get());
        } else {
            files.delete(action.path());
        }
        return null;
    }

    private Optional<byte[]> read(Action action) throws IOException {
        return target.files().readIfFile(action.path());
    }

    private static String nameOf(Action action) {
        GuestPath guest = GuestPath.parse(action.path());
        return guest == null ? Printable.path(action.path()) : ObjectFile.keyOf(guest).toString();
    }

    private static String whereToLook(Action action) {
        GuestPath guest = GuestPath.parse(action.path());
        return guest == null
                ? "see 'jpmxcfs history %s'".formatted(Printable.path(action.path()))
                : "see '%s pending %d'".formatted(guest.type().command(), guest.id());
    }
}
