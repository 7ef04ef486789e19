package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.log.model.Author;

/**
 * Follows the changes of the view, and delivers each one whole, once it is closed.
 *
 * <p>A change is closed two seconds after its last step, or four if its author, user or client is
 * not known yet. A change that has locked a guest for a task is <i>held</i> instead: later changes
 * pass it, and it is delivered when the task has ended. So a destruction that takes a minute to
 * free its disks is one change, and delays no other. A task that pauses without such a lock is
 * delivered again when it continues, with the same first index and a later number. A change of the
 * API that still lacks its user or client is held, too, for as long as they may be named.
 *
 * <p>There is one rule for a slow subscriber: nothing is buffered for it. It keeps a {@link
 * Position}, the changes wait in the view, and a {@link Gap} names what retention has deleted
 * meanwhile. One thread.
 */
public final class Subscription {
    /** The most changes of one batch, apart from those that were held. */
    public static final int BATCH_CHANGES_MAX = 250;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(HistoryView.PAUSE_SECONDS_MAX);

    /** Authors mostly follow within this time, so later changes wait for it and stay in order. */
    private static final long USER_NANOS_MAX = TimeUnit.SECONDS.toNanos(4);

    private static final long NAMED_MILLIS_MAX = RequestUsers.NAMED_WITHIN.toMillis();

    /** A failed task leaves its lock behind. */
    private static final long HELD_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    /**
     * How far a subscriber has got.
     *
     * @param index all changes up to this entry were delivered, except the held ones
     * @param held the numbers of the changes that wait for the end of their task, or for their user
     */
    public record Position(long index, List<Long> held) {
        public Position {
            held = List.copyOf(held);
        }

        public static Position after(long index) {
            return new Position(index, List.of());
        }
    }

    /** Entries whose changes were deleted before they were delivered. */
    public record Gap(long firstIndex, long lastIndex, Position next) {}

    /** A closed change, and the position once it is handled. */
    public record Delivery(Change change, Position next) {}

    /** What to handle, in this order, and the position once all of it is handled. */
    public record Batch(Optional<Gap> gap, List<Delivery> deliveries, Position next) {}

    /** The journal had reached an entry at a time. */
    private record Sighting(long nanos, long lastIndex) {}

    private final LongSupplier nanoTime;
    private final InstantSource clock;
    private final Deque<Sighting> sightings = new ArrayDeque<>(); // oldest first
    private List<Long> checked = List.of(); // the held changes after the last batch
    private long heldUntilMillis; // when the first of them expires

    public Subscription() {
        this(System::nanoTime, InstantSource.system());
    }

    public Subscription(LongSupplier nanoTime, InstantSource clock) {
        this.nanoTime = nanoTime;
        this.clock = clock;
    }

    /**
     * The changes after a position that are closed now. The view is opened only if there may be
     * any. A batch that could not be handled is delivered again from the same position.
     *
     * @param lastIndex the newest entry of the journal
     */
    public Batch poll(HistoryReader history, Position from, long lastIndex) throws IOException {
        observe(lastIndex);
        long now = nanoTime.getAsLong();
        long pausedIndex = indexSeenBefore(now - PAUSE_NANOS);
        long namedIndex = indexSeenBefore(now - USER_NANOS_MAX);
        while (sightings.getFirst().lastIndex() < namedIndex) {
            sightings.removeFirst();
        }
        return read(history, from, pausedIndex, namedIndex);
    }

    /** Notes the journal's end, so that pauses count while a subscriber does not poll. */
    public void observe(long lastIndex) {
        if (sightings.isEmpty() || sightings.getLast().lastIndex() != lastIndex) {
            sightings.add(new Sighting(nanoTime.getAsLong(), lastIndex));
        }
    }

    /** As {@link #poll}, for a subscriber that stops: only held changes wait. */
    public Batch drain(HistoryReader history, Position from, long lastIndex) throws IOException {
        return read(history, from, lastIndex, lastIndex);
    }

    private long indexSeenBefore(long nanos) {
        long index = 0;
        for (Sighting sighting : sightings) {
            if (nanos - sighting.nanos() >= 0) {
                index = sighting.lastIndex();
            }
        }
        return index;
    }

