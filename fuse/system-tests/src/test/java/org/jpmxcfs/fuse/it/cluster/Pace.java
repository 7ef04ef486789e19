package org.jpmxcfs.fuse.it.cluster;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * How fast the programs of a test make their calls. They hurry around a fault, so that it meets
 * calls under way, and leave the processors to others while the test waits.
 */
public final class Pace {
    private static final long LEISURE_NANOS = TimeUnit.MILLISECONDS.toNanos(80);

    /** Something that happens to the cluster. */
    public interface Fault {
        /** Lets it happen. */
        void happen() throws Exception;
    }

    private volatile boolean isHurried;

    /** Lets something happen while the programs hurry. */
    public void hurryThrough(Fault fault) throws Exception {
        isHurried = true;
        try {
            fault.happen();
        } finally {
            isHurried = false;
        }
    }

    /**
     * Waits between two calls of a program.
     *
     * @param hurriedNanos how long in a hurry
     */
    public void pause(long hurriedNanos) {
        LockSupport.parkNanos(isHurried ? hurriedNanos : LEISURE_NANOS);
    }
}
