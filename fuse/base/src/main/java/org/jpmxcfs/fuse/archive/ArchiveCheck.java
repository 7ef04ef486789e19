package org.jpmxcfs.fuse.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.chronicle.Damage;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalFiles;
import org.jpmxcfs.log.chronicle.JournalInventory;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.materializer.history.ArchivedEntries;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.StoreException;

/**
 * Finds damage in an archive, and repairs it with the means of {@link JournalFiles}. The repair
 * gives up nothing that can be read: it only makes the gaps permanent that readers see anyway.
 */
public final class ArchiveCheck {
    private final ArchiveFiles files;
    private final JournalConfig config;
    private final UUID journalId;
    private final Optional<Timeline> journal;

    /**
     * A damaged file.
     *
     * @param cost the history that is missing because of it, as a sentence
     * @param lastIndex the entry that ends the gap
     */
    public record Fault(Path file, String state, String cost, long lastIndex) {
        public String sentence() {
            return "the archive of the history is damaged: %s %s; %s".formatted(file, state, cost);
        }
    }

    /**
     * Reads nothing yet.
     *
     * @param journal that the archive leads into; empty if it cannot be opened
     */
    public ArchiveCheck(
            ArchiveFiles files, String bootId, UUID journalId, Optional<Timeline> journal) {
        this.files = files;
        this.config = JournalConfig.of(files.records(), bootId);
        this.journalId = journalId;
        this.journal = journal;
    }

    private OpenArchive open() throws IOException {
        return OpenArchive.toReplay(files, journalId, journal);
    }

    /**
     * Reads the whole archive, and returns its faults; none also without an archive.
     *
     * @param progress gets the number of each record
     */
    public List<Fault> faults(LongConsumer progress) throws IOException {
        if (!files.exists()) {
            return List.of();
        }
        OpenArchive opened;
        try {
            opened = open();
        } catch (IOException | IllegalArgumentException e) {
            if (e instanceof IOException failure && StoreException.mayPass(failure)) {
                throw failure; // a repair would set the whole archive aside
            }
            String state = "cannot be opened (%s)".formatted(FailureText.of(e));
            return List.of(
                    new Fault(files.directory(), state, "the history begins with the journal", 0));
        }
        try (OpenArchive open = opened) {
            JournalInventory inventory = check(segments(), open, progress);
            List<Fault> faults = new ArrayList<>();
            long first = open.records().firstIndex();
            if (!open.hasBase()) {
                String state = Files.exists(files.base()) ? "is damaged" : "is missing";
                faults.add(fault(files.base(), state, first, open));
            }
            for (Path file : inventory.unusable()) {
                faults.add(fault(file, "is damaged", recordAt(file, inventory, first), open));
            }
            boolean isExplained = !inventory.unusable().isEmpty();
            if (faults.isEmpty() && open.entries().isStartLost()) {
                Path oldest = open.records().stat().segments().getFirst().file();
                faults.add(fault(oldest, "follows a missing file", first, open));
            }
            for (Gap gap : inventory.gaps()) {
                if (gap.kind() != Damage.Kind.MISSING) {
                    faults.add(
                            gap.hasEntries() || gap.isOpenEnded()
                                    ? fault(gap.file(), "is damaged", gap.first(), open)
                                    : new Fault(
                                            gap.file(), "is damaged", "no change is missing", 0));
                } else if (!isExplained) {
                    faults.add(fault(gap.file(), "follows a missing file", gap.first(), open));
                }
            }
            return List.copyOf(faults);
        }
    }

    private JournalFiles segments() throws IOException {
        return JournalFiles.in(files.records(), List.of());
    }

    private JournalInventory check(JournalFiles segments, OpenArchive open, LongConsumer progress)
            throws IOException {
        return segments.check(config, open.records().firstIndex() - 1, progress);
    }

    /** The first record that a file without a readable beginning had. */
    private static long recordAt(Path unusable, JournalInventory inventory, long firstRecord) {
        return inventory.gaps().stream()
                .filter(gap -> gap.kind() == Damage.Kind.MISSING)
                .filter(gap -> gap.file().compareTo(unusable) > 0)
                .mapToLong(Gap::first)
                .findFirst()
                .orElse(firstRecord);
    }

