package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.junit.jupiter.api.Test;

/** Each change is passed to the store once, and none is lost when storing fails. */
class DrainTest {
    private final TreeDriver t = new TreeDriver(new TreeLoader(), 1000);

    @Test
    void shouldDrainAFileOnceHoweverOftenItWasWritten() {
        // given
        for (int i = 0; i < 1000; i++) {
            t.write("f", "x", i);
        }

        // when
        Changes changes = t.flush();

        // then
        assertEquals(1, changes.rows().size());
        assertEquals(1000, changes.rows().get(0).content().size());
        assertEquals(t.tree.appliedIndex(), changes.appliedIndex());
        assertEquals(t.tree.checksum(), changes.checksum());
        assertEquals(t.tree.version(), changes.root().version());
        assertTrue(isEmpty(t.tree.drainChanges()));
    }

    @Test
    void shouldNotDrainAFileThatWasCreatedAndDeleted() {
        // given
        t.flush();
        t.mkdir("d");
        t.write("d/f", "x");
        t.delete("d/f");
        t.delete("d");

        // when
        Changes changes = t.flush();

        // then
        assertTrue(isEmpty(changes));
        assertEquals(5, changes.root().version() - 1);
    }

    @Test
    void shouldDrainOnlyAttributesWhenTheContentStayed() {
        // given
        t.mkdir("d");
        t.write("f", "content");
        t.flush();
        t.rename("f", "g");
        t.utime("g", 77);
        t.utime("d", 77);

        // when
        Changes changes = t.flush();

        // then
        assertEquals(2, changes.rows().size());
        assertTrue(changes.rows().stream().allMatch(Changes.Row::isContentUnchanged));
        assertArrayEquals(WholeDigest.of(t.tree), WholeDigest.of(t.store.load(0)));
    }

    @Test
    void shouldDistinguishNeverWrittenFromEmpty() {
        // given
        t.create("never");
        t.write("emptied", "x");
        t.truncate("emptied", 0);

        // when
        Map<String, Content> contents = new HashMap<>();
        t.flush().rows().forEach(row -> contents.put(row.attributes().name(), row.content()));

        // then
        assertEquals(Set.of("never", "emptied"), contents.keySet());
        assertTrue(contents.get("never").isNeverWritten());
        assertFalse(contents.get("emptied").isNeverWritten());
        assertEquals(0, contents.get("emptied").size());
    }

    @Test
    void shouldDrainDeletedInodes() {
        // given
        t.write("f", "x");
        t.write("g", "y");
        t.flush();
        long f = t.tree.find("f").inode();
        long g = t.tree.find("g").inode();
        t.delete("f");
        t.write("tmp", "z");
        t.rename("tmp", "g");

        // when
        Changes changes = t.flush();

        // then
        assertEquals(List.of(f, g), changes.deleted());
        assertEquals(1, t.store.rowCount());
    }

    @Test
    void shouldDrainContentsThatLaterWritesDoNotChange() {
        // given
        t.write("f", "0123456789");
        t.write("f", "abc", 10);
        Changes cut = t.tree.drainChanges();

        // when
        t.write("f", "def", 13);
        t.write("f", "X", 0);
        t.truncate("f", 2);

        // then
        assertEquals("0123456789abc", Names.ofBytes(cut.rows().get(0).content().toBytes()));
        t.tree.flushed(cut);
        assertEquals("X1", t.read("f"));
    }

    @Test
    void shouldRefuseASecondDrainBeforeTheReportOfTheFirst() {
        // given
        t.tree.drainChanges();

        // when, then
        assertThrows(IllegalStateException.class, t.tree::drainChanges);
    }

    @Test
    void shouldCountPendingBytesUntilTheyAreStored() {
        // given
        t.write("f", "x".repeat(5000));
        long written = t.tree.pendingBytes();
        t.truncate("f", 100);
        long cut = t.tree.pendingBytes();

        // when
        Changes changes = t.tree.drainChanges();

        // then
        assertTrue(written > 5000);
        assertEquals(written - 4900, cut);
        assertEquals(cut, changes.bytes());
        assertEquals(cut, t.tree.pendingBytes());
        t.tree.flushed(changes);
        assertEquals(0, t.tree.pendingBytes());
    }

    @Test
    void shouldNotGrowWithEachChangeWhileTheDatabaseCannotBeWritten() {
        // given
        t.write("f", "0");
        Changes drained = t.tree.drainChanges();
        replaceAndLog(ClusterLog.LINES_MAX);
        long pending = t.tree.pendingBytes();

        // when
        replaceAndLog(2 * ClusterLog.LINES_MAX);

        // then
        assertEquals(pending, t.tree.pendingBytes());
        t.tree.flushed(drained);
        Changes later = t.tree.drainChanges();
        assertEquals(1, later.rows().size());
        assertEquals(1, later.deleted().size());
        assertEquals(ClusterLog.LINES_MAX, later.logLines().size());
        assertEquals(later.logDroppedThrough() + 1, later.logLines().get(0).uid());
    }

    private void replaceAndLog(int times) {
        for (int i = 0; i < times; i++) {
            t.write("f.tmp", "status");
            t.rename("f.tmp", "f");
            t.apply(new Mutation.LogMessage(6, 1, "pve1", "root@pam", "pvedaemon", "text"));
        }
    }

