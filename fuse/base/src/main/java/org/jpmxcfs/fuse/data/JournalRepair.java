package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.materializer.history.Bridge;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Changes a journal as its {@link DataVerdict} says, for a start and for {@code journal repair}. No
 * segment is deleted. After a crash at any step, the next verdict leads to the same tree.
 */
final class JournalRepair {
    private final DataDirectory data;
    private final Examination examination;
    private final DataVerdict verdict;
    private final JournalFiles files;
    private final HistoryIndexer index;
    private final Instant now;
    private final List<Path> kept = new ArrayList<>();

    JournalRepair(DataDirectory data, Examination examination, Instant now) {
        this.data = data;
        this.examination = examination;
        this.verdict = examination.verdict();
        this.files = examination.survey().files();
        this.index = new HistoryIndexer(data.journal(), data.base());
        this.now = now;
    }

    /** Whether {@link #run} may change a file. */
    boolean isNeeded() {
        JournalInventory journal = verdict.facts().journal();
        return !journal.gaps().isEmpty()
                || !journal.unusable().isEmpty()
                || verdict.isDatabaseAhead()
                || verdict.isOlderCopy()
                || verdict.missing().isPresent();
    }

    /** Returns the dated names of the files that were replaced or removed. */
    List<Path> run(Optional<MarkFile> marks) throws IOException {
        prepareDatabase();
        index.dropAfter(files.isForked() ? 0 : verdict.journalEnd());
        if (verdict.missing().isPresent()
                || verdict.isDatabaseAhead()
                || !examination.bridges().isEmpty()) {
            DerivedDatabase.discard(
                    data.view()); // other entries take the place of some that it has
        }
        kept.addAll(files.setUnusableAside(now));
        if (verdict.cut().isPresent()) {
            Gap cut = verdict.cut().get();
            kept.addAll(files.cut(cut.withPowerCut(verdict.isCutUnsynced()), now));
        }
        if (!verdict.facts().filled().isEmpty()) {
            fill(verdict.facts().filled(), examination.bridges(), marks);
        }
        files.continueAfter(verdict.openGaps(), verdict.journalEnd());
        if (verdict.openGaps().isEmpty()) {
            data.noteFindings(List.of());
        }
        if (!ReadOnlyJournal.isIn(data.journal())) {
            DatedCopy.put(data.base(), now).ifPresent(kept::add);
        }
        return kept;
    }

    private void prepareDatabase() throws IOException {
        if (verdict.isOlderCopy()) {
            long served = verdict.servedIndex().orElseThrow();
            // The database in the backup of a running node lacks the last entries of that backup.
            if (served > examination.origin().position().appliedIndex()) {
                examination.survey().advanceDatabase(data.database(), served);
            }
            // The segment that shows the backup's end is about to change.
            new DatabaseFingerprint(data).recordReplaced(files.journal().orElseThrow());
        }
        long reached = examination.origin().position().appliedIndex();
        // No replay can begin inside a bridge.
        if (verdict.action() != DataVerdict.Action.IMPORT
                && examination.origin().position().journalId().isPresent()
                && examination.bridges().stream()
                        .anyMatch(bridge ->
                                bridge.firstIndex() <= reached && reached < bridge.lastIndex())) {
            Backups.exchange(data.rebuilt(), data.database(), now).ifPresent(kept::add);
        }
        // A member's database must not be ahead of its journal. The next start rebuilds it.
        if (verdict.facts().member().isPresent()
                && verdict.action() == DataVerdict.Action.REBUILD
                && reached > verdict.journalEnd()) {
            Backups.setAside(data.database(), now).ifPresent(kept::add);
        }
        // The journal will reuse indexes that the database holds, and must not seem to continue it.
        if (verdict.isDatabaseAhead()) {
            try (SqliteStore store = SqliteStore.open(data.database())) {
                store.clearJournal();
            }
        }
    }

    private void fill(List<Gap> gaps, List<Bridge> bridges, Optional<MarkFile> marks)
            throws IOException {
        if (!bridges.isEmpty() && marks.isPresent()) {
            // No other member may get a substitute.
            marks.get().giveUpTo(bridges.getLast().lastIndex());
        }
        index.dropAfter(files.firstIndexMovedBy(gaps.getFirst()) - 1);
        kept.addAll(
                files.fill(
                        gaps,
                        bridges.stream().map(Bridge::entries).toList(),
                        Bridge.substitutes(bridges),
                        now));
    }
}
