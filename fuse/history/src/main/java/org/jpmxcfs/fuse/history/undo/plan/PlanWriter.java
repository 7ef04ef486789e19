package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Rejection;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Step;
import org.jpmxcfs.fuse.history.undo.reversal.ApiUpdate;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Writes planned actions as Proxmox's own tools would: through the API where that has a way,
 * otherwise under the cluster lock of the file. It writes nothing over a newer version, and reads
 * each result back. If a step fails, it takes back the earlier ones.
 */
final class PlanWriter {
    /** How long a change that another node has acknowledged may take to arrive here. */
    private static final Duration ARRIVES_WITHIN = Duration.ofSeconds(5);

    private static final String SDN_LOCK = "sdn/.lock";

    /**
     * A step that may have changed its file.
     *
     * @param left the file as the step has left it; the wanted one while that is unknown
     */
    private record Begun(Step step, Optional<byte[]> left) {}

    private final RestorationTarget target;
    private final Map<String, Optional<byte[]>> earlier;
    private final Consumer<Action> announced;
    private final List<String> remarks = new ArrayList<>();
    private final Map<String, Begun> begun = new LinkedHashMap<>(); // by path
    private Optional<Rejection> rejection = Optional.empty();

    /**
     * A writer for one list of steps.
     *
     * @param earlier contents that files had once, by path
     * @param announced gets each request to the API, and each rollback, before it begins
     */
    PlanWriter(
            RestorationTarget target,
            Map<String, Optional<byte[]>> earlier,
            Consumer<Action> announced) {
        this.announced = announced;
        this.target = target;
        this.earlier = earlier;
    }

    /**
     * Carries out all steps or none, and returns sentences about the result.
     *
     * @param written gets the actions that have happened; after a failure, those that remain
     */
    List<String> write(List<Step> steps, Consumer<Action> written) throws IOException {
        try {
            write(steps);
        } catch (IOException failure) {
            throw takeBack(failure, written);
        }
        steps.forEach(step -> written.accept(step.action()));
        return remarks;
    }

    /** What Proxmox has rejected, if that has stopped the steps and all of them were set back. */
    Optional<Rejection> rejection() {
        return rejection;
    }

