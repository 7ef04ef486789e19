package org.jpmxcfs.fuse.node;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jpmxcfs.fuse.control.LinkRequests.Checked;

/**
 * The findings of the history process's {@code check}, which hold until the next lasting change.
 * Callers give the present count of those changes. Any thread may call.
 */
final class CheckResults {
    private static final Duration CHECK_WITHIN = Duration.ofSeconds(5);

    private final HistorySupervisor supervisor;
    private Optional<Checked> checked = Optional.empty(); // the newest; guarded by this
    private Optional<byte[]> findingsBytes = Optional.empty(); // of that; guarded by this

    CheckResults(HistorySupervisor supervisor) {
        this.supervisor = supervisor;
    }

    /**
     * The newest result of {@code check}, within some seconds. The process is started or kept only
     * if that result lacks some of these lasting changes.
     */
    Optional<Checked> awaitCheck(long changeCount) {
        if (!isChecked(changeCount)) {
            supervisor.awaitStart(CHECK_WITHIN);
        }
        check(changeCount, CHECK_WITHIN); // in any case, so that a freeze shows
        if (!isChecked(changeCount)) {
            check(changeCount, CHECK_WITHIN); // an earlier question may have been pending
        }
        return newestCheck();
    }

    private void check(long changeCount, Duration wait) {
        supervisor.ready().ifPresent(child -> child.check(changeCount, wait));
    }

    private boolean isChecked(long changeCount) {
        return newestCheck().filter(result -> result.changeCount() >= changeCount).isPresent();
    }

    /** A result outlasts its process, and all its readers share one array. */
    private synchronized Optional<Checked> newestCheck() {
        Optional<Checked> result =
                supervisor.ready().or(supervisor::retired).flatMap(HistoryChild::lastCheck);
        long knownCount = checked.map(Checked::changeCount).orElse(-1L);
        if (result.isPresent()
                && result.get().changeCount() >= knownCount
                && !result.equals(checked)) {
            checked = result;
            findingsBytes = Optional.of(result.get().json().getBytes(StandardCharsets.UTF_8));
        }
        return checked;
    }

    /** Why the last check has failed, if it has. */
    Optional<String> trouble() {
        return supervisor
                .ready()
                .map(HistoryChild::checkTrouble)
                .filter(trouble -> !trouble.isEmpty())
                .map(trouble -> "the configuration cannot be checked: " + trouble);
    }

    /** The findings of the last check as JSON. Starts the next if it is due, and does not wait. */
    Optional<byte[]> lastFindings(long changeCount) {
        if (!isChecked(changeCount)) {
            supervisor.startSoon();
            check(changeCount, Duration.ZERO);
        }
        synchronized (this) {
            return findingsBytes;
        }
    }
}
