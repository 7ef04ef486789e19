package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Journal and database of a node of any role, opened as a start does.
 *
 * @param marks present on a Raft member
 */
record OpenStorage(Recovery.Opened opened, Optional<MarkFile> marks) implements Closeable {
    /** Small segments, and no flush unless a test asks for it. */
    private static final StorageSettings SETTINGS =
            new StorageSettings(
                    Durability.BATCH,
                    new History(Duration.ofDays(1), 1 << 20),
                    Duration.ofSeconds(5),
                    Duration.ofDays(1));

    static OpenStorage of(DataDirectory data, InstantSource clock, Consumer<String> notices)
            throws IOException {
        Optional<MarkFile> marks =
                NodeState.isMember(data)
                        ? Optional.of(MarkFile.open(data.mark()))
                        : Optional.empty();
        OpenStorage node =
                new OpenStorage(
                        new Recovery(data, SETTINGS, BootId.read(), clock, notices).open(marks),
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
