package org.jpmxcfs.log;

import java.util.concurrent.locks.LockSupport;

/** A race on purpose, which the search must find: the sleeper does not look for work again. */
public final class LostWakeUp {
    private volatile boolean isAsleep;
    private volatile boolean hasWork;

    @Race(schedules = 500)
    void offerWork() throws InterruptedException {
        Thread sleeper = Racers.start("sleeper", this::awaitWork);
        hasWork = true;
        if (isAsleep) {
            LockSupport.unpark(sleeper);
        }
        sleeper.join();
    }

    private void awaitWork() {
        while (!hasWork) {
            isAsleep = true;
            LockSupport.parkNanos(Long.MAX_VALUE);
        }
    }
}
