package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.undo.reversal.ApiUpdate;
import org.jpmxcfs.fuse.history.undo.reversal.GuestUpdate;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.proxmox.UsedGuestIds;
import org.jpmxcfs.fuse.proxmox.check.ChangeCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.FindingCode;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The actions that give files an earlier or prepared content. The plan can be shown before it is
 * carried out; a file that others change in between is not written.
 *
 * <p>{@link ActionPlanner} collects the actions, {@link KeepPolicy} judges them, and {@link
 * PlanWriter} writes them.
 */
public final class RestorationPlan {
    private final RestorationTarget target;
    private final List<Action> actions;
    private final Set<String> direct;
    private final SortedMap<String, String> kept;
    private final List<String> notes;
    private final List<String> remarks = new ArrayList<>();
    private final Map<String, Optional<byte[]>> earlier = new HashMap<>();

    public enum Kind {
        DELETE,
        MAKE_DIRECTORY,
        CREATE,
        REPLACE,
        /** The configuration of a guest goes to the directory of another node. */
        MOVE,
        /** A guest ends, and an earlier one with its id returns. One write would be an edit. */
        EXCHANGE;

        /** Whether it takes the place of a guest's file, which may be on another node. */
        public boolean displacesGuest() {
            return this == MOVE || this == EXCHANGE;
        }

