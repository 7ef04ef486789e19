package org.jpmxcfs.fuse.cli.options;

import java.io.PrintWriter;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.status.StatusJson;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

public final class JsonOption {
    @Option(names = "--json", description = "Print JSON, for programs.")
    private boolean wanted;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    public boolean isWanted() {
        return wanted;
    }

    /**
     * Where a command that changes something tells people of it: beside JSON, on standard error.
     */
    public PrintWriter text() {
        return wanted ? command.commandLine().getErr() : command.commandLine().getOut();
    }

    /** Prints one object of a result, with the command's warnings about that result. */
    public void print(ObjectNode object) {
        if (wanted) {
            PrintWriter out = command.commandLine().getOut();
            (command.userObject() instanceof PrintingCommand printing
                            ? printing.withWarnings(out)
                            : out)
                    .println(object);
        }
    }

    /** Prints the result of such a command as one line, if JSON is wanted. */
    public void print(Record result) {
        print(StatusJson.tree(result));
    }
}
