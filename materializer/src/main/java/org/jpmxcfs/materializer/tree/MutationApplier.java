package org.jpmxcfs.materializer.tree;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.tree.Nodes.Place;
import org.jpmxcfs.materializer.views.Bookkeeping;

/**
 * The rules: what each mutation does to the tree, or why it is refused. A refused mutation changes
 * nothing that is stored. The rules are those of pmxcfs, so that both refuse the same mutations.
 * SPEC "Mutations". Writer only.
 */
final class MutationApplier {
    private final Nodes nodes;
    private final ContentCache contents;
    private final Views views;
    private final PendingChanges pending;
    private final TreeListeners listeners;
    private Entry entry; // the one that is being applied
    private OpenTransfer openTransfer; // null if there is none

    MutationApplier(
            Nodes nodes,
            ContentCache contents,
            Views views,
            PendingChanges pending,
            TreeListeners listeners) {
        this.nodes = nodes;
        this.contents = contents;
        this.views = views;
        this.pending = pending;
        this.listeners = listeners;
    }

    Outcome apply(Entry next) {
        entry = next;
        Mutation mutation = next.mutation();
        return switch (mutation.kind()) {
            case CREATE -> add(mutation.at(), NodeType.FILE);
            case MAKE_DIRECTORY -> add(mutation.at(), NodeType.DIRECTORY);
            case WRITE -> write((Mutation.Write) mutation);
            case TRUNCATE -> truncate((Mutation.Truncate) mutation);
            case RENAME -> rename((Mutation.Rename) mutation);
            case DELETE -> delete((Mutation.Delete) mutation);
            case SET_MTIME -> setMtime((Mutation.SetMtime) mutation);
            case UNLOCK -> unlock((Mutation.Unlock) mutation);
            case LOG_MESSAGE -> log((Mutation.LogMessage) mutation);
            case TERM_OPENED, MEMBERS_CHANGED, VERIFICATION_ASKED -> Outcome.done();
            case TRANSFER_BEGUN -> beginTransfer((Transfer.Begun) mutation);
            case COMMON_VERSION ->
                    inTransfer(open ->
                            open.setCommonVersion(((Transfer.CommonVersion) mutation).version()));
            case ROW -> inTransfer(open -> open.put((Transfer.Row) mutation));
            case DROPPED -> inTransfer(open -> open.drop(((Transfer.Dropped) mutation).inodes()));
            case TRANSFER_COMMITTED -> commit((Transfer.Committed) mutation);
        };
    }

    private Outcome log(Mutation.LogMessage message) {
        if (!Bookkeeping.includes(message.tag(), message.text())) {
            pending.logged(views.clusterLog().append(entry, message));
        }
        return Outcome.done();
    }

    // --- files and directories -------------------------------------------------------------------

    private Outcome add(Location at, NodeType type) {
        Place place = nodes.place(at);
        if (place.refusal() != null) {
            return Outcome.refused(place.refusal());
        }
        PathRole role = PathRole.of(nodes.pathOf(at, place));
        Refusal refusal = refusalToAdd(place, role, type);
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        long version = stepVersion(entry.timeSeconds());
        Attributes attributes =
                attributes(
                        version, place.parent().inode, type, place.name(), 0, entry.timeSeconds());
        TreeNode node =
                new TreeNode(attributes, type == NodeType.FILE ? Content.NEVER_WRITTEN : null);
        node.role = role;
        nodes.add(place.parent(), node);
        pending.created(node);
        views.added(node);
        listeners.forEach(listener -> listener.named(attributes));
        return Outcome.done();
    }

    private Refusal refusalToAdd(Place place, PathRole role, NodeType type) {
        if (place.occupant() != null) {
            return Refusal.EXISTS;
        }
        if (type == NodeType.FILE && isGuestElsewhere(role)) {
            return Refusal.EXISTS;
        }
        boolean isTooMuch = nodes.nodeCount() >= Limits.TREE_NODES_MAX && isLimited();
        return isTooMuch ? Refusal.NO_SPACE : null;
    }

