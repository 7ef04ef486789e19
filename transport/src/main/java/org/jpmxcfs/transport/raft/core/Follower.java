package org.jpmxcfs.transport.raft.core;

import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.Invariants;
import org.jpmxcfs.transport.raft.wire.Message;

/**
 * What a follower does: makes its journal equal to the leader's (3.5). If it is too far behind, it
 * receives a snapshot first (5.1).
 */
final class Follower {
    private final TermState termState;
    private final Log log;
    private final RecoveryDoubt recoveryDoubt;
    private final LeaderContact contact;
    private final long committedAtStart; // index

    private long matchedTerm;
    private long matchedIndex; // the journal equals that of matchedTerm's leader up to here
    private long leaderStored; // the journal of the leader of matchedTerm counts up to here
    private long leaderLastIndex; // as of its newest entries
    private long heardCommitted; // highest index that a leader said is committed
    private long announcedCommitted; // the same, also by messages that were rejected

    private Message.HeartbeatReply sentReply; // the newest one; null when it was left out since
    private SnapshotMetadata snapshotMark; // of the snapshot being received; null for none
    private byte[] snapshotDigest;
    private long snapshotBytes; // received without a gap

    Follower(TermState termState, Log log, RecoveryDoubt recoveryDoubt, LeaderContact contact) {
        this.termState = termState;
        this.log = log;
        this.recoveryDoubt = recoveryDoubt;
        this.contact = contact;
        this.committedAtStart = log.committedIndex();
    }

    /**
     * Follows the sender if it leads the newest known term.
     *
     * @param committed index up to which the message says that entries are committed
     * @return false if its term has passed; the reply then contains the newer one
     */
    private boolean follow(int from, long term, long committed, Step step) {
        if (term < termState.term()) {
            return false;
        }
        termState.enterIfNewer(term, step);
        termState.follow(from, step);
        // Until it commits an entry of its own term, a leader can know less than an earlier one.
        boolean isOutdated = committed < announcedCommitted && log.termAt(committed) != term;
        announcedCommitted = Math.max(announcedCommitted, committed);
        contact.heardLeader(isOutdated ? announcedCommitted : committed);
        return true;
    }

    // --- entries --------------------------------------------------------------------------------

    void append(int from, Message.Append append, Step step) {
        if (!follow(from, append.term(), append.committed(), step)) {
            reply(from, append.prevIndex(), false, 0, 0, step);
            return;
        }
        recoveryDoubt.heardLeader(append.echo(), append.lastIndex());
        if (log.isInstalling || !log.hasRoom()) { // the leader sends the entries again
            return;
        }
        requireSameHistory(append);
        long prev = append.prevIndex();
        if (prev > log.committedIndex() && log.termAt(prev) != append.prevTerm()) {
            long hint = log.newestWithTermUpTo(append.prevTerm(), prev);
            long hintTerm = Math.max(0, log.termAt(hint));
            reply(from, prev, false, hint, hintTerm, step);
            return;
        }
        appendMissing(append.entries(), step);
        long received = prev + append.entries().size();
        recordMatch(Math.max(log.committedIndex(), received));
        leaderStored = append.stored();
        leaderLastIndex = append.lastIndex();
        learnCommitted(append.committed(), step);
        concludeCommitted();
        if (durableMatch() == matched()) {
            reply(from, prev, true, durableMatch(), 0, step);
        } else if (received <= log.storedIndex() && received < leaderLastIndex) {
            // A reply follows the sync, but the leader has more, and its window may be full.
            reply(from, received, true, durableMatch(), 0, step);
        }
        recoveryDoubt.caughtUp(durableMatch(), step);
    }

    /** Entries that are committed here must be those of every later leader (3.6.3). */
    private void requireSameHistory(Message.Append append) {
        requireSame(append.prevIndex(), append.prevTerm());
        for (Entry entry : append.entries()) {
            if (entry.index() > log.committedIndex()) {
                return;
            }
            requireSame(entry.index(), entry.term());
        }
        // Two histories can have given their entries the same terms. But a leader that has heard
        // of this start has everything that was committed before.
        if (append.echo() == recoveryDoubt.incarnation() && append.lastIndex() < committedAtStart) {
            throw contradiction(append.prevIndex(), append.term());
        }
    }

