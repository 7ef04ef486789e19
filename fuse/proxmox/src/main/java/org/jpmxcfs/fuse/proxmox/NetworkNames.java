package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names that rules of Proxmox's firewall may use. Like Proxmox, it takes those of services and
 * protocols from this machine; where a list is missing, every name counts as known.
 */
final class NetworkNames {
    private static final Predicate<String> SERVICES =
            namesIn("/etc/services", "([^#\\s]\\S*)\\s+\\S+/(?:tcp|udp|sctp).*");
    private static final String NAME_AND_NUMBER = "([^#\\s]\\S*)\\s+(\\d+)(?:\\s.*)?";
    private static final Predicate<String> PROTOCOLS = namesIn("/etc/protocols", NAME_AND_NUMBER);
    private static final Predicate<String> ETHER_TYPES =
            namesIn("/etc/ethertypes", NAME_AND_NUMBER);

    private static final String OF_BOTH_ICMPS =
            """
            communication-prohibited destination-unreachable echo-reply echo-request
            parameter-problem port-unreachable redirect router-advertisement router-solicitation
            time-exceeded ttl-zero-during-reassembly ttl-zero-during-transit
            """;

    /** The types of ICMP, as iptables names them. */
    static final Set<String> ICMP_TYPES =
            words(
                    OF_BOTH_ICMPS
                            + """
                            TOS-host-redirect TOS-host-unreachable TOS-network-redirect
                            TOS-network-unreachable address-mask-reply address-mask-request any
                            fragmentation-needed host-precedence-violation host-prohibited
                            host-redirect host-unknown host-unreachable ip-header-bad
                            network-prohibited network-redirect network-unknown network-unreachable
                            precedence-cutoff protocol-unreachable required-option-missing
                            source-quench source-route-failed timestamp-reply timestamp-request
                            """);

    static final Set<String> ICMPV6_TYPES =
            words(
                    OF_BOTH_ICMPS
                            + """
                            address-unreachable bad-header beyond-scope failed-policy
                            neighbor-advertisement neighbor-solicitation neighbour-advertisement
                            neighbour-solicitation no-route packet-too-big reject-route
                            unknown-header-type unknown-option
                            """);

    /** Each macro as NAME/PROTOCOL/PORT/SOURCE PORT, with a star where it has several. */
    private static final Map<String, Macro> MACROS =
            macros(
                    """
                    Amanda/*/10080 Auth/tcp/113 BGP/tcp/179 BitTorrent/*/* BitTorrent32/*/*
                    Ceph/tcp/* Citrix/*/* CVS/tcp/2401 DAAP/*/3689 DCC/tcp/6277
                    DHCPfwd/udp/67:68/67:68 DHCPv6/udp/546:547/546:547 Distcc/tcp/3632 DNS/*/53
                    Finger/tcp/79 FTP/tcp/21 Git/tcp/9418 GNUnet/*/* GRE/47 HKP/tcp/11371
                    HTTP/tcp/80 HTTPS/tcp/443 ICPV2/udp/3130 ICQ/tcp/5190 IMAP/tcp/143
                    IMAPS/tcp/993 IPIP/94 IPsec/*/500/500 IPsecah/*/500/500 IPsecnat/*/*
                    IRC/tcp/6667 Jetdirect/tcp/9100 L2TP/udp/1701 LDAP/tcp/389 LDAPS/tcp/636
                    Mail/tcp/* MDNS/udp/5353 MSNP/tcp/1863 MSSQL/tcp/1433 Munin/tcp/4949
                    MySQL/tcp/3306 NeighborDiscovery/icmpv6/* NNTP/tcp/119 NNTPS/tcp/563
                    NTP/udp/123 OpenVPN/udp/1194 OSPF/89 PCA/*/* Ping/icmp/echo-request
                    PMG/tcp/8006 POP3/tcp/110 POP3S/tcp/995 PostgreSQL/tcp/5432 PPtP/*/1723
                    Printer/tcp/515 Razor/tcp/2703 Rdate/tcp/37 RDP/tcp/3389 RIP/udp/520
                    RNDC/tcp/953 Rsync/tcp/873 SANE/tcp/6566 SixXS/*/* SMB/*/*/137 SMBswat/tcp/901
                    SMTP/tcp/25 SMTPS/tcp/465 SNMP/*/* SPAMD/tcp/783 SPICEproxy/tcp/3128
                    Squid/tcp/3128 SSH/tcp/22 Submission/tcp/587 SVN/tcp/3690 Syslog/*/514
                    Telnet/tcp/23 Telnets/tcp/992 TFTP/udp/69 Time/tcp/37 Trcrt/*/*
                    VNC/tcp/5900:5999 VNCL/tcp/5500 Web/tcp/* Webcache/tcp/8080 Webmin/tcp/10000
                    Whois/tcp/43
                    """);

    private record Macro(String name, Map<String, String> conditions) {}

    private NetworkNames() {}

    static boolean isService(String name) {
        return SERVICES.test(name);
    }

    static boolean isProtocol(String nameOrNumber) {
        return PROTOCOLS.test(nameOrNumber);
    }

    static boolean isEtherType(String nameOrNumber) {
        return ETHER_TYPES.test(nameOrNumber);
    }

    /** The conditions that a macro sets, by name; empty if there is no such macro. */
    static Optional<Map<String, String>> macro(String name) {
        return Optional.ofNullable(MACROS.get(name.toLowerCase(Locale.ROOT)))
                .map(Macro::conditions);
    }

    static boolean isNewMacro(String name) {
        return Typos.isNew(name, MACROS.keySet());
    }

    /** The name of a macro with Proxmox's capitals; an unknown one stays as it is. */
    static String macroName(String name) {
        Macro macro = MACROS.get(name.toLowerCase(Locale.ROOT));
        return macro == null ? name : macro.name();
    }

    private static Predicate<String> namesIn(String file, String form) {
        List<String> lines;
        try {
            lines = Files.readAllLines(Path.of(file), StandardCharsets.ISO_8859_1);
        } catch (IOException missing) {
            return _ -> true;
        }
        Set<String> names = new HashSet<>();
        Matcher entry = Pattern.compile(form).matcher("");
        for (String line : lines) {
            if (entry.reset(line).matches()) {
                names.add(entry.group(1));
                names.add(entry.group(entry.groupCount()));
            }
        }
        return names::contains;
    }

    private static Set<String> words(String text) {
        return Set.of(text.strip().split("\\s+"));
    }

    private static Map<String, Macro> macros(String table) {
        List<String> conditions = List.of("proto", "dport", "sport");
        Map<String, Macro> macros = new HashMap<>();
        for (String macro : words(table)) {
            String[] fields = macro.split("/", -1);
            Map<String, String> fixed = new HashMap<>();
            for (int i = 1; i < fields.length; i++) {
                fixed.put(conditions.get(i - 1), fields[i]);
            }
            macros.put(fields[0].toLowerCase(Locale.ROOT), new Macro(fields[0], fixed));
        }
        return macros;
    }
}
