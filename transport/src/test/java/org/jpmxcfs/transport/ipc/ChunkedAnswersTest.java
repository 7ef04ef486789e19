package org.jpmxcfs.transport.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.transport.ipc.ChunkedAnswers.Chunk;
import org.junit.jupiter.api.Test;

class ChunkedAnswersTest {
    private static final int ROOM = 10;
    private static final Chunk REFUSED = Chunk.whole(IpcResponse.refused(IpcErrno.EINVAL));
    private static final IpcResponse TWO_CHUNKS = IpcResponse.of(new byte[2 * ROOM]);

    private final ChunkedAnswers chunks = new ChunkedAnswers();

    @Test
    void shouldEndWithAFullChunkAndKeepNothing() {
        assertFalse(chunks.first(1, TWO_CHUNKS, ROOM).isLast());

        Chunk second = next(1, 1);

        assertEquals(new Chunk(TWO_CHUNKS, 1, ROOM, ROOM), second);
        assertTrue(second.isLast());
        assertEquals(REFUSED, next(1, 2));
    }

    @Test
    void shouldDiscardTheRestAfterAWrongRequest() {
        for (byte[] body : List.of(Messages.u32(0), Messages.u32(2), new byte[3], longIndex())) {
            chunks.first(1, TWO_CHUNKS, ROOM);
            byte[] request = Messages.message(ChunkedAnswers.NEXT_CHUNK, body);

            assertEquals(REFUSED, chunks.next(1, request, ROOM));
            assertEquals(REFUSED, next(1, 1));
        }
    }

    @Test
    void shouldDiscardOnlyTheRestOfTheConnectionThatAsksSomethingElse() {
        chunks.first(1, TWO_CHUNKS, ROOM);
        chunks.first(2, TWO_CHUNKS, ROOM);

        chunks.first(1, IpcResponse.done(), ROOM);

        assertEquals(REFUSED, next(1, 1));
        assertEquals(1, next(2, 1).index());
    }

    @Test
    void shouldDiscardTheRestThatWaitedLongestWhenTooMuchIsKept() {
        IpcResponse largest = IpcResponse.of(new byte[ChunkedAnswers.ANSWER_BYTES_MAX]);
        chunks.first(1, largest, ROOM);
        chunks.first(2, largest, ROOM);
        next(1, 1);

        chunks.first(3, largest, ROOM);

        assertEquals(REFUSED, next(2, 1));
        assertEquals(2, next(1, 2).index());
        assertEquals(1, next(3, 1).index());
    }

    private static byte[] longIndex() {
        return Arrays.copyOf(Messages.u32(1), Long.BYTES);
    }

    private Chunk next(long connection, int index) {
        byte[] request = Messages.message(ChunkedAnswers.NEXT_CHUNK, Messages.u32(index));
        return chunks.next(connection, request, ROOM);
    }
}
