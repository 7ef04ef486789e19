package org.jpmxcfs.transport.raft.node;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.transport.raft.core.Arbiter;

/**
 * Discards decisions of the state that an unapplied entry may have outdated. A leader decides from
 * its applied state, but orders the result after its whole log. If an entry in between may concern
 * the same file:
 *
 * <ul>
 *   <li>an append is refused with {@code FORBIDDEN}, and its caller repeats it;
 *   <li>a write or truncation keeps its inode, because the path may lead to another file by then.
 * </ul>
 *
 * <p>So no entry needs a condition, and all versions apply the journal alike. Belongs to the loop
 * thread.
 */
public final class PipelinedArbiter implements Arbiter {
    /** Every version refuses to set the time of the root. */
    private static final Mutation REFUSED = new Mutation.SetMtime(Location.of(""), 1);

    private static final int PATHS_MAX = 4096; // beyond which applied ones are removed

    private final Arbiter state;
    private final LongSupplier appliedIndex;
    private final LongSupplier lastIndex;
    private final LongUnaryOperator terms; // by index

    // The index of the newest entry that changes the content at a path, and the name.
    private final Map<String, Long> written = new HashMap<>();
    private final Map<String, Long> renamed = new HashMap<>();
    private long anyPathIndex; // of the newest entry whose paths are unknown

    public PipelinedArbiter(
            Arbiter state,
            LongSupplier appliedIndex,
            LongSupplier lastIndex,
            LongUnaryOperator terms) {
        this.state = state;
        this.appliedIndex = appliedIndex;
        this.lastIndex = lastIndex;
        this.terms = terms;
    }

    @Override
    public Mutation decide(Mutation request) {
        Mutation decided = state.decide(request);
        if (request instanceof Mutation.Write write && write.isAppend()) {
            boolean isOutdated =
                    anyPathIndex > appliedIndex.getAsLong()
                            || isPending(written, decided)
                            || isPending(renamed, decided);
            if (isOutdated) {
                return REFUSED;
            }
        } else if (changesContent(request) && isPending(renamed, decided)) {
            decided = request;
        }
        if (changesContent(decided)) {
            record(written, decided.at());
        } else if (decided instanceof Mutation.Rename rename) {
            record(renamed, rename.from());
            record(renamed, rename.to());
        } else if (decided instanceof Mutation.Delete delete) {
            record(renamed, delete.at());
        } else if (decided instanceof Transfer) {
            anyPathIndex = nextIndex();
        }
        return decided;
    }

    private static boolean changesContent(Mutation mutation) {
        return mutation instanceof Mutation.Write || mutation instanceof Mutation.Truncate;
    }

    /** Whether such a change of its path may be unapplied. Those of earlier leaders are unknown. */
    private boolean isPending(Map<String, Long> changes, Mutation decided) {
        long applied = appliedIndex.getAsLong();
        return changes.getOrDefault(decided.at().path(), 0L) > applied
                || terms.applyAsLong(applied) != terms.applyAsLong(lastIndex.getAsLong());
    }

    private void record(Map<String, Long> changes, Location at) {
        if (at.base() != 0) {
            anyPathIndex = nextIndex();
            return;
        }
        if (changes.size() >= PATHS_MAX) {
            long applied = appliedIndex.getAsLong();
            changes.values().removeIf(index -> index <= applied);
        }
        changes.put(at.path(), nextIndex());
    }

    private long nextIndex() {
        return lastIndex.getAsLong() + 1;
    }

    @Override
    public long newestRequestId(int nodeId) {
        return state.newestRequestId(nodeId);
    }
}
