package org.jpmxcfs.fuse.history.legacy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * Follows the steps of files in the journal, for what the view does not have: the released JSON of
 * {@code watch}, its steps, and the files of services. One thread.
 */
public final class StepFollower implements AutoCloseable {
    private final Replayer replayer;
    private final EditQueue queue;
    private NodeNames nodes;
    private boolean isAtEnd;

    /** Begins after an entry of a timeline whose readers follow the writer. */
    public StepFollower(Timeline timeline, long index, EditQueue queue, ProgressListener progress)
            throws IOException {
        Optional<NodeNames> present = presentNames(timeline);
        this.replayer = timeline.at(index, progress);
        this.queue = queue;
        this.nodes = present.orElseGet(() -> NodeNames.of(replayer.tree()));
    }

    /** Empty if the whole journal would have to be read for them. */
    private static Optional<NodeNames> presentNames(Timeline timeline) throws IOException {
        if (!timeline.isNearNow()) {
            return Optional.empty();
        }
        try (Replayer newest = timeline.at(timeline.lastIndex(), ProgressListener.NONE)) {
            return Optional.of(NodeNames.of(newest.tree()));
        }
    }

    /** Reads to the end of the journal or until the queue is full, and takes what is complete. */
    public List<PathChange> poll() throws IOException {
        isAtEnd = false;
        while (!isAtEnd && !queue.isFull()) {
            Entry entry = replayer.next();
            if (entry == null) {
                isAtEnd = true;
                nodes = NodeNames.of(replayer.tree());
            } else {
                Optional.ofNullable(replayer.change(entry)).ifPresent(queue::add);
                LateAuthor.of(entry).ifPresent(queue::name);
            }
        }
        return queue.take();
    }

    /** Whether the last poll has read all entries. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    public NodeNames nodes() {
        return nodes;
    }

    @Override
    public void close() {
        replayer.close();
    }
}
