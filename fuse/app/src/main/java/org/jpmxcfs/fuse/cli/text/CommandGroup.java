package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command whose commands are methods. */
public abstract class CommandGroup {
    @Spec private CommandSpec spec;

    /** For results. */
    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    /** For all else that a command says. */
    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
