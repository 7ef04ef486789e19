package org.jpmxcfs.fuse.history.change;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * Says what a change did, with a line for each object. All faces of the history use these words.
 */
public final class ChangeWords {
    /** A takeover that changed more objects is only counted. */
    private static final int OBJECTS_MAX = 20;

    /**
     * What happened to one object. Both texts are free of control characters.
     *
     * @param object such as {@code vm 103 db} or {@code file ceph.conf}
     * @param what such as {@code memory 4096 -> 512}
     */
    public record Line(String object, String what) {
        public Line {
            object = Printable.line(object);
            what = Printable.line(what);
        }

        @Override
        public String toString() {
            return object + ": " + what;
        }
    }

    /** The words for what happened to one setting of an object or section. */
    public interface Vocabulary {
        String of(ObjectKey key, SettingChange setting);
    }

    /** Names and values as the files have them, and as commands take them. */
    static final Vocabulary OF_FILES = SettingWords::of;

    private ChangeWords() {}

    /** The lines of a change. There are none if it changed only locks, or nothing in the end. */
    public static List<Line> of(Change change) {
        return lines(change, false, OF_FILES);
    }

    /** The same, and a line for each file that {@link #of} says nothing about. */
    public static List<Line> withQuiet(Change change) {
        return lines(change, true, OF_FILES);
    }

    /** What {@link #of} says, else {@link #withQuiet}: for a change that must have some words. */
    public static List<Line> atLeastOne(Change change) {
        return atLeastOne(change, OF_FILES);
    }

    private static List<Line> atLeastOne(Change change, Vocabulary vocabulary) {
        List<Line> lines = lines(change, false, vocabulary);
        return lines.isEmpty() ? lines(change, true, vocabulary) : lines;
    }

    /**
     * The same as one line for syslog or a commit; of many objects, the first ones. It has times as
     * they are stored, because a journal must give the same commits in each time zone.
     */
    public static String inOneLine(Change change) {
        return SettingWords.some(
                atLeastOne(change, SettingWords::withoutDates).stream()
                        .map(Line::toString)
                        .toList(),
                "; ");
    }

    /** A line for each object with all of its settings, for a change that was narrowed to a few. */
    public static List<Line> bySetting(Change change) {
        return new ChangeEvents(change)
                .flat().stream().map(object -> bySetting(change.head(), object)).toList();
    }

    static Line bySetting(ChangeHead head, ChangedObject object) {
        String event =
                switch (object.effect()) {
                    case ADDED -> "created: ";
                    case REMOVED -> object.has(Event.Destroyed.class) ? "destroyed: " : "removed: ";
                    case CHANGED -> "";
                };
        String what =
                object.sections().isEmpty()
                        ? EventWords.of(head, object, OF_FILES)
                        : (event + EventWords.ofSettings(object)).replaceFirst("^(\\w+): $", "$1");
        return new Line(object.label(), undoPrefix(head) + what);
    }

    /** The line of one object of a change. */
    public static Line of(ChangeHead head, ChangedObject object) {
        return of(head, object, OF_FILES);
    }

    private static Line of(ChangeHead head, ChangedObject object, Vocabulary vocabulary) {
        return new Line(object.label(), undoPrefix(head) + what(head, object, vocabulary));
    }

    /** The same with other words for its settings, and with the label of an undo at the end. */
    public static Line withUndoLast(ChangeHead head, ChangedObject object, Vocabulary vocabulary) {
        String undo = head.undoLabel().map(label -> " (" + label + ")").orElse("");
        return new Line(object.label(), what(head, object, vocabulary) + undo);
    }

    private static String what(ChangeHead head, ChangedObject object, Vocabulary vocabulary) {
        return EventWords.of(head, object, vocabulary) + DependentObjects.words(object);
    }

    static String undoPrefix(ChangeHead head) {
        return head.undoLabel().map(label -> label + ": ").orElse("");
    }

    private static List<Line> lines(Change change, boolean withQuiet, Vocabulary vocabulary) {
        List<Line> lines = new ArrayList<>();
        for (ChangedObject object : change.objects()) {
            if (withQuiet || !object.isRoutine()) {
                lines.add(of(change.head(), object, vocabulary));
            }
        }
        if (change.head().takeover().isPresent() && (withQuiet || !lines.isEmpty())) {
            String why = change.head().takeover().get();
            if (lines.size() > OBJECTS_MAX) {
                return List.of(new Line(lines.size() + " objects", why));
            }
            lines.add(0, new Line("tree", why));
        }
        return List.copyOf(lines);
    }
}