    private Outcome write(Mutation.Write mutation) {
        byte[] data = mutation.data();
        if (data.length > Limits.FILE_BYTES_MAX
                || mutation.offset() > Limits.FILE_BYTES_MAX - data.length) {
            return Outcome.refused(Refusal.FILE_TOO_LARGE);
        }
        TreeNode node = nodes.find(mutation.at());
        int offset = (int) mutation.offset();
        Refusal refusal = refusalToChange(node, mutation.at());
        if (refusal == null) {
            refusal = refusalToResize(node, Math.max(node.attributes.size(), offset + data.length));
        }
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        boolean replacesAll = offset == 0 && data.length >= node.attributes.size();
        Content before = replacesAll ? Content.EMPTY : contents.get(node, true);
        store(node, before.write(offset, data));
        return Outcome.written(data.length);
    }

    private Outcome truncate(Mutation.Truncate mutation) {
        if (mutation.size() > Limits.FILE_BYTES_MAX) {
            return Outcome.refused(Refusal.FILE_TOO_LARGE);
        }
        TreeNode node = nodes.find(mutation.at());
        int size = (int) mutation.size();
        Refusal refusal = refusalToChange(node, mutation.at());
        if (refusal == null) {
            refusal = refusalToResize(node, size);
        }
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        store(node, size == 0 ? Content.EMPTY : contents.get(node, true).resize(size));
        return Outcome.done();
    }

    private Refusal refusalToChange(TreeNode node, Location at) {
        if (node == null) {
            return nodes.whyAbsent(at);
        }
        if (node.attributes.isDirectory()) {
            return Refusal.IS_A_DIRECTORY;
        }
        return isGuestElsewhere(node.role) ? Refusal.EXISTS : null;
    }

    private Refusal refusalToResize(TreeNode node, int size) {
        int growth = size - node.attributes.size();
        boolean isTooMuch =
                growth > 0 && nodes.totalBytes() + growth > Limits.TREE_BYTES_MAX && isLimited();
        return isTooMuch ? Refusal.NO_SPACE : null;
    }

    // The content first, so that a reader that sees the new size also finds the bytes.
    private void store(TreeNode node, Content content) {
        Attributes before = node.attributes;
        boolean isSame = content == node.content;
        stepVersion(entry.timeSeconds());
        if (!isSame) {
            node.content = content;
        }
        node.attributes = changed(before, content.size(), entry.timeSeconds());
        nodes.resized(content.size() - before.size());
        if (isSame) {
            pending.attributesChanged(node);
        } else {
            pending.contentChanged(node, before.size());
        }
        views.written(node);
        listeners.forEach(listener -> listener.changed(node.attributes));
    }

    private Outcome rename(Mutation.Rename mutation) {
        TreeNode node = nodes.find(mutation.from());
        if (node == null) {
            return Outcome.refused(nodes.whyAbsent(mutation.from()));
        }
        if (node == nodes.root() || (node.attributes.isDirectory() && node.role.isBelowLocks())) {
            return Outcome.refused(Refusal.FORBIDDEN);
        }
        Place to = nodes.place(mutation.to());
        if (to.refusal() != null) {
            return Outcome.refused(to.refusal());
        }
        PathRole role = PathRole.of(nodes.pathOf(mutation.to(), to));
        Refusal refusal = refusalToMove(node, to, role);
        if (refusal != null) {
            return Outcome.refused(refusal);
        }
        move(node, to, role);
        return Outcome.done();
    }

    private Refusal refusalToMove(TreeNode node, Place to, PathRole role) {
        if (to.parent() == node) {
            return Refusal.INVALID;
        }
        // A guest keeps its id when it moves to another node, so its own file is no obstacle.
        if (!node.attributes.isDirectory()
                && isGuestElsewhere(role)
                && !isSameGuest(node.role, role)) {
            return Refusal.EXISTS;
        }
        if (node.hasChildren()) {
            // pmxcfs counts this as a change of the target, and its tools expect to read the file
            // again.
            views.watchedFiles().changed(role);
            return Refusal.NOT_EMPTY;
        }
        TreeNode occupant = to.occupant();
        return occupant != null && occupant.hasChildren() ? Refusal.NOT_EMPTY : null;
    }

