package org.jpmxcfs.fuse.data;

import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import org.jpmxcfs.fuse.data.DataVerdict.Action;
import org.jpmxcfs.log.EntryRange;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.sqlite.Backups;

/**
 * A {@link DataVerdict} in words: what was found, what is served, what to run. Each text is one
 * line, without a full stop.
 */
public final class DataReport {
    private final DataVerdict verdict;
    private final JournalInventory journal;
    private final DataDirectory data;
    private final String obstacle;
    private final List<EntryRange> replaced;
    private final LongFunction<Optional<Instant>> times;

    /**
     * Words for a verdict.
     *
     * @param data the directory that advised commands name
     * @param obstacle why the database cannot be opened, or why no tree can be rebuilt; may be
     *     empty
     * @param replaced the entries that a repair replaces by substitutes
     * @param times the time of an entry, if it can be read
     */
    DataReport(
            DataVerdict verdict,
            DataDirectory data,
            String obstacle,
            List<EntryRange> replaced,
            LongFunction<Optional<Instant>> times) {
        this.verdict = verdict;
        this.journal = verdict.facts().journal();
        this.data = data;
        this.obstacle = obstacle;
        this.replaced = replaced;
        this.times = times;
    }

    /** What is wrong with the journal; empty if it is intact, as far as it was read. */
    public List<String> findings() {
        List<String> findings = new ArrayList<>();
        List<Path> unusable = journal.unusable();
        if (!unusable.isEmpty()) {
            String others =
                    unusable.size() == 1
                            ? ""
                            : " and " + Plural.of(unusable.size() - 1, "other segment");
            findings.add(
                    unusable.getFirst()
                            + others
                            + ": cannot be used (outdated, unreadable, or part of another journal)");
        }
        journal.gaps().forEach(gap -> findings.add(gap.sentence()));
        long known =
                Math.max(
                        verdict.facts().evidence().syncedIndex(),
                        verdict.facts().databaseIndex().orElse(0));
        boolean isReplacing =
                verdict.facts().member().filter(DataFacts.RaftMember::isReplacing).isPresent();
        if (verdict.cut().isEmpty()
                && !journal.isAbsent()
                && known > journal.lastIndex()
                && !isReplacing) {
            findings.add(
                    "the journal ends at entry %d, but this node had reached entry %d"
                            .formatted(journal.lastIndex(), known));
        }
        return findings;
    }

    /** The entries that can be read, as far as the journal was checked. */
    public List<EntryRange> readable() {
        return journal.readable();
    }

    /** What a repair does to the journal, as phrases such as "end the journal at entry 7". */
    public List<String> repairs() {
        List<String> steps = new ArrayList<>();
        if (!verdict.keepsJournal()) {
            return steps;
        }
        if (!journal.unusable().isEmpty()) {
            steps.add(
                    "move %s out of the journal"
                            .formatted(Plural.of(journal.unusable().size(), "unusable segment")));
        }
        for (EntryRange range : replaced) {
            steps.add(
                    "replace %s by a gap in the history (earlier and later changes are kept)"
                            .formatted(range.text()));
        }
        verdict.facts().filled().stream()
                .filter(gap -> !gap.hasEntries())
                .map(gap ->
                        "repair the order of the journal records in " + gap.file().getFileName())
                .distinct()
                .forEach(steps::add);
        if (verdict.cut().isPresent()) {
            steps.add("truncate the journal after entry " + verdict.journalEnd());
        }
        return steps;
    }

    /** The tree that is served, after the repair, and what is known about later changes. */
    public String served() {
        if (verdict.action() == Action.REJOIN) {
            return "the tree of another member";
        }
        String extent = loss().orElseGet(this::completeness);
        return extent.isEmpty() ? tree() : tree() + "; " + extent;
    }

    /** The tree that is served, such as "the tree as of entry 7 (2026-01-31 12:00:00)". */
    private String tree() {
        if (verdict.servedIndex().isEmpty()) {
            return "the tree of config.db";
        }
        long index = verdict.servedIndex().getAsLong();
        return "the tree as of entry "
                + index
                + times.apply(index)
                        .map(time -> " (%tF %<tT)".formatted(time.atZone(ZoneId.systemDefault())))
                        .orElse("");
    }

    private String completeness() {
        if (verdict.isComplete()) {
            return journal.gaps().isEmpty()
                    ? "nothing is lost"
                    : "no change is missing in that tree";
        }
        if (verdict.facts().member().isPresent()) {
            return "any later changes will be fetched from the cluster";
        }
        if (verdict.facts().database() == DatabaseVerdict.CHANGED) {
            return "";
        }
        if (verdict.cut().isPresent()
                || verdict.isDatabaseAhead()
                || !journal.unusable().isEmpty()) {
            return "it is not known whether later changes existed";
        }
        return isUsable()
                ? ""
                : "no later journal entry was found, but the newest changes may be missing because no clean shutdown was recorded";
    }

