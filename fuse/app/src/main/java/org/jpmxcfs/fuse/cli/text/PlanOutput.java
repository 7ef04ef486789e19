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

    /** The lines before the question: each file that stays, and what was understood. */
    public void conclude(PlanReport report) {
        report.keptReasons().forEach((path, why) -> out.println("keep     " + path + ": " + why));
        if (report.understood() != null) {
            out.println(report.understood());
        }
        out.flush();
    }
}
