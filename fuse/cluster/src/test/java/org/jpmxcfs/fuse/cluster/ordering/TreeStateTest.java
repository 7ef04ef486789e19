package org.jpmxcfs.fuse.cluster.ordering;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.MaterializerConfig;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.raft.node.ClusterConfig;
import org.jpmxcfs.transport.raft.node.ClusterListener;
import org.jpmxcfs.transport.raft.node.ClusterSequencer;
import org.jpmxcfs.transport.raft.node.Links;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.NodeEnvironment;
import org.jpmxcfs.transport.raft.node.RollbackDetector;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a leader makes of requests, and what every node makes of the result. */
class TreeStateTest {
    private static final Location LOCK = Location.of("priv/lock/a");
    private static final Mutation UNLOCK_REQUEST = new Mutation.SetMtime(LOCK, 0);

    /** The documented time, deliberately not the program's constant. */
    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(120);

    @TempDir Path directory;
    private final AtomicLong nanos = new AtomicLong();
    private final InMemoryJournal journal = new InMemoryJournal(1);
    private Materializer materializer;
    private TreeState state;

    @BeforeEach
    void takeLock() throws IOException {
        materializer =
                Materializer.open(
                        SqliteStore.open(directory.resolve("config.db")),
                        journal,
                        new UUID(1, 1),
                        0,
                        MaterializerConfig.DEFAULT,
                        nanos::get);
        state = new TreeState(materializer);
        apply(1, new Mutation.MakeDirectory(Location.of("priv")));
        apply(1, new Mutation.MakeDirectory(Location.of("priv/lock")));
        apply(1, new Mutation.MakeDirectory(LOCK));
    }

    @AfterEach
    void close() throws IOException {
        materializer.close();
    }

    @Test
    void shouldMakeAnUnlockOfARequestForALockThatHasExpired() {
        // given
        nanos.set(LIFETIME_NANOS + 1);

        // when
        Mutation decided = state.decide(UNLOCK_REQUEST);

        // then
        Mutation.Unlock unlock = assertInstanceOf(Mutation.Unlock.class, decided);
        assertEquals(LOCK, unlock.at());
        assertArrayEquals(LockTable.checksum(materializer.tree().find(LOCK)), unlock.checksum());
        assertTrue(apply(2, decided).isDone());
        assertNull(materializer.tree().find(LOCK));
    }

    @Test
    void shouldOrderByPathsHoweverTheCallerHasAddressedAFile() {
        // given
        long lock = materializer.tree().find(LOCK).inode();
        long parent = materializer.tree().find("priv/lock").inode();
        Location below = new Location(parent, "b");
        Location gone = Location.of(999);
        byte[] bytes = {1};

        // when, then
        assertEquals(
                new Mutation.Delete(LOCK), state.decide(new Mutation.Delete(Location.of(lock))));
        Location b = Location.of("priv/lock/b");
        assertEquals(new Mutation.Create(b), state.decide(new Mutation.Create(below)));
        assertEquals(
                new Mutation.MakeDirectory(b), state.decide(new Mutation.MakeDirectory(below)));
        assertEquals(
                new Mutation.Write(b, 3, bytes), state.decide(new Mutation.Write(below, 3, bytes)));
        assertEquals(new Mutation.Truncate(b, 3), state.decide(new Mutation.Truncate(below, 3)));
        assertEquals(new Mutation.SetMtime(b, 3), state.decide(new Mutation.SetMtime(below, 3)));
        assertEquals(
                new Mutation.Rename(LOCK, b),
                state.decide(new Mutation.Rename(Location.of(lock), below)));
        assertEquals(new Mutation.Delete(gone), state.decide(new Mutation.Delete(gone)));
        Mutation byPath = new Mutation.Create(b);
        assertEquals(byPath, state.decide(byPath));
    }

    @Test
    void shouldMakeAnUnlockOfARequestThatNamesTheInode() {
        // given
        nanos.set(LIFETIME_NANOS + 1);
        long lock = materializer.tree().find(LOCK).inode();

        // when
        Mutation decided = state.decide(new Mutation.SetMtime(Location.of(lock), 0));

        // then
        assertEquals(LOCK, assertInstanceOf(Mutation.Unlock.class, decided).at());
    }

    @Test
    void shouldOrderARequestForAFreshLockAsItIsAndRefuseItEverywhere() {
        // given
        nanos.set(LIFETIME_NANOS);

        // when
        Mutation decided = state.decide(UNLOCK_REQUEST);

        // then
        assertEquals(UNLOCK_REQUEST, decided);
        assertEquals(Outcome.refused(Refusal.FORBIDDEN), apply(1, decided));
        assertEquals(Outcome.refused(Refusal.FORBIDDEN), apply(2, decided));
    }

