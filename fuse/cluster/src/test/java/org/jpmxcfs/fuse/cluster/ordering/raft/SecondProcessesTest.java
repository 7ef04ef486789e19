package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class SecondProcessesTest {
    private static final int PEER = 1;
    private static final int ORIGINAL = 2;
    private static final String WARNING = "a second process claims to be node2";

    private final SecondProcesses original = new SecondProcesses(_ -> {});
    private final SecondProcesses peer =
            new SecondProcesses(value -> original.onPublished(PEER, value));

    @Test
    void shouldWarnOnTheOriginalForAsLongAsOnThePeer() {
        peer.onNoticed(ORIGINAL, WARNING);
        assertEquals(Optional.of(WARNING), peer.warning(_ -> false));
        assertEquals(Optional.of(WARNING), original.warning(_ -> true));

        peer.onNoticed(ORIGINAL, "");
        assertEquals(Optional.empty(), peer.warning(_ -> true));
        assertEquals(Optional.empty(), original.warning(_ -> true));
    }

    @Test
    void shouldNotRepeatTheWarningOfAPeerThatIsGoneOrHasRestarted() {
        peer.onNoticed(ORIGINAL, WARNING);

        assertEquals(Optional.empty(), original.warning(_ -> false));
        original.onRestarted(PEER);
        assertEquals(Optional.empty(), original.warning(_ -> true));
    }
}
