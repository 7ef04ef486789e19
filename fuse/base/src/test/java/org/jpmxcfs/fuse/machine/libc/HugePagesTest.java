package org.jpmxcfs.fuse.machine.libc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import jnr.constants.platform.Errno;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import org.jpmxcfs.fuse.machine.libc.HugePages.Range;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real memory, with small huge pages, and a kernel that only notes what it should collapse. */
class HugePagesTest {
    private static final int PAGE_BYTES = Libc.FUNCTIONS.getpagesize();
    private static final int PAGES_PER_HUGE_PAGE = 4;
    private static final long HUGE_BYTES = (long) PAGES_PER_HUGE_PAGE * PAGE_BYTES;
    private static final long USED_BYTES = 16 * HUGE_BYTES;
    private static final int MADV_DONTNEED = 4;
    private static final int MADV_NOHUGEPAGE = 15;

    @TempDir Path settings;

    private final List<Range> calls = new ArrayList<>();
    private final Pointer allocated = Memory.allocateDirect(Libc.RUNTIME, USED_BYTES + HUGE_BYTES);
    private int error;
    private long base; // of the first huge page
    private HugePages hugePages;

    @BeforeEach
    void beginWithoutResidentPages() throws IOException {
        base = (allocated.address() / HUGE_BYTES + 1) * HUGE_BYTES;
        Libc.FUNCTIONS.madvise(base, USED_BYTES, MADV_NOHUGEPAGE); // a store maps one page
        assertEquals(0, Libc.FUNCTIONS.madvise(base, USED_BYTES, MADV_DONTNEED));
        set("hpage_pmd_size", String.valueOf(HUGE_BYTES));
        set("enabled", "always [madvise] never");
        set("defrag", "always defer defer+madvise [madvise] never");
        hugePages =
                new HugePages(
                        settings,
                        range -> {
                            calls.add(range);
                            return error;
                        });
    }

    @Test
    void shouldCollapseWhatIsAtLeastHalfResidentAndLiesWithinTheMapping() throws IOException {
        touch(4, 4, 2, 1, 0, 3, 4);
        long start = base + PAGE_BYTES;
        long end = base + 7 * HUGE_BYTES - PAGE_BYTES;

        List<Range> collapsed = pass(new MemoryMapping(start, end, "rwxp", "", 0));

        assertEquals(List.of(range(1, 3), range(5, 6)), collapsed);
    }

    @Test
    void shouldKeepEachCallShortAndStopBetweenTwoCalls() throws IOException {
        touch(4, 4, 4, 4, 4, 4, 4, 4, 4, 4);
        assertEquals(List.of(range(0, 8), range(8, 10)), pass(anonymous(0)));
        calls.clear();

        hugePages.collapse(List.of(anonymous(0)), () -> !calls.isEmpty());

        assertEquals(List.of(range(0, 8)), calls);
    }

    @Test
    void shouldCallTheKernelOnlyForAMappingThatLacksAHugePage() throws IOException {
        touch(4, 4, 1);

        assertEquals(List.of(), pass(anonymous(2)));
        assertEquals(List.of(range(0, 2)), pass(anonymous(1)));
    }

    @Test
    void shouldLeaveFilesAndTheMemoryOfMallocAlone() throws IOException {
        touch(4);
        long end = base + HUGE_BYTES;

        assertEquals(List.of(), pass(new MemoryMapping(base, end, "rw-p", "[heap]", 0)));
        assertEquals(List.of(), pass(new MemoryMapping(base, end, "rw-p", "/classes.jsa", 0)));
        assertEquals(List.of(), pass(new MemoryMapping(base, end, "r--p", "", 0)));
    }

    @Test
    void shouldDoNothingWhileASettingSaysNeverOrTheKernelHasNoHugePages() throws IOException {
        touch(4);
        String ofSize = "hugepages-" + (HUGE_BYTES >> 10) + "kB/enabled";

        for (String setting : List.of("enabled", "defrag", ofSize)) {
            set(setting, "always madvise [never]");
            assertEquals(List.of(), pass(anonymous(0)), setting);
            set(setting, "always [madvise] never");
            assertEquals(List.of(range(0, 1)), pass(anonymous(0)), setting);
        }
        Files.delete(settings.resolve("hpage_pmd_size"));
        assertEquals(List.of(), pass(anonymous(0)));
    }

    @Test
    void shouldEndAPassWhenTheHostHasNoHugePage() throws IOException {
        touch(4, 0, 4);
        error = Errno.ENOMEM.intValue();

        assertEquals(List.of(range(0, 1)), pass(anonymous(0)));
    }

    @Test
    void shouldGoOnBehindARangeWhosePagesAreBusy() throws IOException {
        touch(4, 0, 4);
        error = Errno.EAGAIN.intValue();

        assertEquals(List.of(range(0, 1), range(2, 3)), pass(anonymous(0)));
    }

    @Test
    void shouldTryLessAndLessOftenUntilAPassSucceeds() throws IOException {
        touch(4);
        error = Errno.EINVAL.intValue();
        assertEquals(List.of(0, 2, 6, 14, 30, 62, 126, 190), passesWithCalls(254));

        error = 0;
        assertEquals(List.of(0, 1), passesWithCalls(2));

        error = Errno.ENOMEM.intValue();
        assertEquals(List.of(0, 2), passesWithCalls(3));
    }

    private List<Integer> passesWithCalls(int count) throws IOException {
        List<Integer> passes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (!pass(anonymous(0)).isEmpty()) {
                passes.add(i);
            }
        }
        return passes;
    }

    private List<Range> pass(MemoryMapping mapping) throws IOException {
        calls.clear();
        hugePages.collapse(List.of(mapping), () -> false);
        return List.copyOf(calls);
    }

    /** Makes so many pages of each huge page resident. */
    private void touch(int... pageCounts) {
        Pointer memory = Pointer.wrap(Libc.RUNTIME, base);
        for (int i = 0; i < pageCounts.length; i++) {
            for (long page = 0; page < pageCounts[i]; page++) {
                memory.putByte(i * HUGE_BYTES + page * PAGE_BYTES, (byte) 1);
            }
        }
    }

    private MemoryMapping anonymous(int hugePageCount) {
        return new MemoryMapping(base, base + USED_BYTES, "rw-p", "", hugePageCount * HUGE_BYTES);
    }

    private Range range(int fromHugePage, int toHugePage) {
        return new Range(base + fromHugePage * HUGE_BYTES, base + toHugePage * HUGE_BYTES);
    }

    private void set(String setting, String value) throws IOException {
        Path file = settings.resolve(setting);
        Files.createDirectories(file.getParent());
        Files.writeString(file, value + "\n");
    }
}
