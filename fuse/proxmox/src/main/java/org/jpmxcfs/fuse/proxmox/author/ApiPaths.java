package org.jpmxcfs.fuse.proxmox.author;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.SecretFile;

/**
 * The paths of Proxmox's API whose requests change a file themselves, and not by a task. A path too
 * many only leaves a user unknown now and then; with one too few, another user could be named.
 */
final class ApiPaths {
    private static final String GUEST = "nodes/([\\w.-]+)/(?:qemu-server|lxc)/([0-9]+)\\.conf";

    /** The id of a new guest is a parameter, so these requests fit all new guests. */
    private static final Subject NEW_GUEST =
            new Subject("POST /nodes/[^/]+/(?:qemu|lxc)(?:/?$|/[0-9]+/clone)");

    /** Runs any requests below its node, which the log does not show. */
    private static final String BATCH = "/nodes/[^/]+/execute";

    /** An edit of second factors verifies a password, and so may renew its hash. */
    private static final Predicate<AccessLog.Request> MAY_SAVE_PASSWORDS =
            new Subject("/access/(?:password|tfa)|(?:POST|DELETE) /access/users(?!/[^/]+/token)")
                    .requestTest();

    private static final List<Rule> RULES =
            List.of(
                    rule(
                            GUEST,
                            "/nodes/(?:$1|localhost)/(?:qemu|lxc)/$2/"
                                    + "(?:config|unlink|cloudinit|resize|template|clone|snapshot/.+/config|move_disk|move_volume)"),
                    rule(
                            "firewall/([0-9]+)\\.fw",
                            "/nodes/[^/]+/(?:qemu|lxc)/(?:$1/firewall|[0-9]+/clone)"),
                    rule("firewall/cluster\\.fw", "/cluster/firewall"),
                    rule("nodes/([\\w.-]+)/host\\.fw", "/nodes/(?:$1|localhost)/firewall"),
                    rule("nodes/([\\w.-]+)/config", "/nodes/(?:$1|localhost)/config"),
                    rule(
                            "nodes/([\\w.-]+)/pveproxy-ssl\\..+",
                            "/nodes/(?:$1|localhost)/certificates"),
                    // Permissions and pools follow a VNet that is removed or changes its zone.
                    rule(
                            "user\\.cfg|domains\\.cfg|priv/(?:shadow\\.cfg|token\\.cfg|realm/.+|ldap/.+)",
                            "/access/(?:users|groups|roles|acl|password|tfa|domains|openid/login)|/pools|DELETE /storage|/cluster/sdn"),
                    rule("priv/tfa\\.cfg", "/access/(?:tfa|ticket)|(?:PUT|DELETE) /access/users"),
                    rule("storage\\.cfg|priv/(?:storage|ceph)/.+", "/storage"),
                    rule("datacenter\\.cfg", "/cluster/options"),
                    rule("jobs\\.cfg|vzdump\\.cron", "/cluster/(?:backup|jobs)"),
                    rule("replication\\.cfg", "/cluster/replication"),
                    rule(
                            "ha/(?:resources|groups|rules)\\.cfg",
                            "/cluster/ha/(?:resources|groups|rules)|/nodes/[^/]+/(?:qemu|lxc)/[0-9]+/status"),
                    rule(
                            "ha/crm_commands",
                            "/nodes/[^/]+/maintenance|/cluster/ha/(?:status|resources/[^/]+/[^/]+)"),
                    rule(
                            "sdn/(?:pve-ipam-state|mac-cache)\\.json",
                            "/cluster/sdn|/nodes/[^/]+/(?:qemu|lxc)/[0-9]+/config"),
                    rule("sdn/.+", "/cluster/sdn"),
                    rule("status\\.cfg|priv/metricserver/.+", "/cluster/metrics"),
                    rule("(?:priv/)?notifications\\.cfg", "/cluster/notifications"),
                    rule("mapping/.+", "/cluster/mapping"),
                    rule("virtual-guest/cpu-models\\.conf", "/cluster/qemu"),
                    rule("corosync\\.conf(?:\\.new)?", "/cluster/config"),
                    rule("ceph\\.conf", "/nodes/[^/]+/ceph"),
                    rule(
                            "virtual-guest/used-guest-ids",
                            Matcher.quoteReplacement(NEW_GUEST.requests())),
                    rule("multipath\\.cfg|multipath-overrides\\.conf", "/cluster/multipath"),
                    rule("priv/acme/.+", "/cluster/acme"));

    /** Paths whose changing requests all succeed without a result. */
    private static final Pattern WITHOUT_RESULT =
            Pattern.compile(
                    "/access/(acl|password|(users|groups|roles|domains)(/[^/]+)?)|/pools(/.+)?"
                            + "|/cluster/(options|(backup|firewall|replication|ha/groups|ha/rules)(/.+)?)"
                            + "|/cluster/(mapping|metrics|notifications/endpoints|sdn/zones|sdn/vnets)(/.+)?"
                            + "|/cluster/ha/status/(dis)?arm-ha|/nodes/[^/]+/maintenance"
                            + "|/cluster/ha/resources(/[^/]+)?|/nodes/[^/]+/((qemu|lxc)/[0-9]+/)?firewall/.+");

    /** Of a guest's configuration only PUT does; POST returns the id of a task. */
    private static final Pattern PUT_WITHOUT_RESULT =
            Pattern.compile("/nodes/[^/]+/((qemu|lxc)/[0-9]+/)?config");

    private record Rule(Pattern file, String requests) {
        Optional<String> requestsFor(String path) {
            Matcher found = file.matcher(path);
            return found.matches() ? Optional.of(found.replaceFirst(requests)) : Optional.empty();
        }
    }

    /**
     * What requests compete for: all files that they may save, or the new guests.
     *
     * @param requests a regular expression, for the beginning of their path, maybe with the method
     */
    record Subject(String requests) {
        Predicate<AccessLog.Request> requestTest() {
            Pattern fitting =
                    Pattern.compile("(?:[A-Z]+ )?(?:" + requests + "|" + BATCH + ")(?:/.*)?");
            return request -> fitting.matcher(request.text()).matches();
        }
    }

    private ApiPaths() {}

    private static Rule rule(String file, String requests) {
        return new Rule(Pattern.compile("^(?:" + file + ")$"), requests);
    }

    /**
     * Whether a request of a file's subject can have saved that file. The passwords share their
     * subject with {@code user.cfg}, whose saves explain the requests that set no password.
     */
    static boolean maySave(AccessLog.Request request, String file) {
        return !file.equals(SecretFile.PASSWORDS.path()) || MAY_SAVE_PASSWORDS.test(request);
    }

    static boolean returnsNothing(String method, String path) {
        return WITHOUT_RESULT.matcher(path).matches()
                || (method.equals("PUT") && PUT_WITHOUT_RESULT.matcher(path).matches());
    }

    /** The subject of a file that is saved; empty if no known request changes it. */
    static Optional<Subject> of(String path, boolean isNew) {
        if (isNew && Pattern.matches(GUEST, path)) {
            return Optional.of(NEW_GUEST);
        }
        return RULES.stream()
                .flatMap(rule -> rule.requestsFor(path).stream())
                .findFirst()
                .map(Subject::new);
    }
}
