package org.jpmxcfs.transport.raft.node;

import static org.jpmxcfs.transport.raft.node.TestCluster.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.Durability;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose journals hold a long history, with several terms and members. */
@Tag("slow")
class LongJournalTest {
    private static final int ENTRIES = 3 * ReplicaStorage.OUTLINE_INTERVAL;
    private static final int LAST_TERM = 7;
    private static final int FEW = 100;

    @TempDir private Path directory;
    private TestCluster cluster;

    @BeforeEach
    void fill() throws IOException {
        cluster = new TestCluster(directory, 3, Durability.BATCH);
        for (TestNode node : cluster.nodes().subList(0, 2)) {
            for (int i = 1; i <= ENTRIES; i++) {
                node.journal().append(entry(i));
            }
            node.journal().saveBallot(new Ballot(LAST_TERM, 0));
            node.journal().saveCommitted(ENTRIES);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Node 3 has a vote from the middle on. */
    private static Entry entry(int index) {
        List<Member> members =
                IntStream.rangeClosed(1, 3)
                        .mapToObj(id -> TestCluster.member(id, id < 3 || index > ENTRIES / 2))
                        .toList();
        Mutation mutation =
                index == FEW || index == ENTRIES / 2 + 1
                        ? new Mutation.MembersChanged(members)
                        : new Mutation.TermOpened();
        return new Entry(index, 1 + (LAST_TERM - 1L) * index / ENTRIES, 1, 0, 0, mutation);
    }

    @Test
    void shouldReadAFewEntriesFromTheSecondStartOn() throws Exception {
        TestNode first = cluster.nodes().get(0);
        startBoth();
        assertTrue(first.journal().readCount() >= ENTRIES, "without an outline it reads all");

        long before = first.journal().readCount();
        restartBoth();

        assertReadFew(first, before);
        assertTrue(first.status().members().stream().allMatch(Member::voter));
        assertTrue(first.submit("a").isDone());
    }

    @Test
    void shouldReadAFewEntriesAfterAFullDisk() throws Exception {
        startBoth();
        TestNode leader = cluster.leader();
        long before = leader.journal().readCount();

        leader.journal().trouble(JournalException.Reason.FULL);
        leader.submit("a");
        await("it takes no part", () -> !leader.sequencer().isQuorate());
        leader.journal().trouble(null);
        await("it takes part again", () -> leader.sequencer().isQuorate());

        assertReadFew(leader, before);
    }

    @Test
    @Tag("slow")
    void shouldSendAllEntriesToANodeThatWasAway() throws Exception {
        startBoth();
        restartBoth();
        TestNode away = cluster.nodes().get(2);

        away.start();

        await("it has all entries", () -> away.state().appliedIndex() > ENTRIES);
        assertEquals(1, away.journal().firstIndex());
        assertEquals(0, away.marks().mark().index(), "it got a snapshot");
    }

    private void startBoth() throws Exception {
        for (TestNode node : cluster.nodes().subList(0, 2)) {
            node.start();
        }
        cluster.awaitQuorum();
        for (TestNode node : cluster.nodes().subList(0, 2)) {
            await("an outline", () -> hasOutline(node));
        }
    }

    private void restartBoth() throws Exception {
        for (TestNode node : cluster.nodes().subList(0, 2)) {
            node.state().flush();
            node.stop();
        }
        for (TestNode node : cluster.nodes().subList(0, 2)) {
            node.start();
        }
        cluster.awaitQuorum();
    }

    private static void assertReadFew(TestNode node, long countBefore) {
        long read = node.journal().readCount() - countBefore;
        assertTrue(read > 0 && read < FEW, "entries read: " + read);
    }

    private static boolean hasOutline(TestNode node) {
        try {
            return node.marks().outline().isPresent();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
