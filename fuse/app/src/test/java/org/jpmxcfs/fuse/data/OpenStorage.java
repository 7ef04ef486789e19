package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.retention.JournalPeers;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.MemberMarks;

/**
 * Journal and database of a node of any role, opened as a start does.
 *
 * @param marks present on a Raft member
 */
record OpenStorage(DataDirectory data, Recovery.Opened opened, Optional<MarkFile> marks)
        implements Closeable {
    /** Small segments, and no flush unless a test asks for it. */
    private static final StorageSettings SETTINGS =
            new StorageSettings(
                    Durability.BATCH,
                    new History(Duration.ofDays(1), 1 << 20),
                    Duration.ofSeconds(5),
                    Duration.ofDays(1),
                    WriteMethod.AUTO);

    static OpenStorage of(DataDirectory data, InstantSource clock, Consumer<String> notices)
            throws IOException {
        Optional<MarkFile> marks =
                NodeState.isMember(data)
                        ? Optional.of(MarkFile.open(data.mark()))
                        : Optional.empty();
        OpenStorage node =
                new OpenStorage(
                        data,
                        new Recovery(
                                        data,
                                        SETTINGS,
                                        BootId.read(),
                                        clock,
                                        notices,
                                        ProgressListener.NONE)
                                .open(marks),
                        marks);
        try {
            if (marks.isPresent()) {
                node.readAsRaftDoes(marks.get());
            }
            return node;
        } catch (IOException e) {
            node.close();
            throw e;
        }
    }

    private void readAsRaftDoes(MarkFile mark) throws IOException {
        long outlined = mark.outlinedIndex() <= journal().lastIndex() ? mark.outlinedIndex() : 0;
        long first = Math.max(Math.max(mark.mark().index() + 1, outlined), journal().firstIndex());
        try (JournalReader reader = journal().reader(first)) {
            for (long index = first; index <= journal().lastIndex(); index++) {
                assertEquals(index, reader.next().index());
            }
        }
    }

    ChronicleJournal journal() {
        return opened.journal();
    }

    Materializer materializer() {
        return opened.materializer();
    }

    Tree tree() {
        return materializer().tree();
    }

    /** Its retention on a simulated clock, as if it had always run. Its thread is not started. */
    Retention retention(History limits, Archive archive, InstantSource clock, JournalPeers peers) {
        AtomicReference<InstantSource> time =
                new AtomicReference<>(InstantSource.fixed(Instant.EPOCH));
        Retention retention =
                new Retention(
                        limits,
                        journal(),
                        materializer(),
                        archive,
                        data,
                        () -> time.get().instant(),
                        () -> TimeUnit.MILLISECONDS.toNanos(time.get().millis()),
                        peers);
        time.set(clock);
        return retention;
    }

    /** Other members that need no entry, so that the mark moves at once. */
    JournalPeers peers() {
        return new JournalPeers(this::releaseBefore, index -> releaseBefore(index + 1) > 0);
    }

    private long releaseBefore(long index) {
        marks.filter(file -> file.mark().index() < index - 1)
                .ifPresent(file -> MemberMarks.releaseBefore(file, index));
        return index;
    }

    /** Lets a member apply the end of its journal, as when a leader has confirmed it. */
    void catchUp() throws IOException {
        if (marks.isPresent() && tree().appliedIndex() < journal().lastIndex()) {
            try (JournalReader reader = journal().reader(tree().appliedIndex() + 1)) {
                while (tree().appliedIndex() < journal().lastIndex()) {
                    materializer().apply(reader.next());
                }
            }
        }
        saveCommitted();
    }

    void saveCommitted() throws IOException {
        if (marks.isPresent() && journal().committedIndex() < tree().appliedIndex()) {
            journal().saveCommitted(tree().appliedIndex());
        }
    }

    @Override
    public void close() throws IOException {
        Closeable afterwards = opened.afterwards();
        try (afterwards) {
            opened.close();
        }
    }
}
