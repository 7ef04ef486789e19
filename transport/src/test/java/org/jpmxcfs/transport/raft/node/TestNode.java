package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.Durability;

/** A member whose process can die and start again: its disk is a directory and a journal. */
final class TestNode {
    private final MemoryNetwork network;
    private final Member member;
    private final Path directory;
    private final Durability durability;
    private final InMemoryJournal stored = new InMemoryJournal();
    private FullableJournal journal;
    private volatile RecordedState state;
    private volatile ScheduledThreadPoolExecutor loop; // null while down
    private volatile ClusterSequencer sequencer;
    private List<Member> wanted = List.of();
    private long submitNanos = TimeUnit.SECONDS.toNanos(4);

    /** A node that has not started; {@code founders} is empty for one that joins. */
    TestNode(
            MemoryNetwork network,
            Member member,
            Path directory,
            List<Member> founders,
            Durability durability)
            throws IOException {
        this.network = network;
        this.member = member;
        this.directory = Files.createDirectories(directory);
        this.durability = durability;
        this.journal = new FullableJournal(stored);
        if (founders.isEmpty()) {
            MarkFile.join(markFile());
        } else {
            MarkFile.found(markFile(), new SnapshotMetadata(0, 0, founders));
        }
    }

    void submitNanos(long nanos) {
        submitNanos = nanos;
    }

    /** Starts again with callers whose deadline no test reaches, and waits for quorum. */
    void restartWithPatientCallers() throws IOException {
        kill();
        submitNanos = TimeUnit.HOURS.toNanos(1);
        start();
        TestCluster.await("quorum", sequencer::isQuorate);
    }

    int id() {
        return member.id();
    }

    Member member() {
        return member;
    }

    boolean isUp() {
        return loop != null;
    }

    FullableJournal journal() {
        return journal;
    }

    RecordedState state() {
        return state;
    }

    MarkFile marks() throws IOException {
        return MarkFile.open(markFile());
    }

    Path markFile() {
        return directory.resolve("mark.json");
    }

    Path directory() {
        return directory;
    }

    void start() throws IOException {
        state = new RecordedState(directory.resolve("state"));
        MarkFile marks = marks();
        long replayTo = marks.settle(journal, state.appliedIndex());
        replay(replayTo);
        ScheduledThreadPoolExecutor thread = network.clock().newLoop("n" + id());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        sequencer =
                new ClusterSequencer(
                        new ClusterConfig(id(), directory, durability, submitNanos),
                        journal,
                        state,
                        marks,
                        rollbackDetector(directory, journal),
                        thread,
                        new NodeEnvironment(
                                network.clock()::nanos,
                                System::currentTimeMillis,
                                network.random()));
        sequencer.start(network.attach(id(), sequencer, thread), new ClusterListener() {});
        loop = thread;
        if (!wanted.isEmpty()) {
            sequencer.setWantedMembers(wanted);
        }
    }

    static RollbackDetector rollbackDetector(Path home, Journal journal) throws IOException {
        return RollbackDetector.open(
                home.resolve("note"),
                home.resolve("note.stopped"),
                home.resolve("noted"),
                journal,
                false);
    }

    private void replay(long toIndex) throws IOException {
        if (toIndex > state.appliedIndex()) {
            try (JournalReader reader = journal.reader(state.appliedIndex() + 1)) {
                while (state.appliedIndex() < toIndex) {
                    Entry entry = reader.next();
                    state.apply(entry);
                }
            }
        }
    }

    /** The process dies: what is in memory is gone, the disk stays. */
    void kill() {
        network.detach(id());
        loop.shutdown(); // without an interrupt, which would close files
        try {
            if (!loop.awaitTermination(10, TimeUnit.MINUTES)) {
                throw new AssertionError("the loop of node " + id() + " does not end");
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        sequencer.halt(); // ends the threads that write
        loop = null;
    }

    /** The machine of a node that is down loses power: so does its journal what was not synced. */
    void losePower() {
        stored.losePower();
    }

    /** An orderly stop. */
    void stop() {
        sequencer.transferLeadership();
        sequencer.close();
        kill();
    }

    void want(List<Member> members) {
        wanted = members;
        if (isUp()) {
            sequencer.setWantedMembers(members);
        }
    }

    Outcome submit(String name) {
        return sequencer.submit(TestCluster.create(name));
    }

    ClusterSequencer sequencer() {
        return sequencer;
    }

    ClusterStatus status() {
        return sequencer.status();
    }
}
