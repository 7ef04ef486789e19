package org.jpmxcfs.transport.ipc;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;

/**
 * Reads a message of a local client: a header of 16 bytes, with the request's number at 0 and the
 * size of the whole message at 8, then the fields of the request in their order. Numbers have the
 * byte order of the machine, texts the form of {@link Names}.
 */
public final class RequestReader {
    public static final int HEADER_BYTES = 16;

    private static final int SIZE_AT = 8;
    private static final int NAME_BYTES = 256;
    private static final int ACCEPTS_CHUNKS = 1 << 30; // a flag in the number

    private final ByteBuffer in;

    RequestReader(byte[] message) throws MalformedException {
        in = buffer(message);
        require(message.length >= HEADER_BYTES && in.getInt(SIZE_AT) == message.length);
        in.position(HEADER_BYTES);
    }

    /** The number of a message's request; 0, which is no request, when it has no whole header. */
    public static int number(byte[] message) {
        return flaggedNumber(message) & ~ACCEPTS_CHUNKS;
    }

    /** Whether the client reads the answer as {@link ChunkedAnswers chunks}. */
    public static boolean acceptsChunks(byte[] message) {
        return (flaggedNumber(message) & ACCEPTS_CHUNKS) != 0;
    }

    private static int flaggedNumber(byte[] message) {
        return message.length < HEADER_BYTES ? 0 : buffer(message).getInt(0);
    }

    private static ByteBuffer buffer(byte[] message) {
        return ByteBuffer.wrap(message).order(ByteOrder.nativeOrder());
    }

    static void require(boolean isValid) throws MalformedException {
        if (!isValid) {
            throw new MalformedException("a request without its form");
        }
    }

    int remaining() {
        return in.remaining();
    }

    int u8() throws MalformedException {
        require(in.hasRemaining());
        return Byte.toUnsignedInt(in.get());
    }

    long u32() throws MalformedException {
        require(in.remaining() >= Integer.BYTES);
        return Integer.toUnsignedLong(in.getInt());
    }

    byte[] bytes(int count) throws MalformedException {
        require(count >= 0 && count <= in.remaining());
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    /** A field of 256 bytes. Its last byte counts as NUL, whatever it holds. */
    String name() throws MalformedException {
        return string(bytes(NAME_BYTES));
    }

    /** All bytes that are left, at least one. The last byte counts as NUL, whatever it holds. */
    String rest() throws MalformedException {
        require(in.hasRemaining());
        return string(bytes(in.remaining()));
    }

    /** All bytes that are left, at least one, up to the first NUL if there is one. */
    String text() throws MalformedException {
        require(in.hasRemaining());
        int size = in.remaining();
        return string(Arrays.copyOf(bytes(size), size + 1));
    }

    /** A field of this size, at least 1, that ends in a NUL. */
    String terminated(int size) throws MalformedException {
        byte[] field = bytes(size);
        require(size > 0 && field[size - 1] == 0);
        return string(field);
    }

    /** The bytes up to the next NUL, which is skipped. */
    String next() throws MalformedException {
        int end = in.position();
        while (end < in.limit() && in.get(end) != 0) {
            end++;
        }
        return terminated(end + 1 - in.position());
    }

    /** The bytes before the first NUL, as C reads a string; the last one does not count. */
    private static String string(byte[] field) {
        String all = Names.ofBytes(field);
        int end = all.indexOf('\0');
        return all.substring(0, end < 0 ? field.length - 1 : end);
    }
}
