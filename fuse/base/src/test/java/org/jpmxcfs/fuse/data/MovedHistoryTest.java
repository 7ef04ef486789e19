package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.FileTree;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MovedHistoryTest {
    @TempDir Path root;
    private DataDirectory from;

    @BeforeEach
    void makeHistory() throws Exception {
        from = new DataDirectory(root.resolve("from"));
        Files.createDirectories(from.journal());
        Files.writeString(from.journal().resolve("segment"), "x");
        Files.writeString(from.base(), "base");
        Files.writeString(from.syslogPosition(), "5");
        Files.writeString(from.dailyMail(), "{}");
    }

    @Test
    void shouldMoveTheHistoryToAnotherDisk() throws Exception {
        Path memory = Files.createTempDirectory(Path.of("/dev/shm"), "history");
        try {
            DataDirectory to = new DataDirectory(memory);
            // given what a kill has left of an earlier move
            Files.createDirectory(from.path().resolve("journal.old"));
            Files.writeString(from.path().resolve("journal.old/segment"), "w");

            MovedHistory.beside(from, to);

            assertEquals("x", Files.readString(to.journal().resolve("segment")));
            assertEquals("base", Files.readString(to.base()));
            assertEquals("5", Files.readString(to.syslogPosition())); // nothing is reported twice
            assertEquals("{}", Files.readString(to.dailyMail()));
            try (var left = Files.list(from.path())) {
                assertEquals(0, left.count());
            }
        } finally {
            FileTree.delete(memory);
        }
    }

    /** Between two disks it is copied. The older copy must not be used later. */
    @Test
    void shouldRemoveTheCopyThatAKilledMoveHasLeft() throws Exception {
        // given
        FileTree.delete(from.journal());
        JournalConfig config = JournalConfig.of(from.journal(), "boot");
        ChronicleJournal.open(config, InstantSource.system()).close();
        DataDirectory to = new DataDirectory(Files.createDirectory(root.resolve("to")));
        Files.writeString(to.base(), "newer base");
        FileTree.copy(from.journal(), to.journal());

        // when
        MovedHistory.beside(from, to);

        // then
        assertFalse(Files.exists(from.journal()));
        assertTrue(ReadOnlyJournal.isIn(to.journal()));
        assertEquals("newer base", Files.readString(to.base()));
    }

    /** Its entries count in the votes of its cluster. */
    @Test
    void shouldNeitherTakeTheJournalOfAMemberNorGiveItAnother() throws Exception {
        // given
        DataDirectory other = new DataDirectory(Files.createDirectory(root.resolve("other")));
        Files.createDirectory(other.cluster());

        // when a node has joined a cluster, and has an observer's history
        MovedHistory.beside(from, other);

        // then
        assertFalse(Files.exists(other.journal()));

        // and when pmxcfs was started in the place of a member
        FileTree.delete(other.cluster());
        Files.createDirectory(from.cluster());
        MovedHistory.beside(from, other);

        // then
        assertTrue(Files.exists(from.journal()));
    }
}
