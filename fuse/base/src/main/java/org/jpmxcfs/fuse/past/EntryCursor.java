package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.util.Optional;
import org.jpmxcfs.fuse.archive.OpenArchive;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.history.ArchivedEntries;

/**
 * Reads a {@link StoredHistory} in order, and names each range that it lacks. Entries before the
 * journal come from the archive, which has no logins, locks or status of HA. One thread.
 */
public final class EntryCursor implements AutoCloseable {
    /** What the history has in one place. */
    public sealed interface Item permits Kept, Missing {
        long lastIndex();
    }

    /** An entry, which may be a line of the cluster log. */
    public record Kept(Entry entry) implements Item {
        @Override
        public long lastIndex() {
            return entry.index();
        }
    }

    /** Entries that cannot be read. */
    public record Missing(EntryRange entries, Cause cause) implements Item {
        @Override
        public long lastIndex() {
            return entries.last();
        }
    }

    /** Why entries are missing. */
    public enum Cause {
        /** They are older than all that the node has kept. */
        DELETED,
        /** They left the journal before they were archived, or the node never had them. */
        NOT_RECORDED,
        DAMAGED
    }

    private final StoredHistory history;
    private final EntrySource journal;
    private final long lastIndex;
    private RecordPosition near; // null once it was used
    private long nextIndex;
    private ArchivedEntries.Reader archived; // null until it is needed
    private JournalReader recent; // likewise, and after damage

    EntryCursor(
            StoredHistory history,
            EntrySource journal,
            long afterIndex,
            long lastIndex,
            RecordPosition near)
            throws JournalException {
        this.history = history;
        this.journal = journal;
        this.lastIndex = Math.min(lastIndex, journal.lastIndex());
        this.near = near != null && journal.holds(afterIndex, near) ? near : null;
        this.nextIndex = afterIndex + 1;
    }

    /** Empty after the last entry. */
    public Optional<Item> next() throws IOException {
        Optional<Item> item = Optional.empty();
        long beforeJournal = Math.min(lastIndex, journal.firstIndex() - 1);
        if (nextIndex <= beforeJournal) {
            item = nextUpTo(beforeJournal);
            nextIndex = item.map(Item::lastIndex).orElse(beforeJournal) + 1;
        }
        if (item.isEmpty() && nextIndex <= lastIndex) {
            item = Optional.of(nextOfJournal());
            nextIndex = item.get().lastIndex() + 1;
        }
        return item;
    }

    /** Empty if the archive has omitted all entries up to the end. */
    private Optional<Item> nextUpTo(long end) throws IOException {
        Optional<OpenArchive> archive = history.archive();
        long firstArchived = archive.map(open -> open.entries().firstIndex()).orElse(end + 1);
        if (nextIndex < firstArchived) {
            return Optional.of(missingUpTo(Math.min(end, firstArchived - 1), Cause.DELETED));
        }
        ArchivedEntries entries = archive.orElseThrow().entries();
        if (archived == null) {
            archived = entries.reader(nextIndex, null);
        }
        Entry entry = archived.next();
        if (entry == null) {
            boolean isDamaged = nextIndex <= entries.lastArchivedIndex();
            return Optional.of(missingUpTo(end, isDamaged ? Cause.DAMAGED : Cause.NOT_RECORDED));
        }
        Optional<ArchivedEntries.Lack> lack = archived.lack();
        if (lack.isPresent()) {
            Cause cause =
                    lack.get() == ArchivedEntries.Lack.DAMAGE ? Cause.DAMAGED : Cause.NOT_RECORDED;
            return Optional.of(missingUpTo(Math.min(end, entry.index()), cause));
        }
        return entry.index() <= end ? Optional.of(new Kept(entry)) : Optional.empty();
    }

    /** Damage costs the rest of its segment. */
    private Item nextOfJournal() throws JournalException {
        try {
            if (recent == null) {
                recent = journal.reader(nextIndex, near);
                near = null;
            }
            return new Kept(recent.next());
        } catch (JournalException e) {
            if (e.reason() != JournalException.Reason.DAMAGED) {
                throw e;
            }
            close();
            long end = history.journal().segmentsOf(nextIndex, lastIndex).getFirst().last();
            return missingUpTo(end, Cause.DAMAGED);
        }
    }

    private Missing missingUpTo(long index, Cause cause) {
        return new Missing(new EntryRange(nextIndex, index), cause);
    }

    /** The position of the entry that was read last; empty unless that came from the journal. */
    public Optional<RecordPosition> position() {
        return Optional.ofNullable(recent).map(JournalReader::position);
    }

    @Override
    public void close() {
        if (archived != null) {
            archived.close();
        }
        if (recent != null) {
            recent.close();
        }
        archived = null;
        recent = null;
    }
}
