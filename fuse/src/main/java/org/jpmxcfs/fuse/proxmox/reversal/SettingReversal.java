package org.jpmxcfs.fuse.proxmox.reversal;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.objects.ValueForm;

/** Takes back the change of one setting. A list keeps what later changes did to other items. */
final class SettingReversal {
    private SettingReversal() {}

    /** The value without the change; empty if the setting is not set then. */
    static Optional<String> of(ObjectKey key, SettingChange change, Optional<String> present)
            throws ConflictException {
        if (present.equals(change.after()) || present.equals(change.before())) {
            return change.before();
        }
        Optional<List<String>> items =
                switch (change.form()) {
                    case TEXT -> Optional.empty();
                    case SET -> ofSet(change, present);
                    case LINES -> ofLines(change, items(change.form(), present));
                };
        List<String> merged =
                items.orElseThrow(() -> ConflictException.ofSetting(key, change.name()));
        return merged.isEmpty() ? Optional.empty() : Optional.of(change.form().join(merged));
    }

    private static Optional<List<String>> ofSet(SettingChange change, Optional<String> present) {
        List<String> items = new ArrayList<>(items(ValueForm.SET, present));
        items.removeAll(change.added());
        items.addAll(change.removed());
        // A missing list often means "all", as for the nodes of a storage, and not "none".
        boolean changesMeaning =
                change.name().equals("nodes")
                        && (items.isEmpty()
                                || present.isEmpty()
                                || change.before().isEmpty()
                                || change.after().isEmpty());
        return changesMeaning ? Optional.empty() : Optional.of(items);
    }

    private static Optional<List<String>> ofLines(SettingChange change, List<String> present) {
        List<String> after = items(ValueForm.LINES, change.after());
        List<String> before = items(ValueForm.LINES, change.before());
        // New rules of a firewall all go to its top, so they are neighbours without being related.
        List<String> added = change.added();
        if (without(after, added).equals(before)
                && hasEachOnce(after, added)
                && hasEachOnce(present, added)) {
            return Optional.of(without(present, added));
        }
        LineMerge merge = LineMerge.of(after, present, before);
        return merge.conflicts().isEmpty() ? Optional.of(merge.lines()) : Optional.empty();
    }

    private static boolean hasEachOnce(List<String> lines, List<String> wanted) {
        Map<String, Long> counts = lines.stream().collect(groupingBy(line -> line, counting()));
        return wanted.stream().allMatch(line -> counts.getOrDefault(line, 0L) == 1);
    }

    private static List<String> without(List<String> lines, List<String> removed) {
        Set<String> gone = new HashSet<>(removed);
        return lines.stream().filter(line -> !gone.contains(line)).toList();
    }

    private static List<String> items(ValueForm form, Optional<String> value) {
        return value.map(form::items).orElse(List.of());
    }
}
