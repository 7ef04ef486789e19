package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.References.Named;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.UserFile.EntryType;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/** Finds dangling references. */
final class ReferenceCheck {
    private static final String FABRICS = "sdn/fabrics.cfg";

    private final ConfigFiles files;
    private final Map<Target, Set<String>> known = new EnumMap<>(Target.class);
    private final Set<Named> missing = new HashSet<>();
    private final FaultList faults = new FaultList();

    ReferenceCheck(ConfigFiles files) {
        this.files = files;
        findKnown();
        for (String path : ConfigFiles.WITH_REFERENCES) {
            files.mentions(path).stream().filter(this::isUnknown).forEach(it -> add(path, it));
        }
        for (GuestFacts guest : files.guests()) {
            for (Mention mention : guest.mentions()) {
                if (isUnknown(mention)) {
                    add(guest.path().toString(), mention);
                }
            }
        }
    }

    /** The names in the text of a file that is no guest's. */
    static List<Mention> mentionsIn(String path, String text) {
        List<Mention> mentions = new ArrayList<>();
        for (Section part : References.partsOf(path, text).sections()) {
            boolean isOfGuest = isPermissionOfGuest(path, part);
            for (Named named : References.names(path, part)) {
                boolean isPermission = isOfGuest && named.target() == Target.GUEST;
                mentions.add(new Mention(named, part.id(), isPermission));
            }
        }
        return mentions;
    }

    List<ConfigFault> faults() {
        return faults.toList();
    }

    /** What is named and does not exist. */
    Set<Named> missing() {
        return missing;
    }

    /** Whether a line gives a right to a guest, which is also how one is allowed to create it. */
    static boolean isPermissionOfGuest(String path, Section part) {
        return path.equals(UserFile.PATH)
                && UserFile.entryIn(part.lines().getFirst())
                        .filter(it -> it.value("path").startsWith("/vms/"))
                        .isPresent();
    }

    private Set<String> known(Target target) {
        return known.computeIfAbsent(target, _ -> new HashSet<>());
    }

    private void findKnown() {
        files.guests().forEach(guest -> known(Target.GUEST).add(guest.id()));
        Reference.DEFINITIONS.forEach(
                (path, target) -> files.sections(path).forEach(it -> known(target).add(it.id())));
        known(Target.NODE).addAll(files.nodeDirectories());
        for (Section node : files.sections(FABRICS)) {
            if (node.has("role", "external")) {
                known(Target.NODE).add(node.id().substring(node.id().indexOf('_') + 1));
            }
        }
        for (ObjectKind kind : ObjectKind.values()) {
            kind.target().ifPresent(word -> known(Target.of(word)).addAll(kind.builtIn()));
        }
        files.users(EntryType.USER).forEach(user -> known(Target.USER).add(user.id()));
        files.users(EntryType.TOKEN).forEach(token -> known(Target.USER).add(token.id()));
        files.users(EntryType.GROUP).forEach(group -> known(Target.USER).add("@" + group.id()));
        files.users(EntryType.ROLE).forEach(role -> known(Target.ROLE).add(role.id()));
        for (UserFile.Entry entry : files.users(EntryType.POOL)) {
            String pool = entry.id() + "/"; // a nested pool makes those above it
            for (int end = pool.indexOf('/'); end >= 0; end = pool.indexOf('/', end + 1)) {
                known(Target.POOL).add(pool.substring(0, end));
            }
        }
    }

    private boolean isUnknown(Mention mention) {
        Named named = mention.named();
        return !known(named.target()).contains(named.name())
                && !(named.target() == Target.ROLE && isBuiltInOrTypo(named.name()));
    }

    /** The reader of the file reports a typo. */
    private static boolean isBuiltInOrTypo(String role) {
        return UserFile.isBuiltInRole(role) || UserFile.isMisspelledRole(role);
    }

    private void add(String path, Mention mention) {
        FindingCode code =
                mention.isPermission()
                        ? FindingCode.PERMISSION_WITHOUT_GUEST
                        : FindingCode.DANGLING_REFERENCE;
        if (!mention.isPermission()) {
            missing.add(mention.named());
        }
        faults.add(path, code, () -> faultOf(code, path, mention));
    }

    private static ConfigFault faultOf(FindingCode code, String path, Mention mention) {
        Named named = mention.named();
        boolean isToken = named.target() == Target.USER && named.name().matches(".+!.+");
        String kind =
                isToken
                        ? "token"
                        : named.target().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        String text =
                "names %s %s, which does not exist"
                        .formatted(kind, ProxmoxText.printable(named.name()));
        String where = mention.part().startsWith("line ") ? "" : mention.part();
        String subject = String.join(" ", ConfigFiles.lastingName(path), where, text);
        FaultPlace place = FaultPlace.of(path, ProxmoxText.printable(mention.part()));
        Predicate<String> sources = ConfigFiles.file(path).or(definitionsOf(named));
        return new ConfigFault(code, place, text, subject, sources);
    }

    private static Predicate<String> definitionsOf(Named named) {
        return switch (named.target()) {
            case GUEST -> ConfigFiles.guests(Set.of(named.name()));
            case NODE -> ConfigFiles.node(named.name()).or(FABRICS::equals);
            case USER, ROLE, POOL -> UserFile.PATH::equals;
            default -> path -> Reference.DEFINITIONS.get(path) == named.target();
        };
    }
}
