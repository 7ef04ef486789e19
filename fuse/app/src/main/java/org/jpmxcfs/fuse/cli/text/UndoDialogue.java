package org.jpmxcfs.fuse.cli.text;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.fuse.author.Processes;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.undo.DependentChangesException;
import org.jpmxcfs.fuse.history.undo.SelectionPlan;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.UndoReport;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;

/**
 * Shows the plan of an undo, asks, has it carried out, and says how it ended.
 *
 * @param isJson whether standard output gets JSON, and people read standard error
 */
public record UndoDialogue(
        PrintWriter out, PrintWriter err, boolean isJson, boolean isDry, Question question) {
    /** Returns only if the answer is yes. */
    @FunctionalInterface
    public interface Question {
        void ask(String text) throws UserException;
    }

    /** Carries out a plan that was confirmed. */
    @FunctionalInterface
    private interface Writer {
        UndoReport write(UndoReport preview) throws IOException;
    }

    /** Fails unless the change is undone, or would be. */
    public void run(UndoPlan plan, NodeStatus node) throws IOException {
        run(
                plan,
                Optional.empty(),
                preview -> plan.carryOut(preview, Processes.self(), UndoPlan.numberedBy(node)));
    }

    /**
     * Fails unless all selected changes are undone, or would be.
     *
     * @param understood describes the period with the changes that are undone, if there is a period
     */
    public void run(
            SelectionPlan.Planner planner,
            Function<List<ChangeHead>, Optional<String>> understood,
            NodeStatus node)
            throws IOException {
        SelectionPlan selection;
        try {
            selection = planner.plan(SelectionPlan.Retry.NONE);
        } catch (RefusedException refused) {
            throw reported(refused);
        }
        run(
                selection.plan(),
                understood.apply(selection.plan().changes()),
                preview ->
                        selection.carryOut(
                                preview, Processes.self(), UndoPlan.numberedBy(node), planner));
    }

    private void run(UndoPlan plan, Optional<String> understood, Writer writer) throws IOException {
        PrintWriter people = isJson ? err : out;
        UndoReport preview = UndoReport.of(plan, understood.orElse(null));
        if (!plan.isEmpty()) {
            preview.changes().forEach(change -> people.println(heading(change)));
        }
        PlanOutput output = new PlanOutput(people);
        output.preview(preview.preview());
        preview.remaining().forEach(finding -> people.println("Not repaired: " + finding));
        printStaying(people, preview.skipped());
        printCommands(people, preview.commands());
        output.kept(preview.preview());
        output.understood(preview.preview());
        UndoReport report = preview;
        if (plan.isEmpty()) {
            report = writer.write(preview);
            people.println(
                    !plan.skipped().isEmpty()
                                    || !plan.remaining().isEmpty()
                                    || !plan.files().kept().isEmpty()
                            ? "Nothing was changed."
                            : plan.notes().contains(UndoPlan.NO_MATCH)
                                    ? "Nothing to do: nothing matched."
                                    : "Nothing to do: no selected change is still in effect.");
        } else if (isDry) {
            people.println("This was a dry run: nothing was changed.");
        } else {
            question.ask(plan.changes().size() > 1 ? "Undo them?" : "Undo it?");
            report = writer.write(preview);
            printStaying(
                    people,
                    report.skipped().stream()
                            .filter(it -> !preview.skipped().contains(it))
                            .toList());
            if (report.done() && !report.written().isEmpty()) {
                people.println(
                        !report.skipped().isEmpty()
                                ? "Done, except for the skipped changes."
                                : plan.files().kept().isEmpty()
                                        ? "Done."
                                        : "Done, except for the files that are kept.");
            }
            report.remarks().forEach(remark -> people.println("Note: " + remark));
        }
        people.flush();
        if (isJson) {
            out.println(StatusJson.tree(report));
        }
        requireWhole(report);
    }

    private static void printStaying(PrintWriter people, List<UndoReport.Listed> changes) {
        changes.forEach(one ->
                people.println(heading(one) + ", is skipped and stays in effect: " + one.reason()));
    }

    private RefusedException reported(RefusedException refused) {
        if (isJson) {
            out.println(StatusJson.tree(UndoReport.of(refused)));
        }
        return refused;
    }

    /** Returns the plan that a refusal offers if a person will confirm it; otherwise refuses. */
    public UndoPlan offer(RefusedException refused, boolean willAsk) throws RefusedException {
        if (!(refused instanceof DependentChangesException dependent)
                || dependent.offer().isEmpty()
                || !willAsk
                || isDry
                || isJson) {
            throw reported(refused);
        }
        out.println("Note: " + refused.reason());
        UndoPlan plan = dependent.offer().get();
        out.println(
                plan.changes().size() > 1
                        ? "These changes can be undone together:"
                        : "The change can be undone alone:");
        return plan;
    }

    /** All commands for a guest are for one node, so only their order on that node matters. */
    private static void printCommands(PrintWriter people, List<UndoReport.Command> commands) {
        for (String node : commands.stream().map(UndoReport.Command::node).distinct().toList()) {
            people.println("To revert the skipped changes, run on " + node + ":");
            commands.stream()
                    .filter(it -> it.node().equals(node))
                    .forEach(it -> people.println("  " + it.command()));
        }
    }

    private static void requireWhole(UndoReport report) throws UserException {
        if (report.trouble() != null && report.written().isEmpty()) {
            throw new UserException("not undone: " + report.trouble());
        } else if (report.trouble() != null) {
            throw new UserException(
                    "stopped after %s (run the same command again to continue): %s"
                            .formatted(
                                    Plural.of(report.written().size(), "file"), report.trouble()));
        } else if (!report.skipped().isEmpty()) {
            throw new UserException(
                    Plural.of(report.skipped().size(), "change")
                            + " cannot be undone; the lines above say why, and 'jpmxcfs undo ID --dry-run' examines a single change");
        } else if (!report.remaining().isEmpty()) {
            throw new UserException(
                    "the undo does not repair everything that the change broke; correct the rest by hand, and run 'jpmxcfs check'");
        }
    }

    private static String heading(UndoReport.Listed change) {
        String name = change.changeName() == null ? "" : " (" + change.changeName() + ")";
        return "Change %d%s, %s, by %s"
                .formatted(
                        change.number(),
                        name,
                        Facts.timeOfMillis(change.timeMillis()),
                        change.user());
    }
}
