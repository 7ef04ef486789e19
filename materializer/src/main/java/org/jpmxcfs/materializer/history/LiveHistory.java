package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;

/**
 * The history up to the present, for repeated queries, with each atomic write as one change, and
 * each file under all names that it had. The entries after the {@link HistoryIndex} are read once,
 * and new ones follow. One thread at a time.
 */
public final class LiveHistory implements AutoCloseable {
    /** After so many entries, a new index covers most of what is kept in memory. */
    private static final int READ_ENTRIES_MAX = 64 << 10;

    /** The changes of a part in memory: few enough to write it again for each new one. */
    private static final int PART_CHANGES_MAX = 8 << 10;

    /**
     * How many entries after the last wanted one can complete an atomic write: two seconds of 128
     * nodes with HA.
     */
    private static final int COMPLETION_ENTRIES_MAX = 512;

    private final Timeline timeline;
    private final HistoryIndex index; // of the journal
    private HistoryIndex whole; // with the archive's; null until a question needs it
    private final Replayer replayer;
    private final long baseIndex;
    private final long openedAt; // the last entry at that moment
    private IndexPart.Builder newest; // the last part, to which changes are added
    private IndexPart newestPart; // as it is in the index; null if it is not there yet
    private int indexedRevision; // of that part

    private LiveHistory(Timeline timeline, Replayer replayer, long last) {
        this.timeline = timeline;
        this.index = timeline.historyIndex().with(timeline);
        this.baseIndex = timeline.baseIndex();
        this.replayer = replayer;
        this.openedAt = last;
        beginPart();
    }

    /**
     * Reads the entries after the index, up to the last final one. The timeline must outlive the
     * history, which does not close it.
     */
    public static LiveHistory open(Timeline timeline, long last, ProgressListener progress)
            throws IOException {
        long from = Math.max(timeline.journalBaseIndex(), timeline.historyIndex().through());
        Replayer replayer = timeline.at(from, ProgressListener.NONE);
        LiveHistory history = new LiveHistory(timeline, replayer, last);
        try {
            history.advance(last, progress);
            return history;
        } catch (IOException | RuntimeException e) {
            history.close();
            throw e;
        }
    }

    /**
     * Reads further, up to an entry that is final. Fails if entries that were read were replaced.
     */
    public void advance(long last, ProgressListener progress) throws IOException {
        long first = replayer.tree().appliedIndex();
        while (replayer.tree().appliedIndex() < last) {
            if (newest.changeCount() == PART_CHANGES_MAX) {
                newest.nameFromLater(timeline, replayer.tree().appliedIndex(), replayer.position());
                addToIndex();
                beginPart();
            }
            Entry entry = replayer.next(last);
            newest.apply(entry, replayer.position(), replayer);
            progress.advance(entry.index() - first, last - first);
        }
        addToIndex();
        replayer.handOver(); // frees what was replaced
    }

    private void beginPart() {
        newest = new IndexPart.Builder(replayer.tree().appliedIndex() + 1);
        newestPart = null;
        indexedRevision = 0;
    }

    private void addToIndex() {
        if (newest.revision() > indexedRevision) {
            IndexPart part = newest.whole(replayer.tree().appliedIndex());
            index.add(part, newestPart);
            whole = null;
            newestPart = part;
            indexedRevision = newest.revision();
        }
    }

    /** Whether so many entries were read that opening them again would free memory. */
    public boolean isWornOut() {
        return replayer.tree().appliedIndex() - openedAt > READ_ENTRIES_MAX;
    }

    /** The memory of the contents that the entries after the index have written, in bytes. */
    public long contentBytes() {
        return replayer.tree().cachedBytes();
    }

    public HistoryIndex searched() {
        return index;
    }

    /** The index of the whole history. */
    private HistoryIndex index() {
        if (whole == null) {
            whole = timeline.archive().map(this::indexOf).map(index::after).orElse(index);
        }
        return whole;
    }

