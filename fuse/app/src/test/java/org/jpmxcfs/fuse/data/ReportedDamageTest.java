package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.NeedsRoot;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** What commands and {@code health} say about damage in the past. */
@Tag("slow")
class ReportedDamageTest {
    @TempDir Path directory;
    private DataDirectory data;
    private final List<Path> segments = new ArrayList<>();
    private long editIndex; // of the second segment's last entry

    @BeforeEach
    void writeFourSegments() throws IOException {
        data = new DataDirectory(directory);
        try (StoredNode node = StoredNode.open(directory)) {
            for (String name : List.of("a", "b", "c", "d")) {
                node.write(name, 4);
                node.write("edited", "version " + name);
                if (name.equals("b")) {
                    editIndex = node.lastIndex();
                }
                node.journal.endSegment();
            }
            node.journal.stat().segments().stream().map(SegmentStat::file).forEach(segments::add);
        }
    }

    @Test
    void shouldNameASegmentWhoseBeginningIsDamaged() throws IOException {
        try (StoredNode node = StoredNode.open(directory);
                Retention retention = node.retention()) {
            Path damaged = segments.get(1);
            Files.write(damaged, Arrays.copyOf(Files.readAllBytes(damaged), 300));

            CommandRun history = CommandRun.on(data, "history");
            retention.repairJournal();

            CommandRun.assertRefused(damaged + " is damaged", history);
            assertTrue(
                    retention.loss().matches(".*" + damaged + ".*restart the daemon"),
                    retention::loss);
        }
    }

    @Test
    void shouldWarnOfWhatVerifyHasFoundUntilTheFileIsPutBack() throws IOException {
        try (StoredNode node = StoredNode.open(directory);
                Retention retention = node.retention()) {
            byte[] intact = spoilEdit();

            assertEquals(1, CommandRun.on(data, "journal", "verify").status());
            retention.repairJournal();

            assertTrue(retention.loss().contains(segments.get(1).toString()), retention::loss);
            Files.write(segments.get(1), intact);
            assertEquals(0, CommandRun.on(data, "journal", "verify").status());
            assertEquals("", retention.loss());
        }
    }

    @Test
    void shouldRefuseAnEntryWithinAGap() throws IOException {
        spoilEdit();

        assertEquals(0, CommandRun.on(data, "journal", "repair", "--yes").status());

        CommandRun.assertRefused(
                "has a gap", CommandRun.on(data, "show", "edited", "--at=" + editIndex));
        assertEquals("version d", CommandRun.on(data, "show", "edited", "--at=now").out());
    }

    @Test
    void shouldWarnWhenTheBaseWasDeletedWithOldSegments() throws IOException {
        Files.delete(data.base());
        Files.delete(segments.getFirst());

        StoredNode.open(directory).close();

        assertTrue(LossNote.in(data).warning().orElse("").contains("base.db was missing"));
    }

    @Test
    void shouldKeepAWholeTreeThatCannotBeReadAtPresent() throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            node.archiveAll();
            node.archive.protection().storeTrees(() -> false);
            Path tree = WholeTree.listIn(data.archive().trees()).getFirst().file();
            Files.delete(tree);
            Files.createDirectory(tree); // root could read a file without permissions

            node.archive.protection().check(Instant.now().plus(Duration.ofDays(8)), () -> false);

            assertTrue(Files.exists(tree));
            assertFalse(node.archive.trouble().isEmpty());
        }
    }

    @Test
    void shouldWarnWhenTheBaseOfTheArchiveWasDeleted() throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            node.archiveAll();
            Files.delete(data.archive().base());

            node.archiveAll();
        }

        String warning = LossNote.in(data).warning().orElse("");
        assertTrue(warning.startsWith(data.archive().base() + " was missing"), warning);
    }

    /** SQLite reports a failed read as damage, for which retention would give up the history. */
    @Test
    @NeedsRoot
    void shouldKeepTheHistoryWhenOneReadOfTheBaseFails(@TempDir Path copies) throws IOException {
        DiskFailure.requireTracing();
        Path copy = copies.resolve("copy");
        Path base = new DataDirectory(copy).base();
        List<DiskFailure.Call> calls = new ArrayList<>();
        long undisturbed =
                baseIndexAfter(copy, drop -> calls.addAll(DiskFailure.EIO.callsOf(drop, copy)));
        calls.removeIf(call -> !call.equals(new DiskFailure.Call("pread64", base.toString())));
        List<String> failed = new ArrayList<>();

        long reached =
                baseIndexAfter(
                        copy,
                        drop ->
                                failed.addAll(
                                        DiskFailure.EIO.inject(
                                                drop, copy, calls, calls.size() / 2)));

        assertEquals(1, failed.size());
        assertEquals(undisturbed, reached);
    }

    /** Lets a copy of the node drop its first three segments. */
    private long baseIndexAfter(Path copy, ThrowingConsumer<Runnable> runner) throws IOException {
        FileTree.delete(copy);
        DataDirectory copied = new DataDirectory(DirectoryCopy.EXACT.copy(directory, copy));
        AtomicReference<Instant> now =
                new AtomicReference<>(Instant.now().plus(Duration.ofDays(2)));
        History limits = new History(Duration.ofDays(1), 1 << 30);
        try (OpenStorage node = OpenStorage.of(copied, now::get, _ -> {});
                Archive archive =
                        StoredNode.archiveOf(copied, node.journal(), node.materializer());
                Retention retention = node.retention(limits, archive, now::get, node.peers())) {
            now.set(now.get().plus(limits.steadyTime()));
            assertDoesNotThrow(
                    () -> runner.accept(() -> assertTrue(assertDoesNotThrow(retention::drop))));
            assertTrue(
                    DatabasePosition.indexOf(copied.base()) < node.journal().lastIndex(),
                    "the last segment can be replayed");
        }
        return DatabasePosition.indexOf(copied.base());
    }

    /** Returns the intact bytes of the segment. */
    private byte[] spoilEdit() throws IOException {
        byte[] intact = Files.readAllBytes(segments.get(1));
        String text = new String(intact, StandardCharsets.ISO_8859_1);
        Files.writeString(
                segments.get(1),
                text.replace("version b", "version x"),
                StandardCharsets.ISO_8859_1);
        return intact;
    }
}
