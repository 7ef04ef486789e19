package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MemberConfigTest {
    private static final Member ONE = new Member(1, "n1", "10.0.0.1", 5410, true);
    private static final Member TWO = new Member(2, "n2", "10.0.0.2", 5410, true);

    @TempDir private Path dir;
    private StoppedNode node;
    private SequencedFiles files;
    private MemberConfig follower;
    private Path hostFile;
    private List<Member> configured = List.of();
    private CorosyncConf right;
    private final Map<Integer, String> names = new HashMap<>(Map.of(1, "n1", 2, "n2"));

    @BeforeEach
    void open() throws Exception {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
        files = node.files();
        right = CorosyncConf.fresh("home", ONE).withNode(TWO);
        files.replace(CorosyncConf.PATH, right.toBytes());
        hostFile = dir.resolve("corosync.conf");
        follower = start();
    }

    private MemberConfig start() {
        return new MemberConfig(
                node::tree,
                Runnable::run,
                Optional.of(new HostConfig(hostFile)),
                new HostConfig(dir.resolve("followed.conf")),
                member -> member.withName(names.getOrDefault(member.id(), member.name())),
                members -> configured = members);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldKeepTheNameOfAMemberUntilItHasTheNextOne() throws Exception {
        // given
        follower.follow();
        assertEquals(List.of(ONE, TWO), configured);
        assertArrayEquals(right.toBytes(), Files.readAllBytes(hostFile));

        // when
        writeWithVersion(3, "n2x");
        follower.follow();

        // then
        assertEquals(
                "corosync.conf gives node 2 the name n2x, and it still runs as n2: run 'jpmxcfs node rename n2 n2x' on it, or correct the file",
                follower.trouble());
        assertEquals(3, follower.current().orElseThrow().configVersion());
        assertEquals(List.of(ONE, TWO), configured);

        // when it has started with that name
        assertFalse(follower.isReportDue());
        names.put(2, "n2x");
        assertTrue(follower.isReportDue());
        follower.reportMembers();

        // then
        assertEquals("", follower.trouble());
        assertEquals(List.of(ONE, TWO.withName("n2x")), configured);
    }

    @Test
    void shouldNotTakeAFileWithMoreMembersThanRaftHolds() throws Exception {
        // given
        follower.follow();

        // when
        followFileWith(65);

        // then
        assertEquals(
                "corosync.conf was not applied: it names 65 members, and a Raft cluster has at most 64; remove the further members from the file",
                follower.trouble());
        assertEquals(List.of(ONE, TWO), configured);
    }

    @Test
    void shouldNotTakeAFileThatExchangesMembers() throws Exception {
        // given
        follower.follow();
        CorosyncConf exchanged =
                right.withName("n1", "other").withName("n2", "n1").withName("other", "n2");

        // when
        files.replace(CorosyncConf.PATH, exchanged.toBytes());
        follower.follow();

        // then
        assertEquals(
                "corosync.conf was not applied: it gives node 1 the name n2, which already belongs to node 2; correct the names or ids",
                follower.trouble());
        assertEquals(2, follower.current().orElseThrow().configVersion());
        assertEquals(List.of(ONE, TWO), configured);
    }

    /** Else it would remove members that a later version has added. */
    @Test
    void shouldNotTakeARefusedFileAfterARestart() throws Exception {
        // given
        follower.follow();
        CorosyncConf older = CorosyncConf.fresh("home", ONE);
        files.replace(CorosyncConf.PATH, older.toBytes());
        follower.follow();
        String refusal =
                "corosync.conf was not applied: its config_version 1 is not higher than the current 2; increase config_version with each change";
        assertEquals(refusal, follower.trouble());

        // when
        configured = List.of();
        MemberConfig restarted = start();
        restarted.follow();

        // then
        assertEquals(refusal, restarted.trouble());
        assertEquals(List.of(ONE, TWO), configured);
        assertArrayEquals(right.toBytes(), Files.readAllBytes(hostFile));
    }

    @Test
    void shouldKeepItsMembersAfterARestartWithoutTheFile() throws Exception {
        // given
        follower.follow();
        files.makeDirectory("nodes");
        files.delete(CorosyncConf.PATH);

        // when
        MemberConfig restarted = start();
        restarted.follow();

        // then
        assertEquals(List.of(ONE, TWO), restarted.members());
        assertTrue(restarted.trouble().startsWith("corosync.conf is not in the tree"));
    }

    @Test
    void shouldTakeAFileWithAsManyMembersAsRaftHolds() throws Exception {
        followFileWith(64);

        assertEquals(64, configured.size());
        assertEquals("", follower.trouble());
    }

    private void followFileWith(int voterCount) throws Exception {
        CorosyncConf large = right;
        for (int id = 3; id <= voterCount; id++) {
            large = large.withNode(new Member(id, "n" + id, "10.0.0." + id, 5410, true));
        }
        files.replace(CorosyncConf.PATH, large.toBytes());
        follower.follow();
    }

    private void writeWithVersion(int version, String nameOfTwo) throws Exception {
        String text =
                Names.ofBytes(right.toBytes())
                        .replace("config_version: 2", "config_version: " + version)
                        .replace("name: n2", "name: " + nameOfTwo);
        files.replace(CorosyncConf.PATH, Names.toBytes(text));
    }
}
