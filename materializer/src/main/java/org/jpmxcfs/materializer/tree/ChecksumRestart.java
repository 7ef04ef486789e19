package org.jpmxcfs.materializer.tree;

import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.RemovedText;
import org.jpmxcfs.materializer.views.Bookkeeping;

/**
 * The line of the cluster log at which every node restarts {@link Tree#checksum}.
 *
 * <p>The text deliberately contains the mask of a redaction. An older release cannot restart its
 * checksum, but the mask makes it treat the checksum as unknown, so that it is not compared with
 * the restarted checksums of other nodes.
 */
public final class ChecksumRestart {
    private static final int PRIORITY_INFO = 6;
    private static final String TAG = Bookkeeping.CHECKSUM_TAG;
    private static final String TEXT =
            "restarting the checksum of the tree after removed content or masked text (<****>)";

    private ChecksumRestart() {}

    /** The line, as the daemon with this process id logs it. */
    public static LogMessage message(int pid, String node) {
        return new LogMessage(PRIORITY_INFO, pid, node, "root", TAG, TEXT);
    }

    /** Whether an entry is such a line. */
    public static boolean isIn(Entry entry) {
        return entry.mutation() instanceof LogMessage line
                && line.tag().equals(TAG)
                && RemovedText.isIn(line.text());
    }
}