    private Fault fault(Path file, String state, long record, OpenArchive open) throws IOException {
        if (isInJournal(record, open)) {
            return new Fault(file, state, "the journal still has those changes", 0);
        }
        List<SegmentStat> segments = open.records().stat().segments();
        long fromMillis =
                segments.stream()
                        .filter(segment -> segment.firstIndex() <= record)
                        .reduce(segments.getFirst(), (_, later) -> later)
                        .startedMillis();
        long lastIndex = open.entries().firstIndexFrom(record);
        String end =
                lastIndex > open.entries().lastIndex()
                        ? "the journal's beginning"
                        : dateOf(open.entries().entry(lastIndex, null).timeMillis());
        String cost = "changes between %s and %s are missing".formatted(dateOf(fromMillis), end);
        return new Fault(file, state, cost, lastIndex);
    }

    private static String dateOf(long timeMillis) {
        return "%tF %<tR"
                .formatted(Instant.ofEpochMilli(timeMillis).atZone(ZoneId.systemDefault()));
    }

    /** Whether the journal has all entries from a record on. */
    private boolean isInJournal(long record, OpenArchive open) throws IOException {
        return journal.isPresent()
                && open.entries().lastIndexBefore(record) >= journal.get().journalBaseIndex();
    }

    /**
     * Replaces the unreadable records by padding. If the journal still has their entries, the
     * archive ends before them instead, and the daemon archives them again.
     *
     * @return the dated names of the former files
     */
    public List<Path> repair(Instant now) throws IOException {
        List<Fault> faults = faults(_ -> {});
        if (faults.stream().anyMatch(fault -> fault.file().equals(files.directory()))) {
            return DatedCopy.put(files.directory(), now).stream().toList();
        }
        files.noteOtherRecords(faults.stream().mapToLong(Fault::lastIndex).max().orElse(0));
        List<Path> kept = new ArrayList<>(repairGaps(segments(), _ -> true, now));
        if (!files.exists() || !repairBase(now, kept)) {
            return DatedCopy.put(files.directory(), now).stream().toList();
        }
        new CheckNote(files).store(List.of(), now);
        return List.copyOf(kept);
    }

    private List<Path> repairGaps(JournalFiles segments, Predicate<Gap> isWanted, Instant now)
            throws IOException {
        List<Gap> padded = new ArrayList<>();
        Optional<Gap> cut = Optional.empty();
        try (OpenArchive open = open()) {
            for (Gap gap :
                    check(segments, open, _ -> {}).gaps().stream().filter(isWanted).toList()) {
                if (gap.isOpenEnded() || (gap.hasEntries() && isInJournal(gap.first(), open))) {
                    cut = Optional.of(gap);
                    break;
                }
                padded.add(gap);
            }
        }
        List<Path> kept = new ArrayList<>(segments.setUnusableAside(now));
        if (cut.isPresent()) {
            kept.addAll(segments.cut(cut.get(), now));
        }
        kept.addAll(
                segments.fill(
                        padded,
                        padded.stream().filter(Gap::hasEntries).map(Gap::entries).toList(),
                        ArchivedEntries::padding,
                        now));
        return kept;
    }

    /** Returns false if the archive has no tree to begin with. */
    private boolean repairBase(Instant now, List<Path> kept) throws IOException {
        try (OpenArchive open = open()) {
            if (!open.hasBase()) {
                DatedCopy.put(files.base(), now).ifPresent(kept::add);
            }
            return !open.entries().isStartLost() || open.advanceBase(0, ProgressListener.NONE);
        }
    }

    /**
     * Repairs only the newest segment, to which nothing can be added while it is damaged. Older
     * files wait for the administrator, who may have them in a backup.
     *
     * @return the dated names of the former files
     */
    List<Path> repairEnd(Instant now) throws IOException {
        long firstOfNewest = segments().newestFirstIndex();
        files.noteOtherRecords(0);
        return repairGaps(
                segments(),
                gap -> gap.first() >= firstOfNewest && gap.kind() != Damage.Kind.MISSING,
                now);
    }
}
