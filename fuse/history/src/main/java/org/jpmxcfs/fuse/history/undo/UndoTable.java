package org.jpmxcfs.fuse.history.undo;

import java.util.List;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.undo.Verdict.Treatment;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.model.TreePaths;

/**
 * For each kind of event: whether an undo reverses it, or why not.
 *
 * <p>It looks at the event alone, so it offers no command: {@link GuestAdvice} and {@link
 * SingleUndo} add those that they have planned. What it lets pass is merged with the present files
 * by {@code undo.reversal}, which may still refuse. A test compares {@code docs/undo.md} with it.
 *
 * @param object the one that the events happened to
 * @param isNamed whether the user has named its file, and so takes the risk
 * @param isState whether its file is state that this undo leaves alone
 */
record UndoTable(ChangeHead head, ChangedObject object, boolean isNamed, boolean isState)
        implements Event.Visitor<Verdict> {
    static final String OTHER_MEMBERS = "the change modified the membership of the cluster";

    // --- any object ------------------------------------------------------------------------------

    @Override
    public Verdict edited(Event.Edited event) {
        return reversing(event.section().settings());
    }

    @Override
    public Verdict created(Event.Created event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict removed(Event.Removed event) {
        return reversingRemoval();
    }

    @Override
    public Verdict sectionCreated(Event.SectionCreated event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict sectionRemoved(Event.SectionRemoved event) {
        return reversing(event.section().settings());
    }

    @Override
    public Verdict renamed(Event.Renamed event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict cleanedUp(Event.CleanedUp event) {
        return new Verdict(
                Treatment.LEFT,
                "Proxmox automatically removed an invalid entry from " + object.key(),
                event.cause().map("this was caused by change %s"::formatted).orElse(""));
    }

    /** An edit has no effect outside its file, until a guest is started with that. */
    @Override
    public Verdict lookalike(Event.Lookalike event) {
        Verdict ofOperation = event.operation().accept(this);
        if (!head.isEdit()) {
            return ofOperation.treatment() == Treatment.PARTLY_REVERSED
                    ? new Verdict(
                            Treatment.PARTLY_REVERSED,
                            "if Proxmox made the change, " + ofOperation.text(),
                            "")
                    : ofOperation;
        } else if (event.operation() instanceof Event.Migrated move) {
            return Verdict.refused(
                    "the configuration file of %s was moved to %s, and the guest may be running there"
                            .formatted(object.key(), move.to()),
                    "");
        }
        return ofOperation.treatment() == Treatment.RETURNS_SECRET ? ofOperation : Verdict.REVERSED;
    }

    // --- guests ----------------------------------------------------------------------------------

    @Override
    public Verdict uidChanged(Event.UidChanged event) {
        if (event.before().isPresent()) {
            return Verdict.REVERSED;
        }
        return new Verdict(
                Treatment.LEFT,
                object.key() + " keeps its new uid, because it had no uid before this change",
                "undo the change that removed its earlier uid");
    }

    @Override
    public Verdict guestCreated(Event.GuestCreated event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict cloned(Event.Cloned event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict restored(Event.Restored event) {
        return event.isOverwritten() ? dataStay("the backup") : Verdict.REVERSED;
    }

    @Override
    public Verdict destroyed(Event.Destroyed event) {
        return reversingRemoval();
    }

    @Override
    public Verdict destructionBegun(Event.DestructionBegun event) {
        return reversingRemoval();
    }

    @Override
    public Verdict movedAside(Event.MovedAside event) {
        return reversingRemoval();
    }

    @Override
    public Verdict migrated(Event.Migrated event) {
        return Verdict.refused(
                "%s was migrated to %s, and may be running there"
                        .formatted(object.key(), event.to()),
                "");
    }

    @Override
    public Verdict snapshotTaken(Event.SnapshotTaken event) {
        return Verdict.refused(
                "the snapshot %s of %s has data on a storage, which an undo does not delete"
                        .formatted(event.name(), object.key()),
                "");
    }

    @Override
    public Verdict snapshotDeleted(Event.SnapshotDeleted event) {
        return Verdict.refused(
                "the snapshot %s of %s was deleted, so its disk contents are gone and an undo cannot recover them"
                        .formatted(event.name(), object.key()),
                "restore a backup from that time");
    }

    @Override
    public Verdict rolledBack(Event.RolledBack event) {
        return dataStay("the snapshot" + event.snapshot().map(" "::concat).orElse(""));
    }

    @Override
    public Verdict madeTemplate(Event.MadeTemplate event) {
        return Verdict.refused(
                object.key() + " was converted to a template, and its disks to base images", "");
    }

    @Override
    public Verdict pendingSet(Event.PendingSet event) {
        return reversing(List.of(event.setting()));
    }

    @Override
    public Verdict pendingReverted(Event.PendingReverted event) {
        return reversing(List.of(event.setting()));
    }

    @Override
    public Verdict pendingApplied(Event.PendingApplied event) {
        return reversing(event.settings());
    }

    @Override
    public Verdict cloudInitRegenerated(Event.CloudInitRegenerated event) {
        return new Verdict(
                Treatment.LEFT,
                "the cloud-init drive of %s was only regenerated, so there is no setting to revert"
                        .formatted(object.key()),
                "");
    }

    @Override
    public Verdict bookkeeping(Event.Bookkeeping event) {
        return new Verdict(
                Treatment.LEFT,
                "Proxmox has only updated its internal metadata of " + object.key(),
                "");
    }

    // --- disks of guests -------------------------------------------------------------------------

    @Override
    public Verdict diskAdded(Event.DiskAdded event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict diskAttached(Event.DiskAttached event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict diskDetached(Event.DiskDetached event) {
        return Verdict.REVERSED;
    }

    @Override
    public Verdict diskResized(Event.DiskResized event) {
        return Verdict.refused(
                name(event.after()) + " was resized, and a disk cannot shrink",
                "restore a backup, or copy its data to a smaller disk");
    }

    @Override
    public Verdict diskMoved(Event.DiskMoved event) {
        Disk from = event.from();
        return Verdict.refused(
                "%s was moved to %s, which has its newest data"
                        .formatted(name(from), event.to().volume()),
                "");
    }

    @Override
    public Verdict diskReplaced(Event.DiskReplaced event) {
        Disk from = event.from();
        return Verdict.refused(
                "%s was switched to the volume %s, which may hold newer data than the previous volume"
                        .formatted(name(from), event.to().volume()),
                "");
    }

    @Override
    public Verdict diskReassigned(Event.DiskReassigned event) {
        return Verdict.refused(
                "%s of %s was reassigned to %s, and renamed"
                        .formatted(event.from().setting(), event.source(), event.target()),
                "");
    }

    @Override
    public Verdict diskDestroyed(Event.DiskDestroyed event) {
        return Verdict.refused(
                "%s was destroyed, including the data on %s"
                        .formatted(name(event.disk()), event.disk().volume()),
                "restore it from a backup");
    }

    @Override
    public Verdict diskRemoved(Event.DiskRemoved event) {
        return Verdict.REVERSED;
    }

    // --- secrets and the cluster -----------------------------------------------------------------

    @Override
    public Verdict passwordChanged(Event.PasswordChanged event) {
        return event.effect() == Effect.ADDED ? Verdict.REVERSED : returningSecret("password");
    }

    @Override
    public Verdict secretChanged(Event.SecretChanged event) {
        if (isState) {
            return state();
        }
        return event.effect() == Effect.ADDED ? Verdict.REVERSED : returningSecret(event.noun());
    }

    @Override
    public Verdict sdnApplied(Event.SdnApplied event) {
        return unlessNamed(
                "the change applied the SDN configuration, and reverting the file would not reconfigure the network",
                "undo the changes of zones, VNets and subnets instead");
    }

    @Override
    public Verdict nodeJoined(Event.NodeJoined event) {
        return unlessNamed(OTHER_MEMBERS, "");
    }

    @Override
    public Verdict nodeLeft(Event.NodeLeft event) {
        return unlessNamed(OTHER_MEMBERS, "");
    }

    // --- plain files -----------------------------------------------------------------------------

    @Override
    public Verdict fileChanged(Event.FileChanged event) {
        if (isState) {
            return state();
        }
        boolean hadSecret =
                event.effect() != Effect.ADDED
                        && !object.file().isDirectory()
                        && TreePaths.isSecret(object.file().path());
        return hadSecret ? returningSecret("secret") : Verdict.REVERSED;
    }

    @Override
    public Verdict fileMoved(Event.FileMoved event) {
        return isState ? state() : Verdict.REVERSED;
    }

    @Override
    public Verdict unchanged(Event.Unchanged event) {
        return Verdict.REVERSED;
    }

    // --- parts of entries ------------------------------------------------------------------------

    private Verdict state() {
        String path = Printable.path(object.file().path());
        return new Verdict(
                Treatment.LEFT,
                path + " is runtime state that Proxmox maintains, and is not reverted",
                "");
    }

    private Verdict unlessNamed(String reason, String remedy) {
        return isNamed ? Verdict.REVERSED : Verdict.refused(reason, remedy);
    }

    private Verdict dataStay(String source) {
        return new Verdict(
                Treatment.PARTLY_REVERSED,
                "%s: its disks keep the data from %s; only a backup can restore the earlier data"
                        .formatted(object.key(), source),
                "");
    }

    private Verdict reversingRemoval() {
        return reversing(
                object.sections().stream()
                        .flatMap(section -> section.settings().stream())
                        .toList());
    }

    /** The settings get their earlier values, and those with a secret are named. */
    private Verdict reversing(List<SettingChange> settings) {
        List<String> secrets =
                settings.stream()
                        .filter(UndoTable::hadSecret)
                        .map(SettingChange::name)
                        .distinct()
                        .toList();
        return secrets.isEmpty()
                ? Verdict.REVERSED
                : returningSecret("secret in " + String.join(", ", secrets));
    }

    private static boolean hadSecret(SettingChange setting) {
        return setting.before().filter(value -> value.contains(SecretSettings.MASK)).isPresent();
    }

    private Verdict returningSecret(String noun) {
        return new Verdict(
                Treatment.RETURNS_SECRET,
                "%s: the undo restores its earlier %s".formatted(object.key(), noun),
                "");
    }

    private String name(Disk disk) {
        return disk.setting() + " of " + object.key();
    }
}
