package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Finding;

/**
 * The cause of a finding, with what it takes to follow it through other versions of the tree.
 *
 * @param subject tells it from others with its code; it stays when lines move or a guest migrates
 * @param dependsOn the files that decide whether it exists; a check of these alone finds it
 */
public record ConfigFault(
        FindingCode code,
        FaultPlace where,
        String text,
        String subject,
        Predicate<String> dependsOn) {
    public String place() {
        return where.text();
    }

    public String identity() {
        return code.code() + " " + subject;
    }

    /** The faults without one for each of some identities. Several faults may have the same. */
    public static List<ConfigFault> without(List<ConfigFault> faults, List<String> identities) {
        Map<String, Integer> unmatched = new HashMap<>();
        identities.forEach(identity -> unmatched.merge(identity, 1, Integer::sum));
        List<ConfigFault> rest = new ArrayList<>();
        for (ConfigFault fault : faults) {
            if (unmatched.merge(fault.identity(), -1, Integer::sum) < 0) {
                rest.add(fault);
            }
        }
        return rest;
    }

    public Finding finding() {
        return new Finding(place(), text, code.weight() == FindingCode.Weight.HINT, code.code());
    }
}
