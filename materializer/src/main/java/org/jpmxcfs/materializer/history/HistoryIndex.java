package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.util.BinarySearch;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An index of the changes in a journal, by path, with some states in between, in files beside the
 * segments. It is derived from the journal and its base by {@link HistoryIndexer}; {@link
 * LiveHistory} adds what it lacks. One thread.
 *
 * <p>Queries for changes that a part omits throw an {@link UncheckedIOException} if its entries
 * cannot be read.
 */
public final class HistoryIndex {
    private static final String DIRECTORY = ".history"; // no file of a journal has this name

    static final String PARTS = ".steps";
    static final String STATE = ".state";
    private static final Logger LOG = LoggerFactory.getLogger(HistoryIndex.class);

    /** Parts that keep the changes which they have returned. */
    private static final int USED_PARTS_MAX = 64;

    private final Path directory;
    private final UUID journalId;
    private final long floor;
    private final List<IndexPart> parts; // oldest first
    private final Timeline journal; // from which omitted changes are read; null before that
    private final Set<IndexPart> usedParts = new LinkedHashSet<>(); // oldest first
    private IndexPart completed; // the last part that was read from the journal
    private IndexPart complete; // that part with all its changes

    private HistoryIndex(
            Path directory, UUID journalId, long floor, List<IndexPart> parts, Timeline journal) {
        this.journal = journal;
        this.directory = directory;
        this.journalId = journalId;
        this.floor = floor;
        this.parts = new ArrayList<>(parts);
    }

    public static Path in(Path journalDirectory) {
        return journalDirectory.resolve(DIRECTORY);
    }

    /**
     * Opens the parts that match a journal whose history begins after {@code baseIndex}. There are
     * none if the directory is missing, or null.
     */
    static HistoryIndex open(Path directory, UUID journalId, EntrySource entries, long baseIndex) {
        List<IndexPart> parts = new ArrayList<>();
        for (IndexPart part : stored(directory, journalId)) {
            long next = parts.isEmpty() ? baseIndex + 1 : last(parts).lastIndex() + 1;
            if (part.lastIndex() < next) {
                continue;
            }
            boolean follows =
                    parts.isEmpty() ? part.firstIndex() <= next : part.firstIndex() == next;
            if (!follows) {
                break;
            }
            parts.add(part);
        }
        // A truncation affects all later parts. A segment that is lost affects only its own.
        while (!parts.isEmpty() && !entries.holds(last(parts).lastIndex(), last(parts).end())) {
            parts.remove(parts.size() - 1);
        }
        return new HistoryIndex(directory, journalId, baseIndex, parts, null);
    }

    private static List<IndexPart> stored(Path directory, UUID journalId) {
        List<Path> files;
        List<IndexPart> stored;
        do {
            files = files(directory, PARTS);
            stored = files.stream().flatMap(file -> parts(file, journalId).stream()).toList();
            // The indexer may have joined the last file with a new part, and deleted it.
        } while (!files.equals(files(directory, PARTS)));
        return stored;
    }

    /** A copy that reads omitted changes from a journal, and to which parts can be added. */
    HistoryIndex with(Timeline source) {
        return new HistoryIndex(directory, journalId, floor, parts, source);
    }

    /**
     * A copy for searches that begins with the index of an archive. It has no stored states, and
     * does not get the parts that are added to this index.
     */
    HistoryIndex after(HistoryIndex archived) {
        List<IndexPart> all = new ArrayList<>();
        archived.parts.stream()
                .filter(part -> part.firstIndex() <= floor)
                .forEach(part -> all.add(part.limitedTo(0, floor)));
        parts.forEach(part -> all.add(part.limitedTo(floor + 1, Long.MAX_VALUE)));
        return new HistoryIndex(null, journalId, archived.floor, all, journal);
    }

    /** Adds a part at the end, in place of {@code before} unless that is null. */
    void add(IndexPart next, IndexPart before) {
        if (before != null) {
            parts.remove(before);
            usedParts.remove(before);
        }
        parts.add(next);
    }

