package org.jpmxcfs.fuse.cluster.simulation;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.raft.core.Weight;
import org.jpmxcfs.transport.raft.wire.Message;
import org.jpmxcfs.transport.raft.wire.MessageCodec;
import org.jpmxcfs.transport.seeds.Violation;

/** Delays, loses, repeats and reorders messages; directions between nodes can be cut. */
final class SimulatedNetwork {
    private static final int CODED_ONE_OF = 10;
    private static final long RECONNECT_NANOS_MAX = 500_000_000;

    private record Direction(int from, int to) {}

    /** A slow line: messages follow each other, and too many at once are dropped. */
    private static final class Line {
        private static final int HEADER_BYTES = 10;
        private static final long WAIT_NANOS_MAX = 20_000_000_000L;

        private final int bytesPerSecond;
        private long freeAtNanos;
        private long sentBytes;

        Line(int bytesPerSecond) {
            this.bytesPerSecond = bytesPerSecond;
        }

        /** How long a message waits and travels; negative if it is dropped. */
        long pass(Message message, long nowNanos) {
            long begin = Math.max(nowNanos, freeAtNanos);
            if (begin - nowNanos > WAIT_NANOS_MAX) {
                return -1;
            }
            long bytes = bytesOf(message);
            sentBytes += bytes;
            freeAtNanos = begin + (bytes + HEADER_BYTES) * 1_000_000_000 / bytesPerSecond;
            return freeAtNanos - nowNanos;
        }
    }

    private final Simulation simulation;
    private final RandomGenerator random;
    private final ByteBuffer buffer = ByteBuffer.allocate(1 << 20);
    private final Set<Direction> cut = new HashSet<>();
    private final Map<Direction, Line> lines = new HashMap<>();
    private final Map<Direction, Latency> latencies = new HashMap<>(); // of those that were slow
    private final Map<Direction, Long> arrivalNanos = new HashMap<>(); // of the last slow message
    private final Set<Integer> reconnecting = new HashSet<>();
    private int siteCount = 1;
    private int farthestMillis;
    private long sentCount;
    private int lossPercent;
    private int duplicatePercent;
    private int delayMaxMillis;

    SimulatedNetwork(Simulation simulation, RandomGenerator random, Plan plan) {
        this.simulation = simulation;
        this.random = random;
        this.lossPercent = plan.lossPercent();
        this.duplicatePercent = plan.duplicatePercent();
        this.delayMaxMillis = plan.delayMaxMillis();
    }

    void send(int from, int to, Message message) {
        boolean isClosed = reconnecting.contains(from) || reconnecting.contains(to);
        if (isClosed
                || cut.contains(new Direction(from, to))
                || random.nextInt(100) < lossPercent) {
            return;
        }
        Line line = lines.get(new Direction(from, to));
        if (line != null && isBulk(message)) {
            long nanos = line.pass(message, simulation.now());
            if (nanos >= 0) {
                deliver(from, to, message, nanos + slowed(from, to, 0));
            }
            return;
        }
        deliverLater(from, to, sentCount++ % CODED_ONE_OF == 0 ? coded(message) : message);
        if (random.nextInt(100) < duplicatePercent) {
            deliverLater(from, to, message);
        }
    }

    /** The message as its bytes spell it. */
    private Message coded(Message message) {
        MessageCodec.encode(message, buffer.clear());
        try {
            return MessageCodec.decode(buffer.flip());
        } catch (MalformedException e) {
            throw new Violation(message + " does not survive its encoding: " + e);
        }
    }

    private void deliverLater(int from, int to, Message message) {
        long delayMicros = distanceMicros(from, to) + 50 + random.nextInt(delayMaxMillis * 1000);
        if (lossPercent > 0 && random.nextInt(100) == 0) {
            delayMicros *= 10;
        }
        deliver(from, to, message, slowed(from, to, delayMicros * 1000));
    }

    private void deliver(int from, int to, Message message, long nanos) {
        simulation.after(
                nanos,
                () -> {
                    if (!cut.contains(new Direction(from, to))) {
                        simulation.node(to).receive(from, message);
                    }
                });
    }

