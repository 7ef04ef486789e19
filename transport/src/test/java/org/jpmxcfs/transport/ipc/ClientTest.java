package org.jpmxcfs.transport.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientTest {
    private static final int READERS = 33;

    @ParameterizedTest
    @CsvSource({
        "0, 0, READ_WRITE",
        "33, 33, READ_ONLY",
        "0, 33, READ_ONLY",
        "1000, 33, READ_ONLY",
        "0, 1000, REFUSED",
        "1000, 0, REFUSED",
        "33, 1000, REFUSED"
    })
    void shouldLetOnlyRootWriteAndOnlyTheReadersRead(int uid, int gid, Client.Access expected) {
        Client.Access access = Client.Access.of(uid, gid, READERS);

        assertEquals(expected, access);
        assertEquals(uid != 0 || gid != 0, new Client(uid, 1, access).isReadOnly());
    }
}
