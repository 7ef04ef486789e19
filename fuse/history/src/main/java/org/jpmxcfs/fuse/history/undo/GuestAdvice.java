package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.AdvisedException.Advice;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.PropertyString;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.StorageTypes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.materializer.views.GuestType;

/**
 * Adds Proxmox's command for the way back to an event that the {@link UndoTable} refuses.
 *
 * <p>Ids and the names of snapshots and volumes are reused. So a command is built from the present
 * tree, and only for what has existed without interruption since the change.
 */
final class GuestAdvice {
    /** A guest of the change, as it is now. */
    private record Guest(GuestLife life, ChangedFile changed, GuestSettings settings) {
        GuestPath path() {
            return life.path();
        }

        boolean isVm() {
            return path().type() == GuestType.QEMU;
        }

        Optional<ChangedFile> own(ChangedFile file) {
            return Optional.of(file).filter(it -> it.isOfGuest() && it.isOf(life));
        }

        /** The verb may be several words; each argument is one. */
        UndoReport.Command command(String verb, List<String> arguments) {
            return new UndoReport.Command(
                    path().node(),
                    "%s %s %d".formatted(path().type().command(), verb, path().id())
                            + arguments.stream()
                                    .map(word -> " " + ShellWord.of(word))
                                    .collect(Collectors.joining()));
        }
    }

    private final ChangeUndo.Context context;
    private final ChangeHead head;
    private final Draft draft;
    private final ChangedObject object;
    private final Verdict verdict;

    GuestAdvice(
            ChangeUndo.Context context,
            ChangeHead head,
            Draft draft,
            ChangedObject object,
            Verdict verdict) {
        this.context = context;
        this.head = head;
        this.draft = draft;
        this.object = object;
        this.verdict = verdict;
    }

    /** Throws the refusal of an event, unless the present state leaves no reason for it. */
    void check(Event found) throws IOException {
        Event event = found.operation();
        if (!object.file().isOfGuest()) {
            throw verdict.refusal();
        }
        switch (event) {
            case Event.Migrated migration -> {
                if (!FileUndo.movesBack(head, object.file(), draft, context.target())) {
                    migrateBack(present(object.file()), migration);
                }
            }
            case Event.SnapshotTaken(String name) -> deleteSnapshot(present(object.file()), name);
            case Event.DiskReplaced(Disk from, Disk to) -> exchangeBack(from, to);
            case Event.DiskMoved(Disk from, Disk to, _) ->
                    throw moveBack(present(object.file()), from, to);
            case Event.DiskReassigned reassignment -> throw giveBack(reassignment);
            default -> throw verdict.refusal(); // no command is known
        }
    }

    private Guest present(ChangedFile file) throws IOException {
        GuestLife life = context.view().guests().of(file.guest().orElseThrow());
        Optional<GuestSettings> settings =
                GuestSettings.read(life.path(), draft.present(life.path().toString()));
        if (life.isDestroyed() || settings.isEmpty()) {
            throw without("that guest no longer exists");
        }
        return new Guest(life, file, settings.get());
    }

    /** The selected migrations of a guest share one command, which reverses them at once. */
    private void migrateBack(Guest guest, Event.Migrated migration) throws IOException {
        if (head.isEdit() && guest.path().node().equals(migration.to())) {
            requireRunning(guest);
        }
        List<ChangedFile> moves = List.of(guest.changed);
        if (context.selection().isPresent()) {
            moves =
                    changes(guest, context.selection().get()).stream()
                            .flatMap(change -> change.objects().stream())
                            .filter(it -> it.mayHave(Event.Migrated.class))
                            .map(ChangedObject::file)
                            .toList();
        }
        String node = guest.path().node();
        String origin = node;
        int first = moves.size();
        while (first > 0 && nodeOf(moves.get(first - 1).pathAfter()).equals(origin)) {
            origin = nodeOf(moves.get(--first).pathBefore());
        }
        if (first == moves.size() && !migration.from().equals(node)) {
            throw without("the guest has since moved to " + node);
        } else if (!origin.equals(node)) {
            throw migration(guest, moves.get(first));
        }
    }

