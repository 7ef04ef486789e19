package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.transport.raft.wire.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest {
    private static final byte[] SENT = {1, 2, 3};

    @Test
    void shouldRefuseASnapshotWithAnotherChecksumAndTakeTheNext(@TempDir Path directory)
            throws IOException {
        SnapshotFiles files = new SnapshotFiles(directory);

        files.store(arrivingAs(new byte[] {1, 2, 4}));
        assertThrows(IOException.class, files::complete);

        files.store(arrivingAs(SENT));
        assertArrayEquals(SENT, Files.readAllBytes(files.complete()));
        files.clear();
    }

    private static Message.SnapshotChunk arrivingAs(byte[] bytes) {
        SnapshotMetadata mark = new SnapshotMetadata(1, 1, List.of());
        return new Message.SnapshotChunk(1, mark, SENT.length, Sha256.of(SENT), 0, bytes);
    }
}
