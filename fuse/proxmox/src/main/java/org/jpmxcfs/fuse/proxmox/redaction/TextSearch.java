package org.jpmxcfs.fuse.proxmox.redaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.audit.TextRemoval;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.Line;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.views.LogLine;

/** Finds the requests and the lines of the cluster log that hold a text. */
final class TextSearch {
    /** What comes before the value in a line: the mark of a note, or the name of a setting. */
    private static final Pattern KEY = Pattern.compile("^(?:#|[\\w-]+:? )\\s*");

    private static final Pattern PERCENT = Pattern.compile("%(\\p{XDigit}{2})");

    private final List<EncodedText> sought;
    private final List<Match> matches = new ArrayList<>();
    private final TextRemoval removal = new TextRemoval(List.of());
    private final Map<String, Line> lines = new LinkedHashMap<>(); // by process and text

    private record Match(int pid, long timeMillis, String text, int keptLength) {}

    private TextSearch(Collection<String> texts) {
        sought = texts.stream().map(EncodedText::new).toList();
    }

    static TextSearch of(RedactionSearch.Sought sought) {
        return new TextSearch(
                sought.areLines()
                        ? sought.texts().stream()
                                .map(TextSearch::valueOf)
                                .filter(value -> value.length() >= RemovedText.LENGTH_MIN)
                                .toList()
                        : sought.texts());
    }

    /** The value in a line of a file, as a request has it. */
    private static String valueOf(String line) {
        return PERCENT.matcher(KEY.matcher(line).replaceFirst(""))
                .replaceAll(
                        code ->
                                Matcher.quoteReplacement(
                                        Character.toString(Integer.parseInt(code.group(1), 16))));
    }

    void look(Entry entry) {
        look(entry.by().pid(), entry.timeMillis(), entry.by().apiRequest());
        if (entry.mutation() instanceof LogMessage line) {
            LateAuthor.editText(
                    line.tag(), line.text(), text -> look(line.pid(), entry.timeMillis(), text));
        }
    }

    void look(LogLine line) {
        LateAuthor.editText(
                line.tag(),
                line.text(),
                text -> look(line.pid(), line.timeSeconds() * 1_000, text));
    }

    private String look(int pid, long timeMillis, String text) {
        for (EncodedText one : sought) {
            int at = text.isEmpty() ? -1 : one.indexIn(text);
            if (at >= 0) {
                int kept = Math.min(at, Disclosure.HARMLESS.shownLength(text));
                matches.add(new Match(pid, timeMillis, text, kept));
            }
        }
        return text;
    }

    /** Selects what was found at some times. */
    void select(LongPredicate millis) {
        for (Match match : matches) {
            if (millis.test(match.timeMillis)) {
                removal.add(match.pid, match.timeMillis, match.text, match.keptLength);
            }
        }
    }

    /** Whether a request at one time may have made a write at one of the others. */
    static boolean isNear(long millis, NavigableSet<Long> others) {
        Long next = others.ceiling(millis - TextRemoval.APART_MILLIS_MAX);
        return next != null && next <= millis + TextRemoval.APART_MILLIS_MAX;
    }

    /** Selects the request of a write that loses its content, as each node will. */
    void selectRequest(Author by, long timeMillis) {
        String request = by.apiRequest();
        removal.add(by.pid(), timeMillis, request, Disclosure.HARMLESS.shownLength(request));
    }

    /** Notes what is left of an entry that loses a selected text. */
    void list(Entry entry) {
        Entry left = removal.from(entry);
        if (left.equals(entry)) {
            return;
        }
        if (left.mutation() instanceof LogMessage line && !line.equals(entry.mutation())) {
            list(line.pid(), entry.index(), entry.timeMillis(), line.text());
        } else {
            list(left.by().pid(), entry.index(), entry.timeMillis(), left.by().apiRequest());
        }
    }

    void list(LogLine line) {
        LogLine left = removal.from(line);
        if (!left.equals(line)) {
            list(line.pid(), line.index(), line.timeSeconds() * 1_000, left.text());
        }
    }

    private void list(int pid, long index, long timeMillis, String left) {
        String kept = left.substring(0, RemovedText.keptLength(left));
        lines.putIfAbsent(pid + " " + left, new Line(kept, index, timeMillis));
    }

    List<TextRemoval.Text> texts() {
        return removal.texts();
    }

    List<Line> lines() {
        return List.copyOf(lines.values());
    }
}
