package org.jpmxcfs.bench.schema;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.bench.schema.ProxmoxSchema.ApiMethod;
import org.jpmxcfs.bench.schema.ProxmoxSchema.Property;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.author.KnownRequests;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/** Lists what our tables lack or contradict, by Proxmox's own description. */
final class SchemaComparison {
    private static final Map<String, ObjectKind> OPTION_FILES =
            Map.of(
                    "datacenter.cfg", ObjectKind.DATACENTER,
                    "nodes/NODE/config", ObjectKind.NODE,
                    "nodes/NODE/qemu-server/100.conf", ObjectKind.VM,
                    "nodes/NODE/lxc/100.conf", ObjectKind.CONTAINER);

    /** The parsers of these kinds have no schema in Perl; the request that edits them has one. */
    private static final Map<String, ObjectKind> EDITING_PATHS =
            Map.of(
                    "/access/users/\\{userid}", ObjectKind.USER,
                    "/access/users/\\{userid}/token/.+", ObjectKind.TOKEN,
                    "/access/groups/.+", ObjectKind.GROUP,
                    "/pools", ObjectKind.POOL,
                    "/cluster/notifications/.+", ObjectKind.NOTIFICATION);

    /** The parameters of an edit that are no settings. */
    private static final Set<String> CONTROLS = Set.of("append", "delete", "digest");

    /** What a value of a format names, in the words of the table. */
    private static final Map<String, String> TARGETS =
            Map.of(
                    "pve-(ha-)?node", "node",
                    "pve-(vmid|ha-resource-id)", "guest",
                    "pve-(storage-id|volume-id.*)", "storage",
                    "pve-userid", "user",
                    "pve-poolid", "pool",
                    "pve-groupid", "user-group",
                    "pve-realm", "realm",
                    "pve-sdn-(.+)-id", "$1");

    private static final Pattern OF_SECRET =
            Pattern.compile(
                    "(?i)\\b(password|passphrase|secret|token|(api|client|private) key)s?\\b");

    enum Topic {
        SETTING,
        SECRET,
        REFERENCE,
        FORM,
        FILE,
        REQUEST
    }

    /**
     * One thing to look into.
     *
     * @param subject a kind and a setting, a file, or a request
     */
    record Mismatch(Topic topic, String subject, String text) {}

    private final Set<Mismatch> found = new LinkedHashSet<>();

    private SchemaComparison() {}

    static List<Mismatch> of(ProxmoxSchema proxmox) {
        SchemaComparison comparison = new SchemaComparison();
        proxmox.cachedFiles().forEach(comparison::compareCachedFile);
        proxmox.settings().forEach(comparison::compareFile);
        for (ApiMethod request : proxmox.requests()) {
            comparison.compareRequest(request);
            comparison.compareParameters(request);
        }
        return List.copyOf(comparison.found);
    }

    private void compareCachedFile(String path) {
        boolean isOfGuests = path.endsWith("/");
        if (!isOfGuests && !WatchedFiles.paths().contains(path)) {
            add(Topic.FILE, path, "is cached, and has no counter in WatchedFiles");
        }
    }

    private void compareFile(String path, List<Property> settings) {
        Stream.of(ObjectKind.values())
                .filter(kind -> kind.sectionFile().equals(Optional.of(path)))
                .findFirst()
                .or(() -> Optional.ofNullable(OPTION_FILES.get(path)))
                .ifPresentOrElse(
                        kind -> settings.forEach(setting -> compareSetting(kind, setting)),
                        () -> add(Topic.FILE, path, "has sections, and no ObjectKind"));
    }

    private void compareParameters(ApiMethod request) {
        for (Map.Entry<String, ObjectKind> edit : EDITING_PATHS.entrySet()) {
            if (request.text().matches("PUT " + edit.getKey())) {
                request.parameters().stream()
                        .filter(parameter -> !CONTROLS.contains(parameter.name()))
                        .filter(parameter -> !request.path().contains("{" + parameter.name() + "}"))
                        .forEach(parameter -> compareSetting(edit.getValue(), parameter));
            }
        }
    }

