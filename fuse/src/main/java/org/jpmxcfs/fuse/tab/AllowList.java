package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangedFile;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.history.view.GuestLife;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKind;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;

/**
 * What one user may see of the history. Whatever is not listed here is hidden, so a new file or
 * secret of Proxmox stays hidden until somebody adds it.
 */
final class AllowList {
    static final String ANOTHER_USER = "another user";

    /** Proxmox shows these entry by entry, so the tab only says that they have changed. */
    private static final Pattern NAMED_FILES =
            Pattern.compile(
                    """
                    (storage|user|domains|notifications|status)\\.cfg | (sdn|mapping)/[a-z]+\\.cfg
                    | (corosync|ceph|vzdump|virtual-guest/cpu-models)\\.conf | vzdump\\.cron""",
                    Pattern.COMMENTS);

    private static final Pattern OF_GUEST =
            Pattern.compile(
                    """
                    (audio|dev|efidisk|hostpci|ide|ipconfig|mp|net|numa|parallel|rng|sata|scsi
                     |serial|smbios|tpmstate|unused|usb|virtio|virtiofs)\\d+
                    |acpi|affinity|agent|allow-ksm|amd-sev|arch|args|autostart|balloon|bios|boot
                    |bootdisk|cicustom|citype|ciupgrade|ciuser|cmode|console|cores|cpu|cpulimit
                    |cpuunits|debug|delete|description|entrypoint|features|freeze|hookscript
                    |hostname|hotplug|hugepages|intel-tdx|ivshmem|keephugepages|keyboard|kvm
                    |localtime|machine|memory|meta|migrate_downtime|migrate_speed|name|nameserver
                    |node|numa|onboot|ostype|protection|reboot|rootfs|scsihw|searchdomain|shares
                    |smp|sockets|spice_enhancements|sshkeys|startdate|startup|swap|tablet|tags|tdf
                    |template|timezone|tty|unprivileged|vcpus|vga|vmgenid|vmstatestorage|watchdog
                    |lxc\\.(?!environment)[\\w.]+""",
                    Pattern.COMMENTS);

    private static final Pattern OF_NODE_OR_DATACENTER =
            Pattern.compile(
                    """
                    acme|acmedomain\\d+|ballooning-target|bwlimit|consent-text|console|crs
                    |description|email_from|fencing|ha|http_proxy|keyboard|language|location
                    |mac_prefix|max_workers|migration|migration_unsecure|next-id|notify
                    |registered-tags|replication|startall-onboot-delay|tag-style|u2f
                    |user-tag-access|wakeonlan|webauthn""",
                    Pattern.COMMENTS);

    private static final AuthorText AUTHORS = new AuthorText();

    private final TabUser user;
    private final GuestFinder guests;
    private final String localNode;
    private final boolean auditsAllGuests;

    AllowList(TabUser user, GuestFinder guests, String localNode) {
        this.localNode = localNode;
        this.user = user;
        this.guests = guests;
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
        return isNobody || isListedTask || user.readsLog() || user.owns(Names.toText(by.apiUser()))
                ? AUTHORS.forPeople(by)
                : ANOTHER_USER;
    }

    /** The node on which a change was made; empty for a takeover. */
    String node(ChangeHead head) {
        if (head.takeover().isPresent()) {
            return "";
        }
        return head.origin() == 0 ? localNode : head.node(); // 0 without a cluster
    }

    /** Whether the user may know that a file has changed, without its content. */
    boolean allowsNameOf(ChangedFile file) {
        return user.auditsDatacenter() && NAMED_FILES.matcher(file.path()).matches();
    }

    /** The objects of a changed file that the user may see, with unlisted values masked. */
    List<ObjectChange> objectsOf(ChangedFile file) throws IOException {
        List<ObjectChange> objects = file.objects();
        if (file.guest().isPresent() && !auditsAllGuests) {
            GuestLife guest = guests.of(file.guest().get());
            if (guest.isDestroyed() || !user.auditsGuest(guest.path().id())) {
                return List.of();
            }
            // A file that was renamed also has the objects of its former name.
            OptionalLong id = OptionalLong.of(guest.path().id());
            objects = objects.stream().filter(object -> object.key().guest().equals(id)).toList();
            if (isFromBefore(file, guest)) {
                objects = withoutEarlierValues(objects);
            }
        }
        return objects.stream()
                .filter(object -> allows(object.key(), file))
                .map(AllowList::masked)
                .toList();
    }

    /** Whether the earlier version of a file may be that of an earlier guest with the same id. */
    static boolean isFromBefore(ChangedFile file, GuestLife guest) {
        return file.indexBefore() < guest.firstIndex();
    }

    private boolean allows(ObjectKey key, ChangedFile file) {
        return switch (key.kind()) {
            case VM, CONTAINER, GUEST_FIREWALL -> auditsAllGuests || file.guest().isPresent();
            case REPLICATION -> auditsAllGuests;
            case NODE_FIREWALL -> user.auditsNode(key.name());
            case NODE, DATACENTER, CLUSTER_FIREWALL, JOB, HA_RESOURCE, HA_GROUP, HA_RULE ->
                    user.auditsDatacenter();
            default -> false;
        };
    }

    private static List<ObjectChange> withoutEarlierValues(List<ObjectChange> objects) {
        List<ObjectChange> later = new ArrayList<>();
        for (ObjectChange object : objects) {
            List<SettingChange> settings =
                    object.settings().stream()
                            .filter(setting -> setting.after().isPresent())
                            .map(setting -> with(setting, Optional.empty(), setting.after()))
                            .toList();
            if (!settings.isEmpty()) {
                later.add(new ObjectChange(object.key(), object.effect(), settings));
            }
        }
        return later;
    }

    private static ObjectChange masked(ObjectChange object) {
        ObjectKind kind = object.key().kind();
        List<SettingChange> settings =
                object.settings().stream().map(setting -> masked(kind, setting)).toList();
        return new ObjectChange(object.key(), object.effect(), settings);
    }

    /** A setting without secrets, and without its values unless it is listed. */
    static SettingChange masked(ObjectKind kind, SettingChange setting) {
        String name = setting.name();
        boolean isListed = isListed(kind, name);
        UnaryOperator<String> mask =
                value -> isListed ? SecretSettings.maskedValue(name, value) : SecretSettings.MASK;
        return with(setting, setting.before().map(mask), setting.after().map(mask));
    }

    static boolean isListed(ObjectKind kind, String setting) {
        return switch (kind) {
            case VM, CONTAINER -> OF_GUEST.matcher(setting).matches();
            case NODE, DATACENTER -> OF_NODE_OR_DATACENTER.matcher(setting).matches();
            default -> true; // rules and jobs, which Proxmox shows whole
        };
    }

    private static SettingChange with(
            SettingChange setting, Optional<String> before, Optional<String> after) {
        return new SettingChange(setting.name(), setting.form(), before, after);
    }
}
