package org.jpmxcfs.fuse.cluster.separation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval.AbsentVoter;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The second of two Raft members takes itself out. */
@Tag("slow")
class SeparatedVoterTest {
    @TempDir private Path directory;
    private TestMembers members;
    private Running one;
    private Running two;
    private DataDirectory data;
    private NodeSeparation separation;
    private MemberRemoval removal;

    @BeforeEach
    void form() throws Exception {
        members = new TestMembers(directory);
        one = members.found();
        two = members.join("node2", one);
        data = TestMembers.data(two.machine);
        separation = new NodeSeparation(two.machine, data, Instant.now(), _ -> {});
        removal = new MemberRemoval(new MembershipFile(two.files), two.member::status);
        Until.holds(
                "both vote",
                () ->
                        two.member.status().members().stream()
                                        .filter(member -> member.voter() && member.online())
                                        .count()
                                == 2);
        Until.holds("node2 has quorum", removal::canRemoveSelf);
        Until.holds(
                "corosync.conf is applied",
                () ->
                        AbsentVoter.of(
                                        "node2",
                                        new HostConfig(data.appliedCorosyncConf()).present())
                                .isPresent());
    }

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldContinueASeparationThatWasInterruptedAfterTheRemoval() throws Exception {
        // given
        separation.removeMember("node2", removal, Set.of());

        // when
        assertFalse(removal.canRemoveSelf());
        Obstacle.requireAccepted(separation.plan("node2", removal).obstacles(), Set.of());
        members.stop(two);
        separation.run("node2", Set.of());

        // then
        assertFalse(NodeState.isMember(data));
        assertTrue(one.files.makeDirectory("alone"));
    }

    @Test
    void shouldLeaveItsSectionForProxmoxButNoVote() throws Exception {
        // given
        Until.holds(
                "both report their versions",
                () ->
                        two.member.status().members().stream()
                                .allMatch(member -> member.report().version() != null));

        // when
        separation.removeMember("node2", removal, Set.of());
        members.stop(two);

        // then
        assertEquals(List.of("node1", "node2"), nodeList());
        assertFalse(one.member.status().hasMember("node2"));
        NodeRemoval.of("node2", "node1", one.files, one.member.status()).run(KeptFiles.none());
        assertEquals(List.of("node1"), nodeList());
    }

    /** The nodes as Proxmox reads them. */
    private List<String> nodeList() throws IOException {
        return ConfiguredCluster.read(one.files.read(CorosyncConf.PATH).orElseThrow())
                .nodes()
                .stream()
                .map(ConfiguredCluster.Node::name)
                .toList();
    }

    @Test
    void shouldSeparateWithoutARemovalOnlyIfTheRiskIsAccepted() throws Exception {
        // given
        two.files.delete(CorosyncConf.PATH);
        assertThrows(
                UserException.class, () -> separation.removeMember("node2", removal, Set.of()));

        // when
        separation.removeMember("node2", removal, Set.of(Risk.QUORUM_LOSS));
        members.stop(two);
        separation.run("node2", Set.of(Risk.QUORUM_LOSS));

        // then
        assertFalse(NodeState.isMember(data));
    }

    @Test
    void shouldWarnBeforeAVoterLeaves() throws Exception {
        // given
        members.stop(two);
        NodeSeparation.Confirmation declined =
                warning -> {
                    throw new UserException(warning.orElseThrow());
                };
        assertThrows(UserException.class, () -> separation.leave("node2", false, declined));
        assertTrue(NodeState.isMember(data));

        // when
        CommandRun run =
                CommandRun.of("cluster", "leave", "--to-local", "--yes", "--data-dir=" + data);

        // then
        assertEquals(0, run.status(), run::toString);
        assertTrue(run.err().contains("node1 would have no quorum"), run::toString);
        assertFalse(NodeState.isMember(data));
    }
}
