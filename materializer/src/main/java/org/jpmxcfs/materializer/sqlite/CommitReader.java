package org.jpmxcfs.materializer.sqlite;

import java.io.File;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;

/**
 * Reads the transactions of a database that pmxcfs is writing, one by one, from its write-ahead
 * log. It takes no lock and opens nothing for writing, so pmxcfs does not notice it. SQLite's page
 * "Database File Format" describes the log and the pages. One thread.
 *
 * <p>Pages are not trusted: those in the database have no checksum, and a checkpoint may be writing
 * them. What cannot be read is missing from its transaction.
 */
public final class CommitReader implements AutoCloseable {
    private static final int FRAME_HEADER_BYTES = 24;
    private static final int FRAME_SIZE_OFFSET = 4; // of the database; 0 within a transaction
    private static final int FRAME_SALT_OFFSET = 8;
    private static final int FRAME_SUM_OFFSET = 16;
    private static final int FIRST_FREE_PAGE = 2; // behind that of the schema
    private static final int AUTO_VACUUM_OFFSET = 52; // in the database; not 0 if it is on
    private static final int MAP_ENTRY_BYTES = 5;
    private static final int DIRECTORY = 4; // DT_DIR in <dirent.h>
    private static final byte INTERIOR = 5;
    private static final byte LEAF = 13;

    private final Path database;
    private final Path logFile;
    private final Map<Integer, TablePage> known = new HashMap<>(); // as of the last transaction
    private Set<Integer> used = Set.of(); // the pages of the table; others may have old rows
    private FileChannel log; // null while there is none
    private Object identity; // of the open log
    private Named named; // at the last look; null before the first
    private boolean isInterrupted;
    private boolean hasPageMaps; // as with auto_vacuum
    private WalHeader header; // of the open log; null while it has none
    private long offset; // behind the last transaction
    private long sum; // at that offset

    /**
     * The files that have the names of database and log.
     *
     * @param emptySince tells empty logs apart, which may get the same inode; 0 for all others
     */
    private record Named(FileIdentity database, FileIdentity log, long emptySince) {}

    /** What a page of the table holds: rows, or pages with rows. */
    private record TablePage(List<Integer> children, Map<Long, Integer> cells, boolean isDamaged) {
        private static final TablePage NONE = new TablePage(List.of(), Map.of(), false);
        private static final TablePage DAMAGED = new TablePage(List.of(), Map.of(), true);
    }

    /** Begins with the oldest transaction in the log of this database. */
    public CommitReader(Path database) {
        this.database = database;
        this.logFile = DatabaseFiles.beside(database, "-wal");
    }

    /**
     * A transaction. It has the rows of all pages that were written, so it also has rows that did
     * not change. It has none if one of these pages is damaged.
     */
    public static final class Commit {
        private final Map<Integer, ByteBuffer> pages;
        private final Map<Long, ByteBuffer> cells = new HashMap<>(); // each at its own position
        private final Set<Long> removed = new HashSet<>();

        private Commit(Map<Integer, ByteBuffer> pages) {
            this.pages = pages;
        }

        /** The inodes of all rows on the pages. */
        public Set<Long> inodes() {
            return cells.keySet();
        }

        /** The inodes of the rows that were deleted. */
        public Set<Long> removed() {
            return removed;
        }

        /** The version of a row; -1 if it is damaged. */
        public long version(long inode) {
            return parsed(() -> versionIn(new Cell(cells.get(inode)).start())).orElse(-1L);
        }

        /** A row; null if it is damaged, or a part of it cannot be found. */
        public Transfer.Row row(long inode) {
            ByteBuffer cell = cells.get(inode);
            return cell == null
                    ? null
                    : parsed(() -> new Cell(cell).record(pages))
                            .flatMap(record -> parsed(() -> decode(inode, record)))
                            .orElse(null);
        }
    }

    /** The next transaction; null while there is none. */
    public Commit next() throws IOException {
        Commit next = header != null ? read() : null;
        if (next != null) {
            return next;
        }
        File file = logFile.toFile();
        long emptySince = file.length() == 0 ? file.lastModified() : 0;
        Named now = new Named(FileIdentity.of(database), FileIdentity.of(logFile), emptySince);
        if (!now.equals(named)) {
            findLog();
            isInterrupted = named != null;
            named = now;
        }
        return log != null && (isCurrent() || begin()) ? read() : null;
    }

    /**
     * Whether the log was created, replaced or deleted since the last call. Another program may
     * have changed the database then, without a transaction in any log that was read.
     */
    public boolean wasInterrupted() {
        boolean was = isInterrupted;
        isInterrupted = false;
        return was;
    }

    /** Goes on with the log that pmxcfs writes now, which need not have a name. */
    public void findLog() throws IOException {
        Optional<Path> live = LiveDatabase.logOf(database);
        Object found = live.map(file -> FileIdentity.of(file).key()).orElse(null);
        if (log != null && found != null && found.equals(identity)) {
            return;
        }
        close();
        known.clear();
        used = Set.of();
        try {
            log = live.isPresent() ? FileChannel.open(live.get()) : null;
            identity = found;
        } catch (NoSuchFileException stopped) {
            // The next log gets the name.
        }
    }

