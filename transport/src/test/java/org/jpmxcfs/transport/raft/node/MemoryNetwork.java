package org.jpmxcfs.transport.raft.node;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.transport.raft.wire.Message;

/** Links between nodes of one process: in order, without copies, cut and delayed at will. */
final class MemoryNetwork {
    private record Station(LinkListener listener, ScheduledExecutorService loop) {}

    private final Map<Integer, Station> stations = new ConcurrentHashMap<>();
    private final Set<Integer> cutOff = ConcurrentHashMap.newKeySet();
    private final Set<Integer> unpaced = ConcurrentHashMap.newKeySet();
    private final PacedClock clock = new PacedClock(this::pacingLoops);
    private final Random random = TestSeed.random();
    final AtomicInteger connectCount = new AtomicInteger();
    private volatile int lossPercent;
    private volatile int delayMillis;

    /** The time of all nodes. */
    PacedClock clock() {
        return clock;
    }

    /** The chance of all nodes, so that no two starts draw the same numbers. */
    Random random() {
        return random;
    }

    private List<ScheduledExecutorService> pacingLoops() {
        return stations.entrySet().stream()
                .filter(station -> !unpaced.contains(station.getKey()))
                .map(station -> station.getValue().loop())
                .toList();
    }

    /** Lets the time pass also while the loop of this node hangs. */
    void stopWaitingFor(int id) {
        unpaced.add(id);
        for (int turn = 0; turn < 2; turn++) { // the one under way may still wait for it
            long before = clock.nanos();
            TestCluster.await("a turn of the clock", () -> clock.nanos() != before);
        }
    }

    /** The links of a node, until it is taken away. */
    Links attach(int self, LinkListener listener, ScheduledExecutorService loop) {
        Station station = new Station(listener, loop);
        stations.put(self, station);
        return new MemoryLinks(self, station);
    }

    void detach(int id) {
        stations.remove(id);
    }

    /** Nothing reaches this node, and nothing comes from it. */
    void cut(int id) {
        cutOff.add(id);
    }

    void heal() {
        cutOff.clear();
        lossPercent = 0;
        delayMillis = 0;
    }

    void disturb(int newLossPercent, int newDelayMillis) {
        lossPercent = newLossPercent;
        delayMillis = newDelayMillis;
    }

    private void deliver(int from, int to, Message message) {
        Station station = stations.get(to);
        if (station == null || cutOff.contains(from) || cutOff.contains(to)) {
            return;
        }
        try {
            station.loop().execute(() -> station.listener().received(from, message));
        } catch (RejectedExecutionException gone) {
            return;
        }
    }

    private final class MemoryLinks implements Links {
        private final int self;
        private final Station station;
        private volatile Set<Integer> others = Set.of();

        MemoryLinks(int self, Station station) {
            this.self = self;
            this.station = station;
        }

        @Override
        public void connect(List<Member> members) {
            connectCount.incrementAndGet();
            others = Set.copyOf(members.stream().map(Member::id).toList());
        }

        @Override
        public void send(int to, Message message) {
            boolean isLost = lossPercent > 0 && random.nextInt(100) < lossPercent;
            if (!others.contains(to) || stations.get(self) != station || isLost) {
                return;
            }
            if (delayMillis == 0) {
                deliver(self, to, message);
            } else {
                station.loop()
                        .schedule(
                                () -> deliver(self, to, message),
                                random.nextInt(delayMillis),
                                TimeUnit.MILLISECONDS);
            }
        }

        @Override
        public void flush() {}
    }
}
