package org.jpmxcfs.log.util;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells whether the kernel has a large amount of data waiting to be written to disk, as it has soon
 * after a backup starts. Other writes may stall in that state, so the journal then stops writing
 * through mapped pages.
 *
 * <p>The answer comes from {@code /proc/meminfo}, covers all disks of the machine, and is reused
 * for 100 ms. Only one thread at a time may use an instance.
 */
public final class DirtyPages {
    /**
     * The threshold. An idle host has a few MiB of dirty pages, while a slow disk needs most of a
     * second to write this amount.
     */
    private static final long MANY_KIB = 32 << 10;

    /** How long an answer is reused, because reading the figures takes as long as many appends. */
    private static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Pattern FIGURES =
            Pattern.compile("\nDirty: +(\\d+) kB\nWriteback: +(\\d+)");

    private final Path meminfo;
    private final LongSupplier nanoClock;
    private final byte[] text = new byte[1 << 10]; // both figures are in the first half of the file
    private long validUntilNanos;
    private boolean areMany;

    /** Reads the figures of this machine. */
    public DirtyPages() {
        this(Path.of("/proc/meminfo"), System::nanoTime);
    }

    DirtyPages(Path meminfo, LongSupplier nanoClock) {
        this.meminfo = meminfo;
        this.nanoClock = nanoClock;
        this.validUntilNanos = nanoClock.getAsLong();
    }

    /**
     * Whether the dirty pages have reached the threshold; false if the kernel does not report them.
     */
    public boolean areMany() {
        long nowNanos = nanoClock.getAsLong();
        if (nowNanos - validUntilNanos >= 0) {
            validUntilNanos = nowNanos + VALID_NANOS;
            areMany = kibibytes() >= MANY_KIB;
        }
        return areMany;
    }

    /** The dirty pages, and those that are being written; 0 if unknown. */
    long kibibytes() {
        try (InputStream in = new FileInputStream(meminfo.toFile())) {
            int size = in.readNBytes(text, 0, text.length);
            Matcher found = FIGURES.matcher(new String(text, 0, size, StandardCharsets.ISO_8859_1));
            return found.find()
                    ? Long.parseLong(found.group(1)) + Long.parseLong(found.group(2))
                    : 0;
        } catch (IOException unavailable) {
            return 0;
        }
    }
}
