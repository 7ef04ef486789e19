package org.jpmxcfs.fuse.history.mail;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangeWords.Line;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.past.UnrecordedPeriod;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The changes in a mail. Repeats by one author become one line with a count, so that a busy script
 * pushes nothing else beyond the limit. The setting of a permission is its role.
 */
final class ChangeLines {
    /** So many repeats may be the work of a person, and are listed while there is room. */
    private static final int LISTED_MAX = 20;

    private static final int OBJECTS_MAX = 5;
    private static final int FILES_MAX = 12;

    /**
     * What the repeats of a change have in common.
     *
     * @param subject the kind of their objects, or the one object if it has no settings
     */
    private record RepeatKey(
            String author,
            String tag,
            String subject,
            Set<Class<?>> events,
            Set<String> settings) {}

    /** A line of the mail, which stands for so many lines of the history. */
    private record Row(long place, String text, long count) {}

    private final class Repeats {
        private final List<Row> rows = new ArrayList<>(); // the first ones
        private final Set<String> objects = new LinkedHashSet<>(); // one more than are named
        private long count;
        private long lastMillis;

        void add(ChangeHead head, String tag, Line line) {
            count++;
            lastMillis = head.timeMillis();
            if (rows.size() < LISTED_MAX) {
                rows.add(new Row(lineCount, text(head, tag + line), 1));
            }
            if (objects.size() <= OBJECTS_MAX) {
                objects.add(line.object());
            }
        }

        List<Row> rows(int listedMax) {
            if (count <= listedMax) {
                return List.copyOf(rows);
            }
            String text =
                    "%s  (%d such changes until %s: %s)"
                            .formatted(
                                    rows.getFirst().text(),
                                    count,
                                    time.apply(lastMillis),
                                    firstNames(objects));
            return List.of(new Row(rows.getFirst().place(), text, count));
        }
    }

    private final int linesMax;
    private final LongFunction<String> time;
    private final Function<ChangeHead, String> author;
    private final Map<RepeatKey, Repeats> repeats = new HashMap<>();
    private long lineCount;

    ChangeLines(int linesMax, LongFunction<String> time, Function<ChangeHead, String> author) {
        this.linesMax = linesMax;
        this.time = time;
        this.author = author;
    }

    /** The first few names of some objects, for one line. */
    static String firstNames(Set<String> objects) {
        return firstNames(objects, OBJECTS_MAX);
    }

    private static String firstNames(Set<String> names, int countMax) {
        return names.stream().limit(countMax).collect(Collectors.joining(", "))
                + (names.size() > countMax ? ", ..." : "");
    }

    /**
     * The end of a gap's line, which names its files of settings; empty if it has none. Guests come
     * last, because a backup writes the file of each.
     */
    static String writtenFiles(UnrecordedPeriod gap) {
        Set<String> files = new LinkedHashSet<>();
        gap.writtenSettings().stream()
                .sorted(Comparator.comparing(path -> GuestPath.parse(path) != null))
                .forEach(path -> files.add(Printable.path(path)));
        return files.isEmpty()
                ? ""
                : "; %s written: %s"
                        .formatted(Plural.of(files.size(), "file"), firstNames(files, FILES_MAX));
    }

    void add(Change change) {
        ChangeHead head = change.head();
        if (head.takeover().isPresent()) {
            for (Line line : ChangeWords.of(change)) {
                add(
                        new RepeatKey(author.apply(head), "", line.toString(), Set.of(), Set.of()),
                        head,
                        line);
            }
            return;
        }
        for (ChangedObject object : change.objects()) {
            if (!object.isRoutine()) {
                add(head, object, "");
            }
        }
    }

    /** Adds one object of a change, with a tag before its words. */
    void add(ChangeHead head, ChangedObject object, String tag) {
        add(keyOf(head, object, tag), head, ChangeWords.of(head, object));
    }

    private RepeatKey keyOf(ChangeHead head, ChangedObject object, String tag) {
        return new RepeatKey(
                author.apply(head),
                tag,
                object.sections().isEmpty()
                        ? object.label()
                        : object.key().kind() + " " + object.effect(),
                object.events().stream()
                        .<Class<?>>map(Object::getClass)
                        .collect(Collectors.toSet()),
                object.sections().stream()
                        .flatMap(section -> section.settings().stream())
                        .map(SettingChange::name)
                        .collect(Collectors.toSet()));
    }

    private void add(RepeatKey key, ChangeHead head, Line line) {
        lineCount++;
        // Each key takes a line, so a further one would be beyond the limit.
        if (repeats.size() < linesMax || repeats.containsKey(key)) {
            repeats.computeIfAbsent(key, _ -> new Repeats()).add(head, key.tag(), line);
        }
    }

    private String text(ChangeHead head, String words) {
        String made =
                Coverage.isUnexplained(head)
                        ? "time and author unknown"
                        : time.apply(head.timeMillis()) + "  " + author.apply(head);
        return "%7d  %s  %s  %s".formatted(head.number(), head.label(), made, words);
    }

    /** The oldest first. If they exceed the limit, all repeats are folded, and the rest counted. */
    List<String> lines() {
        List<Row> rows = rows(LISTED_MAX);
        if (rows.size() > linesMax) {
            rows = rows(1);
        }
        List<String> lines = new ArrayList<>(rows.stream().map(Row::text).toList());
        long rest = lineCount - rows.stream().mapToLong(Row::count).sum();
        if (rest > 0) {
            lines.add("  and %d more".formatted(rest));
        }
        return lines;
    }

    private List<Row> rows(int listedMax) {
        return repeats.values().stream()
                .flatMap(one -> one.rows(listedMax).stream())
                .sorted(Comparator.comparingLong(Row::place))
                .toList();
    }
}
