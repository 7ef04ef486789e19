package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.cluster.stopped.NewCluster;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.Leaderless;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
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

@Tag("slow")
class RemovalTest {
    /** The lock that Proxmox\'s tools take, too. */
    private static final String CONF_LOCK = "priv/lock/file-corosync_conf";

    @TempDir Path dir;
    private StoppedNode node;
    private SharedFiles files;
    private MembershipFile members;
    private boolean isRemoved;
    private boolean hasNextLeader;

    @BeforeEach
    void found() throws Exception {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
        files = node.files();
        NewCluster.inTree(
                files,
                new ClusterAuthority(files),
                "home",
                new Member(1, "node1", "10.0.0.1", 5410, true),
                List.of(),
                false);
        members = new MembershipFile(files, nanos -> {});
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldRemoveALeaderThatTakesItsQuorumAlong() throws Exception {
        // given
        members.change(conf -> conf.withNode(new Member(2, "node2", "10.0.0.2", 5410, true)));
        new Invitations(files).open("node2", null, Duration.ofHours(1));
        var left = new Leaderless(node.sequencer(), this::isTaken);

        // when
        new MembershipFile(new SequencedFiles(node::tree, left), nanos -> hasNextLeader = true)
                .remove("node2");

        // then
        assertEquals(
                List.of("node1"), members.read().members().stream().map(Member::name).toList());
        assertEquals(List.of(), files.list(Invitations.DIRECTORY));
        assertEquals(SharedFiles.Kind.NOTHING, files.kind(CONF_LOCK));
    }

    @Test
    void shouldKeepTheOnlyNodeAndSayWhatItHasNot() {
        assertRefused("cluster home has no node node2", () -> members.remove("node2"));
        assertRefused("node1 is the only node of its cluster", () -> members.remove("node1"));
    }

    @Test
    void shouldKeepTheOnlyNodeBesideAWitness() throws IOException {
        Member witness = new Member(1000, "pi", "10.0.0.9", 5410, true, Member.Kind.WITNESS);
        members.change(conf -> conf.withNode(witness));

        assertRefused("node1 is the only node of its cluster", () -> members.remove("node1"));
        members.remove("pi");
        assertEquals(1, members.read().members().size());
    }

    private interface Attempt {
        void make() throws IOException;
    }

    private static void assertRefused(String part, Attempt attempt) {
        String message = assertThrows(UserException.class, attempt::make).getMessage();
        assertTrue(message.contains(part), message);
    }

    /**
     * From the change of corosync.conf on nothing but its lock is given back, to the next leader.
     */
    private boolean isTaken(Mutation change) {
        boolean isUnlock = change.equals(new Mutation.Delete(Location.of(CONF_LOCK)));
        boolean isTaken = !isRemoved || (hasNextLeader && isUnlock);
        isRemoved |=
                change instanceof Mutation.Rename rename
                        && rename.to().equals(Location.of(CorosyncConf.PATH));
        return isTaken;
    }
}