    /** A delay with what a slow phase or a stall adds; these keep the order of messages. */
    private long slowed(int from, int to, long nanos) {
        Direction direction = new Direction(from, to);
        Latency latency = latencies.get(direction);
        if (latency == null || latency.isHealthy()) {
            return nanos;
        }
        long now = simulation.now();
        return arrivalNanos.merge(direction, now + nanos + latency.draw(), Math::max) - now;
    }

    /** What one direction of a link takes in addition to the usual delay. */
    Latency latency(int from, int to) {
        return latencies.computeIfAbsent(
                new Direction(from, to), direction -> new Latency(simulation, random, 1));
    }

    /** The connections of a node were closed: what is sent before there are new ones is lost. */
    void reconnect(int id) {
        reconnecting.add(id);
        simulation.after(
                random.nextLong(RECONNECT_NANOS_MAX),
                () -> {
                    reconnecting.remove(id);
                    for (SimulatedNode other : simulation.nodes()) {
                        if (other.id() != id && connects(id, other.id())) {
                            other.step(new Input.Connected(id));
                            simulation.node(id).step(new Input.Connected(other.id()));
                        }
                    }
                });
    }

    /** Sites are on a line, each as far from the next one. */
    private long distanceMicros(int from, int to) {
        return siteCount == 1
                ? 0
                : Math.abs(site(from) - site(to)) * farthestMillis * 1000L / (siteCount - 1);
    }

    /** The others are sent before those that wait, as on a real connection. */
    private static boolean isBulk(Message message) {
        return message instanceof Message.Append
                || message instanceof Message.AppendReply
                || message instanceof Message.Committed
                || message instanceof Message.Forward
                || message instanceof Message.SnapshotChunk;
    }

    private static long bytesOf(Message message) {
        long bytes = 0;
        if (message instanceof Message.Append append) {
            bytes = append.entries().stream().mapToLong(Weight::of).sum();
        } else if (message instanceof Message.Forward forward) {
            bytes =
                    forward.requests().stream()
                            .mapToLong(request -> Weight.of(request.mutation(), request.by()))
                            .sum();
        } else if (message instanceof Message.SnapshotChunk chunk) {
            bytes = chunk.bytes().length;
        }
        return bytes;
    }

    /** Lets so many bytes a second pass between a node and each other one. */
    void slowLine(int node, int bytesPerSecond) {
        for (SimulatedNode other : simulation.nodes()) {
            lines.put(new Direction(other.id(), node), new Line(bytesPerSecond));
            lines.put(new Direction(node, other.id()), new Line(bytesPerSecond));
        }
    }

    /** What was sent over a slow line, without headers. */
    long sentBytes(int from, int to) {
        return lines.get(new Direction(from, to)).sentBytes;
    }

    /** Where a node is, from 0 on. */
    int site(int id) {
        return id % siteCount;
    }

    /** Puts the nodes in sites; a message to the farthest one takes so much longer. */
    void spread(int newSiteCount, int newFarthestMillis) {
        siteCount = newSiteCount;
        farthestMillis = newFarthestMillis;
    }

    /** Nothing passes between the two sets of nodes. */
    void separate(List<Integer> one, List<Integer> other) {
        for (int a : one) {
            for (int b : other) {
                cutOneWay(a, b);
                cutOneWay(b, a);
            }
        }
    }

    /** Nothing passes but between these nodes. */
    void connectOnly(List<Integer> group, int nodeCount) {
        heal();
        for (int a = 1; a <= nodeCount; a++) {
            for (int b = 1; b <= nodeCount; b++) {
                if (!group.contains(a) || !group.contains(b)) {
                    cutOneWay(a, b);
                }
            }
        }
    }

    void cutOneWay(int from, int to) {
        cut.add(new Direction(from, to));
    }

    /** Whether messages pass in both directions. */
    boolean connects(int one, int other) {
        return !cut.contains(new Direction(one, other)) && !cut.contains(new Direction(other, one));
    }

    void heal() {
        cut.clear();
    }

    /** Messages take up to this long from here on. */
    void slowDown(int newDelayMaxMillis) {
        delayMaxMillis = newDelayMaxMillis;
    }

    /** No faults of its own from here on. */
    void calm() {
        heal();
        lines.clear();
        latencies.values().forEach(Latency::heal);
        lossPercent = 0;
        duplicatePercent = 0;
        delayMaxMillis = 3;
    }
}
