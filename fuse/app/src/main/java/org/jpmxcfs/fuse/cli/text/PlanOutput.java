package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.util.List;
import org.jpmxcfs.fuse.history.undo.PlanPreview;

/** Prints what an undo or a restoration would do. */
public record PlanOutput(PrintWriter out) {
    private static final int GAP = 4;

    public void preview(List<PlanPreview.Item> items, List<String> notes, List<String> findings) {
        Terminal terminal = Terminal.ofOutput();
        int width = items.stream().mapToInt(item -> item.object().length()).max().orElse(0);
        for (PlanPreview.Item item : items) {
            String gap = " ".repeat(width - item.object().length() + GAP);
            out.println("  " + item.object() + gap + item.what());
            item.difference().forEach(line -> out.println("    " + terminal.diffLine(line)));
        }
        notes.forEach(note -> out.println("Note: " + note));
        findings.forEach(finding -> out.println("New finding: " + finding));
        out.flush();
    }
}
