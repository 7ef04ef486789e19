package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.util.List;
import org.jpmxcfs.fuse.history.undo.PlanPreview;
import org.jpmxcfs.fuse.history.undo.PlanReport;

/** Prints what an undo, a restore or an apply would do. */
public record PlanOutput(PrintWriter out) {
    private static final int GAP = 4;

    public void preview(PlanReport report) {
        List<PlanPreview.Item> items = report.items();
        Terminal terminal = Terminal.ofOutput();
        int width = items.stream().mapToInt(item -> item.object().length()).max().orElse(0);
        for (PlanPreview.Item item : items) {
            String gap = " ".repeat(width - item.object().length() + GAP);
            out.println("  " + item.object() + gap + item.what());
            item.difference().forEach(line -> out.println("    " + terminal.diffLine(line)));
        }
        report.notes().forEach(note -> out.println("Note: " + note));
        report.findings().forEach(finding -> out.println("New finding: " + finding));
        out.flush();
    }

    /** A line for each file that stays. */
    public void kept(PlanReport report) {
        report.keptReasons().forEach((path, why) -> out.println("keep     " + path + ": " + why));
        out.flush();
    }

    /** The last line before the question, if the plan goes back to a moment. */
    public void understood(PlanReport report) {
        if (report.understood() != null) {
            out.println(report.understood());
        }
        out.flush();
    }
}
