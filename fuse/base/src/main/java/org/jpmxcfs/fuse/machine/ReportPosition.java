package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far the journal was reported, to the log server or by mail. Its file has a line with the
 * journal's id and an index. Optional lines with the held numbers and the time of a mail follow.
 *
 * @param mailedMillis when the last mail was sent; 0 if none was
 */
public record ReportPosition(String journal, long index, List<Long> held, long mailedMillis) {
    private static final Logger LOG = LoggerFactory.getLogger(ReportPosition.class);
    private static final Pattern FORMAT =
            Pattern.compile(
                    "([0-9a-f-]{36}) +(\\d{1,18})\n(?:held((?: \\d{1,18})++)\n)?(?:mailed (\\d{1,18})\n)?");

    /** Empty if the file is damaged. */
    public static Optional<ReportPosition> read(Path file) throws IOException {
        Matcher text = FORMAT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!text.matches()) {
            return Optional.empty();
        }
        Stream<String> held =
                text.group(3) == null
                        ? Stream.empty()
                        : Stream.of(text.group(3).strip().split(" ", -1));
        return Optional.of(
                new ReportPosition(
                        text.group(1),
                        Long.parseLong(text.group(2)),
                        held.map(Long::valueOf).toList(),
                        text.group(4) == null ? 0 : Long.parseLong(text.group(4))));
    }

    /**
     * Moves a position back to the end of a journal that has lost entries. A start calls this
     * before it appends, or the changes that reuse their indexes would count as sent. A failure is
     * logged.
     */
    public static void rewind(Path file, long lastIndex) {
        try {
            Optional<ReportPosition> stored = Files.exists(file) ? read(file) : Optional.empty();
            if (stored.isPresent() && stored.get().index > lastIndex) {
                DurableFiles.replace(file, stored.get().upTo(lastIndex).toBytes());
            }
        } catch (IOException e) {
            LOG.warn("{} cannot be updated, so the next changes may not be reported", file, e);
        }
    }

    /** This position without what follows an entry. */
    public ReportPosition upTo(long lastIndex) {
        long last = Math.min(index, lastIndex);
        return new ReportPosition(
                journal,
                last,
                held.stream().filter(number -> number <= last).toList(),
                mailedMillis);
    }

    /** Whether one can overwrite the other in place. */
    public boolean differsOnlyInIndex(ReportPosition other) {
        return other.equals(new ReportPosition(journal, other.index, held, mailedMillis));
    }

    /** The length does not depend on the index. */
    public byte[] toBytes() {
        String heldLine =
                held.isEmpty()
                        ? ""
                        : held.stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(" ", "held ", "\n"));
        String mailedLine = mailedMillis <= 0 ? "" : "mailed " + mailedMillis + "\n";
        return "%s %19d\n%s%s"
                .formatted(journal, index, heldLine, mailedLine)
                .getBytes(StandardCharsets.US_ASCII);
    }
}
