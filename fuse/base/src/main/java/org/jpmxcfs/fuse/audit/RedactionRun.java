package org.jpmxcfs.fuse.audit;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.archive.ArchiveEditing;
import org.jpmxcfs.fuse.audit.Redaction.FileVersion;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalStat;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.sqlite.ContentRemoval;
import org.jpmxcfs.materializer.sqlite.StoreException;

/**
 * Removes contents and texts from the ended segments of this node's journal, from its archive, and
 * from all that was derived from them. After a crash it can be run again.
 */
final class RedactionRun {
    private static final int ENTRIES_AT_ONCE = 4 << 10;

    private final Redaction redaction;
    private final ToIntFunction<String> harmlessLength;
    private final TextRemoval texts;
    private final SortedSet<Long> ofContents = new TreeSet<>(); // entries that lose their content
    private final SortedSet<Long> ofTexts = new TreeSet<>();
    private final boolean isJournalDone;
    private IOException archiveFailure; // null without one
    private long readIndex; // the last entry that the run has read
    private boolean isTransferTouched; // of the transfer that is being read

    enum Result {
        DONE,
        /** An entry of the present segment has one of the texts, so that has to end first. */
        TOO_EARLY,
        /** The node is stopping, or the disk has no space. */
        INTERRUPTED
    }

    /** With {@code isJournalDone}, it is repeated for the archive, and fails if that fails. */
    RedactionRun(Redaction redaction, ToIntFunction<String> harmlessLength, boolean isJournalDone) {
        this.isJournalDone = isJournalDone;
        this.redaction = redaction;
        this.harmlessLength = harmlessLength;
        this.texts = new TextRemoval(redaction.texts() == null ? List.of() : redaction.texts());
    }

    /** The entries without content after the run. */
    SortedSet<Long> indexes() {
        return ofContents;
    }

    TextRemoval texts() {
        return texts;
    }

    Result run(
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            AuditChain chain,
            Archive archive,
            LongPredicate pace)
            throws IOException {
        Consumer<Entry> ofRecord =
                record -> ArchivedEntries.entryIn(record).ifPresent(this::findContent);
        if (!edit(archive, (records, of) -> readIntact(records, ofRecord, range -> {}, pace))) {
            return Result.INTERRUPTED;
        }
        List<JournalStat.SegmentStat> segments = journal.stat().segments();
        long presentSegmentIndex = segments.get(segments.size() - 1).firstIndex();
        // Retention drops no entries while this is open, so all of them can be read.
        try (ReadOnlyJournal held = ReadOnlyJournal.open(data.journal())) {
            EntrySource entries = held.snapshot();
            readIndex = entries.lastIndex();
            long sinceMillis = redaction.sinceMillis();
            long first = journal.firstIndexSince(sinceMillis);
            // Two passes, because a log line comes before the write that identifies it.
            if (!read(entries, first, this::findContent, pace)
                    || (hasTexts() && !read(entries, first, this::findText, pace))) {
                return Result.INTERRUPTED;
            }
            if (!ofTexts.tailSet(presentSegmentIndex).isEmpty()) {
                return Result.TOO_EARLY;
            }
            if (!ofContents.isEmpty() || !ofTexts.isEmpty()) {
                chain.remove(entries, ofContents, texts::from, ofTexts);
            }
            boolean isDone = journal.rewrite(sinceMillis, this::edit, pace);
            boolean hasBase = removeFromStates(data, materializer);
            // After the journal, from which the archive may have copied entries meanwhile.
            return isDone
                            && edit(
                                    archive,
                                    (records, of) ->
                                            removeFromArchive(data, archive, records, of, pace))
                            && hasBase
                    ? Result.DONE
                    : Result.INTERRUPTED;
        }
    }

    /** Why the run has left the archive as it was; empty if it has not. */
    Optional<IOException> archiveFailure() {
        return Optional.ofNullable(archiveFailure);
    }

    /** A failure of the archive must not keep a content in the journal. */
    private boolean edit(Archive archive, ArchiveEditing.Edit edit) throws IOException {
        try {
            return archiveFailure != null || archive.editing().edit(edit);
        } catch (IOException e) {
            archiveFailure = e;
            if (isJournalDone) {
                throw e;
            }
            return true;
        }
    }

    /**
     * Reads the segments of the archive that can hold a content, each up to its damage. A damaged
     * one is redacted once it is repaired or put back.
     */
    private boolean readIntact(
            ChronicleJournal records,
            Consumer<Entry> receiver,
            Consumer<EntryRange> onDamage,
            LongPredicate pace)
            throws IOException {
        long first = records.firstIndexSince(redaction.sinceMillis());
        NavigableSet<Long> starts = new TreeSet<>(List.of(records.lastIndex() + 1));
        records.stat().segments().forEach(segment -> starts.add(segment.firstIndex()));
        for (long end : starts.subSet(first, false, records.lastIndex() + 1, true)) {
            try {
                if (!read(records.snapshot(end - 1), first, receiver, pace)) {
                    return false;
                }
            } catch (JournalException e) {
                requireDamage(e);
                onDamage.accept(new EntryRange(first, end - 1));
            }
            first = end;
        }
        return true;
    }

    private static void requireDamage(JournalException failure) throws JournalException {
        if (failure.reason() != JournalException.Reason.DAMAGED) {
            throw failure;
        }
    }

