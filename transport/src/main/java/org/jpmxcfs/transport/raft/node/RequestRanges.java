package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each start of a member a range of request numbers that is above those of all earlier
 * starts.
 *
 * <p>A reservation in the {@link MarkFile} takes two syncs, for which a restart must not wait. So
 * it covers many starts, and a note in memory says how much of it they have taken. The note ends
 * with the machine's boot, and the next start then reserves again.
 *
 * @param note holds the first free number, and the end of the reservation that it belongs to
 */
record RequestRanges(MarkFile marks, Path note) {
    /** More numbers than one start can use. */
    static final long START_COUNT = 1L << 32;

    static final long RESERVED_COUNT = 64 * START_COUNT;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);

    /**
     * Returns the first number of the next range.
     *
     * @param micros microseconds since 1970
     */
    long take(long micros) throws IOException {
        long first = firstFree();
        if (first + START_COUNT > marks.nextRequestId() || !noteTaken(first)) {
            first = marks.reserveRequestIds(micros);
            noteTaken(first);
        }
        return first;
    }

    /** Nothing is free if another reservation has followed the note, as by an older release. */
    private long firstFree() {
        long end = marks.nextRequestId();
        try {
            ByteBuffer found = ByteBuffer.wrap(Files.readAllBytes(note));
            boolean isCurrent =
                    found.remaining() == 2 * Long.BYTES && found.getLong(Long.BYTES) == end;
            return isCurrent ? found.getLong(0) : end;
        } catch (IOException missing) {
            return end;
        }
    }

    private boolean noteTaken(long first) {
        ByteBuffer content = ByteBuffer.allocate(2 * Long.BYTES);
        content.putLong(first + START_COUNT).putLong(marks.nextRequestId());
        try {
            DurableFiles.replace(note, content.array());
            return true;
        } catch (IOException e) {
            LOG.debug("cannot write {}, so each start reserves request numbers", note, e);
            return false;
        }
    }
}
