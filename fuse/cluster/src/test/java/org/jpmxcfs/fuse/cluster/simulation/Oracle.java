package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.raft.core.Replica;
import org.jpmxcfs.transport.raft.core.Role;
import org.jpmxcfs.transport.seeds.Violation;

/**
 * Knows everything, and checks after every step what must always hold (Ongaro 2014, figure 3.2).
 */
final class Oracle {
    private record Key(long index, long term) {}

    private record Request(int origin, long id) {}

    private record Persisted(Request request, long prevTerm) {}

    private record Committed(long term, long inTerm) {}

    private final Map<Long, Integer> leaders = new HashMap<>(); // by term
    private final Map<Key, Persisted> persisted = new HashMap<>();
    private final List<Committed> committed = new ArrayList<>(); // position 0: entry 1
    private final List<Long> checksums = new ArrayList<>(); // position 0: after entry 1
    private final Map<Request, Entry> effects = new HashMap<>(); // to the entry that had the effect
    private final Set<Request> acknowledged = new HashSet<>();
    private final Map<Integer, Long> checkedCommit = new HashMap<>(); // by node
    private final Map<Integer, Long> checkedTerm = new HashMap<>(); // by node, term last led
    private final Set<Key> lost = new HashSet<>(); // were committed, but not synced by a majority
    private long keptIndex = Long.MAX_VALUE; // committed entries after this one may be lost
    private boolean isBlind; // terms and entries are not unique any more

    int leaderCount() {
        return leaders.size();
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    long committedIndex() {
        return committed.size();
    }

    /** All nodes are about to lose power: what a majority has synced must be kept. */
    void powerFails(List<SimulatedNode> nodes) {
        keptIndex = committed.size();
        while (keptIndex > 0 && !isSyncedByMajority(nodes, keptIndex)) {
            keptIndex--;
        }
    }

    private boolean isSyncedByMajority(List<SimulatedNode> nodes, long index) {
        long term = committed.get((int) index - 1).term();
        long count = nodes.stream().filter(node -> node.disk().hasSynced(index, term)).count();
        return count > nodes.size() / 2;
    }

    /** A majority was rolled back: nothing that was known holds from here on. */
    void forgetAll() {
        isBlind = true;
    }

    /** A leader was elected without these entries. */
    private void lose(long fromIndex) {
        List<Committed> gone = committed.subList((int) fromIndex - 1, committed.size());
        for (int i = 0; i < gone.size(); i++) {
            lost.add(new Key(fromIndex + i, gone.get(i).term()));
        }
        gone.clear();
        if (checksums.size() >= fromIndex) {
            checksums.subList((int) fromIndex - 1, checksums.size()).clear();
        }
        effects.values().removeIf(entry -> entry.index() >= fromIndex);
    }

    void started(SimulatedNode node) {
        checkedCommit.put(node.id(), node.replica().log().mark().index());
    }

    /** Log matching: the same index and term name the same entry after the same history. */
    void persisted(Entry entry, long prevTerm) {
        if (isBlind) {
            return;
        }
        Persisted now = new Persisted(new Request(entry.origin(), entry.requestId()), prevTerm);
        Persisted before = persisted.putIfAbsent(new Key(entry.index(), entry.term()), now);
        Violation.unless(
                before == null || before.equals(now),
                "log matching: entry %d of term %d is %s and %s",
                entry.index(),
                entry.term(),
                before,
                now);
    }

    /** Election safety, leader completeness, and that nodes agree on what is committed. */
    void stepped(SimulatedNode node) {
        if (isBlind) {
            return;
        }
        Replica replica = node.replica();
        if (replica.termState().role() == Role.LEADER) {
            Integer other = leaders.putIfAbsent(replica.termState().term(), node.id());
            Violation.unless(
                    other == null || other == node.id(),
                    "election safety: term %d has leaders %s and %d",
                    replica.termState().term(),
                    other,
                    node.id());
            if (checkedTerm.getOrDefault(node.id(), 0L) != replica.termState().term()) {
                checkedTerm.put(node.id(), replica.termState().term());
                checkCompleteness(replica);
            }
        }
        checkCommitted(node.id(), replica);
    }

    private void checkCompleteness(Replica replica) {
        for (long i = replica.log().mark().index() + 1; i <= committed.size(); i++) {
            Committed entry = committed.get((int) i - 1);
            boolean isHeld =
                    entry.inTerm() >= replica.termState().term()
                            || replica.log().termAt(i) == entry.term();
            if (!isHeld && i > keptIndex) {
                lose(i);
                return;
            }
            Violation.unless(
                    isHeld,
                    "leader completeness: leader of term %d has term %d at %d, committed was %d",
                    replica.termState().term(),
                    replica.log().termAt(i),
                    i,
                    entry.term());
        }
    }

    private void checkCommitted(int id, Replica replica) {
        long from = Math.max(checkedCommit.get(id), replica.log().mark().index());
        for (long i = from + 1; i <= replica.log().committedIndex(); i++) {
            long term = replica.log().termAt(i);
            if (lost.contains(new Key(i, term))) {
                return; // until the node notices the contradiction
            }
            if (i == committed.size() + 1) {
                committed.add(new Committed(term, replica.termState().term()));
            }
            Violation.unless(
                    i <= committed.size() && committed.get((int) i - 1).term() == term,
                    "state machine safety: node %d committed term %d at %d, another %s",
                    id,
                    term,
                    i,
                    i <= committed.size() ? committed.get((int) i - 1) : "nothing");
        }
        checkedCommit.put(id, Math.max(from, replica.log().committedIndex()));
    }

    /** State machine safety: all nodes have the same state after the same entry. */
    void applied(int id, Entry entry, boolean effective, long checksum) {
        if (isBlind) {
            return;
        }
        if (entry.index() == checksums.size() + 1) {
            checksums.add(checksum);
            if (effective && entry.requestId() != 0) {
                Request request = new Request(entry.origin(), entry.requestId());
                Entry before = effects.put(request, entry);
                Violation.unless(before == null, "%s took effect at %s and again", request, before);
            }
        }
        checkState(id, entry.index(), checksum);
    }

    /** An append that takes effect begins at the end of its file, and so overwrites none. */
    void applying(Entry entry, long appendedSize) {
        if (!isBlind
                && entry.mutation() instanceof Mutation.Write write
                && write.at().equals(AppliedTree.APPENDED)) {
            Violation.unless(
                    write.offset() == appendedSize,
                    "append: entry %d writes at %d, and the file ends at %d",
                    entry.index(),
                    write.offset(),
                    appendedSize);
        }
    }

    void installed(int id, long index, long checksum) {
        checkState(id, index, checksum);
    }

    private void checkState(int id, long index, long checksum) {
        Violation.unless(
                isBlind || index <= checksums.size() && checksums.get((int) index - 1) == checksum,
                "state machine safety: node %d differs after entry %d",
                id,
                index);
    }

    /** What is acknowledged has had its effect, and keeps it. */
    void acknowledged(Entry entry, long token) {
        Request request = new Request(entry.origin(), entry.requestId());
        acknowledged.add(request);
        if (isBlind) {
            return;
        }
        Entry effect = effects.get(request);
        Violation.unless(
                effect != null && effect.timeMillis() == token,
                "%s acknowledged without effect",
                request);
    }
}
