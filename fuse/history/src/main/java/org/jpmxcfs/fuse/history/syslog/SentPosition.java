package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.service.Subscription.Position;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far changes were sent, in a file: a line with the journal's id and an index, then a line with
 * the numbers of held changes if there are any.
 *
 * <p>The index is written in place without a sync. That is exact after the death of the process,
 * and up to half a minute old after a power failure.
 */
final class SentPosition {
    private static final Logger LOG = LoggerFactory.getLogger(SentPosition.class);
    private static final Pattern FORMAT =
            Pattern.compile("([0-9a-f-]{36}) +(\\d{1,18})\n(?:held((?: \\d{1,18})++)\n)?");

    private final Path file;
    private final UUID journal;
    private volatile Position position; // any thread may read it

    /** Begins after {@code startIndex} if nothing was sent yet, and with all of another journal. */
    SentPosition(DataDirectory data, long startIndex) throws IOException {
        file = data.syslogPosition();
        try (ReadOnlyJournal entries = ReadOnlyJournal.open(data.journal())) {
            journal = entries.id();
            position =
                    Files.exists(file) ? stored(entries, startIndex) : Position.after(startIndex);
        }
        DurableFiles.replace(file, bytes(position));
    }

    private Position stored(ReadOnlyJournal entries, long startIndex) throws IOException {
        Matcher text = FORMAT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!text.matches()) {
            LOG.warn("{} is damaged: changes up to entry {} may be missing", file, startIndex);
            return Position.after(startIndex);
        }
        if (!text.group(1).equals(journal.toString())) {
            return Position.after(entries.firstIndex() - 1);
        }
        // An older state may have been put back.
        long index = Math.min(Long.parseLong(text.group(2)), entries.lastIndex());
        Stream<String> held =
                text.group(3) == null
                        ? Stream.empty()
                        : Stream.of(text.group(3).strip().split(" ", -1));
        return new Position(
                index, held.map(Long::valueOf).filter(number -> number <= index).toList());
    }

    Position get() {
        return position;
    }

    void advance(Position next) throws IOException {
        if (!next.held().equals(position.held())) {
            DurableFiles.replace(file, bytes(next));
        } else if (next.index() != position.index()) {
            // In place, as the length stays.
            Files.write(file, bytes(next), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        }
        position = next;
    }

    private byte[] bytes(Position of) {
        String held =
                of.held().isEmpty()
                        ? ""
                        : of.held().stream()
                                .map(String::valueOf)
                                .collect(Collectors.joining(" ", "held ", "\n"));
        return "%s %19d\n%s"
                .formatted(journal, of.index(), held)
                .getBytes(StandardCharsets.US_ASCII);
    }
}
