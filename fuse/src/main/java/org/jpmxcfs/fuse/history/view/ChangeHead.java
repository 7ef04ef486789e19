package org.jpmxcfs.fuse.history.view;

import java.util.Optional;
import org.jpmxcfs.log.model.Author;

/**
 * When a change was made, and by whom.
 *
 * @param number its last entry; it grows while a task goes on
 * @param firstIndex its first entry that changed a file, temporary ones apart
 * @param timeMillis of its last entry
 * @param node the name of the node that it came from, otherwise its id
 * @param by has a request only if that is a task, such as {@code qmdestroy 117}
 * @param takeover if it replaced the whole tree by that of another node or database: why
 */
public record ChangeHead(
        long number,
        long firstIndex,
        long timeMillis,
        int origin,
        String node,
        Author by,
        Optional<String> takeover) {

    /** The type of its task, such as {@code qmdestroy}; empty if there was none. */
    public String taskType() {
        return by.apiRequest().split(" ", 2)[0];
    }

    public boolean isRollback() {
        return taskType().endsWith("rollback");
    }
}
