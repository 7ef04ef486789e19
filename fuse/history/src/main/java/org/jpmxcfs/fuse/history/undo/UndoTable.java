package org.jpmxcfs.fuse.history.undo;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.undo.Verdict.Treatment;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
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
record UndoTable(ChangeHead head, ChangedObject object, boolean isNamed, boolean isState) {
    static final String OTHER_MEMBERS = "the change modified the membership of the cluster";

    private static final Verdict SDN_APPLIED =
            new Verdict(
                    Treatment.LEFT,
                    "the change applied the SDN configuration, and reverting the file would not reconfigure the network",
                    "undo the changes of zones, VNets and subnets, then apply SDN again");

    Verdict verdictOn(Event event) {
        return switch (event) {
            case Event.Edited(ObjectChange section) -> reversing(section.settings());
            case Event.Created _, Event.SectionCreated _, Event.Renamed _ -> Verdict.REVERSED;
            case Event.Removed _ -> reversingRemoval();
            case Event.SectionRemoved(ObjectChange section) -> reversing(section.settings());
            case Event.CleanedUp cleanup ->
                    new Verdict(
                            Treatment.LEFT,
                            "Proxmox automatically removed an invalid entry from " + object.key(),
                            cleanup.cause()
                                    .map("this was caused by change %s"::formatted)
                                    .orElse(""));
            case Event.Lookalike lookalike -> lookalike(lookalike);

            case Event.UidChanged(Optional<String> before, _) when before.isPresent() ->
                    Verdict.REVERSED;
            case Event.UidChanged _ ->
                    new Verdict(
                            Treatment.LEFT,
                            object.key()
                                    + " keeps its new uid, because it had no uid before this change",
                            "undo the change that removed its earlier uid");
            case Event.GuestCreated _, Event.Cloned _ -> Verdict.REVERSED;
            case Event.Restored(boolean isOverwritten, _) ->
                    isOverwritten ? dataStay("the backup") : Verdict.REVERSED;
            case Event.Destroyed _, Event.DestructionBegun _, Event.MovedAside _ ->
                    reversingRemoval();
            case Event.Migrated(_, String to) ->
                    Verdict.refused(
                            "%s was migrated to %s, and may be running there"
                                    .formatted(object.key(), to),
                            "");
            case Event.SnapshotTaken(String name) ->
                    Verdict.refused(
                            "the snapshot %s of %s has data on a storage, which an undo does not delete"
                                    .formatted(name, object.key()),
                            "");
            case Event.SnapshotDeleted(String name) ->
                    Verdict.refused(
                            "the snapshot %s of %s was deleted, so its disk contents are gone and an undo cannot recover them"
                                    .formatted(name, object.key()),
                            "restore a backup from that time");
            case Event.RolledBack(Optional<String> snapshot) ->
                    dataStay("the snapshot" + snapshot.map(" "::concat).orElse(""));
            case Event.MadeTemplate _ ->
                    Verdict.refused(
                            object.key()
                                    + " was converted to a template, and its disks to base images",
                            "");
            case Event.PendingSet(SettingChange setting) -> reversing(List.of(setting));
            case Event.PendingReverted(SettingChange setting) -> reversing(List.of(setting));
            case Event.PendingApplied(List<SettingChange> settings) -> reversing(settings);
            case Event.CloudInitRegenerated _ ->
                    new Verdict(
                            Treatment.LEFT,
                            "the cloud-init drive of %s was only regenerated, so there is no setting to revert"
                                    .formatted(object.key()),
                            "");
            case Event.Bookkeeping _ ->
                    new Verdict(
                            Treatment.LEFT,
                            "Proxmox has only updated its internal metadata of " + object.key(),
                            "");

            case Event.DiskAdded _,
                    Event.DiskAttached _,
                    Event.DiskDetached _,
                    Event.DiskRemoved _ ->
                    Verdict.REVERSED;
            case Event.DiskResized(_, Disk after) ->
                    Verdict.refused(
                            name(after) + " was resized, and a disk cannot shrink",
                            "restore a backup, or copy its data to a smaller disk");
            case Event.DiskMoved(Disk from, Disk to, _) ->
                    Verdict.refused(
                            "%s was moved to %s, which has its newest data"
                                    .formatted(name(from), to.volume()),
                            "");
            case Event.DiskReplaced(Disk from, Disk to) ->
                    Verdict.refused(
                            "%s was switched to the volume %s, which may hold newer data than the previous volume"
                                    .formatted(name(from), to.volume()),
                            "");
            case Event.DiskReassigned(ObjectKey source, Disk from, ObjectKey target, _) ->
                    Verdict.refused(
                            "%s of %s was reassigned to %s, and renamed"
                                    .formatted(from.setting(), source, target),
                            "");
            case Event.DiskDestroyed(Disk disk) ->
                    Verdict.refused(
                            "%s was destroyed, including the data on %s"
                                    .formatted(name(disk), disk.volume()),
                            "restore it from a backup");

            case Event.PasswordChanged(Effect effect) ->
                    effect == Effect.ADDED ? Verdict.REVERSED : returningSecret("password");
            case Event.PasswordRehashed _ ->
                    Verdict.refused(
                            "the login of %s did not change the password, only its hash"
                                    .formatted(object.key()),
                            "");
            case Event.HaRequested _ ->
                    new Verdict(
                            isNamed ? Treatment.REFUSED : Treatment.LEFT,
                            "requests to HA are not reverted",
                            "ask Proxmox for the opposite");
            case Event.SecretChanged _, Event.FileChanged _, Event.FileMoved _ when isState ->
                    state();
            case Event.SecretChanged(String noun, Effect effect, _) ->
                    effect == Effect.ADDED ? Verdict.REVERSED : returningSecret(noun);
            case Event.SdnApplied _ -> isNamed ? Verdict.REVERSED : SDN_APPLIED;
            case Event.NodeJoined _, Event.NodeLeft _ ->
                    isNamed ? Verdict.REVERSED : Verdict.refused(OTHER_MEMBERS, "");

            case Event.FileChanged file -> fileChanged(file);
            case Event.FileMoved _, Event.Unchanged _ -> Verdict.REVERSED;
        };
    }

    /** An edit has no effect outside its file, until a guest is started with that. */
    private Verdict lookalike(Event.Lookalike event) {
        Verdict ofOperation = verdictOn(event.operation());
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

    private Verdict fileChanged(Event.FileChanged event) {
        boolean hadSecret =
                event.effect() != Effect.ADDED
                        && !object.file().isDirectory()
                        && TreePaths.isSecret(object.file().path());
        return hadSecret ? returningSecret("secret") : Verdict.REVERSED;
    }

    private Verdict state() {
        String path = Printable.path(object.file().path());
        return new Verdict(
                Treatment.LEFT,
                path + " is runtime state that Proxmox maintains, and is not reverted",
                "");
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
