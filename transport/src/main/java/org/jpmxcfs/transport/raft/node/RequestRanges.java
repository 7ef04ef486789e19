package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.log.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each start of a member a range of request numbers above those of all earlier starts, so
 * that a new request is never mistaken for the repetition of an old one.
 *
 * <p>A reservation in the {@link MarkFile} takes two syncs, for which a restart must not wait. One
 * reservation therefore covers many starts, and a <em>note</em>, a file on a memory file system,
 * records how much of it they have taken. The note disappears at a reboot, and the next start then
 * makes a new reservation. A range is used only if it lies within a stored reservation.
 *
 * <p>Calls must not overlap; {@link ReplicaLoop} makes one whenever it creates a replica.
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

    /**
     * The first unused number of the reservation. Nothing is free if the note is missing, or if it
     * belongs to an earlier reservation, as it does after an older release has run.
     */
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
