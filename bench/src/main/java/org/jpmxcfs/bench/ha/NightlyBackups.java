package org.jpmxcfs.bench.ha;

import java.io.IOException;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;

/**
 * Generates the mutations of a backup job for all guests. Each node runs one task, which locks and
 * unlocks the configuration of each of its guests.
 */
public final class NightlyBackups {
    private static final int PID_MIN = 100_000;
    private static final int PRIORITY_INFO = 6;
    private static final String USER = "root@pam";

    private final HaRounds.Appender journal;
    private final String[] upids; // of the running task, by node
    private final int[] pids;
    private int nextPid = PID_MIN;

    /** The nodes count from 1. */
    public NightlyBackups(int nodeCount, HaRounds.Appender journal) {
        this.journal = journal;
        this.upids = new String[nodeCount + 1];
        this.pids = new int[nodeCount + 1];
    }

    /** Starts the task of a node at a time, in seconds since 1970. */
    public void start(int node, long seconds) throws IOException {
        pids[node] = nextPid++;
        upids[node] =
                "UPID:n%d:%08X:%08X:%08X:vzdump::%s:"
                        .formatted(
                                node, pids[node], seconds % Integer.MAX_VALUE / 7, seconds, USER);
        log(node, "starting task " + upids[node]);
    }

    /** Saves the configuration of a guest with or without the lock of its backup. */
    public void save(int node, String path, String config, boolean isLocked) throws IOException {
        Author task =
                new Author(0, Author.NO_LOGIN, pids[node], "task UPID:n" + node)
                        .workingFor(USER, "vzdump");
        journal.save(
                node,
                task,
                path,
                isLocked ? config.replace("memory:", "lock: backup\nmemory:") : config);
    }

    public void end(int node) throws IOException {
        log(node, "end task " + upids[node] + " OK");
    }

    private void log(int node, String text) throws IOException {
        journal.append(
                node,
                Author.UNKNOWN,
                new Mutation.LogMessage(
                        PRIORITY_INFO, pids[node], "n" + node, USER, "pvescheduler", text));
    }
}
