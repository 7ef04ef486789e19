package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that gives up a state which the cluster does not have. */
@Tag("slow")
class RejoinTest {
    private static final int CHANGES = 150; // nodes compare their states every 64 entries

    @TempDir private Path dir;
    private TestMembers members;

    @AfterEach
    void close() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldTryAgainUntilItCanBeStored() throws Exception {
        // given
        members = new TestMembers(dir);
        Running one = members.found();
        members.join("node2", one);
        Running three = members.join("node3", one);
        members.stop(three);
        falsifyChecksum(TestMembers.data(three.machine).database());
        Running wrong = members.start(three.machine, "node3");
        Until.holds("it takes part", wrong::isQuorate);
        Path obstacle = wrong.stored.directory().resolve("mark.json.new");
        Files.createDirectory(obstacle);

        // when
        for (int i = 0; i < CHANGES; i++) {
            one.files.replace("f", new byte[] {(byte) i});
        }

        // then
        Until.holds("it says why", () -> trouble(wrong).contains("cannot store it yet"));
        assertFalse(wrong.isQuorate());
        assertFalse(wrong.member.isConnecting(), "a start need not wait");
        Until.holds(
                "the others know why",
                () -> third(one).refusal().equals(Optional.of(Divergence.TROUBLE)));
        assertFalse(third(one).online());
        assertFalse(isShownToProxmox(one));

        // when
        Files.delete(obstacle);

        // then
        Until.holds("it takes part again", wrong::isQuorate);
        Until.holds("it is online again", () -> third(one).online() && isShownToProxmox(one));
        assertEquals("", trouble(wrong));
        assertEquals(CHANGES - 1, wrong.files.read("f").orElseThrow()[0] & 0xff);
    }

    @Test
    void shouldWarnOfChangesThatItHasGivenUp() throws Exception {
        // given changes that only node3 has kept through a power failure
        members = new TestMembers(dir);
        Running one = members.found();
        Running two = members.join("node2", one);
        Running three = members.join("node3", one);
        members.stopAll();
        DataDirectory data = TestMembers.data(three.machine);
        appendCommittedChanges(data, three.stored.marks());
        Running first = members.start(one.machine, "node1");
        members.start(two.machine, "node2");
        Until.holds("the others go on", first::isQuorate);

        // when
        Running late = members.start(three.machine, "node3");

        // then
        Until.holds("it takes part", late::isQuorate);
        assertEquals(Optional.empty(), late.files.read("lost0"));
        String warning = LossNote.in(data).warning().orElseThrow();
        assertTrue(warning.contains("has given up changes that the cluster lacks"), warning);
        assertTrue(Files.exists(Path.of(warning.replaceAll(".* backed up as ([^,]+),.*", "$1"))));
        assertEquals(Optional.empty(), LossNote.in(TestMembers.data(one.machine)).warning());
    }

    private static void appendCommittedChanges(DataDirectory data, MarkFile marks)
            throws Exception {
        Recovery.Opened storage = Recovery.withDefaults(data, line -> {}).open(Optional.of(marks));
        try (ChronicleJournal journal = storage.journal()) {
            storage.materializer().close();
            for (int i = 0; i < CHANGES; i++) {
                Mutation change = new Mutation.Create(Location.of("lost" + i));
                journal.append(
                        new Entry(
                                journal.lastIndex() + 1, journal.ballot().term(), 3, 0, 0, change));
            }
            journal.saveCommitted(journal.lastIndex());
        }
    }

    private static void falsifyChecksum(Path database) throws Exception {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement statement = connection.createStatement()) {
            statement.execute("UPDATE jpmxcfs_state SET checksum = checksum + 1");
        }
    }

    private static OrderStatus.Member third(Running seeing) {
        return seeing.member.status().members().stream()
                .filter(member -> member.name().equals("node3"))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isShownToProxmox(Running seeing) {
        return seeing.member.membership().members().stream()
                .anyMatch(member -> member.name().equals("node3") && member.isOnline());
    }

    private static String trouble(Running member) {
        return member.member.status().cluster().trouble();
    }
}
