package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.TrialPaths;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.reversal.ConflictException;
import org.jpmxcfs.fuse.history.undo.reversal.EditOrigins;
import org.jpmxcfs.fuse.history.undo.reversal.GuestReversal;
import org.jpmxcfs.fuse.history.undo.reversal.Reversal;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.undo.reversal.VolumeFacts;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Finds the actions of one {@link RestorationPlan}. Missing and changed files, and missing
 * directories, are written. Files that were created since then are kept, or deleted first if the
 * restoration is exact.
 *
 * <p>A guest gets its past settings on the node where it is now; see {@link GuestReversal}.
 */
final class ActionPlanner {
    /** A past trial that came back would undo what was confirmed since then. */
    private static final String TRIAL = TrialPaths.DIRECTORY;

    /**
     * The paths of a change of the engine begin with this. Past files would start it again, and
     * without the present ones it would end halfway.
     */
    private static final String SWITCHOVER = TreePaths.OWN + "/switchover";

    /** With past ones, a node that has left its cluster would look for it again. */
    private static final Set<String> OF_CLUSTER =
            Set.of(CorosyncConf.PATH, TreePaths.OWN + "/ca.crt", TreePaths.OWN + "/ca.key");

    private final RestorationTarget target;
    private final SharedFiles now;
    private final boolean isExact;
    private boolean hasLeftCluster;
    private boolean movesGuests;
    private final List<Action> deletions = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private final Set<String> made = new HashSet<>(); // directories that were looked at
    private final Set<String> direct = new HashSet<>(); // files that need no API
    private final Set<Long> returning = new HashSet<>(); // guests, after their destruction
    private final Set<String> kept = new TreeSet<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<Long> moved = new TreeSet<>(); // guests that have come here from another node
    private final Set<Long> planned = new HashSet<>(); // guests
    private GuestIds presentGuests; // null unless a past state is restored, as the next five
    private Map<Long, GuestPath> pastGuests;
    private SectionFile pastStorages;
    private GuestHistory history;
    private StateFiles states;
    private long pastIndex;

    ActionPlanner(RestorationTarget target, boolean isExact) {
        this.target = target;
        this.now = target.files();
        this.isExact = isExact;
    }

    /**
     * Compares a past state with the present.
     *
     * @param isAlone whether the node is in no cluster now
     */
    RestorationPlan plan(
            PastState then, String path, boolean isAlone, GuestHistory history, StateFiles states)
            throws IOException {
        presentGuests = GuestIds.of(now);
        pastGuests = then.guests();
        pastStorages = SectionFile.of(StorageTypes.PATH, then.content(StorageTypes.PATH));
        this.history = history;
        this.states = states;
        pastIndex = then.index();
        movesGuests = true;
        hasLeftCluster =
                isAlone
                        && now.kind(CorosyncConf.PATH) == SharedFiles.Kind.NOTHING
                        && then.tree().find(CorosyncConf.PATH) != null;
        boolean isThere = now.kind(path) != SharedFiles.Kind.NOTHING;
        GuestPath guest = GuestPath.parse(path);
        if (guest != null && pastGuests.containsKey(guest.id())) {
            addGuest(then, pastGuests.get(guest.id()));
            return result();
        }
        if (isExact && isThere && then.findName(path).isEmpty()) {
            delete(path);
            return result();
        }
        String pathThen = then.nameOf(path);
        if (TreePaths.isSecret(pathThen) && !TreePaths.isSecret(path)) {
            throw new RefusedException(
                    "%s was the secret %s then, and others could read it under its present name"
                            .formatted(Printable.path(path), Printable.path(pathThen)),
                    "restore that path instead");
        }
        addParents(path);
        add(then, then.tree().find(pathThen), pathThen, path);
        for (long id : moved) {
            addGuest(then, pastGuests.get(id));
        }
        return result();
    }

    /** Compares prepared files with the present. A null content deletes a file. */
    RestorationPlan plan(SortedMap<String, byte[]> wanted) throws IOException {
        addAll(wanted);
        return result();
    }

    /** The same for an undo, which also has directories, and may move a guest's file back. */
    RestorationPlan plan(
            SortedMap<String, byte[]> wanted,
            SortedMap<String, Boolean> directories,
            Set<String> withoutApi,
            Set<Long> broughtBack)
            throws IOException {
        movesGuests = true;
        returning.addAll(broughtBack);
        direct.addAll(withoutApi);
        addAll(wanted);
        addDirectories(directories);
        return result();
    }

    private void addAll(SortedMap<String, byte[]> wanted) throws IOException {
        for (Map.Entry<String, byte[]> file : wanted.entrySet()) {
            if (file.getValue() == null) {
                addDeletion(file.getKey());
            } else {
                addParents(file.getKey());
                addFile(file.getKey(), file.getValue());
            }
        }
    }

