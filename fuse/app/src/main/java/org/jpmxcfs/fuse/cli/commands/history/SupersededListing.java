package org.jpmxcfs.fuse.cli.commands.history;

import java.io.PrintWriter;
import java.util.List;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.history.SupersededChange;
import org.jpmxcfs.fuse.status.StatusJson;

/** Prints the answer of {@code history --superseded}. */
public final class SupersededListing {
    private SupersededListing() {}

    public static void print(List<SupersededChange> changes, PrintWriter out, boolean isJson) {
        if (isJson) {
            changes.forEach(change -> out.println(StatusJson.tree(change)));
        } else if (changes.isEmpty()) {
            out.println(
                    "the history has no change of this node that a state transfer has superseded");
        } else {
            Facts.printTable(
                    changes, out, "at", "timeMillis", "leader", "node", "removed", "bytes", "path");
            out.println(
                    "Bring a change back with 'jpmxcfs restore PATH --at=entry:AT'; if a file was removed,"
                            + " add --exact.");
        }
    }
}
