package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.TrialPaths;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.objects.Irreplaceable;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Compares a past state with the present, for one restore. All that was made since goes, as far as
 * the {@link KeepPolicy} allows. {@link PastGuests} plans the guests.
 */
final class PastPlanner {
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

    private final OpenPast past;
    private final PastState then;
    private final Subject subject;
    private final RestorationTarget target;
    private final SharedFiles now;
    private final boolean isExact;
    private final boolean hasLeftCluster;
    private final StateFiles states;
    private final ActionPlanner out;
    private final GuestHistory history;
    private final PastGuests guests;

    PastPlanner(
            OpenPast past,
            PastState then,
            Subject subject,
            RestorationTarget target,
            boolean isExact,
            GuestHistory history)
            throws IOException {
        this.past = past;
        this.then = then;
        this.subject = subject;
        this.target = target;
        this.now = target.files();
        this.isExact = isExact;
        this.hasLeftCluster =
                past.isAlone()
                        && now.kind(CorosyncConf.PATH) == SharedFiles.Kind.NOTHING
                        && then.tree().find(CorosyncConf.PATH) != null;
        this.states = StateFiles.in(past);
        this.history = history;
        // Only an exact restore removes a guest that has disks, even one that is named.
        Set<String> named =
                GuestPath.parse(subject.path()) == null ? Set.of(subject.path()) : Set.of();
        this.out =
                new ActionPlanner(
                        target,
                        new KeepPolicy(named, isExact, this::isNew, OptionalLong.of(then.index())),
                        isExact);
        this.guests = new PastGuests(then, target, isExact, history, out);
    }

    private boolean isNew(long guest) throws IOException {
        return guests.isNew(guest);
    }

    RestorationPlan plan() throws IOException {
        addPath(subject.path());
        guests.finish();
        if (subject instanceof Subject.OfGuest guest) {
            guests.restoreOtherParts(guest);
        }
        followSdn();
        keepClusterPort();
        RestorationPlan plan = out.planRestore();
        if (plan.kept().containsKey(subject.path())) {
            throw new UserException("nothing was restored: " + plan.kept().get(subject.path()));
        }
        return plan;
    }

    /** Gives the objects of SDN their {@linkplain SdnAccess permissions and pool entries}. */
    private void followSdn() throws IOException {
        boolean restoresUsers = TreePaths.isWithin(UserFile.PATH, subject.path());
        Optional<byte[]> planned = out.planned(UserFile.PATH);
        Optional<byte[]> users = planned;
        if (restoresUsers
                && !isExact
                && target.movesSdnAccess()
                && Versions.isSame(planned, then.content(UserFile.PATH))) {
            users =
                    SdnAccess.moved(
                            planned, SdnObjects.of(then::content), SdnObjects.of(out::planned));
        } else if (!restoresUsers
                && out.all().stream().map(Action::path).anyMatch(SdnObjects::areDefinedIn)) {
            users = withDroppedEntries(planned);
        }
        if (!Versions.isSame(users, planned)) {
            out.revise(UserFile.PATH, users);
            out.note(SdnAccess.FOLLOW_NOTE);
        }
    }

    /** The present user.cfg for the planned SDN, with what applies have dropped from it. */
    private Optional<byte[]> withDroppedEntries(Optional<byte[]> present) throws IOException {
        SdnObjects before = SdnObjects.of(now::readIfFile);
        SdnObjects after = SdnObjects.of(out::planned);
        Optional<byte[]> users = SdnAccess.moved(present, before, after);
        Set<ObjectKey> returning = new HashSet<>(after.without(before).keys());
        if (returning.isEmpty()) {
            return users;
        }
        for (Change save : history.view().savesWithCleanups(then.index())) {
            // The first apply counts: a later one has deleted another object of that name.
            Set<ObjectKey> deleted = new HashSet<>();
            save.cleanups().forEach(cleanup -> cleanup.missing().ifPresent(deleted::add));
            deleted.retainAll(returning);
            if (returning.removeAll(deleted)) {
                try (PastState last =
                        past.at(save.head().firstIndex() - 1, ProgressListener.NONE)) {
                    users = SdnAccess.withEntriesOf(deleted, users, last::content, after);
                }
            }
        }
        return users;
    }

    private void addPath(String path) throws IOException {
        GuestPath guest = GuestPath.parse(path);
        if (guest != null && guests.existed(guest.id())) {
            guests.restore(guest.id());
            return;
        }
        SharedFiles.Kind kind = now.kind(path);
        boolean mayGo =
                isExact
                        || kind == SharedFiles.Kind.DIRECTORY
                        || (Irreplaceable.of(path).isEmpty() && !path.equals(CorosyncConf.PATH));
        if (mayGo && kind != SharedFiles.Kind.NOTHING && then.findName(path).isEmpty()) {
            delete(path);
            return;
        }
        String pathThen = then.nameOf(path);
        out.addParents(path);
        add(then.tree().find(pathThen), pathThen, path);
    }

