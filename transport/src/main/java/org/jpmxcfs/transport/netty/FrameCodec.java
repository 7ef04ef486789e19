package org.jpmxcfs.transport.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.raft.wire.MessageCodec;

/**
 * The binary form of a frame, little-endian: length of all that follows (4 bytes), kind (1),
 * CRC-32C of what comes after it (4), then the fields in the order of the record. Texts are length
 * (1) and bytes, arrays and keys are length (4) and bytes. The fields and the checksum of {@link
 * Frame.Carried} are just what {@link MessageCodec} makes, so that nothing is summed twice. The
 * checksum is against faults of this program and its machine; against the network there is TLS.
 *
 * <p>A large frame can travel in pieces, with other frames between them. Each piece has, after its
 * length and kind, the number of bytes that are still to come (4), then bytes of the large frame
 * without its length.
 *
 * <p>The first frame begins with a magic number (8) and the version (2).
 *
 * <p>An instance encodes for one thread. Decoding is total: any bytes give a frame or a {@link
 * MalformedException}, and never an array larger than the bytes that are there.
 */
final class FrameCodec {
    /**
     * Version of the greetings, which is the same in all released versions. On that of all other
     * frames the nodes agree in {@link Tls}.
     */
    static final int VERSION = 0x101;

    static final int LENGTH_BYTES = Integer.BYTES;

    /** Shortest frame without its length. */
    static final int FRAME_BYTES_MIN = 1 + Integer.BYTES;

    /** Longest frame without its length. */
    static final int FRAME_BYTES_MAX = 1 + MessageCodec.MESSAGE_BYTES_MAX;

    /** Longest frame that is accepted from an unauthenticated peer: {@link Frame.Hello}. */
    static final int HELLO_BYTES_MAX = 1 << 10;

    static final int ENROL_BYTES_MAX = EnrolmentService.REQUEST_BYTES_MAX + 64;

    static final int ENROLLED_BYTES_MAX = EnrolmentService.ANSWER_BYTES_MAX + 64;

    /** Longest key of a published value: that of a status entry, with a prefix. */
    static final int KEY_BYTES_MAX = 256;

    static final int VALUE_BYTES_MAX = 32 << 10;

    static final int PIECE_BYTES = 16 << 10;

    /** Kind and number of the bytes that are still to come. */
    static final int PIECE_HEADER_BYTES = 1 + Integer.BYTES;

    /** Kind of a piece, which {@link FrameDecoder} puts together with others. */
    static final byte PIECE = 10;

    private static final int BUFFER_BYTES = 16 << 10;
    private static final long MAGIC = 0x0073_6663_786d_706aL; // "jpmxcfs" and a NUL
    private static final int TEXT_BYTES_MAX = 255;
    private static final int PORT_MAX = 65535;
    private static final byte HELLO = 1;
    private static final byte WELCOME = 2;
    private static final byte REFUSED = 3;
    private static final byte PING = 4;
    private static final byte PONG = 5;
    private static final byte VALUE = 6;
    private static final byte CARRIED = 7;
    private static final byte ENROL = 8;
    private static final byte ENROLLED = 9;

