package org.jpmxcfs.materializer.history;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Coded;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.BinarySearch;

/**
 * The changes of consecutive entries, to be looked up by name: immutable bytes, mostly in a file,
 * of which only little is read. A missing or corrupt file is rebuilt from the journal. One thread.
 *
 * <p>Before anything but the range, the times and the end is read, {@link #isIntact} must be true.
 *
 * <p>After the header follow the {@link TimeSpan}, the changes in their order, the authors, the
 * numbers of those whose changes are omitted, and the names with the changes of each. The last
 * section locates the names by number, then lists the numbers in alphabetical order.
 *
 * <p>Files that services rewrite all the time make up nearly all changes of an idle cluster. A
 * stored part omits their changes; {@link HistoryIndex} reads the entries again if they are needed.
 */
final class IndexPart {
    /** Stands for the journal in parts that are never stored. */
    private static final UUID IN_MEMORY = new UUID(0, 0);

    private static final RecordPosition UNKNOWN = new RecordPosition(0, 0);

    private static final int MAGIC = 0x3549_504a; // "JPI5"
    private static final int MAGIC_WITHOUT_TIMES = 0x3449_504a; // "JPI4": it has no TimeSpan
    private static final int JOURNAL_AT = 8; // after magic and checksum
    private static final int RANGE_AT = JOURNAL_AT + 2 * Long.BYTES;
    private static final int AUTHORS_AT = RANGE_AT + 7 * Long.BYTES;
    private static final int OMITTED_AT = AUTHORS_AT + Integer.BYTES;
    private static final int NAMES_AT = OMITTED_AT + Integer.BYTES;
    private static final int NAME_COUNT_AT = NAMES_AT + Integer.BYTES;
    private static final int LENGTH_AT = NAME_COUNT_AT + Integer.BYTES;
    private static final int HEADER_BYTES = LENGTH_AT + Integer.BYTES;

    // The first byte of a change holds the ordinal of its PathChange.Kind and these flags.
    private static final int KIND = 0x0f;
    private static final int HAS_REQUEST = 0x10;
    private static final int REPLACES = 0x20;
    private static final int WHOLE = 0x40;
    private static final int HAS_TARGET = 0x80;

    // The number after a name holds the count of its changes and these flags.
    private static final int WAS_DIRECTORY = 1;
    private static final int IS_OMITTED = 2;
    private static final int COUNT_SHIFT = 2;

    /** How far behind a part the authors of its changes are searched: 20 s with 64 nodes. */
    static final int LATE_AUTHOR_ENTRIES = 2 << 10;

    private static final int UNKNOWN_AUTHOR = 0; // its number; it has no process

    /** About as many names as one search reads. */
    private static final int NAMES_A_SEARCH = 16;

    private static final int FILTER_BITS_A_NAME = 32;

    private static final int READ_BYTES = 64 << 10;

    private final ByteBuffer bytes;
    private final Mapping mapping; // null for a part in memory
    private final long firstIndex;
    private final long lastIndex;
    private final int nameCount;
    private final int placesAt; // of the names, by number
    private boolean isChecked;
    private List<Author> authors; // null unless the part was found intact
    private final List<Author> omittedAuthors = new ArrayList<>();
    private final Map<String, List<LocatedChange>> lookedUp = new HashMap<>(); // by name
    private int searchCount;
    private BitSet filter; // by the hashes of its files; null until searches have cost as much

    /** A change with what is needed to read its content. */
    record LocatedChange(PathChange change, RecordPosition place, boolean isWhole) {}