    @Test
    void shouldEvictOnlyStoredContents() {
        // given
        for (int i = 0; i < 10; i++) {
            t.write("f" + i, "x".repeat(400));
        }
        for (int i = 0; i < 10; i++) {
            assertEquals(400, t.read("f" + i).length());
        }
        assertEquals(0, t.store.reads());

        // when
        t.flush();

        // then
        assertEquals(800, t.tree.cachedBytes());
        for (int i = 0; i < 10; i++) {
            assertEquals("x".repeat(400), t.read("f" + i));
        }
        assertTrue(t.store.reads() >= 8, "reads: " + t.store.reads());
        assertTrue(t.tree.cachedBytes() <= 1000);
    }

    @Test
    void shouldKeepWhatIsReadOftenInTheCache() {
        // given
        for (int i = 0; i < 10; i++) {
            t.write("f" + i, "x".repeat(400));
            t.flush();
            t.read("f0");
        }
        long reads = t.store.reads();

        // when
        t.read("f0");

        // then
        assertEquals(reads, t.store.reads());
    }

    @Test
    void shouldCountAPendingRowOnceAndItsContentOnlyIfThatChanged() {
        t.write("f", "x".repeat(500));
        t.write("g", "x".repeat(500));
        t.flush();

        t.utime("f", 1);
        long row = t.tree.pendingBytes();
        assertTrue(row > 0 && row < 500, "bytes: " + row);
        t.utime("f", 2);
        assertEquals(row, t.tree.pendingBytes());
        t.write("f", "y");
        assertEquals(row + 500, t.tree.pendingBytes());
        t.utime("f", 3);
        assertEquals(row + 500, t.tree.pendingBytes());
        t.delete("f");
        assertEquals(row, t.tree.pendingBytes());
        t.utime("g", 1);
        t.delete("g");
        assertEquals(2 * row, t.tree.pendingBytes());
    }

    @Test
    void shouldEvictWhatWasNotReadAgainAndOnlyAboveTheLimit() {
        // given a cache that is exactly full, and whose older file was read again
        List.of("a", "b", "c").forEach(name -> t.write(name, "x".repeat(500)));
        t.flush();
        List.of("a", "b", "a").forEach(t::read);
        assertEquals(1000, t.tree.cachedBytes());

        // when
        t.read("c");

        // then
        assertFalse(t.tree.isEvicted(t.tree.find("a").inode()));
        assertTrue(t.tree.isEvicted(t.tree.find("b").inode()));
        assertEquals(1000, t.tree.cachedBytes());
    }

    @Test
    void shouldReportAContentOfAnotherSize() {
        // given
        TreeLoader loader = new TreeLoader();
        loader.row(new Attributes(2, 0, 2, 0, 0, NodeType.FILE, "f", 5));
        Tree tree = loader.load(inode -> new byte[3], new LockTable(() -> 0), 1000);

        // when
        Exception e = assertThrows(IllegalStateException.class, () -> tree.content(2));

        // then
        assertTrue(e.getMessage().startsWith("inode 2 has 3 bytes in the database, not 5"));
    }

    @Test
    void shouldReplaceAFileWithoutReadingItsOldContent() {
        // given
        TreeDriver cold = new TreeDriver(new TreeLoader(), 0);
        cold.write("f", "old");
        cold.flush();

        // when
        cold.write("f", "newer");
        cold.truncate("f", 0);

        // then
        assertEquals(0, cold.store.reads());
        assertEquals("", cold.read("f"));
        assertFalse(isEmpty(cold.flush()));
    }

    @Test
    void shouldStoreARenameThatIsTheOnlyChange() {
        t.write("f", "content");
        t.flush();

        t.rename("f", "g");
        t.flush();

        assertEquals(List.of(t.tree.find("g")), t.store.load(0).entries());
    }

    @Test
    void shouldStoreTheTimeOfATruncationToThePresentSize() {
        t.write("f", "1234");
        t.flush();

        t.at(2000).truncate("f", 4);
        t.flush();

        assertEquals(2000, t.store.load(0).find("f").mtime());
    }

    @Test
    void shouldCountOnlyTheLastContentOfACachedFile() {
        for (String text : List.of("one", "two", "three")) {
            t.write("f", text);
            t.read("f");
            t.flush();
        }

        assertEquals("three".length(), t.tree.cachedBytes());
    }

    @Test
    void shouldNotTransferADamagedContentUntilItIsOverwritten() {
        // given a file whose bytes the database has lost
        Attributes file = new Attributes(2, 0, 2, 0, 0, NodeType.FILE, "f", 5);
        TreeDriver damaged = new TreeDriver(new TreeLoader().row(file), 0);
        Transfer.Begun begun = new Transfer.Begun(Transfer.Source.NODE, 2, 2, "joined");
        Runnable transfer =
                () -> TreeDifference.of(t.tree, damaged.tree).forEachPart(begun, t::apply);
        assertThrows(IllegalStateException.class, transfer::run);

        // when
        damaged.write("f", "whole");
        transfer.run();

        // then
        assertEquals("whole", t.read("f"));
    }

    /** Whether at most the applied index and the checksum changed. */
    private static boolean isEmpty(Changes changes) {
        return changes.rows().isEmpty()
                && changes.deleted().isEmpty()
                && changes.logLines().isEmpty()
                && changes.ledger().isEmpty();
    }
}
