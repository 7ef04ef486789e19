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
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether the history process has work although nobody asks it. */
final class HistoryDemand {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryDemand.class);

    /**
     * Entries of locks and HA status that the view may lag behind. With HA, that is 6 hours of 3
     * nodes, or 16 minutes of 64.
     */
    static final long BACKLOG_MAX = 100_000;

    /** Longer than the pause between two looks. */
    private static final Duration MAIL_DUE_FOR = Duration.ofMinutes(2);

    /** Changes whenever a package is installed or removed. */
    static final Path PACKAGE_LIST = Path.of("/var/lib/dpkg/status");

    /** Two looks, since pveproxy needs some seconds to load what a package has brought. */
    private static final Duration PACKAGES_NEW_FOR = Duration.ofMinutes(2);

    /** The History tab, whose script announces this node and checks that Proxmox shows the tab. */
    record Tab(Path script, Path packageList, ReportStore store) {}

    private final LongSupplier appliedIndex;
    private final LongPredicate hasLastingChangeAfter;
    private final Optional<LocalTime> mailTime;
    private final Optional<Tab> tab;
    private final Clock clock;
    private long seenIndex = -1; // when it last had work; the tree at entry 0 is work, too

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

    /**
     * Whether there is new work. If not, it renews the announcement for an absent process. One
     * thread.
     */
    boolean look(boolean isRunning) {
        long index = appliedIndex.getAsLong();
        if (hasNewChange() || index - seenIndex > BACKLOG_MAX) {
            seenIndex = index;
            return true;
        }
        return mailTime.filter(this::isDue).isPresent() || (!isRunning && !renewAnnouncement());
    }

    /** Whether a lasting change has come since the last {@link #look}. It does no I/O. */
    boolean hasNewChange() {
        return hasLastingChangeAfter.test(seenIndex);
    }

    private boolean isDue(LocalTime time) {
        long seconds = Duration.between(time, LocalTime.now(clock)).toSeconds();
        return Math.floorMod(seconds, Duration.ofDays(1).toSeconds()) < MAIL_DUE_FOR.toSeconds();
    }

    /**
     * Renews the announcement of the tab, unless its script must run. That is so if pmxcfs has lost
     * the announcement in a restart, and after a change of packages, which may break the tab.
     */
    synchronized boolean renewAnnouncement() {
        try {
            return tab.isEmpty()
                    || Files.notExists(tab.get().script())
                    || (tab.get().store().renewAnnouncement(clock.instant())
                            && !isNew(tab.get().packageList()));
        } catch (IOException e) {
            LOG.debug(
                    "cannot tell the other nodes that this node serves the History tab; will retry",
                    e);
            return true;
        }
    }

    private boolean isNew(Path file) {
        long ageMillis = clock.millis() - file.toFile().lastModified();
        return Math.abs(ageMillis) < PACKAGES_NEW_FOR.toMillis();
    }
}
