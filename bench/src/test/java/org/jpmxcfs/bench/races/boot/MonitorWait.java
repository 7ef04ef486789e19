package org.jpmxcfs.bench.races.boot;

import org.pastalab.fray.runtime.Delegate;
import org.pastalab.fray.runtime.Runtime;

/**
 * Takes the place of {@link Object#wait(long)}, whose time limit Fray leaves to the real clock. It
 * becomes a part of the module {@code java.base}, so it has a package of its own.
 */
public final class MonitorWait {
    private MonitorWait() {}

    /**
     * Under the scheduler, only that ends the wait: a limit in real time would depend on the load.
     */
    @SuppressWarnings("WaitNotInLoop") // the caller has the loop
    public static void await(Object monitor, long millis) throws InterruptedException {
        Runtime.onObjectWait(monitor, millis);
        try {
            monitor.wait(Runtime.LOCK_DELEGATE.getClass() == Delegate.class ? millis : 0);
        } finally {
            Runtime.onObjectWaitDone(monitor);
        }
    }
}
