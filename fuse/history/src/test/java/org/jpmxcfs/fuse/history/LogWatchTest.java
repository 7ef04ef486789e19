package org.jpmxcfs.fuse.history;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogWatchTest {
    @TempDir private Path directory;

    @Test
    void shouldHaveNewsUntilASearchHasReachedTheNewLine() throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            node.create("file");
            try (LogWatch watch = new LogWatch(node.data())) {
                // given
                long committed = node.lastIndex();
                watch.hasNews(); // the first reader has added its lock file to the directory
                watch.searchedUpTo(committed);
                node.submit(new Mutation.LogMessage(6, 1, "node1", "root@pam", "vzdump", "done"));
                assertTrue(watch.hasNews());

                // when a search ends before the line, as it does until that is committed
                watch.searchedUpTo(committed);

                // then
                assertTrue(watch.hasNews());
                watch.searchedUpTo(node.lastIndex());
                assertFalse(watch.hasNews());
            }
        }
    }
}
