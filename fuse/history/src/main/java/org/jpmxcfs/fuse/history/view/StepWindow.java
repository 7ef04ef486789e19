package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.view.StepReader.Step;
import org.jpmxcfs.fuse.past.ChangeBounds;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * The newest steps, which are recorded again when a later entry names their author.
 *
 * <p>Authors decide which steps are one change, and they reach each node at another time. So the
 * view is rolled back to the first step that gets an author, and continues as if that had been
 * known at once. Steps are written only by {@link #flush} or when they leave the window, so a
 * backlog is recorded once, and without a log.
 *
 * <p>Only such an author may regroup steps. Otherwise {@link ChangeBounds} keeps each in its
 * change, unless the database was replaced in between.
 */
final class StepWindow {
    private static final int PARTS_MAX = 1 << 10;
    private static final long BYTES_MAX = 8 << 20;

    /** Bounds what a restart reads again. An idle cluster with HA takes minutes for as many. */
    private static final long ENTRIES_MAX = 16 << 10;

    private static final long NONE = Long.MAX_VALUE;

    private static final class Slot {
        private final Step step;
        private Optional<LateAuthor> late = Optional.empty();

        Slot(Step step) {
            this.step = step;
        }

        long index() {
            return step.entry().index();
        }
    }

    private final RollbackLog log;
    private final ChangeRecorder recorder;
    private final ChangeBounds bounds;
    private final Deque<Slot> slots = new ArrayDeque<>();
    private int partCount;
    private long sizeBytes;
    private long knownIndex; // the slots have the authors of all entries up to this one
    private long recordedIndex; // the view has the steps up to this entry
    private long renamedIndex = NONE; // the oldest recorded step that has got another author

    /** A window for a view that has the steps up to an entry. */
    StepWindow(
            DerivedDatabase database,
            ChangeRecorder recorder,
            ChangeBounds bounds,
            long recordedIndex)
            throws IOException {
        this.bounds = bounds;
        this.log = new RollbackLog(database);
        this.recorder = recorder;
        this.recordedIndex = recordedIndex;
    }

    /** Adds the next step. One that the view has already only fills the window after a restart. */
    void add(Step step) throws IOException {
        slots.add(new Slot(step));
        partCount += step.parts().size();
        sizeBytes += step.sizeBytes();
        knownIndex = step.entry().index();
        trim(step.entry().index());
    }

    private void trim(long index) throws IOException {
        while (partCount > PARTS_MAX
                || sizeBytes > BYTES_MAX
                || index - firstIndex() > ENTRIES_MAX) {
            evict();
        }
    }

    private void evict() throws IOException {
        Slot oldest = slots.remove();
        partCount -= oldest.step.parts().size();
        sizeBytes -= oldest.step.sizeBytes();
        if (oldest.index() >= renamedIndex) {
            rollBack();
        }
        if (oldest.index() > recordedIndex) {
            record(oldest);
        }
    }

    /**
     * Gives steps their author. Changes that ended before the window get it too, but are not
     * regrouped.
     *
     * @param index the entry that names the author
     */
    void name(LateAuthor late, long index) throws IOException {
        trim(index);
        boolean isNews = index > recordedIndex;
        long firstNamed = NONE;
        for (Slot slot : slots) {
            int origin = slot.step.entry().origin();
            Author by = slot.late.map(LateAuthor::by).orElse(slot.step.entry().by());
            boolean isNamed = late.covers(slot.index(), origin, by);
            if (isNamed || late.locates(slot.index(), origin, by)) {
                slot.late =
                        Optional.of(
                                isNamed
                                        ? late
                                        : new LateAuthor(
                                                slot.index(),
                                                slot.index(),
                                                origin,
                                                by,
                                                LateAuthor.Source.REPORT,
                                                late.client()));
                firstNamed = Math.min(firstNamed, slot.index());
            }
        }
        knownIndex = index;
        if (isNews && firstNamed != NONE) {
            bounds.reopen(firstNamed, index);
            if (firstNamed <= recordedIndex) {
                renamedIndex = Math.min(renamedIndex, firstNamed);
            }
        }
        if (isNews && late.firstIndex() < firstIndex()) {
            recorder.rename(late, firstIndex());
        }
    }

    /** Whether a late author may change the view. Reads only. */
    boolean isAffectedBy(LateAuthor late) throws IOException {
        return slots.stream()
                        .anyMatch(slot ->
                                late.firstIndex() <= slot.index()
                                        && slot.index() <= late.lastIndex())
                || !recorder.namedBy(late, firstIndex()).isEmpty();
    }

    /** Brings the view up to date, as of the entry that was read last. */
    void flush(long index) throws IOException {
        trim(index);
        rollBack();
        for (Slot slot : slots) {
            if (slot.index() > recordedIndex) {
                log.begin(slot.index());
                record(slot);
                log.end();
            }
        }
        log.forgetBefore(firstIndex());
        recordedIndex = index;
    }

    private long firstIndex() {
        return slots.isEmpty() ? NONE : slots.getFirst().index();
    }

    private void record(Slot slot) throws IOException {
        OptionalLong kept = bounds.changeOf(slot.index(), slot.step.name());
        if (kept.isPresent() && recorder.isOfReplacedDatabase(kept.getAsLong())) {
            kept = OptionalLong.empty(); // it would give the old change this step's author and time
        }
        long change = recorder.record(slot.step, slot.late, kept);
        if (kept.isEmpty()) {
            bounds.put(slot.index(), slot.step.name(), change, knownIndex);
        }
        recordedIndex = slot.index();
    }

    private void rollBack() throws IOException {
        if (renamedIndex != NONE) {
            log.rollBack(renamedIndex);
            recorder.reload();
            recordedIndex = renamedIndex - 1;
            renamedIndex = NONE;
        }
    }
}