    private void requireSame(long index, long leaderTerm) {
        // Of an entry before the mark it is only known that its term is no later than the mark's.
        SnapshotMetadata mark = log.mark();
        long term = index < mark.index() ? Math.min(leaderTerm, mark.term()) : log.termAt(index);
        if (index <= log.committedIndex() && term != leaderTerm) {
            throw contradiction(index - 1, Math.min(term, leaderTerm));
        }
    }

    /** The journals may differ from the first entry of {@code term} on, up to {@code index}. */
    private ContradictionException contradiction(long index, long term) {
        long common = log.newestWithTermUpTo(term - 1, index);
        return new ContradictionException(common + 1, log.committedIndex(), termState.leader());
    }

    /** Appends missing entries. At the first that differs, truncates the journal before. */
    private void appendMissing(List<Entry> entries, Step step) {
        for (Entry entry : entries) {
            if (entry.index() <= log.committedIndex()
                    || log.termAt(entry.index()) == entry.term()) {
                continue;
            }
            if (entry.index() <= log.lastIndex()) {
                Invariants.check(
                        entry.index() > matched(),
                        "replacement at %d, matched up to %d",
                        entry.index(),
                        matched());
                log.truncateFrom(entry.index(), step);
            }
            log.append(entry, step);
        }
    }

    /** Further entries are stored. If a sync follows, only a leader that has more hears of it. */
    void stored(Step step) {
        if (durableMatch() == storedMatch() || storedMatch() < leaderLastIndex) {
            persisted(step);
        }
    }

    /** Only stored entries leave the leader's window, which bounds those that wait in memory. */
    void persisted(Step step) {
        if (termState.role() == Role.FOLLOWER && termState.leader() != 0 && matched() > 0) {
            concludeCommitted();
            reply(termState.leader(), storedMatch(), true, durableMatch(), 0, step);
            recoveryDoubt.caughtUp(durableMatch(), step);
        }
    }

    /**
     * Takes a sign of life. The leader needs an answer in each election timeout, so that every
     * second one is left out if it would say the same.
     */
    void heartbeat(int from, Message.Heartbeat heartbeat, Step step) {
        boolean isFollowing = follow(from, heartbeat.term(), heartbeat.committed(), step);
        if (isFollowing) {
            recoveryDoubt.heardLeader(heartbeat.echo(), heartbeat.lastIndex());
            if (!log.isInstalling) {
                requireSame(heartbeat.lastIndex(), heartbeat.term()); // it has opened its term
                learnCommitted(heartbeat.committed(), step);
                recoveryDoubt.caughtUp(durableMatch(), step);
            }
        }
        Message.HeartbeatReply reply =
                new Message.HeartbeatReply(
                        termState.term(),
                        durableMatch(),
                        recoveryDoubt.incarnation(),
                        recoveryDoubt.isDoubtful());
        boolean isLeftOut = isFollowing && reply.equals(sentReply);
        sentReply = isLeftOut ? null : reply;
        if (!isLeftOut) {
            step.send(from, reply);
        }
    }

    void committed(int from, Message.Committed committed, Step step) {
        if (follow(from, committed.term(), committed.committed(), step) && !log.isInstalling) {
            learnCommitted(committed.committed(), step);
        }
    }

    private void recordMatch(long index) {
        matchedIndex = Math.max(matched(), index);
        matchedTerm = termState.term();
    }

    /** Up to where the journal equals the leader's; what is committed equals every leader's. */
    private long matched() {
        return matchedTerm == termState.term()
                ? Math.max(matchedIndex, log.committedIndex())
                : log.committedIndex();
    }

    /** Whether this replica does not know that it had matched a term's leader up to an entry. */
    boolean hasForgotten(long term, long index) {
        return term == termState.term() && index > matched();
    }

    /** Keeps only the committed entries; the leader sends the others again. */
    void discardUncommitted(Step step) {
        matchedIndex = 0;
        if (log.lastIndex() > log.committedIndex()) {
            log.truncateFrom(log.committedIndex() + 1, step);
        }
    }

    private long storedMatch() {
        return Math.min(matched(), log.storedIndex());
    }

    private long durableMatch() {
        return Math.min(matched(), log.durableIndex());
    }

