package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Failure;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * What an undo would do. It can be shown before it is carried out.
 *
 * @param changes those that it takes back, newest first
 * @param skipped selected changes that it cannot take back
 * @param notes sentences about what does not come back
 * @param findings what it breaks, a line for each; there are none unless it is forced
 * @param remaining the findings that its changes have caused, and that it does not remove
 * @param isPartial whether it takes back only some settings of its change
 */
public record UndoPlan(
        List<ChangeHead> changes,
        List<Skipped> skipped,
        List<String> notes,
        List<String> findings,
        List<String> remaining,
        RestorationPlan files,
        boolean isPartial) {

    /** The note of a selection without changes. */
    public static final String NO_MATCH =
            "no change matches the selection; 'jpmxcfs history' lists all changes";

    /** The note of a selection in which Proxmox has only kept its own records. */
    static final String ONLY_STATE =
            "the selected changes are only of runtime state, which an undo leaves as it is";

    /** A change that stays, with the reason and the remedy. */
    public record Skipped(ChangeHead change, RefusedException refusal) {
        public String reason() {
            return refusal.getMessage();
        }
    }

    /** A plan that writes gets a further note if the installed Proxmox is newer than we know. */
    public UndoPlan {
        notes = Stream.concat(notes.stream(), files.notes().stream()).toList();
        if (!files.actions().isEmpty()) {
            notes =
                    Stream.concat(notes.stream(), ProxmoxRelease.hint().stream())
                            .distinct()
                            .toList();
        }
    }

    public boolean isEmpty() {
        return files.actions().isEmpty();
    }

    /**
     * Carries it out as one change of the history. If it is killed, the same undo finishes it.
     *
     * @param by the process that writes
     * @param numberedBy see {@link #numberedBy}
     * @return the preview with the result
     */
    public UndoReport carryOut(UndoReport preview, Author by, Optional<String> numberedBy)
            throws IOException {
        List<Action> done = new ArrayList<>();
        Optional<Failure> failure =
                isEmpty()
                        ? Optional.empty()
                        : write(
                                files.actions(),
                                changes,
                                by,
                                range(numberedBy, isPartial),
                                done::add);
        return preview.with(done, files.remarks(), failure.map(Failure::reason));
    }

    /**
     * Carries out some actions, or none of them.
     *
     * @param undone what the row of the history names
     */
    Optional<Failure> write(
            List<Action> actions,
            List<ChangeHead> undone,
            Author by,
            UndoRange range,
            Consumer<Action> done)
            throws IOException {
        if (actions.isEmpty()) {
            return Optional.empty();
        }
        Optional<UndoneChanges> names = Optional.of(UndoneChanges.of(undone));
        try (Announcement notes =
                new Announcement(files.target().files(), by, range, names, actions)) {
            notes.begin();
            return files.carryOut(actions, done, notes::next);
        }
    }

    /**
     * Notes in the tree that a user of the tab is about to send this plan as requests.
     *
     * @param isWhole whether the requests cover the whole plan
     */
    public void announceFor(String user, Optional<String> numberedBy, boolean isWhole)
            throws IOException {
        UndoNote.ofTab(
                        user,
                        range(numberedBy, isPartial || !isWhole),
                        UndoneChanges.of(changes),
                        Announcement.intentsOf(files.actions()))
                .write(files.target().files(), System.currentTimeMillis());
    }

    /**
     * The name of a node that numbers changes by itself; empty if all members number them alike.
     */
    public static Optional<String> numberedBy(NodeStatus node) {
        OrderStatus.Mode mode = node.order().mode();
        return mode == OrderStatus.Mode.RAFT || mode == OrderStatus.Mode.LOCAL
                ? Optional.empty()
                : Optional.of(node.daemon().node());
    }

    /** A node without a cluster has the only numbers that there are. */
    static Optional<String> numberingNode(SharedFiles tree, Optional<String> numberedBy)
            throws IOException {
        return tree.kind(CorosyncConf.PATH) == SharedFiles.Kind.NOTHING
                ? Optional.empty()
                : numberedBy;
    }

    UndoRange range(Optional<String> numberedBy, boolean isPart) throws IOException {
        LongSummaryStatistics numbers =
                changes.stream().mapToLong(ChangeHead::number).summaryStatistics();
        return new UndoRange(
                numbers.getMin(),
                numbers.getMax(),
                numberingNode(files.target().files(), numberedBy),
                isPart);
    }
}