    /**
     * A guest whose file was moved by hand may still run on its former node, where a migration
     * would start it a second time. Only the node of the file can tell that it does not run there.
     */
    private void requireRunning(Guest guest) throws RefusedException {
        String node = guest.path().node();
        Optional<ProxmoxApi> api = context.target().api();
        if (api.isEmpty()) {
            throw without(
                    "only Proxmox's API can tell that; if it is not, move the file back to "
                            + guest.changed.pathBefore().orElseThrow());
        } else if (api.get().isRunning(guest.path()).isEmpty()) {
            throw new AdvisedException(
                    "%s, since %s does not answer".formatted(verdict.text(), node),
                    new Advice(
                            List.of(new UndoReport.Command(node, "jpmxcfs undo " + head.label())),
                            "moves the file back unless the guest is running on that node",
                            true));
        }
    }

    private static String nodeOf(Optional<String> path) {
        return GuestPath.parse(path.orElseThrow()).node();
    }

    /** Advises a migration to where the guest was before a move. */
    private RefusedException migration(Guest guest, ChangedFile move) throws IOException {
        // A stopped guest ignores the option, and it may be started before the command is run.
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                nodeOf(move.pathBefore()),
                                guest.isVm() ? "--online" : "--restart"));
        SectionFile storages = storages();
        boolean hasLocalDisks =
                guest.settings
                        .volumes()
                        .map(volume -> storages.find(Disk.storageOf(volume)))
                        .anyMatch(storage -> storage.filter(StorageTypes::isShared).isEmpty());
        if (hasLocalDisks && head.isEdit()) {
            return without(
                    "the local disks of the guest were not moved with its configuration; stop the guest, and repeat the undo");
        } else if (hasLocalDisks && guest.isVm()) {
            arguments.add("--with-local-disks");
        }
        Set<String> mapping = storageMapping(guest, storages, move);
        if (!mapping.isEmpty()) {
            arguments.add(guest.isVm() ? "--targetstorage" : "--target-storage");
            arguments.add(String.join(",", mapping));
        }
        requireUnlocked(guest);
        return new AdvisedException(
                verdict.text(),
                new Advice(
                        List.of(guest.command("migrate", arguments)),
                        "moves the guest back",
                        true));
    }

    /** For each storage of the guest that its former node lacks, the one that it used there. */
    private Set<String> storageMapping(Guest guest, SectionFile storages, ChangedFile move)
            throws IOException {
        String node = nodeOf(move.pathBefore());
        Predicate<String> isThere =
                id -> storages.find(id).filter(it -> it.allows("nodes", node)).isPresent();
        context.versions().load(List.of(new Change(head, List.of(move))));
        Optional<GuestSettings> then =
                GuestSettings.read(guest.path(), context.versions().before(move));
        Set<String> mapping = new TreeSet<>();
        for (Disk disk : guest.settings.disks().toList()) {
            if (!isThere.test(disk.storage()) && storages.find(disk.storage()).isPresent()) {
                String former =
                        then.flatMap(it -> Disk.of(disk.setting(), it.get(disk.setting())))
                                .map(Disk::storage)
                                .filter(isThere)
                                .orElseThrow(
                                        () -> without(node + " lacks storage " + disk.storage()));
                mapping.add(disk.storage() + ":" + former);
            }
        }
        return mapping;
    }

    private void deleteSnapshot(Guest guest, String name) throws IOException {
        ObjectKey key = guest.settings.key().withSection(ObjectKey.SNAPSHOT + name);
        if (guest.settings.file().find(key).isEmpty()) {
            return;
        }
        Optional<String> time = snapshotTime(guest.settings, key);
        if (!hasLasted(
                guest,
                it -> it.file().find(key).isPresent() && snapshotTime(it, key).equals(time))) {
            throw without("that snapshot was deleted, and a later snapshot has the same name");
        }
        throw advice(guest, List.of(guest.command("delsnapshot", List.of(name))), "removes it");
    }

    private static Optional<String> snapshotTime(GuestSettings settings, ObjectKey key) {
        return settings.file().find(key).flatMap(snapshot -> snapshot.setting("snaptime"));
    }

    /** The merge judges an edit by hand, which moves no data, and a slot that was set again. */
    private void exchangeBack(Disk from, Disk to) throws IOException {
        if (head.isEdit()) {
            return;
        }
        Guest guest = present(object.file());
        VolumeHistory volumes =
                new VolumeHistory(
                        context.view(), context.versions(), head, guest.changed, guest.path());
        if (!guest.settings.names(to)
                || guest.settings.find(from.volume()).filter(Disk::isAttached).isPresent()
                || volumes.dispensable(context.target()).contains(to.volume())) {
            return;
        }
        // Without an author it may have been a move, whose source lacks the newer data.
        if (!head.by().isKnown() || !hasLasted(guest, it -> it.names(from) && it.names(to))) {
            throw moveBack(guest, from, to);
        }
        String slot = attached(guest, to).setting();
        throw advice(
                guest,
                List.of(guest.command("set", List.of("--" + slot, from.value()))),
                "attaches the old volume, which lacks the newer data");
    }

    private RefusedException moveBack(Guest guest, Disk from, Disk to) throws IOException {
        String slot = attached(guest, to).setting();
        List<String> arguments = new ArrayList<>(List.of(slot, from.storage()));
        boolean isConverted = !format(from).equals(format(to));
        if (storages().find(from.storage()).isEmpty()) {
            return without("storage %s no longer exists".formatted(from.storage()));
        } else if (guest.isVm() && isConverted) {
            arguments.addAll(List.of("--format", format(from)));
        } else if (guest.isVm() && from.storage().equals(to.storage())) {
            return without("Proxmox cannot move a disk within the same storage");
        }
        boolean needsStop = !guest.isVm() || slot.startsWith("tpmstate");
        return move(guest, arguments, needsStop, List.of(), "moves the disk back");
    }

    private static String format(Disk disk) {
        return Stream.of("qcow2", "vmdk")
                .filter(format -> disk.volume().endsWith("." + format))
                .findFirst()
                .orElse(PropertyString.options(disk.value()).getOrDefault("format", "raw"));
    }

    private RefusedException giveBack(Event.DiskReassigned event) throws IOException {
        Guest source = present(fileOf(event.source()));
        Guest target = present(fileOf(event.target()));
        Disk disk = lasting(target, event.to());
        String slot = event.from().setting();
        if (!source.path().node().equals(target.path().node())) {
            return without("the disk can only be reassigned while both guests are on one node");
        } else if (source.settings.get(slot).isPresent()) {
            return without(
                    "the original disk slot %s of %s is in use again"
                            .formatted(slot, event.source()));
        } else if (target.settings.isInSnapshot(disk.volume())) {
            return without("the disk cannot be reassigned while a snapshot uses it");
        }
        requireUnlocked(source);
        List<String> arguments =
                List.of(
                        disk.setting(),
                        "--target-vmid",
                        event.source().name(),
                        target.isVm() ? "--target-disk" : "--target-volume",
                        slot);
        return move(
                target,
                arguments,
                disk.isAttached(),
                bootAgain(source, slot),
                "reassigns the disk to its previous guest");
    }

    /** Proxmox takes a disk that leaves a VM out of its boot order, and does not put it back. */
    private static List<UndoReport.Command> bootAgain(Guest guest, String slot) {
        Optional<String> present = guest.settings.get(GuestSettings.BOOT);
        return guest.changed.objects().stream()
                .filter(section -> section.key().equals(guest.settings.key()))
                .flatMap(section -> section.setting(GuestSettings.BOOT).stream())
                .filter(boot ->
                        boot.after().equals(present)
                                && GuestSettings.bootOrder(boot.before()).contains(slot))
                .map(boot -> guest.command("set", List.of("--boot", boot.before().orElseThrow())))
                .toList();
    }

    /** The configuration of a guest in the whole change, of which the user may have named part. */
    private ChangedFile fileOf(ObjectKey guest) throws IOException {
        return context.view().unabridged(head.number()).stream()
                .flatMap(change -> change.objects().stream())
                .filter(it -> it.key().equals(guest))
                .map(ChangedObject::file)
                .findFirst()
                .orElseThrow(verdict::refusal);
    }

    private RefusedException move(
            Guest guest,
            List<String> arguments,
            boolean needsStop,
            List<UndoReport.Command> afterwards,
            String effect)
            throws IOException {
        List<UndoReport.Command> commands = new ArrayList<>(afterwards);
        commands.add(0, guest.command(guest.isVm() ? "disk move" : "move-volume", arguments));
        Optional<Boolean> isRunning =
                needsStop
                        ? context.target().api().flatMap(api -> api.isRunning(guest.path()))
                        : Optional.of(false);
        if (isRunning.orElse(false)) {
            commands.add(0, guest.command("shutdown", List.of()));
            commands.add(guest.command("start", List.of()));
        }
        return advice(
                guest,
                commands,
                isRunning.isEmpty() ? effect + " while the guest is stopped" : effect);
    }

    private Disk attached(Guest guest, Disk then) throws IOException {
        Disk disk = lasting(guest, then);
        if (!disk.isAttached()) {
            throw without("that volume is no longer attached");
        }
        return disk;
    }

    /** The disk that has the volume now, in whichever slot. */
    private Disk lasting(Guest guest, Disk then) throws IOException {
        if (!hasLasted(guest, it -> it.names(then))) {
            throw without("the guest no longer has that volume");
        }
        return guest.settings.find(then.volume()).orElseThrow();
    }

    /** Whether all versions since the change pass a test, and no backup has replaced the guest. */
    private boolean hasLasted(Guest guest, Predicate<GuestSettings> test) throws IOException {
        ChangeFilter since =
                ChangeFilter.after(
                        guest.changed.indexAfter() - 1, path -> GuestPath.parse(path) != null);
        List<Change> changes = changes(guest, since);
        context.versions().load(changes);
        for (Change change : changes) {
            boolean isReplaced =
                    change.head().number() != head.number()
                            && change.objects().stream()
                                    .anyMatch(it -> it.has(Event.Restored.class));
            for (ChangedFile file : change.files()) {
                if (file.indexAfter() >= guest.changed.indexAfter()
                        && (isReplaced
                                || GuestSettings.read(guest.path(), context.versions().after(file))
                                        .filter(test)
                                        .isEmpty())) {
                    return false;
                }
            }
        }
        return test.test(guest.settings);
    }

    /** Oldest first, each with the guest's configuration alone. */
    private List<Change> changes(Guest guest, ChangeFilter filter) throws IOException {
        ChangeQuery query = ChangeQuery.includingQuiet(new Subject.OfGuest(guest.life), filter);
        List<Change> changes = new ArrayList<>();
        context.view().forEach(query, change -> changes.add(change.narrowed(guest::own)));
        return changes;
    }

    private SectionFile storages() throws IOException {
        return SectionFile.of(StorageTypes.PATH, draft.present(StorageTypes.PATH));
    }

    private RefusedException advice(Guest guest, List<UndoReport.Command> commands, String effect)
            throws RefusedException {
        requireUnlocked(guest);
        return new AdvisedException(verdict.text(), new Advice(commands, effect, false));
    }

    private void requireUnlocked(Guest guest) throws RefusedException {
        Optional<String> lock = guest.settings.lock();
        if (lock.isPresent()) {
            throw without(
                    "%s is locked (%s); try again when its task has ended"
                            .formatted(guest.settings.key(), lock.get()));
        }
    }

    /** A refusal that says why it has no command. */
    private RefusedException without(String why) {
        return new RefusedException(verdict.text(), why);
    }
}
