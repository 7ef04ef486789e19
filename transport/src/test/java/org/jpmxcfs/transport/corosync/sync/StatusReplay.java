package org.jpmxcfs.transport.corosync.sync;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.transport.corosync.Recording;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.StatusMessage;
import org.jpmxcfs.transport.corosync.wire.WireLogLine;
import tools.jackson.databind.JsonNode;

/**
 * What one real daemon received in the status group, given to a group of ours; beside it, what the
 * daemon sent then. The group begins with the log that the daemon's first state shows, and with the
 * values that it tells again later.
 */
final class StatusReplay implements StatusEffects {
    private static final GroupMember BEFORE = new GroupMember(Integer.MAX_VALUE, 1);

    private final StatusGroup group;
    private final List<JsonNode> events = new ArrayList<>();
    private final List<byte[]> recorded = new ArrayList<>();
    private final List<byte[]> sent = new ArrayList<>();
    private final Map<String, String> received = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();
    private final int node;
    private StepTime now = new StepTime(0, 0);
    private boolean isJoined;

    StatusReplay(String name) {
        List<JsonNode> lines = Recording.lines("scenarios/" + name);
        node = lines.get(0).get("node").asInt();
        group = new StatusGroup("node" + node);
        for (JsonNode line : lines) {
            if (line.has("group") && line.get("group").asString().equals(StatusGroup.NAME)) {
                events.add(line);
            }
        }
    }

    /** Plays all events. */
    void run() {
        if (events.isEmpty()) {
            return;
        }
        begin();
        for (JsonNode event : events) {
            now = ScenarioReplay.moment(event);
            play(event);
        }
    }

    private void begin() {
        GroupMember self = new GroupMember(node, events.get(0).get("pid").asInt());
        now = ScenarioReplay.moment(events.get(0));
        step(g -> g.join(self));
        step(g -> g.changeMembers(List.of(self), List.of(self)));
        boolean hasState = false;
        for (JsonNode event : events) {
            if (event.get("ev").asString().equals("mcast")) {
                hasState = prime(message(event), hasState);
            }
        }
        sent.clear();
        received.clear();
        isJoined = events.stream().noneMatch(e -> e.get("ev").asString().equals("join"));
    }

    private boolean prime(StatusMessage message, boolean hasState) {
        if (message instanceof StatusMessage.State state && !hasState) {
            List<WireLogLine> lines = new ArrayList<>(state.log().newestFirst());
            Collections.reverse(lines);
            lines.forEach(line ->
                    step(g -> g.receive(BEFORE, new StatusMessage.AddLine(0, 1, line).encode())));
            return true;
        }
        if (message instanceof StatusMessage.SetValue set
                && (hasState || set.entry().key().equals("nodeip"))) {
            step(g -> g.setValue(set.entry().key(), set.entry().value()));
        }
        return hasState;
    }

    private void play(JsonNode event) {
        switch (event.get("ev").asString()) {
            case "join" -> {
                if (event.get("rc").asInt() == 1) {
                    step(g -> g.join(new GroupMember(node, event.get("pid").asInt())));
                    isJoined = true;
                }
            }
            case "confchg" -> {
                if (isJoined) {
                    step(g ->
                            g.changeMembers(
                                    ScenarioReplay.peers(event.get("members")),
                                    ScenarioReplay.peers(event.get("joined"))));
                }
            }
            case "deliver" ->
                    step(g ->
                            g.receive(
                                    ScenarioReplay.peer(event.get("from")),
                                    Recording.bytes(event)));
            case "mcast" -> sentByDaemon(event);
            default -> {}
        }
    }

    /** What the group has not sent of its own accord, somebody wanted to be sent. */
    private void sentByDaemon(JsonNode event) {
        recorded.add(Recording.bytes(event));
        if (sent.size() >= recorded.size()) {
            return;
        }
        StatusMessage message = message(event);
        if (message instanceof StatusMessage.SetValue set) {
            step(g -> g.setValue(set.entry().key(), set.entry().value()));
        } else if (message instanceof StatusMessage.AddLine add) {
            WireLogLine line = add.line();
            step(g ->
                    g.log(
                            line.priority(),
                            line.pid(),
                            WireLogLine.plain(line.user()),
                            WireLogLine.plain(line.tag()),
                            WireLogLine.plain(line.text())));
        }
    }

    private static StatusMessage message(JsonNode event) {
        try {
            return StatusMessage.decode(Recording.bytes(event));
        } catch (MalformedException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private void step(Consumer<? super StatusGroup> input) {
        group.step(input, now).forEach(effect -> effect.accept(this));
    }

    StatusGroup group() {
        return group;
    }

    List<byte[]> recorded() {
        return recorded;
    }

    List<byte[]> sent() {
        return sent;
    }

    /** The values of other nodes, each as NODE KEY. */
    Map<String, String> received() {
        return received;
    }

    List<String> notes() {
        return notes;
    }

    @Override
    public void multicast(byte[] message, long token) {
        sent.add(message);
    }

    @Override
    public void valueReceived(GroupMember from, String key, byte[] value) {
        received.put(from.nodeId() + " " + key, new String(value, StandardCharsets.UTF_8));
    }

    @Override
    public void leave(String reason, boolean rejoins, long pauseNanos) {
        notes.add("leave: " + reason);
    }

    @Override
    public void warned(String warning) {
        if (!warning.startsWith("the clock")) { // a replay does not keep the recorded times
            notes.add(warning);
        }
    }
}