    /**
     * The entries whose changes are in the served tree, and that the repair takes from the history.
     */
    List<EntryRange> lostHistory() {
        return verdict.isDatabaseAhead()
                ? List.of(
                        new EntryRange(
                                verdict.journalEnd() + 1,
                                verdict.facts().databaseIndex().orElseThrow()))
                : replaced;
    }

    /** The entries that are known to be lost. */
    Optional<String> loss() {
        return verdict.missing()
                .map(range ->
                        verdict.servedIndex().isEmpty()
                                ? "the history lacks " + range.text()
                                : range.text()
                                        + (range.first() == range.last()
                                                ? " is lost"
                                                : " are lost"));
    }

    /** The first gap that the repair leaves in the history. */
    public Optional<String> openGap() {
        return verdict.openGaps().stream()
                .filter(_ -> verdict.keepsJournal())
                .findFirst()
                .map(Gap::sentence);
    }

    /** The first gap that a start leaves, with the remedy. */
    public Optional<String> warning() {
        return openGap()
                .map(gap ->
                        "the history is damaged (%s): stop the daemon, and run %s"
                                .formatted(gap, repairCommand()));
    }

    /** The paragraph of a start that has found damage. {@code outcome} is a sentence, or empty. */
    String notice(String outcome, List<Path> kept) {
        StringBuilder text =
                new StringBuilder("Damage in the journal: ")
                        .append(String.join("; ", findings()))
                        .append('.');
        if (!repairs().isEmpty()) {
            text.append(" To start, the daemon had to ")
                    .append(String.join(", and to ", repairs()))
                    .append('.');
        }
        text.append(outcome);
        if (!kept.isEmpty()) {
            text.append(
                    " The original files are backed up as %s/*.damaged-*."
                            .formatted(data.journal()));
        }
        if (openGap().isPresent()) {
            text.append(
                    " To make the history readable, stop the daemon and run %s."
                            .formatted(repairCommand()));
        }
        return text.toString();
    }

    /** Whether the repair leaves a node that starts. */
    public boolean canServe() {
        return verdict.action() != Action.REFUSE;
    }

    /** Why a start is refused, with the remedy. */
    public Optional<String> refusal() {
        return switch (verdict.action()) {
            case AWAIT_REPAIR ->
                    Optional.of(
                            "%s: restore the file from a backup, or run %s to continue with %s"
                                    .formatted(
                                            withDatabase(verdict.cut().orElseThrow().sentence()),
                                            repairCommand(),
                                            served()));
            case REFUSE ->
                    Optional.of(
                            isUsable() && !obstacle.isEmpty()
                                    ? obstacle
                                    : cause() + ": " + remedy());
            default -> Optional.empty();
        };
    }

    private boolean isUsable() {
        return verdict.facts().database() == DatabaseVerdict.USABLE;
    }

    /** Why the journal gives no tree. */
    String cause() {
        String reason = String.join("; ", findings());
        if (reason.isEmpty()) {
            reason =
                    obstacle.isEmpty()
                            ? "the journal, with entries %d to %d, does not match the database or the Raft state of this member"
                                    .formatted(journal.firstIndex(), journal.lastIndex())
                            : obstacle;
        } else if (!obstacle.isEmpty() && journal.gaps().isEmpty()) {
            reason += "; " + obstacle;
        }
        return withDatabase(reason);
    }

    private String withDatabase(String reason) {
        String notRebuilt = "cannot be rebuilt from the journal (" + reason + ")";
        return switch (verdict.facts().database()) {
            case USABLE -> reason;
            case MISSING -> "config.db is missing, and " + notRebuilt;
            case DAMAGED -> "config.db is damaged, and " + notRebuilt;
            case CHANGED ->
                    "config.db was changed or replaced, and the previous tree " + notRebuilt;
        };
    }

    private String remedy() {
        return verdict.facts().member().isPresent()
                ? remedyOfMember(data)
                : "restore a backup with 'jpmxcfs db import FILE'";
    }

    /** What to do about a gap that no repair can close. */
    public String remedyOfGap() {
        return "restore the file from a backup, or run the repair again after the node has recorded more changes; to begin a new history instead, "
                + (verdict.facts().member().isPresent()
                        ? remedyOfMember(data)
                        : "start and stop the node, then run "
                                + Backups.importCommand(data.database(), data.database()));
    }

    static String remedyOfMember(DataDirectory data) {
        return "remove this node from the cluster, rename %s, and let it join again with --replace"
                .formatted(data.cluster());
    }

    public String repairCommand() {
        return "'jpmxcfs journal repair --data-dir " + ShellWord.of(data.path()) + "'";
    }
}
