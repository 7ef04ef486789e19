package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * What happened to a {@link ChangedObject}. One change may have several events for an object, such
 * as a detached disk and a new boot order. Values have their secrets masked.
 *
 * <p>An event claims only what the history shows. An operation on a guest needs the {@linkplain
 * ChangeOrigin origin} Proxmox, and otherwise is a {@link Lookalike}. {@link DiskDestroyed} and
 * {@link DiskMoved} also need a known author, and otherwise are {@link DiskRemoved} and {@link
 * DiskReplaced}. An undo has the events of what it wrote; {@link ChangeHead#undo} marks it.
 */
public sealed interface Event {
    /**
     * What has happened if Proxmox made the change: this event, unless it is a {@link Lookalike}.
     */
    default Event operation() {
        return this;
    }

    // --- any object ------------------------------------------------------------------------------

    /** Settings of one section changed, and no other event accounts for them. */
    record Edited(ObjectChange section) implements Event {}

    /** An object other than a guest was created; the type is that of its header, such as nfs. */
    record Created(Optional<String> type) implements Event {}

    /** An object other than a guest was removed. */
    record Removed() implements Event {}

    /** An IP set or a security group was created. */
    record SectionCreated(ObjectChange section) implements Event {}

    /** An IP set or a security group was removed. */
    record SectionRemoved(ObjectChange section) implements Event {}

    /** An item of a firewall was renamed; the type is alias, ipset or group. */
    record Renamed(String type, String from, String to) implements Event {}

    /**
     * Proxmox dropped something invalid when it saved the file for another reason.
     *
     * @param missing the object that it needed; empty for what Proxmox no longer knows
     * @param cause the change that removed that object, if the history has one
     */
    record CleanedUp(ObjectChange dropped, Optional<ObjectKey> missing, Optional<ChangeName> cause)
            implements Event {
        /** Why it was dropped, if it is known to be retired. */
        public Optional<Retired> retired() {
            return Retired.lostIn(dropped).stream().map(Retired.Loss::retired).findFirst();
        }

        /** Whether an apply of SDN has dropped it with its object. */
        public boolean isOfSdn() {
            return missing.filter(SdnObjects::isKey).isPresent();
        }

        /** No cause is known for an object that consists of several sections, as a route map. */
        public boolean mayBeCausedBy(ChangeHead removal) {
            return cause.isEmpty() || cause.equals(removal.name());
        }

        public boolean includes(SettingChange setting) {
            return dropped.setting(setting.name()).isPresent();
        }
    }

    /** A file was edited as an operation would have, by another program or an unknown one. */
    record Lookalike(Event operation) implements Event {}

    // --- guests ----------------------------------------------------------------------------------

    /** A guest lost its uid, or got another one. A guest's first uid is no event. */
    record UidChanged(Optional<String> before, Optional<String> after) implements Event {}

    /** A guest was created, or was first seen. The node is empty in a narrowed change. */
    record GuestCreated(Optional<String> node) implements Event {}

    /** A guest was created as a clone of the guest with the id {@code source}. */
    record Cloned(String source, Optional<String> node) implements Event {}

    /** A guest was restored from a backup: under a free id, or over the guest with that id. */
    record Restored(boolean isOverwritten, Optional<String> node) implements Event {}

    /** A guest was destroyed. */
    record Destroyed() implements Event {}

    /**
     * Proxmox replaced all settings by the lock {@code destroyed}, and has not deleted the file.
     */
    record DestructionBegun() implements Event {}

    /** A guest's configuration was renamed to a path where it defines no guest. */
    record MovedAside(String path) implements Event {}

    /** A guest moved to another node. */
    record Migrated(String from, String to) implements Event {}

    /** A snapshot was taken. */
    record SnapshotTaken(String name) implements Event {}

    /** A snapshot was deleted. */
    record SnapshotDeleted(String name) implements Event {}

    /** A guest was rolled back, with its data. Further events have the settings that differ. */
    record RolledBack(Optional<String> snapshot) implements Event {}

    /** A guest became a template, and its volumes got the names of base images. */
    record MadeTemplate() implements Event {}

    /** A change waits for a restart; the setting {@code delete} lists pending removals. */
    record PendingSet(SettingChange setting) implements Event {}

    /** A pending change was dropped. */
    record PendingReverted(SettingChange setting) implements Event {}

    /** Pending changes took effect; the values are those that were in effect before and after. */
    record PendingApplied(List<SettingChange> settings) implements Event {}

    /** The cloud-init drive was written again. */
    record CloudInitRegenerated() implements Event {}

    /** Proxmox updated its own notes, such as a lock or the parent of a snapshot. */
    record Bookkeeping(ObjectChange section) implements Event {}

    // --- disks of guests -------------------------------------------------------------------------

    /** A volume that the guest did not have was put into a free slot. */
    record DiskAdded(Disk disk) implements Event {}

    /** An unused volume of the guest was put into a slot. */
    record DiskAttached(Disk disk) implements Event {}

    /** A disk became an unused volume of its guest. */
    record DiskDetached(Disk disk) implements Event {}

    /** A disk was resized. */
    record DiskResized(Disk before, Disk after) implements Event {}

    /** A task copied a disk to another volume, which took its slot. A kept source is stale. */
    record DiskMoved(Disk from, Disk to, boolean isSourceKept) implements Event {}

    /** A slot got another volume; nothing shows whether the data were copied. */
    record DiskReplaced(Disk from, Disk to) implements Event {}

    /** A volume went to another guest, and was renamed. Both guests have this event. */
    record DiskReassigned(ObjectKey source, Disk from, ObjectKey target, Disk to)
            implements Event {}

    /** Proxmox removed a volume from its guest and from its storage. */
    record DiskDestroyed(Disk disk) implements Event {}

    /** A volume was removed from the guest's configuration; it may still exist. */
    record DiskRemoved(Disk disk) implements Event {}

    // --- secrets and the cluster -----------------------------------------------------------------

    /** The password of a user, storage or realm was set, changed or removed. */
    record PasswordChanged(Effect effect) implements Event {}

    /** A login stored the same password with a newer kind of hash. */
    record PasswordRehashed() implements Event {}

    /**
     * A secret or a means of login, such as a {@code second factor}, came, changed or went.
     *
     * @param key which one, if it is a public key
     */
    record SecretChanged(String noun, Effect effect, Optional<SshKey> key) implements Event {
        public SecretChanged(String noun, Effect effect) {
            this(noun, effect, Optional.empty());
        }
    }

    /** The configuration of SDN was applied. */
    record SdnApplied() implements Event {}

    /** HA's manager was asked for something. Nothing shows whether it has complied. */
    record HaRequested(HaRequest request) implements Event {}

    /** A node was added to {@code corosync.conf}. */
    record NodeJoined() implements Event {}

    /** A node was removed from {@code corosync.conf}. */
    record NodeLeft() implements Event {}

    // --- plain files -----------------------------------------------------------------------------

    /** A file or directory was created or deleted, or lines changed that are no settings. */
    record FileChanged(Effect effect) implements Event {}

    /** A file or directory was renamed. */
    record FileMoved(String from) implements Event {}

    /** A file was saved without a difference, or only its time was set. */
    record Unchanged() implements Event {}
}
