package org.jpmxcfs.fuse.proxmox.check;

import static org.jpmxcfs.fuse.proxmox.check.ConfigFiles.USERS;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.Reference.Target;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.References.Named;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.log.model.TreePaths;

/** Finds dangling references. */
final class ReferenceCheck {
    private static final String FABRICS = "sdn/fabrics.cfg";
    private static final Pattern BUILT_IN_ROLE = Pattern.compile("Administrator|NoAccess|PVE\\w+");
    private static final Pattern OF_GUEST = Pattern.compile("\\s*acl:[^:]*:/vms/");

    private final ConfigFiles files;
    private final Map<Target, Set<String>> known = new EnumMap<>(Target.class);
    private final Set<Named> missing = new HashSet<>();
    private final List<ConfigFault> faults = new ArrayList<>();

    ReferenceCheck(ConfigFiles files) {
        this.files = files;
        findKnown();
        List<String> paths = new ArrayList<>(References.files());
        files.guests().keySet().forEach(guest -> paths.add(guest.toString()));
        paths.removeIf(TreePaths::isSecret); // they name machines outside the cluster, too
        for (String path : paths) {
            for (Section part : References.partsOf(path, files.text(path)).sections()) {
                for (Named named : References.names(path, part)) {
                    if (!isKnown(named)) {
                        add(path, part, named);
                    }
                }
            }
        }
    }

    List<ConfigFault> faults() {
        return faults;
    }

    /** What is named and does not exist. */
    Set<Named> missing() {
        return missing;
    }

    /** Whether a line gives a right to a guest, which is also how one is allowed to create it. */
    static boolean isPermissionOfGuest(String path, Section part) {
        return path.equals(USERS) && OF_GUEST.matcher(part.lines().get(0)).lookingAt();
    }

    private Set<String> known(Target target) {
        return known.computeIfAbsent(target, key -> new HashSet<>());
    }

    private void findKnown() {
        files.guests().keySet().forEach(it -> known(Target.GUEST).add(Long.toString(it.id())));
        Reference.DEFINITIONS.forEach(
                (path, target) -> files.sections(path).forEach(it -> known(target).add(it.id())));
        known(Target.NODE).addAll(files.nodeDirectories());
        for (Section node : files.sections(FABRICS)) {
            if (node.has("role", "external")) {
                known(Target.NODE).add(node.id().substring(node.id().indexOf('_') + 1));
            }
        }
        known(Target.STORAGE).add("local"); // Proxmox has it without a definition, too
        known(Target.USER).add("root@pam");
        files.userLines("user").forEach(fields -> known(Target.USER).add(fields.get(0)));
        files.userLines("token").forEach(fields -> known(Target.USER).add(fields.get(0)));
        files.userLines("group").forEach(fields -> known(Target.USER).add("@" + fields.get(0)));
        files.userLines("role").forEach(fields -> known(Target.ROLE).add(fields.get(0)));
        for (List<String> fields : files.userLines("pool")) {
            String pool = fields.get(0) + "/"; // a nested pool makes those above it
            for (int end = pool.indexOf('/'); end >= 0; end = pool.indexOf('/', end + 1)) {
                known(Target.POOL).add(pool.substring(0, end));
            }
        }
    }

    private boolean isKnown(Named named) {
        return known(named.target()).contains(named.name())
                || (named.target() == Target.ROLE && BUILT_IN_ROLE.matcher(named.name()).matches());
    }

    private void add(String path, Section part, Named named) {
        boolean isToken = named.target() == Target.USER && named.name().matches(".+!.+");
        String kind = isToken ? "token" : named.target().name().toLowerCase(Locale.ROOT);
        String text =
                "names %s %s, which does not exist".formatted(kind, Printable.name(named.name()));
        FindingCode code = FindingCode.DANGLING_REFERENCE;
        if (named.target() == Target.GUEST && isPermissionOfGuest(path, part)) {
            code = FindingCode.PERMISSION_WITHOUT_GUEST;
        } else {
            missing.add(named);
        }
        String where = part.id().startsWith("line ") ? "" : part.id();
        String subject = String.join(" ", ConfigFiles.lastingName(path), where, text);
        String place = Printable.path(path) + ", " + Printable.name(part.id());
        Predicate<String> sources = ConfigFiles.file(path).or(definitionsOf(named));
        faults.add(new ConfigFault(code, place, text, subject, sources));
    }

    private static Predicate<String> definitionsOf(Named named) {
        return switch (named.target()) {
            case GUEST -> ConfigFiles.guest(named.name());
            case NODE -> ConfigFiles.node(named.name()).or(FABRICS::equals);
            case USER, ROLE, POOL -> USERS::equals;
            default -> path -> Reference.DEFINITIONS.get(path) == named.target();
        };
    }
}
