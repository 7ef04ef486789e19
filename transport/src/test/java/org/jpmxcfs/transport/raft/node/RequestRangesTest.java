package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The clock stands still in these tests, so it separates no ranges. */
class RequestRangesTest {
    @TempDir private Path directory;
    private Path mark;
    private Path note;
    private long usedUpTo;

    @BeforeEach
    void startOnce() throws IOException {
        mark = directory.resolve("mark.json");
        note = directory.resolve("note");
        MarkFile.join(mark);
        assertStartsAboveAllUsed();
    }

    @Test
    void shouldRestartWithoutWritingToTheDisk() throws IOException {
        String reserved = Files.readString(mark);

        assertStartsAboveAllUsed();
        assertStartsAboveAllUsed();

        assertEquals(reserved, Files.readString(mark));
    }

    @Test
    void shouldUseNoNumberAgainAfterAPowerCut() throws IOException {
        assertStartsAboveAllUsed();

        Files.delete(note);

        assertStartsAboveAllUsed();
    }

    @Test
    void shouldUseNoNumberAgainAfterAReleaseThatKeepsNoNote() throws IOException {
        usedUpTo = MarkFile.open(mark).reserveRequestIds(1) + RequestRanges.START_COUNT;

        assertStartsAboveAllUsed();
    }

    @Test
    void shouldUseNoNumberAgainIfTheNoteCannotBeWritten() throws IOException {
        Files.createDirectory(directory.resolve("note.new"));

        assertStartsAboveAllUsed();
        assertStartsAboveAllUsed();
    }

    @Test
    void shouldReserveAgainWhenAllIsTaken() throws IOException {
        for (long i = 0; i < RequestRanges.RESERVED_COUNT / RequestRanges.START_COUNT; i++) {
            assertStartsAboveAllUsed();
        }
    }

    private void assertStartsAboveAllUsed() throws IOException {
        long first = new RequestRanges(MarkFile.open(mark), note).take(1);

        assertTrue(first >= usedUpTo, first + " is below " + usedUpTo);
        usedUpTo = first + RequestRanges.START_COUNT;
        assertTrue(usedUpTo <= MarkFile.open(mark).nextRequestId(), "the range is not reserved");
    }
}
