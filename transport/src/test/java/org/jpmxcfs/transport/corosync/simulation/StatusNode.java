package org.jpmxcfs.transport.corosync.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jpmxcfs.transport.corosync.sync.Mode;
import org.jpmxcfs.transport.corosync.sync.StatusEffects;
import org.jpmxcfs.transport.corosync.sync.StatusGroup;
import org.jpmxcfs.transport.corosync.sync.StepTime;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.WireLogLine;
import org.jpmxcfs.transport.seeds.Violation;

/** A node with its status group; what it knows is gone with its daemon. */
final class StatusNode implements StatusEffects {
    private final Totem.Host host;
    private final Map<GroupMember, Map<String, Integer>> values = new HashMap<>(); // of others
    private final Map<String, Integer> own = new TreeMap<>();
    private StatusGroup group; // null while no daemon runs
    private Totem.Handle handle; // null while not in the group
    private StepTime now = new StepTime(0, 0);
    private int handles;
    private int pid = 1000;
    private boolean wantsToJoin;

    StatusNode(Totem.Host host) {
        this.host = host;
    }

    void start() {
        pid++;
        group = new StatusGroup("n" + host.id());
        values.clear();
        own.clear();
        wantsToJoin = true;
    }

    void kill() {
        leaveGroup();
        group = null;
        wantsToJoin = false;
    }

    void loseCorosync() {
        handle = null;
        wantsToJoin = group != null;
    }

    private void leaveGroup() {
        if (handle != null) {
            host.listen(null);
            host.wish(new Totem.Wish.Leave(handle));
            handle = null;
        }
    }

    boolean join(StepTime moment) {
        if (!wantsToJoin || !host.isUp() || group == null) {
            return false;
        }
        wantsToJoin = false;
        handle = new Totem.Handle(new GroupMember(host.id(), pid), ++handles);
        host.listen(handle);
        host.wish(new Totem.Wish.Join(handle));
        step(g -> g.join(handle.peer()), moment);
        return true;
    }

    boolean deliver(StepTime moment) {
        if (group == null || handle == null || !host.hasEvent()) {
            return false;
        }
        Totem.Event event = host.nextEvent();
        if (event instanceof Totem.Event.Message message) {
            step(g -> g.receive(message.from(), message.bytes()), moment);
        } else if (event instanceof Totem.Event.Change change) {
            List<GroupMember> members = change.members().stream().map(Totem.Handle::peer).toList();
            List<GroupMember> joined = change.joined().stream().map(Totem.Handle::peer).toList();
            values.keySet().retainAll(members); // one that was started anew sends its own
            step(g -> g.changeMembers(members, joined), moment);
        } else if (event instanceof Totem.Event.RingFormed ring) {
            step(g -> g.formRing(ring.number(), ring.isChange()), moment);
        }
        return true;
    }

    /** Sets a value of this node; 0 removes the key. */
    void tick(StepTime now) {
        if (group != null) {
            step(g -> g.tick(), now);
        }
    }

    void set(String key, int value, StepTime moment) {
        if (group != null) {
            byte[] bytes = value == 0 ? new byte[0] : new byte[] {(byte) value};
            put(own, key, bytes);
            step(g -> g.setValue(key, bytes), moment);
        }
    }

    void log(String text, StepTime moment) {
        if (group != null) {
            step(g -> g.log(6, pid, "root@pam", "test", text), moment);
        }
    }

    private void step(Consumer<? super StatusGroup> input, StepTime moment) {
        now = moment;
        group.step(input, now).forEach(effect -> effect.accept(this));
    }

    @Override
    public void multicast(byte[] message, long token) {
        if (handle != null) {
            host.wish(new Totem.Wish.Send(handle, message));
        }
    }

    @Override
    public void valueReceived(GroupMember from, String key, byte[] value) {
        put(values.computeIfAbsent(from, n -> new TreeMap<>()), key, value);
    }

    private static void put(Map<String, Integer> map, String key, byte[] value) {
        if (value.length == 0) {
            map.remove(key);
        } else {
            map.put(key, (int) value[0]);
        }
    }

    @Override
    public void leave(String reason, boolean rejoins, long pauseNanos) {
        Violation.unless(reason.contains("other"), "node %d leaves: %s", host.id(), reason);
        leaveGroup();
        wantsToJoin = true;
    }

    @Override
    public void warned(String warning) {
        // Each step has a second of its own, so the clocks seem to differ.
        Violation.unless(warning.startsWith("the clock"), "node %d warns: %s", host.id(), warning);
    }

    boolean isAtRest(int nodeCount) {
        return group != null
                && group.mode() == Mode.SYNCED
                && group.members().size() == nodeCount
                && !wantsToJoin;
    }

    boolean hasDaemon() {
        return group != null;
    }

    List<WireLogLine> log() {
        return group.log();
    }

    Map<String, Integer> own() {
        return own;
    }

    Map<String, Integer> of(StatusNode other) {
        return values.getOrDefault(other.handle.peer(), Map.of());
    }

    Totem.Host host() {
        return host;
    }

    @Override
    public String toString() {
        String state = group == null ? "no daemon" : group.mode() + " " + group.members();
        return "node " + host.id() + ": " + state + ", own " + own + ", others " + values;
    }
}
