package org.jpmxcfs.fuse.tab;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.HaRequest;
import org.jpmxcfs.fuse.history.change.ReadableValue;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.change.SshKey;
import org.jpmxcfs.fuse.history.change.ValueText;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/**
 * Names objects, settings and values as Proxmox's web UI does. What has no entry here keeps the
 * words of its file. All values are masked already.
 */
final class InterfaceWords {
    /** The label of a list names one item. */
    private static final Map<String, String> LABELS =
            table(
                    """
                    agent=QEMU Guest Agent|alias=Alias|all=All guests|balloon=Minimum memory
                    bios=BIOS|boot=Boot Order|bridge=Bridge|bwlimit=Bandwidth Limit
                    cipassword=Cloud-Init password|ciuser=Cloud-Init user|comment=Comment
                    compress=Compression|console=Console|content=Content|cores=Cores|cpu=CPU type
                    cpulimit=CPU limit|cpuunits=CPU units|description=Notes|disable=Disabled
                    email=E-Mail|email_from=Email from address|enable=Enabled|enabled=Enabled
                    exclude=Excluded guest|expire=Expire|export=Export|failback=Failback
                    features=Features|firstname=First Name|gateway=Gateway|group=Group
                    hostname=Hostname|hotplug=Hotplug|http_proxy=HTTP proxy
                    keyboard=Keyboard Layout|language=Language|lastname=Last Name|machine=Machine
                    mailto=Send email to|max_relocate=Max. Relocate|max_restart=Max. Restart
                    members=IP/CIDR|memory=Memory|migration=Migration Settings|mode=Mode|name=Name
                    nameserver=DNS servers|node=Node|nodes=Node|numa=NUMA|onboot=Start at boot
                    ostype=OS Type|path=Path|policy_forward=Forward Policy|policy_in=Input Policy
                    policy_out=Output Policy|pool=Pool|port=Port|privileges=Privilege
                    privsep=Privilege Separation|protection=Protection|prune-backups=Retention
                    rate=Rate limit|resources=HA Resource|rootfs=Root Disk|rules=Rule
                    schedule=Schedule|scsihw=SCSI Controller|searchdomain=DNS domain|server=Server
                    shared=Shared|snapshot=Snapshot|sockets=Sockets|sshkeys=SSH key
                    startup=Start/Shutdown order|state=Request State|storage=Storage|strict=Strict
                    swap=Swap|tag=Tag|tags=Tag|target=Target|type=Type|users=Member|vcpus=VCPUs
                    vga=Display|vmid=Guest|vms=Guest|zone=Zone\
                    """);

    /** By the name of a guest's setting without its number. */
    private static final Map<String, String> DEVICES =
            table(
                    """
                    audio=Audio Device|dev=Device|efidisk=EFI Disk|hostpci=PCI Device|ide=Hard Disk
                    ipconfig=IP Config|mp=Mount Point|net=Network Device|sata=Hard Disk
                    scsi=Hard Disk|serial=Serial Port|tpmstate=TPM State|unused=Unused Disk
                    usb=USB Device|virtio=Hard Disk\
                    """);

    private static final Map<String, String> CONTENTS =
            table(
                    """
                    backup=Backup|images=Disk image|import=Import|iso=ISO image|rootdir=Container
                    snippets=Snippets|vztmpl=Container template\
                    """);

    private static final Map<String, String> CONDITIONS =
            table(
                    """
                    dest=Destination|dport=D.Port|i=Interface|icmp-type=ICMP type|log=Log level
                    p=Protocol|source=Source|sport=S.Port\
                    """);

    private static final Pattern CONDITION = Pattern.compile(" -(\\S+) ");
    private static final Pattern RULE =
            Pattern.compile("(\\|?)(\\w+) (?:(\\S+)\\((\\w+)\\)|(\\S+))(.*)");
    private static final Pattern YES = Pattern.compile("(?i)1|on|yes|true");
    private static final Pattern NO = Pattern.compile("(?i)0|off|no|false");
    private static final Pattern PLAIN_FIRST_WORD = Pattern.compile("[a-z]+(?=[ ,]|$)");
    private static final String DISABLED = "(disabled) ";
    private static final int MIB_PER_GIB = 1024;

