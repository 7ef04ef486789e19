package org.jpmxcfs.fuse.history.syslog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.service.Subscription.Position;
import org.jpmxcfs.fuse.machine.SyslogPosition;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How far changes were sent, in the file of {@link SyslogPosition}.
 *
 * <p>The index is written in place without a sync. That is exact after the death of the process,
 * and up to half a minute old after a power failure.
 */
final class SentPosition {
    private static final Logger LOG = LoggerFactory.getLogger(SentPosition.class);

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
        Optional<SyslogPosition> stored = SyslogPosition.read(file);
        if (stored.isEmpty()) {
            LOG.warn("{} is damaged: changes up to entry {} may be missing", file, startIndex);
            return Position.after(startIndex);
        }
        if (!stored.get().journal().equals(journal.toString())) {
            return Position.after(entries.firstIndex() - 1);
        }
        // An older state may have been put back.
        SyslogPosition sent = stored.get().upTo(entries.lastIndex());
        return new Position(sent.index(), sent.held());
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
        return new SyslogPosition(journal.toString(), of.index(), of.held()).toBytes();
    }
}
