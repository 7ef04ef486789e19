package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterVerificationTest {
    private static final int OWN = 1;

    private final ClusterVerification verification =
            new ClusterVerification(OWN, null, Runnable::run, value -> {});

    @Test
    void shouldSkipAnOldRequestOnlyAfterARemovedContent(@TempDir Path dataDir) throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            List<byte[]> published = new ArrayList<>();
            ClusterVerification own =
                    new ClusterVerification(OWN, node.materializer, Runnable::run, published::add);
            long now = System.currentTimeMillis();
            Entry old = new Entry(1, 0, 0, 0, now - 600_000, new Mutation.VerificationAsked());
            own.applied(old);
            assertEquals(1, published.size(), "the clocks of nodes may differ");
            node.write("f", "\32".repeat(3)); // as in place of a removed content
            own.applied(old);
            assertEquals(1, published.size());
            own.applied(new Entry(2, 0, 0, 0, now, new Mutation.VerificationAsked()));
            assertEquals(2, published.size());
            own.applied(new Entry(3, 0, 0, 0, now + 600_000, new Mutation.VerificationAsked()));
            assertEquals(2, published.size(), "old, and this node's clock is behind");
        }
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
