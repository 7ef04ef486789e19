package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Two nodes see the same entries, and keep different parts of them. A redaction that one of them
 * requests must clean both. {@code -Dredaction.histories=N} sets the number of seeds.
 */
@Tag("slow")
class RedactionReachTest {
    private static final int PERIODS = 5;

    @TempDir private Path directory;

    @FunctionalInterface
    private interface Step {
        void run(BusyCluster node) throws IOException;
    }

    static LongStream seeds() {
        return TestSeed.random().longs(Integer.getInteger("redaction.histories", 4));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLeaveThePasswordOnNoNode(long seed) throws IOException {
        Random random = new Random(seed);
        Instant start = BusyCluster.start().minus(Duration.ofDays(2L * PERIODS + 1));
        try (BusyCluster asked = new BusyCluster(directory.resolve("asked"), seed, start, true);
                BusyCluster other =
                        new BusyCluster(directory.resolve("other"), seed, start, true)) {
            // given a password that stays for days, and an asked node that has lost its beginning
            List<BusyCluster> both = List.of(asked, other);
            String harmless = asked.usePassword();
            other.usePassword();
            boolean isLogged = random.nextBoolean();
            String password =
                    isLogged ? asked.setPassword() : "typed" + Math.abs(seed % 1_000_000_007);
            onAll(isLogged ? List.of(other) : List.of(), BusyCluster::setPassword);
            // The nodes need one place of the password in common; a log line outlasts the versions.
            int lostPeriods = 1 + random.nextInt(isLogged ? PERIODS : PERIODS - 2);
            for (int period = 1; period <= PERIODS; period++) {
                boolean isKept = period < PERIODS - 1;
                onAll(both, node -> live(node, password, isKept));
                long last = asked.node().lastIndex();
                onAll(both, node -> node.pause(Duration.ofDays(2)));
                onAll(both, BusyCluster::editGuest);
                if (period == lostPeriods) {
                    asked.node().dropJournalUpTo(last);
                }
                keepSome(other, last, random, isLogged);
            }
            assertTrue(holds(other, password));

            // when
            Redaction request = asked.search(password, "n2");
            onAll(both, node -> node.request(request));
            onAll(both, BusyCluster::carryOutRedactions);

            // then
            String sent = new String(StatusJson.bytes(request), StandardCharsets.UTF_8);
            assertFalse(sent.contains(password.substring(password.length() - 6)), sent);
            assertFalse(holds(asked, password));
            assertFalse(holds(other, password));
            assertTrue(holds(other, harmless));
        }
    }

    private static void onAll(List<BusyCluster> nodes, Step step) throws IOException {
        for (BusyCluster node : nodes) {
            step.run(node);
        }
    }

    private static void live(BusyCluster node, String password, boolean isKept) {
        node.runHa();
        if (isKept) {
            node.editBeside(password);
        } else {
            node.replacePassword(password);
        }
    }

    /** Keeps the journal, archives it, or loses what it has not archived yet. */
    private static void keepSome(BusyCluster node, long last, Random random, boolean mayHaveGap)
            throws IOException {
        StoredNode stored = node.node();
        boolean mayLose = mayHaveGap && stored.archive.lastIndex() > 0;
        switch (random.nextInt(mayLose ? 4 : 3)) {
            case 1 -> stored.archiveAll();
            case 2 -> {
                stored.archiveAll();
                stored.archive.storeTrees(() -> false);
                stored.dropJournalUpTo(last);
            }
            case 3 -> {
                stored.dropJournalUpTo(last);
                stored.archiveAll();
            }
            default -> {}
        }
    }

    private static boolean holds(BusyCluster node, String text) throws IOException {
        node.node().materializer.flush();
        DataDirectory data = node.data();
        String stored = StoredTexts.in(data.journal());
        return (stored + StoredTexts.ofFile(data.base()) + StoredTexts.ofFile(data.database()))
                .contains(text);
    }
}
