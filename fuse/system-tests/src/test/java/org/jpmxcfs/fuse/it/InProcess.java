package org.jpmxcfs.fuse.it;

import org.jpmxcfs.fuse.testing.CommandRun;

/** Runs commands of the program inside the test, which saves a start of Java. */
public final class InProcess {
    private InProcess() {}

    public static CommandRun run(String... arguments) {
        var run = org.jpmxcfs.fuse.cli.CommandRun.of(arguments);
        return new CommandRun(run.status(), run.out(), run.err());
    }
}
