package org.jpmxcfs.fuse.cli.options;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cluster.separation.Obstacle;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The options of a command that first shows what it will change, and asks. */
public final class PlanOptions {
    @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
    private boolean isDryRun;

    @Mixin private YesOption yes;
    @Mixin public JsonOption json;

    @Mixin private RootOption system;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    public Path root() {
        return system.path();
    }

    public boolean isDryRun() {
        return isDryRun;
    }

    /** For lines about the work: programs have the output for the plan alone. */
    public PrintWriter messages() {
        return json.isWanted() ? command.commandLine().getErr() : command.commandLine().getOut();
    }

    public void say(String line) {
        messages().println(line);
        messages().flush();
    }

    /** Asks whether to go on, after a sentence on what the administrator has to make sure. */
    public void confirm(String reminder) throws UserException {
        yes.ask(reminder + " Continue?");
    }

    /** Asks whether to go on. */
    public void confirm() throws UserException {
        yes.ask("Continue?");
    }

    /** Prints a plan; {@code facts} are the fields that come first in JSON. */
    public void show(
            ObjectNode facts,
            String title,
            List<String> changes,
            List<Obstacle> obstacles,
            Set<Risk> accepted) {
        PrintWriter out = command.commandLine().getOut();
        if (json.isWanted()) {
            changes.forEach(facts.putArray("changes")::add);
            ArrayNode found = facts.putArray("obstacles");
            for (Obstacle obstacle : obstacles) {
                found.addObject()
                        .put("risk", obstacle.risk().map(Risk::toString).orElse(null))
                        .put("accepted", obstacle.risk().filter(accepted::contains).isPresent())
                        .put("text", obstacle.text());
            }
            Facts.printJson(facts, out);
        } else {
            out.println(title);
            changes.forEach(line -> out.println("  " + line));
            obstacles.forEach(obstacle -> out.println("obstacle: " + obstacle.text()));
        }
        out.flush();
    }
}
