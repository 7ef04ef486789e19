package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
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
    <R> R accept(Visitor<R> visitor);

    /**
     * What has happened if Proxmox made the change: this event, unless it is a {@link Lookalike}.
     */
    default Event operation() {
        return this;
    }

    /** A table with an entry for each kind. A new kind does not compile without its entries. */
    interface Visitor<R> {
        R edited(Edited event);

        R created(Created event);

        R removed(Removed event);

        R sectionCreated(SectionCreated event);

        R sectionRemoved(SectionRemoved event);

        R renamed(Renamed event);

        R cleanedUp(CleanedUp event);

        R lookalike(Lookalike event);

        R uidChanged(UidChanged event);

        R guestCreated(GuestCreated event);

        R cloned(Cloned event);

        R restored(Restored event);

        R destroyed(Destroyed event);

        R destructionBegun(DestructionBegun event);

        R movedAside(MovedAside event);

        R migrated(Migrated event);

        R snapshotTaken(SnapshotTaken event);

        R snapshotDeleted(SnapshotDeleted event);

        R rolledBack(RolledBack event);

        R madeTemplate(MadeTemplate event);

        R pendingSet(PendingSet event);

        R pendingReverted(PendingReverted event);

        R pendingApplied(PendingApplied event);

        R cloudInitRegenerated(CloudInitRegenerated event);

        R bookkeeping(Bookkeeping event);

        R diskAdded(DiskAdded event);

        R diskAttached(DiskAttached event);

        R diskDetached(DiskDetached event);

        R diskResized(DiskResized event);

        R diskMoved(DiskMoved event);

        R diskReplaced(DiskReplaced event);

        R diskReassigned(DiskReassigned event);

        R diskDestroyed(DiskDestroyed event);

        R diskRemoved(DiskRemoved event);

        R passwordChanged(PasswordChanged event);

        R secretChanged(SecretChanged event);

        R sdnApplied(SdnApplied event);

        R nodeJoined(NodeJoined event);

        R nodeLeft(NodeLeft event);

        R fileChanged(FileChanged event);

        R fileMoved(FileMoved event);

        R unchanged(Unchanged event);
    }

    // --- any object ------------------------------------------------------------------------------

    /** Settings of one section changed, and no other event accounts for them. */
    record Edited(ObjectChange section) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.edited(this);
        }
    }

    /** An object other than a guest was created; the type is that of its header, such as nfs. */
    record Created(Optional<String> type) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.created(this);
        }
    }

    /** An object other than a guest was removed. */
    record Removed() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.removed(this);
        }
    }

    /** An IP set or a security group was created. */
    record SectionCreated(ObjectChange section) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.sectionCreated(this);
        }
    }

    /** An IP set or a security group was removed. */
    record SectionRemoved(ObjectChange section) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.sectionRemoved(this);
        }
    }

    /** An item of a firewall was renamed; the type is alias, ipset or group. */
    record Renamed(String type, String from, String to) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.renamed(this);
        }
    }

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

        public boolean includes(SettingChange setting) {
            return dropped.setting(setting.name()).isPresent();
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.cleanedUp(this);
        }
    }

    /** A file was edited as an operation would have, by another program or an unknown one. */
    record Lookalike(Event operation) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.lookalike(this);
        }
    }

    // --- guests ----------------------------------------------------------------------------------

    /** A guest lost its uid, or got another one. A guest's first uid is no event. */
    record UidChanged(Optional<String> before, Optional<String> after) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.uidChanged(this);
        }
    }

    /** A guest was created, or was first seen. The node is empty in a narrowed change. */
    record GuestCreated(Optional<String> node) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.guestCreated(this);
        }
    }

    /** A guest was created as a clone of the guest with the id {@code source}. */
    record Cloned(String source, Optional<String> node) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.cloned(this);
        }
    }

    /** A guest was restored from a backup: under a free id, or over the guest with that id. */
    record Restored(boolean isOverwritten, Optional<String> node) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.restored(this);
        }
    }

    /** A guest was destroyed. */
    record Destroyed() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.destroyed(this);
        }
    }

    /**
     * Proxmox replaced all settings by the lock {@code destroyed}, and has not deleted the file.
     */
    record DestructionBegun() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.destructionBegun(this);
        }
    }

    /** A guest's configuration was renamed to a path where it defines no guest. */
    record MovedAside(String path) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.movedAside(this);
        }
    }

    /** A guest moved to another node. */
    record Migrated(String from, String to) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.migrated(this);
        }
    }

    /** A snapshot was taken. */
    record SnapshotTaken(String name) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.snapshotTaken(this);
        }
    }

    /** A snapshot was deleted. */
    record SnapshotDeleted(String name) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.snapshotDeleted(this);
        }
    }

    /** A guest was rolled back, with its data. Further events have the settings that differ. */
    record RolledBack(Optional<String> snapshot) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.rolledBack(this);
        }
    }

    /** A guest became a template, and its volumes got the names of base images. */
    record MadeTemplate() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.madeTemplate(this);
        }
    }

    /** A change waits for a restart; the setting {@code delete} lists pending removals. */
    record PendingSet(SettingChange setting) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pendingSet(this);
        }
    }

    /** A pending change was dropped. */
    record PendingReverted(SettingChange setting) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pendingReverted(this);
        }
    }

    /** Pending changes took effect; the values are those that were in effect before and after. */
    record PendingApplied(List<SettingChange> settings) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.pendingApplied(this);
        }
    }

    /** The cloud-init drive was written again. */
    record CloudInitRegenerated() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.cloudInitRegenerated(this);
        }
    }

    /** Proxmox updated its own notes, such as a lock or the parent of a snapshot. */
    record Bookkeeping(ObjectChange section) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.bookkeeping(this);
        }
    }

    // --- disks of guests -------------------------------------------------------------------------

    /** A volume that the guest did not have was put into a free slot. */
    record DiskAdded(Disk disk) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskAdded(this);
        }
    }

    /** An unused volume of the guest was put into a slot. */
    record DiskAttached(Disk disk) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskAttached(this);
        }
    }

    /** A disk became an unused volume of its guest. */
    record DiskDetached(Disk disk) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskDetached(this);
        }
    }

    /** A disk was resized. */
    record DiskResized(Disk before, Disk after) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskResized(this);
        }
    }

    /** A task copied a disk to another volume, which took its slot. A kept source is stale. */
    record DiskMoved(Disk from, Disk to, boolean isSourceKept) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskMoved(this);
        }
    }

    /** A slot got another volume; nothing shows whether the data were copied. */
    record DiskReplaced(Disk from, Disk to) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskReplaced(this);
        }
    }

    /** A volume went to another guest, and was renamed. Both guests have this event. */
    record DiskReassigned(ObjectKey source, Disk from, ObjectKey target, Disk to) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskReassigned(this);
        }
    }

    /** Proxmox removed a volume from its guest and from its storage. */
    record DiskDestroyed(Disk disk) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskDestroyed(this);
        }
    }

    /** A volume was removed from the guest's configuration; it may still exist. */
    record DiskRemoved(Disk disk) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.diskRemoved(this);
        }
    }

    // --- secrets and the cluster -----------------------------------------------------------------

    /** The password of a user, storage or realm was set, changed or removed. */
    record PasswordChanged(Effect effect) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.passwordChanged(this);
        }
    }

    /**
     * A secret or a means of login, such as a {@code second factor}, came, changed or went.
     *
     * @param key which one, if it is a public key
     */
    record SecretChanged(String noun, Effect effect, Optional<SshKey> key) implements Event {
        public SecretChanged(String noun, Effect effect) {
            this(noun, effect, Optional.empty());
        }

        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.secretChanged(this);
        }
    }

    /** The configuration of SDN was applied. */
    record SdnApplied() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.sdnApplied(this);
        }
    }

    /** A node was added to {@code corosync.conf}. */
    record NodeJoined() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.nodeJoined(this);
        }
    }

    /** A node was removed from {@code corosync.conf}. */
    record NodeLeft() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.nodeLeft(this);
        }
    }

    // --- plain files -----------------------------------------------------------------------------

    /** A file or directory was created or deleted, or lines changed that are no settings. */
    record FileChanged(Effect effect) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.fileChanged(this);
        }
    }

    /** A file or directory was renamed. */
    record FileMoved(String from) implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.fileMoved(this);
        }
    }

    /** A file was saved without a difference, or only its time was set. */
    record Unchanged() implements Event {
        @Override
        public <R> R accept(Visitor<R> visitor) {
            return visitor.unchanged(this);
        }
    }
}