        /** Its name in JSON. */
        public String word() {
            return this == MAKE_DIRECTORY ? "mkdir" : name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One change of the tree.
     *
     * @param content null for directories and deletions
     * @param presentPath differs from the path only for a move or an exchange
     * @param present the content when the plan was made; empty if there was no file
     * @param refusal why it will not be carried out, with the remedy
     */
    public record Action(
            Kind kind,
            String path,
            byte[] content,
            String presentPath,
            Optional<byte[]> present,
            Optional<String> refusal) {
        Action(Kind kind, String path, byte[] content, Optional<byte[]> present) {
            this(kind, path, content, path, present, Optional.empty());
        }

        /** This move or exchange the other way, from the content that it has left. */
        Action reversed(byte[] left, byte[] earlier) {
            return new Action(
                    kind, presentPath, earlier, path, Optional.of(left), Optional.empty());
        }

        /** This action in the place of a guest that another one removes or replaces. */
        Action inPlaceOf(Action source, Kind joined) {
            return new Action(joined, path, content, source.path, source.present, refusal);
        }

        Action withContent(byte[] other) {
            return new Action(kind, path, other, presentPath, present, refusal);
        }

        Action refused(String why) {
            return new Action(kind, path, content, presentPath, present, Optional.of(why));
        }

        /** The present size; 0 if there is no file. */
        public long sizeNow() {
            return present.map(bytes -> bytes.length).orElse(0);
        }

        public FileDifference difference() {
            return new FileDifference(path, present.orElse(null), path, content);
        }

        /** The settings that it changes, if it replaces the configuration of a guest. */
        public Optional<GuestUpdate> guestUpdate() {
            GuestPath guest = GuestPath.parse(path);
            if (guest == null || kind != Kind.REPLACE) {
                return Optional.empty();
            }
            return GuestUpdate.of(guest, present, wanted());
        }

        /** Whether a volume goes to another slot, for which its guest must be stopped. */
        public boolean changesSlot() {
            return guestUpdate().filter(GuestUpdate::changesSlot).isPresent();
        }

        /** The content afterwards; empty if there is no file then. */
        public Optional<byte[]> wanted() {
            return Optional.ofNullable(content);
        }
    }

    /**
     * An action with the way to carry it out.
     *
     * @param update its requests to Proxmox's API; empty if the file is written directly
     */
    public record Step(Action action, Optional<ApiUpdate> update) {}

    /** Why actions were not carried out, for users. */
    public record Failure(String reason, Optional<Rejection> rejection) {}

    /**
     * The requests for a file that Proxmox has not carried out.
     *
     * @param reason Proxmox's, without a remedy
     */
    public record Rejection(String path, List<ProxmoxRequest> requests, String reason) {}

    /** The files at the paths in {@code direct} are written without the API. */
    RestorationPlan(
            RestorationTarget target,
            List<Action> actions,
            Set<String> direct,
            SortedMap<String, String> kept,
            List<String> notes) {
        this.target = target;
        this.actions = List.copyOf(actions);
        this.direct = Set.copyOf(direct);
        this.kept = Collections.unmodifiableSortedMap(kept);
        this.notes = Stream.concat(notes.stream(), wayOfGuests().stream()).toList();
    }

    /** Says which guests do not get their settings through the API, although there is one. */
    private Optional<String> wayOfGuests() {
        String way =
                target.bypassesApi()
                        ? "; the change is not applied to a running guest, which keeps using its current disks and devices"
                        : "";
        List<Action> ofGuests =
                actions.stream()
                        .filter(it -> target.api().isPresent() || target.bypassesApi())
                        .filter(it -> it.kind == Kind.REPLACE)
                        .filter(it -> it.refusal.isEmpty() && GuestPath.parse(it.path) != null)
                        .toList();
        return StepOrder.of(ofGuests, direct, target).stream()
                .filter(step -> step.update.isEmpty())
                .map(step -> ObjectFile.keyOf(GuestPath.parse(step.action.path)).toString())
                .reduce((one, other) -> one + ", " + other)
                .map(guests ->
                        guests
                                + ": the configuration file is written directly, without Proxmox's API"
                                + way);
    }

    /** Plans to restore a guest or a path as of a moment; see {@link PastPlanner}. */
    public static RestorationPlan of(
            OpenPast past,
            Subject subject,
            Moment moment,
            RestorationTarget now,
            boolean isExact,
            GuestHistory guests,
            ProgressListener progress)
            throws IOException {
        try (PastState then = past.at(moment, progress)) {
            RestorationPlan plan =
                    new PastPlanner(past, then, subject, now, isExact, guests).plan();
            plan.actions.forEach(action -> plan.earlier.put(action.path, action.wanted()));
            return plan;
        }
    }

    /**
     * Plans to write files, and to delete those without a content. If exact, a file may replace a
     * directory.
     */
    public static RestorationPlan of(
            SortedMap<String, byte[]> wanted,
            RestorationTarget target,
            KeepPolicy policy,
            boolean isExact)
            throws IOException {
        return new ActionPlanner(target, policy, isExact).plan(wanted);
    }

    /**
     * Plans to write files, to make directories, and to delete directories that would be empty.
     *
     * @param directories for each path, whether a directory is to be there
     * @param direct the paths of the files that are written without the API
     * @param returning the ids of the guests that come back after their destruction
     */
    public static RestorationPlan of(
            SortedMap<String, byte[]> files,
            SortedMap<String, Boolean> directories,
            Set<String> direct,
            Set<Long> returning,
            RestorationTarget target,
            KeepPolicy policy)
            throws IOException {
        return new ActionPlanner(target, policy, false).plan(files, directories, direct, returning);
    }

    /** Notes contents that files had once. The API need not accept them again. */
    public RestorationPlan returningTo(Map<String, Optional<byte[]>> contents) {
        earlier.putAll(contents);
        return this;
    }

    public List<Action> actions() {
        return actions;
    }

    /** All actions in the order in which they are carried out, each with its requests. */
    public List<Step> steps() {
        return StepOrder.of(actions(), direct, target);
    }

    /** The files that it leaves as they are, each with the reason and the remedy. */
    public SortedMap<String, String> kept() {
        return kept;
    }

    public RestorationTarget target() {
        return target;
    }

    /** Refuses a file that has changed since a plan was made for it. */
    public static void requireUnchanged(
            String path, Optional<byte[]> seen, Optional<byte[]> present) throws RefusedException {
        if (!Versions.isSame(seen, present)) {
            throw new RefusedException(
                    Printable.path(path) + " was changed while this command was running",
                    "run the command again");
        }
    }

    /** Sentences about what the plan leaves as it is, or cannot bring back. */
    public List<String> notes() {
        return notes;
    }

    /** Sentences about what was carried out so far, such as that a change is pending. */
    public List<String> remarks() {
        return List.copyOf(remarks);
    }

    /** A line for each finding that the tree would have afterwards, and does not have now. */
    public List<String> newFindings() throws IOException {
        return newFindings(addedFaults());
    }

    /** The same from its {@link #addedFaults}. */
    public List<String> newFindings(List<ConfigFault> added) {
        Stream<String> ofCheck =
                added.stream()
                        .map(ConfigFault::finding)
                        .filter(finding -> !finding.hint())
                        .map(ConfigCheck.Finding::line);
        return Stream.concat(ofCheck, retiredFindings().stream()).toList();
    }

    /** The faults that {@code check} would newly find, with hints. */
    public List<ConfigFault> addedFaults() throws IOException {
        return addedFaults(new ChangeCheck(target.files()));
    }

    /** The same by a check of the target that has read files already. */
    public List<ConfigFault> addedFaults(ChangeCheck check) throws IOException {
        Map<String, Optional<byte[]>> changes = new HashMap<>();
        for (Action action : actions()) {
            if (action.refusal.isEmpty()) {
                changes.put(action.presentPath, Optional.empty());
                changes.put(action.path, Optional.ofNullable(action.content));
            }
        }
        // The API registers a subnet with the IPAM, which the planned files do not show.
        boolean registersSubnets =
                steps().stream()
                        .anyMatch(it ->
                                it.update().isPresent() && it.action().path.equals(Subnet.PATH));
        return check.addedBy(changes).stream()
                .filter(it -> !registersSubnets || it.code() != FindingCode.SUBNET_NOT_IN_IPAM)
                .toList();
    }

    /** A finding for each object that would get something that its Proxmox VE has retired. */
    public List<String> retiredFindings() {
        if (target.release().filter(it -> it.major() >= Retired.SINCE_MAJOR).isEmpty()) {
            return List.of();
        }
        return actions().stream()
                .filter(action -> action.refusal.isEmpty())
                .flatMap(it -> ObjectFile.changes(it.path, it.wanted(), it.present).stream())
                .flatMap(reversed -> Retired.lostIn(reversed).stream())
                .map(it -> Printable.line(it.part().key() + ": " + it.retired().reason()))
                .toList();
    }

    /** Identifies what the plan does, so that a later request can ask for exactly that. */
    public String digest() {
        MessageDigest digest = Sha256.begin();
        for (Action action : actions()) {
            byte[] path = Names.toBytes(action.path);
            for (byte[] part : new byte[][] {path, action.present.orElse(null), action.content}) {
                digest.update(Names.toBytes((part == null ? "-" : part.length) + "\0"));
                digest.update(part == null ? new byte[0] : part);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Why an action will not be carried out, as far as that is known before; for users. */
    public static Optional<String> obstacle(Action action) {
        return action.content != null && RemovedContent.isIn(action.content)
                ? Optional.of(
                        "this content was removed from the history; restore an earlier or later version")
                : action.refusal;
    }

    /** Replaces a file atomically, and reads it back. Returns why that failed, for users. */
    public Optional<String> carryOut(Action action) {
        return carryOut(List.of(action), done -> {});
    }

    /**
     * Carries out all actions, or none if one has an obstacle, a lock is held or a file has
     * changed. Returns why it failed; the actions that were passed to {@code done} have happened.
     */
    public Optional<String> carryOut(List<Action> together, Consumer<Action> done) {
        return carryOut(together, done, next -> {}).map(Failure::reason);
    }

    /** The same; {@code announced} gets each request to the API, and each rollback, beforehand. */
    public Optional<Failure> carryOut(
            List<Action> together, Consumer<Action> done, Consumer<Action> announced) {
        Optional<String> obstacle =
                together.stream().flatMap(action -> obstacle(action).stream()).findFirst();
        if (obstacle.isPresent()) {
            return Optional.of(new Failure(obstacle.get(), Optional.empty()));
        }
        PlanWriter writer = new PlanWriter(target, earlier, announced);
        try {
            recordUsedIds(together);
            remarks.addAll(writer.write(StepOrder.of(together, direct, target), done));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(new Failure(reason(e), writer.rejection()));
        }
    }

    /** The ids of the guests that some actions remove. */
    static List<Long> removedGuests(List<Action> actions) {
        return actions.stream()
                .filter(it -> it.kind == Kind.DELETE && it.refusal.isEmpty())
                .map(it -> GuestPath.parse(it.path))
                .filter(Objects::nonNull)
                .map(GuestPath::id)
                .toList();
    }

    /**
     * This is no action, because it is never rolled back, and a new guest in the meantime is no
     * conflict. As in Proxmox, a failure stops the removal only if the cluster relies on the list.
     */
    private void recordUsedIds(List<Action> together) throws IOException {
        Optional<FileEdit> edit = UsedGuestIds.recording(target.files(), removedGuests(together));
        if (edit.isEmpty() || actions.stream().anyMatch(it -> it.path.equals(UsedGuestIds.PATH))) {
            return; // a planned list has these ids
        }
        try {
            edit.get().carryOut(target.files(), true);
        } catch (IOException failure) {
            if (UsedGuestIds.areAvoided(target.files())) {
                throw failure;
            }
            remarks.add("the id of a removed guest is not recorded as used: " + reason(failure));
        }
    }

    // An existing file is replaced, so only the configuration of the same guest elsewhere can
    // conflict.
    static String reason(IOException failure) {
        if (failure instanceof FileAlreadyExistsException) {
            return "a configuration file with this guest id exists elsewhere; move or delete that file first";
        }
        String reason =
                failure instanceof FileSystemException refused && refused.getReason() != null
                        ? refused.getReason()
                        : FailureText.of(failure);
        // With EIO, pmxcfs says that the outcome is unknown.
        return reason.contains("Input/output error")
                ? reason + "; the cluster may have made the change anyway: check the file"
                : reason;
    }

    /**
     * Whether two versions of corosync.conf list different nodes; false if the present one lists
     * none.
     */
    public static boolean haveOtherMembers(Optional<byte[]> present, Optional<byte[]> other) {
        return !members(present).isEmpty()
                && !(members(present).equals(members(other))
                        && separated(present).equals(separated(other)));
    }

    private static List<String> separated(Optional<byte[]> conf) {
        return conf.map(CorosyncConf::separatedNodesIn).orElse(List.of());
    }

    /** Whether corosync.conf keeps its nodes, and is neither removed nor emptied. */
    public boolean keepsMembers() {
        return actions.stream()
                .filter(it -> it.path.equals(CorosyncConf.PATH))
                .allMatch(it ->
                        !members(it.wanted()).isEmpty()
                                && memberNames(it.wanted()).equals(memberNames(it.present))
                                && separated(it.wanted()).equals(separated(it.present)));
    }

    static List<String> memberNames(Optional<byte[]> conf) {
        return members(conf).stream().map(ConfiguredCluster.Node::name).sorted().toList();
    }

    private static List<ConfiguredCluster.Node> members(Optional<byte[]> conf) {
        return conf.map(Conf::of)
                .flatMap(Conf::parsed)
                .map(ConfiguredCluster::nodes)
                .orElse(List.of());
    }
}
