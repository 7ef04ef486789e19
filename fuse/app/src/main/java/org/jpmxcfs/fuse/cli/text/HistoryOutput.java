package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.audit.RedactedEntries.Redacted;
import org.jpmxcfs.fuse.audit.RemovedVersions;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangeWords.Line;
import org.jpmxcfs.fuse.history.view.ChangeJson;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.materializer.history.LateAuthor;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints changes of objects: a table with a row for each object, or a JSON object for each change.
 */
public final class HistoryOutput {
    /** Changes to print at once, in aligned columns. */
    private static final int CHANGES_MAX = 4 << 10;

    private static final String UNKNOWN = "unknown";
    private static final String TREE = "tree";

    private final PrintWriter out;
    private final boolean isJson;
    private final Function<Change, List<Line>> words;
    private final RemovedVersions removed;
    private final TextTable table = new TextTable("CHANGE", "ID", "TIME", "BY", "OBJECT", "WHAT");
    private long count;
    private String toldCause = ""; // of the last gap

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
        return add(change, Optional.empty());
    }

    /** The same for a change that may be the first one shown of a gap, and then tells that gap. */
    public boolean add(Change change, Optional<Coverage.Gap> gap) {
        ChangeHead head = change.head();
        Optional<String> removal =
                change.files().stream()
                        .flatMap(file ->
                                removed
                                        .in(file.path(), file.indexBefore() + 1, file.indexAfter())
                                        .stream())
                        .findFirst()
                        .map(HistoryOutput::removal);
        if (isJson) {
            ObjectNode json = ChangeJson.of(change, words.apply(change));
            if (!head.client().isEmpty()) {
                json.put("client", head.client());
            }
            removal.ifPresent(text -> json.put("contentRemoved", text));
            out.println(json);
        } else {
            String note = removal.map(text -> "  (content removed " + text + ")").orElse("");
            for (Line line : lines(change, gap)) {
                table.add(
                        List.of(
                                Long.toString(head.number()),
                                name(head),
                                time(head),
                                author(head),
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

    /** The line of a gap takes the place of that which says why the tree was replaced. */
    private List<Line> lines(Change change, Optional<Coverage.Gap> gap) {
        List<Line> lines = new ArrayList<>(words.apply(change));
        String why = Printable.line(change.head().takeover().orElse(""));
        if (gap.isPresent()) {
            lines.removeIf(line -> line.object().equals(TREE));
            boolean isTold = lines.stream().anyMatch(line -> line.what().endsWith(why));
            String what = gap.get().words(ZoneId.systemDefault()) + (isTold ? "" : "; " + why);
            lines.add(0, new Line(Coverage.Gap.OBJECT, what));
            toldCause = why;
        } else if (why.equals(toldCause) && lines.size() > 1) {
            lines.removeIf(line -> line.object().equals(TREE));
        }
        return lines;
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
        String made =
                Coverage.isUnexplained(head)
                        ? "time and author unknown"
                        : "%s  %s on %s%s"
                                .formatted(
                                        Facts.timeOfMillis(head.timeMillis()),
                                        head.by().isKnown() ? head.author() : AuthorText.UNKNOWN,
                                        head.node(),
                                        head.client().isEmpty()
                                                ? ""
                                                : " " + LateAuthor.clientWords(head.client()));
        return "%d  %s  %s  %s"
                .formatted(
                        head.number(),
                        name(head),
                        made,
                        ChangeWords.atLeastOne(change).stream()
                                .map(Line::toString)
                                .collect(Collectors.joining("; ")));
    }

    /** Who removed a content from the history, and when. */
    public static String removal(Redacted by) {
        return "by %s on %s, %s"
                .formatted(by.user(), by.node(), Facts.timeOfMillis(by.timeMillis()));
    }

    public static String name(ChangeHead head) {
        return head.name().map(ChangeName::toString).orElse("-");
    }

    public static String time(ChangeHead head) {
        return Coverage.isUnexplained(head) ? UNKNOWN : ChangeOutput.shortTime(head.timeMillis());
    }

    public static String author(ChangeHead head) {
        return Coverage.isUnexplained(head) ? UNKNOWN : head.authorWithNode();
    }
}
