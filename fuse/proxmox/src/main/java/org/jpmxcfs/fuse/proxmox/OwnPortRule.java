package org.jpmxcfs.fuse.proxmox;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** The form of the firewall rules that this program writes for the port of a Raft cluster. */
public final class OwnPortRule {
    public static final String PATH = FirewallFile.OF_CLUSTER;

    public static final Pattern FORM =
            Pattern.compile(
                    "(?m)^(IN ACCEPT -source|OUT ACCEPT -dest) [0-9a-f.:/]+ -p tcp -dport \\d+ -log nolog$");

    private OwnPortRule() {}

    /** Whether a later version of the file lacks such a rule. */
    public static boolean isLost(Optional<byte[]> present, Optional<byte[]> next) {
        List<String> kept = next.map(Names::ofBytes).orElse("").lines().toList();
        return FORM.matcher(present.map(Names::ofBytes).orElse(""))
                .results()
                .anyMatch(rule -> !kept.contains(rule.group()));
    }
}
