package org.jpmxcfs.fuse.http.access;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class FailedAttemptsTest {
    private long nowNanos = Duration.ofDays(1).toNanos();
    private final FailedAttempts attempts = new FailedAttempts(() -> nowNanos);

    @Test
    void shouldDelayAnAddressFromItsTenthFailureUntilTheMinuteIsOver() throws Exception {
        InetAddress client = address("c0000201");
        for (int round = 0; round < 2; round++) {
            fail(client, 9);
            assertFalse(attempts.isTooMany(client));

            nowNanos += Duration.ofMinutes(1).toNanos();
            fail(client, 1);
            assertTrue(attempts.isTooMany(client));
            assertFalse(attempts.isTooMany(address("c0000202")));

            nowNanos++;
            assertFalse(attempts.isTooMany(client));
        }
    }

    @Test
    void shouldCountAnIpv6NetworkAsOneClient() throws Exception {
        fail(address("20010db8000000010000000000000001"), 10);

        assertTrue(attempts.isTooMany(address("20010db800000001ff00000000000002")));
        assertFalse(attempts.isTooMany(address("20010db8000000020000000000000001")));
    }

    @Test
    void shouldRememberOnly4096Addresses() throws Exception {
        InetAddress first = address("c0000201");
        fail(first, 10);

        for (int other = 1; other < 4_096; other++) {
            fail(address(HexFormat.of().toHexDigits(other)), 1);
        }
        assertTrue(attempts.isTooMany(first));

        fail(address("c0000202"), 1);
        assertFalse(attempts.isTooMany(first));
    }

    private void fail(InetAddress client, int count) {
        for (int i = 0; i < count; i++) {
            attempts.failed(client);
        }
    }

    private static InetAddress address(String hex) throws UnknownHostException {
        return InetAddress.getByAddress(HexFormat.of().parseHex(hex));
    }
}
