package org.jpmxcfs.transport.netty;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import org.jpmxcfs.transport.libc.LibC;
import org.jpmxcfs.transport.libc.Native;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens TCP sockets whose packets fit any network. A switch with a smaller MTU than its hosts drops
 * large packets silently, and a connection with the default segment size stalls at the first one.
 * The dialling side announces the limit, so it holds in both directions.
 */
final class SmallSegments {
    private static final Logger LOG = LoggerFactory.getLogger(SmallSegments.class);

    /** The least MTU of IPv6, 1280, without the headers of IPv6 and TCP. */
    private static final int SEGMENT_BYTES_MAX = 1220;

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_MAXSEG = 2;
    private static final LibC LIBC = Native.load(LibC.class, LibC.SONAME);

    private SmallSegments() {}

    /** A socket that is not connected yet. */
    static SocketChannel open() throws IOException {
        SocketChannel socket = SocketChannel.open();
        try {
            // Java has no option for it, and no public way to the descriptor.
            Object fd = Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(socket);
            int[] bytes = {SEGMENT_BYTES_MAX};
            if (LIBC.setsockopt((int) fd, IPPROTO_TCP, TCP_MAXSEG, bytes, Integer.BYTES) != 0) {
                throw new IOException("the kernel refused the socket option TCP_MAXSEG");
            }
        } catch (ReflectiveOperationException | IOException e) {
            LOG.debug(
                    "cannot limit the TCP segment size, so a wrong MTU in the network can stall this connection",
                    e);
        }
        return socket;
    }
}
