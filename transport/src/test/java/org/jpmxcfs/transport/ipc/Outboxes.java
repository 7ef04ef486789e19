package org.jpmxcfs.transport.ipc;

import java.nio.file.Path;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.transport.Sequencer;

/** Outboxes for tests that do not look at losses. */
public final class Outboxes {
    private Outboxes() {}

    /** An outbox whose messages need no gap, so that it never creates the file of losses. */
    public static LogOutbox withoutGaps(Sequencer sequencer) {
        LogMessage gap = new LogMessage(4, 1, "n1", "root@pam", "test", "never written");
        return new LogOutbox(
                sequencer, new LogLosses(Path.of("/nonexistent/losses"), gap, _ -> false));
    }
}
