package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.undo.plan.DiskExchanges;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.reversal.EditOrigins;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.undo.reversal.VolumeFacts;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Finds out what else happened to the volumes that a change of a guest touches.
 *
 * @param file the guest's configuration in that change
 * @param guest where the guest is now
 */
record VolumeHistory(
        HistoryView view,
        FileVersions versions,
        ChangeHead head,
        ChangedFile file,
        GuestPath guest) {
    /** The longest pause between the two saves with which Proxmox reassigns a disk. */
    private static final Duration REASSIGNED_WITHIN = Duration.ofSeconds(30);

    VolumeFacts facts(Draft draft, RestorationTarget target) throws IOException {
        Set<String> touched =
                Stream.concat(disks(file, SettingChange::before), disks(file, SettingChange::after))
                        .map(Disk::volume)
                        .collect(Collectors.toSet());
        // Also those that the same undo takes back: what they did on a storage stays.
        List<Change> later =
                touched.isEmpty()
                        ? List.of()
                        : new LaterChanges(view, versions, file, Set.of())
                                .all().stream().filter(VolumeHistory::hasDisks).toList();
        return new VolumeFacts(
                target.destroyedVolumes(guest),
                target.api().isPresent(),
                !head.isEdit(),
                head.isEdit(),
                hasReplacedData(),
                created(later, file.pathAfter().isEmpty() && target.api().isPresent()),
                copies(later),
                otherGuests(touched, draft),
                formerGuests(),
                dispensable(target));
    }

    /** Whether the change was an edit. That no longer matters after a backup was restored. */
    EditOrigins origins() throws IOException {
        boolean isReplaced =
                head.isEdit()
                        && new LaterChanges(view, versions, file, Set.of())
                                .all().stream().anyMatch(EditOrigins::replacesGuest);
        return isReplaced
                ? EditOrigins.PROXMOX
                : EditOrigins.of(List.of(new Change(head, List.of(file))));
    }

    /** The sources that the change put in place of others, and that have no data of their own. */
    Set<String> dispensable(RestorationTarget target) throws IOException {
        // The tasks of a guest are known only to the node that ran them.
        Optional<Instant> editedAt =
                Optional.of(Instant.ofEpochMilli(head.timeMillis()))
                        .filter(_ -> head.isEdit() && file.path().equals(guest.toString()));
        return new DiskExchanges(target, guest, editedAt, this::lastDefinition)
                .dispensable(versions.before(file), versions.after(file));
    }

    /** A storage as it was before it was last removed. */
    private Optional<Section> lastDefinition(String id) throws IOException {
        String path = StorageTypes.PATH;
        ObjectKey key = new ObjectKey(ObjectKind.STORAGE, id);
        List<Change> changes = new ArrayList<>();
        view.forEach(
                ChangeQuery.of(new Subject.OfPath(path), ChangeFilter.ALL),
                change -> {
                    for (ChangedFile part : change.files()) {
                        if (part.objects().stream().anyMatch(it -> it.key().equals(key))) {
                            changes.add(new Change(change.head(), List.of(part)));
                        }
                    }
                    return true;
                });
        if (changes.isEmpty()) {
            return Optional.empty();
        }
        Change removal = changes.getLast();
        versions.load(List.of(removal));
        return SectionFile.of(path, versions.before(removal.files().getFirst())).find(id);
    }

    private boolean hasReplacedData() {
        List<ChangedObject> objects = new Change(head, List.of(file)).objects();
        return objects.stream()
                .anyMatch(it -> it.mayHave(Event.RolledBack.class) || it.has(Event.Restored.class));
    }

    private static boolean hasDisks(Change change) {
        ChangedFile part = change.files().getFirst();
        return Stream.concat(disks(part, SettingChange::before), disks(part, SettingChange::after))
                .findAny()
                .isPresent();
    }

    /** The disks on one side of the changed settings, without those of snapshots. */
    private static Stream<Disk> disks(
            ChangedFile part, Function<SettingChange, Optional<String>> side) {
        return part.objects().stream()
                .filter(object -> object.key().kind().isGuest() && !object.key().isSnapshot())
                .flatMap(object -> object.settings().stream())
                .flatMap(setting -> Disk.of(setting.name(), side.apply(setting)).stream());
    }

    /**
     * The volumes that later changes created under this guest's id, and did not free again.
     *
     * @param withFreed also those that seem freed, if the storage will be asked: Proxmox destroys a
     *     guest even if it cannot free its disks
     */
    private Set<String> created(List<Change> later, boolean withFreed) throws IOException {
        List<Change> allocating = later.stream().filter(it -> !it.head().isEdit()).toList();
        versions.load(allocating);
        Set<String> created = new HashSet<>();
        for (Change change : allocating) {
            ChangedFile part = change.files().getFirst();
            Set<String> before = volumesIn(versions.before(part));
            Set<String> after = volumesIn(versions.after(part));
            before.stream()
                    .filter(volume -> !withFreed && !after.contains(volume))
                    .forEach(created::remove);
            after.stream().filter(volume -> !before.contains(volume)).forEach(created::add);
        }
        return created;
    }

    private Set<String> volumesIn(Optional<byte[]> content) {
        return GuestSettings.read(guest, content).stream()
                .flatMap(GuestSettings::disks)
                .map(Disk::volume)
                .collect(Collectors.toSet());
    }

    private static Map<String, String> copies(List<Change> later) {
        Map<String, String> copies = new HashMap<>();
        for (Change change : later) {
            for (Event event :
                    change.objects().stream().flatMap(it -> it.events().stream()).toList()) {
                if (event instanceof Event.DiskMoved move) {
                    String from = move.from().volume();
                    String to = move.to().volume();
                    copies.replaceAll((_, copy) -> copy.equals(from) ? to : copy);
                    copies.putIfAbsent(from, to);
                }
            }
        }
        return copies;
    }

    /** A change of a guest's id deletes one guest and creates another; the undo reverses both. */
    private Map<String, GuestPath> otherGuests(Set<String> volumes, Draft draft)
            throws IOException {
        Map<String, GuestPath> holders = new HashMap<>();
        if (volumes.isEmpty()) {
            return holders;
        }
        List<GuestPath> others = new ArrayList<>(draft.guests());
        for (ChangedFile part : view.change(head.number()).map(Change::files).orElse(List.of())) {
            GuestPath other = GuestPath.parse(part.path());
            if (other != null && part.pathBefore().isEmpty()) {
                others.remove(other);
            } else if (other != null && other.id() != guest.id() && part.pathAfter().isEmpty()) {
                disks(part, SettingChange::before).forEach(it -> holders.put(it.volume(), other));
            }
        }
        for (GuestPath other : others) {
            Optional<byte[]> content = draft.content(other.toString());
            String text = content.map(Names::ofBytes).orElse("");
            if (other.id() != guest.id() && volumes.stream().anyMatch(text::contains)) {
                volumesIn(content).forEach(volume -> holders.putIfAbsent(volume, other));
            }
        }
        return holders;
    }

    /**
     * Without an author, a reassignment is two changes: one guest loses a disk, and then another
     * gets one of that size on that storage.
     */
    private Map<String, GuestPath> formerGuests() throws IOException {
        Map<String, GuestPath> former = new HashMap<>();
        List<Disk> gained = onlyOn(file, SettingChange::after, SettingChange::before);
        if (head.by().isKnown() || head.isEdit() || gained.size() != 1) {
            return former;
        }
        Instant since = Instant.ofEpochMilli(head.timeMillis()).minus(REASSIGNED_WITHIN);
        ChangeFilter shortlyBefore =
                new ChangeFilter(
                        Optional.of(Moment.at(since)),
                        Optional.of(Moment.after(head.number())),
                        Optional.empty(),
                        path -> GuestPath.parse(path) != null);
        view.forEach(
                ChangeQuery.of(Subject.OfPath.EVERYTHING, shortlyBefore),
                change -> {
                    for (ChangedFile part : change.files()) {
                        if (!change.head().by().isKnown() && hasLost(part, gained.getFirst())) {
                            former.put(gained.getFirst().volume(), GuestPath.parse(part.path()));
                        }
                    }
                    return true;
                });
        return former;
    }

    private boolean hasLost(ChangedFile part, Disk gained) {
        List<Disk> lost = onlyOn(part, SettingChange::before, SettingChange::after);
        if (!part.isOfGuest() || part.pathAfter().isEmpty() || lost.size() != 1) {
            return false;
        }
        GuestPath other = GuestPath.parse(part.path());
        // An unused disk has no size.
        long sizes =
                Stream.of(lost.getFirst(), gained)
                        .map(disk -> PropertyString.options(disk.value()).get("size"))
                        .filter(Objects::nonNull)
                        .distinct()
                        .count();
        return other.id() != guest.id()
                && other.type() == guest.type()
                && lost.getFirst().storage().equals(gained.storage())
                && sizes <= 1;
    }

    private static List<Disk> onlyOn(
            ChangedFile part,
            Function<SettingChange, Optional<String>> side,
            Function<SettingChange, Optional<String>> otherSide) {
        Set<String> others = disks(part, otherSide).map(Disk::volume).collect(Collectors.toSet());
        return disks(part, side).filter(disk -> !others.contains(disk.volume())).toList();
    }
}