    /** Whether what was read last is the end of the present log, and not of an earlier one. */
    private boolean isCurrent() throws IOException {
        return header != null && header.equals(readHeader());
    }

    /** Begins at the start of the log; false if it has none yet. */
    private boolean begin() throws IOException {
        header = readHeader();
        if (header == null) {
            return false;
        }
        sum = header.checksum();
        offset = WalHeader.BYTES;
        return true;
    }

    /** Null if the log has no header, or it is being written. */
    private WalHeader readHeader() throws IOException {
        ByteBuffer start = bytes(log, 0, WalHeader.BYTES);
        return start == null ? null : WalHeader.parse(start).orElse(null);
    }

    private Commit read() throws IOException {
        Map<Integer, ByteBuffer> pages = new HashMap<>();
        int pageBytes = header.pageBytes();
        long now = sum;
        long at = offset;
        while (true) {
            ByteBuffer frame = bytes(log, at, FRAME_HEADER_BYTES + pageBytes);
            if (frame == null || frame.getLong(FRAME_SALT_OFFSET) != header.salt()) {
                return null;
            }
            now = header.addToChecksum(now, frame, 0, FRAME_SALT_OFFSET);
            now = header.addToChecksum(now, frame, FRAME_HEADER_BYTES, pageBytes);
            if (now != frame.getLong(FRAME_SUM_OFFSET)) {
                return null;
            }
            at += frame.capacity();
            pages.put(frame.getInt(0), frame.slice(FRAME_HEADER_BYTES, pageBytes));
            if (frame.getInt(FRAME_SIZE_OFFSET) != 0) { // the last one of a transaction
                sum = now;
                offset = at;
                return commit(pages);
            }
        }
    }

    /** Finds the rows, and those that the same pages had before. */
    private Commit commit(Map<Integer, ByteBuffer> pages) throws IOException {
        if (used.isEmpty()) {
            try (FileChannel file = FileChannel.open(database)) {
                ByteBuffer setting = bytes(file, AUTO_VACUUM_OFFSET, Integer.BYTES);
                hasPageMaps = setting != null && setting.getInt(0) != 0;
            }
            used = pagesFrom(rootPage());
        }
        Commit commit = new Commit(pages);
        boolean isRestructured = false;
        for (Map.Entry<Integer, ByteBuffer> page : pages.entrySet()) {
            int number = page.getKey();
            if (used.contains(number)) {
                TablePage before = tablePage(number);
                commit.removed.addAll(before.cells.keySet());
                isRestructured |= !before.children.isEmpty();
            }
            TablePage now = mayBeOfTable(number) ? tablePage(page.getValue()) : TablePage.NONE;
            isRestructured |= !now.children.isEmpty();
            known.put(number, now);
        }
        if (isRestructured) {
            Set<Integer> released = used;
            used = pagesFrom(rootPage());
            released.removeAll(used);
            for (int number : released) {
                commit.removed.addAll(tablePage(number).cells.keySet());
            }
        }
        for (Map.Entry<Integer, ByteBuffer> page : pages.entrySet()) {
            if (used.contains(page.getKey())) {
                if (known.get(page.getKey()).isDamaged) {
                    return new Commit(Map.of());
                }
                known.get(page.getKey())
                        .cells
                        .forEach((inode, position) ->
                                commit.cells.put(
                                        inode, page.getValue().duplicate().position(position)));
            }
        }
        commit.removed.removeAll(commit.cells.keySet());
        return commit;
    }

    /** That of the first table that a database gets. */
    private int rootPage() {
        return hasPageMaps ? FIRST_FREE_PAGE + 1 : FIRST_FREE_PAGE;
    }

    /** A map of pages stands before those that it describes. */
    private boolean mayBeOfTable(int number) {
        int mapDistance = header.pageBytes() / MAP_ENTRY_BYTES + 1;
        return number >= FIRST_FREE_PAGE
                && !(hasPageMaps && (number - FIRST_FREE_PAGE) % mapDistance == 0);
    }

    /** This page of the table, and all below it. */
    private Set<Integer> pagesFrom(int number) throws IOException {
        Set<Integer> pages = new HashSet<>();
        Deque<Integer> left = new ArrayDeque<>(List.of(number));
        while (!left.isEmpty()) {
            int next = left.pop();
            // Pages of different transactions can form a cycle.
            if (mayBeOfTable(next) && pages.add(next)) {
                left.addAll(tablePage(next).children);
            }
        }
        return pages;
    }

    private TablePage tablePage(int number) throws IOException {
        TablePage last = known.get(number);
        if (last == null) {
            try (FileChannel file = FileChannel.open(database)) {
                int pageBytes = header.pageBytes();
                ByteBuffer page = bytes(file, (number - 1L) * pageBytes, pageBytes);
                last = page == null ? TablePage.NONE : tablePage(page);
            }
            known.put(number, last);
        }
        return last;
    }

