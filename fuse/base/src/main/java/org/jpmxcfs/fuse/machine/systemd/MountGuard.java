package org.jpmxcfs.fuse.machine.systemd;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.machine.libc.Libc;

/**
 * The daemon's side of the guard, which ends a mount that has no daemon. The guard is the script
 * {@code jpmxcfs-guard.sh} beside the launcher, and runs as {@link ServiceUnit#GUARD}.
 */
public final class MountGuard {
    // The descriptor of the lock that the launcher has taken; null if this process has none.
    private static final AtomicReference<Integer> LOCK =
            new AtomicReference<>(
                    Optional.ofNullable(System.getenv("JPMXCFS_GUARD_FD"))
                            .map(Integer::valueOf)
                            .orElse(null));

    private MountGuard() {}

    /** Tells the guard that this process is about to stop serving, so that its limit begins. */
    public static void leave() {
        Integer descriptor = LOCK.getAndSet(null);
        if (descriptor != null) {
            Libc.close(descriptor);
        }
    }
}
