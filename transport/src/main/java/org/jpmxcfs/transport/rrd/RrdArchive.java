package org.jpmxcfs.transport.rrd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalDate;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import jnr.ffi.annotations.In;
import jnr.ffi.types.time_t;
import jnr.ffi.types.u_int64_t;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.libc.Native;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts samples into their files, by rrdcached if it runs, and by librrd otherwise. Samples come
 * from threads that must not wait, so they go through a bounded queue to a thread of the archive's
 * own; when the queue is full, which a stuck disk can cause, they are dropped with a warning.
 */
public final class RrdArchive implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RrdArchive.class);
    private static final int QUEUE_CAPACITY = 16 << 10;
    private static final long CLOSE_MILLIS = 3_000;
    private static final long LOAD_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Duration READ_WITHIN = Duration.ofSeconds(5);
    private static final String LOCKED = "could not lock RRD";
    private static final String DIRECTORY_MODE = "rwxr-x---";

    /** The functions of librrd that write files, see librrd(3). 0 is success. */
    public interface LibRrd {
        String SONAME = "librrd.so.8";

        /** Makes a file, replacing one that is there. */
        int rrd_create_r(
                String file,
                @u_int64_t long stepSeconds,
                @time_t long startSeconds,
                int definitionCount,
                @In String[] definition);

        /** Adds samples. A template of null stands for all data sources in order. */
        int rrd_update_r(String file, String template, int sampleCount, @In String[] samples);

        String rrd_get_error();

        void rrd_clear_error();
    }

    private final Path directory;
    private final RrdcachedClient daemon;
    private final Clock clock;
    private final BooleanSupplier isRelease8;
    private final ExecutorService thread = DaemonThreads.pool("rrd", 1, QUEUE_CAPACITY);
    private final RareWarnings warnings = new RareWarnings(LOG, System::nanoTime);
    private LibRrd library; // by the archive's thread; null until it is needed
    private long loadAtNanos = System.nanoTime(); // by the archive's thread

    /**
     * Opens an archive of any release.
     *
     * @param daemon socket of rrdcached, which need not run
     * @param isRelease8 whether Proxmox VE 8 reads the archive; asked for each sample
     */
    public RrdArchive(Path directory, Path daemon, Clock clock, BooleanSupplier isRelease8) {
        this.isRelease8 = isRelease8;
        this.directory = directory.toAbsolutePath();
        this.daemon = new RrdcachedClient(daemon);
        this.clock = clock;
    }

    /** Takes a sample and returns at once. Any thread may call it. */
    public void sampled(String key, String sample) {
        try {
            thread.execute(() -> archive(key, sample));
        } catch (RejectedExecutionException fullOrClosed) {
            if (!thread.isShutdown()) {
                warnings.warn(
                        "full",
                        "RRD: sample of " + key + " dropped: the disk is too slow for the archive");
            }
        }
    }

    /** Writes waiting samples for up to 3 seconds, and stops the thread. */
    @Override
    public void close() {
        if (DaemonThreads.drain(thread, CLOSE_MILLIS)) {
            daemon.close();
        }
    }

    private void archive(String name, String columns) {
        Optional<RrdKey> key = RrdKey.of(name);
        if (isRelease8.getAsBoolean()) {
            key = key.map(newer -> new RrdKey(newer.schema().ofRelease8(), newer.name()));
        }
        Optional<String> values = key.flatMap(k -> k.schema().archived(columns));
        if (values.isEmpty()) {
            String what = key.isEmpty() ? "unknown key " : "malformed sample of ";
            warnings.warn("unknown", "RRD: " + what + name + ", not archived");
            return;
        }
        Path file = key.get().file(directory);
        try {
            if (!Files.exists(file)) {
                create(file, key.get().schema());
            }
            update(file, values.get());
        } catch (IOException | RuntimeException broken) {
            // A sample that fails must not end this thread.
            warnings.warn("failed", "RRD: " + file + " not updated: " + broken.getMessage());
        }
    }

    private void create(Path file, RrdSchema schema) throws IOException {
        Files.createDirectories(
                file.getParent(),
                PosixFilePermissions.asFileAttribute(
                        PosixFilePermissions.fromString(DIRECTORY_MODE)));
        long midnight = LocalDate.now(clock).atStartOfDay(clock.getZone()).toEpochSecond();
        String[] definition = schema.definition().toArray(String[]::new);
        long step = RrdSchema.STEP_SECONDS;
        String command =
                "CREATE %s -b %s -s %s -O %s"
                        .formatted(file, midnight, step, String.join(" ", definition));
        // rrdcached may be too old to create files, or not allowed to, where librrd can.
        if (daemon.ask(command).filter(answer -> !answer.startsWith("-")).isEmpty()
                && !Files.exists(file)
                && hasLibrary()) {
            String name = file.toString();
            call(() -> library.rrd_create_r(name, step, midnight, definition.length, definition));
        }
    }

    private void update(Path file, String values) throws IOException {
        Optional<String> answer = daemon.ask("UPDATE " + file + " " + values);
        if (answer.isEmpty() && hasLibrary()) {
            call(() -> library.rrd_update_r(file.toString(), null, 1, new String[] {values}));
        } else if (answer.isPresent() && answer.get().startsWith("-")) {
            throw new IOException(answer.get()); // it must not overtake the samples held there
        }
    }

    private boolean hasLibrary() {
        if (library == null && System.nanoTime() - loadAtNanos >= 0) {
            try {
                library = Native.load(LibRrd.class, LibRrd.SONAME);
            } catch (LinkageError missing) {
                loadAtNanos = System.nanoTime() + LOAD_PAUSE_NANOS;
                warnings.warn(
                        "off",
                        "RRD is off, samples are not archived: rrdcached does not answer and there is no librrd; install rrdcached");
            }
        }
        return library != null;
    }

    /** librrd fails at once while a program reads the file for a graph, so it is called again. */
    private void call(IntSupplier function) throws IOException {
        String error = Polling.until(READ_WITHIN, () -> errorOf(function), e -> !e.equals(LOCKED));
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
    }

    private String errorOf(IntSupplier function) {
        library.rrd_clear_error();
        return function.getAsInt() == 0 ? "" : library.rrd_get_error();
    }

    /**
     * Names one file of the archive. Keys of Proxmox VE 8 and before ({@code pve2-node/n1}) and
     * those of later versions ({@code pve-node-9.0/n1}) lead to the same file.
     *
     * @param schema what the file holds
     * @param name node, guest number, or {@code NODE/STORAGE}
     */
    record RrdKey(RrdSchema schema, String name) {
        // Names become paths and parts of commands: no blanks, no dot in front, no further slash.
        private static final String NAME = "(?!\\.)[A-Za-z0-9._-]{1,128}";
        private static final Pattern NODE =
                Pattern.compile("(?:pve2-node|pve-node-\\d+\\.\\d+)/(" + NAME + ")");
        private static final Pattern GUEST =
                Pattern.compile("(?:pve2\\.3-vm|pve-vm-\\d+\\.\\d+)/(\\d{1,10})");
        private static final Pattern STORAGE =
                Pattern.compile(
                        "(?:pve2-storage|pve-storage-\\d+\\.\\d+)/(" + NAME + "/" + NAME + ")");

        public static Optional<RrdKey> of(String key) {
            return match(RrdSchema.NODE, NODE, key)
                    .or(() -> match(RrdSchema.GUEST, GUEST, key))
                    .or(() -> match(RrdSchema.STORAGE, STORAGE, key));
        }

        public Path file(Path archive) {
            return archive.resolve(schema.directory()).resolve(name);
        }

        private static Optional<RrdKey> match(RrdSchema schema, Pattern pattern, String key) {
            Matcher matcher = pattern.matcher(key);
            return matcher.matches()
                    ? Optional.of(new RrdKey(schema, matcher.group(1)))
                    : Optional.empty();
        }
    }
}
