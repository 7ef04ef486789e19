package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.Sha256;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferTest {
    private static final Transfer.Begun BEGUN =
            new Transfer.Begun(Transfer.Source.NODE, 2, 99, "joined");

    private final TreeDriver t = new TreeDriver();
    private final TreeDriver other = new TreeDriver();

    @Test
    void shouldShowNothingBeforeTheCommitAndAllOfItAfter() {
        // given
        t.write("a", "ours");
        t.write("gone", "ours");
        other.write("a", "theirs, longer");
        other.mkdirs("d");
        other.write("d/b", "theirs");
        List<Transfer> parts = parts();
        byte[] before = TreeDigest.of(t.tree);

        // when
        parts.subList(0, parts.size() - 1).forEach(part -> assertTrue(t.apply(part).isDone()));

        // then
        assertArrayEquals(before, TreeDigest.of(t.tree));
        assertEquals("ours", t.read("a"));
        assertNotNull(t.tree.openTransfer());

        // when
        assertTrue(t.apply(parts.get(parts.size() - 1)).isDone());

        // then
        assertArrayEquals(TreeDigest.of(other.tree), TreeDigest.of(t.tree));
        assertEquals("theirs, longer", t.read("a"));
        assertEquals("theirs", t.read("d/b"));
        assertNull(t.tree.find("gone"));
        assertNull(t.tree.openTransfer());
        assertEquals(other.tree.totalBytes(), t.tree.totalBytes());
        assertEquals(other.tree.nodeCount(), t.tree.nodeCount());
    }

    @Test
    void shouldChangeGuestsLocksAndWatchedFilesWithTheTree() {
        // given
        t.mkdirs("nodes/n1/qemu-server", "nodes/n2/qemu-server", "priv/lock/a");
        t.write("nodes/n1/qemu-server/100.conf", "x");
        other.mkdirs("nodes/n1/qemu-server", "nodes/n2/qemu-server", "priv/lock/b");
        other.write("nodes/n2/qemu-server/100.conf", "x");
        other.write("nodes/n2/qemu-server/101.conf", "x");
        long guests = t.tree.guests().version();
        long storage = t.tree.watchedFiles().counts().get("storage.cfg");
        byte[] lock = LockTable.checksum(other.tree.find("priv/lock/b"));

        // when
        take();

        // then
        assertEquals("n2", t.tree.guests().get(100).node());
        assertEquals(2, t.tree.guests().list().size());
        assertTrue(t.tree.guests().version() > guests);
        assertEquals(storage + 1, t.tree.watchedFiles().counts().get("storage.cfg"));
        assertEquals(1, t.locks.size());
        assertEquals(Refusal.EXISTS, t.create("nodes/n1/qemu-server/101.conf"));
        t.nanos.addAndGet(LockTable.LIFETIME_NANOS + 1);
        assertArrayEquals(lock, t.locks.expired(t.tree.find("priv/lock/b")).orElseThrow());
    }

    @Test
    void shouldKeepTheAgeOfUnchangedLocksOnly() {
        // given
        t.mkdirs("priv/lock/same", "priv/lock/renewed");
        other.mkdirs("priv/lock/same", "priv/lock/renewed");
        Attributes renewed = other.tree.find("priv/lock/renewed");
        other.apply(new Mutation.SetMtime(Location.of(renewed.inode()), renewed.mtime() + 1));
        t.nanos.addAndGet(LockTable.LIFETIME_NANOS);

        // when
        take();
        t.nanos.incrementAndGet();

        // then
        assertTrue(t.locks.expired(t.tree.find("priv/lock/same")).isPresent());
        assertTrue(t.locks.expired(t.tree.find("priv/lock/renewed")).isEmpty());
    }

    @Test
    void shouldForgetLocksAndGuestsThatTheOtherTreeLacks() {
        t.mkdirs("priv/lock/a", "nodes/n1/lxc");
        t.create("nodes/n1/lxc/100.conf");
        long guests = t.tree.guests().version();

        take();

        assertEquals(0, t.locks.size());
        assertEquals(List.of(), t.tree.guests().list());
        assertEquals(guests + 1, t.tree.guests().version());
    }

    @Test
    void shouldNotifyListenersOnceOfTheReplacement() {
        // given
        other.write("a", "theirs");
        List<Transfer> parts = parts();
        List<String> seen = new ArrayList<>();
        t.tree.listeners()
                .add(
                        new TreeListenerTest.Mirror() {
                            @Override
                            public void replaced() {
                                seen.add(t.read("a"));
                            }
                        });

        // when
        applyAll(parts);

        // then
        assertEquals(List.of("theirs"), seen);
    }

    @Test
    void shouldRefuseACommitWithAnotherDigest() {
        // given
        t.write("a", "ours");
        other.write("b", "theirs");
        List<Transfer> parts = parts();
        parts.remove(parts.size() - 2);
        byte[] before = TreeDigest.of(t.tree);

        // when
        Outcome outcome = applyAll(parts);

        // then
        assertEquals(Refusal.INVALID, outcome.refusal());
        assertArrayEquals(before, TreeDigest.of(t.tree));
        assertNull(t.write("a", "still writable"));
    }

    @Test
    void shouldRefuseRowsThatDoNotFormATree() {
        // given
        t.mkdirs("d/e");
        long d = t.tree.find("d").inode();
        long e = t.tree.find("d/e").inode();
        byte[] digest = Sha256.of(TreeDigest.of(t.tree));
        List<List<Transfer>> broken =
                List.of(
                        List.of(directory(d, e, "d")),
                        List.of(directory(90, 80, "orphan")),
                        List.of(directory(90, 0, "d")),
                        List.of(directory(90, 0, "a/b")),
                        List.of(new Transfer.Dropped(new long[] {d})));

        for (List<Transfer> rows : broken) {
            // when
            t.apply(BEGUN);
            rows.forEach(t::apply);
            Outcome outcome = t.apply(new Transfer.Committed(digest));

            // then
            assertEquals(Refusal.INVALID, outcome.refusal(), rows.toString());
            assertArrayEquals(digest, Sha256.of(TreeDigest.of(t.tree)));
        }
    }

    @Test
    void shouldCheckDirectoriesThatAreNestedDeeperThanAStack() {
        // given
        t.apply(BEGUN);
        for (long inode = 100; inode < 20_000; inode++) {
            t.apply(directory(inode, inode == 100 ? 0 : inode - 1, "d"));
        }

        // when
        Outcome outcome = t.apply(new Transfer.Committed(Sha256.of(new byte[0])));

        // then
        assertEquals(Refusal.INVALID, outcome.refusal());
    }

    @Test
    void shouldDiscardATransferThatIsInterrupted() {
        // given
        other.write("b", "theirs");
        List<Transfer> parts = parts();
        parts.subList(0, parts.size() - 1).forEach(t::apply);

        // when
        t.apply(new Mutation.LogMessage(6, 1, "n", "u", "t", "text"));

        // then
        assertEquals(Refusal.INVALID, t.apply(parts.get(parts.size() - 1)).refusal());
        assertEquals(Refusal.INVALID, t.apply(parts.get(1)).refusal());
        assertNull(t.tree.find("b"));
    }

    @Test
    void shouldStoreNothingOfATransferBeforeItsCommit() {
        // given
        t.write("a", "ours");
        long index = t.tree.appliedIndex();
        long checksum = t.tree.checksum();
        other.write("b", "theirs");
        List<Transfer> parts = parts();
        parts.subList(0, parts.size() - 1).forEach(t::apply);

        // when
        Changes changes = t.flush();

        // then: a journal is replayed from the beginning of the transfer
        assertEquals(index, changes.appliedIndex());
        assertEquals(checksum, changes.checksum());
        Tree loaded = t.store.load(0);
        long next = loaded.appliedIndex();
        for (Transfer part : parts) {
            assertTrue(loaded.apply(new Entry(++next, 0, 1, 0, 0, part)).isDone());
        }
        assertArrayEquals(TreeDigest.of(other.tree), TreeDigest.of(loaded));
    }

    @Test
    @Tag("slow")
    void shouldServeAndStoreTheSameWhateverWasPending() {
        long seed = TestSeed.get();
        for (int round = 0; round < 60; round++) {
            // given: two trees of the same beginnings, parts of them stored, a store that may fail
            Random random = new Random(seed + round);
            TreeDriver ours = new TreeDriver(new TreeLoader(), 2000);
            TreeDriver theirs = new TreeDriver();
            grow(ours, new Random(seed), 150, random);
            grow(theirs, new Random(seed), 150, random);
            grow(ours, random, random.nextInt(300), random);
            grow(theirs, random, random.nextInt(300), random);
            Changes underWay = ours.tree.drainChanges();

            // when
            TreeDifference.of(ours.tree, theirs.tree)
                    .forEachPart(BEGUN, part -> assertTrue(ours.apply(part).isDone()));
            ours.store.store(underWay);
            ours.tree.flushed(underWay);

            // then
            String message = "seed " + seed + " round " + round;
            byte[] expected = TreeDigest.of(theirs.tree);
            assertArrayEquals(expected, TreeDigest.of(ours.tree), message);
            assertArrayEquals(WholeDigest.of(theirs.tree), WholeDigest.of(ours.tree), message);
            assertTrue(TreeDifference.of(ours.tree, theirs.tree).isEmpty());
            assertEquals(guests(theirs), guests(ours), message);
            ours.flush();
            assertArrayEquals(expected, TreeDigest.of(ours.store.load(0)), message);

            // when: it goes on from there, both alike
            grow(ours, new Random(round), 200, new Random(round));
            grow(theirs, new Random(round), 200, new Random(round));

            // then
            assertArrayEquals(WholeDigest.of(theirs.tree), WholeDigest.of(ours.tree), message);
            ours.flush();
            assertArrayEquals(
                    WholeDigest.of(theirs.tree), WholeDigest.of(ours.store.load(0)), message);
            assertEquals(0, ours.tree.pendingBytes(), message);
        }
    }

    @Test
    void shouldKeepTheOldContentForAReaderOfAReplacedFile() {
        // given
        t.write("a", "ours");
        Content content = t.tree.content(t.tree.find("a").inode());
        other.write("a", "theirs");

        // when
        take();

        // then
        assertEquals("ours", new String(content.toBytes(), StandardCharsets.US_ASCII));
        assertEquals("theirs", t.read("a"));
    }

    @Test
    void shouldReleaseTheCachedContentOfAReplacedFile() {
        // given
        t.write("a", "ours");
        t.flush();
        t.read("a");
        assertTrue(t.tree.cachedBytes() > 0);
        other.write("a", "theirs");

        // when
        take();

        // then
        assertEquals(0, t.tree.cachedBytes());
    }

    @Test
    void shouldKeepOfEachInodeOnlyTheLastPartAndTheCommonVersion() {
        applyAll(
                List.of(
                        BEGUN,
                        new Transfer.CommonVersion(7),
                        directory(1, 0, "a"),
                        new Transfer.Dropped(new long[] {1, 2}),
                        directory(2, 0, "b")));

        OpenTransfer open = t.tree.openTransfer();
        assertEquals(BEGUN, open.begun());
        assertEquals(7, open.partedVersion());
        assertEquals(Set.of(1L), open.dropped());
        assertEquals(Set.of(2L), open.rows().keySet());
    }

    @Test
    void shouldBeSealedByATreeThatIsSealed() {
        other.mkdirs(TreePaths.OWN);
        other.write(Tree.SEAL, "");
        assertFalse(t.tree.isSealed());

        take();

        assertTrue(t.tree.isSealed());
        assertEquals(Refusal.BUSY, t.create("a"));
    }

    @Test
    void shouldStillStoreThePendingChangesThatATransferKeeps() {
        for (TreeDriver each : List.of(t, other)) {
            each.mkdir("d");
            each.write("d/kept", "pending");
            each.write("replaced", "pending");
        }
        other.write("replaced", "another");

        take();

        assertEquals(other.tree.pendingBytes(), t.tree.pendingBytes());
        assertEquals(3, t.flush().rows().size());
        assertArrayEquals(WholeDigest.of(other.tree), WholeDigest.of(t.store.load(0)));
    }

    @Test
    void shouldDeleteOnlyTheStoredRowOfTwoFilesThatWereReplacedAndThenRemoved() {
        t.write("stored", "ours");
        long stored = t.flush().rows().get(0).attributes().inode();
        t.write("pending", "ours");
        other.write("stored", "theirs");
        other.write("pending", "theirs");
        take();

        t.delete("stored");
        t.delete("pending");

        assertEquals(List.of(stored), t.flush().deleted());
    }

    @Test
    void shouldTakeNeitherACycleNorAnIllegalNameForATreeWhateverItsDigest() {
        assertTrue(isTree(directory(5, 0, "n".repeat(Limits.NAME_BYTES_MAX))));
        assertFalse(isTree(directory(5, 0, "/a")));
        assertFalse(isTree(directory(5, 0, "\0a")));
        assertFalse(isTree(directory(5, 6, "a"), directory(6, 5, "b")));
    }

    @Test
    void shouldCountWhatDiffersWithoutTheRoot() {
        for (TreeDriver each : List.of(t, other)) {
            List.of("same", "changed", "a", "b", "c").forEach(each::create);
        }
        other.write("changed", "x");
        List.of("a", "b", "c").forEach(other::delete);
        List.of("d", "e", "f", "g").forEach(other::create);

        TreeDifference difference = TreeDifference.of(t.tree, other.tree);

        assertEquals(1, difference.changedCount());
        assertEquals(4, difference.addedCount());
        assertEquals(3, difference.removedCount());
        assertEquals(0, TreeDifference.of(t.tree, t.tree).changedCount());
    }

    @Test
    void shouldDeleteAStoredFileWhoseRowWasRemovedFromTheOtherDatabase() {
        // given trees that differ in nothing else, not even in their versions
        t.write("gone", "ours");
        Attributes root = t.flush().root();
        TreeLoader edited = new TreeLoader().root(root.version(), root.writer(), root.mtime());
        TreeDifference difference = TreeDifference.of(t.tree, new TreeDriver(edited, 0).tree);
        assertFalse(difference.isEmpty());

        // when
        difference.forEachPart(BEGUN, t::apply);
        t.flush();

        // then
        assertNull(t.store.load(0).find("gone"));
    }

    /** Otherwise a program that has such a file open would read or write another one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportEachFileWhoseInodeLosesItsName(boolean isSnapshot) {
        // given
        for (TreeDriver each : List.of(t, other)) {
            each.mkdirs("d", "deleted-directory");
            for (String name : List.of("same", "edited", "renamed", "moved", "deleted")) {
                each.write(name, name);
            }
        }
        t.write("retyped", "retyped");
        t.flush();
        other.mkdir("retyped");
        other.write("edited", "theirs");
        other.rename("renamed", "new-name");
        other.rename("moved", "d/moved");
        other.delete("deleted");
        other.delete("deleted-directory");
        List<String> lastContents = new ArrayList<>();
        t.tree.listeners()
                .add(
                        new TreeListener() {
                            @Override
                            public void displaced(Attributes file, Supplier<Content> content) {
                                lastContents.add(Names.ofBytes(content.get().toBytes()));
                            }
                        });

        // when
        if (isSnapshot) {
            t.tree.reportDisplacedBy(other.tree);
        } else {
            take();
        }

        // then
        assertEquals(
                List.of("deleted", "moved", "renamed", "retyped"),
                lastContents.stream().sorted().toList());
    }

    @Test
    void shouldFinishATransferThatBeganAmongSkippedEntries() {
        // given
        other.write("a", "theirs");
        List<Transfer> parts = parts();
        Transfer commit = parts.remove(parts.size() - 1);
        t.tree.skipTo(50, t.tree.root(), List.of(), parts);
        assertNull(t.read("a"));

        // when
        t.tree.apply(new Entry(51, 0, 1, 0, 0, commit));

        // then
        assertEquals("theirs", t.read("a"));
    }

    @Test
    void shouldBeUnsealedByATreeOfTheSameVersionWithoutTheSeal() {
        t.mkdirs(TreePaths.OWN);
        t.create(Tree.SEAL);
        other.mkdirs(TreePaths.OWN);
        other.create("a");

        take();

        assertNull(t.write("a", "writable"));
    }

    private boolean isTree(Transfer.Row... rows) {
        OpenTransfer transfer = new OpenTransfer(BEGUN);
        List.of(rows).forEach(transfer::put);
        return new TransferredTree(t.tree.nodes(), transfer).isTree;
    }

    private static void grow(TreeDriver driver, Random choice, int count, Random flushing) {
        RandomMutations mutations = new RandomMutations(choice, driver.tree);
        for (int i = 0; i < count; i++) {
            driver.apply(mutations.next());
            if (flushing.nextInt(40) == 0) {
                driver.flush();
            }
        }
    }

    private static List<String> guests(TreeDriver driver) {
        return driver.tree.guests().list().stream()
                .map(g -> g.id() + g.node() + g.type() + g.inode())
                .toList();
    }

    private static Transfer.Row directory(long inode, long parent, String name) {
        return new Transfer.Row(inode, parent, 90, 1, 1, true, name, new byte[0]);
    }

    private List<Transfer> parts() {
        List<Transfer> parts = new ArrayList<>();
        TreeDifference difference = TreeDifference.of(t.tree, other.tree);
        assertFalse(difference.isEmpty());
        difference.forEachPart(BEGUN, parts::add);
        return parts;
    }

    private void take() {
        assertTrue(applyAll(parts()).isDone());
    }

    /** The outcome of the last one. */
    private Outcome applyAll(List<Transfer> parts) {
        Outcome outcome = null;
        for (Transfer part : parts) {
            outcome = t.apply(part);
        }
        return outcome;
    }
}
