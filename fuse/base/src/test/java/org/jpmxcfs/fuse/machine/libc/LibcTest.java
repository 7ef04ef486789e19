package org.jpmxcfs.fuse.machine.libc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;

class LibcTest {
    @Test
    void shouldResolveAsTheSystemDoes() {
        assertEquals(List.of("10.1.2.3"), Libc.addresses("10.1.2.3"));
        assertEquals(List.of("fd00::1"), Libc.addresses("fd00:0:0::1"));
        assertFalse(Libc.addresses("localhost").isEmpty());
        assertEquals(List.of(), Libc.addresses("no such host"));
    }
}
