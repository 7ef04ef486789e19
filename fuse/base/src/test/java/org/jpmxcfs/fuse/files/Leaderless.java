package org.jpmxcfs.fuse.files;

import java.util.function.Predicate;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.Sequencer;

/** The order of a cluster that has no leader, and refuses changes for as long as a test says. */
public final class Leaderless implements Sequencer {
    private final Sequencer order;
    private final Predicate<Mutation> isTaken;

    /**
     * Refuses for want of quorum what is not taken.
     *
     * @param order gets the rest
     */
    public Leaderless(Sequencer order, Predicate<Mutation> isTaken) {
        this.order = order;
        this.isTaken = isTaken;
    }

    @Override
    public Outcome submit(Mutation mutation, Author by) {
        return isTaken.test(mutation)
                ? order.submit(mutation, by)
                : Outcome.refused(Refusal.NO_QUORUM);
    }

    @Override
    public boolean isQuorate() {
        return false;
    }
}
