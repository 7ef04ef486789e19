package org.jpmxcfs.transport.raft.node;

import java.util.List;
import org.jpmxcfs.log.model.LinkAddress;

/**
 * The connections to a member as this node sees them.
 *
 * @param isUp whether messages reach the member and its messages reach this node, on any path
 * @param roundTripNanos newest measured round trip; 0 before the first
 * @param fault why the newest attempts of this node failed; empty while the member is up
 * @param isRefused whether the member has answered the newest attempt with a refusal
 * @param paths one for each configured link, in the order of priority
 * @param detours one for each address that is dialled in addition to those
 */
public record LinkStatus(
        boolean isUp,
        long roundTripNanos,
        String fault,
        boolean isRefused,
        List<Path> paths,
        List<Path> detours) {
    /**
     * The connection to one address of the member.
     *
     * @param fault why it has ended or cannot be made; empty if it is up, or not tried yet
     * @param dropsLargePackets whether the network was last found to have a smaller MTU than the
     *     interfaces
     */
    public record Path(
            LinkAddress address, boolean isUp, String fault, boolean dropsLargePackets) {}
}