    private Batch read(HistoryReader history, Position from, long pausedIndex, long namedIndex)
            throws IOException {
        boolean isHeldDue =
                !from.held().isEmpty()
                        && (!from.held().equals(checked) || clock.millis() >= heldUntilMillis);
        if (pausedIndex <= from.index() && !isHeldDue) {
            return new Batch(Optional.empty(), List.of(), from);
        }
        BatchBuilder batch = new BatchBuilder(history.view(), from);
        batch.releaseHeld();
        batch.addClosed(pausedIndex, namedIndex);
        checked = List.copyOf(batch.held);
        heldUntilMillis = batch.heldUntilMillis;
        return new Batch(batch.gap, batch.deliveries, batch.position());
    }

    private final class BatchBuilder {
        private final HistoryView view;
        private final List<Long> held;
        private final List<Delivery> deliveries = new ArrayList<>();
        private Optional<Gap> gap = Optional.empty();
        private long index;
        private long heldUntilMillis = Long.MAX_VALUE;

        BatchBuilder(HistoryView view, Position from) throws IOException {
            this.view = view;
            this.held = new ArrayList<>(from.held());
            this.index = from.index();
            long base = view.baseIndex();
            long oldest = held.stream().reduce(index + 1, Math::min);
            if (oldest <= base) {
                held.removeIf(number -> number <= base);
                index = Math.max(index, base);
                gap = Optional.of(new Gap(oldest, base, position()));
            }
        }

        void releaseHeld() throws IOException {
            for (Long number : List.copyOf(held)) {
                // One that has continued is found again by its new number.
                Optional<Change> change =
                        view.change(number).filter(same -> same.head().number() <= index);
                if (change.isEmpty() || !mustHold(change.get())) {
                    held.remove(number);
                    change.ifPresent(this::deliver);
                }
            }
        }

        void addClosed(long pausedIndex, long namedIndex) throws IOException {
            long last = Math.min(pausedIndex, view.lastIndex());
            List<Change> changes = new ArrayList<>();
            ChangeFilter range =
                    new ChangeFilter(
                            Optional.of(Moment.after(index)),
                            Optional.of(Moment.after(last)),
                            Optional.empty(),
                            _ -> true);
            view.forEach(
                    ChangeQuery.includingQuiet(Subject.OfPath.EVERYTHING, range)
                            .includingRequests(),
                    change -> changes.add(change) && changes.size() < BATCH_CHANGES_MAX);
            for (Change change : changes) {
                long number = change.head().number();
                if (isIncomplete(change.head()) && number > namedIndex) {
                    return;
                }
                index = number;
                if (mustHold(change)) {
                    held.add(number);
                } else {
                    deliver(change);
                }
            }
            if (changes.size() < BATCH_CHANGES_MAX) {
                index = Math.max(index, last);
            }
        }

        private boolean isIncomplete(ChangeHead head) {
            return !head.by().isKnown() || awaitsRequest(head);
        }

        private boolean awaitsRequest(ChangeHead head) {
            Author by = head.by();
            return by.awaitsUser() || (by.isApiWorker() && head.client().isEmpty());
        }

        /** A change from a clock that is far ahead is not held: its time might never be over. */
        private boolean mustHold(Change change) throws IOException {
            long timeMillis = change.head().timeMillis();
            long ageMillis = Math.abs(clock.millis() - timeMillis);
            long limitMillis;
            if (ageMillis < HELD_MILLIS_MAX && view.isUnfinished(change)) {
                limitMillis = HELD_MILLIS_MAX;
            } else if (ageMillis < NAMED_MILLIS_MAX && awaitsRequest(change.head())) {
                limitMillis = NAMED_MILLIS_MAX;
            } else {
                return false;
            }
            heldUntilMillis = Math.min(heldUntilMillis, timeMillis + limitMillis);
            return true;
        }

        private void deliver(Change change) {
            deliveries.add(new Delivery(change, position()));
        }

        Position position() {
            return new Position(index, held);
        }
    }
}
