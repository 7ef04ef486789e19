package org.jpmxcfs.fuse.files;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SequencedFilesTest {
    @TempDir Path dir;
    private StoppedNode node;
    private Leaderless order;
    private boolean hasLeader;

    @BeforeEach
    void open() throws Exception {
        node = StoppedNode.open(new DataDirectory(dir), System.err::println);
        order = new Leaderless(node.sequencer(), change -> hasLeader);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldWaitForTheNextLeaderWhereToldTo() throws Exception {
        // given
        SequencedFiles files = new SequencedFiles(node::tree, order);
        byte[] content = {1, 2};

        // when
        assertThrows(UserException.class, () -> files.replace("file", content));
        files.patiently(nanos -> hasLeader = true).replace("file", content);

        // then
        assertArrayEquals(content, files.read("file").orElseThrow());
    }

    @Test
    void shouldWaitOnceWhereNoLeaderComes() {
        // given
        int[] pauses = new int[1];
        SequencedFiles files =
                new SequencedFiles(node::tree, order).patiently(nanos -> pauses[0]++);

        // when
        assertThrows(UserException.class, () -> files.makeDirectory("one"));
        int first = pauses[0];
        assertThrows(UserException.class, () -> files.makeDirectory("other"));

        // then
        assertEquals(100, first);
        assertEquals(first, pauses[0]);
    }

    @Test
    void shouldGiveAFileOneWholeContentWhereTwoThreadsReplaceIt() throws Exception {
        // given
        SequencedFiles files = new SequencedFiles(node::tree, node.sequencer());
        List<String> contents = List.of("short", "much longer than the other one");

        // when
        List<CompletableFuture<Void>> writers =
                contents.stream()
                        .map(content -> CompletableFuture.runAsync(() -> replace(files, content)))
                        .map(writer -> writer.orTimeout(10, TimeUnit.MINUTES))
                        .toList();
        while (!writers.stream().allMatch(CompletableFuture::isDone)) {
            // then
            String present = new String(files.read("file").orElse("short".getBytes()));
            assertTrue(contents.contains(present), present);
        }
        writers.forEach(CompletableFuture::join);
        assertEquals(List.of("file"), files.list(""));
    }

    private static void replace(SequencedFiles files, String content) {
        try {
            for (int i = 0; i < 500; i++) {
                files.replace("file", content.getBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
