package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoNote.Intent;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Failure;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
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
        Optional<Failure> failure = write(files.actions(), changes, by, numberedBy, done::add);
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
            Optional<String> numberedBy,
            Consumer<Action> done)
            throws IOException {
        if (actions.isEmpty()) {
            return Optional.empty();
        }
        Author undoing =
                by.workingFor(
                        Names.ofText(new AuthorText().user(by)),
                        range(numberedBy, isPartial).request());
        UndoneChanges names = UndoneChanges.of(undone);
        List<Intent> intents = intentsOf(actions);
        Deque<String> notes = new ArrayDeque<>();
        notes.push(
                UndoNote.of(undoing, names, intents, Optional.empty())
                        .write(files.target().files(), System.currentTimeMillis()));
        try {
            return files.carryOut(
                    actions, done, next -> announce(undoing, names, next, intents, notes));
        } finally {
            notes.forEach(this::discard);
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
                        intentsOf(files.actions()))
                .write(files.target().files(), System.currentTimeMillis());
    }

    private static List<Intent> intentsOf(List<Action> actions) {
        List<Intent> intents = new ArrayList<>();
        for (Action action : actions) {
            intents.add(new Intent(action.path(), action.present(), action.wanted()));
            if (action.kind().displacesGuest()) {
                intents.add(new Intent(action.presentPath(), action.present(), Optional.empty()));
            }
        }
        return intents;
    }

    /**
     * Writes a second note in place of the last such one. It also has the files of the plan that a
     * request may change on its way, as that of the tokens.
     */
    private void announce(
            Author by,
            UndoneChanges names,
            Action action,
            List<Intent> planned,
            Deque<String> notes) {
        if (notes.size() > 1) {
            discard(notes.pop());
        }
        List<Intent> touched = intentsOf(List.of(action));
        Intent next = touched.get(0);
        if (GuestPath.parse(next.path()) == null) {
            planned.stream()
                    .filter(file -> GuestPath.parse(file.path()) == null)
                    .forEach(touched::add);
        }
        try {
            notes.push(
                    UndoNote.of(by, names, touched, Optional.of(next))
                            .write(files.target().files(), System.currentTimeMillis()));
        } catch (IOException withoutQuorum) {
            // The step fails by itself, or becomes a change of its own. A rollback must go on.
        }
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

    private UndoRange range(Optional<String> numberedBy, boolean isPart) throws IOException {
        boolean isInCluster =
                files.target().files().kind(CorosyncConf.PATH) != SharedFiles.Kind.NOTHING;
        LongSummaryStatistics numbers =
                changes.stream().mapToLong(ChangeHead::number).summaryStatistics();
        return new UndoRange(
                numbers.getMin(), numbers.getMax(), numberedBy.filter(node -> isInCluster), isPart);
    }

    private void discard(String note) {
        try {
            files.target().files().delete(note);
        } catch (IOException withoutQuorum) {
            // It expires, and the next undo deletes it. The result of this one must not be hidden.
        }
    }
}
