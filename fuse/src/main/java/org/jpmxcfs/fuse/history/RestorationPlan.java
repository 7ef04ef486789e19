package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.files.GuestIds;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.reversal.ConflictException;
import org.jpmxcfs.fuse.proxmox.reversal.GuestReversal;
import org.jpmxcfs.fuse.proxmox.reversal.GuestSettings;
import org.jpmxcfs.fuse.proxmox.reversal.GuestUpdate;
import org.jpmxcfs.fuse.proxmox.reversal.Reversal;
import org.jpmxcfs.fuse.proxmox.reversal.Versions;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * The actions that give files an earlier or prepared content. Missing and changed files, and
 * missing directories, are written. Files that were created since then are kept, or deleted first
 * if the restoration is exact. The plan can be shown before it is carried out; a file that others
 * change in between is not written.
 *
 * <p>A guest gets its past settings on the node where it is now; see {@link GuestReversal}.
 */
public final class RestorationPlan {
    /** A past trial that came back would undo what was confirmed since then. */
    private static final String TRIAL = TreePaths.OWN + "/trial";

    /**
     * The paths of a change of the engine begin with this. Past files would start it again, and
     * without the present ones it would end halfway.
     */
    private static final String SWITCHOVER = TreePaths.OWN + "/switchover";

    /** The invitation of a past moment would let a token in that was used since then. */
    private static final String INVITATIONS = TreePaths.OWN + "/invitations";

    /** With past ones, a node that has left its cluster would look for it again. */
    private static final Set<String> OF_CLUSTER =
            Set.of(CorosyncConf.PATH, TreePaths.OWN + "/ca.crt", TreePaths.OWN + "/ca.key");

    private final RestorationTarget target;
    private final SharedFiles now;
    private final boolean isExact;
    private boolean hasLeftCluster;
    private final List<Action> deletions = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private final Set<String> made = new HashSet<>(); // directories that were looked at
    private final Set<String> kept = new TreeSet<>();
    private final List<String> notes = new ArrayList<>();
    private final List<String> remarks = new ArrayList<>();
    private final Set<Long> moved = new TreeSet<>(); // guests that have come here from another node
    private final Set<Long> planned = new HashSet<>(); // guests
    private GuestIds presentGuests; // null unless a past state is restored, as the next two
    private Map<Long, GuestPath> pastGuests;
    private GuestIdentity identity;

    public enum Kind {
        DELETE,
        MAKE_DIRECTORY,
        CREATE,
        REPLACE;

