package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorReport;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.broadcast.StatusReceiver;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.sync.StatusEffects;
import org.jpmxcfs.transport.corosync.sync.StatusGroup;
import org.jpmxcfs.transport.corosync.sync.StepTime;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.WireLogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives the group of the status values and the cluster log, and carries out its effects. Safe to
 * use from any thread.
 */
final class StatusGroupDriver extends GroupDriver<StatusGroup> {
    private static final Logger LOG = LoggerFactory.getLogger(StatusGroupDriver.class);

    private final StatusEffects effects = new Effects();
    private StatusReceiver received; // null before begin()
    private ConfiguredCluster cluster = ConfiguredCluster.UNKNOWN;
    private List<WireLogLine> converted; // to lines, which readers ask for often
    private List<LogLine> lines;
    private volatile IntConsumer reportListener = node -> {};
    private volatile Runnable namesListener = () -> {};
    volatile Set<Integer> online = Set.of(); // nodes whose daemons are in the group

    StatusGroupDriver(String nodeName, Runnable wake) {
        super(new StatusGroup(nodeName), StatusGroup.NAME, wake);
    }

    void begin(StatusEntries statusEntries) {
        synchronized (this) {
            received = new StatusReceiver(statusEntries, node -> cluster.nameOf(node));
        }
        statusEntries.publishTo((key, value) -> process(group -> group.setValue(key, value)));
    }

    /** Sets what runs when the node with an id has sent a report of authors. It must not wait. */
    void onReport(IntConsumer listener) {
        reportListener = listener;
    }

    /** Sets what runs when status values may have moved to other names. It must not wait. */
    void onNamesChange(Runnable listener) {
        namesListener = listener;
    }

    synchronized int clockAheadSeconds(int node) {
        return group.clockAheadSeconds(node);
    }

    /** The lines of all nodes, the newest first. Their index is 0. */
    synchronized List<LogLine> log() {
        if (converted != group.log()) {
            converted = group.log();
            lines = converted.stream().map(StatusGroupDriver::toLogLine).toList();
        }
        return lines;
    }

    private static LogLine toLogLine(WireLogLine line) {
        return new LogLine(
                Integer.toUnsignedLong(line.uid()),
                0,
                Integer.toUnsignedLong(line.seconds()),
                line.priority() & 7,
                line.pid(),
                line.node(),
                WireLogLine.plain(line.user()),
                WireLogLine.plain(line.tag()),
                WireLogLine.plain(line.text()));
    }

    void log(Mutation.LogMessage line) {
        process(group ->
                group.log(line.priority(), line.pid(), line.user(), line.tag(), line.text()));
    }

    synchronized void configured(ConfiguredCluster now) {
        cluster = now;
        received.namesChanged();
        namesListener.run();
    }

    @Override
    void membersChanged(List<GroupMember> members) {
        online = Set.copyOf(GroupMember.nodeIds(members));
    }

    @Override
    void lost(String reason) {
        online = Set.of();
    }

    @Override
    void step(Consumer<? super StatusGroup> input, StepTime now) {
        group.step(input, now).forEach(effect -> effect.accept(effects));
    }

    private final class Effects implements StatusEffects {
        @Override
        public void multicast(byte[] message, long token) {
            link.send(Stream.of(message), token);
        }

        @Override
        public void valueReceived(GroupMember from, String key, byte[] value) {
            received.receive(from.nodeId(), key, value);
            if (key.equals(AuthorReport.KEY)) {
                reportListener.accept(from.nodeId());
            }
        }

        @Override
        public void leave(String reason, boolean rejoins, long pauseNanos) {
            link.drop();
            online = Set.of();
            LOG.warn("leaving the Corosync process group that shares node status: {}", reason);
            if (rejoins) {
                link.connectAfter(pauseNanos);
            }
        }

        @Override
        public void warned(String warning) {
            LOG.warn(warning);
        }
    }
}