    private ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES); // grows to the largest frame

    /**
     * Encodes a frame, with its length.
     *
     * @return a buffer that the next call overwrites
     * @throws IllegalArgumentException if it is larger than {@link #FRAME_BYTES_MAX}
     */
    ByteBuffer encode(Frame frame) {
        while (true) {
            try {
                encode(frame, buffer.clear().order(ByteOrder.LITTLE_ENDIAN));
                return buffer.flip();
            } catch (BufferOverflowException e) {
                int bytesMax = LENGTH_BYTES + FRAME_BYTES_MAX;
                if (buffer.capacity() == bytesMax) {
                    String kind = frame.getClass().getSimpleName();
                    throw new IllegalArgumentException(
                            "cannot send a network frame of type "
                                    + kind
                                    + ": it exceeds the limit of "
                                    + bytesMax
                                    + " bytes",
                            e);
                }
                buffer = ByteBuffer.allocate(Math.min(2 * buffer.capacity(), bytesMax));
            }
        }
    }

    private static void encode(Frame frame, ByteBuffer out) {
        out.putInt(0);
        encodeFields(frame, out);
        if (!(frame instanceof Frame.Carried)) { // a message has its own checksum
            int sum = LENGTH_BYTES + 1;
            out.putInt(sum, MessageCodec.crcOf(out, sum + Integer.BYTES, out.position()));
        }
        out.putInt(0, out.position() - LENGTH_BYTES);
    }

    private static void encodeFields(Frame frame, ByteBuffer out) {
        switch (frame) {
            case Frame.Carried carried -> MessageCodec.encode(carried.message(), out.put(CARRIED));
            case Frame.Ping ping -> begin(PING, out).putLong(ping.nanos());
            case Frame.Pong pong -> begin(PONG, out).putLong(pong.nanos());
            case Frame.Value value -> {
                putBytes(Names.toBytes(value.key()), begin(VALUE, out));
                putBytes(value.value(), out);
            }
            case Frame.Hello hello -> {
                begin(HELLO, out).putLong(MAGIC).putShort((short) VERSION);
                putText(hello.clusterId(), out).putInt(hello.nodeId());
                putText(hello.name(), out).put((byte) hello.path());
                out.putLong(hello.incarnation()).putInt(hello.port());
            }
            case Frame.Welcome welcome -> {
                putText(welcome.clusterId(), begin(WELCOME, out)).putInt(welcome.nodeId());
                putText(welcome.name(), out).putLong(welcome.incarnation());
            }
            case Frame.Refused refused ->
                    putText(refused.text(), begin(REFUSED, out).put(refused.kind().code));
            case Frame.Enrol enrol -> {
                begin(ENROL, out).putLong(MAGIC).putShort((short) VERSION);
                putBytes(enrol.request(), out);
            }
            case Frame.Enrolled enrolled -> putBytes(enrolled.answer(), begin(ENROLLED, out));
        }
    }

    /** The kind, and room for the checksum. */
    private static ByteBuffer begin(byte kind, ByteBuffer out) {
        return out.put(kind).putInt(0);
    }

    /** Names and reasons that are too long are cut: better a part of a reason than none. */
    private static ByteBuffer putText(String text, ByteBuffer out) {
        byte[] bytes = Names.toBytes(text);
        int length = Math.min(bytes.length, TEXT_BYTES_MAX);
        return out.put((byte) length).put(bytes, 0, length);
    }

    private static void putBytes(byte[] bytes, ByteBuffer out) {
        out.putInt(bytes.length).put(bytes);
    }

    /** Takes the next piece, with its length, from what is left of an encoded frame. */
    static ByteBuf takePiece(ByteBuf frame, ByteBufAllocator allocator) {
        if (frame.readerIndex() == 0) {
            frame.skipBytes(LENGTH_BYTES);
        }
        int count = Math.min(PIECE_BYTES, frame.readableBytes());
        return allocator
                .heapBuffer(LENGTH_BYTES + PIECE_HEADER_BYTES + count)
                .writeIntLE(PIECE_HEADER_BYTES + count)
                .writeByte(PIECE)
                .writeIntLE(frame.readableBytes() - count)
                .writeBytes(frame, count);
    }

    /**
     * Decodes the frame that the bytes from position to limit of {@code source} contain, without
     * its length. The byte order is set to little-endian.
     *
     * @throws MalformedException if they are no frame, or were corrupted
     */
    static Frame decode(ByteBuffer source) throws MalformedException {
        source.order(ByteOrder.LITTLE_ENDIAN);
        try {
            byte kind = source.get();
            if (kind == CARRIED) {
                return new Frame.Carried(MessageCodec.decode(source));
            }
            int sum = source.getInt();
            if (sum != MessageCodec.crcOf(source, source.position(), source.limit())) {
                throw new MalformedException("received a network frame with a wrong checksum");
            }
            Frame frame = decodeKind(kind, source);
            if (source.hasRemaining()) {
                throw new MalformedException(
                        "received a network frame with "
                                + source.remaining()
                                + " extra bytes at its end");
            }
            return frame;
        } catch (BufferUnderflowException e) {
            throw new MalformedException("received an incomplete network frame", e);
        }
    }

    private static Frame decodeKind(byte kind, ByteBuffer in) throws MalformedException {
        return switch (kind) {
            case HELLO, ENROL -> greeting(kind, in);
            case WELCOME -> new Frame.Welcome(text(in), in.getInt(), text(in), in.getLong());
            case REFUSED -> refused(in);
            case PING -> new Frame.Ping(in.getLong());
            case PONG -> new Frame.Pong(in.getLong());
            case VALUE -> value(in);
            case ENROLLED -> new Frame.Enrolled(bytes(EnrolmentService.ANSWER_BYTES_MAX, in));
            default ->
                    throw new MalformedException(
                            "received a network frame of unknown kind " + kind);
        };
    }

    private static Frame greeting(byte kind, ByteBuffer in) throws MalformedException {
        if (in.getLong() != MAGIC) {
            throw new MalformedException("the other side is not jpmxcfs");
        }
        int version = Short.toUnsignedInt(in.getShort());
        if (version != VERSION) {
            throw new MalformedException(
                    "the other node uses protocol version %d, and this node version %d; install the same jpmxcfs on all nodes"
                            .formatted(version, VERSION));
        }
        return kind == HELLO
                ? hello(in)
                : new Frame.Enrol(bytes(EnrolmentService.REQUEST_BYTES_MAX, in));
    }

    private static Frame hello(ByteBuffer in) throws MalformedException {
        String clusterId = text(in);
        int nodeId = in.getInt();
        String name = text(in);
        int path = Byte.toUnsignedInt(in.get());
        long incarnation = in.getLong();
        int port = in.getInt();
        if (nodeId == 0 || name.isEmpty() || name.length() > Limits.LOG_NAME_BYTES_MAX) {
            throw new MalformedException("the other node sent node id 0 or an empty node name");
        }
        if (port < 1 || port > PORT_MAX) {
            throw new MalformedException("port " + port);
        }
        if (path > PeerPath.NUMBER_MAX) {
            throw new MalformedException("path " + path);
        }
        return new Frame.Hello(clusterId, nodeId, name, incarnation, port, path);
    }

    private static Frame refused(ByteBuffer in) {
        Frame.Refused.Kind kind = Frame.Refused.Kind.of(in.get());
        return new Frame.Refused(text(in), kind);
    }

    private static Frame value(ByteBuffer in) throws MalformedException {
        byte[] key = bytes(KEY_BYTES_MAX, in);
        if (key.length == 0) {
            throw new MalformedException(
                    "received an invalid status message from another node: its key is empty");
        }
        return new Frame.Value(Names.ofBytes(key), bytes(VALUE_BYTES_MAX, in));
    }

    private static String text(ByteBuffer in) {
        byte[] bytes = new byte[Byte.toUnsignedInt(in.get())];
        in.get(bytes);
        return Names.ofBytes(bytes);
    }

    private static byte[] bytes(int bytesMax, ByteBuffer in) throws MalformedException {
        int length = in.getInt();
        if (length < 0 || length > bytesMax || length > in.remaining()) {
            throw new MalformedException(
                    "received a network frame with an invalid field length of "
                            + length
                            + " bytes");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
