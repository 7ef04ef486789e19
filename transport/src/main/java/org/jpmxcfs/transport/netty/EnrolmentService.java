package org.jpmxcfs.transport.netty;

import java.net.InetAddress;
import java.util.concurrent.CompletionStage;

/** Handles enrolment requests from nodes that are not members yet, and knows removed members. */
@FunctionalInterface
public interface EnrolmentService {
    int REQUEST_BYTES_MAX = 16 << 10;

    int ANSWER_BYTES_MAX = 64 << 10;

    /**
     * Handles a request. Called by the loop thread: must not wait, and may complete the answer on
     * any thread. If the answer fails, is too large or takes longer than {@link
     * LinkSettings#ENROLMENT_NANOS}, the client gets a refusal with that reason.
     *
     * @param request up to {@link #REQUEST_BYTES_MAX} bytes from an unauthenticated client
     * @return the answer, up to {@link #ANSWER_BYTES_MAX} bytes; a refusal is an answer, too
     */
    CompletionStage<byte[]> answer(byte[] request, InetAddress from);

    /**
     * Whether the node with this id was a member and is none any more: it has no business here even
     * where nodes that are not known may speak. Called by the loop thread: must not wait.
     */
    default boolean hasLeft(int nodeId) {
        return false;
    }
}
