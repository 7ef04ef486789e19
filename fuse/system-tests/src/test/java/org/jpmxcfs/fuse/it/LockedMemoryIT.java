package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.machine.libc.ResidentMemory;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a host that is short of memory can take from a daemon, as the kernel reports it. */
@LongTest(Subject.MOUNT)
class LockedMemoryIT {
    private static final int LARGE_FILES = 40;
    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage");

    /** A mapping of a process; {@code header} has its permissions and its file. */
    private record Mapping(String header, long residentKib, long hugeKib, boolean isLocked) {
        boolean isOfProgram() {
            return (header.matches(".* r..p .*") && !header.matches(".*\\[v.*"))
                    || header.endsWith("/lib/modules");
        }
    }

    @AutoClose private Daemon daemon;

    @BeforeEach
    void create() throws IOException {
        Prerequisites.requireIpcLock();
        daemon = Daemon.of(LockedMemoryIT.class);
    }

    @Test
    void shouldLockItsCodeAndAGrownHeapButNeitherJournalNorHistoryProcess() throws IOException {
        daemon.startInForeground();
        ProcessHandle process = daemon.process();
        Until.holds("an unlocked journal", () -> lockedKibOfJournal(process) == 0);

        for (int i = 0; i < LARGE_FILES; i++) {
            Files.write(daemon.mount("file" + i), new byte[1 << 20]);
        }

        Until.holds( // not while it trims its memory
                "a locked program",
                () ->
                        mappingsOf(process).stream()
                                .filter(Mapping::isOfProgram)
                                .allMatch(Mapping::isLocked));
        long journalMib = lockedKibOfJournal(process) >> 10;
        assertTrue(journalMib < LARGE_FILES / 2, journalMib + " MiB of the journal are locked");
        assertEquals(List.of(), lockedMappingsOf(daemon.historyProcess()));
    }

    @Test
    void shouldUnlockAJournalBehindALinkButNotTheNotesThatEachWriteTouches() throws IOException {
        Path elsewhere = Files.createDirectories(daemon.beside("other disk/journal"));
        Files.createSymbolicLink(daemon.data("journal"), elsewhere);

        daemon.asService().startInForeground();

        ProcessHandle process = daemon.process();
        Until.holds("an unlocked journal", () -> lockedKibOfJournal(process) == 0);
        List<Mapping> notes =
                mappingsOf(process).stream()
                        .filter(mapping -> mapping.header().endsWith(daemon.notes().toString()))
                        .toList();
        Assumptions.assumeFalse(notes.isEmpty(), "the service has no notes on this kernel");
        assertTrue(notes.stream().allMatch(Mapping::isLocked), notes::toString);
    }

    @Test
    void shouldCollapseItsMemoryIntoLockedHugePages() throws IOException {
        Assumptions.assumeTrue(canCollapse(), "this kernel gives no huge pages of 2 MiB");

        daemon.startInForeground();

        ProcessHandle process = daemon.process();
        Until.holds(
                "huge pages",
                () -> lockedMappingsOf(process).stream().anyMatch(it -> it.hugeKib() > 0));
    }

    private static boolean canCollapse() {
        String check =
                """
                cd %s && grep -qx 2097152 hpage_pmd_size &&
                    ! cat enabled defrag hugepages-2048kB/enabled | grep -qF '[never]' &&
                    grep -q '^THP_enabled:.1' /proc/self/status &&
                    { echo 6.1; uname -r; } | sort -CV
                """
                        .formatted(HUGE_PAGES);
        return CommandRun.of("sh", "-c", check).status() == 0;
    }

    @Test
    void shouldServeUnlockedAndKeepItsLimitsWithoutThePrivilege() throws IOException {
        daemon.startThrough(List.of("setpriv", "--bounding-set=-ipc_lock", "--inh-caps=-ipc_lock"));
        daemon.startInForeground();

        Files.writeString(daemon.mount("file"), "content");

        assertEquals("content", Files.readString(daemon.mount("file")));
        assertEquals(List.of(), lockedMappingsOf(daemon.process()));
        assertEquals(lockLimitOf(ProcessHandle.current()), lockLimitOf(daemon.process()));
    }

    @Test
    void shouldLeaveNothingLockedOnceItIsClosed() throws IOException {
        try (ResidentMemory memory = ResidentMemory.lockedIfPrivileged()) {
            assertTrue(memory.isLocked());
        }

        assertEquals(List.of(), lockedMappingsOf(ProcessHandle.current()));
    }

    private static long lockedKibOfJournal(ProcessHandle process) throws IOException {
        return lockedMappingsOf(process).stream()
                .filter(mapping -> mapping.header().contains("/journal/"))
                .mapToLong(Mapping::residentKib)
                .sum();
    }

    private static List<Mapping> lockedMappingsOf(ProcessHandle process) throws IOException {
        return mappingsOf(process).stream().filter(Mapping::isLocked).toList();
    }

    private static List<Mapping> mappingsOf(ProcessHandle process) throws IOException {
        List<Mapping> mappings = new ArrayList<>();
        String header = "";
        long residentKib = 0;
        long hugeKib = 0;
        for (String line : linesOf(process, "smaps")) {
            if (line.matches("[0-9a-f]+-.*")) {
                header = line;
            } else if (line.startsWith("Rss:")) {
                residentKib = Long.parseLong(line.replaceAll("\\D", ""));
            } else if (line.startsWith("AnonHugePages:")) {
                hugeKib = Long.parseLong(line.replaceAll("\\D", ""));
            } else if (line.startsWith("VmFlags:")) {
                mappings.add(new Mapping(header, residentKib, hugeKib, line.contains(" lo ")));
            }
        }
        return mappings;
    }

    private static List<String> lockLimitOf(ProcessHandle process) throws IOException {
        return linesOf(process, "limits").stream().filter(line -> line.contains("locked")).toList();
    }

    private static List<String> linesOf(ProcessHandle process, String file) throws IOException {
        return Files.readAllLines(Path.of("/proc", String.valueOf(process.pid()), file));
    }
}
