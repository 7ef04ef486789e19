package org.jpmxcfs.fuse.proxmox;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What a file of the firewall is for, and which sections, directions and options that allows. */
@SuppressWarnings("ImmutableEnumChecker") // its collections never change
public enum FirewallLevel {
    CLUSTER(
            "firewall/cluster\\.fw",
            Set.of("options", "aliases", "ipset", "group", "rules"),
            Set.of("in", "out", "forward", "group"),
            Map.of(
                    "enable", Value.SWITCH_OR_TIME,
                    "ebtables", Value.SWITCH,
                    "policy_in policy_out policy_forward", Value.POLICY,
                    "log_ratelimit", Value.WORD)),
    HOST(
            "nodes/[^/]+/host\\.fw",
            Set.of("options", "rules"),
            Set.of("in", "out", "forward", "group"),
            Map.of(
                    "enable ndp nftables nosmurfs tcpflags log_nf_conntrack"
                            + " nf_conntrack_allow_invalid protection_synflood",
                    Value.SWITCH,
                    "log_level_in log_level_out log_level_forward smurf_log_level"
                            + " tcp_flags_log_level",
                    Value.LOG_LEVEL_OR_NONE,
                    "nf_conntrack_helpers",
                    Value.HELPERS,
                    "nf_conntrack_max nf_conntrack_tcp_timeout_established"
                            + " nf_conntrack_tcp_timeout_syn_recv protection_limit"
                            + " protection_synflood_burst protection_synflood_rate",
                    Value.NUMBER)),
    GUEST(
            "firewall/\\d+\\.fw",
            Set.of("options", "aliases", "ipset", "rules"),
            Set.of("in", "out", "group"),
            Map.of(
                    "enable dhcp ipfilter ips macfilter ndp radv", Value.SWITCH,
                    "log_level_in log_level_out", Value.LOG_LEVEL_OR_NONE,
                    "policy_in policy_out", Value.POLICY,
                    "ips_queues", Value.QUEUES,
                    "layer2_protocols", Value.ETHER_TYPES)),
    VNET(
            "sdn/firewall/[^/]+\\.fw",
            Set.of("options", "rules"),
            Set.of("forward", "group"),
            Map.of(
                    "enable", Value.SWITCH_OR_TIME,
                    "policy_forward", Value.FORWARD_POLICY,
                    "log_level_forward", Value.LOG_LEVEL));

    static final String LOG_LEVELS = "emerg|alert|crit|err|warning|notice|info|debug|nolog";

    final Set<String> sections;

    /** The first words of rules, in lower case. */
    final Set<String> kinds;

    private final String path;
    private final Map<String, Value> options = new HashMap<>();

    /** The form of an option's value. */
    private enum Value {
        SWITCH("[01]", "0 or 1"),
        SWITCH_OR_TIME("\\d+", "0 or 1"),
        NUMBER("\\d+", "a number"),
        POLICY("accept|drop|reject", "ACCEPT, DROP or REJECT"),
        FORWARD_POLICY("accept|drop", "ACCEPT or DROP"),
        LOG_LEVEL(LOG_LEVELS, "a log level such as info or nolog"),
        LOG_LEVEL_OR_NONE(LOG_LEVELS + "|", "a log level such as info or nolog"),
        QUEUES("\\d+(:\\d+)?", "a queue, or a range such as 0:3"),
        HELPERS(
                "((amanda|ftp|irc|netbios-ns|pptp|sane|sip|snmp|tftp)(,(?!$)|$))++",
                "a list such as ftp,sip"),
        ETHER_TYPES("\\S+", "a list of names from /etc/ethertypes"),
        WORD("\\S+", "one word, such as enable=1,rate=1/second");

        private final String form;
        private final String description;

        Value(String form, String description) {
            this.form = form;
            this.description = description;
        }

        boolean allows(String value) {
            return value.toLowerCase(Locale.ROOT).matches(form)
                    && (this != ETHER_TYPES
                            || Pattern.compile(",")
                                    .splitAsStream(value)
                                    .allMatch(NetworkNames::isEtherType));
        }
    }

    FirewallLevel(String path, Set<String> sections, Set<String> kinds, Map<String, Value> forms) {
        this.path = path;
        this.sections = sections;
        this.kinds = kinds;
        forms.forEach((names, value) ->
                SectionFile.items(names).forEach(name -> options.put(name, value)));
    }

    /** The level of a file; empty if the firewall does not read it. */
    public static Optional<FirewallLevel> of(String path) {
        return path.endsWith(".fw")
                ? Stream.of(values()).filter(level -> path.matches(level.path)).findFirst()
                : Optional.empty();
    }

    /** Whether an option may be one of a newer Proxmox. */
    public static boolean isNew(String option) {
        return Stream.of(values()).allMatch(level -> Typos.isNew(option, level.options.keySet()));
    }

    /** Why Proxmox ignores an option; the empty text if it does not. */
    String faultOf(String option, String value) {
        Value form = options.get(option);
        if (form == null) {
            return "this file has no option " + option;
        }
        return form.allows(value)
                ? ""
                : "the value of %s is %s".formatted(option, form.description);
    }
}
