package org.jpmxcfs.transport.raft.core;

import org.jpmxcfs.transport.raft.wire.ClientRequest;

/**
 * A mutation that a caller on this node requests.
 *
 * @param request its number is the next one of {@link RequestNumbers}
 * @param deadlineNanos time at which the caller gets {@code TIMED_OUT}
 */
public record Submission(ClientRequest request, long deadlineNanos) {}