    /**
     * Carries out no step unless all locks are free and all files are as planned. No lock is held
     * during a request, because Proxmox takes the same locks.
     */
    private void write(List<Step> steps) throws IOException {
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
                    return write(files, all.subList(0, leading));
                });
        List<Action> rest = new ArrayList<>();
        for (Step step : steps.subList(leading, steps.size())) {
            if (step.update().isPresent()) {
                update(step.action(), step.update().get());
            } else {
                rest.add(step.action());
            }
        }
        underLocks(rest, files -> write(files, rest));
    }

    /** Takes back the begun steps, newest first. Returns the failure with the outcome. */
    private IOException takeBack(IOException failure, Consumer<Action> remaining) {
        List<Begun> steps = List.copyOf(begun.values()).reversed();
        List<String> outcomes = new ArrayList<>();
        int count = 0;
        for (Begun one : steps) {
            Action action = one.step.action();
            try {
                count += takeBack(one) ? 1 : 0;
            } catch (IOException stays) {
                remaining.accept(action);
                rejection = Optional.empty();
                outcomes.add(
                        "%s could not be rolled back (%s)"
                                .formatted(nameOf(action), RestorationPlan.reason(stays)));
            }
        }
        if (count > 0) {
            outcomes.add(
                    0,
                    "the partial changes to %s were rolled back"
                            .formatted(Plural.of(count, "file")));
        }
        return outcomes.isEmpty()
                ? failure
                : new UserException(
                        RestorationPlan.reason(failure) + "; " + String.join("; ", outcomes));
    }

    /** Returns whether there was something to take back. */
    private boolean takeBack(Begun one) throws IOException {
        Action action = one.step.action();
        String path = action.path();
        Optional<byte[]> now = read(action);
        if (action.kind().displacesGuest()) {
            return takeBackDisplacement(action, now);
        } else if (action.present().isEmpty() && action.wanted().isEmpty()) { // a directory
            boolean isMade = action.kind() == Kind.MAKE_DIRECTORY;
            if (isMade != (target.files().kind(path) == SharedFiles.Kind.DIRECTORY)) {
                return false;
            }
            Kind kind = isMade ? Kind.DELETE : Kind.MAKE_DIRECTORY;
            writeAlone(new Action(kind, path, null, now), Optional.empty());
            return true;
        }
        Optional<byte[]> content = Versions.isSame(now, action.present()) ? now : without(one, now);
        if (Versions.isSame(now, content)) {
            return false;
        }
        // Only the API takes a setting back in a running guest.
        Optional<ApiUpdate> update =
                one.step
                        .update()
                        .filter(sent -> !sent.changesOnlyFile())
                        .flatMap(_ -> ApiUpdate.of(path, now, content));
        writeAlone(replacement(path, now, content), update);
        return true;
    }

    private boolean takeBackDisplacement(Action action, Optional<byte[]> now) throws IOException {
        byte[] present = action.present().orElseThrow();
        Optional<byte[]> atSource = target.files().readIfFile(action.presentPath());
        if (Versions.isSame(atSource, action.present())) {
            return false;
        } else if (now.isEmpty() && atSource.isEmpty()) {
            writeAlone(replacement(action.presentPath(), now, action.present()), Optional.empty());
        } else if (Versions.isSame(now, action.wanted())
                || Versions.isSame(now, action.present())) {
            writeAlone(action.reversed(now.orElseThrow(), present), Optional.empty());
        } else {
            throw new RefusedException(
                    "another program has changed the file in the meantime", whereToLook(action));
        }
        return true;
    }

    /** The content of a file without the effect of a step. */
    private static Optional<byte[]> without(Begun one, Optional<byte[]> now) throws IOException {
        Action action = one.step.action();
        if (one.step.update().isPresent()) {
            return one.step.update().get().takenBack(one.left, now);
        } else if (!Versions.isSame(now, one.left)) {
            throw new RefusedException(
                    "another program has changed the file in the meantime", whereToLook(action));
        } else if (action.path().equals(CorosyncConf.PATH) && action.kind() == Kind.REPLACE) {
            // Nodes ignore a version whose number is not higher.
            return Optional.of(
                    ConfigVersion.successor(action.present().orElseThrow(), now.orElseThrow()));
        }
        return action.present();
    }

    private static Action replacement(String path, Optional<byte[]> now, Optional<byte[]> content) {
        Kind kind = content.isEmpty() ? Kind.DELETE : now.isEmpty() ? Kind.CREATE : Kind.REPLACE;
        return new Action(kind, path, content.orElse(null), now);
    }

    /** Carries out a step that is not taken back by itself. */
    private void writeAlone(Action action, Optional<ApiUpdate> update) throws IOException {
        if (update.isEmpty()) {
            announced.accept(action);
        }
        new PlanWriter(target, Map.of(), announced).write(List.of(new Step(action, update)));
    }

    private void requireSendable(Step step) throws RefusedException {
        GuestPath guest = GuestPath.parse(step.action().path());
        for (ProxmoxRequest request : step.update().map(ApiUpdate::requests).orElse(List.of())) {
            if (guest != null && target.api().orElseThrow().wouldGarble(guest, request)) {
                throw rejected(
                        step.action(),
                        List.of(request),
                        "pvesh would garble a non-ASCII value when forwarding it to node "
                                + guest.node(),
                        "run the command on that node");
            }
        }
    }

    private void underLocks(List<Action> actions, ClusterLock.Work<Void> work) throws IOException {
        List<String> paths =
                actions.stream()
                        .filter(action -> action.kind() != Kind.MAKE_DIRECTORY)
                        .map(Action::path)
                        .toList();
        ClusterLock.holdFor(target.files(), paths, work);
    }

    private static void requireAsPlanned(SharedFiles files, Action action) throws IOException {
        if (action.kind() != Kind.MAKE_DIRECTORY) {
            RestorationPlan.requireUnchanged(
                    action.presentPath(), action.present(), files.readIfFile(action.presentPath()));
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
                    "try again when it has released the lock");
        }
    }

    /** A guest may have been started while the question waited; its file does not show that. */
    private void requireStillStopped(Action action) throws IOException {
        GuestPath guest = GuestPath.parse(action.presentPath());
        if (guest != null
                && (action.kind() == Kind.DELETE
                        || action.kind().displacesGuest()
                        || action.changesSlot())) {
            target.api().ifPresent(ProxmoxApi::forget);
            if (action.kind() != Kind.MOVE || target.mayRun(guest)) {
                target.requireStopped(guest);
            }
        }
    }

    private Void write(SharedFiles files, List<Action> actions) throws IOException {
        for (Action action : actions) {
            if (!isDone(action)) {
                write(files, action);
            }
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
        begin(action, Optional.empty(), action.wanted());
        switch (action.kind()) {
            case DELETE -> files.delete(action.path());
            case MAKE_DIRECTORY -> files.makeDirectory(action.path());
            case CREATE, REPLACE -> files.replace(action.path(), action.content());
            case EXCHANGE -> {
                files.delete(action.presentPath());
                files.replace(action.path(), action.content());
            }
            case MOVE -> {
                if (files.move(action.presentPath(), action.path())
                        && !Versions.isSame(action.present(), action.wanted())) {
                    files.replace(action.path(), action.content());
                }
            }
        }
        if (!Versions.isSame(action.wanted(), read(action))) {
            throw new RefusedException(
                    Printable.path(action.path())
                            + " was written, but another program changed it immediately afterwards",
                    "'jpmxcfs history' shows who changed it");
        }
    }

    private void begin(Action action, Optional<ApiUpdate> update, Optional<byte[]> left) {
        begun.put(action.path(), new Begun(new Step(action, update), left));
    }

    private void update(Action action, ApiUpdate update) throws IOException {
        if (isDone(action)) {
            return;
        }
        requireAsPlanned(target.files(), action);
        begin(action, Optional.of(update), action.wanted());
        announced.accept(action);
        List<ProxmoxRequest> requests = new ArrayList<>(update.requests());
        update.digest()
                .ifPresent(digest -> requests.set(0, requests.getFirst().with("digest", digest)));
        for (ProxmoxRequest request : requests) {
            try {
                target.api().orElseThrow().send(request);
            } catch (IOException refused) {
                if (!writesInstead(action, update, refused.getMessage())) {
                    throw rejected(
                            action,
                            List.of(request),
                            refused.getMessage(),
                            cleanUp(action, update)
                                    ? remedyFor(refused.getMessage())
                                    : "some settings may be left as pending changes: "
                                            + whereToLook(action));
                }
                return;
            }
            begin(action, Optional.of(update), read(action));
        }
        Polling.await(
                ARRIVES_WITHIN, () -> update.missedIn(update.completed(read(action))).isEmpty());
        underLocks(List.of(action), files -> complete(files, action, update));
        Optional<byte[]> result = read(action);
        begin(action, Optional.of(update), result);
        List<String> missed = update.missedIn(result);
        if (missed.isEmpty()) {
            remarks.addAll(update.remarksOn(result));
        } else if (!Versions.isSame(result, action.present())
                || !writesInstead(action, update, ApiUpdate.IGNORED)) {
            throw rejected(
                    action,
                    requests,
                    "Proxmox accepted the request, but did not set %s as planned"
                            .formatted(String.join(", ", missed)),
                    whereToLook(action));
        }
    }

    /** Never a direct write: the file would then contradict what a running guest has. */
    private static String remedyFor(String rejection) {
        if (rejection.contains("hotplug problem")) {
            return "stop the guest, then try again";
        }
        return rejection.contains("checksum mismatch") ? "try again" : "";
    }

    private RefusedException rejected(
            Action action, List<ProxmoxRequest> requests, String why, String remedy) {
        String reason = nameOf(action) + ": " + why;
        rejection = Optional.of(new Rejection(action.path(), requests, reason));
        return new RefusedException(reason, remedy);
    }

    /** Writes the file if the API cannot create its content. Returns whether it has. */
    private boolean writesInstead(Action action, ApiUpdate update, String why) throws IOException {
        Optional<byte[]> now = read(action);
        Optional<byte[]> left = begun.get(action.path()).left;
        if (!earlier.containsKey(action.path())
                || !update.isBeyondApi(why, earlier.get(action.path()))
                || !Versions.isSame(update.takenBack(left, now), action.present())) {
            return false;
        }
        writeAlone(replacement(action.path(), now, action.wanted()), Optional.empty());
        begin(action, Optional.of(update), action.wanted());
        remarks.add(
                "%s was written directly, because the API cannot make this change (%s)%s"
                        .formatted(
                                nameOf(action),
                                why,
                                update.changesOnlyFile()
                                        ? ""
                                        : "; a running guest gets the change at its next start"));
        return true;
    }

    /** Discards what a refused request has left. Returns whether that has succeeded. */
    private boolean cleanUp(Action action, ApiUpdate update) throws IOException {
        try {
            for (ProxmoxRequest request : update.cleanUp(read(action))) {
                announced.accept(replacement(action.path(), read(action), action.present()));
                target.api().orElseThrow().send(request);
            }
        } catch (IOException refusedAgain) {
            return false;
        }
        return true;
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
                ? "see 'jpmxcfs history %s'".formatted(ShellWord.ofTree(action.path()))
                : "see '%s pending %d'".formatted(guest.type().command(), guest.id());
    }
}
