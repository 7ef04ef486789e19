package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class SecondProcessesTest {
    private static final int PEER = 1;
    private static final int ORIGINAL = 2;
    private static final String WARNING = "a second process claims to be node2";

    private final SecondProcesses original = new SecondProcesses(value -> {});
    private final SecondProcesses peer =
            new SecondProcesses(value -> original.onPublished(PEER, value));

    @Test
    void shouldWarnOnTheOriginalForAsLongAsOnThePeer() {
        peer.onNoticed(ORIGINAL, WARNING);
        assertEquals(Optional.of(WARNING), peer.warning(member -> false));
        assertEquals(Optional.of(WARNING), original.warning(member -> true));

        peer.onNoticed(ORIGINAL, "");
        assertEquals(Optional.empty(), peer.warning(member -> true));
        assertEquals(Optional.empty(), original.warning(member -> true));
    }

    @Test
    void shouldNotRepeatTheWarningOfAPeerThatIsGoneOrHasRestarted() {
        peer.onNoticed(ORIGINAL, WARNING);

        assertEquals(Optional.empty(), original.warning(member -> false));
        original.onRestarted(PEER);
        assertEquals(Optional.empty(), original.warning(member -> true));
    }
}
