package org.jpmxcfs.fuse.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.util.FileTree;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How journal and archive share the limits of the history. */
@Tag("slow")
class ArchiveRetentionTest {
    private static final History LIMITS = new History(Duration.ofDays(1), 2 << 20);
    private static final String STATUS = "ha/manager_status";

    @TempDir private Path directory;
    private final Random random = new Random(1);
    private final AtomicLong passedMillis = new AtomicLong();
    private final AtomicLong aheadMillis = new AtomicLong();
    private StoredNode node;
    private Retention retention;

    @BeforeEach
    void grant() throws IOException {
        node = StoredNode.open(directory);
        retention = retention(LIMITS);
        node.makeDirectory("ha");
        node.write("user.cfg", "acl:1:/:eve@pve:Administrator:\n");
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void shouldKeepChangesWhileHaFillsTheJournal() throws IOException {
        rewrite(STATUS, 3);

        assertTrue(node.journal.firstIndex() > 4);
        assertTrue(hasGrant());
        assertWithinSize();
        assertEquals("", retention.reach().warning());
    }

    @Test
    @LongTest(Subject.STORAGE)
    void shouldWarnOnceTheSizeDeletesYoungChanges() throws IOException {
        rewrite("notes.txt", 5);

        assertFalse(hasGrant());
        assertWithinSize();
        HistoryReach reach = retention.reach();
        assertTrue(
                reach.warning().contains("reached the size limit of --history=1d,2MiB"),
                reach::toString);
        assertTrue(reach.expected().orElseThrow().compareTo(LIMITS.age()) < 0);
        assertEquals("", retention(History.DEFAULT.withBytes(LIMITS.bytes())).reach().warning());
    }

    @Test
    void shouldDeleteArchivedChangesAtTheAgeLimit() throws IOException {
        rewrite("notes.txt", 1);
        rewrite(STATUS, 2);
        assertTrue(hasGrant());

        passedMillis.set(Duration.ofHours(26).toMillis());
        retention.drop();

        assertFalse(hasGrant());
        assertEquals("", retention.reach().warning());
    }

    @Test
    void shouldKeepArchivedChangesWhenTheClockIsYearsAhead() throws IOException {
        rewrite("notes.txt", 1);
        rewrite(STATUS, 2);
        aheadMillis.set(Duration.ofDays(730).toMillis());
        retention.drop();

        passedMillis.set(Duration.ofHours(2).toMillis());

        assertFalse(retention.drop());
        assertTrue(hasGrant());
    }

    @Test
    void shouldNotBeginAnArchiveForWhatIsTooOld() throws IOException {
        node.journal.endSegment();
        node.write(STATUS, "{}");
        node.materializer.flush();

        passedMillis.set(Duration.ofHours(26).toMillis());

        assertTrue(retention.drop());
        assertFalse(node.data().archive().exists());
    }

    @Test
    void shouldAnnounceWhatALowerLimitDeletesOfTheArchive() throws IOException {
        rewrite("notes.txt", 2);
        rewrite(STATUS, 1);
        List<String> notices = new ArrayList<>();

        retention(new History(LIMITS.age(), 1 << 20)).announce(notices::add).drop();

        assertEquals(1, notices.size());
        assertTrue(notices.getFirst().contains("lowered to 1d,1MiB"), notices::toString);
    }

    @Test
    void shouldKeepChangesAndTheSizeLimitWhileTheBaseOfTheArchiveIsDamaged() throws IOException {
        rewrite(STATUS, 2);
        Files.writeString(node.data().archive().base(), "no database");

        rewrite(STATUS, 3);

        node.archive.protection().check(Instant.now(), () -> false);
        assertTrue(node.archive.trouble().contains("base.db"), node.archive::trouble);
        assertTrue(hasGrant());
        assertWithinSize();
    }

    @Test
    void shouldNoticeThatTheArchiveIsMissing() throws IOException {
        rewrite(STATUS, 2);
        assertEquals(Optional.empty(), LossNote.in(node.data()).warning());

        FileTree.delete(node.data().archive().directory());
        retention.drop();

        String warning = LossNote.in(node.data()).warning().orElseThrow();
        assertTrue(warning.contains(".archive is missing"), warning);
    }

    @Test
    void shouldNotGuessTheReachFromTheJournalOfHa() throws IOException {
        rewrite(STATUS, 1);

        assertEquals(Optional.empty(), retention.reach().expected());
    }

    /** Writes so many mebibytes, and applies the limits meanwhile. */
    private void rewrite(String path, int mebibytes) throws IOException {
        byte[] bytes = new byte[16 << 10];
        for (int i = 0; i < mebibytes * 32; i++) {
            random.nextBytes(bytes);
            node.write(path, HexFormat.of().formatHex(bytes));
            if (i % 4 == 3) {
                node.materializer.flush();
                node.journal.sync(node.lastIndex());
                retention.drop();
            }
        }
    }

    private boolean hasGrant() throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            return !past.changesOf("user.cfg").isEmpty();
        }
    }

    /** Each newest segment has some space in advance. */
    private void assertWithinSize() {
        long bytes = node.journal.stat().diskBytes() + node.archive.diskBytes();
        assertTrue(bytes <= LIMITS.bytes() + (256 << 10), bytes + " bytes");
    }

    private Retention retention(History limits) {
        return new Retention(
                limits,
                node.journal,
                node.materializer,
                node.archive,
                node.data(),
                () -> Instant.now().plusMillis(passedMillis.get() + aheadMillis.get()),
                () -> System.nanoTime() + Duration.ofMillis(passedMillis.get()).toNanos(),
                JournalPeers.NONE);
    }
}
