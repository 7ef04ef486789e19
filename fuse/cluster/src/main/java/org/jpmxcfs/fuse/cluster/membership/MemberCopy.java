package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/**
 * Recognizes a copy of a Raft member's data directory on that member's own machine.
 *
 * <p>The other members cannot, because both processes have one address. The copy must be refused
 * before it opens {@code RollbackDetector}, whose records it shares with the member.
 */
public final class MemberCopy {
    private static final String REMEDY = "to read the files of a copy, mount it with --local";

    private MemberCopy() {}

    /**
     * Refuses a member if the machine's data directory holds it too, or if its port is taken.
     *
     * @param data the directory of {@code member}
     */
    public static void refuse(StoredMember member, DataDirectory data, DataDirectory ofMachine)
            throws IOException {
        LinkIdentity self = member.identity().link();
        if (isCopyOf(ofMachine, data)) {
            throw new UserException(
                    "%s is a copy of %s, the data directory of member %s; %s; if the member has moved here, rename %2$s"
                            .formatted(data, ofMachine, self.nodeName(), REMEDY));
        }
        InetSocketAddress address = member.listenAt();
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(address);
        } catch (BindException e) {
            throw new UserException(
                    "%s: cannot listen for other nodes on port %d: %s; is another jpmxcfs running as member %s? See 'ss -tlpn'; %s"
                            .formatted(
                                    data,
                                    address.getPort(),
                                    e.getMessage(),
                                    self.nodeName(),
                                    REMEDY),
                    e);
        }
    }

    /**
     * Whether two directories hold the same member, and the original is not behind. A member that
     * was moved, and has run since, is ahead of the directory that it left.
     */
    public static boolean isCopyOf(DataDirectory original, DataDirectory data) {
        try {
            if (Files.isSameFile(original.path(), data.path())
                    || !NodeState.of(original).equals(new NodeState.Member(false))) {
                return false;
            }
            LinkIdentity self = ClusterFiles.in(data).load().link();
            LinkIdentity other = ClusterFiles.in(original).load().link();
            return other.clusterId().equals(self.clusterId())
                    && other.nodeId() == self.nodeId()
                    && lastIndex(data) <= lastIndex(original);
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }

    private static long lastIndex(DataDirectory data) throws IOException {
        if (!ReadOnlyJournal.isIn(data.journal())) {
            return 0;
        }
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(data.journal())) {
            return journal.lastIndex();
        }
    }
}
