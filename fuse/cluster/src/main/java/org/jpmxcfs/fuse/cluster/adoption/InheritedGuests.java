package org.jpmxcfs.fuse.cluster.adoption;

import java.io.IOException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.Token;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.transport.pki.Certificates;

/**
 * The guests that a joining node has only because it was a member of the same cluster.
 *
 * <p>The cluster has these guests, or has moved or destroyed them since, so they are not adopted.
 * The node's history shows which they are: the tree after the last entry that a leader ordered is
 * the cluster's, and all later changes are the node's own.
 *
 * @param ids empty unless the origin is {@link Origin#SAME_CLUSTER}
 */
public record InheritedGuests(Origin origin, Set<Long> ids) {
    /** Where the tree of a node comes from. */
    public enum Origin {
        /** The node has never been in a Raft cluster. */
        STANDALONE,
        /** It is a copy of the tree of the cluster that has invited the node. */
        SAME_CLUSTER,
        /** The node was in another cluster or was separated, or its history does not tell. */
        UNRELATED
    }

    public static final InheritedGuests NONE = new InheritedGuests(Origin.UNRELATED, Set.of());

    /**
     * Compares the tree of a stopped node with the last tree that it had as a member.
     *
     * @param node its name, in the form of {@link Names}
     */
    public static InheritedGuests of(
            DataDirectory data, Tree tree, String node, Token token, ProgressListener progress)
            throws IOException {
        long last = lastIndexAsMember(data);
        if (last == 0) {
            return new InheritedGuests(Origin.STANDALONE, Set.of());
        }
        try (OpenPast past = OpenPast.of(data)) {
            if (last < past.timeline().baseIndex()) {
                return NONE;
            }
            try (PastState asMember = past.at(last, progress)) {
                SharedFiles then = new SequencedFiles(asMember::tree, null); // both are only read
                SharedFiles now = new SequencedFiles(() -> tree, null);
                // A separation divides the guests: the cluster forgets those of this node.
                boolean isSeparated = hasOtherNodes(then, node) && !hasOtherNodes(now, node);
                return isOfCluster(then, token) && !isSeparated
                        ? new InheritedGuests(Origin.SAME_CLUSTER, common(asMember.tree(), tree))
                        : NONE;
            }
        }
    }

    /** The last entry that a leader ordered; 0 if there never was one. */
    private static long lastIndexAsMember(DataDirectory data) throws IOException {
        try (StoredHistory stored = StoredHistory.open(data)) {
            ReadOnlyJournal journal = stored.journal();
            long last = journal.committedIndex();
            if (last == 0 || last + 1 < journal.firstIndex()) {
                return last;
            }
            // A member that was killed has not recorded the newest commits.
            try (JournalReader later = journal.reader(last + 1)) {
                for (Entry next = later.next();
                        next != null && next.term() > 0;
                        next = later.next()) {
                    last = next.index();
                }
            }
            return last;
        }
    }

    /** The id outlasts a recovery and a renewal of the CA, but older members send only the CA. */
    private static boolean isOfCluster(SharedFiles tree, Token token) throws IOException {
        Optional<String> id = ClusterIdFile.read(tree);
        if (id.isPresent() && id.get().equals(token.treeId())) {
            return true;
        }
        return tree.read(ClusterAuthority.PATH).isPresent()
                && MessageDigest.isEqual(
                        token.authority(),
                        Certificates.fingerprint(new ClusterAuthority(tree).certificate()));
    }

    private static boolean hasOtherNodes(SharedFiles tree, String node) throws IOException {
        return tree.list("nodes").stream().anyMatch(name -> !name.equals(node));
    }

    /** The ids of guests that are in both trees. An id may have been given to a new guest. */
    private static Set<Long> common(Tree earlier, Tree later) {
        Map<Long, Guest> known = new HashMap<>();
        earlier.guests().list().forEach(guest -> known.put(guest.id(), guest));
        return later.guests().list().stream()
                .filter(guest -> known.containsKey(guest.id()))
                .filter(guest ->
                        !configOf(guest, later)
                                .isAnotherThan(configOf(known.get(guest.id()), earlier)))
                .map(Guest::id)
                .collect(Collectors.toSet());
    }

    private static GuestDefinition configOf(Guest guest, Tree tree) {
        return GuestDefinition.of(tree.contentOnce(guest.inode()).toBytes());
    }
}
