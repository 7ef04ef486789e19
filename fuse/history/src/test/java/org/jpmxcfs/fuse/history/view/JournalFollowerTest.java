package org.jpmxcfs.fuse.history.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFollowerTest {
    @TempDir Path dataDir;
    @AutoClose private StoredNode node;
    private JournalFollower copy;
    private long uncommitted; // entries at the end of the journal

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(dataDir);
        copy = new JournalFollower(node.data(), () -> node.lastIndex() - uncommitted);
        node.write("a", "first");
    }

    @Test
    void shouldFollowCommittedEntriesIntoNewSegments() throws IOException {
        Tree loaded = copy.caughtUp();
        node.journal.endSegment();
        node.write("a", "second");
        long committed = node.lastIndex();
        node.write("a", "third!");
        uncommitted = node.lastIndex() - committed;

        assertEquals("second", text("a"));
        uncommitted = 0;
        assertEquals("third!", text("a"));
        assertSame(loaded, copy.caughtUp());
    }

    @Test
    void shouldLoadAgainAfterRetention() throws IOException {
        Tree loaded = copy.caughtUp();
        node.write("b", "in the base");
        long base = node.lastIndex();
        node.journal.endSegment();
        node.write("a", "second");
        Path file = node.data().base();
        DatabaseRebuild.run(
                file, file, node.journal, node.journal.id(), base, ProgressListener.NONE);
        node.journal.dropBefore(base + 1);

        assertEquals("second", text("a"));
        assertEquals("in the base", text("b"));
        assertNotSame(loaded, copy.caughtUp());
    }

    private String text(String path) throws IOException {
        return Names.ofBytes(copy.files().read(path).orElseThrow());
    }
}
