package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jpmxcfs.log.util.Plural;

/** Collects a limited number of faults for each file and code, and counts the rest. */
final class FaultList {
    static final int PER_FILE_MAX = 100;

    private final List<ConfigFault> faults = new ArrayList<>();
    private final Map<Group, Integer> counts = new LinkedHashMap<>();

    private record Group(String file, FindingCode code) {}

    /** Adds a fault, which is not even built if its file has too many. */
    void add(String file, FindingCode code, Supplier<ConfigFault> fault) {
        if (counts.merge(new Group(file, code), 1, Integer::sum) <= PER_FILE_MAX) {
            faults.add(fault.get());
        }
    }

    /** The faults in the order of their addition, then one for each rest. */
    List<ConfigFault> toList() {
        List<ConfigFault> all = new ArrayList<>(faults);
        counts.forEach((group, count) -> {
            if (count > PER_FILE_MAX) {
                all.add(rest(group, count - PER_FILE_MAX));
            }
        });
        return List.copyOf(all);
    }

    private static ConfigFault rest(Group group, int count) {
        String text = "has " + Plural.of(count, "more finding") + " of this kind";
        String subject = ConfigFiles.lastingName(group.file) + " " + text;
        return new ConfigFault(group.code, FaultPlace.of(group.file), text, subject, _ -> true);
    }
}