    private boolean removeFromArchive(
            DataDirectory data,
            Archive archive,
            ChronicleJournal records,
            AuditChain chain,
            LongPredicate pace)
            throws IOException {
        UnaryOperator<Entry> edit =
                record ->
                        redaction.isIn(record)
                                ? RemovedContent.removeFrom(texts.from(record))
                                : texts.from(record);
        SortedSet<Long> edited = new TreeSet<>();
        Consumer<Entry> find =
                record -> {
                    if (!edit.apply(record).equals(record)) {
                        edited.add(record.index());
                    }
                };
        if (!readIntact(
                records,
                find,
                range -> edited.subSet(range.first(), range.last() + 1).clear(),
                pace)) {
            return false;
        }
        chain.removeContents(records, edited);
        boolean isDone = true;
        try {
            isDone = records.rewrite(redaction.sinceMillis(), edit, pace);
        } catch (JournalException e) {
            requireDamage(e);
        }
        archive.editing().editTrees(edit);
        try {
            removeFromStates(data.archive().records(), data.archive().base());
        } catch (StoreException e) {
            if (e.reason() != StoreException.Reason.DAMAGED) {
                throw e;
            }
        }
        return isDone;
    }

    /** Whether one of the texts has entered since the run began: observers copy log lines late. */
    boolean hasLaterText(ChronicleJournal journal) throws IOException {
        if (hasTexts() && journal.lastIndex() > readIndex) {
            read(
                    journal.snapshot(journal.lastIndex()),
                    readIndex + 1,
                    this::findText,
                    nanos -> true);
        }
        return !ofTexts.tailSet(readIndex + 1).isEmpty();
    }

    private boolean hasTexts() {
        return !texts.texts().isEmpty();
    }

    private Entry edit(Entry entry) {
        Entry left = ofTexts.contains(entry.index()) ? texts.from(entry) : entry;
        // A repair may have given the index of a content to the row of another file meanwhile.
        boolean isDigest =
                entry.mutation() instanceof Transfer.Committed
                        && ofContents.contains(entry.index());
        return isDigest || redaction.isIn(entry) ? RemovedContent.removeFrom(left) : left;
    }

    /**
     * Each state has the cluster log of its time: the present one, the base, those of the index.
     *
     * @return false while a full disk has taken the base, since the next one may be in memory
     */
    private boolean removeFromStates(DataDirectory data, Materializer materializer)
            throws IOException {
        materializer.baseLock().lock();
        try {
            if (hasTexts()) {
                materializer.editLog(texts::from);
            }
            removeFromStates(data.journal(), data.base());
            return data.base().toFile().exists();
        } finally {
            materializer.baseLock().unlock();
        }
    }

    private void removeFromStates(Path journalDirectory, Path base) throws IOException {
        if (hasTexts()) {
            new HistoryIndexer(journalDirectory, base).dropAll();
        }
        ContentRemoval.run(
                base,
                redaction.files().stream()
                        .collect(
                                groupingBy(
                                        FileVersion::inode,
                                        mapping(FileVersion::version, toSet()))),
                texts::from);
    }

    /**
     * Notes an entry with a content, or a digest of a tree that had one. Unless the text can be
     * sought, the request behind a content is noted, too: only its own node may have all of it.
     */
    private void findContent(Entry entry) {
        boolean hasContent = redaction.isIn(entry);
        if (hasContent || endsTouchedTransfer(entry)) {
            ofContents.add(entry.index());
        }
        if (redaction.texts() != null
                && redaction.places().isEmpty()
                && (hasContent || LateAuthor.of(entry).filter(this::namesContent).isPresent())) {
            String request = entry.by().apiRequest();
            texts.add(
                    entry.by().pid(),
                    entry.timeMillis(),
                    request,
                    harmlessLength.applyAsInt(request));
        }
    }

    private boolean namesContent(LateAuthor late) {
        SortedSet<Long> later = ofContents.tailSet(late.firstIndex());
        return !later.isEmpty() && later.first() <= late.lastIndex();
    }

    private void findText(Entry entry) {
        if (!texts.from(entry).equals(entry)) {
            ofTexts.add(entry.index());
        }
    }

    /** Returns false if it was interrupted. */
    private static boolean read(
            EntrySource journal, long first, Consumer<Entry> receiver, LongPredicate pace)
            throws IOException {
        long last = journal.lastIndex();
        long startNanos = System.nanoTime();
        try (JournalReader reader = journal.reader(first, null)) {
            for (long index = first; index <= last; index++) {
                receiver.accept(reader.next());
                if (index % ENTRIES_AT_ONCE == 0) {
                    if (!pace.test(System.nanoTime() - startNanos)) {
                        return false;
                    }
                    startNanos = System.nanoTime();
                }
            }
        }
        return true;
    }

    private boolean endsTouchedTransfer(Entry entry) {
        Mutation part = entry.mutation();
        if (part instanceof Transfer.Begun begun) {
            long time = entry.timeMillis();
            isTransferTouched =
                    time >= redaction.fromMillis() && time <= redaction.toMillis()
                            || redaction.isInVersion(begun.version());
        } else if (part instanceof Transfer.Row row && row.inode() == 0) {
            isTransferTouched |= redaction.isInVersion(row.version());
        }
        return part instanceof Transfer.Committed && isTransferTouched;
    }
}
