package org.jpmxcfs.fuse.audit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Removes the ends of requests and log lines. A request is stored several times: as a line of the
 * cluster log, with each entry that it makes, and as a late author. One {@link Text} matches all of
 * these, on every node.
 */
public final class TextRemoval {
    /** A request may change its file this long after its log line. */
    public static final long APART_MILLIS_MAX = TimeUnit.MINUTES.toMillis(5);

    private static final int ANY_LENGTH = 0;

    private final Map<Integer, List<Text>> byProcess = new LinkedHashMap<>();
    private final Set<Integer> added = new HashSet<>(); // checksums of whole texts; never stored

    /**
     * Identifies a request or log line without a trace of what it loses.
     *
     * @param pid the process that has served or logged it
     * @param length up to the limit of a request; 0 if only its beginning is known
     * @param keptLength characters that stay
     * @param checksum of those; too short to give a secret away
     * @param spared checksums of whole texts that fit this description, too, and stay
     */
    public record Text(
            int pid,
            long timeMillis,
            int length,
            int keptLength,
            int checksum,
            List<Integer> spared) {
        public Text {
            spared = spared == null ? List.of() : List.copyOf(spared);
        }

        private boolean matches(long millis, String text) {
            return Math.abs(millis - timeMillis) <= APART_MILLIS_MAX
                    && (length == ANY_LENGTH || length == lengthOf(text))
                    && keptLength < text.length()
                    && checksum == checksumOf(text, keptLength)
                    && !spared.contains(checksumOf(text));
        }

        private Text sparing(String text) {
            List<Integer> all =
                    Stream.concat(spared.stream(), Stream.of(checksumOf(text))).toList();
            return new Text(pid, timeMillis, length, keptLength, checksum, all);
        }
    }

    public TextRemoval(Collection<Text> texts) {
        texts.forEach(this::add);
    }

    /**
     * Adds a text that keeps this many characters. Of a request that another node has reported, the
     * rest is masked, and so of unknown length.
     */
    public void add(int pid, long timeMillis, String text, int keptLength) {
        int kept = Math.min(keptLength, RemovedText.keptLength(text));
        if (text.length() - kept >= RemovedText.LENGTH_MIN) {
            int length = isMaskedFrom(kept, text) ? ANY_LENGTH : lengthOf(text);
            long minute = timeMillis - Math.floorMod(timeMillis, TimeUnit.MINUTES.toMillis(1));
            add(new Text(pid, minute, length, kept, checksumOf(text, kept), List.of()));
            added.add(checksumOf(text));
        }
    }

    /** Lets a text stay that only looks like an added one. Call it after all have been added. */
    public void spare(int pid, long timeMillis, String text) {
        List<Text> ofProcess = byProcess.get(pid);
        if (ofProcess != null && !added.contains(checksumOf(text))) {
            ofProcess.replaceAll(
                    known -> known.matches(timeMillis, text) ? known.sparing(text) : known);
        }
    }

    private void add(Text text) {
        List<Text> ofProcess = byProcess.computeIfAbsent(text.pid(), _ -> new ArrayList<>());
        if (!ofProcess.contains(text)) {
            ofProcess.add(text);
        }
    }

    public List<Text> texts() {
        return byProcess.values().stream().flatMap(List::stream).toList();
    }

    /** An entry of the same size without these texts; the same entry if it has none. */
    public Entry from(Entry entry) {
        Author by = entry.by();
        String request = from(by.pid(), entry.timeMillis(), by.apiRequest());
        Mutation mutation =
                switch (entry.mutation()) {
                    case LogMessage line ->
                            new LogMessage(
                                    line.priority(),
                                    line.pid(),
                                    line.node(),
                                    line.user(),
                                    line.tag(),
                                    fromLine(
                                            line.pid(),
                                            entry.timeSeconds(),
                                            line.tag(),
                                            line.text()));
                    case Mutation.Write _,
                            Mutation.Create _,
                            Mutation.Rename _,
                            Mutation.Truncate _,
                            Mutation.MakeDirectory _,
                            Mutation.Delete _,
                            Mutation.SetMtime _,
                            Mutation.Unlock _,
                            Mutation.TermOpened _,
                            Mutation.MembersChanged _,
                            Mutation.VerificationAsked _,
                            Transfer _ ->
                            entry.mutation();
                };
        if (request.equals(by.apiRequest()) && mutation.equals(entry.mutation())) {
            return entry;
        }
        return new Entry(
                entry.index(),
                entry.term(),
                entry.origin(),
                entry.requestId(),
                entry.timeMillis(),
                by.workingFor(by.apiUser(), request),
                mutation);
    }

    public LogLine from(LogLine line) {
        String text = fromLine(line.pid(), line.timeSeconds(), line.tag(), line.text());
        return text.equals(line.text()) ? line : line.withText(text);
    }

    private String fromLine(int pid, long timeSeconds, String tag, String text) {
        return byProcess.containsKey(pid)
                ? LateAuthor.editText(tag, text, part -> from(pid, timeSeconds * 1_000, part))
                : text;
    }

    private String from(int pid, long timeMillis, String text) {
        int kept = text.length();
        for (Text known : byProcess.getOrDefault(pid, List.of())) {
            if (known.matches(timeMillis, text)) {
                kept = Math.min(kept, known.keptLength());
            }
        }
        return isMaskedFrom(kept, text) ? text : RemovedText.keeping(kept, text);
    }

    private static boolean isMaskedFrom(int start, String text) {
        return text.chars().skip(start).allMatch(character -> character == '*');
    }

    private static int lengthOf(String text) {
        return Math.min(text.length(), Limits.API_TEXT_BYTES_MAX);
    }

    /** Equal for a log line and for the request that is cut off at its limit. */
    private static int checksumOf(String text) {
        return checksumOf(text, lengthOf(text));
    }

    private static int checksumOf(String text, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(Names.toBytes(text), 0, Math.max(0, length));
        return (int) checksum.getValue() & 0xFFFF;
    }
}
