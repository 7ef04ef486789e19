package org.jpmxcfs.transport.corosync.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.transport.corosync.Recording;

/** The messages of pmxcfs's two groups in Corosync. An input is read as one of each. */
public final class CorosyncTarget implements FuzzTarget {
    private static final int SEED_BYTES_MAX = 4 << 10;
    private static final int RING_BYTES = 512;

    @Override
    public List<byte[]> seeds() throws MalformedException {
        List<byte[]> seeds = new ArrayList<>();
        Recording.lines("recordings").stream()
                .map(Recording::bytes)
                .filter(message -> message.length <= SEED_BYTES_MAX)
                .forEach(seeds::add);
        seeds.add(new StatusMessage.State(0, Epoch.NONE, smallRing()).encode());
        return seeds;
    }

    /** A ring that has wrapped. One of the usual size is too large for a search. */
    private static LogRing smallRing() throws MalformedException {
        byte[] bytes = new byte[RING_BYTES];
        bytes[1] = RING_BYTES >> Byte.SIZE;
        LogRing ring = LogRing.decode(bytes);
        for (int uid = 1; uid <= 9; uid++) {
            ring.add(WireLogLine.fitting(uid, uid, 1, 6, "n1", "root@pam", "tag", "\"\\u00e4\""));
        }
        return ring;
    }

    @Override
    public boolean accepts(byte[] input) throws MalformedException {
        boolean isOfTree = acceptsOfTree(input);
        return acceptsOfStatus(input) || isOfTree;
    }

    private static boolean acceptsOfTree(byte[] input) throws MalformedException {
        DcdbMessage message;
        try {
            message = DcdbMessage.decode(input);
        } catch (MalformedException refused) {
            return false;
        }
        byte[] written = message.encode();
        DcdbMessage again = DcdbMessage.decode(written);
        assertArrayEquals(written, again.encode());
        if (message instanceof DcdbMessage.Change) {
            assertEquals(message, again);
        } else if (message instanceof DcdbMessage.Update update) {
            assertArrayEquals(update.row().digest(), ((DcdbMessage.Update) again).row().digest());
        } else if (message instanceof DcdbMessage.State state) {
            TreeIndex index = state.index();
            assertEquals(List.of(), index.lackedByAny(List.of(index)));
            for (int entry = 0; entry < index.count(); entry++) {
                assertTrue(index.has(index.inode(entry)));
            }
        }
        return true;
    }

    private static boolean acceptsOfStatus(byte[] input) throws MalformedException {
        StatusMessage message;
        try {
            message = StatusMessage.decode(input);
        } catch (MalformedException refused) {
            return false;
        }
        byte[] written = message.encode();
        assertArrayEquals(written, StatusMessage.decode(written).encode());
        if (message instanceof StatusMessage.AddLine added) {
            passOn(added.line());
        } else if (message instanceof StatusMessage.State state) {
            for (WireLogLine line : state.log().newestFirst()) {
                passOn(line);
            }
        }
        return true;
    }

    private static void passOn(WireLogLine line) throws MalformedException {
        assertEquals(line, WireLogLine.decode(line.encode()));
        String text = WireLogLine.plain(line.text());
        WireLogLine own = WireLogLine.fitting(1, 1, 1, 6, line.node(), line.user(), "", text);
        assertEquals(own, WireLogLine.decode(own.encode()));
        assertTrue(text.startsWith(WireLogLine.plain(own.text())));
    }
}
