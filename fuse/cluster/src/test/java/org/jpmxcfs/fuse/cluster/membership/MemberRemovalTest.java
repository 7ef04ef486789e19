package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval.AbsentVoter;
import org.jpmxcfs.fuse.cluster.stopped.NewCluster;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.Leaderless;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class MemberRemovalTest {
    @TempDir private Path directory;
    private StoppedNode node;
    private MembershipFile file;
    private MemberRemoval removal;
    private final Set<String> offline = new HashSet<>();
    private List<Member> members;
    private boolean leaderFollowsFile = true;

    @BeforeEach
    void found() throws IOException {
        node = StoppedNode.open(new DataDirectory(directory), System.err::println);
        NewCluster.inTree(
                node.files(),
                new ClusterAuthority(node.files()),
                "home",
                member(1),
                List.of(),
                false);
        file = new MembershipFile(node.files(), _ -> {});
        removal = new MemberRemoval(file, this::order, Duration.ZERO);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest(name = "{1} of {0} nodes, with {2} offline")
    @CsvSource({"3, node2, node3", "3, node1, node3", "5, node2, node4 node5"})
    void shouldRefuseBeforeItWritesIfTheQuorumNeedsTheVote(int count, String name, String down)
            throws IOException {
        growTo(count, down);
        long version = node.tree().version();

        String message = refusalOf(name);

        assertTrue(message.endsWith("first start or remove " + down.replace(" ", ", ")), message);
        assertEquals(version, node.tree().version());
    }

    @ParameterizedTest(name = "{1} of {0} nodes, with {2} offline")
    @CsvSource({"2, node2, none", "3, node2, none", "3, node3, node3", "4, node2, node4"})
    void shouldRemoveAVoterThatTheQuorumCanSpare(int count, String name, String down)
            throws IOException {
        growTo(count, down);

        removal.remove(name);

        assertTrue(file.read().member(name).isEmpty());
    }

    @Test
    void shouldLeaveTheSectionOfASeparatedNodeWhateverTheOthersRun() throws IOException {
        growTo(3, "none");

        removal.separate("node1");

        assertEquals(List.of("node1"), file.read().separatedNodes());
    }

    @Test
    void shouldLeaveNoSeparatedNodeInARecoveredCluster() throws IOException {
        growTo(3, "none");
        file.change(conf -> conf.withSeparated("node3"));

        NewCluster.inTree(
                node.files(),
                new ClusterAuthority(node.files()),
                "home",
                member(1),
                List.of(),
                true);

        assertFalse(file.read().lists("node3"));
    }

    @Test
    void shouldNotCountAVoterWhoseOwnRemovalIsPending() throws IOException {
        growTo(4, "node4");
        leaderFollowsFile = false;
        file.remove("node3");

        assertTrue(refusalOf("node2").contains("the quorum needs its vote"));
    }

    @Test
    void shouldListTheNodeAgainIfTheLeaderHoldsTheRemovalBack() throws IOException {
        growTo(3, "none");
        CorosyncConf before = file.read();
        leaderFollowsFile = false;

        String message = refusalOf("node2");

        assertTrue(message.contains("corosync.conf lists it again"), message);
        assertEquals(before.members(), file.read().members());
        assertEquals(before.configVersion() + 2, file.read().configVersion());
    }

    @Test
    void shouldNotReportAnInterruptedRemovalAsDoneBeforeItsCommit() throws IOException {
        growTo(3, "none");
        leaderFollowsFile = false;
        file.remove("node2");

        assertTrue(refusalOf("node2").contains("is still a member"));
    }

    @Test
    void shouldReleaseTheLockBeforeItRemovesItself() throws IOException {
        // given a node whose writes fail from its removal on
        growTo(3, "none");
        long listing = node.files().inode(CorosyncConf.PATH);
        MemberRemoval own = removalThrough(_ -> node.files().inode(CorosyncConf.PATH) == listing);

        // when
        own.remove("node1");

        // then
        assertEquals(List.of(member(2), member(3)), file.read().members());
        assertEquals(List.of(), node.files().list("priv/lock"));
    }

    @Test
    void shouldKeepAChangeThatComesBetweenTheReleaseAndItsOwnRemoval() throws IOException {
        // given
        growTo(3, "none");
        AtomicBoolean isFirst = new AtomicBoolean(true);
        MemberRemoval own =
                removalThrough(change -> {
                    if (change instanceof Mutation.Rename rename
                            && rename.to().equals(Location.of(CorosyncConf.PATH))
                            && isFirst.getAndSet(false)) {
                        assertDoesNotThrow(() -> file.remove("node2"));
                    }
                    return true;
                });

        // when
        own.remove("node1");

        // then
        assertEquals(List.of(member(3)), file.read().members());
    }

    @Test
    void shouldRemoveItselfWhileTheFileHasItsNextName() throws IOException {
        // given
        growTo(2, "none");
        file.change(conf -> conf.withName("node1", "berlin"));
        leaderFollowsFile = false;
        MemberRemoval own =
                removalThrough(_ -> {
                    leaderFollowsFile = true;
                    return true;
                });

        // when
        own.remove("node1");

        // then
        assertEquals(List.of(member(2)), file.read().members());
    }

    @ParameterizedTest(name = "{2} leaves {0} nodes and a {1}")
    @CsvSource({
        "2, STANDBY, node1, true",
        "2, WITNESS, node1, false",
        "1, WITNESS, pi, true",
        "1, WITNESS, node1,",
        "2, STANDBY, pi,",
        "2, WITNESS, removed,"
    })
    void shouldKnowWhetherAnAbsentVoterEndsTheQuorum(
            int count, Member.Kind kind, String name, Boolean endsQuorum) throws IOException {
        growTo(count, "none");
        CorosyncConf conf =
                file.read().withNode(new Member(9, "pi", "10.0.0.9", 5410, false, kind));

        Optional<AbsentVoter> voter = AbsentVoter.of(name, conf.toBytes());

        assertEquals(Optional.ofNullable(endsQuorum), voter.map(AbsentVoter::endsQuorum));
    }

    private MemberRemoval removalThrough(Predicate<Mutation> isAccepted) {
        var files = new SequencedFiles(node::tree, new Leaderless(node.sequencer(), isAccepted));
        return new MemberRemoval(new MembershipFile(files, _ -> {}), this::order, Duration.ZERO);
    }

    private String refusalOf(String name) {
        return assertThrows(UserException.class, () -> removal.remove(name)).getMessage();
    }

    private void growTo(int count, String down) throws IOException {
        for (int id = 2; id <= count; id++) {
            Member next = member(id);
            members = file.change(conf -> conf.withNode(next)).members();
        }
        offline.addAll(List.of(down.split(" ", -1)));
    }

    private static Member member(int id) {
        return new Member(id, "node" + id, "10.0.0." + id, 5410, true);
    }

    private OrderStatus order() throws IOException {
        List<Member> present = leaderFollowsFile ? file.read().members() : members;
        return new OrderStatus(
                OrderStatus.Mode.RAFT, null, present.stream().map(this::statusOf).toList());
    }

    private OrderStatus.Member statusOf(Member member) {
        boolean isOnline = !offline.contains(member.name());
        return new OrderStatus.Member(
                member.name(),
                member.id(),
                "",
                null,
                member.id() == 1,
                true,
                isOnline,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                List.of());
    }
}