    private HistoryIndex indexOf(Timeline archive) {
        try {
            long last = timeline.journalBaseIndex() + IndexPart.LATE_AUTHOR_ENTRIES;
            return archive.historyUpTo(Math.min(last, archive.lastIndex()), ProgressListener.NONE)
                    .index;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public NodeNames nodes() {
        return NodeNames.of(replayer.tree());
    }

    @Override
    public void close() {
        replayer.close();
    }

    // --- questions ------------------------------------------------------------------------------

    /** The newest changes of the file or directory that is, or last was, at a path. */
    public List<PathChange> changesOf(String path, long before, int max) throws IOException {
        return changesOf(path, before, max, Selection.ALL);
    }

    /** Some of the newest changes; see {@link #changesOf(String, long, int)}. */
    public List<PathChange> changesOf(String path, long before, int max, Selection wanted)
            throws IOException {
        return read(() -> newest(path, before, max, wanted));
    }

    private List<PathChange> newest(String path, long before, int max, Selection wanted) {
        boolean isDirectory = index().wasDirectory(path);
        RenameTracker file = new RenameTracker(path);
        // The rename of a temporary file may follow the last wanted entry.
        int later = before == Long.MAX_VALUE ? 0 : COMPLETION_ENTRIES_MAX;
        long end = Math.max(before, before + later);
        int count = Math.max(max, max + later);
        while (true) {
            List<PathChange> found =
                    isDirectory
                            ? index().within(path, 0, end, count, wanted)
                            : file.changes(end, count, wanted.by());
            List<PathChange> changes =
                    AtomicWrites.combine(found, index()::before).stream()
                            .filter(change -> change.index() < before)
                            .toList();
            if (changes.size() >= max || found.size() < count) {
                return changes.subList(Math.max(0, changes.size() - max), changes.size());
            }
            count = Math.max(count, 2 * count);
        }
    }

    /**
     * The newest wanted renames in a directory, at any depth, newest first. All of the history is
     * searched, but none of its entries are read: those that rewrote a file may be left out.
     */
    public List<PathChange> renames(
            String directory, long before, int max, Predicate<PathChange> isWanted)
            throws IOException {
        return read(() -> index().renames(directory, before, max, isWanted));
    }

    /**
     * Passes changes of a path to a consumer, oldest first, until it returns false. Those up to one
     * entry and after another, and unwanted ones, may be left out. There may be millions, which are
     * not all in memory at once.
     */
    public void forEach(
            String path, long after, long last, Selection wanted, Predicate<PathChange> out)
            throws IOException {
        read(() -> {
            passOn(path, after, last, wanted, out);
            return path;
        });
    }

    private void passOn(
            String path, long after, long last, Selection wanted, Predicate<PathChange> out) {
        long start = after - COMPLETION_ENTRIES_MAX; // a change may begin there
        long end = Math.max(last, last + COMPLETION_ENTRIES_MAX);
        Completion completion = new Completion(out);
        boolean isDirectory = index().wasDirectory(path);
        Deque<Period> periods =
                isDirectory ? new ArrayDeque<>() : new RenameTracker(path).walk(start, any -> true);
        for (IndexPart part : index().parts()) {
            if (part.lastIndex() >= start && part.firstIndex() <= end) {
                List<PathChange> changes =
                        isDirectory
                                ? index().within(part, path, wanted)
                                : periods.stream()
                                        .flatMap(in -> in.changes(part, index()))
                                        .toList();
                if (!completion.add(changes, part.lastIndex())) {
                    return;
                }
            }
        }
        completion.add(List.of(), Long.MAX_VALUE);
    }

    /** Whether anything ever changed the file or directory that is, or last was, at a path. */
    public boolean knows(String path) throws IOException {
        return !changesOf(path, Long.MAX_VALUE, 1).isEmpty();
    }

    /**
     * The name that the file at a path had after an entry, or its first name if it did not exist
     * yet; {@code path} if nothing is known.
     */
    public String nameAt(String path, long entry) throws IOException {
        List<PathChange> newest = changesOf(path, entry + 1, 1);
        if (!newest.isEmpty()) {
            return newest.get(0).place();
        }
        AtomicReference<String> first = new AtomicReference<>(path);
        forEach(
                path,
                entry,
                Long.MAX_VALUE,
                Selection.ALL,
                change -> {
                    first.set(change.path());
                    return false;
                });
        return first.get();
    }

    /**
     * The change in the history of a path that an entry is part of: its own, or the rename that
     * completed an atomic write. Null if there is none, or if the entry was dropped.
     */
    public PathChange changeWith(String path, long entry) throws IOException {
        return read(() -> {
            PathChange change = entry <= baseIndex ? null : index().after(path, entry - 1);
            while (change != null && !isPartOf(change, path, entry)) {
                change = index().after(path, change.index());
            }
            return change;
        });
    }

    private boolean isPartOf(PathChange change, String path, long entry) {
        PathChange step = change.movesTo(path) ? index().before(change.path(), entry + 1) : change;
        return change.index() == entry || step != null && step.index() == entry;
    }

    /** The transfers of the whole state, oldest first. */
    public List<PathChange> transfers() throws IOException {
        return read(() ->
                index().parts().stream()
                        .flatMap(part -> index().changesOf(part, ""))
                        .filter(change -> change.takeover() != null)
                        .toList());
    }

    /**
     * Changes after {@code from}, which is later than requested if there were too many, or if the
     * journal does not reach back that far.
     */
    public record News(List<PathChange> changes, long from) {}

    /** The newest changes after an entry. */
    public News after(long entry, int max) throws IOException {
        List<PathChange> all =
                read(() -> index().within("", entry, Long.MAX_VALUE, max, Selection.ALL));
        List<PathChange> found = all.subList(Math.max(0, all.size() - max), all.size());
        long reach = found.size() < max ? baseIndex : found.get(0).index() - 1;
        return new News(AtomicWrites.combine(found, index()::before), Math.max(entry, reach));
    }

    /** Runs a query. From inside streams, the index reports unchecked what it cannot read. */
    private static <T> T read(Supplier<T> query) throws IOException {
        try {
            return query.get();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    // --- atomic writes --------------------------------------------------------------------------

    /** Combines the atomic writes in changes that arrive in order, and passes the result on. */
    private final class Completion {
        private final Predicate<PathChange> out;
        private final List<PathChange> pending = new ArrayList<>(); // later ones may need them
        private long passed; // the last entry whose changes were passed on

        Completion(Predicate<PathChange> out) {
            this.out = out;
        }

        /** Adds the next changes, complete up to an entry. Returns false if no more are wanted. */
        boolean add(List<PathChange> next, long last) {
            pending.addAll(next);
            long end = last == Long.MAX_VALUE ? last : last - COMPLETION_ENTRIES_MAX;
            for (PathChange change : AtomicWrites.combine(pending, index()::before)) {
                if (change.index() > passed && change.index() <= end && !out.test(change)) {
                    return false;
                }
            }
            pending.removeIf(change -> change.index() <= end - COMPLETION_ENTRIES_MAX);
            passed = Math.max(passed, end);
            return true;
        }
    }

    // --- names ----------------------------------------------------------------------------------

    /** The entries from one to another, between which a file had one name. */
    private record Period(String name, long first, long last) {
        Stream<PathChange> changes(IndexPart part, HistoryIndex index) {
            return part.lastIndex() < first || part.firstIndex() > last
                    ? Stream.empty()
                    : index.changesOf(part, name)
                            .filter(change -> change.index() >= first && change.index() <= last);
        }
    }

    /**
     * Follows one file through the changes of all its names. If a rename replaced a file, the
     * history continues with the replaced file, because tools see one file there. If it replaced
     * nothing, the history continues under the former name, back to the creation. The search starts
     * from the newest change, so that a few changes are found quickly.
     */
    private final class RenameTracker {
        private final String path;
        private final Set<Long> departures = new HashSet<>(); // entries that moved this file

        /** Follows the file that is, or last was, at {@code path}. */
        private RenameTracker(String path) {
            this.path = path;
        }

        /** The newest changes of the file, oldest first. */
        List<PathChange> changes(long before, int max, Predicate<Author> by) {
            Deque<PathChange> found = new ArrayDeque<>();
            walk(
                    0,
                    change -> {
                        if (change.index() < before && by.test(change.by())) {
                            found.addFirst(change);
                        }
                        return found.size() < max;
                    });
            return List.copyOf(found);
        }

        /**
         * Passes the changes of the file after an entry to a consumer, newest first, until it
         * returns false. Returns the names of the file in that time, oldest first.
         */
        Deque<Period> walk(long after, Predicate<PathChange> out) {
            Deque<Period> periods = new ArrayDeque<>();
            String last = lastName();
            String name = last;
            long end = Long.MAX_VALUE;
            PathChange change = index().before(name, end);
            while (change != null && change.index() > after && out.test(change)) {
                String earlier = nameBefore(change, name, last);
                if (!earlier.equals(name)) {
                    periods.addFirst(new Period(name, change.index(), end));
                    name = earlier;
                    end = change.index() - 1;
                }
                change = index().before(name, change.index());
            }
            periods.addFirst(new Period(name, after + 1, end));
            return periods;
        }

        private String nameBefore(PathChange change, String name, String last) {
            if (change.movesTo(name)) {
                boolean goesOn = change.replaces() && !departures.contains(change.index());
                return goesOn ? name : change.path();
            }
            // Changes before a creation are those of an earlier file with the last name.
            return change.isBirthOf(name) ? last : name;
        }

        /**
         * The last name of the file. It differs from the path if the file was moved away and
         * nothing has replaced it there.
         */
        private String lastName() {
            String name = path;
            PathChange change = index().before(path, Long.MAX_VALUE);
            while (change != null) {
                if (change.movesFrom(name)) {
                    name = change.target();
                    departures.add(change.index());
                } else if (name.equals(path)) {
                    return path;
                }
                change = index().after(name, change.index());
            }
            return name;
        }
    }
}
