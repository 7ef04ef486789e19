package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.plan.ClusterPort;
import org.jpmxcfs.fuse.history.undo.plan.GuestHistory;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.reversal.ConflictException;
import org.jpmxcfs.fuse.history.undo.reversal.EditOrigins;
import org.jpmxcfs.fuse.history.undo.reversal.FileReversal;
import org.jpmxcfs.fuse.history.undo.reversal.GuestReversal;
import org.jpmxcfs.fuse.history.undo.reversal.Reversal;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/** Takes back what a change did to one file, in a draft. A refusal leaves the draft unusable. */
record FileUndo(
        ChangeUndo.Context context,
        Change change,
        ChangedFile file,
        LaterChanges later,
        Draft draft) {

    /**
     * Puts the file into the draft.
     *
     * @param named the path that the user has given; the file may have been renamed to it
     */
    void plan(Optional<String> named) throws IOException {
        if (file.isDirectory()) {
            planDirectory();
            return;
        }
        Optional<byte[]> before = context.versions().before(file);
        Optional<byte[]> after = context.versions().after(file);
        if (before.filter(RemovedContent::isIn).isPresent()
                || after.filter(RemovedContent::isIn).isPresent()) {
            throw new RefusedException(
                    "a version of %s was removed from the history"
                            .formatted(Printable.path(file.path())),
                    "edit the file by hand");
        }
        SideEffects sideEffects = new SideEffects(context.view(), change, file, later);
        SdnVersions sdn = new SdnVersions(context, draft);
        before = sdn.before(file, sideEffects.appliedTo(before, after, draft));
        after = sdn.after(change, file, sideEffects.laterAppliedTo(after));
        Optional<GuestPath> from = file.pathBefore().map(GuestPath::parse);
        Optional<GuestPath> to = file.pathAfter().map(GuestPath::parse);
        try {
            if (from.isPresent() && to.isPresent() && from.get().id() == to.get().id()) {
                planGuest(from.get(), to.get(), before, after);
            } else if (from.isPresent() || to.isPresent()) {
                // A file that became a guest, or ceased to be one, is a creation and a deletion.
                if (file.pathAfter().isPresent()) {
                    planOne(file.pathAfter().get(), Optional.empty(), after);
                }
                if (file.pathBefore().isPresent()) {
                    planOne(file.pathBefore().get(), before, Optional.empty());
                }
            } else if (file.paths().size() > 1) {
                planMove(before, after);
            } else if (succession().belongsToSuccessor()) {
                draft.note(
                        Printable.path(file.path())
                                + " belongs to the guest that now has this id, and is not reverted");
            } else {
                planFile(presentPath(named), before, after, named);
            }
        } catch (ConflictException conflict) {
            List<ChangeHead> since = later.touching(conflict.object(), conflict.setting());
            if (!isUndoneWithOthers(since)) {
                throw refusal(conflict.getMessage(), byHand(), since);
            }
        }
    }

    /** Removes the guest that the file configures, with whatever later changes have done to it. */
    void planRemoval() throws IOException {
        Optional<GuestPath> guest = draft.guest(GuestPath.parse(file.path()).id());
        if (guest.isPresent()) {
            try {
                planGuest(
                        guest.get(),
                        guest.get(),
                        Optional.empty(),
                        draft.content(guest.get().toString()));
            } catch (ConflictException conflict) {
                throw refusal(conflict.getMessage(), "", List.of());
            }
        }
    }

    private void planDirectory() throws IOException {
        SharedFiles files = draft.tree();
        if (file.pathAfter().isPresent() && files.kind(file.path()) == SharedFiles.Kind.DIRECTORY) {
            draft.putDirectory(file.path(), false);
        }
        if (file.pathBefore().isPresent()
                && files.kind(file.pathBefore().get()) != SharedFiles.Kind.DIRECTORY) {
            draft.putDirectory(file.pathBefore().get(), true);
        }
    }

    private String presentPath(Optional<String> named) throws IOException {
        boolean isRenamed =
                named.isPresent()
                        && file.pathAfter().isPresent()
                        && draft.content(named.get()).isPresent();
        return isRenamed ? named.get() : file.path();
    }

    private void planOne(String path, Optional<byte[]> before, Optional<byte[]> after)
            throws IOException, ConflictException {
        GuestPath guest = GuestPath.parse(path);
        if (guest == null) {
            planFile(path, before, after, Optional.empty());
        } else {
            planGuest(guest, guest, before, after);
        }
    }

    private void planFile(
            String path, Optional<byte[]> before, Optional<byte[]> after, Optional<String> named)
            throws IOException, ConflictException {
        Optional<byte[]> present = draft.content(path);
        // Each write of corosync.conf has a higher number than the versions that it stands for.
        if (ConfigVersion.isSameFile(path, present.orElse(null), before.orElse(null))) {
            return;
        }
        boolean isAsLeft = ConfigVersion.isSameFile(path, present.orElse(null), after.orElse(null));
        Reversal reversal =
                FileReversal.of(new Versions(path, before, after, isAsLeft ? after : present));
        // A node without this file may have left its cluster, and would look for it again.
        if (path.equals(CorosyncConf.PATH)
                && !named.equals(Optional.of(path))
                && (present.isEmpty()
                        || RestorationPlan.haveOtherMembers(present, reversal.content()))) {
            throw new RefusedException(UndoTable.OTHER_MEMBERS, "");
        }
        if (change.head().isDirectEdit()) {
            draft.noteWay(path, true); // the API may not know what the edit has made unreadable
        }
        put(path, present, reversal);
        Optional<String> closed =
                ClusterPort.obstacle(context.target(), path, present, draft.content(path));
        // Whoever has gone back can go forward again, to the firewall that the cluster just had.
        if (closed.isPresent()
                && !named.equals(Optional.of(path))
                && !(change.head().undo().isPresent()
                        && ClusterPort.onlySwitchesOn(
                                context.target(), path, present, draft.content(path)))) {
            throw new RefusedException(
                    closed.get(),
                    context.options().commandFor(change.head(), Optional.of(path))
                            + " reverts this file anyway");
        }
    }

    private void planMove(Optional<byte[]> before, Optional<byte[]> after)
            throws IOException, ConflictException {
        String source = file.pathBefore().orElseThrow();
        Optional<byte[]> present = draft.content(file.path());
        Optional<byte[]> atSource = draft.content(source);
        if (present.isEmpty() && atSource.isPresent()) {
            return;
        } else if (present.isEmpty()) {
            throw refusal(
                    Printable.path(file.path()) + " was removed",
                    byHand(),
                    later.touching(Optional.empty(), Optional.empty()));
        }
        Optional<byte[]> content =
                Versions.isSame(before, after)
                        ? present
                        : FileReversal.of(new Versions(source, before, after, present)).content();
        if (atSource.isPresent() && !Versions.isSame(atSource, content)) {
            throw refusal(Printable.path(source) + " exists again", byHand(), List.of());
        }
        draft.put(source, content);
        draft.put(file.path(), Optional.empty());
    }

    private void planGuest(
            GuestPath from, GuestPath to, Optional<byte[]> before, Optional<byte[]> after)
            throws IOException, ConflictException {
        Optional<GuestPath> holder = draft.guest(to.id());
        GuestPath guest = holder.orElse(from);
        Optional<byte[]> present = draft.content(guest.toString());
        if (present.isPresent()
                && (!succession().isOfPresentGuest(guest)
                        || succession().isBackFromBackup(guest))) {
            if (after.isPresent()
                    || !succession().keepsRestored(guest, before.orElseThrow(), present.get())) {
                throw GuestHistory.anotherGuest(
                        to, guest, after.isPresent() ? file.indexAfter() : file.indexBefore());
            }
            return;
        }
        RestorationTarget target = context.target();
        Versions all = new Versions(guest.toString(), before, after, present);
        VolumeHistory volumes =
                new VolumeHistory(context.view(), context.versions(), change.head(), file, guest);
        EditOrigins origins = volumes.origins();
        Reversal reversal = GuestReversal.of(all, volumes.facts(draft, target), origins);
        boolean movesBack = !from.equals(to) && movesBack(change.head(), file, draft, target);
        if (present.isPresent() && (movesBack || !Versions.isSame(present, reversal.content()))) {
            RestorationTarget.requireUnlocked(guest, present.get());
            if (reversal.content().isEmpty()) {
                target.requireStopped(guest);
            } else {
                draft.noteWay(guest.toString(), target.isEditWithoutEffect(guest, origins));
            }
        }
        // The disks of a renamed configuration stay in use, so nobody is told to free them.
        boolean isRenamed = reversal.content().isEmpty() && file.paths().size() > 1;
        put(
                guest.toString(),
                present,
                isRenamed ? new Reversal(Optional.empty(), List.of()) : reversal);
        if (present.isEmpty() && reversal.content().isPresent()) {
            file.guest().ifPresent(owner -> draft.bringBack(guest.id(), owner.life()));
        }
        if (movesBack) {
            moveBack(guest, from);
        }
    }

    /** Whether the file of a guest is still where a change has moved it, and can simply return. */
    static boolean movesBack(
            ChangeHead head, ChangedFile file, Draft draft, RestorationTarget target)
            throws IOException {
        GuestPath moved = GuestPath.parse(file.path());
        return draft.guest(moved.id()).equals(Optional.of(moved))
                && target.mayMoveBack(moved, head.originOfEffects());
    }

    private void moveBack(GuestPath guest, GuestPath former) throws IOException {
        if (context.target().lacksNode(former.node())) {
            draft.addFinding(
                    "%s: %s is not a node of the cluster"
                            .formatted(ObjectFile.keyOf(guest), former.node()));
        }
        Optional<byte[]> content = draft.content(guest.toString());
        draft.put(guest.toString(), Optional.empty());
        draft.put(former.toString(), content);
    }

    private GuestSuccession succession() {
        return new GuestSuccession(context, file, later, draft);
    }

    private void put(String path, Optional<byte[]> present, Reversal reversal) throws IOException {
        // Later changes of single settings do not matter if the whole file is restored or removed.
        boolean isWhole = present.isEmpty() || reversal.content().isEmpty();
        Optional<LaterChanges.Decision> decision =
                isWhole ? Optional.empty() : later.decisionOn(path, present, reversal.content());
        if (decision.isPresent()) {
            LaterChanges.Decision found = decision.get();
            if (isUndoneWithOthers(found.by())) {
                return;
            }
            throw refusal(
                    found.key().describe(found.setting()) + " was set again", byHand(), found.by());
        }
        draft.put(path, reversal.content());
        reversal.notes().forEach(draft::note);
        reversal.findings().forEach(draft::addFinding);
    }

    /**
     * Whether the only later change is an undo of several changes, among them this one. That wrote
     * the file once, so the value that this change had replaced never came back. An undo that is
     * selected itself was skipped, and the draft may lack a part of what it wrote.
     */
    private boolean isUndoneWithOthers(List<ChangeHead> since) {
        return since.size() == 1
                && !context.selected().contains(since.getFirst().number())
                && since.getFirst()
                        .undo()
                        .filter(range ->
                                range.isOfSeveral() && range.contains(change.head().number()))
                        .isPresent();
    }

    private String byHand() {
        return file.pathBefore()
                .map(path ->
                        "'jpmxcfs show %s --at=%d' prints the earlier version"
                                .formatted(ShellWord.ofTree(path), file.indexBefore()))
                .orElse("");
    }

    private RefusedException refusal(String what, String remedy, List<ChangeHead> causes) {
        return causes.isEmpty()
                ? new RefusedException(what, remedy)
                : new DependentChangesException(
                        what, remedy, causes.reversed(), false, context.options().authors());
    }
}
