package org.jpmxcfs.fuse.machine.libc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import jnr.constants.platform.Errno;

/**
 * Collapses the memory that Java already uses into transparent huge pages.
 *
 * <p>With {@code MADV_COLLAPSE} (Linux 6.1), the calling thread compacts memory, and holds no lock
 * of the address space meanwhile. Other threads can wait for that lock while the kernel copies one
 * huge page, and once in each call while it drains the page lists of all processors. So there is no
 * call for a mapping that has its huge pages, and one call covers several neighbours.
 *
 * <p>The memory of malloc is left out, because trimming would split its huge pages again.
 */
final class HugePages {
    private static final Path SETTINGS = Path.of("/sys/kernel/mm/transparent_hugepage");
    private static final int MADV_COLLAPSE = 25;

    /** The daemon's stop waits for a call, which may compact memory for each huge page. */
    private static final int HUGE_PAGES_PER_CALL_MAX = 8;

    private static final int SKIPPED_PASSES_MAX = 63;

    /** Addresses that are aligned to huge pages. */
    record Range(long start, long end) {
        long bytes() {
            return end - start;
        }
    }

    private final Path settings;
    private final ToIntFunction<Range> kernel;
    private final int pageBytes = Libc.FUNCTIONS.getpagesize();
    private int backoffPasses;
    private int passesToSkip;

    HugePages() {
        this(SETTINGS, HugePages::advise);
    }

    /** {@code kernel} collapses a range, and returns 0 or an errno. */
    HugePages(Path settings, ToIntFunction<Range> kernel) {
        this.settings = settings;
        this.kernel = kernel;
    }

    /**
     * Makes one pass over the mappings, unless a recent pass has failed. Each further failure
     * doubles the pause, since fragmented memory, an older kernel and a prctl(2) that disables huge
     * pages all last.
     */
    void collapse(List<MemoryMapping> mappings, BooleanSupplier shouldStop) throws IOException {
        if (passesToSkip > 0) {
            passesToSkip--;
            return;
        }
        OptionalLong hugePageBytes = readAllowedSize();
        if (hugePageBytes.isEmpty()) {
            return;
        }
        List<Range> ranges = new ArrayList<>();
        for (MemoryMapping mapping : mappings) {
            if (mapping.isAnonymous()) {
                List<Range> used = findUsedRanges(mapping, hugePageBytes.getAsLong());
                if (used.stream().mapToLong(Range::bytes).sum() > mapping.hugeBytes()) {
                    ranges.addAll(used);
                }
            }
        }
        boolean hasFailed = !collapseEach(ranges, shouldStop);
        backoffPasses = hasFailed ? Math.min(2 * backoffPasses + 1, SKIPPED_PASSES_MAX) : 0;
        passesToSkip = backoffPasses;
    }

    /** Returns whether no call has failed. */
    private boolean collapseEach(List<Range> ranges, BooleanSupplier shouldStop) {
        boolean isComplete = true;
        for (Range range : ranges) {
            if (shouldStop.getAsBoolean()) {
                break;
            }
            int error = kernel.applyAsInt(range);
            if (error == Errno.ENOMEM.intValue() || error == Errno.EBUSY.intValue()) {
                return false; // the host or the cgroup has no huge page for the others either
            }
            isComplete &= error == 0;
        }
        return isComplete;
    }

    /**
     * The size of a huge page. Empty if the kernel has none, or if the administrator has turned off
     * huge pages or the compaction for them: {@code MADV_COLLAPSE} ignores these settings.
     */
    private OptionalLong readAllowedSize() throws IOException {
        Path size = settings.resolve("hpage_pmd_size");
        if (!Files.isReadable(size)) {
            return OptionalLong.empty();
        }
        long bytes = Long.parseLong(Files.readString(size).strip());
        String ofSize = "hugepages-" + (bytes >> 10) + "kB/enabled"; // from Linux 6.8 on
        for (String name : List.of("enabled", ofSize, "defrag")) {
            Path setting = settings.resolve(name);
            if (Files.exists(setting) && Files.readString(setting).contains("[never]")) {
                return OptionalLong.empty();
            }
        }
        return OptionalLong.of(bytes);
    }

    /** The huge pages that fit into a mapping, and of which at least half is resident. */
    private List<Range> findUsedRanges(MemoryMapping mapping, long hugePageBytes) {
        List<Range> ranges = new ArrayList<>();
        long first = (mapping.start() + hugePageBytes - 1) / hugePageBytes * hugePageBytes;
        for (long start = first; start + hugePageBytes <= mapping.end(); ) {
            long limit = Math.min(start + HUGE_PAGES_PER_CALL_MAX * hugePageBytes, mapping.end());
            long end = start;
            while (end + hugePageBytes <= limit && isHalfResident(end, hugePageBytes)) {
                end += hugePageBytes;
            }
            if (end > start) {
                ranges.add(new Range(start, end));
            }
            start = Math.max(end, start + hugePageBytes);
        }
        return ranges;
    }

    private boolean isHalfResident(long start, long bytes) {
        byte[] pages = new byte[(int) (bytes / pageBytes)];
        if (Libc.FUNCTIONS.mincore(start, bytes, pages) != 0) {
            return false; // it has been unmapped
        }
        int residentCount = 0;
        for (byte page : pages) {
            residentCount += page & 1;
        }
        return 2 * residentCount >= pages.length;
    }

    private static int advise(Range range) {
        int result = Libc.FUNCTIONS.madvise(range.start(), range.bytes(), MADV_COLLAPSE);
        return result == 0 ? 0 : Libc.RUNTIME.getLastError();
    }
}
