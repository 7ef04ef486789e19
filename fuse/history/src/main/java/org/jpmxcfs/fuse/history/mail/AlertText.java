package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.MarkRules;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.past.UnrecordedPeriod;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The text of one alert: gaps, and the objects that have one of the wanted marks. */
final class AlertText {
    private static final Logger LOG = LoggerFactory.getLogger(AlertText.class);

    private static final int LINES_MAX = 200;
    private static final String NO_DIFFERENCE = "no setting differs";

    private final String node;
    private final Set<ChangeMark> wanted;
    private final ZoneId zone;
    private final ChangeLines changeLines;
    private final Map<ChangeMark, Long> changeCounts = new EnumMap<>(ChangeMark.class);
    private final List<String> gaps = new ArrayList<>();
    private long unrecordedSeconds; // of the gaps that a takeover has ended
    private int harmlessGapCount; // those in which no setting was written
    private boolean hasGapWithDifference;
    private boolean hasGapWithWrite;
    private boolean hasLogGap;

    AlertText(String node, Set<ChangeMark> wanted, ZoneId zone) {
        this.node = node;
        this.wanted = wanted;
        this.zone = zone;
        this.changeLines =
                new ChangeLines(
                        LINES_MAX, millis -> TimeText.local(millis, zone), this::authorWithOrigin);
    }

    /** Adds what a batch has for an alert. */
    void add(Subscription.Batch batch, HistoryReader history) throws IOException {
        batch.gap()
                .map(lost ->
                        "entries %d to %d were not examined: the journal no longer has them"
                                .formatted(lost.firstIndex(), lost.lastIndex()))
                .ifPresent(gaps::add);
        for (Subscription.Delivery delivery : batch.deliveries()) {
            Change change = delivery.change();
            if (change.head().takeover().isPresent()) {
                addTakeover(change, history);
            } else {
                add(change);
            }
        }
    }

    /** Adds a gap of the cluster log, with the text of its line. */
    void addLogGap(long timeMillis, String text) {
        String time = TimeText.local(timeMillis, zone);
        hasLogGap = true;
        gaps.add("cluster log at %s: %s".formatted(time, Printable.line(text)));
    }

    /** Only the very first takeover is the first state: a later one may extend the same gap. */
    private void addTakeover(Change change, HistoryReader history) throws IOException {
        long number = change.head().number();
        Optional<Coverage.Gap> gap =
                history.gaps().stream().filter(one -> one.has(number)).findFirst();
        if (gap.filter(one -> one.isStart() && one.firstIndex() == number).isPresent()) {
            return;
        }
        // A gap ends with one takeover for each known author, and has its line with the last one.
        if (gap.isPresent() && gap.get().lastIndex() == number) {
            Optional<UnrecordedPeriod> period = history.periodOf(gap.get());
            if (period.filter(UnrecordedPeriod::isQuiet).isEmpty()) {
                Predicate<String> files =
                        period.<Predicate<String>>map(
                                        one -> Set.copyOf(one.writtenSettings())::contains)
                                .orElse(_ -> true);
                addGap(gap.get(), change, history.objectsChangedIn(gap.get(), files), period);
            }
        }
        add(change);
    }

    private void addGap(
            Coverage.Gap gap,
            Change takeover,
            Set<String> differing,
            Optional<UnrecordedPeriod> period) {
        long seconds = gap.isStart() ? 0 : Math.max(1, (gap.toMillis() - gap.fromMillis()) / 1_000);
        String written = period.map(ChangeLines::writtenFiles).orElse("");
        unrecordedSeconds += seconds;
        harmlessGapCount += differing.isEmpty() && written.isEmpty() ? 1 : 0;
        hasGapWithDifference |= !differing.isEmpty();
        hasGapWithWrite |= !written.isEmpty();
        gaps.add(
                "%s%s: %s; %s%s"
                        .formatted(
                                gap.words(zone),
                                seconds == 0 ? "" : " (" + DurationText.format(seconds) + ")",
                                Printable.line(takeover.head().takeover().orElseThrow()),
                                differing.isEmpty()
                                        ? NO_DIFFERENCE
                                        : "it changed %s: %s"
                                                .formatted(
                                                        Plural.of(differing.size(), "object"),
                                                        Printable.line(
                                                                ChangeLines.firstNames(differing))),
                                written));
    }

    /** A change on which the code fails is a gap, so that it blocks no later alert. */
    void add(Change change) {
        try {
            addMarked(change);
        } catch (RuntimeException | StackOverflowError defect) {
            long number = change.head().number();
            LOG.warn("change {} cannot be examined; please report it", number, defect);
            gaps.add(
                    "change %d cannot be examined; see 'jpmxcfs history --steps'"
                            .formatted(number));
        }
    }

