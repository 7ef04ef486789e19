package org.jpmxcfs.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    /** Among this many ports that are chosen at random, some would be equal. */
    private static final int MANY = 600;

    @Test
    void shouldNeverReturnAPortTwice() {
        long distinct = IntStream.generate(FreePort::next).limit(MANY).distinct().count();

        assertEquals(MANY, distinct);
    }

    @Test
    void shouldAcceptConnectionsOnlyWhileAServerListens() throws IOException {
        int port = FreePort.next();

        for (int start = 0; start < 2; start++) {
            assertThrows(ConnectException.class, () -> new Socket(LOOPBACK, port).close());
            try (ServerSocket server = new ServerSocket(port, 1, LOOPBACK);
                    Socket client = new Socket(LOOPBACK, port);
                    Socket accepted = server.accept()) {
                assertEquals(client.getLocalPort(), accepted.getPort());
            }
        }
    }
}
