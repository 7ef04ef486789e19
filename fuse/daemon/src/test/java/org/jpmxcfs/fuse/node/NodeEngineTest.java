package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.fuse.data.StartDecision.Mode;
import org.junit.jupiter.api.Test;

class NodeEngineTest {
    @Test
    void shouldNotAdviseAMemberWithoutQuorumToServeAlone() {
        String text = NodeEngine.noQuorum(Mode.MEMBER, "home");

        assertFalse(text.contains("--local"), text);
        assertTrue(text.contains("'jpmxcfs cluster status'"), text);
        String onCorosync = NodeEngine.noQuorum(Mode.COROSYNC, "home");
        assertFalse(onCorosync.contains("--local"), onCorosync);
        assertTrue(onCorosync.contains("docs/emergency.md"), onCorosync);
    }
}
