package org.jpmxcfs.fuse.cli.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.history.AuthorText;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;

/**
 * Prints changes of the tree: a JSON object each for programs, or a table of whole changes or of
 * their steps, in 80 columns unless a path is long.
 */
public final class ChangeOutput {
    public enum Form {
        JSON,
        CHANGES,
        STEPS
    }

    /** Rows to print at once, in aligned columns. */
    private static final int ROWS_MAX = 4 << 10;

    private static final int FILES_MAX = 3;
    private static final int AUTHOR_CHARS_MAX = 14;
    private static final DateTimeFormatter RECENT = DateTimeFormatter.ofPattern("MM-dd HH:mm");
    private static final DateTimeFormatter RECENT_STEP =
            DateTimeFormatter.ofPattern("MM-dd HH:mm:ss");
    private static final DateTimeFormatter OLD = DateTimeFormatter.ofPattern("uuuu-MM-dd");

    private final Form form;
    private final TextTable table;
    private final AuthorText authors = new AuthorText();
    private final PrintWriter out;
    private long rowCount;

    public ChangeOutput(PrintWriter out, Form form) {
        this.out = out;
        this.form = form;
        table =
                form == Form.STEPS
                        ? new TextTable("STEP", "TIME", "BY", "NODE", "KIND", "BYTES", "PATH")
                        : new TextTable("CHANGE", "TIME", "BY", "WHAT", "PATH");
    }

    public void add(PathChange change, NodeNames nodes) {
        add(change, nodes, "");
    }

    /** Adds a change, and the removal of its content from the history; empty if it is there. */
    public void add(PathChange change, NodeNames nodes, String removal) {
        if (form == Form.JSON) {
            ObjectNode json = PathChangeJson.of(change, nodes);
            out.println(removal.isEmpty() ? json : json.put("contentRemoved", removal));
            return;
        }
        String note = removal.isEmpty() ? "" : "  (content removed " + removal + ")";
        table.add(form == Form.STEPS ? step(change, nodes, note) : edit(change, nodes, note));
        rowCount++;
        if (rowCount % ROWS_MAX == 0) {
            print();
        }
    }

    public void print() {
        if (rowCount > 0) {
            table.print(out);
        }
    }

    private List<String> edit(PathChange change, NodeNames nodes, String note) {
        return List.of(
                Long.toString(change.index()),
                time(change.timeMillis(), RECENT),
                change.by().isKnown() ? by(change.by()) : node(change, nodes),
                word(change),
                place(change, nodes) + note);
    }

    private List<String> step(PathChange change, NodeNames nodes, String note) {
        String request = Printable.name(change.by().apiRequest());
        return List.of(
                Long.toString(change.index()),
                time(change.timeMillis(), RECENT_STEP),
                authors.of(change.by()),
                nodes.of(change.origin()),
                change.kind().word(),
                change.sizeAfter() == PathChange.ABSENT ? "-" : "" + change.sizeAfter(),
                place(change, nodes) + (request.isEmpty() ? "" : "  (" + request + ")") + note);
    }

    /** Day and minute; for an old change, the date. */
    static String shortTime(long millis) {
        return time(millis, RECENT);
    }

    private static String time(long millis, DateTimeFormatter recent) {
        boolean isRecent =
                Math.abs(System.currentTimeMillis() - millis) < TimeUnit.DAYS.toMillis(300);
        return (isRecent ? recent : OLD)
                .format(Instant.ofEpochMilli(millis).atZone(ZoneId.systemDefault()));
    }

    /** A transfer has the id 0 also in a cluster, where no node has that. */
    private static String node(PathChange change, NodeNames nodes) {
        return change.takeover() != null && !nodes.names().containsKey(change.origin())
                ? AuthorText.UNKNOWN
                : nodes.of(change.origin());
    }

    /** The user, with the program if it is on this machine. */
    private String by(Author by) {
        if (AuthorText.isOfProxmox(by)) {
            return authors.user(by); // tokens differ at their ends
        }
        String text = authors.of(by);
        return text.length() <= AUTHOR_CHARS_MAX
                ? text
                : text.substring(0, AUTHOR_CHARS_MAX - 1) + "~";
    }

    public static String word(PathChange change) {
        return switch (change.kind()) {
            case CREATE, MAKE_DIRECTORY -> "new";
            case WRITE, TRUNCATE -> "changed";
            case RENAME -> change.replaces() ? "changed" : "moved";
            case DELETE, UNLOCK -> "deleted";
            case SET_MTIME -> "touched";
            case TAKEOVER -> "replaced";
        };
    }

    private static String place(PathChange change, NodeNames nodes) {
        if (change.takeover() != null) {
            String text = change.takeover().text(nodes);
            String files =
                    files(
                            change.path().isEmpty()
                                    ? change.takeover().configurationPaths()
                                    : List.of(change.path()));
            return files.isEmpty() ? text : files + "  (" + text + ")";
        }
        return change.target() == null
                ? Printable.path(change.path())
                : move(Printable.path(change.path()), Printable.path(change.target()));
    }

    private static String files(List<String> paths) {
        String first =
                paths.stream()
                        .limit(FILES_MAX)
                        .map(Printable::path)
                        .collect(Collectors.joining(", "));
        return paths.size() > FILES_MAX ? first + ", ..." : first;
    }

    /** Both paths, with what they have in common once, such as {@code nodes/{a => b}/lxc}. */
    public static String move(String from, String to) {
        int start = 0;
        int shorter = Math.min(from.length(), to.length());
        for (int i = 0; i < shorter && from.charAt(i) == to.charAt(i); i++) {
            start = from.charAt(i) == '/' ? i + 1 : start;
        }
        int end = 0;
        for (int i = 1;
                i <= shorter - start
                        && from.charAt(from.length() - i) == to.charAt(to.length() - i);
                i++) {
            end = from.charAt(from.length() - i) == '/' ? i : end;
        }
        return start + end == 0
                ? from + " => " + to
                : from.substring(0, start)
                        + '{'
                        + from.substring(start, from.length() - end)
                        + " => "
                        + to.substring(start, to.length() - end)
                        + '}'
                        + from.substring(from.length() - end);
    }
}
