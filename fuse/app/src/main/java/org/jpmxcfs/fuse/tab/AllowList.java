package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.FileFamily;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * What one user may see of the history. A file that is not listed here is hidden, and so is the
 * value of a setting that {@link Disclosure#TAB} does not know.
 */
final class AllowList {
    static final String ANOTHER_USER = "another user";

    private static final String SDN_APPLIED = "sdn/.running-config";
    private static final String METRIC_SERVERS = "status.cfg";

    private final TabUser user;
    private final GuestFinder guests;
    private final ObjectPrivileges privileges;
    private final String localNode;
    private final boolean auditsAllGuests;

    AllowList(TabUser user, HistoryView view, String localNode) {
        this.localNode = localNode;
        this.user = user;
        this.guests = view.guests();
        this.privileges = new ObjectPrivileges(user, view, ProxmoxRelease.installed());
        this.auditsAllGuests = user.auditsAllGuests();
    }

    /** Who made a change, as far as Proxmox's log or its list of tasks would tell this user. */
    String author(ChangeHead head) {
        Author by = head.by();
        if (!by.isKnown()) {
            return "";
        }
        boolean isNobody = by.isHa() || by.awaitsUser();
        boolean isListedTask = by.isTask() && user.auditsNode(node(head));
        return isNobody
                        || isListedTask
                        || user.readsLog()
                        || user.owns(ProxmoxText.decode(by.apiUser()))
                ? head.author()
                : ANOTHER_USER;
    }

    /** The address from Proxmox's access log, for those who may read its logs. */
    String client(ChangeHead head) {
        return user.readsLog() ? head.client() : "";
    }

    /**
     * Whether the user may see the request of a change. Its route may name any object of it.
     *
     * @param visible the result of {@link #objectsOf}
     */
    boolean showsRequestOf(Change change, List<ChangedObject> visible) {
        Set<ObjectKey> keys = visible.stream().map(ChangedObject::key).collect(Collectors.toSet());
        return user.readsLog()
                && change.objects().stream()
                        .allMatch(object -> object.isRoutine() || keys.contains(object.key()));
    }

    /** The task of a change, if Proxmox lists it to this user, and it names no hidden guest. */
    Optional<TabChanges.Task> task(ChangeHead head) {
        Author by = head.by();
        String[] title = ProxmoxText.decode(by.apiRequest()).split(" ", 2);
        String id = title.length > 1 ? title[1] : "";
        boolean isListed =
                user.owns(ProxmoxText.decode(by.apiUser())) || user.auditsNode(node(head));
        ObjectKey guest = new ObjectKey(ObjectKind.VM, id);
        boolean isHidden = guest.guest().isPresent() && !masked(guest).equals(guest);
        return title[0].isEmpty() || head.undo().isPresent() || !isListed || isHidden
                ? Optional.empty()
                : Optional.of(new TabChanges.Task(title[0], id, by.pid()));
    }

    /** The node on which a change was made; empty for a takeover. */
    String node(ChangeHead head) {
        if (head.takeover().isPresent()) {
            return "";
        }
        return head.origin() == 0 ? localNode : head.node(); // 0 without a cluster
    }

    /**
     * The objects of a change that the user may see, with unlisted values masked. None has
     * dependents: each is listed itself.
     */
    List<ChangedObject> objectsOf(Change change) throws IOException {
        List<ChangedFile> files = new ArrayList<>();
        for (ChangedFile file : change.files()) {
            // A version that is unreadable, or was removed from the history, has no settings.
            boolean isOpaque = file.isOfGuest() && file.objects().isEmpty() && file.hasOtherLines();
            if (allowsNameOf(file) || (isOpaque && allowsGuestOf(file))) {
                files.add(withOnlyEntries(file, List.of()));
            }
            secretsIn(file).ifPresent(files::add);
            requestsIn(file).ifPresent(files::add);
            file.withOnly(objectsOf(file)).ifPresent(files::add);
        }
        return change.withFiles(files).objects().stream()
                .flatMap(object -> Stream.concat(Stream.of(object), object.dependents().stream()))
                .map(this::withMaskedEvents)
                .toList();
    }

    /** Whether a change is only of settings that the user sees, with their whole values. */
    boolean showsAllOf(Change change) throws IOException {
        for (ChangedObject object : change.objects()) {
            for (ChangedObject one :
                    Stream.concat(Stream.of(object), object.dependents().stream()).toList()) {
                if (!one.isRoutine()
                        && (one.sections().isEmpty()
                                || !objectsOf(one.file()).containsAll(one.sections())
                                || !one.sections().stream().allMatch(AllowList::showsValues))) {
                    return false;
                }
            }
        }
        return true;
    }

    static boolean showsValues(ObjectChange object) {
        return Disclosure.TAB.of(object).settings().stream()
                .flatMap(it -> Stream.concat(it.before().stream(), it.after().stream()))
                .noneMatch(value -> value.contains(SecretSettings.MASK));
    }

    boolean mayRead(ObjectKey key) throws IOException {
        return privileges.mayRead(key);
    }

    /**
     * The same for an object as it has been since an entry. The privileges on a guest count only if
     * that guest had its id by then.
     */
    boolean mayRead(ObjectKey key, long index) throws IOException {
        return privileges.mayRead(key)
                || (privileges.mayReadThroughGuest(key)
                        && guests.presentSince(key.guest().orElseThrow(), index).isPresent());
    }

    /** Whether the user may know that a file has changed, without its content. */
    private boolean allowsNameOf(ChangedFile file) throws IOException {
        String path = file.path();
        if (path.equals(SDN_APPLIED)) {
            return privileges.mayReadSdn("/sdn");
        }
        if (FileFamily.ROUTING.has(path)) {
            return user.readsSdnThroughout("/sdn");
        }
        if (FileFamily.MAPPINGS.has(path)) {
            return user.auditsAllMappings() && hasNoKnownObjects(file);
        }
        if (path.equals(METRIC_SERVERS)) {
            return user.auditsDatacenter() && hasNoKnownObjects(file);
        }
        if (file.isCertificate()) {
            return user.auditsDatacenter() || user.auditsNode(nodeIn(path));
        }
        if (FileFamily.DATACENTER.has(path)) {
            return user.auditsDatacenter() && objectsOf(file).isEmpty();
        }
        return FileFamily.BY_OBJECT.has(path) && hasNoKnownObjects(file) && user.auditsEverything();
    }

    private static boolean hasNoKnownObjects(ChangedFile file) {
        return file.objects().stream().allMatch(it -> it.key().kind().isUnknown());
    }

    private static String nodeIn(String path) {
        return path.startsWith(GuestPath.NODES) ? path.split("/", -1)[1] : "";
    }

    /** Whose secrets have changed, for a user who may read the cluster log and their owners. */
    private Optional<ChangedFile> secretsIn(ChangedFile file) throws IOException {
        if (!user.readsLog() || !TreePaths.isPrivate(file.path()) || file.isDirectory()) {
            return Optional.empty();
        }
        Optional<ObjectKey> owner = SecretOwners.ofFile(file.path());
        List<SettingChange> entries = new ArrayList<>();
        for (SettingChange entry : file.entries()) {
            ObjectKey key = EntryFile.at(file.path()).orElseThrow().keyOf(entry.name());
            if (key.kind() == ObjectKind.FILE ? user.auditsDatacenter() : privileges.mayRead(key)) {
                entries.add(entry);
            }
        }
        boolean isOwnerVisible =
                owner.isPresent()
                        ? privileges.mayRead(owner.get())
                        : file.isKeyOfAuthority() && user.auditsDatacenter();
        return !entries.isEmpty() || isOwnerVisible
                ? Optional.of(withOnlyEntries(file, entries))
                : Optional.empty();
    }

    /** The requests to HA for the guests and nodes that the user may read. */
    private Optional<ChangedFile> requestsIn(ChangedFile file) throws IOException {
        if (!file.isHaQueue()) {
            return Optional.empty();
        }
        List<SettingChange> entries = new ArrayList<>();
        for (SettingChange entry : file.entries()) {
            ObjectKey key = EntryFile.HA_REQUESTS.keyOf(entry.name());
            if (key.kind().isGuest() ? allowsGuestOf(file) : privileges.mayRead(key)) {
                entries.add(entry);
            }
        }
        return entries.isEmpty() ? Optional.empty() : Optional.of(file.withEntries(entries));
    }

    /** A file without its objects, and without the name that it had before a move. */
    private static ChangedFile withOnlyEntries(ChangedFile file, List<SettingChange> entries) {
        return new ChangedFile(
                file.pathBefore().map(_ -> file.path()),
                file.pathAfter(),
                file.indexBefore(),
                file.indexAfter(),
                file.isDirectory(),
                file.guest(),
                List.of(),
                file.hasOtherLines() || !file.objects().isEmpty() || file.paths().size() > 1,
                entries,
                Map.of());
    }

    /** Whether the user may know that the file of a guest has changed. */
    private boolean allowsGuestOf(ChangedFile file) throws IOException {
        if (file.guest().isEmpty() || auditsAllGuests) {
            return auditsAllGuests;
        }
        GuestLife guest = guests.of(file.guest().get());
        return !guest.isDestroyed() && user.auditsGuest(guest.path().id());
    }

    private List<ObjectChange> objectsOf(ChangedFile file) throws IOException {
        List<ObjectChange> objects = file.objects();
        if (file.guest().isPresent() && !allowsGuestOf(file)) {
            return List.of();
        }
        if (file.guest().isPresent() && !auditsAllGuests) {
            GuestLife guest = guests.of(file.guest().get());
            // A file that was renamed also has the objects of its former name.
            OptionalLong id = OptionalLong.of(guest.path().id());
            objects = objects.stream().filter(object -> object.key().guest().equals(id)).toList();
            if (isFromBefore(file, guest)) {
                objects = withoutEarlierValues(objects);
            }
        }
        List<ObjectChange> allowed = new ArrayList<>();
        for (ObjectChange object : objects) {
            if (allows(object.key(), file)) {
                allowed.add(Disclosure.TAB.of(object));
            }
        }
        return List.copyOf(allowed);
    }

    private ChangedObject withMaskedEvents(ChangedObject object) {
        return new ChangedObject(
                object.key(),
                object.file(),
                object.sections(),
                object.events().stream().map(this::masked).toList(),
                List.of(),
                object.isRoutine());
    }

    /** An event without the guests and paths in it that the user may not see. */
    private Event masked(Event event) {
        return switch (event) {
            case Event.Cloned(String source, Optional<String> node) ->
                    new Event.Cloned(masked(new ObjectKey(ObjectKind.VM, source)).name(), node);
            case Event.DiskReassigned disk ->
                    new Event.DiskReassigned(
                            masked(disk.source()), disk.from(), masked(disk.target()), disk.to());
            case Event.FileMoved _ -> new Event.FileMoved(SecretSettings.MASK);
            case Event.MovedAside _ -> new Event.MovedAside(SecretSettings.MASK);
            case Event.Lookalike(Event operation) -> new Event.Lookalike(masked(operation));
            case Event.Edited _,
                    Event.Created _,
                    Event.Removed _,
                    Event.SectionCreated _,
                    Event.SectionRemoved _,
                    Event.Renamed _,
                    Event.CleanedUp _,
                    Event.UidChanged _,
                    Event.GuestCreated _,
                    Event.Restored _,
                    Event.Destroyed _,
                    Event.DestructionBegun _,
                    Event.Migrated _,
                    Event.SnapshotTaken _,
                    Event.SnapshotDeleted _,
                    Event.RolledBack _,
                    Event.MadeTemplate _,
                    Event.PendingSet _,
                    Event.PendingReverted _,
                    Event.PendingApplied _,
                    Event.CloudInitRegenerated _,
                    Event.Bookkeeping _,
                    Event.DiskAdded _,
                    Event.DiskAttached _,
                    Event.DiskDetached _,
                    Event.DiskResized _,
                    Event.DiskMoved _,
                    Event.DiskReplaced _,
                    Event.DiskDestroyed _,
                    Event.DiskRemoved _,
                    Event.PasswordChanged _,
                    Event.PasswordRehashed _,
                    Event.HaRequested _,
                    Event.SecretChanged _,
                    Event.SdnApplied _,
                    Event.NodeJoined _,
                    Event.NodeLeft _,
                    Event.FileChanged _,
                    Event.Unchanged _ ->
                    event;
        };
    }

    private ObjectKey masked(ObjectKey guest) {
        return auditsAllGuests || guest.guest().stream().anyMatch(user::auditsGuest)
                ? guest
                : new ObjectKey(guest.kind(), SecretSettings.MASK);
    }

    /** Whether the earlier version of a file may be that of an earlier guest with the same id. */
    static boolean isFromBefore(ChangedFile file, GuestLife guest) {
        return file.indexBefore() < guest.firstIndex();
    }

    private boolean allows(ObjectKey key, ChangedFile file) throws IOException {
        return (key.kind().isGuest() || key.kind() == ObjectKind.GUEST_FIREWALL)
                ? auditsAllGuests || file.guest().isPresent()
                : mayRead(key, file.indexBefore());
    }

    private static List<ObjectChange> withoutEarlierValues(List<ObjectChange> objects) {
        List<ObjectChange> later = new ArrayList<>();
        for (ObjectChange object : objects) {
            List<SettingChange> settings =
                    object.settings().stream()
                            .filter(setting -> setting.after().isPresent())
                            .map(setting -> setting.with(Optional.empty(), setting.after()))
                            .toList();
            if (!settings.isEmpty()) {
                later.add(new ObjectChange(object.key(), object.effect(), settings));
            }
        }
        return later;
    }
}
