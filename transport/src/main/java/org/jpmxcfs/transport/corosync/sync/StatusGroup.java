package org.jpmxcfs.transport.corosync.sync;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.LogRing;
import org.jpmxcfs.transport.corosync.wire.MessageType;
import org.jpmxcfs.transport.corosync.wire.StatusValue;
import org.jpmxcfs.transport.corosync.wire.WireLogLine;

/**
 * Exchanges status values and the cluster log with all nodes, daemons of pmxcfs included. Values
 * are sent once, to the present members. After each change of members all nodes send theirs again
 * and merge their logs. This group has no leader, no rows and no verification. Pure, and owned by
 * one thread.
 */
public final class StatusGroup extends ReplicatedGroup<StatusEffects> {
    /** Its name; the final NUL counts on the wire. */
    public static final String NAME = "pve_kvstore_v1";

    private static final int VERSION = 0;

    private static final String ADDRESS = "nodeip";

    private static final String SAMPLE_PREFIX = "rrd/";
    private static final int UNSENT_LINES_MAX = 256;
    private static final int REMOVED_MAX = 256;

    private final String nodeName;
    private final ClockSkew clockSkew = new ClockSkew();
    private final SharedLog log = new SharedLog();
    private final TreeMap<String, byte[]> values = new TreeMap<>(); // of this node, to send again
    private final LinkedHashSet<String> removed = new LinkedHashSet<>(); // likewise
    private final ArrayDeque<WireLogLine> unsentLines = new ArrayDeque<>(); // since the last state
    private byte[] address; // null until it is set
    private long lastCount;
    private int lastUid;

    public StatusGroup(String nodeName) {
        super(VERSION);
        this.nodeName = nodeName;
    }

    /** Lets one thing happen to the group. The effects must be carried out in order. */
    public List<Consumer<? super StatusEffects>> step(
            Consumer<? super StatusGroup> input, StepTime now) {
        beginStep(now);
        input.accept(this);
        return endStep();
    }

    /** How far a node's clock is ahead of this one, negative if behind; 0 if that is little. */
    public int clockAheadSeconds(int nodeId) {
        return clockSkew.aheadSeconds(nodeId);
    }

    /** The lines, the newest first; the same list until they change. */
    public List<WireLogLine> log() {
        return log.newestFirst();
    }

    /**
     * Sets a value of this node; it is sent now, or when the group is ready. Samples ({@code
     * rrd/...}) are sent now or never. {@code nodeip} is sent after each join.
     *
     * @param key at most 255 bytes, without a NUL, in the form of {@link
     *     org.jpmxcfs.log.model.Names}
     * @param value never changed; empty removes the key
     */
    public void setValue(String key, byte[] value) {
        if (key.equals(ADDRESS)) {
            address = value;
        } else if (!key.startsWith(SAMPLE_PREFIX)) {
            keep(key, value);
        }
        if (mode() == Mode.SYNCED) {
            sendValue(key, value);
        }
    }

    /** Adds a line of this node to the cluster log. */
    public void log(int priority, int pid, String user, String tag, String text) {
        WireLogLine line =
                WireLogLine.fitting(
                        ++lastUid, now().wireSeconds(), pid, priority, nodeName, user, tag, text);
        log.add(line);
        unsentLines.add(line);
        if (unsentLines.size() > UNSENT_LINES_MAX) {
            unsentLines.remove();
        }
        sendLines();
    }

    @Override
    void sendState() {
        unsentLines.clear();
        sendSync(MessageType.STATE, log.sort().encode());
    }

    @Override
    void statesReceived(GroupMembers members) {
        List<LogRing> rings = new ArrayList<>();
        for (GroupMembers.Member member : members.all()) {
            member.isSynced = true;
            rings.add(member.peer.equals(self()) ? null : ring(member));
        }
        log.merge(rings);
        // A member that was away when a value was removed would otherwise keep it.
        removed.forEach(key -> sendValue(key, NOTHING));
        values.forEach(this::sendValue);
    }

    private LogRing ring(GroupMembers.Member member) {
        try {
            return LogRing.decode(member.state);
        } catch (MalformedException e) {
            ignore(member.peer, e);
            return new LogRing();
        }
    }

    /** No message of a peer is a reason to leave: a wrong status value does no harm. */
    @Override
    void deliver(GroupMember from, Envelope message) {
        if (from.equals(self())) {
            return;
        }
        if (clockSkew.received(from.nodeId(), message.seconds(), now().wireSeconds())) {
            warn(
                    "the clock of node %s differs from this node's clock by %+d s: synchronise both with NTP"
                            .formatted(from.nodeText(), clockAheadSeconds(from.nodeId())));
        }
        try {
            if (message.subtype() == StatusValue.SUBTYPE) {
                StatusValue set = StatusValue.decode(message.payload());
                effects.add(node -> node.valueReceived(from, set.key(), set.value()));
            } else if (message.subtype() == WireLogLine.SUBTYPE) {
                log.add(WireLogLine.decode(message.payload()));
            } else {
                throw new MalformedException("unknown kind " + message.subtype());
            }
        } catch (MalformedException e) {
            ignore(from, e);
        }
    }

    private void ignore(GroupMember from, MalformedException why) {
        warn("invalid status message from " + from + ": " + why.getMessage());
    }

    @Override
    void modeChanged() {
        if (mode() == Mode.SYNCED) {
            if (address != null) {
                sendValue(ADDRESS, address);
            }
            sendLines();
        }
    }

    private void keep(String key, byte[] value) {
        if (value.length > 0) {
            values.put(key, value);
            removed.remove(key);
        } else if (values.remove(key) != null) {
            removed.add(key);
            if (removed.size() > REMOVED_MAX) {
                removed.remove(removed.iterator().next());
            }
        }
    }

    private void sendValue(String key, byte[] value) {
        send(StatusValue.SUBTYPE, new StatusValue(key, value).encode());
    }

    private void sendLines() {
        while (mode() == Mode.SYNCED && !unsentLines.isEmpty()) {
            send(WireLogLine.SUBTYPE, unsentLines.remove().encode());
        }
    }

    private void send(int subtype, byte[] payload) {
        multicast(Envelope.normal(VERSION, subtype, now().wireSeconds(), ++lastCount, payload));
    }
}
