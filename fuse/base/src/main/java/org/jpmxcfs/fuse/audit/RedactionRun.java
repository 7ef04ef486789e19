package org.jpmxcfs.fuse.audit;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jpmxcfs.fuse.audit.Redaction.FileVersion;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.sqlite.ContentRemoval;

/**
 * Removes contents from the ended segments of this node's journal, and from the state that it
 * begins with. After a crash it can be run again.
 */
final class RedactionRun {
    private static final int ENTRIES_AT_ONCE = 4 << 10;

    private final Redaction redaction;
    private boolean isTransferTouched; // of the transfer that is being read

    RedactionRun(Redaction redaction) {
        this.redaction = redaction;
    }

    /**
     * Returns the entries without content now; empty if it was stopped, or the disk has no space.
     */
    Optional<SortedSet<Long>> run(
            DataDirectory data,
            ChronicleJournal journal,
            Materializer materializer,
            AuditChain chain,
            LongPredicate pace)
            throws IOException {
        // Retention drops no entries while this is open, so all of them can be read.
        try (ReadOnlyJournal held = ReadOnlyJournal.open(data.journal())) {
            EntrySource entries = held.snapshot();
            long sinceMillis = redaction.sinceMillis();
            SortedSet<Long> indexes = new TreeSet<>();
            if (!find(entries, journal.firstIndexSince(sinceMillis), indexes, pace)) {
                return Optional.empty();
            }
            if (!indexes.isEmpty()) {
                chain.removeContents(entries, indexes);
            }
            boolean isDone =
                    journal.rewrite(
                            sinceMillis,
                            entry ->
                                    indexes.contains(entry.index()) || redaction.isIn(entry)
                                            ? RemovedContent.removeFrom(entry)
                                            : entry,
                            pace);
            removeFromBase(data, materializer);
            return isDone ? Optional.of(indexes) : Optional.empty();
        }
    }

    private void removeFromBase(DataDirectory data, Materializer materializer) throws IOException {
        materializer.baseLock().lock();
        try {
            ContentRemoval.run(
                    data.base(),
                    redaction.files().stream()
                            .collect(
                                    groupingBy(
                                            FileVersion::inode,
                                            mapping(FileVersion::version, toSet()))));
        } finally {
            materializer.baseLock().unlock();
        }
    }

    /** Finds entries with a content, or a digest of a tree that had one. False if interrupted. */
    private boolean find(EntrySource journal, long first, SortedSet<Long> found, LongPredicate pace)
            throws IOException {
        long last = journal.lastIndex();
        long startNanos = System.nanoTime();
        try (JournalReader reader = journal.reader(first, null)) {
            for (long index = first; index <= last; index++) {
                Entry entry = reader.next();
                if (redaction.isIn(entry) || endsTouchedTransfer(entry)) {
                    found.add(index);
                }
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
