package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.function.Function;
import org.jpmxcfs.fuse.cluster.ordering.corosync.GroupState.Request;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.wire.FileChange;

/**
 * Translates a mutation into pmxcfs messages, with paths instead of inodes, as of the present tree.
 * Requests that pmxcfs would accept and this node would not are refused here, before they are sent:
 * afterwards all nodes must apply them alike.
 */
record RequestTranslator(Tree tree) {
    private static final byte[] NOTHING = {};

    Request translate(Mutation mutation) {
        return switch (mutation) {
            case Mutation.Write write -> {
                long offset = write.isAppend() ? sizeOf(write.at()) : write.offset();
                yield requestResize(
                        write.at(),
                        offset + write.data().length,
                        path -> FileChange.write(path, offset, write.data(), false));
            }
            case Mutation.Create(Location at) -> requestNew(at, FileChange::create);
            case Mutation.Rename rename -> rename(rename);
            case Mutation.Truncate truncate -> truncate(truncate);
            case Mutation.MakeDirectory(Location at) -> requestNew(at, FileChange::makeDirectory);
            case Mutation.Delete(Location at) -> request(at, FileChange::delete);
            case Mutation.SetMtime set -> setMtime(set);
            case Mutation.Unlock(Location at, byte[] checksum) ->
                    request(at, path -> FileChange.unlock(path, checksum));
            // Corosync has messages of its own for these.
            case Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _,
                    Transfer _ ->
                    Request.refused(Refusal.INVALID);
        };
    }

    // Growth is sent as a write of zeros. The file may be empty by the time it is applied, and
    // pmxcfs 9.1.6 enlarges an empty file without content, which costs the group a synchronisation.
    private Request truncate(Mutation.Truncate mutation) {
        int size = sizeOf(mutation.at());
        long growth = mutation.size() - size;
        return requestResize(
                mutation.at(),
                mutation.size(),
                path ->
                        growth > 0
                                ? FileChange.write(path, size, new byte[(int) growth], false)
                                : FileChange.write(path, mutation.size(), NOTHING, true));
    }

    // pmxcfs 9.1.6 removes the target of a rename that it refuses, and can crash at a rename of an
    // entry onto itself. Neither is sent.
    private Request rename(Mutation.Rename mutation) {
        String from = tree.pathOf(mutation.from());
        String to = tree.pathOf(mutation.to());
        Refusal refusal =
                from == null || to == null ? Refusal.NOT_FOUND : refusal(mutation, from, to);
        if (refusal != null) {
            return Request.refused(refusal);
        }
        return from.equals(to) ? Request.of() : Request.of(FileChange.rename(from, to));
    }

    private Refusal refusal(Mutation.Rename mutation, String from, String to) {
        Attributes source = tree.find(mutation.from());
        if (source == null) {
            return tree.whyAbsent(mutation.from());
        }
        if (isNameTooLong(mutation.to())) {
            return Refusal.NAME_TOO_LONG;
        }
        if (source.isDirectory() && (to.equals(from) || to.startsWith(from + "/"))) {
            return Refusal.INVALID;
        }
        Attributes target = tree.find(mutation.to());
        boolean isFull =
                GroupState.hasEntries(tree, source)
                        || (target != null && GroupState.hasEntries(tree, target));
        return isFull ? Refusal.NOT_EMPTY : null;
    }

    // A time of 0 asks for an unlock; the lowest node decides, and the caller gets EACCES.
    private Request setMtime(Mutation.SetMtime mutation) {
        Attributes entry = tree.find(mutation.at());
        if (entry != null && entry.inode() == 0) {
            return Request.refused(Refusal.FORBIDDEN);
        }
        String path = tree.pathOf(mutation.at());
        if (path == null) {
            return Request.refused(Refusal.NOT_FOUND);
        }
        FileChange change = FileChange.setMtime(path, mutation.mtime());
        boolean asksToUnlock = mutation.mtime() == 0 && entry != null && entry.isDirectory();
        return asksToUnlock
                ? Request.of(FileChange.requestUnlock(path, LockTable.checksum(entry)), change)
                : Request.of(change);
    }

    private Request requestNew(Location at, Function<String, FileChange> change) {
        if (tree.nodeCount() >= Limits.TREE_NODES_MAX) {
            return Request.refused(Refusal.NO_SPACE);
        }
        return isNameTooLong(at) ? Request.refused(Refusal.NAME_TOO_LONG) : request(at, change);
    }

    private Request requestResize(Location at, long end, Function<String, FileChange> change) {
        if (end > Limits.FILE_BYTES_MAX) {
            return Request.refused(Refusal.FILE_TOO_LARGE);
        }
        long growth = end - sizeOf(at);
        return growth > 0 && tree.totalBytes() + growth > Limits.TREE_BYTES_MAX
                ? Request.refused(Refusal.NO_SPACE)
                : request(at, change);
    }

    private int sizeOf(Location at) {
        Attributes file = tree.find(at);
        return file == null ? 0 : file.size();
    }

    private Request request(Location at, Function<String, FileChange> change) {
        String path = tree.pathOf(at);
        return path == null ? Request.refused(Refusal.NOT_FOUND) : Request.of(change.apply(path));
    }

    private static boolean isNameTooLong(Location at) {
        String path = at.path();
        return path.length() - path.lastIndexOf('/') - 1 > Limits.NAME_BYTES_MAX;
    }
}
