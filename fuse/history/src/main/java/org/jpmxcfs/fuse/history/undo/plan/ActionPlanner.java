package org.jpmxcfs.fuse.history.undo.plan;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.TokenPolicy;
import org.jpmxcfs.fuse.proxmox.UsedGuestIds;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Collects the actions of one {@link RestorationPlan}: for prepared files, or for those that a
 * {@link PastPlanner} gives it. Missing and changed files, and missing directories, are written.
 */
final class ActionPlanner {
    private final RestorationTarget target;
    private final SharedFiles now;
    private final KeepPolicy policy;
    private final boolean isExact;
    private final List<Action> deletions = new ArrayList<>();
    private final List<Action> actions = new ArrayList<>();
    private final Set<String> made = new HashSet<>(); // directories that were looked at
    private final Set<String> direct = new HashSet<>(); // files that need no API
    private final Set<Long> returning = new HashSet<>(); // guests, after their destruction
    private final SortedMap<String, String> kept = new TreeMap<>(); // with reason and remedy
    private final List<String> notes = new ArrayList<>();

    /** If exact, a file may replace a directory, and the other way round. */
    ActionPlanner(RestorationTarget target, KeepPolicy policy, boolean isExact) {
        this.target = target;
        this.now = target.files();
        this.policy = policy;
        this.isExact = isExact;
    }

    RestorationTarget target() {
        return target;
    }

    /** Compares prepared files with the present. A null content deletes a file. */
    RestorationPlan plan(SortedMap<String, byte[]> wanted) throws IOException {
        addAll(wanted);
        policy.judge(this);
        return result();
    }

    /** The same for an undo, which also has directories, and may move a guest's file back. */
    RestorationPlan plan(
            SortedMap<String, byte[]> wanted,
            SortedMap<String, Boolean> directories,
            Set<String> withoutApi,
            Set<Long> broughtBack)
            throws IOException {
        returning.addAll(broughtBack);
        direct.addAll(withoutApi);
        addAll(wanted);
        addDirectories(directories);
        joinGuests();
        policy.judge(this);
        return result();
    }

    /** The plan of a restore, with the actions that were added. */
    RestorationPlan planRestore() throws IOException {
        joinGuests();
        policy.judge(this);
        RenamedStorages.keepWithGuests(actions, now);
        actions.forEach(action -> notes.addAll(RevokedSecrets.returningWith(action)));
        return result();
    }

    private RestorationPlan result() throws IOException {
        dropCopiedUids();
        keepUsedIds();
        noteForbiddenTokens();
        for (Action action : all()) {
            ClusterPort.obstacle(target, action.path(), action.present(), action.wanted())
                    .ifPresent(notes::add);
        }
        if (all().stream().map(Action::path).anyMatch(SdnObjects::needsApply)) {
            notes.add(SdnObjects.APPLY_NOTE);
            // The API puts only an applied VNet into a pool.
            if (all().stream().anyMatch(ActionPlanner::editsSdnAccess)) {
                direct.add(UserFile.PATH);
            }
        }
        return new RestorationPlan(target, all(), direct, kept, notes);
    }

    private static boolean editsSdnAccess(Action action) {
        return action.path().equals(UserFile.PATH)
                && ObjectFile.changes(action.path(), action.present(), action.wanted()).stream()
                        .anyMatch(SdnAccess::isTouchedBy);
    }

    /** The content that a file has after the actions so far. */
    Optional<byte[]> planned(String path) throws IOException {
        Optional<Action> action = actionOn(path);
        return action.isPresent() ? action.get().wanted() : now.readIfFile(path);
    }

    /** Gives a file another content than the one that was planned for it. */
    void revise(String path, Optional<byte[]> content) throws IOException {
        all().stream().filter(action -> action.path().equals(path)).forEach(this::drop);
        addVersion(path, content);
    }

    /** The action on a file, unless it cannot be carried out. */
    private Optional<Action> actionOn(String path) {
        return all().stream()
                .filter(it -> it.path().equals(path) && RestorationPlan.obstacle(it).isEmpty())
                .findFirst();
    }

    /** Deletions first, because a guest can only be restored if it is not configured elsewhere. */
    List<Action> all() {
        return Stream.concat(deletions.stream(), actions.stream()).toList();
    }

    void add(Action action) {
        (action.kind() == Kind.DELETE ? deletions : actions).add(action);
    }

    /** Drops the action on a file, and the deletion of its directories. */
    void drop(Action action) {
        actions.remove(action);
        deletions.removeIf(it -> TreePaths.isWithin(action.path(), it.path()));
    }