    private void addMarked(Change change) {
        Map<ObjectKey, Set<ChangeMark>> marks = new MarkRules(change).byObject();
        marks.values().forEach(ofObject -> ofObject.retainAll(wanted));
        marks.values().removeIf(Set::isEmpty);
        if (marks.isEmpty()) {
            return;
        }
        marks.values().stream()
                .flatMap(Set::stream)
                .distinct()
                .forEach(mark -> changeCounts.merge(mark, 1L, Long::sum));
        for (ChangedObject object : change.withHarmlessValues().objects()) {
            // The line of a removed object names what went with it. Grants to a new one need more.
            List<ChangedObject> covered = new ArrayList<>(List.of(object));
            List<ChangedObject> separate = new ArrayList<>();
            for (ChangedObject dependent : object.dependents()) {
                boolean isCovered =
                        object.effect() == Effect.REMOVED || dependent.key().equals(object.key());
                (isCovered ? covered : separate).add(dependent);
            }
            addLine(change.head(), covered, marks);
            separate.forEach(dependent -> addLine(change.head(), List.of(dependent), marks));
        }
    }

    /** Adds the line of the first of some objects, if any of them is marked. */
    private void addLine(
            ChangeHead head, List<ChangedObject> objects, Map<ObjectKey, Set<ChangeMark>> marks) {
        Set<ChangeMark> found = EnumSet.noneOf(ChangeMark.class);
        objects.forEach(one -> found.addAll(marks.getOrDefault(one.key(), Set.of())));
        if (!found.isEmpty() && !objects.getFirst().isRoutine()) {
            String tag =
                    found.stream()
                            .map(ChangeMark::label)
                            .collect(Collectors.joining(", ", "[", "] "));
            changeLines.add(head, objects.getFirst(), tag);
        }
    }

    /** Such as {@code alice@pve from 192.0.2.9 on node2}. */
    private String authorWithOrigin(ChangeHead head) {
        String author = head.by().isKnown() ? head.author() : "unknown";
        String client = head.client();
        String from = client.isEmpty() ? "" : " " + LateAuthor.clientWords(client);
        String where = head.origin() == 0 ? node : head.node(); // 0 without a cluster
        return Printable.line(author + from + (head.takeover().isPresent() ? "" : " on " + where));
    }

    boolean isEmpty() {
        return changeCounts.isEmpty() && gaps.isEmpty();
    }

    String subject() {
        List<String> counts = new ArrayList<>();
        changeCounts.forEach((mark, count) -> counts.add(Plural.of(count, noun(mark))));
        if (!gaps.isEmpty()) {
            counts.add(Plural.of(gaps.size(), "gap") + gapSummary());
        }
        return "jpmxcfs alert on %s: %s".formatted(node, String.join(", ", counts));
    }

    private String gapSummary() {
        if (gaps.size() == 1 && hasLogGap) {
            return " in the cluster log";
        }
        String length =
                unrecordedSeconds == 0 ? "" : " of " + DurationText.format(unrecordedSeconds);
        return harmlessGapCount == gaps.size() ? length + " (" + NO_DIFFERENCE + ")" : length;
    }

    private static String noun(ChangeMark mark) {
        return switch (mark) {
            case GRANT -> "grant";
            case REMOVAL -> "removal";
            case PROTECTION -> "weakened protection";
            case SECRET -> "changed secret";
        };
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        if (!gaps.isEmpty()) {
            lines.addAll(
                    List.of("Gaps in this node's history, which may hide changes or tasks:", ""));
            gaps.stream().limit(LINES_MAX).forEach(gap -> lines.add("  " + gap));
            if (gaps.size() > LINES_MAX) {
                lines.add("  and %d more".formatted(gaps.size() - LINES_MAX));
            }
            lines.add("");
        }
        if (!changeCounts.isEmpty()) {
            lines.addAll(List.of("Marked changes:", ""));
            lines.addAll(changeLines.lines());
            lines.add("");
        }
        String place = "On " + Printable.line(node);
        if (!changeCounts.isEmpty() || hasGapWithDifference) {
            lines.add(place + ", 'jpmxcfs history -p' shows the differences.");
        }
        if (hasGapWithWrite) {
            lines.add(
                    "A change may have been taken back within a gap. On a node that recorded"
                            + " meanwhile, 'jpmxcfs history FILE' shows each change.");
        }
        if (hasLogGap) {
            lines.add(place + ", 'jpmxcfs log' shows the lines before and after the gap.");
        }
        return lines;
    }
}
