package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A crash interrupts a checkpoint, and the log that would complete it is lost. {@code -Dtears=N}
 * tries more states than the usual sample.
 */
@Tag("slow")
class TornDatabaseTest {
    private static final int PAGE_BYTES = 512;
    private static final int FIRST_FRAME_AT = 32;

    @TempDir private Path temp;

    private Path killed;
    private byte[] before;
    private byte[] after;
    private String digest;

    enum Loss {
        HEADER,
        FIRST_FRAME,
        LATER_FRAME,
        WHOLE_LOG
    }

    @ParameterizedTest
    @EnumSource(Loss.class)
    void shouldServeEveryWriteWhicheverPagesWereCopied(Loss loss) throws IOException {
        // given
        killBeforeACheckpoint(false);
        Random random = TestSeed.random();
        List<Integer> pages = changedPages();
        assertTrue(pages.size() > 4, pages::toString);

        for (int i = 0; i < Integer.getInteger("tears", 4); i++) {
            // A kill ends the checkpoint after some page; a power failure loses any pages.
            List<Integer> order = new ArrayList<>(pages);
            if (i % 2 == 1) {
                Collections.shuffle(order, random);
            }
            int count = i == 0 ? 2 : 1 + random.nextInt(pages.size());

            // when, then
            assertWholeAfter(order.subList(0, count), loss);
        }
    }

    @Test
    void shouldFindOldRowsBesideTheirOldChecksums() throws IOException {
        // given a change of one file, whose row and checksum are not in the pages of the root's
        killBeforeACheckpoint(true);
        List<Integer> pages = changedPages();
        assertTrue(pages.size() > 4, pages::toString);

        for (int count = 1; count < pages.size(); count++) {
            // when, then
            assertWholeAfter(pages.subList(0, count), Loss.WHOLE_LOG);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM tree WHERE name = 'corosync.conf'",
                "UPDATE tree SET data = CAST('totem []' AS BLOB) WHERE name = 'corosync.conf'",
                "UPDATE tree SET name = 'other.conf' WHERE name = 'corosync.conf'"
            })
    void shouldStillTakeAnEditAfterACrash(String edit) throws IOException, SQLException {
        // given a node whose last flush held only a lock, and whose journal is ahead
        killed = temp.resolve("killed");
        try (StoredNode node = open()) {
            node.write("corosync.conf", "totem {}");
            node.makeDirectory("priv");
            node.makeDirectory("priv/lock");
            node.materializer.flush();
            node.makeDirectory("priv/lock/ha_manager_lock");
            flushWithoutCheckpoint(node);
            node.makeDirectory("priv/lock/ha_agent_lock");
            digest = node.digest();
            node.copyTo(killed);
        }

        // when
        StoredNode.sql(killed.resolve("config.db"), edit);

        // then
        try (StoredNode node = StoredNode.open(killed)) {
            assertNotEquals(digest, node.digest());
            assertTrue(node.repairs.getFirst().contains("another program"), node.repairs::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM tree WHERE name = 'cluster.fw'",
                "UPDATE tree SET data = CAST('enable: 0' AS BLOB) WHERE name = 'cluster.fw'",
                "UPDATE tree SET data = CAST('enable: n' AS BLOB) WHERE name = 'cluster.fw'"
            })
    void shouldNameTheFileOfAnEditThatLooksLikeDamage(String edit)
            throws IOException, SQLException {
        // given a file that has changed since the last flush
        killed = temp.resolve("killed");
        try (StoredNode node = open()) {
            node.write("user.cfg", "untouched");
            node.makeDirectory("firewall");
            node.write("firewall/cluster.fw", "enable: 1");
            node.materializer.flush();
            node.write("firewall/cluster.fw", "enable: 2");
            node.copyTo(killed);
        }

        // when
        StoredNode.sql(killed.resolve("config.db"), edit);

        // then
        try (StoredNode node = StoredNode.open(killed)) {
            String notice = node.repairs.getFirst();
            assertEquals("enable: 2", node.read("firewall/cluster.fw"));
            assertTrue(
                    notice.contains("was damaged by a crash or the disk, or was edited"), notice);
            assertTrue(notice.contains("has altered firewall/cluster.fw. "), notice);
            assertTrue(notice.contains("repeat it in the mount"), notice);
        }
    }

    private StoredNode open() throws IOException {
        return StoredNode.withoutTimedFlush(Files.createDirectory(temp.resolve("node")));
    }

    private static void flushWithoutCheckpoint(StoredNode node) throws IOException {
        try (DatabaseReader reader = node.materializer.store().reader()) {
            reader.pin();
            node.materializer.flush();
        }
    }

    private void killBeforeACheckpoint(boolean isOneChange) throws IOException {
        killed = temp.resolve("killed");
        try (StoredNode node = open()) {
            for (int i = 100; i < 200; i++) {
                node.write(i + ".conf", "memory: 1024");
            }
            node.write("large", "a".repeat(3000));
            node.materializer.flush();
            before = Files.readAllBytes(node.data().database());
            node.write("198.conf", "memory: 2048");
            if (!isOneChange) {
                node.write("109.conf", "memory: 2048\n".repeat(9));
                node.write("large", "b".repeat(3000));
                node.delete("120.conf");
                node.write("200.conf", "memory: 1");
            }
            flushWithoutCheckpoint(node);
            node.write("later.cfg", "only in the journal");
            digest = node.digest();
            node.copyTo(killed);
            node.materializer.store().checkpoint();
            after = Files.readAllBytes(node.data().database());
        }
    }

    private List<Integer> changedPages() {
        byte[] old = Arrays.copyOf(before, after.length);
        List<Integer> starts = new ArrayList<>();
        for (int at = 0; at < after.length; at += PAGE_BYTES) {
            if (!Arrays.equals(old, at, at + PAGE_BYTES, after, at, at + PAGE_BYTES)) {
                starts.add(at);
            }
        }
        return starts;
    }

    private void assertWholeAfter(List<Integer> copiedPages, Loss loss) throws IOException {
        Path copy = temp.resolve("copy");
        FileTree.delete(copy);
        DamagedFiles.copyDirectory(killed, copy);
        int length = Math.max(before.length, Collections.max(copiedPages) + PAGE_BYTES);
        byte[] torn = Arrays.copyOf(before, length);
        copiedPages.forEach(at -> System.arraycopy(after, at, torn, at, PAGE_BYTES));
        Files.write(copy.resolve("config.db"), torn);
        Path log = copy.resolve("config.db-wal");
        switch (loss) {
            case HEADER -> DamagedFiles.flip(log, 0);
            case FIRST_FRAME -> DamagedFiles.flip(log, FIRST_FRAME_AT + 100);
            case LATER_FRAME -> DamagedFiles.flip(log, FIRST_FRAME_AT + 2 * PAGE_BYTES);
            case WHOLE_LOG -> Files.delete(log);
        }
        try (StoredNode node = StoredNode.open(copy)) {
            String state = loss + " after the pages at " + copiedPages + ": " + node.repairs;
            assertEquals(digest, node.digest(), state);
            assertFalse(node.repairs.toString().contains("another program"), state);
        }
    }
}