    private RestorationPlan result() throws IOException {
        if (pastGuests != null) {
            RenamedStorages.keepWithGuests(actions, now);
            actions.forEach(action -> notes.addAll(RevokedSecrets.returningWith(action)));
        }
        dropCopiedUids();
        if (movesGuests) {
            joinGuests();
        }
        // Deletions first, because a guest can only be restored if it is not configured elsewhere.
        return new RestorationPlan(
                target,
                Stream.concat(deletions.stream(), actions.stream()).toList(),
                direct,
                kept,
                notes);
    }

    /** Makes one action of a guest that goes and one with its id that comes. */
    private void joinGuests() {
        Map<Long, Action> leaving = new HashMap<>();
        for (Action deletion : deletions) {
            GuestPath guest = GuestPath.parse(deletion.path());
            if (guest != null && deletion.refusal().isEmpty()) {
                leaving.put(guest.id(), deletion);
            }
        }
        for (int i = 0; i < actions.size(); i++) {
            Action action = actions.get(i);
            GuestPath guest = GuestPath.parse(action.path());
            Kind joined =
                    guest != null && returning.contains(guest.id()) ? Kind.EXCHANGE : Kind.MOVE;
            if (joined == Kind.EXCHANGE && action.kind() == Kind.REPLACE) {
                actions.set(i, action.inPlaceOf(action, joined));
            } else if (guest != null
                    && action.kind() == Kind.CREATE
                    && leaving.containsKey(guest.id())) {
                Action source = leaving.get(guest.id());
                actions.set(i, action.inPlaceOf(source, joined));
                deletions.remove(source);
                // Its directories are empty only afterwards.
                List<Action> directories =
                        deletions.stream()
                                .filter(it -> source.path().startsWith(it.path() + '/'))
                                .toList();
                deletions.removeAll(directories);
                actions.addAll(directories);
            }
        }
    }

    /** Writes a guest without the uid that it would get, if another guest has that. */
    private void dropCopiedUids() throws IOException {
        List<Action> gaining =
                actions.stream()
                        .filter(it -> GuestPath.parse(it.path()) != null && it.refusal().isEmpty())
                        .filter(it -> uid(it.wanted()).isPresent())
                        .filter(it -> !uid(it.wanted()).equals(uid(it.present())))
                        .toList();
        if (gaining.isEmpty()) {
            return;
        }
        Set<String> leaving =
                Stream.concat(deletions.stream(), gaining.stream())
                        .filter(action -> action.refusal().isEmpty())
                        .map(Action::path)
                        .collect(Collectors.toSet());
        Map<String, GuestPath> owners = new HashMap<>();
        for (GuestPath guest : GuestIds.of(now).paths()) {
            if (!leaving.contains(guest.toString())) {
                uid(now.readIfFile(guest.toString())).ifPresent(uid -> owners.put(uid, guest));
            }
        }
        for (Action action : gaining) {
            GuestPath guest = GuestPath.parse(action.path());
            GuestPath owner = owners.putIfAbsent(uid(action.wanted()).orElseThrow(), guest);
            if (owner == null || owner.id() == guest.id()) {
                continue;
            }
            byte[] content =
                    action.present()
                            .map(GuestIdentity::in)
                            .orElse(GuestIdentity.NONE)
                            .writtenInto(action.content());
            actions.set(
                    actions.indexOf(action),
                    new Action(action.kind(), action.path(), content, action.present()));
            notes.add(
                    "the earlier uid of %s is not restored, because %s has that uid"
                            .formatted(ObjectFile.keyOf(guest), ObjectFile.keyOf(owner)));
        }
        actions.removeIf(it ->
                it.kind() == Kind.REPLACE
                        && it.refusal().isEmpty()
                        && Versions.isSame(it.present(), it.wanted()));
    }

    private static Optional<String> uid(Optional<byte[]> content) {
        return content.flatMap(bytes -> GuestIdentity.in(bytes).uid());
    }

