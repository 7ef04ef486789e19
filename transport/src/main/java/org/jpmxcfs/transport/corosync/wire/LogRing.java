package org.jpmxcfs.transport.corosync.wire;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.MalformedException;

/**
 * The newest lines of the cluster log in a ring of 128 KiB, laid out as the daemons send it: size
 * (4 bytes), place of the newest line (4, 0 when there is none), then lines at places that 8
 * divides. A line's first field is the place of the line before it, its second the place behind it.
 * A new line that would reach the end starts at the front again, over the oldest ones.
 *
 * <p>Not thread-safe.
 */
public final class LogRing {
    public static final int BYTES = 128 << 10;

    /** The least size of a ring that is read, its head. */
    private static final int HEAD_BYTES = 8;

    private static final int ALIGNMENT = 8;
    private static final int NEWEST_AT = 4;

    private final byte[] bytes;
    private final ByteBuffer view;

    private LogRing(byte[] bytes) {
        this.bytes = bytes;
        this.view = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    public LogRing() {
        this(new byte[BYTES]);
        view.putInt(0, BYTES);
    }

    /**
     * The ring that these bytes are; the array belongs to it from here on. Its lines are looked at
     * when they are read.
     */
    public static LogRing decode(byte[] bytes) throws MalformedException {
        LogRing ring = new LogRing(bytes);
        if (bytes.length <= HEAD_BYTES || ring.view.getInt(0) != bytes.length) {
            throw new MalformedException("log of " + bytes.length + " bytes");
        }
        return ring;
    }

    public byte[] encode() {
        return bytes.clone();
    }

    public boolean isEmpty() {
        return newest() == 0;
    }

    public void add(WireLogLine line) {
        byte[] encoded = line.encode();
        int room = roomOf(line);
        int before = newest();
        int at = before == 0 ? HEAD_BYTES : view.getInt(before + Integer.BYTES);
        if (at + room >= bytes.length) {
            at = HEAD_BYTES;
        }
        view.putInt(at, before).putInt(at + Integer.BYTES, at + room);
        System.arraycopy(encoded, 8, bytes, at + 8, encoded.length - 8);
        view.putInt(NEWEST_AT, at);
    }

    /**
     * The lines, the newest first. A ring of another node that leads to nonsense ends before it: it
     * gives what can be read.
     */
    public List<WireLogLine> newestFirst() {
        List<WireLogLine> lines = new ArrayList<>();
        int newest = newest();
        int at = newest;
        int stepsLeft = bytes.length / (WireLogLine.FIXED_BYTES + WireLogLine.SLACK_BYTES);
        while (isLine(at) && stepsLeft-- > 0) {
            lineAt(at).ifPresent(lines::add);
            int before = view.getInt(at);
            boolean isOverwritten = at < before && before <= newest;
            boolean isInNewest = before > newest && before <= newest + WireLogLine.BYTES_MAX;
            at = isOverwritten || isInNewest ? 0 : before;
        }
        return lines;
    }

    public static int roomOf(WireLogLine line) {
        return (line.bytes() + ALIGNMENT - 1) & -ALIGNMENT;
    }

    private int newest() {
        return view.getInt(NEWEST_AT);
    }

    private boolean isLine(int at) {
        return at >= HEAD_BYTES
                && at <= bytes.length - WireLogLine.FIXED_BYTES
                && WireLogLine.bytesAt(view, at)
                        <= Math.min(WireLogLine.BYTES_MAX, bytes.length - at);
    }

    // pmxcfs keeps an over-long line of its own without the final NUL; other nodes reject it.
    private Optional<WireLogLine> lineAt(int at) {
        try {
            int size = (int) WireLogLine.bytesAt(view, at);
            return Optional.of(WireLogLine.decode(Arrays.copyOfRange(bytes, at, at + size)));
        } catch (MalformedException notTerminated) {
            return Optional.empty();
        }
    }
}
