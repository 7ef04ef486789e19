package org.jpmxcfs.transport.netty;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this process out of the cluster after a peer's {@link Admission} has refused it as a second
 * process of its member. Only the loop thread uses it, except for {@link #trouble}.
 *
 * <p>The process is excluded exactly while {@link #refusers} is not empty. It then has no links, so
 * that it cannot vote through a peer that does not reach the other process. It dials only the peers
 * that have refused it, so that they continue to warn about it.
 *
 * <p>The exclusion ends when a peer dials this process and admits it, which shows that this process
 * is the one at the configured address. It also ends when no refusal has arrived for a while,
 * unless the process was refused as a {@link Frame.Refused.Kind#COPY}. A copy stays excluded,
 * because it would otherwise take over at each restart of the original.
 */
final class Exclusion {
    private static final Logger LOG = LoggerFactory.getLogger(Exclusion.class);

    private final NettyLinks links;

    /** The node IDs of the peers that have refused this process. */
    private final Set<Integer> refusers = new HashSet<>();

    /**
     * Whether any refusal has called this process a copy, so that the exclusion does not expire.
     */
    private boolean isCopy;

    /** When the last refusal arrived. */
    private long refusedNanos;

    private volatile Optional<String> trouble = Optional.empty();

    Exclusion(NettyLinks links) {
        this.links = links;
    }

    /** Why this process is excluded, with the remedy; empty if it is not. Any thread. */
    Optional<String> trouble() {
        return trouble;
    }

    boolean isActive() {
        return !refusers.isEmpty();
    }

    boolean mayDial(PeerLink peer) {
        return !isActive() || refusers.contains(peer.member().id());
    }

    void onRefused(PeerLink by, String why, Frame.Refused.Kind kind) {
        String text =
                "%s refuses this node, because %s: if this machine is a copy, switch it off; otherwise switch off the copy, and restart jpmxcfs here"
                        .formatted(by.member().name(), why);
        if (!isActive()) {
            trouble = Optional.of(text);
            LOG.error("this node is not participating in the cluster: {}", text);
        }
        refusers.add(by.member().id());
        isCopy |= kind == Frame.Refused.Kind.COPY;
        refusedNanos = links.nanos;
        links.paths().forEach(PeerPath::endOpen);
    }

    void tick() {
        if (!isCopy && links.nanos - refusedNanos > links.settings.strandedNanos()) {
            end();
        }
    }

    void end() {
        if (isActive()) {
            LOG.info("this node is no longer refused as a second process");
            refusers.clear();
            isCopy = false;
            trouble = Optional.empty();
        }
    }
}