    /** The index may arrive before the entries, on another connection. */
    private void learnCommitted(long leaderCommitted, Step step) {
        if (leaderCommitted > heardCommitted) {
            heardCommitted = leaderCommitted;
            recoveryDoubt.heardCommit(step.nowNanos);
        }
        log.commit(Math.min(heardCommitted, matched()));
    }

    /**
     * If two nodes are a majority, entries that the leader and this replica both have are
     * committed, without a message about it (3.6.2 requires an entry of the leader's own term among
     * them).
     */
    private void concludeCommitted() {
        long both = matchedTerm == termState.term() ? Math.min(durableMatch(), leaderStored) : 0;
        if (both > log.committedIndex()
                && !recoveryDoubt.isDoubtful()
                && log.membership().isMajority(termState.self(), termState.leader())
                && log.termAt(both) == termState.term()) {
            log.commit(both);
        }
    }

    private void reply(
            int to, long prevIndex, boolean accepted, long index, long indexTerm, Step step) {
        step.send(
                to,
                new Message.AppendReply(
                        termState.term(),
                        accepted,
                        prevIndex,
                        index,
                        indexTerm,
                        recoveryDoubt.incarnation(),
                        recoveryDoubt.isDoubtful(),
                        log.committedIndex()));
    }

    // --- snapshots ------------------------------------------------------------------------------

    void snapshotChunk(int from, Message.SnapshotChunk chunk, Step step) {
        boolean isHeld = false;
        if (follow(from, chunk.term(), chunk.mark().index(), step)) {
            isHeld = commitIfHeld(chunk.mark());
            if (!isHeld && !log.isInstalling && log.hasRoom()) {
                storeChunk(chunk, step);
            }
        }
        long received = isOfSnapshot(chunk) ? snapshotBytes : 0;
        snapshotReply(from, chunk.mark().index(), received, isHeld, step);
    }

    /**
     * Returns whether this replica holds the entries of a snapshot, and so does not need it. They
     * are then committed. Entries after the mark are kept: they may be needed.
     */
    private boolean commitIfHeld(SnapshotMetadata mark) {
        if (mark.index() <= log.committedIndex()) {
            requireSame(mark.index(), mark.term());
            return true;
        }
        boolean isHeld = !log.isInstalling && log.termAt(mark.index()) == mark.term();
        if (isHeld) {
            log.commit(mark.index());
        }
        return isHeld;
    }

    private void storeChunk(Message.SnapshotChunk chunk, Step step) {
        if (chunk.offset() == 0 && !isOfSnapshot(chunk)) {
            snapshotMark = chunk.mark();
            snapshotDigest = chunk.digest();
            snapshotBytes = 0;
        }
        if (!isOfSnapshot(chunk) || chunk.offset() != snapshotBytes) {
            return;
        }
        snapshotBytes += chunk.bytes().length;
        step.chunk = chunk;
        log.writes().addChunk(chunk.bytes().length);
        if (snapshotBytes >= chunk.totalBytes()) {
            log.isInstalling = true;
            step.installed = snapshotMark;
        }
    }

    private boolean isOfSnapshot(Message.SnapshotChunk chunk) {
        return chunk.mark().equals(snapshotMark) && Arrays.equals(chunk.digest(), snapshotDigest);
    }

    void installed(SnapshotMetadata mark, boolean usable, Step step) {
        if (!log.isInstalling || !mark.equals(snapshotMark)) {
            return;
        }
        log.isInstalling = false;
        snapshotMark = null;
        snapshotBytes = 0;
        if (usable) {
            log.restartAt(mark, step);
        }
        if (termState.role() != Role.FOLLOWER) {
            return;
        }
        if (usable) {
            recoveryDoubt.caughtUp(durableMatch(), step);
        }
        if (termState.leader() != 0) {
            snapshotReply(termState.leader(), mark.index(), 0, usable, step);
        }
    }

    private void snapshotReply(
            int to, long markIndex, long receivedBytes, boolean installed, Step step) {
        step.send(
                to,
                new Message.SnapshotReply(
                        termState.term(),
                        markIndex,
                        receivedBytes,
                        installed,
                        recoveryDoubt.incarnation()));
    }
}
