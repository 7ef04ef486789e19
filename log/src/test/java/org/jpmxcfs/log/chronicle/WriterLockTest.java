package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalException.Reason;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Flock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class WriterLockTest {
    @TempDir Path temp;

    private final ManualClock clock = new ManualClock();

    @Test
    void shouldRefuseASecondWriterInThisProcessAndStayLocked() throws Exception {
        List<Entry> entries;
        try (ChronicleJournal first = open()) {
            // given
            entries = Samples.append(first, 3);

            // when
            assertRefusedWithoutAChange(this::open);

            // then
            assertEquals(1, new ProcessBuilder("flock", "-n", queue(), "true").start().waitFor());
            entries.addAll(Samples.append(first, 3));
        }
        try (ChronicleJournal next = open()) {
            assertEquals(entries, Samples.readAll(next.reader(1)));
        }
    }

    @Test
    void shouldRefuseAWriterUntilThatOfAnotherProcessHasDied() throws Exception {
        try (ChildWriter writer = ChildWriter.start(directory())) {
            long told = writer.nextIndex();

            assertEquals(Reason.IN_USE, assertThrows(JournalException.class, this::open).reason());

            told = writer.kill(told);
            try (ChronicleJournal next = open()) {
                assertTrue(next.lastIndex() >= told);
            }
        }
    }

    /** Daemons of earlier versions lock only these files. */
    @ParameterizedTest
    @ValueSource(strings = {".in-use", ".pmxcfs.lockfile"})
    void shouldRefuseEachWriterWhileAnotherProcessHasTheDataDirectory(String name)
            throws Exception {
        // given a journal with a gap, and a file that is no part of it
        for (int run = 0; run < 3; run++) {
            try (ChronicleJournal journal = open()) {
                Samples.append(journal, 3);
            }
        }
        Files.write(JournalDirectory.list(directory()).get(1), new byte[4096]);
        JournalFiles files = JournalFiles.in(directory(), List.of());
        List<JournalInventory.Gap> gaps = files.check(config(), 0, _ -> {}).gaps();
        Files.createFile(temp.resolve(".in-use"));
        Instant now = clock.instant();

        // when
        Process daemon = hold(temp.resolve(name).toString());

        // then
        try {
            assertRefusedWithoutAChange(this::open);
            assertRefusedWithoutAChange(() -> files.setUnusableAside(now));
            assertRefusedWithoutAChange(() -> files.fill(gaps, List.of(), _ -> null, now));
            assertRefusedWithoutAChange(() -> files.cut(gaps.getFirst(), now));
        } finally {
            daemon.destroyForcibly().waitFor();
        }
        assertFalse(FirstGap.cut(config(), clock).isEmpty());
    }

    @Test
    void shouldAdmitTheNodeBesideTheLockOfAnotherUser() throws Exception {
        // given
        open().close();
        Path queue = Path.of(queue());
        assertEquals(FileTree.OWNER_ONLY.value(), Files.getPosixFilePermissions(queue));
        Files.setPosixFilePermissions(queue, PosixFilePermissions.fromString("rwxr-xr-x"));
        Process user = hold(queue());

        // when
        Flock node = Flock.tryTakePrivate(temp.resolve(".in-use")).orElseThrow();
        try (node;
                ChronicleJournal journal = open()) {
            // then
            assertEquals(Samples.append(journal, 1), Samples.readAll(journal.reader(1)));
        } finally {
            user.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldReleaseTheLockIfTheJournalCannotBeOpened() throws Exception {
        // given
        open().close();
        Path foreign = Files.writeString(directory().resolve("20000101-0000.cq4"), "foreign");

        // when
        assertEquals(Reason.FOREIGN, assertThrows(JournalException.class, this::open).reason());

        // then
        Files.delete(foreign);
        open().close();
    }

    @Test
    void shouldCreateNothingInADirectoryThatIsNoJournal() throws Exception {
        Files.createFile(Files.createDirectory(directory()).resolve("foreign"));

        assertEquals(Reason.FOREIGN, assertThrows(JournalException.class, this::open).reason());

        assertFalse(Files.exists(Path.of(queue())));
    }

    private void assertRefusedWithoutAChange(Executable writer) throws IOException {
        Map<Path, Long> before = sizes();
        JournalException refusal = assertThrows(JournalException.class, writer);
        assertEquals(Reason.IN_USE, refusal.reason());
        assertTrue(refusal.getMessage().contains("ReadOnlyJournal"), refusal::getMessage);
        assertEquals(before, sizes());
    }

    private Map<Path, Long> sizes() throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        try (Stream<Path> files = Files.walk(temp)) {
            for (Path file : files.toList()) {
                sizes.put(file, Files.size(file));
            }
        }
        return sizes;
    }

    private static Process hold(String path) throws IOException {
        Process holder =
                new ProcessBuilder("flock", "--no-fork", path, "sh", "-c", "echo held; read _")
                        .start();
        assertEquals("held", holder.inputReader().readLine());
        return holder;
    }

    private ChronicleJournal open() throws JournalException {
        return ChronicleJournal.open(config(), clock);
    }

    private JournalConfig config() {
        return TestConfig.of(directory(), "boot-1");
    }

    private Path directory() {
        return temp.resolve("journal");
    }

    private String queue() {
        return directory().resolve(JournalDirectory.QUEUE).toString();
    }
}
