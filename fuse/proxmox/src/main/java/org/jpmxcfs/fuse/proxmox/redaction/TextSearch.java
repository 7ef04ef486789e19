package org.jpmxcfs.fuse.proxmox.redaction;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.audit.TextRemoval;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch.Line;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.views.LogLine;

/** Finds the requests and the lines of the cluster log that hold a text. */
final class TextSearch {
    /** What comes before the value in a line: the mark of a note, or the name of a setting. */
    private static final Pattern KEY = Pattern.compile("^(?:#|[\\w-]+:? )\\s*");

    private final List<EncodedText> sought;
    private final List<Match> matches = new ArrayList<>();
    private final TextRemoval removal = new TextRemoval(List.of());
    private final Map<String, Line> lines = new LinkedHashMap<>(); // by process and text

    private record Match(int pid, long timeMillis, String text, int keptLength) {}

    @FunctionalInterface
    private interface Visitor {
        void accept(int pid, long timeMillis, String text);
    }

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
        return EncodedText.urlDecoded(KEY.matcher(line).replaceFirst(""));
    }

    void look(Entry entry) {
        visit(entry, this::look);
    }

    void look(LogLine line) {
        visit(line, this::look);
    }

    private static void visit(Entry entry, Visitor visitor) {
        visitor.accept(entry.by().pid(), entry.timeMillis(), entry.by().apiRequest());
        if (entry.mutation() instanceof LogMessage line) {
            visit(LogLine.of(0, entry, line), visitor);
        }
    }

    private static void visit(LogLine line, Visitor visitor) {
        LateAuthor.editText(
                line.tag(),
                line.text(),
                text -> {
                    visitor.accept(line.pid(), line.timeSeconds() * 1_000, text);
                    return text;
                });
    }

    private void look(int pid, long timeMillis, String text) {
        for (EncodedText one : sought) {
            int at = text.isEmpty() ? -1 : one.indexIn(text);
            if (at >= 0) {
                int kept = Math.min(at, Disclosure.HARMLESS.shownLength(text));
                matches.add(new Match(pid, timeMillis, text, kept));
            }
        }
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

    /** Whether a request has reached its limit, and so may end with a part of the text. */
    static boolean isCutOff(String request) {
        return request.length() == Limits.API_TEXT_BYTES_MAX;
    }

    /** Selects the request of a write that loses its content. */
    void selectRequest(Author by, long timeMillis) {
        String request = by.apiRequest();
        removal.add(by.pid(), timeMillis, request, Disclosure.HARMLESS.shownLength(request));
    }

    /** Lets the texts of an entry stay if they only look like selected ones. */
    void spare(Entry entry) {
        visit(entry, this::spare);
    }

    void spare(LogLine line) {
        visit(line, this::spare);
    }

    private void spare(int pid, long timeMillis, String text) {
        if (!isCutOff(text)) {
            removal.spare(pid, timeMillis, text);
        }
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
