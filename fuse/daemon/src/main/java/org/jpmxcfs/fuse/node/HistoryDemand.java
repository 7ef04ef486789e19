package org.jpmxcfs.fuse.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.cluster.ordering.authors.ReportStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether the history process has work although nobody asks it. One thread. */
final class HistoryDemand {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryDemand.class);

    /** Entries of locks and HA status that the view may lag behind: hours of an idle cluster. */
    static final long BACKLOG_MAX = 100_000;

    /** Longer than the pause between two looks. */
    private static final Duration MAIL_DUE_FOR = Duration.ofMinutes(2);

    /** The announcement of the History tab, which its script makes while the process runs. */
    record Tab(Path script, ReportStore store) {}

    private final LongSupplier appliedIndex;
    private final LongPredicate hasLastingChangeAfter;
    private final Optional<LocalTime> mailTime;
    private final Optional<Tab> tab;
    private final Clock clock;
    private long seenIndex; // when it last had work

    HistoryDemand(
            LongSupplier appliedIndex,
            LongPredicate hasLastingChangeAfter,
            Optional<LocalTime> mailTime,
            Optional<Tab> tab,
            Clock clock) {
        this.appliedIndex = appliedIndex;
        this.hasLastingChangeAfter = hasLastingChangeAfter;
        this.mailTime = mailTime;
        this.tab = tab;
        this.clock = clock;
    }

    /** Whether there is new work. If not, it renews the announcement for an absent process. */
    boolean look(boolean isRunning) {
        long index = appliedIndex.getAsLong();
        if (hasLastingChangeAfter.test(seenIndex) || index - seenIndex > BACKLOG_MAX) {
            seenIndex = index;
            return true;
        }
        return mailTime.filter(this::isDue).isPresent() || (!isRunning && !renewAnnouncement());
    }

    private boolean isDue(LocalTime time) {
        long seconds = Duration.between(time, LocalTime.now(clock)).toSeconds();
        return Math.floorMod(seconds, Duration.ofDays(1).toSeconds()) < MAIL_DUE_FOR.toSeconds();
    }

    /** False if there is none to renew: the package is new, or pmxcfs has restarted. */
    private boolean renewAnnouncement() {
        try {
            return tab.isEmpty()
                    || Files.notExists(tab.get().script())
                    || tab.get().store().renewAnnouncement(clock.instant());
        } catch (IOException e) {
            LOG.debug("the announcement for the History tab is renewed later", e);
            return true;
        }
    }
}
