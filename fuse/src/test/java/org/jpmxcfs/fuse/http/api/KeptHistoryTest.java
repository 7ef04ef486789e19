package org.jpmxcfs.fuse.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.Moment;
import org.jpmxcfs.fuse.history.PastState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeptHistoryTest {
    @TempDir Path dataDir;

    @Test
    void shouldNotMakeOtherThreadsWaitForALongRequest() throws IOException {
        try (StoredNode node = StoredNode.open(dataDir);
                KeptHistory history = new KeptHistory(node.data(), node::lastIndex)) {
            node.makeDirectory("a");
            long last = node.lastIndex();

            long found = history.query(past -> askInAnotherThread(history, last));

            assertEquals(last, found);
        }
    }

    private static long askInAnotherThread(KeptHistory history, long index) {
        return assertTimeoutPreemptively(
                Duration.ofSeconds(30),
                () -> {
                    history.releaseIfIdle();
                    history.releaseIfIdle();
                    return history.queryAt(Moment.after(index), PastState::index);
                });
    }
}
