package org.jpmxcfs.transport.ipc.qb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jnr.ffi.Pointer;
import org.jpmxcfs.transport.ipc.RequestReader;
import org.jpmxcfs.transport.libc.Native;
import org.junit.jupiter.api.Test;

class QbConnectionsTest {
    @Test
    void shouldCopyOnlyTheHeaderOfAHugeRequestThatFitsTheBufferOfItsClient() {
        int huge = 4 * QbClient.BUFFER_BYTES;
        Pointer message = Native.bytes(huge);

        assertEquals(
                QbClient.BUFFER_BYTES,
                QbConnections.copy(message, QbClient.BUFFER_BYTES, huge).length);
        assertEquals(RequestReader.HEADER_BYTES, QbConnections.copy(message, huge, huge).length);
    }
}
