package org.jpmxcfs.transport.netty;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Names;

/**
 * Decides which process may act as one particular peer, if several claim to be that member. Only
 * the loop thread uses it.
 *
 * <p>A copy of a member's disk has the member's key and ID, so two processes can be told apart only
 * by their <em>incarnation</em>, a number that differs for each start. All open connections to a
 * member belong to one incarnation. A connection from another incarnation is held back until the
 * first of these rules applies:
 *
 * <ol>
 *   <li>No connection of the present process is left. The newcomer is admitted, as after a restart.
 *       A ping ends the dead connections that a power failure leaves behind.
 *   <li>The newcomer has answered at the member's configured address, while the present process has
 *       only dialled in. The newcomer then takes its place. This node dials that address to find
 *       out.
 *   <li>The present process has answered the ping. The newcomer is refused.
 * </ol>
 *
 * <p>{@link Exclusion} describes what the refused process does.
 */
final class Admission {
    /**
     * How long the warning about a second process lasts after the last refusal, as a multiple of
     * {@link LinkSettings#strandedNanos}.
     */
    private static final int WARNING_FACTOR = 3;

    private final NettyLinks links;
    private final PeerLink peer;

    /** The connections that have identified themselves and await a decision. */
    private final List<PeerConnection> held = new ArrayList<>();

    private OptionalLong incarnation = OptionalLong.empty(); // of the present process

    /**
     * The configured address at which the present process has answered; null if it has only dialled
     * in.
     */
    private LinkAddress answeredAt;

    private String warning = "";

    /** When a newcomer was last refused. */
    private long refusedNanos;

    Admission(NettyLinks links, PeerLink peer) {
        this.links = links;
        this.peer = peer;
    }

    /** A process has identified itself as the member, on a connection of either side. */
    void onGreeted(PeerConnection fresh) {
        held.add(fresh);
        decide();
        if (fresh.isHeld() && !isAtConfiguredAddress()) {
            peer.configuredPaths().forEach(PeerPath::dialOnce);
        }
    }

    /**
     * Decides again after a connection has ended or answered. The decision runs as a separate task,
     * because the caller may be {@link #decide} itself.
     */
    void scheduleDecision() {
        if (!held.isEmpty()) {
            links.loop.execute(this::decide);
        }
    }

    void tick() {
        decide();
        if (links.nanos - refusedNanos > WARNING_FACTOR * links.settings.strandedNanos()) {
            setWarning("");
        }
    }

    void close() {
        held.forEach(connection -> connection.end(""));
        setWarning("");
    }

    private void decide() {
        for (PeerConnection newcomer : List.copyOf(held)) {
            if (newcomer.isHeld()) {
                decide(newcomer);
            }
        }
        held.removeIf(connection -> !connection.isHeld());
    }

    private void decide(PeerConnection newcomer) {
        List<PeerConnection> present = peer.openConnections();
        if (newcomer.isDialled && links.exclusion.isActive()) {
            newcomer.end("this node is refused as a second process");
        } else if (present.isEmpty() || isPresent(newcomer)) {
            admit(newcomer);
        } else if (isConfigured(newcomer.dialledAddress()) && !isAtConfiguredAddress()) {
            Frame.Refused refusal = refusal(newcomer, Frame.Refused.Kind.COPY);
            present.forEach(connection -> connection.refuseAsSecond(refusal));
            admit(newcomer);
        } else if (present.stream().noneMatch(other -> other.hasAnsweredSince(newcomer))) {
            present.forEach(PeerConnection::ping);
        } else if (isAtConfiguredAddress()) {
            refuse(newcomer, present.getFirst(), Frame.Refused.Kind.COPY);
        } else if (peer.configuredPaths().stream().noneMatch(PeerPath::isDialling)
                || newcomer.ageNanos() > links.settings.silenceNanos()) {
            refuse(newcomer, present.getFirst(), Frame.Refused.Kind.SECOND);
        }
    }

    private boolean isPresent(PeerConnection connection) {
        return incarnation.equals(OptionalLong.of(connection.incarnation()));
    }

    private boolean isAtConfiguredAddress() {
        return isConfigured(answeredAt);
    }

    private boolean isConfigured(LinkAddress address) {
        return peer.configuredPaths().stream().anyMatch(path -> path.address().equals(address));
    }

    private void admit(PeerConnection newcomer) {
        boolean isRestarted = incarnation.isPresent() && !isPresent(newcomer);
        incarnation = OptionalLong.of(newcomer.incarnation());
        if (isConfigured(newcomer.dialledAddress())) {
            answeredAt = newcomer.dialledAddress();
        } else if (isRestarted) {
            answeredAt = null;
        }
        newcomer.admit(peer, isRestarted);
        scheduleDecision(); // of its other connections
    }

    private void refuse(PeerConnection newcomer, PeerConnection present, Frame.Refused.Kind kind) {
        String text =
                "a second process at %s claims to be %s, and is refused while the one at %s answers; switch off the machine that is a copy"
                        .formatted(newcomer.host(), peer.member().name(), present.host());
        newcomer.refuseAsSecond(refusal(present, kind));
        links.log.warn(this, text);
        refusedNanos = links.nanos;
        setWarning(text);
    }

    private Frame.Refused refusal(PeerConnection winner, Frame.Refused.Kind kind) {
        String text = "another process runs as " + peer.member().name() + " at " + winner.host();
        return new Frame.Refused(Names.ofText(text), kind);
    }

    private void setWarning(String text) {
        if (!text.equals(warning)) {
            warning = text;
            if (text.isEmpty()) {
                links.log.forget(this);
            }
            peer.notify("a copy", () -> links.listener.duplicated(peer.member().id(), text));
        }
    }
}
