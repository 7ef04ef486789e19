package org.jpmxcfs.fuse.cluster.ordering.corosync;

import java.util.Optional;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.transport.corosync.wire.FileChange;

/** Translates changes of the group into entries of the journal. */
final class ChangeMutations {
    private ChangeMutations() {}

    /**
     * The entry for a change. Empty if the change is only a request, or if no tree can have such a
     * path: every node refuses it.
     */
    static Optional<Mutation> of(FileChange change) {
        return location(change.path()).map(at -> mutation(change, at));
    }

    private static Mutation mutation(FileChange change, Location at) {
        return switch (change.kind()) {
            case WRITE ->
                    change.cuts() && change.data().length == 0
                            ? new Mutation.Truncate(at, change.offset())
                            : new Mutation.Write(at, change.offset(), change.data());
            case MAKE_DIRECTORY -> new Mutation.MakeDirectory(at);
            case DELETE -> new Mutation.Delete(at);
            case RENAME ->
                    location(change.to()).map(to -> new Mutation.Rename(at, to)).orElse(null);
            case CREATE -> new Mutation.Create(at);
            case SET_MTIME -> new Mutation.SetMtime(at, change.offset());
            case REQUEST_UNLOCK -> null;
            case UNLOCK -> new Mutation.Unlock(at, change.data());
        };
    }

    /** Empty components and slashes at the ends do not count. */
    static Optional<Location> location(String path) {
        String normal = TreePaths.normalized(path);
        return normal.length() <= Limits.PATH_BYTES_MAX
                ? Optional.of(Location.of(normal))
                : Optional.empty();
    }
}
