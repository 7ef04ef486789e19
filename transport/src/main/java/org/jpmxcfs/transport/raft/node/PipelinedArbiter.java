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
 * Keeps a leader from using a decision that an unapplied entry may have made obsolete.
 *
 * <p>A leader decides on a request from its applied state, for example at which offset an append
 * lands. But the resulting entry goes to the end of its log, after entries that are not applied
 * yet. This class remembers which paths those entries change. If one of them may concern the same
 * file:
 *
 * <ul>
 *   <li>an append is refused with {@code FORBIDDEN}, and its caller repeats it;
 *   <li>a write or truncation keeps addressing its inode, because the path may lead to another file
 *       by then.
 * </ul>
 *
 * <p>As a result, no entry needs a condition, and all versions apply the journal alike. A path is
 * forgotten only after the entry that changed it has been applied. Only the loop thread uses this
 * class.
 */
public final class PipelinedArbiter implements Arbiter {
    /** Takes the place of a refused append. Every version refuses to set the time of the root. */
    private static final Mutation REFUSED = new Mutation.SetMtime(Location.of(""), 1);

    /** When a map reaches this size, the paths whose entries are applied are removed from it. */
    private static final int PATHS_MAX = 4096;

    private final Arbiter state;
    private final LongSupplier appliedIndex;
    private final LongSupplier lastIndex;
    private final LongUnaryOperator terms; // by index

    /** By path, the index of the newest entry that writes or truncates the file. */
    private final Map<String, Long> written = new HashMap<>();

    /** By path, the index of the newest entry that deletes it, or renames a file from or to it. */
    private final Map<String, Long> renamed = new HashMap<>();

    /** The index of the newest entry whose paths are unknown, which may thus concern any file. */
    private long anyPathIndex;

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
        switch (decided) {
            case Mutation.Write _, Mutation.Truncate _ -> record(written, decided.at());
            case Mutation.Rename(Location from, Location to) -> {
                record(renamed, from);
                record(renamed, to);
            }
            case Mutation.Delete(Location at) -> record(renamed, at);
            case Mutation.Create _,
                    Mutation.MakeDirectory _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _,
                    Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _ -> {
                // They neither change an existing file nor take it from its path.
            }
            case Transfer _ -> anyPathIndex = nextIndex();
        }
        return decided;
    }

    private static boolean changesContent(Mutation mutation) {
        return mutation instanceof Mutation.Write || mutation instanceof Mutation.Truncate;
    }

    /**
     * Whether one of these changes to the mutation's path may be unapplied. The paths in the
     * entries of earlier leaders are unknown, so the answer is true until an entry of the newest
     * term is applied.
     */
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
