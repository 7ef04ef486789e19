package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.SyncRule;
import org.jpmxcfs.log.util.BackgroundTask;

/**
 * Group commit: one thread syncs for all waiters, and those that arrive meanwhile share the next
 * sync. Safe for use by several threads.
 *
 * <p>A background thread syncs entries without a waiting thread, a little later to cover further
 * appends, and much later if the {@link SyncRule} allows it.
 */
final class GroupSync {
    @FunctionalInterface
    interface Step<T, E extends IOException> {
        T run() throws E;
    }

    /** Entries may be delayed only while no more than this is unsynced. */
    private static final long DELAYED_BYTES_MAX = 1 << 20;

    private static final long KERNEL_DELAY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final SegmentWriter writer;
    private final LongSupplier lastIndex;
    private final long batchNanos;
    private final long windowNanos; // 0 for none
    private final boolean allowsDelay;
    final BackgroundTask task =
            new BackgroundTask("journal-sync", 0, this::syncIfDue, (reason, e) -> {});
    private volatile SyncRule rule = SyncRule.NONE;
    private volatile Runnable syncListener = () -> {};

    // Held while the newest segment is synced or replaced by the next one.
    private final ReentrantLock lock = new ReentrantLock();
    private volatile long syncedIndex; // moves back only if entries are truncated
    private volatile long unsyncedSinceNanos; // of the oldest entry that no sync covers; 0 for none
    private volatile long syncingSinceNanos; // the same for the running sync
    private volatile long forcingSinceNanos; // when the running sync began; 0 for none
    private volatile boolean isDelayed; // the rule lets them wait
    private volatile long longestWaitNanos;
    private volatile long lastSyncNanos; // how long the newest finished sync took
    private volatile long syncCount;

    private volatile JournalException refusal; // of each sync; null while syncs may begin

    private volatile boolean isAsleep; // the next append must wake the thread

    GroupSync(JournalConfig config, SegmentWriter writer, LongSupplier lastIndex) {
        this.writer = writer;
        this.lastIndex = lastIndex;
        this.batchNanos = TimeUnit.MILLISECONDS.toNanos(config.batchMillis());
        this.windowNanos = TimeUnit.MILLISECONDS.toNanos(config.delayMillis());
        this.allowsDelay = windowNanos == 0 || windowNanos > batchNanos;
        this.syncedIndex = lastIndex.getAsLong();
    }

    void setRule(SyncRule newRule) {
        rule = newRule;
    }

    void onSync(Runnable listener) {
        syncListener = listener;
    }

    long syncedIndex() {
        return syncedIndex;
    }

    SyncStatus status(Optional<String> failure) {
        long waitedNanos =
                ageNanos(syncingSinceNanos == 0 ? unsyncedSinceNanos : syncingSinceNanos);
        return new SyncStatus(
                syncedIndex,
                TimeUnit.NANOSECONDS.toMillis(waitedNanos),
                TimeUnit.NANOSECONDS.toMillis(longestWaitNanos),
                syncCount,
                writer.writtenBytes.sum(),
                failure);
    }

    long runningSyncMillis() {
        return TimeUnit.NANOSECONDS.toMillis(ageNanos(forcingSinceNanos));
    }

    private boolean isBehind() {
        return syncedIndex < lastIndex.getAsLong();
    }

    private long ageNanos(long sinceNanos) {
        return isBehind() && sinceNanos != 0 ? System.nanoTime() - sinceNanos : 0;
    }

    // --- syncing --------------------------------------------------------------------------------