    private void addDirectories(SortedMap<String, Boolean> wanted) throws IOException {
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
                && actions.stream().noneMatch(action -> action.path().startsWith(directory + '/'))
                && now.list(directory).stream()
                        .allMatch(name -> deleted.contains(below(directory, name)));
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
            if ((hasLeftCluster && OF_CLUSTER.contains(next))
                    || (next.equals(CorosyncConf.PATH)
                            && hasOtherMembers(then.content(nextThen)))) {
                kept.add(next);
            } else if (CredentialFile.at(next).isPresent()) {
                if (!child.isDirectory()
                        && !Versions.isSame(then.content(nextThen), now.readIfFile(next))) {
                    notes.add(RevokedSecrets.refusal(next, pastIndex).getMessage());
                }
            } else if (!staysAsState(
                    next, child.isDirectory() ? Optional.empty() : then.content(nextThen))) {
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
        GuestPath place = guest;
        try {
            EditOrigins origins = EditOrigins.PROXMOX;
            if (present.isPresent()
                    && !(guest.equals(past) && Arrays.equals(content, present.get()))) {
                Optional<List<Change>> since = history.changesAfter(guest.id(), then.index());
                if (since.isEmpty() && !Arrays.equals(content, present.get())) {
                    throw GuestHistory.anotherGuest(past, guest, then.index());
                }
                origins = since.map(EditOrigins::of).orElse(origins);
            }
            Versions versions = new Versions(path, Optional.of(content), present, present);
            Set<String> dispensable =
                    new DiskExchanges(target, guest, Optional.empty(), pastStorages::find)
                            .dispensable(versions.before(), present);
            Reversal reversal =
                    GuestReversal.restored(
                            versions,
                            VolumeFacts.of(target.destroyedVolumes(guest), dispensable),
                            origins);
            notes.addAll(reversal.notes());
            // A move to a member may have rescued the guest from a failed node.
            boolean movesBack =
                    !guest.equals(past)
                            && !target.mayBeMember(guest.node())
                            && target.mayMoveBack(guest, origins.ofLocation())
                            && !target.lacksNode(past.node());
            if (present.isPresent()
                    && (movesBack || !Versions.isSame(reversal.content(), present))) {
                RestorationTarget.requireUnlocked(guest, present.get());
                if (target.isEditWithoutEffect(guest, origins)) {
                    direct.add(path);
                }
            }
            if (movesBack) {
                addDeletion(path);
                place = past;
            }
            addParents(place.toString());
            addFile(place.toString(), reversal.content().orElseThrow());
            if (!reversal.findings().isEmpty()) {
                Action rest =
                        new Action(Kind.REPLACE, place.toString(), content, reversal.content());
                actions.add(
                        rest.refused(
                                "a disk or snapshot cannot be restored; see the 'Note:' lines of this output for the reason"));
            } else if (reversal.notes().isEmpty()
                    && Versions.isSame(reversal.content(), present)
                    && !Versions.isSame(versions.before(), present)) {
                notes.add(
                        "%s differs only in parts that a restore never changes, such as its lock or the order of its lines"
                                .formatted(ObjectFile.keyOf(guest)));
            }
        } catch (RefusedException | ConflictException refused) {
            actions.add(
                    new Action(Kind.REPLACE, path, content, present).refused(refused.getMessage()));
        }
        if (!place.equals(past)) {
            notes.add(
                    "%s is not moved from its current node, %s"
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
                    "%s is %s now, but is %s in the version to restore; move it away first"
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
                    new Action(Kind.DELETE, guest.toString(), null, Optional.of(content))
                            .refused(refused.getMessage()));
            return false;
        }
        addDeletion(guest.toString());
        return true;
    }

    /** Like {@link #delete}, but keeps what only an explicit path may remove. */
    private boolean deleteUnnamed(String path) throws IOException {
        return !BackgroundPaths.isOfServices(path)
                && CredentialFile.at(path).isEmpty()
                && !staysAsState(path, Optional.empty())
                && !path.equals(CorosyncConf.PATH)
                && delete(path);
    }

    /**
     * Whether a file that is not named stays, because Proxmox has a newer state in it, or would act
     * on one that is of no use. A note names it, unless the history hides it too.
     */
    private boolean staysAsState(String path, Optional<byte[]> past) throws IOException {
        Optional<byte[]> present = now.readIfFile(path);
        if (present.isEmpty() || BackgroundPaths.isOfServices(path)) {
            return present.isPresent() || BackgroundPaths.isEphemeral(path);
        }
        if (states == null || Versions.isSame(present, past) || !states.isState(path, pastIndex)) {
            return false;
        }
        kept.add(path);
        notes.add(
                Printable.path(path)
                        + " is runtime state that Proxmox maintains, and is skipped unless you give its path");
        return true;
    }

    /**
     * Whether nodes have joined or left the cluster since a corosync.conf was written. A present
     * one that is missing or damaged names none, and is replaced.
     */
    private boolean hasOtherMembers(Optional<byte[]> conf) throws IOException {
        return RestorationPlan.haveOtherMembers(now.read(CorosyncConf.PATH), conf);
    }

    /** Whether a path holds locks or the state of an operation in progress. It is left alone. */
    private static boolean isUnderway(String path) {
        return path.equals(TreePaths.LOCKS)
                || path.equals(TRIAL)
                || path.equals(UndoNote.DIRECTORY)
                || path.startsWith(SWITCHOVER);
    }

    private static String below(String directory, String name) {
        return directory.isEmpty() ? name : directory + '/' + name;
    }
}
