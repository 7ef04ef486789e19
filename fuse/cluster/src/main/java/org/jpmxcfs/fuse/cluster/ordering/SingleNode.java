package org.jpmxcfs.fuse.cluster.ordering;

import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.status.MemberList;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.local.LocalSequencer;

/** The order of a node without a cluster. */
public final class SingleNode implements Ordering {
    private final MemberList membership;
    private final LocalSequencer sequencer;
    private final TreeState state;

    public SingleNode(String nodeName, Journal journal, TreeState state, Durability durability) {
        this.membership = MemberList.single(nodeName);
        this.state = state;
        this.sequencer = new LocalSequencer(journal, state, durability);
    }

    @Override
    public Sequencer sequencer() {
        return sequencer;
    }

    @Override
    public MemberList membership() {
        return membership;
    }

    /** {@inheritDoc} A cluster's tree that is served with {@code --local} gets none. */
    @Override
    public Optional<String> clusterIdSeed() {
        return state.isOfCluster() ? Optional.empty() : Optional.of(UUID.randomUUID().toString());
    }

    @Override
    public OrderStatus status() {
        return OrderStatus.alone(OrderStatus.Mode.LOCAL);
    }

    @Override
    public void close() {
        sequencer.close();
    }
}