    private void move(TreeNode node, Place to, PathRole role) {
        TreeNode occupant = to.occupant() == node ? null : to.occupant();
        Attributes before = node.attributes;
        long time = entry.timeSeconds();
        stepVersion(time);
        long parent = to.parent().inode;
        Attributes next =
                attributes(node.inode, parent, before.type(), to.name(), before.size(), time);
        if (to.occupant() == node) {
            node.attributes = next;
        } else {
            nodes.move(node, next, to);
        }
        if (occupant != null) {
            pending.removed(occupant);
        }
        pending.attributesChanged(node);
        PathRole from = node.role;
        node.role = role;
        views.moved(node, from);
        if (occupant != null) {
            // In this order a reader that finds a guest also finds its configuration.
            views.replaced(occupant);
            nodes.forget(occupant);
            forgetNode(occupant);
        }
        listeners.forEach(listener -> {
            listener.unnamed(before);
            listener.named(next);
        });
    }

    private Outcome delete(Mutation.Delete mutation) {
        TreeNode node = nodes.find(mutation.at());
        return node == null ? Outcome.refused(nodes.whyAbsent(mutation.at())) : deleteIfEmpty(node);
    }

    private Outcome unlock(Mutation.Unlock mutation) {
        TreeNode node = nodes.find(mutation.at());
        if (node == null) {
            return Outcome.refused(nodes.whyAbsent(mutation.at()));
        }
        boolean isSameLock =
                node.attributes.isDirectory()
                        && node.role.isLock()
                        && Arrays.equals(mutation.checksum(), LockTable.checksum(node.attributes));
        return isSameLock ? deleteIfEmpty(node) : Outcome.refused(Refusal.FORBIDDEN);
    }

    private Outcome deleteIfEmpty(TreeNode node) {
        if (node == nodes.root()) {
            return Outcome.refused(Refusal.FORBIDDEN);
        }
        if (node.hasChildren()) {
            return Outcome.refused(Refusal.NOT_EMPTY);
        }
        stepVersion(entry.timeSeconds());
        nodes.remove(node);
        pending.removed(node);
        views.removed(node);
        forgetNode(node);
        return Outcome.done();
    }

    private void forgetNode(TreeNode node) {
        contents.removed(node);
        Supplier<Content> content =
                node.attributes.isDirectory()
                        ? null
                        : () -> ContentCache.load(node, contents.source());
        listeners.forEach(listener -> {
            listener.unnamed(node.attributes);
            listener.removed(node.attributes, content);
        });
    }

    private Outcome setMtime(Mutation.SetMtime mutation) {
        TreeNode node = nodes.find(mutation.at());
        if (node == null) {
            return Outcome.refused(nodes.whyAbsent(mutation.at()));
        }
        Attributes before = node.attributes;
        boolean isLock = node.attributes.isDirectory() && node.role.isLock();
        boolean holdsLock = mutation.mtime() >= before.mtime() && before.writer() == entry.origin();
        if (node == nodes.root() || (isLock && !holdsLock)) {
            return Outcome.refused(Refusal.FORBIDDEN);
        }
        stepVersion(mutation.mtime());
        node.attributes = changed(before, before.size(), mutation.mtime());
        pending.attributesChanged(node);
        views.touched(node);
        listeners.forEach(listener -> listener.changed(node.attributes));
        return Outcome.done();
    }

    private Attributes changed(Attributes before, int size, long mtime) {
        return attributes(
                before.inode(), before.parent(), before.type(), before.name(), size, mtime);
    }

    /** What this entry gives to a node; the root has its version already. */
    private Attributes attributes(
            long inode, long parent, NodeType type, String name, int size, long mtime) {
        long version = nodes.root().attributes.version();
        return new Attributes(inode, parent, version, entry.origin(), mtime, type, name, size);
    }