    /** Where mapped bytes are stored. */
    private record Mapping(Path file, long offset) {
        /** A bad block fails a read, but ends the process if it is reached through the mapping. */
        boolean isReadable(int length) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                return isReadable(channel, length);
            } catch (NoSuchFileException joined) {
                return true; // the indexer has just read it into a larger file
            } catch (IOException e) {
                return false;
            }
        }

        boolean isReadable(FileChannel channel, int length) {
            ByteBuffer piece = ByteBuffer.allocate(Math.min(length, READ_BYTES));
            try {
                int count = 0;
                for (int done = 0; done < length && count >= 0; done += count) {
                    piece.clear().limit(Math.min(length - done, piece.capacity()));
                    count = channel.read(piece, offset + done);
                }
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    private IndexPart(ByteBuffer bytes) {
        this(bytes, null);
    }

    private IndexPart(ByteBuffer bytes, Mapping mapping) {
        this(bytes, mapping, bytes.getLong(RANGE_AT), bytes.getLong(RANGE_AT + Long.BYTES));
    }

    private IndexPart(ByteBuffer bytes, Mapping mapping, long firstIndex, long lastIndex) {
        this.bytes = bytes;
        this.mapping = mapping;
        this.firstIndex = firstIndex;
        this.lastIndex = lastIndex;
        this.nameCount = bytes.getInt(NAME_COUNT_AT);
        this.placesAt = bytes.limit() - 2 * nameCount * Integer.BYTES;
    }

    /**
     * Whether the checksum fits. The first call reads the whole part, so an index of hundreds of
     * parts must not ask all of them.
     */
    boolean isIntact() {
        if (isChecked) {
            return authors != null;
        }
        isChecked = true;
        if ((mapping == null || mapping.isReadable(bytes.limit()))
                && bytes.getInt(Integer.BYTES) == checksum(bytes)) {
            authors = new ArrayList<>(List.of(Author.UNKNOWN));
            ByteBuffer in = bytes.duplicate().position(bytes.getInt(AUTHORS_AT));
            while (in.position() < bytes.getInt(OMITTED_AT)) {
                int uid = (int) PackedNumbers.get(in);
                int loginUid = (int) PackedNumbers.get(in);
                String program = PackedNumbers.text(in);
                authors.add(new Author(uid, loginUid, 0, program, PackedNumbers.text(in), ""));
            }
            while (in.position() < bytes.getInt(NAMES_AT)) {
                omittedAuthors.add(authors.get((int) PackedNumbers.get(in)));
            }
        }
        return authors != null;
    }

    /**
     * Opens the parts in a file, oldest first. Leaves out what is of another version or of another
     * journal, and everything after it.
     */
    static List<IndexPart> open(Path file, UUID journalId) throws IOException {
        return open(file, journalId::equals);
    }

    static List<IndexPart> open(Path file, Predicate<UUID> isJournal) throws IOException {
        List<IndexPart> parts = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            ByteBuffer all = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            while (all.remaining() >= HEADER_BYTES) {
                Mapping mapping = new Mapping(file, all.position());
                if (!mapping.isReadable(channel, HEADER_BYTES)) {
                    break;
                }
                ByteBuffer rest = all.slice().order(ByteOrder.LITTLE_ENDIAN);
                int length = rest.getInt(LENGTH_AT);
                boolean isOurs =
                        (rest.getInt(0) == MAGIC || rest.getInt(0) == MAGIC_WITHOUT_TIMES)
                                && isJournal.test(
                                        new UUID(
                                                rest.getLong(JOURNAL_AT),
                                                rest.getLong(JOURNAL_AT + Long.BYTES)));
                if (!isOurs || length < HEADER_BYTES || length > rest.limit()) {
                    break;
                }
                parts.add(
                        new IndexPart(
                                rest.slice(0, length).order(ByteOrder.LITTLE_ENDIAN), mapping));
                all.position(all.position() + length);
            }
        }
        return parts;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate().position(JOURNAL_AT));
        return (int) crc.getValue();
    }

    byte[] toBytes() {
        byte[] copy = new byte[bytes.limit()];
        bytes.get(0, copy);
        return copy;
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    /** This part without the changes outside a range. Its names and times stay as they are. */
    IndexPart limitedTo(long first, long last) {
        return first <= firstIndex && last >= lastIndex
                ? this
                : new IndexPart(
                        bytes, mapping, Math.max(first, firstIndex), Math.min(last, lastIndex));
    }

    RecordPosition end() {
        return new RecordPosition(
                bytes.getLong(RANGE_AT + 2 * Long.BYTES), bytes.getLong(RANGE_AT + 3 * Long.BYTES));
    }

    /** The earliest request time of its entries, in milliseconds since 1970. */
    long oldestMillis() {
        return bytes.getLong(RANGE_AT + 4 * Long.BYTES);
    }

    /** The latest request time of its entries, in milliseconds since 1970. */
    long newestMillis() {
        return bytes.getLong(RANGE_AT + 6 * Long.BYTES);
    }

    /** Empty for a part that an earlier version has written. */
    Optional<TimeSpan> times() {
        if (bytes.getInt(0) == MAGIC_WITHOUT_TIMES) {
            return Optional.empty();
        }
        ByteBuffer in = bytes.duplicate().position(HEADER_BYTES);
        return Optional.of(TimeSpan.read(in, oldestMillis(), newestMillis()));
    }

    /** The time to which those of the changes are relative. */
    private long startMillis() {
        return bytes.getLong(RANGE_AT + 5 * Long.BYTES);
    }

    // --- changes --------------------------------------------------------------------------------

    /** The newest change of a name before an entry; null if there is none. */
    LocatedChange newestBefore(String name, long index) {
        List<LocatedChange> changes = changesOf(name);
        int place = firstFrom(changes, index) - 1;
        return place < 0 ? null : changes.get(place);
    }

    /** The oldest change of a name after an entry; null if there is none. */
    LocatedChange oldestAfter(String name, long index) {
        List<LocatedChange> changes = changesOf(name);
        int place = firstFrom(changes, index + 1);
        return place == changes.size() ? null : changes.get(place);
    }

    private static int firstFrom(List<LocatedChange> changes, long index) {
        return BinarySearch.firstFrom(changes.size(), i -> changes.get(i).change().index() < index);
    }

    /** The changes of a name, oldest first. They are kept: a search asks once for each of them. */
    List<LocatedChange> changesOf(String name) {
        return lookedUp.computeIfAbsent(name, this::read);
    }

    private List<LocatedChange> read(String name) {
        int place = firstNameFrom(name);
        return isName(place, name) ? located(rowsOf(place), name).toList() : List.of();
    }

    /** Releases the changes that it has returned by name. */
    void forget() {
        lookedUp.clear();
    }

    /** The changes of a directory and everything below it, oldest first. */
    List<PathChange> within(String directory) {
        return located(rowsWithin(directory), directory).map(LocatedChange::change).toList();
    }

    /** The renames among those. */
    List<PathChange> renamesWithin(String directory) {
        int rename = PathChange.Kind.RENAME.code();
        IntStream rows = rowsWithin(directory).filter(row -> (bytes.get(row) & KIND) == rename);
        return located(rows, directory).map(LocatedChange::change).toList();
    }

    private IntStream rowsWithin(String directory) {
        return namesWithin(directory).flatMap(this::rowsOf).sorted().distinct();
    }

    /** The changes at these positions, as those of a path. */
    private Stream<LocatedChange> located(IntStream rows, String path) {
        return rows.mapToObj(row -> located(bytes.duplicate().position(row), path))
                .filter(found -> found.change().index() >= firstIndex)
                .filter(found -> found.change().index() <= lastIndex);
    }

    private LocatedChange located(ByteBuffer in, String seenAt) {
        int head = in.get();
        long index = bytes.getLong(RANGE_AT) + PackedNumbers.get(in);
        long timeMillis = startMillis() + PackedNumbers.getSigned(in);
        int origin = (int) PackedNumbers.get(in);
        int author = (int) PackedNumbers.get(in);
        int pid = author == UNKNOWN_AUTHOR ? 0 : (int) PackedNumbers.get(in);
        String request = (head & HAS_REQUEST) == 0 ? "" : PackedNumbers.text(in);
        Author by = withProcess(authors.get(author), pid, request);
        String path = name(in);
        String target = (head & HAS_TARGET) == 0 ? null : name(in);
        int sizeBefore = (int) PackedNumbers.getSigned(in);
        int sizeAfter = (int) PackedNumbers.getSigned(in);
        RecordPosition place = new RecordPosition(PackedNumbers.get(in), PackedNumbers.get(in));
        PathChange.Kind kind = Coded.find(PathChange.Kind.values(), head & KIND).orElseThrow();
        PathChange change =
                new PathChange(
                        index,
                        index,
                        origin,
                        timeMillis,
                        by,
                        kind,
                        path,
                        target,
                        (head & REPLACES) != 0,
                        sizeBefore,
                        sizeAfter,
                        kind == PathChange.Kind.TAKEOVER ? transfer(in) : null);
        return new LocatedChange(change.seenAt(seenAt), place, (head & WHOLE) != 0);
    }

    private TransferSummary transfer(ByteBuffer in) {
        Transfer.Source source =
                Coded.find(Transfer.Source.values(), (int) PackedNumbers.get(in)).orElseThrow();
        int node = (int) PackedNumbers.get(in);
        long version = PackedNumbers.get(in);
        Transfer.Begun begun = new Transfer.Begun(source, node, version, PackedNumbers.text(in));
        int put = (int) PackedNumbers.get(in);
        int removed = (int) PackedNumbers.get(in);
        Map<String, TransferSummary.Sizes> sizes = new TreeMap<>();
        for (long left = PackedNumbers.get(in); left > 0; left--) {
            String name = name(in);
            int before = (int) PackedNumbers.getSigned(in);
            sizes.put(name, new TransferSummary.Sizes(before, (int) PackedNumbers.getSigned(in)));
        }
        return new TransferSummary(begun, put, removed, sizes);
    }

    private static Author withProcess(Author author, int pid, String request) {
        return new Author(
                author.uid(), author.loginUid(), pid, author.program(), author.apiUser(), request);
    }

    // --- names, by their place in alphabetical order --------------------------------------------

    /**
     * Whether a path has changed. Transfers do not count, because they do not say which paths are
     * directories.
     */
    boolean changes(String name) {
        return omits(name)
                || read(name).stream()
                        .anyMatch(found -> found.change().kind() != PathChange.Kind.TAKEOVER);
    }

    /**
     * False only if neither a file nor a temporary one for it has changed. This is a Bloom filter,
     * because a rebuild asks thousands of parts for each file.
     */
    boolean mayChange(String target) {
        if (filter == null) {
            if (++searchCount <= nameCount / NAMES_A_SEARCH || !isIntact()) {
                return true;
            }
            filter = new BitSet(Integer.highestOneBit(2 * nameCount + 1) * FILTER_BITS_A_NAME);
            for (int place = 0; place < nameCount; place++) {
                int hash = AtomicWrites.targetOf(nameAt(place)).hashCode();
                filter.set(bitOf(hash));
                filter.set(bitOf(rehash(hash)));
            }
        }
        int hash = target.hashCode();
        return filter.get(bitOf(hash)) && filter.get(bitOf(rehash(hash)));
    }

    private int bitOf(int hash) {
        return hash & (filter.size() - 1);
    }

    /** Fibonacci hashing, with its best bits lowest. */
    private static int rehash(int hash) {
        return Integer.reverse(hash * 0x9E37_79B9);
    }

    /** All paths that have changed, including files whose changes are omitted. */
    Stream<String> paths() {
        return IntStream.range(0, nameCount).mapToObj(this::nameAt);
    }

    boolean names(String name) {
        return isName(firstNameFrom(name), name);
    }

    boolean hasTransfer() {
        return isName(0, "");
    }

    /** Whether a path was that of a directory, or something was below it. */
    boolean wasDirectory(String name) {
        int below = firstNameFrom(name + '/');
        return hasFlag(WAS_DIRECTORY, name)
                || below < nameCount && nameAt(below).startsWith(name + '/');
    }

    /** Whether changes of a file are omitted, or of temporary files that replace it. */
    boolean omits(String target) {
        return isIntact() && !omittedAuthors.isEmpty() && hasFlag(IS_OMITTED, target);
    }

    /** Whether changes of some files are omitted that are in a directory, at any depth. */
    boolean omitsWithin(String directory, Predicate<String> isWanted) {
        return namesWithin(directory)
                .anyMatch(place -> hasFlag(IS_OMITTED, place) && isWanted.test(nameAt(place)));
    }

    /** The authors of the omitted changes, without process and request. */
    List<Author> omittedAuthors() {
        return omittedAuthors;
    }

    private boolean hasFlag(int flag, String name) {
        int place = firstNameFrom(name);
        return isName(place, name) && hasFlag(flag, place);
    }

    private boolean hasFlag(int flag, int place) {
        return (PackedNumbers.get(listAt(place)) & flag) != 0;
    }

    /** The names of a directory and of everything below it. */
    private IntStream namesWithin(String directory) {
        if (directory.isEmpty()) {
            return IntStream.range(0, nameCount);
        }
        int own = firstNameFrom(directory);
        int first = firstNameFrom(directory + '/');
        int end = firstNameFrom(directory + (char) ('/' + 1));
        return IntStream.concat(
                IntStream.range(own, isName(own, directory) ? own + 1 : own),
                IntStream.range(first, end));
    }

    /** Place of the first name that is not before {@code name}. */
    private int firstNameFrom(String name) {
        return BinarySearch.firstFrom(nameCount, i -> nameAt(i).compareTo(name) < 0);
    }

    private boolean isName(int place, String name) {
        return place < nameCount && nameAt(place).equals(name);
    }

    private String nameAt(int place) {
        return PackedNumbers.text(named(numberAt(place)));
    }

    /** The positions of the changes of a name. */
    private IntStream rowsOf(int place) {
        ByteBuffer in = listAt(place);
        int[] rows = new int[(int) (PackedNumbers.get(in) >>> COUNT_SHIFT)];
        int row = 0;
        for (int i = 0; i < rows.length; i++) {
            row += (int) PackedNumbers.get(in);
            rows[i] = row;
        }
        return IntStream.of(rows);
    }

    /** What follows a name: the count of its changes with flags, and their positions. */
    private ByteBuffer listAt(int place) {
        ByteBuffer in = named(numberAt(place));
        int length = (int) PackedNumbers.get(in);
        return in.position(in.position() + length);
    }

    private int numberAt(int place) {
        return bytes.getInt(placesAt + (nameCount + place) * Integer.BYTES);
    }

    private ByteBuffer named(int number) {
        return bytes.duplicate().position(bytes.getInt(placesAt + number * Integer.BYTES));
    }

    private String name(ByteBuffer in) {
        return PackedNumbers.text(named((int) PackedNumbers.get(in)));
    }

    // --- writing --------------------------------------------------------------------------------

    /** Collects the changes of consecutive entries. */
    static final class Builder {
        private final long firstIndex;
        private final List<LocatedChange> changes = new ArrayList<>();
        private final Set<String> directories = new HashSet<>(); // paths that were directories
        private final TimeSpan times = new TimeSpan();
        private int revision;

        Builder(long firstIndex) {
            this.firstIndex = firstIndex;
        }

        /** Grows whenever a change is added or gets its user. */
        int revision() {
            return revision;
        }

        int changeCount() {
            return changes.size();
        }

        /**
         * Applies the next entry and adds its change, if it makes one. Its position may be null.
         */
        void apply(Entry entry, RecordPosition place, Replayer replayer) throws IOException {
            times.add(entry, place);
            LateAuthor.of(entry).ifPresent(this::name);
            PathChange change = replayer.change(entry);
            if (change == null) {
                return;
            }
            RecordPosition at = place == null ? UNKNOWN : place;
            changes.add(new LocatedChange(change, at, isWhole(change, entry.mutation())));
            revision++;
            if (replayer.isDirectoryChanged()) {
                directories.add(change.path());
                directories.add(change.place());
            }
        }

        /**
         * Gives the changes the authors that the next entries name.
         *
         * @param end the position of the part's last entry; may be null
         */
        void nameFromLater(Timeline timeline, long lastIndex, RecordPosition end)
                throws IOException {
            if (lastIndex >= timeline.lastIndex()) {
                return;
            }
            // A short part has large entries, and so may the next one.
            long count = Math.min(LATE_AUTHOR_ENTRIES, lastIndex - firstIndex + 1);
            try (JournalReader later = timeline.source().reader(lastIndex + 1, end)) {
                for (int i = 0; i < count; i++) {
                    Entry entry = later.next();
                    if (entry == null || entry.index() > timeline.lastIndex()) {
                        return;
                    }
                    LateAuthor.of(entry).ifPresent(this::name);
                }
            }
        }

        /** Changes that are in an earlier part stay as they are. */
        private void name(LateAuthor late) {
            for (int i = changes.size() - 1;
                    i >= 0 && changes.get(i).change().index() >= late.firstIndex();
                    i--) {
                LocatedChange old = changes.get(i);
                changes.set(
                        i,
                        new LocatedChange(late.applyTo(old.change()), old.place(), old.isWhole()));
            }
            revision++;
        }

        /** Whether the entry alone determines the whole content after the change. */
        private static boolean isWhole(PathChange change, Mutation mutation) {
            if (mutation instanceof Mutation.Write write) {
                return write.offset() == 0 && write.data().length >= change.sizeAfter();
            }
            return change.kind() == PathChange.Kind.CREATE
                    || change.kind() == PathChange.Kind.TRUNCATE && change.sizeAfter() == 0;
        }

        /** The part with all changes, to be used in memory. */
        IndexPart whole(long lastIndex) {
            return new Encoder(this).encode(Set.of(), IN_MEMORY, lastIndex, UNKNOWN);
        }

        /** The part to be stored, without files that have at least {@code frequentMin} changes. */
        IndexPart stored(UUID journalId, long lastIndex, RecordPosition end, int frequentMin) {
            Map<String, Integer> counts = new HashMap<>();
            changes.forEach(located -> counts.merge(fileOf(located.change()), 1, Integer::sum));
            // What a transfer changed depends on contents, which are not read again.
            boolean hasTransfer = counts.containsKey("");
            counts.values().removeIf(count -> hasTransfer || count < frequentMin);
            return new Encoder(this).encode(counts.keySet(), journalId, lastIndex, end);
        }

        private static String fileOf(PathChange change) {
            return AtomicWrites.targetOf(change.place());
        }

        /** Whether a change affects one of these files only, or a temporary one for it. */
        private boolean isOfOne(PathChange change, Set<String> files) {
            String file = fileOf(change);
            boolean isTemporary = !change.path().equals(file);
            return files.contains(file)
                    && AtomicWrites.targetOf(change.path()).equals(file)
                    && !(isTemporary && directories.contains(change.path()));
        }
    }

    /** Encodes changes as {@link IndexPart} reads them. */
    private static final class Encoder {
        private final Builder part;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private final Map<String, Name> names = new TreeMap<>();
        // Without process and request, in which they differ most.
        private final Map<Author, Integer> authors = new LinkedHashMap<>();

        private record Name(int number, List<Integer> rows) {}

        Encoder(Builder part) {
            this.part = part;
        }

        IndexPart encode(Set<String> omitted, UUID journalId, long lastIndex, RecordPosition end) {
            part.times.write(out);
            Set<Integer> omittedAuthors = new HashSet<>();
            for (LocatedChange located : part.changes) {
                if (part.isOfOne(located.change(), omitted)) {
                    omittedAuthors.add(numberOf(located.change().by()));
                } else {
                    put(located);
                }
            }
            omitted.forEach(this::named);
            int authorsAt = position();
            authors.keySet().forEach(this::put);
            int omittedAt = position();
            omittedAuthors.forEach(number -> PackedNumbers.put(out, number));
            int namesAt = position();
            int[] places = new int[names.size()];
            names.forEach((text, name) -> {
                places[name.number] = position();
                put(text, name, omitted.contains(text));
            });
            int length = position() + 2 * places.length * Integer.BYTES;
            ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
            bytes.position(JOURNAL_AT);
            bytes.putLong(journalId.getMostSignificantBits());
            bytes.putLong(journalId.getLeastSignificantBits());
            bytes.putLong(part.firstIndex).putLong(lastIndex);
            bytes.putLong(end.segment()).putLong(end.offset());
            bytes.putLong(part.times.oldestMillis())
                    .putLong(part.times.oldestMillis())
                    .putLong(part.times.newestMillis());
            bytes.putInt(authorsAt).putInt(omittedAt).putInt(namesAt);
            bytes.putInt(places.length).putInt(length);
            bytes.put(out.toByteArray());
            IntStream.of(places).forEach(bytes::putInt);
            names.values().forEach(name -> bytes.putInt(name.number));
            bytes.flip().putInt(0, MAGIC).putInt(Integer.BYTES, checksum(bytes));
            IndexPart encoded = new IndexPart(bytes);
            encoded.isIntact(); // reads the authors
            return encoded;
        }

        private int position() {
            return HEADER_BYTES + out.size();
        }

        private Name named(String text) {
            return names.computeIfAbsent(text, t -> new Name(names.size(), new ArrayList<>()));
        }

        private int numberOf(Author author) {
            return author.isKnown()
                    ? authors.computeIfAbsent(withProcess(author, 0, ""), a -> authors.size() + 1)
                    : UNKNOWN_AUTHOR;
        }

        private void put(LocatedChange located) {
            PathChange change = located.change();
            int row = position();
            out.write(
                    change.kind().code()
                            | (change.by().apiRequest().isEmpty() ? 0 : HAS_REQUEST)
                            | (change.replaces() ? REPLACES : 0)
                            | (located.isWhole() ? WHOLE : 0)
                            | (change.target() == null ? 0 : HAS_TARGET));
            PackedNumbers.put(out, change.index() - part.firstIndex);
            PackedNumbers.putSigned(out, change.timeMillis() - part.times.oldestMillis());
            PackedNumbers.put(out, Integer.toUnsignedLong(change.origin()));
            PackedNumbers.put(out, numberOf(change.by()));
            if (change.by().isKnown()) {
                PackedNumbers.put(out, Integer.toUnsignedLong(change.by().pid()));
            }
            if (!change.by().apiRequest().isEmpty()) {
                PackedNumbers.put(out, change.by().apiRequest());
            }
            putName(change.path(), row);
            if (change.target() != null) {
                putName(change.target(), row);
            }
            PackedNumbers.putSigned(out, change.sizeBefore());
            PackedNumbers.putSigned(out, change.sizeAfter());
            PackedNumbers.put(out, located.place().segment());
            PackedNumbers.put(out, located.place().offset());
            if (change.takeover() != null) {
                put(change.takeover(), row);
            }
        }

        private void put(TransferSummary transfer, int row) {
            PackedNumbers.put(out, transfer.begun().source().code());
            PackedNumbers.put(out, Integer.toUnsignedLong(transfer.begun().node()));
            PackedNumbers.put(out, transfer.begun().version());
            PackedNumbers.put(out, transfer.begun().reason());
            PackedNumbers.put(out, transfer.put());
            PackedNumbers.put(out, transfer.removed());
            PackedNumbers.put(out, transfer.sizes().size());
            transfer.sizes()
                    .forEach((name, sizes) -> {
                        putName(name, row);
                        PackedNumbers.putSigned(out, sizes.before());
                        PackedNumbers.putSigned(out, sizes.after());
                    });
        }

        /** Appends the number of a name, and notes that the change at a position is one of it. */
        private void putName(String text, int row) {
            Name name = named(text);
            if (name.rows.isEmpty() || name.rows.get(name.rows.size() - 1) != row) {
                name.rows.add(row);
            }
            PackedNumbers.put(out, name.number);
        }

        private void put(Author author) {
            PackedNumbers.put(out, Integer.toUnsignedLong(author.uid()));
            PackedNumbers.put(out, Integer.toUnsignedLong(author.loginUid()));
            PackedNumbers.put(out, author.program());
            PackedNumbers.put(out, author.apiUser());
        }

        private void put(String text, Name name, boolean isOmitted) {
            PackedNumbers.put(out, text);
            int flags =
                    (part.directories.contains(text) ? WAS_DIRECTORY : 0)
                            | (isOmitted ? IS_OMITTED : 0);
            PackedNumbers.put(out, (long) name.rows.size() << COUNT_SHIFT | flags);
            int before = 0;
            for (int row : name.rows) {
                PackedNumbers.put(out, row - before);
                before = row;
            }
        }
    }
}
