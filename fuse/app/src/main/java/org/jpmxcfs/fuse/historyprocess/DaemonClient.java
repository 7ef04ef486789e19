package org.jpmxcfs.fuse.historyprocess;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.fuse.control.Link;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.status.ChangeTimes;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * The daemon as its history process sees it. Any thread may call. Each method throws {@link
 * UncheckedIOException} if the daemon does not answer.
 */
record DaemonClient(Link link) {
    /** The newest entry that the daemon has applied. All entries up to it are final. */
    long appliedIndex() {
        return awaitChangeAfter(0, Duration.ZERO);
    }

    /**
     * Waits until the daemon has applied an entry after {@code index}, or the limit has passed. An
     * entry that changes no file does not end the wait.
     *
     * @return the applied index
     */
    long awaitChangeAfter(long index, Duration limit) {
        return ask(new LinkRequests.AwaitChange(index, limit.toMillis())).index();
    }

    /** Whether more than locks and the status of HA services has changed after an entry. */
    boolean hasLastingChangeAfter(long index) {
        return ask(new LinkRequests.HasLastingChange(index)).holds();
    }

    LinkRequests.LastingChanges lastingChanges() {
        return ask(new LinkRequests.CountLastingChanges());
    }

    /** False if the script of the History tab must run. */
    boolean renewAnnouncement() {
        return ask(new LinkRequests.RenewAnnouncement()).holds();
    }

    /** Whether the daemon has applied all changes that the mount has shown until now. */
    boolean catchUp() {
        try {
            link.ask(new LinkRequests.CatchUp());
            return true;
        } catch (IOException paused) {
            return false;
        }
    }

    NodeStatus status() {
        return ask(new Request.Status());
    }

    /** At most {@code count} lines of the cluster log, the newest first. */
    List<LogLine> newestLogLines(int count) {
        return ask(new LinkRequests.ReadLog(count)).lines();
    }

    ChangeTimes changeTimes() {
        return ask(new LinkRequests.ReadChangeTimes());
    }

    /** Lets the daemon order and apply a change, in the name of an author. */
    Outcome submit(Mutation mutation, Author by) {
        ByteBuffer encoded = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);
        MutationCodec.encode(mutation, encoded);
        return ask(new LinkRequests.Submit(Arrays.copyOf(encoded.array(), encoded.position()), by));
    }

    private <R extends Record> R ask(Request<R> request) {
        try {
            return link.ask(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