    /** Drops an action, and lists its file as kept. */
    void keep(Action action, String reason) {
        drop(action);
        keep(action.path(), reason, action.wanted().isEmpty());
    }

    /** Lists a file as kept, with the command that removes or restores it. */
    void keep(String path, String reason, boolean isNew) {
        keep(path, policy.withRemedy(reason, path, isNew));
    }

    void keep(String path, String reasonAndRemedy) {
        kept.put(path, reasonAndRemedy);
    }

    boolean isKept(String path) {
        return kept.containsKey(path);
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    void writeDirectly(String path) {
        direct.add(path);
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
                        .map(Action::presentPath)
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
                            .filter(_ -> action.kind() != Kind.EXCHANGE)
                            .map(GuestIdentity::in)
                            .orElse(GuestIdentity.NONE)
                            .writtenInto(action.content());
            actions.set(actions.indexOf(action), action.withContent(content));
            notes.add(
                    "the earlier uid of %s is not restored, because %s has that uid"
                            .formatted(ObjectFile.keyOf(guest), ObjectFile.keyOf(owner)));
        }
        actions.removeIf(it ->
                it.kind() == Kind.REPLACE
                        && it.refusal().isEmpty()
                        && Versions.isSame(it.present(), it.wanted()));
    }

    /** The list of used ids only grows, also if it is named. */
    private void keepUsedIds() {
        for (Action action : all()) {
            if (!action.path().equals(UsedGuestIds.PATH)
                    || RestorationPlan.obstacle(action).isPresent()) {
                continue;
            }
            byte[] none = new byte[0];
            byte[] list =
                    UsedGuestIds.union(action.present().orElse(none), action.wanted().orElse(none));
            if (Versions.isSame(action.present(), Optional.of(list))) {
                drop(action);
                keep(action.path(), "an id that was used stays on this list; edit it to free one");
            } else if (action.wanted().isPresent()) {
                byte[] whole = UsedGuestIds.with(list, RestorationPlan.removedGuests(all()));
                actions.set(actions.indexOf(action), action.withContent(whole));
            }
        }
    }

    /** Proxmox applies its policy only to requests, and tokens are written directly. */
    private void noteForbiddenTokens() throws IOException {
        Optional<Action> users = actionOn(UserFile.PATH);
        if (users.isPresent()) {
            TokenPolicy tokens = TokenPolicy.in(planned(OptionsFile.OF_DATACENTER));
            notes.addAll(
                    tokens.violatedBy(users.get().present(), users.get().wanted(), Instant.now()));
        }
    }

    private static Optional<String> uid(Optional<byte[]> content) {
        return content.flatMap(bytes -> GuestIdentity.in(bytes).uid());
    }

    private void addDirectories(SortedMap<String, Boolean> wanted) throws IOException {
        for (String path : wanted.reversed().keySet()) { // deepest first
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

    void addParents(String path) throws IOException {
        for (int slash = path.indexOf('/'); slash > 0; slash = path.indexOf('/', slash + 1)) {
            addDirectory(path.substring(0, slash));
        }
    }

    void addDirectory(String path) throws IOException {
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

    void addFile(String path, byte[] content) throws IOException {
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

    /** Gives a file a content, or deletes it. */
    void addVersion(String path, Optional<byte[]> content) throws IOException {
        if (content.isPresent()) {
            addParents(path);
            addFile(path, content.get());
        } else if (now.kind(path) == SharedFiles.Kind.FILE && !isDeleted(path)) {
            addDeletion(path);
        }
    }

    void addDeletion(String path) throws IOException {
        deletions.add(new Action(Kind.DELETE, path, null, now.readIfFile(path)));
    }

    boolean isDeleted(String path) {
        return deletions.stream().anyMatch(it -> it.path().equals(path) && it.refusal().isEmpty());
    }

    /** Makes room for the other kind. If a guest or state is in the way, the write fails. */
    private void clear(String path, String kindNow, String kindThen) throws IOException {
        if (!isExact) {
            throw new UserException(
                    "%s is %s now, but is %s in the version to restore; move it away first"
                            .formatted(Printable.path(path), kindNow, kindThen));
        }
        for (String one : now.pathsFrom(path)) {
            if (GuestPath.parse(one) == null
                    && CredentialFile.at(one).isEmpty()
                    && !BackgroundPaths.isState(one)) {
                addDeletion(one);
            }
        }
    }

    static String below(String directory, String name) {
        return directory.isEmpty() ? name : directory + '/' + name;
    }
}
