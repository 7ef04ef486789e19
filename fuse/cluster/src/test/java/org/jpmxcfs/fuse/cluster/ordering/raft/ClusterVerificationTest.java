package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.ChecksumRestart;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class ClusterVerificationTest {
    private static final int OWN = 1;

    private final ClusterVerification verification =
            new ClusterVerification(OWN, null, Runnable::run, () -> {});

    @Test
    void shouldAnswerOnceWhateverTheClockAndUsersHaveWritten(@TempDir Path dataDir)
            throws IOException {
        try (StoredNode node = StoredNode.open(dataDir)) {
            ClusterVerification own = of(node, Runnable::run);
            node.write("f", "\32".repeat(3)); // looks like a removed content

            ask(own, node, new Mutation.VerificationAsked());

            assertTrue(own.answer().isPresent());
            assertEquals(node.lastIndex(), own.index());
            assertTrue(own.answer().isEmpty());
        }
    }

    @Test
    void shouldCompareTheTreesAtARestartOfTheChecksum(@TempDir Path dataDir) throws IOException {
        try (StoredNode node = StoredNode.open(dataDir)) {
            ClusterVerification own = of(node, Runnable::run);

            ask(own, node, ChecksumRestart.message(7, "node1"));

            assertTrue(own.answer().isPresent());
        }
    }

    @Test
    void shouldNotAnswerARequestThatARedactionHasFollowed(@TempDir Path dataDir)
            throws IOException {
        try (StoredNode node = StoredNode.open(dataDir)) {
            ClusterVerification own = of(node, Runnable::run);
            String record = "priv/jpmxcfs/redacted/redaction-1";
            node.files().makeDirectoriesAbove(record);

            ask(own, node, new Mutation.VerificationAsked());
            node.write(record, "{}");
            assertTrue(own.answer().isEmpty());
            assertEquals(0, own.index());

            ask(own, node, new Mutation.VerificationAsked());
            assertTrue(own.answer().isPresent());
        }
    }

    @Test
    void shouldNotAnswerForATreeThatWasReplaced(@TempDir Path dataDir) throws IOException {
        try (StoredNode node = StoredNode.open(dataDir)) {
            ClusterVerification own = of(node, Runnable::run);
            ask(own, node, new Mutation.VerificationAsked());

            own.replaced();

            assertTrue(own.answer().isEmpty());
        }
    }

    @Test
    void shouldAnswerOnlyTheNewestRequest(@TempDir Path dataDir) throws IOException {
        try (StoredNode node = StoredNode.open(dataDir)) {
            List<Runnable> tasks = new ArrayList<>();
            ClusterVerification own = of(node, tasks::add);
            ask(own, node, new Mutation.VerificationAsked());
            ask(own, node, new Mutation.VerificationAsked());

            tasks.get(0).run();
            assertTrue(own.answer().isEmpty());

            tasks.get(1).run();
            assertTrue(own.answer().isPresent());
            assertEquals(node.lastIndex(), own.index());
        }
    }

    private static ClusterVerification of(StoredNode node, Executor background) {
        return new ClusterVerification(OWN, node.materializer, background, () -> {});
    }

    /** Applies a request that is dated 1970. */
    private static void ask(ClusterVerification own, StoredNode node, Mutation request) {
        node.submit(request);
        own.applied(new Entry(node.lastIndex(), 0, 0, 0, 0, request));
    }

    /** The states of nodes 1, 2 and so on, each as ENTRY and a letter for its digest. */
    @ParameterizedTest
    @CsvSource({
        "3, 7a 7b 7b, true",
        "3, 7a 7a 7b, false",
        "3, 7a 7b, false", // one of three is no majority
        "4, 7a 7b 7b, false",
        "5, 7a 7b 7b 7b 7a, true",
        "5, 7a 7b 7b 7c 7c, false", // nobody knows which is right
        "3, 7a 8b 8b, false", // this node has not finished the newest comparison
        "1, 7a, false",
        "3, 7a 7a 7b 7b 7b, false", // nodes 4 and 5 are standbys
    })
    void shouldGiveInToAMajorityOfTheVotersOnce(int count, String states, boolean isOutvoted) {
        List<Integer> voters = IntStream.range(OWN, OWN + count).boxed().toList();
        int node = OWN;
        for (String state : states.split(" ")) {
            ByteBuffer value = ByteBuffer.allocate(Long.BYTES + 32);
            value.putLong(state.charAt(0) - '0').put((byte) state.charAt(1));
            verification.received(node++, value.array());
        }

        assertEquals(isOutvoted, verification.isOutvoted(voters));
        assertFalse(verification.isOutvoted(voters));
    }
}
