package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Member.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WitnessTest {
    private static final String QUORUM_LOSS = "node1 would have no quorum";

    @TempDir private Path dir;
    private TestMembers members;

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldLeaveLowIdsToProxmoxAndCountWhenANodeIsSeparated() throws Exception {
        // given two nodes, of which neither can be separated while it is stopped
        members = new TestMembers(dir);
        Running one = members.found();
        Running two = members.join("node2", one);
        CommandRun alone = planSeparation(two);
        assertTrue(alone.toString().contains(QUORUM_LOSS), alone::toString);
        Running again = members.start(two.machine, two.name);

        // when
        Running witness = members.join("node3", Kind.WITNESS, one);
        Until.holds("node2 knows it", () -> again.member.status().members().size() == 3);

        // then
        assertEquals(1000, witness.stored.identity().link().nodeId());
        CommandRun witnessed = planSeparation(again);
        assertEquals(0, witnessed.status(), witnessed::toString);
        assertFalse(witnessed.toString().contains(QUORUM_LOSS), witnessed::toString);
    }

    private CommandRun planSeparation(Running node) throws Exception {
        members.stop(node);
        return CommandRun.of(
                "node",
                "separate",
                "--dry-run",
                "--root=" + node.machine,
                "--node=" + node.name,
                "--data-dir=" + TestMembers.data(node.machine));
    }
}