    /** Empty if a position, size or value in the bytes is impossible. */
    private static <T> Optional<T> parsed(Supplier<T> parser) {
        try {
            return Optional.ofNullable(parser.get());
        } catch (BufferUnderflowException
                | IndexOutOfBoundsException
                | IllegalArgumentException damaged) {
            return Optional.empty();
        }
    }

    private static TablePage tablePage(ByteBuffer page) {
        return parsed(() -> decodePage(page)).orElse(TablePage.DAMAGED);
    }

    private static TablePage decodePage(ByteBuffer page) {
        byte type = page.get(0);
        if (type != LEAF && type != INTERIOR) {
            return TablePage.NONE;
        }
        int count = page.getShort(3) & 0xffff;
        int pointers = type == LEAF ? 8 : 12;
        List<Integer> children = new ArrayList<>();
        Map<Long, Integer> cells = new HashMap<>();
        for (int i = 0; i < count; i++) {
            int position = page.getShort(pointers + 2 * i) & 0xffff;
            if (type == INTERIOR) {
                children.add(page.getInt(position));
            } else {
                cells.put(new Cell(page.duplicate().position(position)).inode, position);
            }
        }
        if (type == INTERIOR) {
            children.add(page.getInt(8));
        }
        return new TablePage(children, cells, false);
    }

    /** A row as it is stored: a part on its page, and the rest on pages of its own. */
    private static final class Cell {
        private final ByteBuffer page;
        private final int size;
        private final long inode;

        Cell(ByteBuffer from) {
            page = from.duplicate();
            size = (int) number(page);
            inode = number(page);
        }

        /** What the page has of it: all, or more than everything but the content. */
        ByteBuffer start() {
            int usable = page.capacity();
            int here = size;
            if (size > usable - 35) {
                int least = (usable - 12) * 32 / 255 - 23;
                int fitting = least + (size - least) % (usable - 4);
                here = fitting <= usable - 35 ? fitting : least;
            }
            return page.slice(page.position(), here);
        }

        ByteBuffer record(Map<Integer, ByteBuffer> pages) {
            int usable = page.capacity();
            if (size > (long) usable * pages.size()) {
                return null;
            }
            ByteBuffer record = ByteBuffer.allocate(size).put(start());
            int here = record.position();
            int next = here < size ? page.getInt(page.position() + here) : 0;
            while (record.hasRemaining()) {
                ByteBuffer more = pages.get(next);
                if (more == null) {
                    return null;
                }
                next = more.getInt(0);
                record.put(more.slice(4, Math.min(record.remaining(), usable - 4)));
            }
            return record.flip();
        }
    }

    /** A row of the table that {@link Schema#TREE} makes; the inode is its key. */
    private static Transfer.Row decode(long inode, ByteBuffer record) {
        int[] types = types(record);
        integer(record, types[0]);
        long parent = integer(record, types[1]);
        long version = integer(record, types[2]);
        int writer = (int) integer(record, types[3]);
        long mtime = integer(record, types[4]) & 0xffffffffL;
        boolean isDirectory = integer(record, types[5]) == DIRECTORY;
        String name = Names.ofBytes(bytes(record, types[6]));
        byte[] data = bytes(record, types[7]);
        return new Transfer.Row(
                inode, parent, version, writer, mtime, isDirectory, inode == 0 ? "" : name, data);
    }

    private static long versionIn(ByteBuffer record) {
        int[] types = types(record);
        integer(record, types[0]);
        integer(record, types[1]);
        return integer(record, types[2]);
    }

    /** The types of its values, which follow. */
    private static int[] types(ByteBuffer record) {
        int[] types = new int[8];
        int headerBytes = (int) number(record);
        for (int i = 0; i < types.length; i++) {
            types[i] = (int) number(record);
        }
        record.position(headerBytes);
        return types;
    }

    private static long integer(ByteBuffer record, int type) {
        int[] sizes = {0, 1, 2, 3, 4, 6, 8, 0, 0, 0};
        long value = type == 9 ? 1 : 0;
        for (int i = 0; i < sizes[type]; i++) {
            value = i == 0 ? record.get() : value << 8 | record.get() & 0xff;
        }
        return value;
    }

    private static byte[] bytes(ByteBuffer record, int type) {
        int size = type < 12 ? 0 : (type - 12) / 2;
        if (size > record.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[size];
        record.get(bytes);
        return bytes;
    }

    /** A number of one to nine bytes. */
    private static long number(ByteBuffer from) {
        long value = 0;
        for (int i = 0; i < 8; i++) {
            byte next = from.get();
            value = value << 7 | next & 0x7f;
            if (next >= 0) {
                return value;
            }
        }
        return value << 8 | from.get() & 0xff;
    }

    /** That many bytes; null if the file ends before. */
    private static ByteBuffer bytes(FileChannel file, long from, int count) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count);
        while (bytes.hasRemaining()) {
            if (file.read(bytes, from + bytes.position()) < 0) {
                return null;
            }
        }
        return bytes.flip();
    }

    @Override
    public void close() throws IOException {
        header = null;
        if (log != null) {
            log.close();
            log = null;
        }
    }
}