    private InterfaceWords() {}

    private static Map<String, String> table(String entries) {
        return Pattern.compile("[|\n]")
                .splitAsStream(entries)
                .map(entry -> entry.split("=", 2))
                .collect(Collectors.toUnmodifiableMap(entry -> entry[0], entry -> entry[1]));
    }

    // --- objects ---------------------------------------------------------------------------------

    /** Such as {@code VM 100 (web)}. */
    static String title(ChangedObject object) {
        ObjectKey key = object.key();
        if (object.has(Event.SdnApplied.class)) {
            return "SDN";
        } else if (key.equals(HaRequest.WHOLE_HA)) {
            return "HA";
        } else if (EntryFile.at(key.name()).equals(Optional.of(EntryFile.SSH_KEYS))) {
            return "SSH Keys of root";
        }
        String name = object.givenName();
        return title(key) + (name.isEmpty() ? "" : " (" + name + ")");
    }

    /** A permission is titled by its path; the words of its roles name the user. */
    static String title(ObjectKey key) {
        boolean isPermission = key.kind() == ObjectKind.PERMISSION;
        String name = isPermission ? key.name().split(" ", 2)[0] : key.name();
        return (noun(key.kind()) + " " + name).strip();
    }

    private static String noun(ObjectKind kind) {
        return switch (kind) {
            case VM -> "VM";
            case CONTAINER -> "CT";
            case GUEST_FIREWALL, NODE_FIREWALL -> "Firewall of";
            case VNET_FIREWALL -> "Firewall of VNet";
            case CLUSTER_FIREWALL -> "Datacenter Firewall";
            case DATACENTER -> "Datacenter Options";
            case PERMISSION -> "Permission on";
            case TOKEN -> "API Token";
            case WEB_TOKEN -> "Token of jpmxcfs";
            case INVITATION -> "Invitation of";
            case REPLICATION -> "Replication Job";
            case HA_RESOURCE -> "HA Resource";
            case HA_GROUP -> "HA Group";
            case HA_RULE -> "HA Rule";
            case ZONE -> "SDN Zone";
            case VNET -> "VNet";
            case SDN_CONTROLLER -> "SDN Controller";
            case IPAM -> "IPAM";
            case SDN_DNS -> "SDN DNS";
            case METRIC_SERVER -> "Metric Server";
            case PCI_MAPPING -> "PCI Mapping";
            case USB_MAPPING -> "USB Mapping";
            case DIRECTORY_MAPPING -> "Directory Mapping";
            case CPU_MODEL -> "CPU Model";
            default -> capitalized(kind.label());
        };
    }

    /** What happened to an object, such as {@code Memory: 2 GiB -> 4 GiB}. */
    static String description(ChangeHead head, ChangedObject object) {
        return capitalized(ChangeWords.withUndoLast(head, object, InterfaceWords::phrase).what());
    }

