package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.junit.jupiter.api.Test;

/** The whole tree: what is written can be read, also after a restart. */
class TreeTest {
    private final TreeDriver t = new TreeDriver();

    @Test
    void shouldShowWhatWasWritten() {
        // given
        t.mkdir("d");

        // when
        Refusal refusal = t.write("d/f", "hello");

        // then
        assertNull(refusal);
        assertEquals("hello", t.read("d/f"));
        Attributes file = t.tree.find("d/f");
        assertEquals(new Attributes(3, 2, 4, 1, 1000, NodeType.FILE, "f", 5), file);
        assertEquals(4, t.tree.version());
        assertEquals("d/f", t.tree.pathOf(3));
    }

    @Test
    void shouldBeTheSameAfterLoadingWhatWasFlushed() {
        // given
        t.mkdirs("nodes/n1/qemu-server", "priv/lock/a");
        t.write("nodes/n1/qemu-server/100.conf", "cores: 2\n");
        t.flush();
        t.write("nodes/n1/qemu-server/100.conf", "x", 9);
        t.delete("priv/lock/a");

        // when
        t.flush();
        Tree loaded = t.store.load(0);

        // then
        assertArrayEquals(WholeDigest.of(t.tree), WholeDigest.of(loaded));
        assertEquals(t.tree.checksum(), loaded.checksum());
        assertEquals(t.tree.appliedIndex(), loaded.appliedIndex());
        assertEquals(0, t.tree.pendingBytes());
    }

    @Test
    void shouldRefuseEveryChangeWhileItIsSealed() {
        // given
        t.mkdirs("priv/jpmxcfs");
        t.write("priv/jpmxcfs/request", "netty");
        t.write("f", "before");
        t.rename("priv/jpmxcfs/request", Tree.SEAL);
        long version = t.tree.version();

        // when
        List<Refusal> refusals =
                List.of(t.write("f", "after"), t.create("g"), t.delete("f"), t.rename("f", "g"));
        t.flush();

        // then
        assertEquals(Collections.nCopies(4, Refusal.BUSY), refusals);
        assertEquals(version, t.tree.version());
        assertTrue(t.store.load(0).isSealed());

        // when
        assertNull(t.delete(Tree.SEAL));

        // then
        assertNull(t.write("f", "after."));
        assertEquals("after.", t.read("f"));
    }

    /** As when a cluster of Corosync, whose nodes count for themselves, gets a common journal. */
    @Test
    void shouldHaveAnEqualChecksumFromACommonStartOn() {
        // given
        Tree one = new FakeStore().load(0);
        Tree other = new FakeStore().load(0);
        one.apply(new Entry(1, 0, 1, 0, 5, new Mutation.LogMessage(1, 1, "n", "u", "t", "x")));
        other.apply(new Entry(1, 0, 2, 0, 6, new Mutation.VerificationAsked()));
        assertNotEquals(one.checksum(), other.checksum());

        // when
        one.apply(new Entry(2, 0, 0, 0, 7, new Mutation.TermOpened()));
        other.apply(new Entry(2, 0, 0, 0, 8, new Mutation.TermOpened()));

        // then
        assertEquals(one.checksum(), other.checksum());
    }

    @Test
    void shouldGiveEveryRunTheSameDigestAndChecksum() {
        // given
        List<Entry> entries = new ArrayList<>();
        Random random = new Random(42);
        Tree first = new FakeStore().load(0);
        for (int i = 1; i <= 2000; i++) {
            Mutation mutation = new RandomMutations(random, first).next();
            Entry entry = new Entry(i, 1, random.nextInt(3), random.nextInt(2000), i, mutation);
            entries.add(entry);
            first.apply(entry);
        }

        // when
        Tree second = new FakeStore().load(1 << 20);
        entries.forEach(second::apply);

        // then
        assertArrayEquals(WholeDigest.of(first), WholeDigest.of(second));
        assertEquals(first.checksum(), second.checksum());
    }

    @Test
    void shouldHaveAnotherChecksumWhenAnyEntryDiffers() {
        // given
        TreeDriver other = new TreeDriver();
        t.write("f", "same");
        other.write("f", "same");
        assertEquals(t.tree.checksum(), other.tree.checksum());

        // when
        t.write("f", "x");
        other.write("f", "y");

        // then
        assertNotEquals(t.tree.checksum(), other.tree.checksum());
    }

    @Test
    void shouldHaveNoChecksumToCompareAfterARemovedContent() {
        // given
        t.write("f", "\32".repeat(6)); // as in place of a removed content

        // when
        t.write("f", "public");

        // then
        assertEquals(Tree.UNKNOWN_CHECKSUM, t.tree.checksum());
    }

    @Test
    void shouldNotTakeTheLastCharacterOfAFileOfDosForARemovedContent() {
        t.write("f", "\32");

        assertNotEquals(Tree.UNKNOWN_CHECKSUM, t.tree.checksum());
    }

