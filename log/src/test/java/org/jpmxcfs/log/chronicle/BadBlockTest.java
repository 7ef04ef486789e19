package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import net.openhft.posix.PosixAPI;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.RottenDisk;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A block that the disk cannot read is damage; a disk that fails is not. */
class BadBlockTest {
    @TempDir private Path temp;

    @Test
    @NeedsRoot
    void shouldTellABadLastBlockFromTheEndOfTheJournal() throws IOException {
        try (RottenDisk disk = RottenDisk.in(temp)) {
            Path directory = disk.path().resolve("journal");
            try (ChronicleJournal journal = open(directory)) {
                Samples.append(journal, 500);
            }
            Path segment = JournalDirectory.list(directory).getFirst();
            long size = Files.size(segment);
            disk.rot(segment, size / 2 + 8_000);
            assertEquals(List.of(false), gapsIn(directory).stream().map(Gap::isOpenEnded).toList());
            disk.rot(segment, size - 1);

            List<Gap> gaps = gapsIn(directory);

            assertEquals(List.of(false, true), gaps.stream().map(Gap::isOpenEnded).toList());
            for (Gap gap : gaps) {
                assertEquals(Damage.Kind.BAD_BLOCK, gap.kind());
                assertEquals(segment, gap.file());
                assertFalse(gap.afterPowerCut());
            }
            JournalException refusal = assertThrows(JournalException.class, () -> open(directory));
            assertEquals(JournalException.Reason.DAMAGED, refusal.reason());
        }
    }

    @Test
    void shouldNameTheFileAndFsckIfTheFileSystemIsDamaged() {
        String reason = PosixAPI.posix().strerror(SystemError.EBADMSG.number());

        String message =
                IoErrors.failed("cannot read", new FileSystemException("old.cq4", null, reason))
                        .getMessage();

        assertTrue(message.matches(".*old.cq4.*fsck"), message);
    }

    @Test
    void shouldReadAgainAfterAMomentOfFailure() throws IOException {
        assertEquals(Optional.of("bytes"), readAfterFailures(temp.resolve("file"), 1));
        assertEquals(Optional.empty(), readAfterFailures(temp.resolve("file"), 2));
    }

    @Test
    @NeedsRoot
    void shouldFailWhileTheWholeDiskFails() throws IOException {
        Prerequisites.requireSysAdmin();
        Prerequisites.require(
                run(
                        "mkdir disk && truncate -s 300M image && mkfs.xfs -q image && mount -o loop image disk"),
                "mkfs.xfs and loop devices");
        try {
            Path directory = temp.resolve("disk/journal");
            try (ChronicleJournal journal = open(directory)) {
                Samples.append(journal, 10);
            }
            try (SegmentScan scan =
                    SegmentScan.open(JournalDirectory.list(directory).getFirst(), 0)) {
                assertTrue(run("xfs_io -x -c shutdown disk"));

                IOException failure = assertThrows(IOException.class, scan::next);

                assertTrue(SystemError.EIO.isReasonOf(failure), failure::toString);
            }
        } finally {
            assertTrue(run("umount --lazy disk"));
        }
    }

    private static List<Gap> gapsIn(Path directory) throws JournalException {
        return JournalFiles.in(directory, List.of())
                .check(TestConfig.of(directory, "boot-2"), 0, _ -> {})
                .gaps();
    }

    private static Optional<String> readAfterFailures(Path file, int count) throws IOException {
        Deque<IOException> failures = new ArrayDeque<>();
        while (failures.size() < count) {
            failures.add(new IOException(PosixAPI.posix().strerror(SystemError.EIO.number())));
        }
        return SystemError.unlessBadBlock(
                file,
                () -> {
                    if (!failures.isEmpty()) {
                        throw failures.remove();
                    }
                    return "bytes";
                });
    }

    private static ChronicleJournal open(Path directory) throws JournalException {
        return ChronicleJournal.open(TestConfig.of(directory, "boot-1"), new ManualClock());
    }

    private boolean run(String script) throws IOException {
        Process shell = new ProcessBuilder("sh", "-c", script).directory(temp.toFile()).start();
        return shell.onExit().join().exitValue() == 0;
    }
}
