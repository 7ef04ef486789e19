package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.time.Instant;
import java.util.Random;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.Test;

/** The history of Raft members whose journals HA fills faster than a stopped member returns. */
class SnapshotHistoryIT {
    private static final String STATUS = "ha/manager_status";
    private static final int STATUS_BYTES = 100 << 10;

    @Test
    void shouldKeepTheHistoryOfAMemberThatGetsASnapshot() throws Exception {
        try (Cluster cluster = Cluster.of(getClass(), 3, Cluster.SMALL, "--history=4MiB")) {
            Member present = cluster.member(1);
            Member away = cluster.member(3);
            patiently(() -> Files.createDirectories(present.path("ha")));
            patiently(() -> Files.writeString(present.path("datacenter.cfg"), "keyboard: de\n"));
            patiently(() -> Files.writeString(present.path("vzdump.conf"), "bwlimit: 1\n"));
            cluster.awaitEqual();
            long last = away.status().journal().lastIndex();
            away.stop();

            patiently(() -> Files.writeString(present.path("datacenter.cfg"), "keyboard: fr\n"));
            Instant missed = Instant.now();
            Random random = new Random(1);
            byte[] status = new byte[STATUS_BYTES];
            Until.holds(
                    "the entries that the member needs are gone",
                    () -> {
                        random.nextBytes(status);
                        patiently(() -> Files.write(present.path(STATUS), status));
                        return cluster.others(away).stream()
                                .allMatch(
                                        other -> other.status().journal().firstIndex() > last + 1);
                    });
            away.start();
            cluster.awaitEqual();

            assertTrue(away.status().journal().firstIndex() > last + 1);
            Until.holds("the history has a gap", () -> history(away).contains("not recorded from"));
            assertEquals("keyboard: de\n", run(away, "show", "datacenter.cfg", "--at=" + last));
            CommandRun inGap = away.daemon().runOnData("show", "datacenter.cfg", "--at=" + missed);
            assertTrue(inGap.err().contains("gap"), inGap::toString);
            assertTrue(history(away).contains("vzdump.conf"), history(away));
            assertTrue(history(present).contains("keyboard de -> fr"), history(present));
            assertFalse(history(present).contains("not recorded"), history(present));
            Until.holds(
                    "the member has begun its hash chain",
                    () -> Files.exists(away.daemon().data("journal", ".audit", "chain")));
            run(away, "audit", "verify");
        }
    }

    private static String history(Member member) {
        return run(member, "history");
    }

    private static String run(Member member, String... words) {
        return member.runOnData(words).requireSuccess().out();
    }
}