    // Every change of the tree increments the version of its root.
    private long stepVersion(long mtime) {
        TreeNode root = nodes.root();
        long version = root.attributes.version() + 1;
        root.attributes = Attributes.ofRoot(version, entry.origin(), mtime);
        return version;
    }

    // An entry without a term that another node requested was ordered by a pmxcfs group. Its nodes
    // have no limits of the tree, so refusing it here would make this tree differ from theirs.
    private boolean isLimited() {
        return entry.term() != 0 || entry.origin() == 0;
    }

    private boolean isGuestElsewhere(PathRole role) {
        return role.guest() != null && views.guests().isTaken(role.guest());
    }

    private static boolean isSameGuest(PathRole a, PathRole b) {
        return a.guest() != null && a.guest().id() == b.guest().id();
    }

    // --- transfers: readers see them at their commit, which replaces the whole tree --------------

    private Outcome beginTransfer(Transfer.Begun begun) {
        openTransfer = new OpenTransfer(begun);
        return Outcome.done();
    }

    private Outcome inTransfer(Consumer<OpenTransfer> part) {
        if (openTransfer == null) {
            return Outcome.refused(Refusal.INVALID);
        }
        part.accept(openTransfer);
        return Outcome.done();
    }

    private Outcome commit(Transfer.Committed part) {
        if (openTransfer == null) {
            return Outcome.refused(Refusal.INVALID);
        }
        TransferredTree next = new TransferredTree(nodes, openTransfer);
        openTransfer = null;
        // The digest was removed with a content that it covered.
        boolean isAsSent =
                RemovedContent.isAll(part.digest()) || Arrays.equals(digest(next), part.digest());
        if (!next.isTree || !isAsSent) {
            return Outcome.refused(Refusal.INVALID);
        }
        reportDisplaced(next.removed, next.nodes::get);
        pending.replaced(next, nodes::get);
        nodes.replace(next.nodes, next.totalBytes);
        next.removed.forEach(contents::removed);
        views.startOver(nodes);
        listeners.forEach(TreeListener::replaced);
        return Outcome.done();
    }

    /** Reports those of these present files that the next state lacks under the same name. */
    void reportDisplaced(Iterable<TreeNode> present, LongFunction<TreeNode> next) {
        for (TreeNode node : present) {
            Attributes file = node.attributes;
            TreeNode successor = next.apply(node.inode);
            boolean isKept =
                    successor != null
                            && successor.attributes.type() == file.type()
                            && successor.attributes.parent() == file.parent()
                            && successor.attributes.name().equals(file.name());
            if (!file.isDirectory() && !isKept) {
                Supplier<Content> content = () -> ContentCache.load(node, contents.source());
                listeners.forEach(listener -> listener.displaced(file, content));
            }
        }
    }

    private byte[] digest(TransferredTree next) {
        return Sha256.of(TreeDigest.of(Nodes.inInodeOrder(next.nodes), contents.source()));
    }

    /** See {@link Tree#skipTo}. */
    void skip(Attributes root, List<Attributes> removed, List<Transfer> parts) {
        openTransfer = null;
        nodes.root().attributes = root;
        for (int i = removed.size() - 1; i >= 0; i--) {
            TreeNode node = nodes.get(removed.get(i).inode());
            nodes.remove(node);
            pending.removed(node);
            views.removed(node);
            contents.removed(node);
        }
        for (Transfer part : parts) {
            if (openTransfer == null && part instanceof Transfer.Row row) {
                TreeNode node = TransferredTree.node(row);
                nodes.add(nodes.get(row.parent()), node);
                node.role = PathRole.of(nodes.pathOf(node));
                pending.created(node);
                views.added(node);
            } else {
                apply(new Entry(0, 0, 0, 0, 0, part));
            }
        }
    }

    /** The transfer that is not committed yet, or null. */
    OpenTransfer openTransfer() {
        return openTransfer;
    }

    void abandonTransfer() {
        openTransfer = null;
    }
}
