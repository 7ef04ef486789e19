package org.jpmxcfs.fuse.history.undo.reversal;

import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.CREATE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.DELETE;
import static org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method.SET;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/**
 * How Proxmox's API changes the sections of one file. {@link #TABLE} has the kinds whose requests
 * destroy nothing and bring back the exact object; the manual has the reason for each other kind.
 *
 * <p>In a template, {@code {id}} is the section's id, {@code {cidr}} the network of a subnet, and
 * any other name in braces a setting.
 *
 * @param route the template for one object; without its last part it is that for a new one
 * @param methods those that are safe, each with the templates of the parameters that it requires
 * @param settings those that a request may set or delete
 * @param checksDigest whether an edit takes the digest of the file
 * @param prerequisites the files that define what a section may name
 */
record SectionRoute(
        String route,
        Set<String> types,
        Map<Method, Map<String, String>> methods,
        Predicate<String> settings,
        boolean checksDigest,
        Set<String> prerequisites) {

    /** Other settings of a storage are fixed, or make its plugin rewrite secrets. */
    private static final Set<String> OF_STORAGE =
            Set.of(
                    "bwlimit",
                    "content",
                    "disable",
                    "max-protected-backups",
                    "nodes",
                    "prune-backups",
                    "shared");

    private static final Set<String> ANY_TYPE = Set.of();

    static final Map<ObjectKind, SectionRoute> TABLE =
            Map.of(
                    // A creation may initialize a device, and a deletion removes encryption keys.
                    ObjectKind.STORAGE,
                    new SectionRoute(
                            "/storage/{id}",
                            ANY_TYPE,
                            Map.of(SET, Map.of()),
                            OF_STORAGE::contains,
                            true,
                            Set.of()),
                    ObjectKind.JOB,
                    new SectionRoute(
                            "/cluster/backup/{id}",
                            Set.of("vzdump"),
                            Map.of(CREATE, Map.of("id", "{id}"), SET, Map.of(), DELETE, Map.of()),
                            setting -> true,
                            false,
                            Set.of(UserFile.PATH)),
                    // A deletion also removes the guest from all rules.
                    ObjectKind.HA_RESOURCE,
                    new SectionRoute(
                            "/cluster/ha/resources/{type}:{id}",
                            ANY_TYPE,
                            Map.of(CREATE, Map.of("sid", "{type}:{id}"), SET, Map.of()),
                            setting -> true,
                            true,
                            Set.of("ha/groups.cfg")),
                    ObjectKind.HA_RULE,
                    new SectionRoute(
                            "/cluster/ha/rules/{id}",
                            ANY_TYPE,
                            Map.of(
                                    CREATE, Map.of("rule", "{id}", "type", "{type}"),
                                    SET, Map.of("type", "{type}"),
                                    DELETE, Map.of()),
                            setting -> true,
                            true,
                            Set.of("ha/resources.cfg")),
                    ObjectKind.SUBNET,
                    new SectionRoute(
                            "/cluster/sdn/vnets/{vnet}/subnets/{id}",
                            ANY_TYPE,
                            Map.of(
                                    CREATE, Map.of("subnet", "{cidr}", "type", "{type}"),
                                    SET, Map.of(),
                                    DELETE, Map.of()),
                            setting -> true,
                            true,
                            Set.of("sdn/ipams.cfg", "sdn/zones.cfg", "sdn/vnets.cfg")));

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final Pattern ROUTE = Pattern.compile("(?:/\\w[\\w.:-]*+)++");

    /**
     * The request for a change; empty if the API has no safe one.
     *
     * @param object as it is to be, or as it is if it is removed
     */
    Optional<ProxmoxRequest> requestFor(ObjectChange change, ConfigObject object) {
        Method method =
                switch (change.effect()) {
                    case ADDED -> CREATE;
                    case CHANGED -> SET;
                    case REMOVED -> DELETE;
                };
        String own = filled(route, object);
        boolean isOfType = types.isEmpty() || types.contains(filled("{type}", object));
        if (!methods.containsKey(method) || !isOfType || !ROUTE.matcher(own).matches()) {
            return Optional.empty();
        }
        Map<String, String> parameters = new TreeMap<>();
        Set<String> lists = new HashSet<>();
        for (SettingChange setting :
                method == DELETE ? List.<SettingChange>of() : change.settings()) {
            String name = setting.name();
            if (name.equals(ConfigObject.TYPE) || route.contains("{" + name + "}")) {
                if (method == SET) {
                    return Optional.empty();
                }
            } else if (!takes(setting)) {
                return Optional.empty();
            } else if (setting.after().isEmpty()) {
                parameters.merge("delete", name, (names, next) -> names + "," + next);
            } else {
                parameters.put(name, setting.after().get());
                if (setting.form().hasLines()) {
                    lists.add(name);
                }
            }
        }
        methods.get(method).forEach((name, form) -> parameters.put(name, filled(form, object)));
        String target = method == CREATE ? own.substring(0, own.lastIndexOf('/')) : own;
        return Optional.of(new ProxmoxRequest(method, target, parameters, lists));
    }

    private boolean takes(SettingChange setting) {
        // Whether the API takes an unknown repeated property as a list is unknown, too.
        boolean isRepeated = setting.after().filter(value -> value.contains("\n")).isPresent();
        return settings.test(setting.name())
                && (!isRepeated || setting.form().hasLines())
                && setting.after()
                        .filter(it -> it.isBlank() || SecretSettings.isSecret(setting.name(), it))
                        .isEmpty();
    }

    private static String filled(String template, ConfigObject object) {
        String id = object.key().name();
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(
                        name ->
                                Matcher.quoteReplacement(
                                        switch (name.group(1)) {
                                            case "id" -> id;
                                            case "cidr" ->
                                                    Subnet.of(id).map(Subnet::cidr).orElse("");
                                            default -> object.setting(name.group(1)).orElse("");
                                        }));
    }
}
