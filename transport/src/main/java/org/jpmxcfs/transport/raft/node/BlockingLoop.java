package org.jpmxcfs.transport.raft.node;

/**
 * An executor of a loop that keeps running its tasks while one piece of work waits for the disk.
 */
public interface BlockingLoop {
    /**
     * Runs {@code work}, and then {@code done} as a task of the loop. Other tasks may run at the
     * same time as the work, on another thread. Only a task of the loop may call this, as its last
     * action.
     */
    void runBlocking(Runnable work, Runnable done);
}