    private void add(Attributes entry, String pathThen, String path) throws IOException {
        if (TreePaths.isSecret(pathThen) && !TreePaths.isSecret(path)) {
            throw new RefusedException(
                    "%s was the secret %s then, and others could read it under its present name"
                            .formatted(Printable.path(path), Printable.path(pathThen)),
                    "restore that path instead");
        }
        if (isUnderway(path)) {
            return;
        }
        if (!entry.isDirectory()) {
            GuestPath guest = GuestPath.parse(path);
            if (guest != null && path.equals(pathThen)) {
                guests.restore(guest.id());
            } else {
                out.addFile(path, then.content(pathThen).orElseThrow());
            }
            return;
        }
        if (!path.isEmpty()) {
            out.addDirectory(path);
        }
        List<Attributes> children = new ArrayList<>(then.list(pathThen));
        children.sort(Comparator.comparing(Attributes::name));
        for (Attributes child : children) {
            String next = ActionPlanner.below(path, child.name());
            String nextThen = ActionPlanner.below(pathThen, child.name());
            if (hasLeftCluster && OF_CLUSTER.contains(next)) {
                out.keep(next, "this node has left its cluster since", false);
            } else if (next.equals(CorosyncConf.PATH) && hasOtherMembers(then.content(nextThen))) {
                out.keep(next, "nodes have joined or left the cluster since", false);
            } else if (CredentialFile.at(next).isPresent()) {
                if (!child.isDirectory()
                        && !Versions.isSame(then.content(nextThen), now.readIfFile(next))) {
                    out.note(RevokedSecrets.refusal(next, then.index()).getMessage());
                }
            } else if (!staysAsState(
                    next, child.isDirectory() ? Optional.empty() : then.content(nextThen))) {
                add(child, nextThen, next);
            }
        }
        addNewer(pathThen, path);
    }

    private void addNewer(String pathThen, String path) throws IOException {
        for (String child : new TreeSet<>(now.list(path))) {
            if (then.tree().find(ActionPlanner.below(pathThen, child)) == null) {
                deleteUnnamed(ActionPlanner.below(path, child));
            }
        }
    }

    /** Plans to delete a path and everything below it. Returns false if something has to stay. */
    private boolean delete(String path) throws IOException {
        if (isUnderway(path)) {
            return false;
        }
        GuestPath guest = GuestPath.parse(path);
        Optional<byte[]> content = guest == null ? Optional.empty() : now.readIfFile(path);
        if (content.isPresent()) {
            return guests.delete(guest, content.get());
        }
        boolean isWhole = true;
        for (String child : new TreeSet<>(now.list(path))) {
            isWhole &= deleteUnnamed(ActionPlanner.below(path, child));
        }
        if (now.kind(path) == SharedFiles.Kind.DIRECTORY) {
            // Proxmox expects its directories, and the restore writes its note below one.
            isWhole &=
                    isExact
                            && !BackgroundPaths.isOfServices(path)
                            && !TreePaths.isWithin(UndoNote.DIRECTORY, path);
        }
        if (isWhole) {
            out.addDeletion(path);
        }
        return isWhole;
    }

    /** Like {@link #delete}, but keeps what only an explicit path may remove. */
    private boolean deleteUnnamed(String path) throws IOException {
        if (now.kind(path) == SharedFiles.Kind.DIRECTORY) {
            return delete(path);
        } else if (BackgroundPaths.isOfServices(path) || staysAsState(path, Optional.empty())) {
            return false;
        }
        if (CredentialFile.at(path).isPresent()) {
            out.keep(path, "it is a new credential of jpmxcfs", true);
        } else if (path.equals(CorosyncConf.PATH)) {
            out.keep(path, "the cluster is new; 'jpmxcfs node separate' takes a node out of it");
        } else if (!isExact && hasOwnerElsewhere(path)) {
            out.keep(path, "it is the secret of an object that is not restored", true);
        } else if (isExact || ChangeFilter.isInView(path)) {
            return delete(path);
        }
        return false;
    }

    private boolean hasOwnerElsewhere(String path) {
        return SecretOwners.ofFile(path)
                .flatMap(owner -> owner.kind().sectionFile())
                .filter(file -> !subject.includes(file))
                .isPresent();
    }

    /**
     * Whether a file that is not named stays, because Proxmox has a newer state in it, or would act
     * on one that is of no use. It is listed as kept, unless the history hides it too.
     */
    private boolean staysAsState(String path, Optional<byte[]> earlier) throws IOException {
        Optional<byte[]> present = now.readIfFile(path);
        if (present.isEmpty() || BackgroundPaths.isOfServices(path)) {
            return present.isPresent() || BackgroundPaths.isEphemeral(path);
        }
        if (Versions.isSame(present, earlier)
                || !states.isState(path, then.index())
                || (path.equals(Irreplaceable.AUTHORIZED_KEYS)
                        && history.hasOnlyEditsByHand(path, then.index()))) {
            return false;
        }
        if (path.equals(SdnObjects.APPLIED)) {
            out.keep(path, "it is the applied configuration of SDN, which the next apply replaces");
        } else {
            out.keep(path, "it is runtime state that Proxmox maintains", earlier.isEmpty());
        }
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

    /** Drops the actions on the firewalls that the cluster needs, unless they are named. */
    private void keepClusterPort() throws IOException {
        for (Action action : out.all()) {
            if (!action.path().equals(subject.path())) {
                ClusterPort.obstacle(target, action.path(), action.present(), action.wanted())
                        .ifPresent(reason -> out.keep(action, reason));
            }
        }
    }
}
