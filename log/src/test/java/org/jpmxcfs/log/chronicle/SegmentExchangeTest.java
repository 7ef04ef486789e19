package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentExchangeTest {
    @TempDir private Path temp;

    /** A crash at that moment would otherwise cost the segment's intact entries too. */
    @Test
    void shouldKeepADamagedSegmentInPlaceUntilTheRebuiltOneReplacesIt() throws IOException {
        Path damaged = Files.writeString(JournalDirectory.fileOf(temp, 1), "some intact entries");
        Path missing = temp.resolve("rebuilt");

        assertThrows(IOException.class, () -> Repair.exchange(damaged, missing, Instant.EPOCH));

        assertEquals("some intact entries", Files.readString(damaged));
    }
}
