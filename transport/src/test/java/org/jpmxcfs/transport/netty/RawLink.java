package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/** One end of a connection whose other end is a node: says what a test wants. */
final class RawLink implements AutoCloseable {
    static final int WAIT_MILLIS_MAX = 600_000;

    private final Socket socket;
    private final DataInputStream in;
    private final EmbeddedChannel decoder =
            new EmbeddedChannel(new FrameDecoder(FrameCodec.FRAME_BYTES_MAX));

    RawLink(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(WAIT_MILLIS_MAX);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(socket.getInputStream());
    }

    /** Accepts a connection of a node that dials, as its peer node2 would. */
    static RawLink welcomed(SSLServerSocket server, String clusterId) throws IOException {
        RawLink link = acceptTls(server);
        assertInstanceOf(Frame.Hello.class, link.read());
        link.write(new Frame.Welcome(clusterId, 2, "node2", 1));
        return link;
    }

    /** Skips an {@link MtuProbe}, which comes to the same port without TLS. */
    private static RawLink acceptTls(SSLServerSocket server) throws IOException {
        while (true) {
            SSLSocket socket = (SSLSocket) server.accept();
            RawLink link = new RawLink(socket);
            try {
                socket.startHandshake();
                return link;
            } catch (SSLException probe) {
                link.close();
            }
        }
    }

    /** Says who it is, truly or not, and more in the same breath. */
    void hello(LinkIdentity as, Frame... more) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(
                bytes(
                        new Frame.Hello(
                                as.clusterId(),
                                as.nodeId(),
                                as.nodeName(),
                                1,
                                ClosedPort.NUMBER,
                                0)));
        for (Frame frame : more) {
            all.write(bytes(frame));
        }
        writeBytes(all.toByteArray());
    }

    void write(Frame frame) throws IOException {
        writeBytes(bytes(frame));
    }

    void writeBytes(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        socket.getOutputStream().flush();
    }

    /** The next frame, also where it comes in pieces. */
    Frame read() throws IOException {
        Frame frame = null;
        while (frame == null) {
            byte[] bytes = readBytes();
            ByteBuf length = Unpooled.buffer().writeIntLE(bytes.length);
            decoder.writeInbound(Unpooled.wrappedBuffer(length, Unpooled.wrappedBuffer(bytes)));
            frame = decoder.readInbound();
        }
        return frame;
    }

    /** The next frame that is more than a sign of life. */
    Frame readAfterPings() throws IOException {
        Frame frame = read();
        while (frame instanceof Frame.Ping) {
            frame = read();
        }
        return frame;
    }

    /** A frame as it came, without its length. */
    byte[] readBytes() throws IOException {
        byte[] bytes = new byte[Integer.reverseBytes(in.readInt())];
        in.readFully(bytes);
        return bytes;
    }

    /** Returns when the other end has closed. */
    void awaitEnd() throws IOException {
        try {
            while (in.read() >= 0) {
                continue;
            }
        } catch (SocketTimeoutException e) {
            throw new AssertionError("still open after " + WAIT_MILLIS_MAX + " ms", e);
        } catch (IOException reset) {
            return; // an end too
        }
    }

    static byte[] bytes(Frame frame) {
        ByteBuffer encoded = new FrameCodec().encode(frame);
        return Arrays.copyOf(encoded.array(), encoded.limit());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