    void sync(long index) throws JournalException {
        if (index <= syncedIndex && writer.failure().isEmpty()) {
            return;
        }
        lock.lock();
        try {
            writer.requireUsable();
            if (Math.min(index, lastIndex.getAsLong()) > syncedIndex) { // it may be truncated
                force();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Returns when all records are on stable storage, including those that are no entries. */
    void syncRecords() throws JournalException {
        lock.lock();
        try {
            writer.requireUsable();
            force();
        } finally {
            lock.unlock();
        }
    }

    private void force() throws JournalException {
        JournalException refused = refusal;
        if (refused != null) {
            throw IoErrors.repeated(refused);
        }
        long beganNanos = System.nanoTime();
        syncingSinceNanos = unsyncedSinceNanos;
        unsyncedSinceNanos = 0;
        long covered = lastIndex.getAsLong();
        forcingSinceNanos = beganNanos;
        try {
            writer.sync();
        } finally {
            forcingSinceNanos = 0;
        }
        lastSyncNanos = System.nanoTime() - beganNanos;
        syncedIndex = covered;
        // Of entries that may wait, only the sync itself counts.
        long sinceNanos = isDelayed || syncingSinceNanos == 0 ? beganNanos : syncingSinceNanos;
        longestWaitNanos = Math.max(longestWaitNanos, System.nanoTime() - sinceNanos);
        syncingSinceNanos = 0;
        isDelayed = false;
        syncCount++;
        syncListener.run();
    }

    /** Whether the last sync took less than this, and a running one has so far. */
    boolean isQuickerThan(Duration limit) {
        return Math.max(lastSyncNanos, ageNanos(forcingSinceNanos)) < limit.toNanos();
    }

    /** Notes that exactly the entries up to {@code index} are synced, and ends a refusal. */
    void syncedUpTo(long index) {
        syncedIndex = index;
        refusal = null;
    }

    /** Lets no further sync begin. Callers whose entries are not synced get this exception. */
    void refuse(JournalException reason) {
        refusal = reason;
    }

    /** Runs a step while no sync runs. */
    <T, E extends IOException> T exclusively(Step<T, E> step) throws E {
        lock.lock();
        try {
            return step.run();
        } finally {
            lock.unlock();
        }
    }

    // --- the background thread ------------------------------------------------------------------

    /** Ends that thread, and waits for a sync that is under way on any thread. */
    void stop() {
        task.stop();
        lock.lock();
        lock.unlock();
    }

    /** Must be called after each append, with its last entry and the number of its entries. */
    void appended(long index, long count) {
        if (unsyncedSinceNanos == 0 || index - count == syncedIndex) {
            unsyncedSinceNanos = System.nanoTime();
        }
        if (isAsleep) {
            isAsleep = false;
            task.wake();
        }
    }

    /** Syncs unless the rule allows a delay. Returns after how many nanoseconds to look again. */
    private long syncIfDue() {
        long last = lastIndex.getAsLong();
        if (syncedIndex < last) {
            task.restWhile(this::isBehind, batchNanos); // the sync then covers further entries
            last = lastIndex.getAsLong();
        }
        long waitNanos =
                syncedIndex < last ? remainingDelayNanos(last) : BackgroundTask.UNTIL_WOKEN;
        if (waitNanos <= 0) {
            try {
                sync(last);
            } catch (JournalException noted) {
                if (!noted.isTemporary()) {
                    return BackgroundTask.END;
                }
            }
            waitNanos = BackgroundTask.UNTIL_WOKEN;
        }
        isAsleep = true;
        // An append that came before that did not wake the thread.
        return lastIndex.getAsLong() == last ? waitNanos : 0;
    }

    /** How long the unsynced entries may still wait; 0 or less if they must be synced now. */
    private long remainingDelayNanos(long last) {
        long allowedNanos = allowsDelay ? nanos(rule.delay(syncedIndex, last)) : 0;
        if (allowedNanos == 0 || writer.unsyncedBytes() > DELAYED_BYTES_MAX) {
            return 0;
        }
        isDelayed = true;
        lock.lock();
        try {
            writer.preparePages();
        } finally {
            lock.unlock();
        }
        return allowedNanos - ageNanos(unsyncedSinceNanos);
    }

    private long nanos(SyncRule.SyncDelay delay) {
        return switch (delay) {
            case NONE -> 0;
            case WINDOW -> windowNanos;
            case KERNEL -> Math.max(windowNanos, KERNEL_DELAY_NANOS);
        };
    }
}