        /** Its name in JSON. */
        public String word() {
            return this == MAKE_DIRECTORY ? "mkdir" : name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * One change of the tree.
     *
     * @param content null for directories and deletions
     * @param present the content when the plan was made; empty if there was no file
     * @param refusal why it will not be carried out, with the remedy
     */
    public record Action(
            Kind kind,
            String path,
            byte[] content,
            Optional<byte[]> present,
            Optional<String> refusal) {
        Action(Kind kind, String path, byte[] content, Optional<byte[]> present) {
            this(kind, path, content, present, Optional.empty());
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
            Optional<GuestSettings> wanted = GuestSettings.read(guest, Optional.of(content));
            return GuestSettings.read(guest, present)
                    .flatMap(from -> wanted.map(to -> new GuestUpdate(from, to)));
        }
    }

    private RestorationPlan(RestorationTarget target, boolean isExact) {
        this.target = target;
        this.now = target.files();
        this.isExact = isExact;
    }

    /**
     * Compares a past state with the present.
     *
     * @param isAlone whether the node is in no cluster now
     */
    static RestorationPlan of(
            PastState then, String path, RestorationTarget target, boolean isExact, boolean isAlone)
            throws IOException {
        SharedFiles now = target.files();
        RestorationPlan plan = new RestorationPlan(target, isExact);
        plan.presentGuests = GuestIds.of(now);
        plan.pastGuests = then.guests();
        plan.identity = new GuestIdentity(then.timeline(), then.index());
        plan.hasLeftCluster =
                isAlone
                        && now.kind(CorosyncConf.PATH) == SharedFiles.Kind.NOTHING
                        && then.tree().find(CorosyncConf.PATH) != null;
        boolean isThere = now.kind(path) != SharedFiles.Kind.NOTHING;
        GuestPath guest = GuestPath.parse(path);
        if (guest != null && plan.pastGuests.containsKey(guest.id())) {
            plan.addGuest(then, plan.pastGuests.get(guest.id()));
            return plan;
        }
        if (isExact && isThere && then.findName(path).isEmpty()) {
            plan.delete(path);
            return plan;
        }
        String pathThen = then.nameOf(path);
        plan.addParents(path);
        plan.add(then, then.tree().find(pathThen), pathThen, path);
        for (long id : plan.moved) {
            plan.addGuest(then, plan.pastGuests.get(id));
        }
        return plan;
    }

    /**
     * Plans to write files, and to delete those without a content. If exact, a file may replace a
     * directory.
     */
    public static RestorationPlan of(
            SortedMap<String, byte[]> wanted, SharedFiles now, boolean isExact) throws IOException {
        return of(wanted, RestorationTarget.of(now), isExact);
    }

    /** The same, for a tree whose guests may be changed through Proxmox's API. */
    public static RestorationPlan of(
            SortedMap<String, byte[]> wanted, RestorationTarget target, boolean isExact)
            throws IOException {
        RestorationPlan plan = new RestorationPlan(target, isExact);
        for (Map.Entry<String, byte[]> file : wanted.entrySet()) {
            if (file.getValue() == null) {
                plan.addDeletion(file.getKey());
            } else {
                plan.addParents(file.getKey());
                plan.addFile(file.getKey(), file.getValue());
            }
        }
        return plan;
    }

    /** Whether two contents are the same, apart from the number of a corosync.conf. */
    public static boolean isSame(String path, byte[] one, byte[] other) {
        return path.equals(CorosyncConf.PATH) && one != null && other != null
                ? ConfigVersion.isSameBesides(one, other)
                : Arrays.equals(one, other);
    }

    public List<Action> actions() {
        // Deletions first, because a guest can only be restored if it is not configured elsewhere.
        return Stream.concat(deletions.stream(), actions.stream()).toList();
    }

    /** Paths that did not exist then or still hold true, and are kept. */
    public Set<String> kept() {
        return Set.copyOf(kept);
    }

    public RestorationTarget target() {
        return target;
    }

    /**
     * Also plans to make directories, and to delete those that would be empty.
     *
     * @param wanted for each path, whether a directory is to be there
     */
    public void addDirectories(SortedMap<String, Boolean> wanted) throws IOException {
        List<String> deepestFirst = new ArrayList<>(wanted.keySet());
        Collections.reverse(deepestFirst);
        for (String path : deepestFirst) {
            if (wanted.get(path)) {
                addParents(path);
                addDirectory(path);
            } else if (now.kind(path) == SharedFiles.Kind.DIRECTORY && wouldBeEmpty(path)) {
                addDeletion(path);
            }
        }
    }

    private boolean wouldBeEmpty(String directory) throws IOException {
        List<String> deleted = deletions.stream().map(Action::path).toList();
        return !deleted.contains(directory)
                && actions.stream().noneMatch(action -> action.path.startsWith(directory + '/'))
                && now.list(directory).stream()
                        .allMatch(name -> deleted.contains(below(directory, name)));
    }

    /** Refuses a file that has changed since a plan was made for it. */
    public static void requireUnchanged(
            String path, Optional<byte[]> seen, Optional<byte[]> present) throws RefusedException {
        if (!Versions.isSame(seen, present)) {
            throw new RefusedException(
                    Printable.path(path) + " was changed a moment ago", "run the command again");
        }
    }

    /** Sentences about what the plan leaves as it is, or cannot bring back. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** Sentences about what was carried out so far, such as that a change is pending. */
    public List<String> remarks() {
        return List.copyOf(remarks);
    }

    /** The findings of {@code check} that the tree would have afterwards, and does not have now. */
    public List<ConfigCheck.Finding> newFindings() throws IOException {
        SortedMap<String, byte[]> before = ConfigCheck.readWithinHeap(now).orElse(null);
        if (before == null) {
            return List.of(ConfigCheck.NOT_CHECKED.finding());
        }
        SortedMap<String, byte[]> after = new TreeMap<>(before);
        for (Action action : actions()) {
            if (action.refusal.isEmpty() && !TreePaths.isSecret(action.path)) {
                after.compute(action.path, (path, old) -> action.content);
            }
        }
        return ConfigCheck.addedBy(before, after).stream()
                .map(ConfigFault::finding)
                .filter(finding -> !finding.hint())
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
                        "this content was removed from the history; restore an earlier or later one")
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
        Optional<String> obstacle =
                together.stream().flatMap(action -> obstacle(action).stream()).findFirst();
        if (obstacle.isPresent()) {
            return obstacle;
        }
        try {
            new PlanWriter(target, remarks::add).write(together, done);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(reason(e));
        }
    }

