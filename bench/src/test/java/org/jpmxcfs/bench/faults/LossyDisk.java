package org.jpmxcfs.bench.faults;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.bench.faults.ChangedProgram.Change;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;

/**
 * What a disk holds of a journal when its power fails: what was synced, and by chance any of the
 * pages that were written since. In a {@link ChangedProgram} with {@link #CALLS}, the journal syncs
 * by this in place of the system. One journal at a time.
 */
public final class LossyDisk {
    private static final String SYNC = "org.jpmxcfs.bench.faults.LossyDisk.sync";
    private static final Class<?> SEGMENT_FILE = type("log.chronicle.SegmentFile");

    /** Every call by which the journal syncs. */
    static final List<Change> CALLS =
            List.of(
                    new Change(
                            SEGMENT_FILE,
                            "posix.msync(address + from, position - from, MSyncFlag.MS_SYNC)",
                            SYNC + "(path, from, position)"),
                    new Change(
                            SEGMENT_FILE,
                            "channel.force(false); mapForSyncs",
                            SYNC + "(path); mapForSyncs"),
                    new Change(
                            SEGMENT_FILE, "channel.force(false); } else", SYNC + "(path); } else"),
                    new Change(
                            SEGMENT_FILE,
                            "channel.truncate(end); channel.force(false);",
                            "channel.truncate(end); " + SYNC + "(path);"),
                    new Change(SEGMENT_FILE, "channel.force(true);", SYNC + "(path);"),
                    new Change(
                            type("log.chronicle.CompressedSegment"),
                            "to.force(true);",
                            SYNC + "(target);"),
                    new Change(
                            DurableFiles.class,
                            "channel.force(true); } catch",
                            SYNC + "(file); } catch"),
                    new Change(
                            DurableFiles.class,
                            "channel.force(true); } }",
                            SYNC + "(fileOrDirectory); } }"));

    private static final int PAGE_BYTES = 4 << 10;
    private static final int USED_BYTES_MAX = 2 << 20;

    private static final Map<Object, byte[]> SYNCED = new HashMap<>(); // by inode
    private static final Map<String, Object> NAMES = new TreeMap<>(); // inodes by synced name
    private static Path directory;
    private static Path links; // keep the inodes of deleted files from being used again
    private static Runnable beforeSync;
    private static Runnable duringSync;
    private static boolean isKilling;

    private LossyDisk() {}

    private static Class<?> type(String name) {
        try {
            return Class.forName("org.jpmxcfs." + name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Begins with an empty disk.
     *
     * @param before called before each sync takes effect
     * @param during called once it covers what it will cover, before the caller knows
     */
    static void begin(Path journal, Path scratch, Runnable before, Runnable during)
            throws IOException {
        SYNCED.clear();
        NAMES.clear();
        directory = journal;
        links = Files.createDirectory(scratch);
        beforeSync = before;
        duringSync = during;
    }

    /** Syncs a whole file, or the names in a directory. */
    public static void sync(Path path) throws IOException {
        if (isKilling) {
            return;
        }
        beforeSync.run();
        if (Files.isDirectory(path)) {
            if (path.equals(directory)) {
                NAMES.clear();
                NAMES.putAll(names());
            }
            return;
        }
        keep(path, read(path));
    }

    /** The used part of a file, which Chronicle makes larger. */
    private static byte[] read(Path path) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            return in.readNBytes(USED_BYTES_MAX);
        }
    }

    /** Syncs a part of a file; returns 0 like the system. */
    public static int sync(Path path, long from, long end) throws IOException {
        if (isKilling) {
            return 0;
        }
        beforeSync.run();
        byte[] synced = SYNCED.getOrDefault(inode(path), new byte[0]);
        byte[] now = read(path);
        int last = (int) Math.min(now.length, (end + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES);
        byte[] fresh = Arrays.copyOf(synced, Math.max(synced.length, last));
        System.arraycopy(now, (int) from, fresh, (int) from, last - (int) from);
        keep(path, fresh);
        duringSync.run();
        return 0;
    }

    private static void keep(Path path, byte[] content) throws IOException {
        Object inode = inode(path);
        if (SYNCED.put(inode, content) == null) {
            Files.createLink(links.resolve(inode.toString()), path);
        }
    }

    private static Object inode(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    private static Map<String, Object> names() throws IOException {
        Map<String, Object> names = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                names.put(file.getFileName().toString(), inode(file));
            }
        }
        return names;
    }

    /** Frees what a killed writer held. Its close neither syncs nor changes the segments. */
    static void kill(ChronicleJournal journal) throws IOException {
        Map<Path, byte[]> written = new HashMap<>();
        for (String name : names().keySet()) {
            written.put(directory.resolve(name), read(directory.resolve(name)));
        }
        isKilling = true;
        try {
            journal.close();
        } catch (JournalException interrupted) {
            // The kill has come in the middle of a change.
        } finally {
            isKilling = false;
        }
        Files.deleteIfExists(directory.resolve(".failed")); // of a close on an interrupted file
        for (Map.Entry<Path, byte[]> file : written.entrySet()) {
            Files.write(file.getKey(), file.getValue());
        }
    }

    /** Writes to {@code target} what the disk holds after a power cut. */
    static void cutPower(Path target, SplittableRandom random) throws IOException {
        Files.createDirectory(target);
        Map<String, Object> present = names();
        // A file system keeps the order of changes to names.
        Map<String, Object> names = random.nextBoolean() ? NAMES : present;
        int percent = random.nextInt(5) * 25;
        for (Map.Entry<String, Object> file : names.entrySet()) {
            byte[] content = SYNCED.getOrDefault(file.getValue(), new byte[0]);
            Path live = links.resolve(file.getValue().toString());
            if (!Files.exists(live)) {
                live = directory.resolve(file.getKey());
            }
            write(target.resolve(file.getKey()), content, read(live), percent, random);
        }
    }

    private static void write(
            Path file, byte[] synced, byte[] written, int percent, SplittableRandom random)
            throws IOException {
        try (RandomAccessFile to = new RandomAccessFile(file.toFile(), "rw")) {
            to.setLength(synced.length);
            for (int at = 0; at < Math.max(synced.length, written.length); at += PAGE_BYTES) {
                int end = at + PAGE_BYTES;
                byte[] old = at < synced.length ? Arrays.copyOfRange(synced, at, end) : null;
                byte[] now = at < written.length ? Arrays.copyOfRange(written, at, end) : old;
                boolean isWritten = !Arrays.equals(old, now) && random.nextInt(100) < percent;
                byte[] page = isWritten ? now : old;
                if (page != null && !Arrays.equals(page, new byte[PAGE_BYTES])) {
                    int length = isWritten ? written.length : synced.length;
                    to.seek(at);
                    to.write(page, 0, Math.min(PAGE_BYTES, length - at));
                }
            }
        }
    }
}
