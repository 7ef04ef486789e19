package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.transport.StateMachine;
import org.jpmxcfs.transport.raft.core.Arbiter;

/** A state machine whose state can be copied to another node. */
public interface ReplicatedState extends StateMachine, Arbiter {
    long appliedIndex();

    /**
     * Whether this request of a node was carried out, if it is one of the last 256 that were
     * applied. For the thread that applies entries.
     */
    boolean isDone(int nodeId, long requestId);

    /** About how large a copy of the state would be; 0 if it is small or unknown. */
    default long totalBytes() {
        return 0;
    }

    /**
     * Writes a copy of the state to a file while entries go on being applied. Called by a worker
     * thread.
     *
     * @return index of the last entry that the copy holds
     */
    long copyTo(Path file) throws IOException;

    /**
     * Replaces the state by that of a file which {@link #copyTo} of another node has made. Called
     * by a worker thread; nothing is applied meanwhile, and readers see the old state until the new
     * one is there.
     *
     * @param index the entry as of which the copy is; a file of another one is refused
     * @throws IOException when the file is not such a copy, or cannot be stored: the old state
     *     stays then
     */
    void install(Path file, long index) throws IOException;
}
