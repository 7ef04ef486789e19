package org.jpmxcfs.fuse.data;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.data.DataFacts.RaftMember;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;

/**
 * The one verdict on a data directory, as a pure function of {@link DataFacts}: which tree is
 * served, how far the journal counts, and what is known to be missing. A start and {@code journal
 * repair} act on it; {@link DataReport} puts it into words.
 *
 * @param servedIndex the entry whose tree is served; empty if that tree is not one of the journal
 * @param cut the gap before which the journal must end; later entries cannot be applied
 * @param openGaps earlier gaps that remain; they cost history, and no part of the tree
 * @param missing entries that existed, and that neither the tree nor the journal has from now on
 * @param isComplete whether there is evidence that no entry ever followed the served tree
 */
record DataVerdict(
        DataFacts facts,
        Action action,
        OptionalLong servedIndex,
        Optional<Gap> cut,
        List<Gap> openGaps,
        Optional<EntryRange> missing,
        boolean isComplete) {

    enum Action {
        /** Serves the database, with the entries that follow it. */
        CONTINUE,
        /** Serves the database as it is, and records its differences from the journal's tree. */
        IMPORT,
        /** Serves the database as it is, with a new journal, as the old one cannot be replayed. */
        BEGIN_JOURNAL,
        /** Serves the journal's tree. */
        REBUILD,
        /** A member gives up its files, and copies the tree of another member. */
        REJOIN,
        /** The cut may cost acknowledged changes, so it waits for {@code journal repair}. */
        AWAIT_REPAIR,
        /** No tree can be served. */
        REFUSE
    }

    static DataVerdict of(DataFacts found) {
        JournalInventory journal = found.journal();
        List<Gap> covered =
                journal.gaps().stream()
                        .takeWhile(gap ->
                                !gap.isOpenEnded() && judge(gap, found) == JournalVerdict.COVERED)
                        .toList();
        Optional<Gap> cut = journal.gaps().stream().skip(covered.size()).findFirst();
        List<Gap> open = covered.stream().filter(gap -> !found.filled().contains(gap)).toList();
        long end = journalEnd(journal, cut);
        boolean isLoss = cut.filter(gap -> judge(gap, found) == JournalVerdict.LOSS).isPresent();
        Action action =
                found.member()
                        .map(member ->
                                ofMember(
                                        found,
                                        member,
                                        fits(found, member, open, end),
                                        isLoss,
                                        cut.filter(gap -> isWholeJournal(gap, journal)).isEmpty()))
                        .orElseGet(() -> alone(found, end, isLoss));
        OptionalLong served = servedIndex(found, action, end);
        // A member gets from the others what it lacks.
        boolean isJudged = found.member().isEmpty() && found.coveredIndex().isPresent();
        long kept = Math.max(end, served.orElse(0));
        long known = Math.max(found.evidence().syncedIndex(), isLoss ? newestSeen(journal) : 0);
        boolean isComplete =
                isJudged
                        && cut.isEmpty()
                        && journal.unusable().isEmpty()
                        && journal.isStopped()
                        && found.evidence().isStopped()
                        && known == end
                        && served.equals(OptionalLong.of(end));
        Optional<EntryRange> missing =
                isJudged && known > kept
                        ? Optional.of(new EntryRange(kept + 1, known))
                        : Optional.empty();
        return new DataVerdict(found, action, served, cut, open, missing, isComplete);
    }

    private static JournalVerdict judge(Gap gap, DataFacts found) {
        return JournalVerdict.of(
                gap, found.coveredIndex().orElse(0), found.evidence().syncedIndex());
    }

    /** Whether a cut at this gap leaves no segment. */
    private static boolean isWholeJournal(Gap gap, JournalInventory journal) {
        return gap.offset() == 0 && gap.first() <= journal.firstIndex();
    }

    private static long newestSeen(JournalInventory journal) {
        return journal.gaps().stream().mapToLong(Gap::last).reduce(journal.lastIndex(), Math::max);
    }

    private static Action alone(DataFacts found, long end, boolean isLoss) {
        OptionalLong covered = found.coveredIndex();
        if (found.database() == DatabaseVerdict.CHANGED) {
            return covered.isPresent() ? Action.IMPORT : Action.BEGIN_JOURNAL;
        }
        if (covered.isEmpty()) {
            return Action.REFUSE;
        }
        if (isLoss) {
            return Action.AWAIT_REPAIR;
        }
        if (found.database() != DatabaseVerdict.USABLE) {
            return Action.REBUILD;
        }
        return isAhead(found, end) ? Action.IMPORT : Action.CONTINUE;
    }

    private static boolean isAhead(DataFacts found, long end) {
        return !found.journal().isAbsent() && found.databaseIndex().orElse(0) > end;
    }

    /** A member must have the same entries as the others, so it never imports a tree. */
    private static Action ofMember(
            DataFacts found,
            RaftMember member,
            boolean fits,
            boolean isLoss,
            boolean keepsSegment) {
        boolean isUsable = found.database() == DatabaseVerdict.USABLE;
        // The cut keeps it from voting until the others have sent those entries again.
        if (fits && (!isLoss || (member.canRejoin() && keepsSegment))) {
            return isUsable ? Action.CONTINUE : Action.REBUILD;
        }
        if (!isUsable && member.canRejoin()) {
            return Action.REJOIN;
        }
        return fits ? Action.AWAIT_REPAIR : Action.REFUSE;
    }

    /** Whether the journal has all entries that Raft reads at a start. */
    private static boolean fits(DataFacts found, RaftMember member, List<Gap> open, long end) {
        if (found.coveredIndex().isEmpty() || member.isReplacing()) {
            return found.coveredIndex().isPresent();
        }
        long state = found.coveredIndex().getAsLong();
        boolean isNew = found.journal().isAbsent(); // it will begin after the state
        long before = isNew ? state : found.journal().firstIndex() - 1;
        long outlined = member.outlinedIndex() <= end ? member.outlinedIndex() : 0;
        long firstRead = Math.max(member.markIndex() + 1, outlined);
        return before <= Math.min(state, member.outlinedIndex())
                && Math.max(state, member.markIndex()) <= (isNew ? state : end)
                && open.stream().allMatch(gap -> !gap.hasEntries() || gap.last() < firstRead);
    }

    private static OptionalLong servedIndex(DataFacts found, Action action, long end) {
        return switch (action) {
            case IMPORT, BEGIN_JOURNAL -> found.databaseIndex();
            case REJOIN, REFUSE -> OptionalLong.empty();
            case CONTINUE, REBUILD, AWAIT_REPAIR ->
                    OptionalLong.of(
                            Math.max(
                                    found.coveredIndex().orElseThrow(),
                                    Math.min(end, finalIndex(found.journal(), found.member()))));
        };
    }

    /** The last entry that a start may apply: for a member, the last one known to be committed. */
    static long finalIndex(JournalInventory journal, Optional<RaftMember> member) {
        long committed =
                member.map(raft -> Math.max(raft.markIndex(), journal.committedIndex()))
                        .orElse(Long.MAX_VALUE);
        return Math.min(committed, journal.lastIndex());
    }

    /**
     * Whether damage has hit entries that Raft needs, and that other members can send again. The
     * member then goes back to the tree before the damage, and so keeps its history.
     */
    boolean mustGoBack() {
        boolean isUnopenable =
                facts.database() == DatabaseVerdict.USABLE && facts.databaseIndex().isEmpty();
        return (action == Action.REFUSE || action == Action.REJOIN)
                && facts.member()
                        .filter(raft -> raft.canRejoin() && !raft.isReplacing())
                        .isPresent()
                && !facts.journal().gaps().isEmpty()
                && !isUnopenable;
    }

    /** The last entry of the journal after the cut. */
    long journalEnd() {
        return journalEnd(facts.journal(), cut);
    }

    private static long journalEnd(JournalInventory journal, Optional<Gap> cut) {
        return cut.map(gap -> gap.first() - 1).orElse(journal.lastIndex());
    }

    /** Whether the cut only removes what a power failure may cost. */
    boolean isCutUnsynced() {
        return cut.filter(gap -> judge(gap, facts) == JournalVerdict.UNSYNCED_END).isPresent();
    }

    /** The number of intact entries that a cut of the unsynced end discards. */
    long intactUnsyncedCount() {
        if (!isCutUnsynced()) {
            return 0;
        }
        long end = journalEnd();
        return facts.journal().readable().stream()
                .filter(range -> range.last() > end)
                .mapToLong(range -> range.last() - Math.max(range.first() - 1, end))
                .sum();
    }

    /** Whether the journal stays in use, after its repair. */
    boolean keepsJournal() {
        return action != Action.BEGIN_JOURNAL && action != Action.REJOIN && action != Action.REFUSE;
    }

    /** Whether {@code config.db} is an earlier state of this node that was put back. */
    boolean isOlderCopy() {
        return facts.database() == DatabaseVerdict.CHANGED && facts.databaseIndex().isPresent();
    }

    /** Whether {@code config.db} is served, and holds entries that the journal has lost. */
    boolean isDatabaseAhead() {
        return facts.member().isEmpty() && isAhead(facts, journalEnd());
    }
}
