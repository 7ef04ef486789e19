package org.jpmxcfs.fuse.cli.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.audit.RedactedEntries.Redacted;
import org.jpmxcfs.fuse.history.audit.RemovedVersions;
import org.jpmxcfs.fuse.history.view.Change;
import org.jpmxcfs.fuse.history.view.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.ChangeWords;
import org.jpmxcfs.fuse.history.view.ChangeWords.Line;

/**
 * Prints changes of objects: a table with a row for each object, or a JSON object for each change.
 */
public final class HistoryOutput {
    /** Changes to print at once, in aligned columns. */
    private static final int CHANGES_MAX = 4 << 10;

    private static final AuthorText AUTHORS = new AuthorText();

    private final PrintWriter out;
    private final boolean isJson;
    private final Function<Change, List<Line>> words;
    private final RemovedVersions removed;
    private final TextTable table = new TextTable("CHANGE", "TIME", "BY", "OBJECT", "WHAT");
    private long count;

    public HistoryOutput(
            PrintWriter out,
            boolean isJson,
            Function<Change, List<Line>> words,
            RemovedVersions removed) {
        this.out = out;
        this.isJson = isJson;
        this.words = words;
        this.removed = removed;
    }

    /** Adds a change. Returns false once nobody reads the output, as after {@code | head}. */
    public boolean add(Change change) {
        ChangeHead head = change.head();
        Optional<String> removal =
                change.files().stream()
                        .flatMap(
                                file ->
                                        removed
                                                .in(
                                                        file.path(),
                                                        file.indexBefore() + 1,
                                                        file.indexAfter())
                                                .stream())
                        .findFirst()
                        .map(HistoryOutput::removal);
        if (isJson) {
            ObjectNode json = ChangeJson.of(change, words.apply(change));
            removal.ifPresent(text -> json.put("contentRemoved", text));
            out.println(json);
        } else {
            String note = removal.map(text -> "  (content removed " + text + ")").orElse("");
            for (Line line : words.apply(change)) {
                table.add(
                        List.of(
                                Long.toString(head.number()),
                                time(head),
                                by(head),
                                line.object(),
                                line.what() + note));
            }
        }
        count++;
        if (count % CHANGES_MAX != 0) {
            return true;
        }
        finish();
        return !out.checkError();
    }

    /** Prints what is left. Returns whether there was any change. */
    public boolean finish() {
        if (count > 0 && !isJson) {
            table.print(out);
        }
        return count > 0;
    }

    /** One line above the difference of a file. */
    public static String heading(Change change) {
        ChangeHead head = change.head();
        return "%d  %s  %s on %s  %s"
                .formatted(
                        head.number(),
                        Facts.timeOfMillis(head.timeMillis()),
                        head.by().isKnown() ? AUTHORS.forPeople(head.by()) : AuthorText.UNKNOWN,
                        head.node(),
                        ChangeWords.atLeastOne(change).stream()
                                .map(Line::toString)
                                .collect(Collectors.joining("; ")));
    }

    /** Who removed a content from the history, and when. */
    public static String removal(Redacted by) {
        return "by %s on %s, %s"
                .formatted(by.user(), by.node(), Facts.timeOfMillis(by.timeMillis()));
    }

    public static String time(ChangeHead head) {
        return ChangeOutput.shortTime(head.timeMillis());
    }

    /** The author of a change; if it is unknown, the node that it came from. */
    public static String by(ChangeHead head) {
        if (head.by().isKnown()) {
            return AUTHORS.forPeople(head.by());
        }
        return head.takeover().isPresent() ? AuthorText.UNKNOWN : head.node();
    }
}