    @Test
    void shouldLetOnlyTheNodeThatHoldsALockRenewIt() {
        // given
        Mutation renewal = new Mutation.SetMtime(LOCK, 5000);

        // when, then
        assertEquals(renewal, state.decide(renewal));
        assertEquals(Outcome.refused(Refusal.FORBIDDEN), apply(2, renewal));
        nanos.set(LIFETIME_NANOS);
        assertTrue(apply(1, renewal).isDone());

        // and it holds for another 120 s
        nanos.set(2 * LIFETIME_NANOS);
        assertEquals(UNLOCK_REQUEST, state.decide(UNLOCK_REQUEST));
        nanos.set(2 * LIFETIME_NANOS + 1);
        assertInstanceOf(Mutation.Unlock.class, state.decide(UNLOCK_REQUEST));
    }

    @Test
    void shouldKeepALockWhoseRenewalANewLeaderHadNotAppliedYet() {
        // given
        nanos.set(LIFETIME_NANOS + 1);
        Mutation unlock = assertInstanceOf(Mutation.Unlock.class, state.decide(UNLOCK_REQUEST));

        // when
        assertTrue(apply(1, new Mutation.SetMtime(LOCK, 5000)).isDone());

        // then
        assertEquals(Outcome.refused(Refusal.FORBIDDEN), apply(2, unlock));
        assertEquals(1, materializer.tree().locks().size());
    }

    @Test
    void shouldLetALockExpireAlthoughALeaderWasElectedJustBefore() throws Exception {
        // given
        nanos.set(LIFETIME_NANOS);
        ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
        try (ClusterSequencer leader = electOnlyVoter(loop)) {
            assertEquals(Refusal.FORBIDDEN, leader.submit(UNLOCK_REQUEST).refusal());

            // when
            nanos.incrementAndGet();
            leader.submit(UNLOCK_REQUEST);

            // then
            assertNull(materializer.tree().find(LOCK));
        } finally {
            loop.shutdown();
        }
    }

    private ClusterSequencer electOnlyVoter(ScheduledExecutorService loop) throws IOException {
        Path mark = directory.resolve("mark.json");
        List<Member> voters = List.of(new Member(2, "node2", "127.0.0.1", 5410, true));
        MarkFile.found(mark, new SnapshotMetadata(journal.lastIndex(), 1, voters));
        journal.saveBallot(new Ballot(1, 0));
        ClusterSequencer sequencer =
                new ClusterSequencer(
                        new ClusterConfig(
                                2, directory, Durability.BATCH, TimeUnit.MINUTES.toNanos(1)),
                        journal,
                        state,
                        MarkFile.open(mark),
                        RollbackDetector.open(
                                directory.resolve("note"),
                                directory.resolve("note.stopped"),
                                directory.resolve("noted"),
                                journal,
                                false),
                        loop,
                        NodeEnvironment.ofMachine());
        sequencer.start(new NoLinks(), new ClusterListener() {});
        Until.holds("it is elected", sequencer::isQuorate);
        return sequencer;
    }

    private static final class NoLinks implements Links {
        @Override
        public void connect(List<Member> others) {}

        @Override
        public void send(int to, Message message) {}

        @Override
        public void flush() {}
    }

    @Test
    void shouldLeaveEveryOtherRequestAsItIs() {
        // given
        nanos.set(LIFETIME_NANOS + 1);

        // when, then
        for (Mutation request :
                List.of(
                        new Mutation.SetMtime(Location.of("priv/lock"), 0),
                        new Mutation.SetMtime(Location.of("nothing"), 0),
                        new Mutation.SetMtime(LOCK, 1),
                        new Mutation.Delete(LOCK))) {
            assertEquals(request, state.decide(request));
        }
    }

    @Test
    void shouldHandAStateToAnotherNode() throws IOException {
        // given
        Path copy = directory.resolve("copy");
        long index = state.copyTo(copy);
        apply(1, new Mutation.Delete(LOCK));

        // when
        state.install(copy, index);

        // then
        assertEquals(index, state.appliedIndex());
        assertEquals(1, materializer.tree().locks().size());
    }

    @Test
    void shouldKeepTheAgeOfALockThroughASnapshot() throws IOException {
        // given
        Path copy = directory.resolve("copy");
        long index = state.copyTo(copy);
        nanos.set(LIFETIME_NANOS);

        // when
        state.install(copy, index);

        // then
        assertEquals(UNLOCK_REQUEST, state.decide(UNLOCK_REQUEST));
        nanos.incrementAndGet();
        assertInstanceOf(Mutation.Unlock.class, state.decide(UNLOCK_REQUEST));
    }

    @Test
    void shouldGiveAnAppendTheSizeOfItsFileAsOffset() {
        // given
        Location file = Location.of("file");
        byte[] data = {1, 2};
        apply(1, new Mutation.Create(file));
        apply(1, new Mutation.Truncate(file, 5));

        // when
        Mutation decided = state.decide(new Mutation.Write(file, Mutation.Write.AT_END, data));

        // then
        assertEquals(new Mutation.Write(file, 5, data), decided);
    }

    private Outcome apply(int origin, Mutation mutation) {
        long index = materializer.tree().appliedIndex() + 1;
        Entry entry = new Entry(index, 1, origin, index, 1_000_000, mutation);
        journal.append(entry);
        return state.apply(entry);
    }
}
