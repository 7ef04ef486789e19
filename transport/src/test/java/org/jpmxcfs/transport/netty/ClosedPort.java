package org.jpmxcfs.transport.netty;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A port of 127.0.0.1 that refuses connections. It stays bound, so no other program has it. */
final class ClosedPort {
    private static final Socket BOUND = bind();
    static final int NUMBER = BOUND.getLocalPort();

    private ClosedPort() {}

    private static Socket bind() {
        try {
            Socket socket = new Socket();
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
