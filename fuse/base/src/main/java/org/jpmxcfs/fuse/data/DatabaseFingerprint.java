package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.chronicle.SystemError;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.OrphanedWal;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A record beside the database of its state when this program closed it, to detect changes by other
 * programs. Without the record a start only knows less.
 *
 * <p>The file has one line: whether the database was closed cleanly, the journal that continues it,
 * an entry that it held at least, its time and size, 0 unless it was closed, and a checksum of
 * those five words. Older versions write no checksum.
 *
 * <p>A backup of the directory brings an older record with it. So the entry is also the name of an
 * empty file, {@code .reached/JOURNAL.INDEX}: unpacking a backup adds a file there, and removes
 * none.
 */
public final class DatabaseFingerprint {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseFingerprint.class);
    private static final String CLOSED = "closed";
    private static final Pattern LINE =
            Pattern.compile(
                    "(?<words>\\w+ [0-9a-f-]{36} \\d{1,18}(?: -?\\d+){2})(?: (?<checksum>\\w+))?");

    private final Path file;
    private final Path database;
    private final Path reached;

    DatabaseFingerprint(DataDirectory data) {
        file = data.fingerprint();
        database = data.database();
        reached = data.reached();
    }

    enum Trace {
        /** The file was not written since it was closed here. */
        UNTOUCHED,
        /** It was closed here and written since. */
        TOUCHED,
        /** It was not closed here: the daemon was killed, or it comes from elsewhere. */
        UNKNOWN
    }

    /** Whether another program has written the database since the daemon's orderly stop. */
    public static boolean isWrittenSinceStop(DataDirectory data) {
        return new DatabaseFingerprint(data).trace() == Trace.TOUCHED;
    }

    /** Whether no orderly stop is recorded, as after a crash or a failure of the database. */
    public static boolean isLeftOpen(DataDirectory data) {
        return new DatabaseFingerprint(data).trace() == Trace.UNKNOWN;
    }

    Trace trace() {
        List<String> line = read();
        if (line.isEmpty() || !line.get(0).equals(CLOSED)) {
            return Trace.UNKNOWN;
        }
        try {
            boolean isSame = line.equals(closedLine(line.get(1), line.get(2)));
            return isSame && !hasLog() ? Trace.UNTOUCHED : Trace.TOUCHED;
        } catch (IOException unreadable) {
            return Trace.TOUCHED;
        }
    }

    /** Index of an entry of this journal that the database held at least; -1 when not known. */
    long appliedIndex(UUID journal) {
        List<String> line = read();
        boolean isOfJournal = !line.isEmpty() && line.get(1).equals(journal.toString());
        return isOfJournal ? Long.parseLong(line.get(2)) : -1;
    }

    /** Whether the database was closed cleanly beside this journal, and no other one was in use. */
    boolean isClosed(UUID journal) {
        return read().containsAll(List.of(CLOSED, journal.toString()))
                && reachedNames().stream().allMatch(name -> name.startsWith(journal + "."));
    }

    /** Whether the records say that a database with this entry is in use, or was at a kill. */
    boolean isOpenWith(UUID journal, long index) {
        long recorded = appliedIndex(journal);
        return read().equals(openLine(journal, recorded))
                && recorded <= index
                && reachedNames().equals(List.of(journal + "." + recorded));
    }

    /** As {@link #appliedIndex}, but not taken back by a backup that was unpacked here. */
    long reachedIndex(UUID journal) {
        String prefix = journal + ".";
        return reachedNames().stream()
                .filter(name -> name.matches(Pattern.quote(prefix) + "\\d{1,18}"))
                .mapToLong(name -> Long.parseLong(name.substring(prefix.length())))
                .max()
                .orElse(-1);
    }

    private List<String> reachedNames() {
        String[] names = reached.toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    private void markReached(UUID journal, long index) throws IOException {
        // A higher index that returned after a power failure would make the database an older copy.
        boolean isLowered = reachedIndex(journal) > index;
        Path marker = reached.resolve(journal + "." + index);
        for (String name : reachedNames()) {
            Files.move(reached.resolve(name), marker, StandardCopyOption.ATOMIC_MOVE);
        }
        if (Files.notExists(reached)) {
            Files.createDirectory(reached, FileTree.OWNER_ONLY);
        }
        if (Files.notExists(marker)) {
            Files.createFile(marker, FileTree.OWNER_FILE);
        }
        if (isLowered) {
            DurableFiles.sync(reached);
        }
    }

    /** The words of the file before the checksum; none if it is missing or damaged. */
    private List<String> read() {
        try {
            Matcher line = LINE.matcher(Files.readString(file).strip());
            if (!line.matches()) {
                return List.of();
            }
            String words = line.group("words");
            String checksum = line.group("checksum");
            boolean isIntact = checksum == null || checksum.equals(checksumOf(words));
            return isIntact ? List.of(words.split(" ")) : List.of();
        } catch (IOException none) {
            return List.of();
        }
    }

    /** Deletes the write-ahead log of a killed daemon if the database was replaced since. */
    void discardOrphanedWal() throws IOException {
        DatabasePosition continued = OrphanedWal.ofAnother(database).orElse(null);
        if (continued == null) {
            return;
        }
        // First, so that a crash in between leaves either the log or this record.
        if (continued.journalId().isPresent()) {
            write(openLine(continued.journalId().get(), continued.appliedIndex()));
        }
        OrphanedWal.discard(database);
    }

    /** Records how far the open database has come: an older copy is known by that. */
    void recordReached(UUID journal, long appliedIndex) {
        try {
            boolean isLowered = appliedIndex(journal) > appliedIndex;
            markReached(journal, appliedIndex); // first, as it needs no space
            write(openLine(journal, appliedIndex));
            if (isLowered) { // after a power failure, the higher index would count as lost entries
                DurableFiles.sync(file);
            }
        } catch (IOException e) {
            LOG.debug("cannot record the journal position of the database in {}", file, e);
        }
    }

    /** Replaces the record that a backup has brought by that of the database before it. */
    void recordReplaced(UUID journal) throws IOException {
        if (reachedIndex(journal) > appliedIndex(journal)) {
            write(openLine(journal, reachedIndex(journal)));
            DurableFiles.sync(file);
        }
    }

    private static List<String> openLine(UUID journal, long appliedIndex) {
        return List.of("open", journal.toString(), Long.toString(appliedIndex), "0", "0");
    }

    /** Records the state of the closed database, if it was closed cleanly. */
    void recordClosed() throws IOException {
        boolean isClean = !hasLog() && !SqliteStore.hasFailed(database);
        DatabasePosition position = isClean ? position() : DatabasePosition.NONE;
        if (position.journalId().isPresent()) {
            recordReached(position.journalId().get(), position.appliedIndex());
            try {
                write(
                        closedLine(
                                position.journalId().get().toString(),
                                Long.toString(position.appliedIndex())));
            } catch (IOException e) {
                SystemError.requireDiskFull(e);
            }
        }
    }

    private void write(List<String> words) throws IOException {
        String line = String.join(" ", words);
        Files.writeString(file, line + " " + checksumOf(line) + "\n");
    }

    /** A flipped digit of the entry would make a database that lags look like an older copy. */
    private static String checksumOf(String line) {
        CRC32C crc = new CRC32C();
        crc.update(line.getBytes(StandardCharsets.US_ASCII));
        return Long.toHexString(crc.getValue());
    }

    private boolean hasLog() {
        return Files.exists(database.resolveSibling(database.getFileName() + "-wal"));
    }

    private DatabasePosition position() {
        try {
            return DatabasePosition.of(database).orElse(DatabasePosition.NONE);
        } catch (StoreException damaged) {
            return DatabasePosition.NONE;
        }
    }

    private List<String> closedLine(String journal, String appliedIndex) throws IOException {
        BasicFileAttributes now = Files.readAttributes(database, BasicFileAttributes.class);
        long mtimeNanos = now.lastModifiedTime().to(TimeUnit.NANOSECONDS);
        return List.of(
                CLOSED,
                journal,
                appliedIndex,
                Long.toString(mtimeNanos),
                Long.toString(now.size()));
    }
}
