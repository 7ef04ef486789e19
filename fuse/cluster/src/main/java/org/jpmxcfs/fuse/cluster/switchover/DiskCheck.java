package org.jpmxcfs.fuse.cluster.switchover;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.DiskProbe;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether a node's disk allows an engine switch before HA's watchdog expires. Writes wait
 * for all syncs of the switch. HA on any node counts, since a slow majority holds up all nodes.
 */
public final class DiskCheck {
    private static final Logger LOG = LoggerFactory.getLogger(DiskCheck.class);

    /** A switch makes about 20 syncs, and the watchdog allows 50 s beyond a round of HA. */
    public static final Duration SYNC_MAX = Duration.ofSeconds(1);

    /** A short stall refuses nothing. With the check of the links, it fits an answer's limit. */
    private static final Duration QUICK_WITHIN = Duration.ofSeconds(10);

    /** A service of HA has a watchdog while it holds one of these locks. */
    private static final Pattern HA_LOCK = Pattern.compile("ha_(manager|agent_.+)_lock");

    /** An older lock was left by a dead service. The margin is for clocks that differ. */
    private static final Duration LOCK_AGE_MAX = Duration.ofMinutes(10);

    private static final String TOO_BUSY =
            "its disk is busy (a sync takes over %d s), so HA would reset nodes during the switch: try again when no backup or restore runs, or first stop pve-ha-lrm on all nodes, and then pve-ha-crm"
                    .formatted(SYNC_MAX.toSeconds());

    private final DiskProbe probe;
    private final Duration quickWithin;

    DiskCheck(DataDirectory data) {
        this(probeOf(data), QUICK_WITHIN);
    }

    DiskCheck(DiskProbe probe, Duration quickWithin) {
        this.probe = probe;
        this.quickWithin = quickWithin;
    }

    /** A probe whose limit is {@link #SYNC_MAX}. It leaves no file if its process ends first. */
    public static DiskProbe probeOf(DataDirectory data) {
        return new DiskProbe(() -> touchAndSync(data.path()), SYNC_MAX, Duration.ZERO);
    }

    private static void touchAndSync(Path directory) {
        try {
            Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
            DurableFiles.sync(directory);
        } catch (IOException e) { // the switch itself reports a broken disk
            LOG.debug("cannot probe the disk of {}", directory, e);
        }
    }

    /** Why the disk forbids a switch now, in one line; empty if it does not. */
    String trouble(Tree tree, Instant now) {
        return hasWatchdog(tree, now) && !Polling.await(quickWithin, probe::isQuick)
                ? TOO_BUSY
                : "";
    }

    private static boolean hasWatchdog(Tree tree, Instant now) {
        Attributes locks = tree.find(TreePaths.LOCKS);
        long oldestSeconds = now.minus(LOCK_AGE_MAX).getEpochSecond();
        return locks != null
                && tree.list(locks.inode()).stream()
                        .filter(lock -> HA_LOCK.matcher(lock.name()).matches())
                        .anyMatch(lock -> lock.mtime() >= oldestSeconds);
    }
}