    /**
     * Passes on the newest indexed entry, if there is one. Its position helps to find the end of
     * the journal; the receiver must check it.
     */
    public static void newest(
            Path directory, UUID journalId, BiConsumer<Long, RecordPosition> receiver) {
        List<Path> files = files(directory, PARTS);
        List<IndexPart> parts =
                files.isEmpty() ? List.of() : parts(files.get(files.size() - 1), journalId);
        if (!parts.isEmpty() && last(parts).isIntact()) {
            receiver.accept(last(parts).lastIndex(), last(parts).end());
        }
    }

    /** Whether the index in a directory has a stored state, of whichever journal. */
    public static boolean hasStates(Path directory) {
        return !files(directory, STATE).isEmpty();
    }

    /** The files with this ending, in the order of their entries. */
    static List<Path> files(Path directory, String ending) {
        if (directory == null || !Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            Predicate<String> isName =
                    Pattern.compile("00\\d{18}" + Pattern.quote(ending)).asMatchPredicate();
            return files.filter(file -> isName.test(file.getFileName().toString()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            LOG.debug("{} cannot be read", directory, e);
            return List.of();
        }
    }

    static Path file(Path directory, long lastIndex, String ending) {
        return directory.resolve("%020d%s".formatted(lastIndex, ending));
    }

    static long lastIndexOf(Path file) {
        String name = file.getFileName().toString();
        return Long.parseLong(name.substring(0, name.lastIndexOf('.')));
    }

    /** The parts at the beginning of a file; none if it cannot be read. */
    static List<IndexPart> parts(Path file, UUID journalId) {
        try {
            return IndexPart.open(file, journalId);
        } catch (IOException e) {
            LOG.debug("{} cannot be read", file, e);
            return List.of();
        }
    }

    /** Index of the last indexed entry; 0 if there is none. */
    long through() {
        return parts.isEmpty() ? 0 : last(parts).lastIndex();
    }

    /** The parts, oldest first. */
    List<IndexPart> parts() {
        return parts;
    }

    /** Position of entry {@code index} if a part ends with it, else null. */
    RecordPosition placeBehind(long index) {
        return isEnd(index) && parts.get(firstUpTo(index)).isIntact()
                ? parts.get(firstUpTo(index)).end()
                : null;
    }

    /**
     * Whether the last entry of a part is still the one that was indexed. An index that was
     * restored from another copy of the directory may name the same segments.
     */
    boolean isConfirmedAt(long index) {
        RecordPosition end = placeBehind(index);
        if (end == null) {
            return false;
        }
        IndexPart part = parts.get(firstUpTo(index));
        try (JournalReader reader = journal.source().reader(index, end)) {
            Entry entry = reader.next();
            return entry != null
                    && end.equals(reader.position())
                    && entry.timeMillis() >= part.oldestMillis()
                    && entry.timeMillis() <= part.newestMillis();
        } catch (JournalException e) {
            LOG.debug("entry {} cannot be read", index, e);
            return false;
        }
    }

    private boolean isEnd(long index) {
        int at = firstUpTo(index);
        return at < parts.size() && parts.get(at).lastIndex() == index;
    }

    /** The number of parts that end before entry {@code index}. */
    private int firstUpTo(long index) {
        return BinarySearch.firstFrom(parts.size(), i -> parts.get(i).lastIndex() < index);
    }

    /** The part with all its changes if it is damaged, or omits some that are needed. */
    private IndexPart complete(IndexPart part, boolean isOmitted) {
        if (part.isIntact() && !isOmitted) {
            if (usedParts.add(part) && usedParts.size() > USED_PARTS_MAX) {
                IndexPart oldest = usedParts.iterator().next();
                oldest.forget();
                usedParts.remove(oldest);
            }
            return part;
        }
        if (completed != part) {
            try {
                complete = journal.readPart(part.firstIndex(), part.lastIndex());
                completed = part;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return complete;
    }

    /** The entries whose states are stored, readable or not. */
    NavigableSet<Long> stateIndexes() {
        return files(directory, STATE).stream()
                .map(HistoryIndex::lastIndexOf)
                .filter(last -> last > floor && isEnd(last))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The state as of one of the {@link #stateIndexes}; null if it cannot be read. */
    StateFile stateAt(long index) {
        return state(file(directory, index, STATE));
    }

    /** The newest stored state as of {@code index} or an earlier entry; null if there is none. */
    StateFile stateUpTo(long index) {
        for (long last : stateIndexes().headSet(index, true).descendingSet()) {
            StateFile state = stateAt(last);
            if (state != null) {
                return state;
            }
        }
        return null;
    }

    /**
     * The oldest stored state as of {@code index} or a later entry, even an unreadable one; or
     * null.
     */
    private StateFile stateFrom(long index) {
        return files(directory, STATE).stream()
                .filter(file -> lastIndexOf(file) >= index)
                .map(this::state)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * The oldest stored state from {@code first} to before {@code end}. Only the rows of the tree
     * are valid, not its contents.
     */
    public Optional<Tree> rowsBetween(long first, long end) {
        StateFile state = stateFrom(first);
        if (state == null || state.index() >= end) {
            return Optional.empty();
        }
        TreeLoader loader = new TreeLoader();
        state.load(loader);
        return Optional.of(loader.load(state::zeros, new LockTable(() -> 0), 0));
    }

    private StateFile state(Path file) {
        try {
            StateFile state = StateFile.open(file, journalId);
            return state != null && state.index() == lastIndexOf(file) ? state : null;
        } catch (IOException | BufferUnderflowException e) {
            LOG.debug("{} cannot be read", file, e);
            return null;
        }
    }

    /**
     * An entry since which a temporary file of the stored state of {@code index} is unchanged.
     *
     * <p>A crashed service leaves a temporary file, whose changes every later part may omit. A
     * search through them would replay the journal, so the stored states are compared first.
     */
    long unchangedSince(String name, Attributes file, long index) {

        // Only a transfer can change a content and keep the attributes, and it is never omitted.
        int named = firstUpTo(index);
        while (named > 0 && parts.get(named).isIntact() && !parts.get(named).names(name)) {
            named--;
        }
        long oldest = parts.get(named).lastIndex();
        List<Path> states =
                files(directory, STATE).stream()
                        .filter(state -> lastIndexOf(state) >= oldest && lastIndexOf(state) < index)
                        .toList();
        int first = BinarySearch.firstFrom(states.size(), i -> !holds(states.get(i), file));
        return first == states.size() ? index : lastIndexOf(states.get(first));
    }

    /**
     * For each path, the end of the newest part up to {@code index} that names it, or is damaged;
     * else the base. One pass replaces a search through the parts for each.
     */
    Map<String, Long> lastNamed(List<String> paths, long index) {
        Set<String> left = new HashSet<>(paths);
        Map<String, Long> found = new HashMap<>();
        int at = firstUpTo(index);
        for (; at >= 0 && !left.isEmpty() && parts.get(at).isIntact(); at--) {
            IndexPart part = parts.get(at);
            for (String path : part.paths().toList()) {
                if (left.remove(path)) {
                    found.put(path, part.lastIndex());
                }
            }
        }
        long unread = at < 0 ? floor : Math.min(index, parts.get(at).lastIndex());
        left.forEach(path -> found.put(path, unread));
        return found;
    }

    private boolean holds(Path stateFile, Attributes file) {
        StateFile state = state(stateFile);
        if (state == null) {
            return false;
        }
        state.load(new TreeLoader());
        return file.equals(state.get(file.inode()));
    }

    /** The newest change of a path before an entry; null if there is none. */
    PathChange before(String name, long index) {
        IndexPart.LocatedChange located = changeBefore(name, index);
        return located == null ? null : located.change();
    }

    /** The newest change of a name before an entry; null if there is none. */
    IndexPart.LocatedChange changeBefore(String name, long index) {
        String target = AtomicWrites.targetOf(name);
        for (int i = Math.min(firstUpTo(index), parts.size() - 1); i >= 0; i--) {
            IndexPart part = parts.get(i);
            if (part.mayChange(target) && part.firstIndex() < index) {
                IndexPart.LocatedChange found =
                        complete(part, part.omits(target)).newestBefore(name, index);
                if (found != null) {
                    return found.change().index() > floor ? found : null;
                }
            }
        }
        return null;
    }

    /** The oldest change of a path after an entry; null if there is none. */
    PathChange after(String name, long index) {
        String target = AtomicWrites.targetOf(name);
        for (IndexPart part : parts.subList(firstUpTo(index + 1), parts.size())) {
            IndexPart.LocatedChange found =
                    complete(part, part.omits(target)).oldestAfter(name, Math.max(index, floor));
            if (found != null) {
                return found.change();
            }
        }
        return null;
    }

    /** Whether a path is, or last was, that of a directory. */
    boolean wasDirectory(String name) {
        for (int i = parts.size() - 1; i >= 0 && !name.isEmpty(); i--) {
            IndexPart part = complete(parts.get(i), false);
            if (part.wasDirectory(name)) {
                return true;
            }
            if (part.changes(name)) {
                return false; // so older parts need not be read
            }
        }
        return name.isEmpty();
    }

    /** Whether there may be a transfer after one entry and up to another. */
    boolean mayHaveTransfer(long after, long upTo) {
        return parts.stream()
                .filter(part -> part.lastIndex() > after && part.firstIndex() <= upTo)
                .anyMatch(part -> !part.isIntact() || part.hasTransfer());
    }

    /**
     * The newest changes in a directory, at any depth, oldest first. There may be more than {@code
     * count} of them.
     */
    List<PathChange> within(String name, long after, long before, int count, Selection wanted) {
        List<PathChange> found = new ArrayList<>();
        for (int i = parts.size() - 1; i >= 0 && found.size() < count; i--) {
            IndexPart part = parts.get(i);
            if (part.lastIndex() > after && part.firstIndex() < before) {
                List<PathChange> all = within(part, name, wanted);
                found.addAll(
                        0,
                        all.stream()
                                .filter(c -> c.index() > after && c.index() < before)
                                .filter(wanted::includes)
                                .toList());
            }
        }
        return found;
    }

    /** What the intact parts have stored about a name at one entry. It reads no entry. */
    public Stream<PathChange> storedChanges(String name, long index) {
        return parts.stream()
                .filter(part ->
                        part.firstIndex() <= index && index <= part.lastIndex() && part.isIntact())
                .flatMap(part -> part.changesOf(name).stream())
                .map(IndexPart.LocatedChange::change)
                .filter(change -> change.index() == index);
    }

    /** The changes of a name in one part, oldest first. */
    Stream<PathChange> changesOf(IndexPart part, String name) {
        return complete(part, part.omits(AtomicWrites.targetOf(name))).changesOf(name).stream()
                .map(IndexPart.LocatedChange::change)
                .filter(change -> change.index() > floor);
    }

    /**
     * The changes of one part in a directory, at any depth, oldest first. Omitted changes are left
     * out if none of them is wanted.
     */
    List<PathChange> within(IndexPart part, String name, Selection wanted) {
        boolean isOmitted =
                part.isIntact()
                        && part.omittedAuthors().stream().anyMatch(wanted.by())
                        && part.omitsWithin(name, wanted.path());
        return complete(part, isOmitted).within(name).stream()
                .filter(change -> change.index() > floor)
                .toList();
    }

    /**
     * The newest wanted renames in a directory, at any depth, newest first. Those that rewrote a
     * file may be omitted.
     */
    List<PathChange> renames(String name, long before, int max, Predicate<PathChange> isWanted) {
        List<PathChange> found = new ArrayList<>();
        for (int i = parts.size() - 1; i >= 0 && found.size() < max; i--) {
            complete(parts.get(i), false).renamesWithin(name).stream()
                    .filter(rename -> rename.index() > floor && rename.index() < before)
                    .filter(isWanted)
                    .forEach(found::add);
        }
        found.sort(Comparator.comparingLong(PathChange::index).reversed());
        return found.subList(0, Math.min(max, found.size()));
    }

    /** An entry up to which all are older than a time; 0 if unknown. */
    public long lastIndexBefore(long timeMillis) {
        long last = 0;
        for (IndexPart part : parts) {
            if (part.newestMillis() >= timeMillis) {
                break;
            }
            last = part.lastIndex();
        }
        return last;
    }

    /** An entry after which all changes are newer than a time; the largest long if unknown. */
    public long lastIndexAt(long timeMillis) {
        for (int i = parts.size() - 1; i >= 0; i--) {
            if (parts.get(i).oldestMillis() <= timeMillis) {
                return parts.get(i).lastIndex();
            }
        }
        return parts.isEmpty() ? Long.MAX_VALUE : parts.get(0).firstIndex() - 1;
    }

    private static IndexPart last(List<IndexPart> parts) {
        return parts.get(parts.size() - 1);
    }
}