    // An existing file is replaced, so only the configuration of the same guest elsewhere can
    // conflict.
    private static String reason(IOException failure) {
        if (failure instanceof FileAlreadyExistsException) {
            return "this guest is configured elsewhere; move or delete that first";
        }
        return failure instanceof FileSystemException refused && refused.getReason() != null
                ? refused.getReason()
                : FailureText.of(failure);
    }

    private void addParents(String path) throws IOException {
        for (int slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1)) {
            addDirectory(path.substring(0, slash));
        }
    }

    private void addDirectory(String path) throws IOException {
        if (!made.add(path)) {
            return;
        }
        SharedFiles.Kind present = now.kind(path);
        if (present == SharedFiles.Kind.FILE) {
            clear(path, "a file", "a directory");
        }
        if (present != SharedFiles.Kind.DIRECTORY) {
            actions.add(new Action(Kind.MAKE_DIRECTORY, path, null, Optional.empty()));
        }
    }

    private void add(PastState then, Attributes entry, String pathThen, String path)
            throws IOException {
        if (isUnderway(path)) {
            return;
        }
        if (!entry.isDirectory()) {
            GuestPath guest = GuestPath.parse(path);
            if (guest != null && path.equals(pathThen)) {
                addGuest(then, guest);
            } else {
                addFile(path, then.content(pathThen).orElseThrow());
            }
            return;
        }
        if (!path.isEmpty()) {
            addDirectory(path);
        }
        List<Attributes> children = new ArrayList<>(then.list(pathThen));
        children.sort(Comparator.comparing(Attributes::name));
        for (Attributes child : children) {
            String next = below(path, child.name());
            String nextThen = below(pathThen, child.name());
            if (hasLeftCluster && OF_CLUSTER.contains(next)
                    || next.equals(CorosyncConf.PATH) && hasOtherMembers(then.content(nextThen))) {
                kept.add(next);
            } else if (!isStateOfServices(next)) {
                add(then, child, nextThen, next);
            }
        }
        addKept(then, pathThen, path);
    }

    private void addGuest(PastState then, GuestPath past) throws IOException {
        if (!planned.add(past.id())) {
            return;
        }
        GuestPath guest = presentGuests.holder(past.id()).orElse(past);
        String path = guest.toString();
        byte[] content = then.content(past.toString()).orElseThrow();
        Optional<byte[]> present = now.readIfFile(path);
        try {
            if (present.isPresent() && !Arrays.equals(content, present.get())) {
                identity.requireSame(past, content, guest, present.get());
            }
            Versions versions = new Versions(path, Optional.of(content), present, present);
            Reversal reversal = GuestReversal.of(versions, target.destroyedVolumes(guest));
            notes.addAll(reversal.notes());
            if (present.isPresent() && !Versions.isSame(reversal.content(), present)) {
                RestorationTarget.requireUnlocked(guest, present.get());
            }
            addParents(path);
            addFile(path, reversal.content().orElseThrow());
        } catch (RefusedException | ConflictException refused) {
            actions.add(
                    new Action(
                            Kind.REPLACE,
                            path,
                            content,
                            present,
                            Optional.of(refused.getMessage())));
        }
        if (!guest.equals(past)) {
            notes.add(
                    "%s stays on %s, where it is now"
                            .formatted(ObjectFile.keyOf(guest), guest.node()));
        }
    }

    private void addFile(String path, byte[] content) throws IOException {
        SharedFiles.Kind kind = now.kind(path);
        if (kind == SharedFiles.Kind.DIRECTORY) {
            clear(path, "a directory", "a file");
        }
        if (kind != SharedFiles.Kind.FILE) {
            actions.add(new Action(Kind.CREATE, path, content, Optional.empty()));
            return;
        }
        byte[] present = now.read(path).orElse(new byte[0]);
        // Nodes ignore a corosync.conf whose number is not higher than the present one.
        byte[] wanted =
                path.equals(CorosyncConf.PATH) && !RemovedContent.isIn(content)
                        ? ConfigVersion.successor(content, present)
                        : content;
        if (!Arrays.equals(present, wanted)) {
            actions.add(new Action(Kind.REPLACE, path, wanted, Optional.of(present)));
        }
    }

