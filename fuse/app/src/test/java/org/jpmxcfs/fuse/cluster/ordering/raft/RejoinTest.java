package org.jpmxcfs.fuse.cluster.ordering.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose state is wrong, and which cannot store that it gives it up. */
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
