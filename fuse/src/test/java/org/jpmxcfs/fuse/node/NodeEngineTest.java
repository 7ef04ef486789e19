package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.jpmxcfs.fuse.data.StartDecision.Mode;
import org.junit.jupiter.api.Test;

class NodeEngineTest {
    @Test
    void shouldNotAdviseARaftMemberWithoutQuorumToServeAlone() {
        String text = NodeEngine.noQuorum(Mode.MEMBER, "home");

        assertFalse(text.contains("--local"), text);
        assertTrue(text.contains("'jpmxcfs cluster status'"), text);
        assertTrue(NodeEngine.noQuorum(Mode.COROSYNC, "home").contains("--local"));
    }
}
