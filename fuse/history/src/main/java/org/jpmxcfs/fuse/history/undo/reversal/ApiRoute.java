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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest;
import org.jpmxcfs.fuse.proxmox.ProxmoxRequest.Method;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

/**
 * How Proxmox's API changes the objects of one kind: a row of {@link #TABLE}.
 *
 * @param senders for each method, who may use it
 * @param route the template for one object; without its last part it is that for a new one
 * @param required the templates of further parameters
 */
record ApiRoute(
        Map<Method, String> senders, boolean checksDigest, String route, List<String> required) {
    /** Who sends requests. The shell, and with it the web UI, can also write the file. */
    enum Client {
        SHELL,
        TAB
    }

    /**
     * The columns are the kind; who may create, edit and remove an object; whether an edit checks
     * the digest of the file; the route; and the parameters that a creation ("new:") or also an
     * edit requires. A name in braces is a setting, or one of those in {@link #filled}.
     * docs/internals/history.md has the reason for each limit.
     */
    private static final String TABLE =
            """
            permission     -   all -   -      /access/acl
            pool           all all tab -      /pools
            group          tab tab tab -      /access/groups/{id} new:groupid={id}
            role           tab tab tab -      /access/roles/{id} new:roleid={id}
            user           -   tab -   -      /access/users/{id}
            token          -   tab -   -      /access/users/{owner}/token/{token}
            datacenter     -   tab -   -      /cluster/options
            node           -   tab -   digest /nodes/{id}/config
            storage        -   all -   digest /storage/{id}
            multipath      tab tab tab digest /cluster/multipath/wwid/{id} new:wwid={id}
            job            all all all -      /cluster/backup/{id} new:id={id}
            ha             all all -   digest /cluster/ha/resources/{type}:{id} new:sid={type}:{id}
            ha-rule        all all all digest /cluster/ha/rules/{id} new:rule={id} type={type}
            zone           -   tab -   digest /cluster/sdn/zones/{id}
            vnet           -   tab -   digest /cluster/sdn/vnets/{id}
            subnet         all all all digest /cluster/sdn/vnets/{vnet}/subnets/{id} new:subnet={cidr} new:type={type}
            pci-mapping    tab tab tab digest /cluster/mapping/pci/{id} new:id={id}
            usb-mapping    tab tab tab digest /cluster/mapping/usb/{id} new:id={id}
            dir-mapping    tab tab tab digest /cluster/mapping/dir/{id} new:id={id}
            firewall       tab tab tab -      /cluster/firewall
            node-firewall  tab tab tab -      /nodes/{id}/firewall
            guest-firewall tab tab tab -      /firewall
            """;

    private static final Map<String, ApiRoute> BY_LABEL =
            TABLE.lines()
                    .map(line -> List.of(line.split(" +", -1)))
                    .collect(Collectors.toMap(words -> words.getFirst(), ApiRoute::parse));

    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");

    /** The parameter that removes settings, or turns the addition of items into their removal. */
    private static final String REMOVE = "delete";

    private static ApiRoute parse(List<String> words) {
        return new ApiRoute(
                Map.of(CREATE, words.get(1), SET, words.get(2), DELETE, words.get(3)),
                words.get(4).equals("digest"),
                words.get(5),
                words.subList(6, words.size()));
    }

    /** The route by which a client may make a change. */
    static ApiRoute of(ObjectChange change, Client client) throws NoRequestException {
        String kind = change.key().kind().label();
        ApiRoute route = BY_LABEL.get(kind);
        String senders = route == null ? "-" : route.senders.get(methodOf(change));
        if (!senders.equals("all") && !senders.equalsIgnoreCase(client.name())) {
            throw new NoRequestException(
                    "this %s cannot be %s safely through Proxmox's API"
                            .formatted(kind, change.effect().verb()));
        }
        return route;
    }

    static Method methodOf(ObjectChange change) {
        return switch (change.effect()) {
            case ADDED -> CREATE;
            case CHANGED -> SET;
            case REMOVED -> DELETE;
        };
    }

    /**
     * The request for a change. That of a permission or a pool has one setting at most.
     *
     * @param object as it is to be, or as it is if it is removed
     */
    ProxmoxRequest requestFor(ObjectChange change, ConfigObject object) throws NoRequestException {
        ObjectKind kind = change.key().kind();
        Method method = methodOf(change);
        if (kind == ObjectKind.PERMISSION) {
            return ofPermission(change.key().name(), change.settings().getFirst());
        }
        Map<String, String> parameters = new TreeMap<>();
        Set<String> lists = new HashSet<>();
        for (SettingChange setting :
                method == DELETE ? List.<SettingChange>of() : change.settings()) {
            String name = setting.name();
            boolean isInAddress =
                    name.equals(ConfigObject.TYPE) || route.contains("{" + name + "}");
            if (isInAddress ? method == SET : !takes(kind, setting)) {
                throw new NoRequestException(
                        "%s cannot be reverted safely through Proxmox's API".formatted(name));
            } else if (!isInAddress) {
                put(kind, setting, parameters);
                addNeeded(setting, object, parameters);
            }
        }
        parameters.keySet().stream()
                .filter(name -> KnownSettings.of(kind, name).form().hasLines())
                .forEach(lists::add);
        for (String template : required) {
            if (method == CREATE || (method == SET && !template.startsWith("new:"))) {
                String[] parameter = template.replace("new:", "").split("=", 2);
                parameters.put(parameter[0], filled(parameter[1], object));
            }
        }
        if (kind == ObjectKind.POOL) {
            return new ProxmoxRequest(method, route, parameters)
                    .with("poolid", object.key().name());
        }
        String own = method == CREATE ? route.substring(0, route.lastIndexOf('/')) : route;
        return new ProxmoxRequest(method, filled(own, object), parameters, lists);
    }

    private ProxmoxRequest ofPermission(String name, SettingChange role) {
        String[] place = name.split(" ", 2);
        String holders = place[1].contains("!") ? "tokens" : "users";
        ProxmoxRequest request =
                new ProxmoxRequest(SET, route, Map.of("path", place[0], "roles", role.name()))
                        .with(
                                place[1].startsWith("@") ? "groups" : holders,
                                place[1].replaceFirst("^@", ""));
        return role.after()
                .map(value -> value.equals(ConfigObject.PROPAGATED) ? "1" : "0")
                .map(flag -> request.with("propagate", flag))
                .orElseGet(() -> request.with(REMOVE, "1"));
    }

    private static boolean takes(ObjectKind kind, SettingChange setting) {
        String value = setting.after().orElse("none");
        // Whether the API takes an unknown repeated property as a list is unknown, too.
        boolean isRepeated = kind.isSection() && value.contains("\n");
        return (kind != ObjectKind.STORAGE
                        || KnownSettings.of(kind, setting.name()).is(Trait.ADJUSTABLE))
                && (!isRepeated || setting.form().hasLines())
                && !value.isBlank()
                && !(setting.after().isPresent() && SecretSettings.isSecret(setting.name(), value));
    }

    /** Adds the parameter for a setting. The routes of user.cfg remove one by an empty value. */
    static void put(ObjectKind kind, SettingChange setting, Map<String, String> parameters) {
        String name = setting.name().equals("privileges") ? "privs" : setting.name();
        if (setting.after().isPresent()) {
            parameters.put(name, setting.after().get());
        } else if (kind == ObjectKind.POOL && setting.form().isSet()) {
            parameters.putAll(Map.of(name, setting.before().orElseThrow(), REMOVE, "1"));
        } else if (kind.isInUserFile()) {
            parameters.put(name, "");
        } else {
            parameters.merge(REMOVE, name, (names, next) -> names + "," + next);
        }
    }

    private static void addNeeded(
            SettingChange setting, ConfigObject object, Map<String, String> parameters)
            throws NoRequestException {
        Optional<String> needed = KnownSettings.of(object.key().kind(), setting.name()).needs();
        Optional<String> value = needed.flatMap(object::setting);
        if (value.isPresent()) {
            parameters.put(needed.orElseThrow(), value.get());
        } else if (needed.isPresent() && setting.after().isPresent()) {
            throw new NoRequestException(
                    "Proxmox accepts %s only together with %s"
                            .formatted(setting.name(), needed.get()));
        }
    }

    static String filled(String template, ConfigObject object) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(name -> Matcher.quoteReplacement(valueOf(name.group(1), object)));
    }

    private static String valueOf(String placeholder, ConfigObject object) {
        String id = object.key().name();
        return switch (placeholder) {
            case "id" -> id;
            case "owner" -> id.replaceFirst("![^!]*$", "");
            case "token" -> id.substring(id.lastIndexOf('!') + 1);
            case "cidr" -> Subnet.of(id).map(Subnet::cidr).orElse("");
            default -> object.setting(placeholder).orElse("");
        };
    }
}