    @Test
    void shouldRefuseAnEntryThatWasAppliedBefore() {
        // given
        t.mkdir("d");
        Mutation mutation = new Mutation.Create(Location.of("d/f"));
        Entry stale = new Entry(t.tree.appliedIndex(), 0, 0, 0, 0, mutation);

        // when, then
        assertThrows(IllegalStateException.class, () -> t.tree.apply(stale));
        assertNull(t.tree.find("d/f"));
    }

    @Test
    void shouldRefuseAnEntryAfterAGap() {
        // given
        t.mkdir("d");
        Mutation mutation = new Mutation.Create(Location.of("d/f"));
        Entry early = new Entry(t.tree.appliedIndex() + 2, 0, 0, 0, 0, mutation);

        // when, then
        assertThrows(IllegalStateException.class, () -> t.tree.apply(early));
        assertNull(t.tree.find("d/f"));
    }

    @Test
    void shouldListEachEntryOfALargeDirectoryOnce() {
        // given
        t.mkdir("d");
        for (int i = 0; i < 20_000; i++) {
            t.create("d/f" + i);
        }
        long inode = t.tree.find("d").inode();

        // when
        List<Attributes> listed = t.tree.list(inode);

        // then
        assertEquals(20_000, listed.stream().map(Attributes::name).distinct().count());
        assertEquals(20_000, listed.size());
        assertEquals(List.of(), t.tree.list(999_999));
        assertEquals(List.of(), t.tree.list(listed.get(0).inode()));
    }

    @Test
    void shouldDistinguishAMissingPathFromOneBelowAFile() {
        // given
        t.write("f", "x");

        // when, then
        assertEquals(Refusal.NOT_FOUND, t.tree.whyAbsent(Location.of("no")));
        assertEquals(Refusal.NOT_A_DIRECTORY, t.tree.whyAbsent(Location.of("f/x")));
        assertEquals("f", t.tree.find(Location.of("f")).name());
        assertNull(t.tree.content(0));
        assertNull(t.tree.content(12345));
    }

    @Test
    void shouldListItsEntriesAndReadAFileThatIsOnlyInTheDatabase() {
        // given
        TreeDriver written = new TreeDriver();
        written.mkdirs("d");
        written.write("d/a", "text");
        written.flush();

        // when
        Tree loaded = written.store.load(Tree.CACHE_BYTES_DEFAULT);

        // then
        assertEquals(List.of("d", "a"), loaded.entries().stream().map(Attributes::name).toList());
        long file = loaded.find("d/a").inode();
        assertTrue(loaded.isEvicted(file));
        assertFalse(loaded.isEvicted(loaded.find("d").inode()));
        assertEquals(4, loaded.content(Location.of("d/a")).size());
        assertFalse(loaded.isEvicted(file));
        assertNull(loaded.content(Location.of("d/missing")));
    }

    @Test
    void shouldStaySealedUntilTheSealItselfIsDeletedHoweverItIsAddressed() {
        // given
        t.mkdirs("priv/jpmxcfs");
        t.create("priv/other");
        t.create(Tree.SEAL);
        long priv = t.tree.find("priv").inode();
        Location seal = new Location(priv, Tree.SEAL.substring("priv/".length()));

        // when, then
        assertEquals(Refusal.BUSY, t.refusal(new Mutation.Delete(new Location(priv, "other"))));
        assertEquals(Refusal.BUSY, t.refusal(new Mutation.Delete(Location.of(999))));
        assertNull(t.refusal(new Mutation.Delete(seal)));
        assertFalse(t.tree.isSealed());
    }

    @Test
    void shouldShowAndStoreTheEffectOfSkippedEntries() {
        // given
        t.mkdirs("priv/lock/released");
        t.write("priv/lock/released/owner", "node1");
        t.flush();
        t.read("priv/lock/released/owner");
        List<Attributes> removed =
                List.of(t.tree.find("priv/lock/released"), t.tree.find("priv/lock/released/owner"));
        long locks = t.tree.find("priv/lock").inode();
        Transfer taken = new Transfer.Row(40, locks, 40, 2, 2000, true, "taken", new byte[0]);

        // when
        t.tree.skipTo(50, Attributes.ofRoot(40, 2, 2000), removed, List.of(taken));
        t.flush();

        // then
        for (Tree tree : List.of(t.tree, t.store.load(0))) {
            assertEquals(
                    List.of("priv", "lock", "taken"),
                    tree.entries().stream().map(Attributes::name).toList());
            assertEquals(1, tree.locks().size());
            assertEquals(40, tree.version());
            assertEquals(50, tree.appliedIndex());
        }
        assertEquals(0, t.tree.cachedBytes());
    }

    @Test
    void shouldNeverSkipBackwards() {
        t.write("f", "x");
        long index = t.tree.appliedIndex();

        t.tree.skipTo(index, t.tree.root(), List.of(), List.of());
        assertThrows(
                IllegalStateException.class,
                () -> t.tree.skipTo(index - 1, t.tree.root(), List.of(), List.of()));

        assertEquals(index, t.tree.appliedIndex());
    }
}
