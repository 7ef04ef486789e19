package org.jpmxcfs.transport.corosync.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.transport.corosync.wire.Envelope;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.TreeIndex;
import org.jpmxcfs.transport.corosync.wire.WireRow;

/** Carries out what a group asks for, on a tree in memory. */
public final class GroupShell implements FileEffects {
    private final FileGroup group;
    private final MemoryTree tree;
    private final List<byte[]> sent = new ArrayList<>();
    private final List<Integer> results = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private Consumer<? super FileGroup> answer; // to the last effect, if it has one
    private int leaves;

    public GroupShell(FileGroup group, MemoryTree tree) {
        this.group = group;
        this.tree = tree;
    }

    /** Takes an input and all that follows from it on this node. */
    public void step(Consumer<? super FileGroup> input, StepTime now) {
        Consumer<? super FileGroup> next = input;
        while (next != null) {
            answer = null;
            group.step(next, now).forEach(effect -> effect.accept(this));
            next = answer;
        }
    }

    /** What was sent so far. */
    public List<byte[]> sent() {
        return sent;
    }

    MemoryTree tree() {
        return tree;
    }

    /** Results of the changes that were submitted here. */
    List<Integer> results() {
        return results;
    }

    List<String> notes() {
        return notes;
    }

    public int leaves() {
        return leaves;
    }

    @Override
    public void multicast(byte[] message, long token) {
        sent.add(message);
    }

    @Override
    public void sendState(Envelope state) {
        sent.add(state.with(tree.index().encode()).encode());
    }

    @Override
    public void sendRows(Envelope update, List<Long> inodes) {
        for (long inode : inodes) {
            WireRow row = tree.row(inode);
            assertEquals(row.size(), row.data().length, "pmxcfs crashes at a row without content");
            sent.add(update.with(row.encode()).encode());
        }
    }

    @Override
    public void apply(GroupMember from, int seconds, FileChange change, long token) {
        int result = tree.apply(from.nodeId(), seconds, change);
        if (token != 0) {
            results.add(result);
        }
    }

    @Override
    public void denied(long token, Refusal why) {}

    /** Every lock that is asked for in the scenarios is old enough. */
    @Override
    public void askLock(String path, byte[] digest) {
        answer = g -> g.unlock(path, digest);
    }

    @Override
    public void separated(List<GroupMember> members) {}

    @Override
    public void followed(Map<GroupMember, TreeIndex> trees) {}

    @Override
    public void commitTransfer(
            GroupMember leader,
            List<GroupMember> having,
            Collection<WireRow> rows,
            List<Long> dropped,
            TreeIndex target) {
        tree.take(rows, dropped);
        answer = g -> g.transferDone(tree.index().equals(target));
    }

    @Override
    public void takeChecksum(long ticket) {
        answer = g -> g.checksumTaken(ticket, tree.checksum());
    }

    @Override
    public void verified(GroupMember asker, boolean matches, List<GroupMember> left) {}

    @Override
    public void leaderFound(
            GroupMember leader, List<GroupMember> synced, List<GroupMember> members) {}

    @Override
    public void sameTree(List<GroupMember> members) {}

    @Override
    public void leave(String reason, boolean rejoins, long pauseNanos) {
        notes.add("leave: " + reason);
        leaves++;
    }

    @Override
    public void warned(String warning) {
        notes.add(warning);
    }
}
