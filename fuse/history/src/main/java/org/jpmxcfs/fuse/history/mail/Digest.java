package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.UnrecordedPeriod;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.log.util.Plural;

/** The text of one daily mail. */
final class Digest {
    /** Of changes, and of findings. */
    private static final int LINES_MAX = 1_000;

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm");

    private final String node;
    private final boolean isWitness;
    private final ZoneId zone;
    private final MailLedger.Reported before;
    private final long dueMillis;
    private final List<ConfigFault> faults;
    private final List<ConfigFault> newFaults;
    private final ChangeLines changeLines;
    private final List<String> gaps = new ArrayList<>();
    private long changeCount;

    /** A digest of the present findings, which has no changes until they are {@link #read}. */
    Digest(
            String node,
            boolean isWitness,
            ZoneId zone,
            MailLedger.Reported before,
            long dueMillis,
            List<ConfigFault> faults) {
        this.node = node;
        this.isWitness = isWitness;
        this.zone = zone;
        this.before = before;
        this.dueMillis = dueMillis;
        this.faults = faults;
        changeLines = new ChangeLines(LINES_MAX, this::time, ChangeHead::authorWithNode);
        newFaults = ConfigFault.without(faults, before.findings());
    }

    void read(HistoryReader history) throws IOException {
        ChangeFilter period =
                new ChangeFilter(
                        Optional.of(Moment.at(Instant.ofEpochMilli(before.toldMillis() + 1))),
                        Optional.of(Moment.at(Instant.ofEpochMilli(dueMillis))),
                        Optional.empty(),
                        ChangeFilter.ALL.path());
        ChangeQuery query = ChangeQuery.of(Subject.OfPath.EVERYTHING, period).includingRequests();
        List<Coverage.Gap> quiet = new ArrayList<>();
        for (Coverage.Gap gap : history.view().coverage().gaps(query)) {
            Optional<UnrecordedPeriod> unrecorded = history.periodOf(gap);
            if (unrecorded.filter(UnrecordedPeriod::isQuiet).isPresent()) {
                quiet.add(gap);
            } else {
                gaps.add(gap.words(zone) + unrecorded.map(ChangeLines::writtenFiles).orElse(""));
            }
        }
        history.forEachChange(
                query,
                change -> {
                    // The view lists a generated file as changed although a boot only saved it.
                    if (quiet.stream().noneMatch(gap -> gap.has(change.head().number()))) {
                        add(change);
                    }
                    return true;
                });
    }

    private void add(Change change) {
        changeCount++;
        changeLines.add(change.withHarmlessValues());
    }

    boolean isEmpty() {
        return changeCount == 0 && newFaults.isEmpty() && gaps.isEmpty();
    }

    /** What is reported once this is sent. */
    MailLedger.Reported reported() {
        return new MailLedger.Reported(
                dueMillis, dueMillis, faults.stream().map(ConfigFault::identity).toList());
    }

    String subject() {
        String findings =
                newFaults.isEmpty() ? "" : ", " + Plural.of(newFaults.size(), "new finding");
        String unrecorded = gaps.isEmpty() ? "" : ", " + Plural.of(gaps.size(), "gap");
        return "jpmxcfs on %s: %s%s%s"
                .formatted(node, Plural.of(changeCount, "change"), unrecorded, findings);
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (!newFaults.isEmpty()) {
            lines.addAll(List.of("New findings of 'jpmxcfs check':", ""));
            newFaults.stream()
                    .limit(LINES_MAX)
                    .forEach(fault -> lines.add("  " + fault.finding().line()));
            addRest(lines, newFaults.size());
        }
        if (!gaps.isEmpty()) {
            lines.addAll(List.of("Gaps in this node's history:", ""));
            gaps.stream().limit(LINES_MAX).forEach(gap -> lines.add("  " + gap));
            addRest(lines, gaps.size());
        }
        if (changeCount > 0) {
            lines.add(
                    "Changes from %s to %s:".formatted(time(before.toldMillis()), time(dueMillis)));
            lines.add("");
            lines.addAll(changeLines.lines());
            lines.add("");
            lines.add(
                    "On %s, 'jpmxcfs history -p' shows the differences, and 'jpmxcfs undo ID' %stakes a change back."
                            .formatted(
                                    Printable.line(node),
                                    isWitness ? "on a node of Proxmox " : ""));
        }
        return lines;
    }

    private static void addRest(List<String> lines, long count) {
        if (count > LINES_MAX) {
            lines.add("  and %d more".formatted(count - LINES_MAX));
        }
        lines.add("");
    }

    private String time(long millis) {
        return TIME.format(Instant.ofEpochMilli(millis).atZone(zone));
    }
}
