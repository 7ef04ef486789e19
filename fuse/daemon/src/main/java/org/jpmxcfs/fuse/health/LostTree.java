package org.jpmxcfs.fuse.health;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * Finds in the history that a replaced database has removed all guests and users. The loss lasts
 * until there is a guest again; if there was none to lose, until there are users again. Nothing is
 * stored, so a restart does not end the warning.
 */
public final class LostTree {
    private static final String USER_FILE = "user.cfg";
    private static final Predicate<String> USERS = USER_FILE::equals;

    private LostTree() {}

    /** Whether the history needs to be asked at all. */
    public static boolean isPossible(Tree present) {
        return present.guests().list().isEmpty();
    }

    /**
     * The warning with its remedy, for a tree where a loss {@linkplain #isPossible is possible}.
     */
    public static Optional<String> warning(Tree present, OpenPast past) throws IOException {
        LiveHistory history = past.history(ProgressListener.NONE);
        Optional<PathChange> ofGuests = lastTransferOf(LostTree::isGuest, history);
        if (ofGuests.isPresent()
                && !isChangedAfter(ofGuests.get().index(), LostTree::isGuest, history)) {
            Optional<String> warning = warningOf(ofGuests.get().index(), present, past);
            if (warning.isPresent()) {
                return warning;
            }
        }
        Optional<PathChange> ofUsers =
                lastTransferOf(USERS, history)
                        .filter(transfer -> !changes(transfer, LostTree::isGuest));
        return ofUsers.isPresent() && !isChangedAfter(ofUsers.get().index(), USERS, history)
                ? warningOf(ofUsers.get().index(), present, past)
                : Optional.empty();
    }

    private static boolean isGuest(String path) {
        return GuestPath.parse(path) != null;
    }

    private static Optional<PathChange> lastTransferOf(Predicate<String> kind, LiveHistory history)
            throws IOException {
        return history.transfers().stream()
                .filter(transfer -> changes(transfer, kind))
                .reduce((_, later) -> later)
                .filter(transfer -> !transfer.takeover().isOfDamage());
    }

    private static boolean changes(PathChange transfer, Predicate<String> kind) {
        return transfer.takeover().sizes().keySet().stream().anyMatch(kind);
    }

    private static boolean isChangedAfter(long index, Predicate<String> kind, LiveHistory history)
            throws IOException {
        Selection wanted = new Selection(_ -> true, kind);
        AtomicBoolean isChanged = new AtomicBoolean();
        history.forEach(
                "",
                index,
                Long.MAX_VALUE,
                wanted,
                change -> {
                    isChanged.set(
                            change.index() > index
                                    && change.takeover() == null
                                    && wanted.includes(change));
                    return !isChanged.get();
                });
        return isChanged.get();
    }

    private static Optional<String> warningOf(long index, Tree present, OpenPast past)
            throws IOException {
        Summary before = Summary.at(index - 1, past);
        Summary after = Summary.at(index, past);
        // A node that was away may find the last guest destroyed. Then the version has risen, and
        // Proxmox never deletes user.cfg.
        boolean isReplaced = before.hasUsers || after.version < before.version;
        String cluster = clusterOf(present);
        boolean hasJoined = !cluster.isEmpty() && !cluster.equals(before.cluster);
        if (after.hasGuests || after.hasUsers || !isReplaced || hasJoined) {
            return Optional.empty();
        }
        return Optional.of(
                "a replaced database has removed all guests and users: bring them back with 'jpmxcfs restore / --at=%s'"
                        .formatted(EntryArgument.of(index - 1)));
    }

    private record Summary(long version, boolean hasGuests, boolean hasUsers, String cluster) {
        static Summary at(long index, OpenPast past) throws IOException {
            try (PastState state = past.at(index, ProgressListener.NONE)) {
                Tree tree = state.tree();
                return new Summary(
                        tree.version(),
                        !tree.guests().list().isEmpty(),
                        tree.find(USER_FILE) != null,
                        clusterOf(tree));
            }
        }
    }

    /** The name of a tree's cluster; empty for a standalone node. */
    private static String clusterOf(Tree tree) {
        try {
            Optional<byte[]> conf = PastState.content(tree, CorosyncConf.PATH);
            return conf.isPresent() ? ConfiguredCluster.read(conf.get()).name() : "";
        } catch (CorosyncException invalid) {
            return "";
        }
    }
}
