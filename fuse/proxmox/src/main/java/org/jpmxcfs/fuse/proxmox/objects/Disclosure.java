package org.jpmxcfs.fuse.proxmox.objects;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.SecretSettings;

/** How much of the values of settings is shown. A hidden value is {@link SecretSettings#MASK}. */
public enum Disclosure {
    /** All but secrets: for what stays on the node, where a mistake can be redacted. */
    WITHOUT_SECRETS,
    /** Only values that are known to be harmless: for syslog, mail and the subjects of commits. */
    HARMLESS;

    /** No setting with free text, such as {@code args} or a note, belongs into these lists. */
    private static final Pattern OF_GUEST =
            Pattern.compile(
                    """
                    (audio|dev|efidisk|hostpci|ide|ipconfig|mp|net|numa|parallel|rng|sata|scsi
                     |serial|tpmstate|unused|usb|virtio|virtiofs)\\d+
                    |acpi|affinity|agent|arch|autostart|balloon|bios|boot|bootdisk|citype|ciupgrade
                    |ciuser|cmode|console|cores|cpu|cpulimit|cpuunits|delete|features|freeze
                    |hookscript|hostname|hotplug|hugepages|keyboard|kvm|localtime|lock|machine|memory
                    |name|nameserver|node|numa|onboot|ostype|parent|protection|reboot|rootfs|scsihw
                    |searchdomain|shares|snapstate|snaptime|sockets|startup|swap|tablet|tags|template
                    |timezone|tty|unprivileged|vcpus|vga|vmstate|vmstatestorage|watchdog""",
                    Pattern.COMMENTS);

    private static final Pattern OF_OTHERS =
            Pattern.compile(
                    """
                    affinity|all|bridge|bwlimit|compress|console|content|crs|datastore|default|disable
                    |enable|enabled|exclude|exitnodes|expire|export|failback|fencing|format|gateway
                    |group|ha|keyboard|language|mac_prefix|max_relocate|max_restart|max_workers
                    |migration|mode|monhost|mtu|next-id|node|nodes|nofailback|path|peers|pool|port
                    |portal|privileges|privsep|prune-backups|rate|resources|restricted|schedule|server
                    |share|shared|snat|source|sparse|state|storage|strict|tag|target|thinpool|type
                    |users|vgname|vmid|vms|vnet|zone""",
                    Pattern.COMMENTS);

    private static final Pattern FIREWALL_COMMENT = Pattern.compile(" ?#[^\n]*");

    private static final Pattern PARAMETER = Pattern.compile(" --?(\\S+) ");

    /** The parameters of a request that are no settings. */
    private static final Pattern OF_REQUEST = Pattern.compile("disk|force|revert|size|skiplock");

    /**
     * An author's request as it may be shown, such as {@code update VM 100: -cores 4}. Its values
     * are not quoted, so one that is not harmless hides all that follows.
     */
    public String ofRequest(String request) {
        // Any part of it may be QEMU's arguments, which have the most secrets.
        String masked = SecretSettings.maskedValue("args", request);
        Matcher parameter = PARAMETER.matcher(masked);
        while (this == HARMLESS && parameter.find()) {
            String name = parameter.group(1);
            if (!OF_GUEST.matcher(name).matches() && !OF_REQUEST.matcher(name).matches()) {
                return masked.substring(0, parameter.end()) + SecretSettings.MASK;
            }
            parameter.region(parameter.end() - 1, masked.length()); // a value may be empty
        }
        return masked;
    }

    /** A value as it may be shown. */
    public String of(ObjectKind kind, String setting, String value) {
        if (kind == ObjectKind.PERMISSION) {
            return value; // its settings are roles, which may have any name
        }
        if (kind.isFirewall() && !setting.equals(FirewallForm.COMMENT)) {
            // So may aliases; only a comment can hold a secret.
            return this == HARMLESS
                    ? FIREWALL_COMMENT.matcher(value).replaceAll("")
                    : SecretSettings.masked(value);
        }
        if (this == HARMLESS
                && !(kind.isGuest() ? OF_GUEST : OF_OTHERS).matcher(setting).matches()) {
            return SecretSettings.MASK;
        }
        // A description has the lines that were commented out.
        return setting.equals(ConfigObject.DESCRIPTION)
                ? SecretSettings.masked(value)
                : SecretSettings.maskedValue(setting, value);
    }

    /** A change as it may be shown. A hidden value that has changed has two equal masks. */
    public SettingChange of(ObjectKind kind, SettingChange setting) {
        String name = setting.name();
        return new SettingChange(
                name,
                setting.form(),
                setting.before().map(value -> of(kind, name, value)),
                setting.after().map(value -> of(kind, name, value)));
    }

    public ObjectChange of(ObjectChange change) {
        ObjectKind kind = change.key().kind();
        return new ObjectChange(
                change.key(),
                change.effect(),
                change.settings().stream().map(setting -> of(kind, setting)).toList());
    }
}
