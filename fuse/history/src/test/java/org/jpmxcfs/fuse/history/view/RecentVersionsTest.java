package org.jpmxcfs.fuse.history.view;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.jpmxcfs.fuse.history.view.FileStep.Version;
import org.junit.jupiter.api.Test;

class RecentVersionsTest {
    private static final String PATH = "firewall/cluster.fw";

    private final RecentVersions versions = new RecentVersions();

    private static byte[] rules(int count, int port) {
        String rule = "IN ACCEPT -p tcp -dport %d\n".formatted(port);
        return ("[RULES]\n" + rule.repeat(count)).getBytes(US_ASCII);
    }

    @Test
    void shouldParseALargeVersionOnceWhileSmallFilesChange() {
        Version first = versions.ofFile(PATH, rules(1_000, 22));
        for (int guest = 100; guest < 120; guest++) {
            versions.ofFile("firewall/%d.fw".formatted(guest), rules(1, 22));
        }

        assertSame(first, versions.ofFile(PATH, rules(1_000, 22)));
    }

    @Test
    void shouldParseAnotherContentOfTheSameSize() {
        versions.ofFile(PATH, rules(1_000, 22));

        Version next = versions.ofFile(PATH, rules(1_000, 23));

        assertArrayEquals(rules(1_000, 23), next.file().orElseThrow().content().orElseThrow());
    }

    @Test
    void shouldKeepOnlyAFewFiles() {
        Version first = versions.ofFile(PATH, rules(1_000, 22));
        for (int guest = 100; guest < 104; guest++) {
            versions.ofFile("firewall/%d.fw".formatted(guest), rules(1_000, 22));
        }

        assertNotSame(first, versions.ofFile(PATH, rules(1_000, 22)));
    }
}