    private void addKept(PastState then, String pathThen, String path) throws IOException {
        for (String child : now.list(path)) {
            if (then.tree().find(below(pathThen, child)) == null) {
                GuestPath guest = GuestPath.parse(below(path, child));
                if (guest != null && pastGuests.containsKey(guest.id())) {
                    moved.add(guest.id());
                } else if (isExact) {
                    deleteUnnamed(below(path, child));
                } else if (!path.isEmpty()) {
                    kept.add(below(path, child));
                }
            }
        }
    }

    private void clear(String path, String kindNow, String kindThen) throws IOException {
        if (!isExact) {
            throw new UserException(
                    "%s is %s now and was %s then; move it away first"
                            .formatted(Printable.path(path), kindNow, kindThen));
        }
        delete(path);
    }

    /** Plans to delete a path and everything below it. Returns false if something has to stay. */
    private boolean delete(String path) throws IOException {
        if (isUnderway(path)) {
            return false;
        }
        GuestPath guest = pastGuests == null ? null : GuestPath.parse(path);
        Optional<byte[]> content = guest == null ? Optional.empty() : now.readIfFile(path);
        if (content.isPresent()) {
            return deleteGuest(guest, content.get());
        }
        boolean isWhole = true;
        for (String child : now.list(path)) {
            isWhole &= deleteUnnamed(below(path, child));
        }
        if (isWhole) {
            addDeletion(path);
        }
        return isWhole;
    }

    private void addDeletion(String path) throws IOException {
        deletions.add(new Action(Kind.DELETE, path, null, now.readIfFile(path)));
    }

    /** Plans to delete a guest that was created since then. One that has only moved stays. */
    private boolean deleteGuest(GuestPath guest, byte[] content) throws IOException {
        if (pastGuests.containsKey(guest.id())) {
            moved.add(guest.id());
            return false;
        }
        try {
            RestorationTarget.requireUnlocked(guest, content);
            target.requireStopped(guest);
        } catch (RefusedException refused) {
            deletions.add(
                    new Action(
                            Kind.DELETE,
                            guest.toString(),
                            null,
                            Optional.of(content),
                            Optional.of(refused.getMessage())));
            return false;
        }
        addDeletion(guest.toString());
        return true;
    }

    /** Does so for a path that the user has not named. */
    private boolean deleteUnnamed(String path) throws IOException {
        return !BackgroundPaths.isOfServices(path)
                && !path.equals(CorosyncConf.PATH)
                && delete(path);
    }

    /** Whether services have a newer key or state, or would act on one that is of no use. */
    private boolean isStateOfServices(String path) throws IOException {
        return BackgroundPaths.isEphemeral(path)
                || BackgroundPaths.isOfServices(path) && now.kind(path) == SharedFiles.Kind.FILE;
    }

    /**
     * Whether nodes have joined or left the cluster since a corosync.conf was written. A present
     * one that is missing or damaged names none, and is replaced.
     */
    private boolean hasOtherMembers(Optional<byte[]> conf) throws IOException {
        return haveOtherMembers(now.read(CorosyncConf.PATH), conf);
    }

    /** The same for any two versions of that file. */
    public static boolean haveOtherMembers(Optional<byte[]> present, Optional<byte[]> other) {
        return !members(present).isEmpty() && !members(present).equals(members(other));
    }

    private static List<ConfiguredCluster.Node> members(Optional<byte[]> conf) {
        return conf.map(Conf::of)
                .flatMap(Conf::parsed)
                .map(ConfiguredCluster::nodes)
                .orElse(List.of());
    }

    /** Whether a path is that of locks, or of something that nodes have begun. It is left alone. */
    private static boolean isUnderway(String path) {
        return path.equals(TreePaths.LOCKS)
                || path.equals(TRIAL)
                || path.startsWith(INVITATIONS)
                || path.startsWith(SWITCHOVER);
    }

    private static String below(String directory, String name) {
        return directory.isEmpty() ? name : directory + '/' + name;
    }
}
