package org.jpmxcfs.fuse.proxmox;

import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.KEEP;
import static org.jpmxcfs.fuse.proxmox.Reference.IfGone.REMOVE_SECTION;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.GUEST;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.NODE;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.POOL;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.ROLE;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.STORAGE;
import static org.jpmxcfs.fuse.proxmox.Reference.Target.USER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Referent;

/**
 * A place in a configuration file that names something else. {@link #TABLE} has all of them; those
 * in settings come from the rows of {@link KnownSettings}.
 *
 * @param file its path in the tree, or {@link #GUESTS}
 * @param places finds the lists of names in a field of a line, as the file's reader has split it
 */
public record Reference(
        String file, Function<Field, Stream<Field>> places, Target target, IfGone ifGone) {
    /** Stands for the configurations of all guests. */
    static final String GUESTS = "nodes/*/*/*.conf";

    /** Begins the name of the field with the id of a section. Its type follows. */
    static final String HEADER = "header ";

    /** The name of the only field of a line in a file that has no reader of its own. */
    static final String LINE = "";

    public enum Target {
        NODE("([^:]+)(?::\\d+)?"), // with a priority
        GUEST("(?:vm:|ct:)?(\\d+)(?:-\\d+)?"), // as vm:100 or 100-0
        STORAGE,
        POOL,
        USER,
        ROLE,
        MAPPING,
        /** A network card, by its MAC address. */
        CARD,
        /** A group of nodes for HA. */
        GROUP,
        ZONE,
        VNET,
        CONTROLLER,
        FABRIC,
        IPAM,
        DNS_SERVER,
        CPU_MODEL;

        /** The form of an item in a list of names; the name is its group. */
        final Pattern item;

        Target(String item) {
            this.item = Pattern.compile(item);
        }

        Target() {
            this("(.*)");
        }

        /** The target for which a word of the table of settings stands. */
        public static Target of(String word) {
            return valueOf(SettingRow.constantOf(word));
        }
    }

    /** What happens to a place if all that it names is gone. */
    public enum IfGone {
        /** The section has no purpose; or without the place it would apply to everything. */
        REMOVE_SECTION,
        /** The rest of the section still applies. */
        REMOVE_PLACE,
        /** Proxmox understands an empty list as none. */
        EMPTY_LIST,
        /** Only an administrator knows a replacement. */
        KEEP
    }

    /** The sections that belong to a guest, and have its id. */
    private static final List<Reference> OF_GUESTS =
            List.of(id("ha/resources.cfg", "vm|ct", GUEST), id("replication.cfg", "local", GUEST));

    /** The other places that are in no setting. */
    private static final List<Reference> OUTSIDE_SETTINGS =
            List.of(
                    line("ha/fence.cfg", "connect\\s+\\S+\\s+node=([\\w-]+)"),
                    part(
                            "sdn/fabrics.cfg",
                            name -> name.startsWith(HEADER) && name.endsWith("_node"),
                            "[^_]+_(.+)",
                            NODE,
                            REMOVE_SECTION),
                    id("priv/wg-keys.cfg", ".*", NODE),
                    aclPath("/nodes/([^/]+)", NODE, REMOVE_SECTION),
                    aclPath("/vms/([^/]+)", GUEST, REMOVE_SECTION),
                    aclPath("/storage/([^/]+)", STORAGE, REMOVE_SECTION),
                    aclPath("/pool/(.+)", POOL, KEEP),
                    part(UserFile.PATH, "acl users"::equals, "(.*)", USER, KEEP),
                    part(UserFile.PATH, "acl roles"::equals, "(.*)", ROLE, KEEP),
                    line("priv/authorized_keys", "[^#].*\\sroot@(\\S+)\\s*$"),
                    line("priv/known_hosts", "([^#@|\\s]\\S*)\\s"));

    /** The places in values that the rows name. The group that matches is a list of names. */
    private static final Map<String, String> FORMS =
            Map.of(
                    "volume-id", "([^:\\s]+):",
                    "custom-cpu", "(?:.*,)?(?:cputype=)?custom-([^,]+)",
                    "match-field", "exact:hostname=(\\S.*)|regex:hostname=\\^([\\w-]+)\\$$");

    /** All places. Those of HA are first: it acts on them by itself. */
    static final List<Reference> TABLE =
            Stream.of(OF_GUESTS, inSettings(), OUTSIDE_SETTINGS)
                    .flatMap(List::stream)
                    .sorted(Comparator.comparing(row -> !row.file.startsWith("ha/")))
                    .toList();

    /** Services that keep the name of their node from their start on. */
    public static final List<String> SERVICES =
            List.of(
                    "pvedaemon.service",
                    "pveproxy.service", // makes the node's certificate
                    "spiceproxy.service",
                    "pvestatd.service",
                    "pvescheduler.service",
                    "pve-firewall.service",
                    "proxmox-firewall.service");

    /** Files whose sections are what others name. */
    public static final Map<String, Target> DEFINITIONS =
            Stream.of(ObjectKind.values())
                    .filter(kind -> kind.isSection() && kind.target().isPresent())
                    .collect(
                            Collectors.toUnmodifiableMap(
                                    kind -> kind.sectionFile().orElseThrow(),
                                    kind -> Target.of(kind.target().orElseThrow())));

    Reference with(IfGone other) {
        return new Reference(file, places, target, other);
    }

    /** The lists of names in some fields. */
    Stream<Field> placesIn(List<Field> fields) {
        return fields.stream().flatMap(places);
    }

    /** The id of a section of these types is that of something else. */
    private static Reference id(String file, String types, Target target) {
        return part(
                file,
                Pattern.compile(HEADER + "(?:" + types + ")").asMatchPredicate(),
                "(.+)",
                target,
                REMOVE_SECTION);
    }

    private static List<Reference> inSettings() {
        List<Reference> all = new ArrayList<>();
        Set<Referent> ofGuests = new HashSet<>(); // one for all disks: guests have many settings
        for (SettingRow row : KnownSettings.rows()) {
            if (row.referent().isEmpty()) {
                continue;
            }
            for (ObjectKind kind : row.kinds()) {
                if (kind.isSection()) {
                    all.add(of(row, kind.sectionFile().orElseThrow(), isOf(kind, row)));
                } else if (!kind.isGuest()) {
                    all.add(of(row, UserFile.PATH, (kind.label() + " " + row.name())::equals));
                } else if (ofGuests.add(row.referent().get())) {
                    all.add(
                            of(
                                    row,
                                    GUESTS,
                                    it ->
                                            KnownSettings.ofGuest(it)
                                                    .referent()
                                                    .equals(row.referent())));
                }
                if (kind == ObjectKind.JOB) {
                    all.add(of(row, CronJob.PATH, isOf(kind, row)));
                }
            }
        }
        return all;
    }

    private static Predicate<String> isOf(ObjectKind kind, SettingRow row) {
        return setting -> KnownSettings.of(kind, setting).name().equals(row.name());
    }

    private static Reference of(SettingRow row, String file, Predicate<String> isField) {
        Referent referent = row.referent().orElseThrow();
        return new Reference(
                file,
                within(isField, placesNamed(referent.place(), row)),
                Target.of(referent.target()),
                IfGone.valueOf(SettingRow.constantOf(referent.ifGone())));
    }

    private static Function<Field, Stream<Field>> placesNamed(String place, SettingRow row) {
        String[] words = place.split(":", 2);
        return switch (words[0]) {
            case "list", JsonReferences.EXPRESSION -> Stream::of;
            case "volumes" -> Reference::storagesIn;
            case "option" -> {
                Predicate<String> isKey =
                        row.isDefaultKey(words[1]) ? row::isDefaultKey : words[1]::equals;
                yield field -> field.options().stream().filter(it -> isKey.test(it.name()));
            }
            default -> group(Objects.requireNonNull(FORMS.get(place), place));
        };
    }

    private static Reference aclPath(String form, Target target, IfGone ifGone) {
        return part(UserFile.PATH, "acl path"::equals, form, target, ifGone);
    }

    private static Reference line(String file, String form) {
        return part(file, LINE::equals, form, NODE, REMOVE_SECTION);
    }

    private static Reference part(
            String file, Predicate<String> isField, String form, Target target, IfGone ifGone) {
        return new Reference(file, within(isField, group(form)), target, ifGone);
    }

    private static Function<Field, Stream<Field>> within(
            Predicate<String> isField, Function<Field, Stream<Field>> places) {
        return field -> isField.test(field.name()) ? places.apply(field) : Stream.empty();
    }

    /** Finds the group that takes part in a match of a pattern at the start of a value. */
    private static Function<Field, Stream<Field>> group(String form) {
        Pattern pattern = Pattern.compile(form, Pattern.DOTALL);
        return field -> {
            Matcher names = pattern.matcher(field.value());
            if (!names.lookingAt()) {
                return Stream.empty();
            }
            int group = names.start(1) >= 0 ? 1 : 2;
            return Stream.of(field.part(names.start(group), names.end(group)));
        };
    }

    private static Stream<Field> storagesIn(Field setting) {
        return Disk.volumesIn(setting).map(id -> id.part(0, Disk.storageOf(id.value()).length()));
    }
}