    /** A name such as {@code scsi0} stays as it is. */
    static String capitalized(String text) {
        return PLAIN_FIRST_WORD.matcher(text).lookingAt()
                ? text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1)
                : text;
    }

    // --- settings --------------------------------------------------------------------------------

    /** Such as {@code Start at boot}. */
    static String label(ObjectKey key, SettingChange setting) {
        String name = setting.name();
        if (key.kind() == ObjectKind.PERMISSION) {
            return "Role %s of %s".formatted(name, grantee(key));
        } else if (key.section().equals(FirewallLine.ALIASES)) {
            return name; // its user has chosen it
        }
        String device = name.replaceFirst("\\d+$", "");
        if (key.kind().isGuest() && !device.equals(name) && DEVICES.containsKey(device)) {
            String value = setting.after().or(setting::before).orElse("");
            String noun = value.contains("media=cdrom") ? "CD/DVD Drive" : DEVICES.get(device);
            return "%s (%s)".formatted(noun, name);
        }
        return LABELS.getOrDefault(name, name);
    }

    private static String grantee(ObjectKey permission) {
        String name = permission.name();
        return name.substring(name.indexOf(' ') + 1).replaceFirst("^@", "group ");
    }

    /** The keys of cloud-init are one encoded value in the file, and a list to people. */
    static SettingChange withKeysAsList(ObjectKey key, SettingChange setting) {
        if (!key.kind().isGuest() || !setting.name().equals("sshkeys")) {
            return setting;
        }
        UnaryOperator<String> lines = value -> Escapes.decode(Names.ofText(value)).strip();
        return new SettingChange(
                setting.name(),
                ValueForm.LINE_SET,
                setting.before().map(lines),
                setting.after().map(lines));
    }

    /** A whole value, or some items of a list. */
    static String value(ObjectKey key, SettingChange setting, String value) {
        return setting.form().items(value).stream()
                .map(item -> item(key, setting, item))
                .collect(Collectors.joining(setting.form().hasLines() ? "\n" : ", "));
    }

    /** Such as {@code default (No)}; empty if nothing takes the place of the absent setting. */
    static Optional<String> defaultOf(ObjectKey key, SettingChange setting) {
        return SettingWords.defaultOf(key, setting.name(), value -> item(key, setting, value));
    }

    private static String item(ObjectKey key, SettingChange setting, String item) {
        ObjectKind kind = key.kind();
        if (kind == ObjectKind.PERMISSION) {
            return "granted" + terms(item);
        } else if (key.section().equals(FirewallLine.ALIASES)) {
            return item;
        } else if (setting.form() == ValueForm.BOOLEAN
                || (kind.isFirewall() && setting.name().equals("enable"))) {
            return YES.matcher(item).matches() ? "Yes" : NO.matcher(item).matches() ? "No" : item;
        }
        boolean isNumber = item.matches("\\d{1,12}");
        return switch (setting.name()) {
            case "rules" -> kind.isFirewall() ? rule(item) : item;
            case "content" -> CONTENTS.getOrDefault(item, item);
            case "sshkeys" -> SshKey.inLine(item).map(SshKey::toString).orElse(item);
            case "memory", "balloon", "swap" -> isNumber ? size(Long.parseLong(item)) : item;
            default -> ReadableValue.of(kind, setting.name(), item);
        };
    }

    private static String terms(String ofRole) {
        return ofRole.equals(ConfigObject.PROPAGATED) ? "" : " (" + ofRole + ")";
    }

    private static String size(long mib) {
        return mib > 0 && mib % MIB_PER_GIB == 0 ? mib / MIB_PER_GIB + " GiB" : mib + " MiB";
    }

    /** Such as {@code in ACCEPT, Protocol tcp, D.Port 22}, by the columns of Proxmox's table. */
    private static String rule(String text) {
        FirewallLine line = FirewallLine.of(text);
        Matcher rule = RULE.matcher(line.content());
        if (!rule.matches()) {
            return text;
        }
        String conditions =
                CONDITION
                        .matcher(rule.group(6).replace(" -log nolog", ""))
                        .replaceAll(name -> Matcher.quoteReplacement(condition(name.group(1))));
        return (rule.group(1).isEmpty() ? "" : DISABLED)
                + rule.group(2).toLowerCase(Locale.ROOT)
                + " "
                + (rule.group(3) == null
                        ? rule.group(5)
                        : rule.group(4) + ", Macro " + rule.group(3))
                + conditions
                + (line.comment().isEmpty() ? "" : " # " + line.comment());
    }

    private static String condition(String name) {
        return ", " + CONDITIONS.getOrDefault(name, name) + " ";
    }

    // --- phrases ---------------------------------------------------------------------------------

    static String phrase(ObjectKey key, SettingChange written) {
        SettingChange setting = withKeysAsList(key, written);
        String name = setting.name();
        String label = label(key, setting);
        Optional<String> ifAbsent = defaultOf(key, setting);
        if (key.kind() == ObjectKind.PERMISSION) {
            return rolePhrase(key, setting);
        } else if (label.equals(name)) {
            return SettingWords.of(key, setting);
        } else if (isHidden(setting)) {
            String verb = setting.after().isEmpty() ? " removed" : " changed";
            return label + (setting.before().isEmpty() ? " set" : verb);
        } else if (SettingWords.isByItems(setting, ifAbsent)) {
            return listPhrase(key, label, setting);
        }
        Optional<String> before = setting.before().map(value -> item(key, setting, value));
        Optional<String> set = setting.after().map(value -> item(key, setting, value));
        Optional<String> after = set.or(() -> ifAbsent);
        if (name.equals("disable") && setting.form() == ValueForm.BOOLEAN) {
            return after.equals(Optional.of("Yes")) ? "disabled" : "enabled";
        } else if (name.startsWith("enable")
                && after.filter(it -> it.matches("Yes|No")).isPresent()) {
            return after.get().equals("Yes") ? "enabled" : "disabled";
        }
        if (before.isEmpty() || after.isEmpty() || (set.isEmpty() && before.equals(after))) {
            return SettingWords.ofValues(label, before, set, ifAbsent);
        }
        SettingRow row = KnownSettings.of(key.kind(), name);
        return before.equals(after)
                ? label + " changed"
                : label + ": " + SettingWords.difference(row, before.get(), after.get());
    }

    /** Notes are too long for a row. */
    private static boolean isHidden(SettingChange setting) {
        Optional<String> mask = Optional.of(SecretSettings.MASK);
        return setting.name().equals(ConfigObject.DESCRIPTION)
                || setting.before().equals(mask)
                || setting.after().equals(mask);
    }

    private static String rolePhrase(ObjectKey key, SettingChange role) {
        if (role.after().isEmpty()) {
            return "Role %s revoked from %s".formatted(role.name(), grantee(key));
        }
        String terms = role.after().get();
        return role.before().isEmpty()
                ? "Role %s granted to %s%s".formatted(role.name(), grantee(key), terms(terms))
                : "%s: %s -> %s".formatted(label(key, role), role.before().get(), terms);
    }

    private static String listPhrase(ObjectKey key, String label, SettingChange list) {
        UnaryOperator<String> words = item -> item(key, list, item);
        // The web UI leaves out a rule's default log level, and the options of a key.
        boolean isAmbiguous =
                !Collections.disjoint(
                        list.added().stream().map(words).collect(Collectors.toSet()),
                        list.removed().stream().map(words).toList());
        UnaryOperator<String> shown = isAmbiguous ? UnaryOperator.identity() : words;
        List<String> added = list.added().stream().map(shown).toList();
        List<String> removed = list.removed().stream().map(shown).toList();
        if (list.form() == ValueForm.LINES && added.size() == 1 && removed.size() == 1) {
            if (added.getFirst().equals(DISABLED + removed.getFirst())) {
                return label + " disabled: " + ValueText.ROW.of(removed.getFirst());
            }
            return removed.getFirst().equals(DISABLED + added.getFirst())
                    ? label + " enabled: " + ValueText.ROW.of(added.getFirst())
                    : label
                            + " changed: "
                            + ValueText.ROW.ofChange(removed.getFirst(), added.getFirst());
        }
        String separator = list.form().hasLines() ? "; " : ", ";
        List<String> parts = new ArrayList<>();
        if (!added.isEmpty()) {
            parts.add(label + " added: " + some(added, separator));
        }
        if (!removed.isEmpty()) {
            parts.add(label + " removed: " + some(removed, separator));
        }
        if (parts.isEmpty()) {
            // Equal values are those of a secret that has changed.
            return label + (list.before().equals(list.after()) ? " changed" : " order changed");
        }
        return String.join("; ", parts);
    }

    private static String some(List<String> items, String separator) {
        return SettingWords.some(items.stream().map(ValueText.ROW::of).toList(), separator);
    }
}
