package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import tools.jackson.databind.node.ObjectNode;

/** Prints changes of the tree: a JSON object each for programs, or a table of steps. */
public final class ChangeOutput {
    public enum Form {
        JSON,
        STEPS
    }

    /** Rows to print at once, in aligned columns. */
    private static final int ROWS_MAX = 4 << 10;

    private static final int FILES_MAX = 3;

    private static final DateTimeFormatter RECENT = DateTimeFormatter.ofPattern("MM-dd HH:mm");
    private static final DateTimeFormatter RECENT_STEP =
            DateTimeFormatter.ofPattern("MM-dd HH:mm:ss");
    private static final DateTimeFormatter OLD = DateTimeFormatter.ofPattern("uuuu-MM-dd");

    private final Form form;
    private final TextTable table =
            new TextTable("STEP", "TIME", "BY", "NODE", "KIND", "BYTES", "PATH");
    private final AuthorText authors = new AuthorText();
    private final PrintWriter out;
    private long rowCount;

    public ChangeOutput(PrintWriter out, Form form) {
        this.out = out;
        this.form = form;
    }

    public void add(PathChange change, NodeNames nodes) {
        add(change, nodes, "");
    }

    /** Adds a change, and the removal of its content from the history; empty if it is there. */
    public void add(PathChange change, NodeNames nodes, String removal) {
        if (form == Form.JSON) {
            ObjectNode json = PathChangeJson.of(change, nodes);
            if (!removal.isEmpty()) {
                json.put("contentRemoved", removal);
            }
            out.println(json);
            return;
        }
        String note = removal.isEmpty() ? "" : "  (content removed " + removal + ")";
        table.add(step(change, nodes, note));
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

    private List<String> step(PathChange change, NodeNames nodes, String note) {
        String request =
                ProxmoxText.printable(
                        Disclosure.WITHOUT_SECRETS.ofRequest(change.by().apiRequest()));
        return List.of(
                Long.toString(change.index()),
                time(change.timeMillis(), RECENT_STEP),
                authors.forPeople(change.by()),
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

    private static String place(PathChange change, NodeNames nodes) {
        if (change.takeover() != null) {
            String text = change.takeover().text(nodes);
            String files =
                    files(
                            change.path().isEmpty()
                                    ? change.takeover().configurationPaths()
                                    : List.of(change.path()));
            return files.isEmpty() ? text : files + "; " + text;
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
