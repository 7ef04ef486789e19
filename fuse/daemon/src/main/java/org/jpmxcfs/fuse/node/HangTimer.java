package org.jpmxcfs.fuse.node;

import org.jpmxcfs.transport.ipc.RunningProcess;

/**
 * Measures how long a process has owed an answer although it could have given one.
 *
 * <p>The time counts while the process sleeps, is stopped, or computes. It does not count while the
 * process waits for a processor, for swap or for a disk: a new process would wait as long, and
 * begin again. One thread takes the samples.
 */
final class HangTimer {
    private final long pid;
    private long sampledNanos = System.nanoTime();
    private long processorNanos;
    private long hungNanos;

    HangTimer(long pid) {
        this.pid = pid;
    }

    /**
     * Takes a sample, which stands for the time since the last one, and returns the counted time.
     *
     * @param silenceNanos how long the process has owed the answer; 0 if it owes none
     */
    long sample(long silenceNanos) {
        long elapsedNanos = System.nanoTime() - sampledNanos;
        sampledNanos += elapsedNanos;
        if (silenceNanos == 0) {
            hungNanos = 0;
            return 0;
        }
        long usedNanos = RunningProcess.processorNanos(pid) - processorNanos;
        processorNanos += usedNanos;
        boolean isBusy = RunningProcess.isBusy(pid);
        boolean isNewQuestion = silenceNanos <= elapsedNanos;
        if (isNewQuestion) {
            hungNanos = isBusy ? 0 : silenceNanos;
        } else {
            hungNanos += isBusy ? Math.min(usedNanos, elapsedNanos) : elapsedNanos;
        }
        return hungNanos;
    }
}