    private void compareSetting(ObjectKind kind, Property setting) {
        Optional<SettingRow> known = KnownSettings.find(kind, setting.name());
        String name =
                known.map(SettingRow::name)
                        .filter(ofRow -> ofRow.endsWith(SettingRow.NUMBER))
                        .orElse(setting.name());
        String subject = kind.label() + " " + name;
        if (known.isEmpty()) {
            add(
                    Topic.SETTING,
                    subject,
                    ("has no row: " + setting.type() + " " + setting.format()).strip());
        }
        SettingRow row = KnownSettings.of(kind, setting.name());
        for (Property part :
                Stream.concat(Stream.of(setting), setting.options().stream()).toList()) {
            String place = part.equals(setting) ? subject : subject + "," + part.name();
            if (looksSecret(part) && !row.hasSecret() && !isMaskedOption(setting, part)) {
                add(Topic.SECRET, place, "may be a secret, and its row does not say so");
            }
            targetOf(part)
                    .filter(target -> !names(row, target))
                    .ifPresent(target -> add(Topic.REFERENCE, place, "names: " + target));
        }
        known.ifPresent(present -> compareForm(subject, setting, present));
    }

    private void compareForm(String subject, Property setting, SettingRow row) {
        ValueForm form = row.form();
        if ((row.is(Trait.INTEGER) && !setting.type().equals("integer"))
                || (row.is(Trait.DECIMAL) && !setting.type().equals("number"))) {
            add(Topic.FORM, subject, "is " + setting.type() + ", against the number in its row");
        }
        if (isBoolean(setting) != (form == ValueForm.BOOLEAN)
                || setting.type().equals("array") != form.hasLines()) {
            add(Topic.FORM, subject, "is " + setting.type() + ", and " + form + " in its row");
        }
        for (Property option : setting.options()) {
            if (form == ValueForm.OPTIONS
                    && isBoolean(option) != KnownSettings.isBooleanOption(row, option.name())) {
                add(
                        Topic.FORM,
                        subject + "," + option.name(),
                        "is " + option.type() + ", against BOOLEAN_OPTIONS");
            }
        }
    }

    /** A request that starts a task needs no rule, because the task names its user. */
    private void compareRequest(ApiMethod request) {
        String path = KnownRequests.exampleOf(request.path());
        if (!request.returns().equals("string") && !KnownRequests.hasRule(request.method(), path)) {
            add(Topic.REQUEST, request.text(), "changes no file by ApiPaths");
        }
        if (!request.returns().equals("null")
                && KnownRequests.returnsNothing(request.method(), path)) {
            add(Topic.REQUEST, request.text(), "has a result, which ApiPaths takes for a failure");
        }
    }

    private static boolean isBoolean(Property property) {
        return property.type().equals("boolean");
    }

    private static boolean looksSecret(Property property) {
        return property.sensitive()
                || (property.type().matches("string|array")
                        && OF_SECRET
                                .matcher(property.name() + " " + property.description())
                                .find());
    }

    private static boolean isMaskedOption(Property setting, Property part) {
        return !part.equals(setting) && SecretSettings.isSecret(setting.name(), part.name() + "=x");
    }

    private static Optional<String> targetOf(Property property) {
        return TARGETS.entrySet().stream()
                .filter(format -> property.format().matches(format.getKey() + "(-list|-opt)?"))
                .map(format ->
                        property.format().replaceFirst(format.getKey() + ".*", format.getValue()))
                .findFirst();
    }

    private static boolean names(SettingRow row, String target) {
        return (row.is(Trait.DISK) && target.equals("storage"))
                || row.referent().filter(referent -> referent.target().equals(target)).isPresent();
    }

    private void add(Topic topic, String subject, String text) {
        found.add(new Mismatch(topic, subject, text));
    }
}
