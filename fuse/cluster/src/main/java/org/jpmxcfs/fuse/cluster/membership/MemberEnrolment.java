package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.net.InetAddress;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.cluster.membership.ClusterJoin.Answer;
import org.jpmxcfs.fuse.cluster.membership.ClusterJoin.Request;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.netty.EnrolmentService;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.NodeName;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes invited nodes members: checks their request, closes their invitation, issues their
 * certificate and adds them to {@code corosync.conf}. Any member does this; the order of changes to
 * the tree decides between several at once.
 *
 * @param usedIds ids of nodes that have ever changed the tree. They are not used again, because
 *     journals and the tree still hold entries of these nodes
 * @param own this node
 * @param executor runs one request at a time, which waits for changes of the tree; it may refuse
 *     excess ones
 */
public record MemberEnrolment(
        SharedFiles files,
        Supplier<Set<Integer>> usedIds,
        LinkIdentity own,
        InstantSource clock,
        Executor executor)
        implements EnrolmentService {
    private static final Logger LOG = LoggerFactory.getLogger(MemberEnrolment.class);
    private static final Duration SKEW_MAX = Duration.ofMinutes(5);
    private static final AtomicLong LOGGED = new AtomicLong(); // second of the last refusal

    @Override
    public CompletionStage<byte[]> answer(byte[] request, InetAddress from) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> StatusJson.bytes(answerTo(request, from)), executor);
        } catch (RejectedExecutionException busy) {
            Answer later = Answer.refused(own.nodeName() + " is busy; try again in a minute");
            return CompletableFuture.completedFuture(StatusJson.bytes(later));
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>A node that was away for long has an old list of members. A node that is not in the list
     * and has changed the tree was removed before that.
     */
    @Override
    public boolean hasLeft(int nodeId) {
        try {
            return usedIds.get().contains(nodeId)
                    && new MembershipFile(files).read().member(nodeId).isEmpty();
        } catch (IOException | RuntimeException unreadable) {
            return false; // in doubt, the node does not count as removed
        }
    }

    private Answer answerTo(byte[] request, InetAddress from) {
        try {
            return enrol(Request.decode(request), from);
        } catch (IOException refused) {
            logRefusal(from, refused);
            return Answer.refused(refused.getMessage());
        } catch (RuntimeException defect) {
            LOG.error("a join request from {} failed", from.getHostAddress(), defect);
            return Answer.refused(
                    "an internal error on %s (%s); please report it"
                            .formatted(own.nodeName(), defect.getClass().getSimpleName()));
        }
    }

    // Any host can cause these lines, so at most one a second is written.
    private void logRefusal(InetAddress from, IOException refused) {
        long second = clock.millis() / 1000;
        if (LOGGED.getAndSet(second) != second) {
            LOG.info(
                    "refused the join request of {}: {}",
                    from.getHostAddress(),
                    refused.getMessage());
        }
    }

    private Answer enrol(Request request, InetAddress from) throws IOException {
        requireForm(request);
        new Invitations(files, clock).require(request.node(), request.secret(), request.kind());
        requireClock(request);
        List<Long> brought = request.guests();
        GuestIds ids = GuestIds.of(files);
        // Guests below the name of the new node are its own, from an earlier membership.
        List<Long> taken =
                brought.stream()
                        .filter(Objects::nonNull)
                        .filter(id -> ids.holder(id).filter(g -> !isOf(g, request)).isPresent())
                        .toList();
        if (!taken.isEmpty()) {
            String why = "guests of the cluster already use the ids " + taken;
            return Answer.refused(why, taken, ids.free(taken.size(), brought));
        }
        PublicKey key = Keys.decodePublic(request.publicKey());
        Authority authority = new ClusterAuthority(files, clock).load();
        String address = request.address() == null ? addressOf(from) : request.address();
        CorosyncConf conf =
                new MembershipFile(files).change(present -> admit(present, request, address));
        Member member = conf.member(request.node()).orElseThrow();
        X509Certificate certificate =
                authority.issue(request.node(), key, Authority.NODE_DAYS, clock);
        LOG.info("node {} joins the cluster from {}", request.node(), address);
        return new Answer(
                null,
                own.clusterId(),
                conf.clusterName(),
                Integer.toUnsignedLong(member.id()),
                address,
                conf.links().numbers().size(),
                Pem.of(certificate),
                Pem.of(own.authority()), // as in the token, also if it was renewed since
                null,
                null);
    }

    private static boolean isOf(GuestPath guest, Request request) {
        return guest.node().equals(request.node());
    }

    /** Adds the node, and closes the invitation last, when nothing else can fail. */
    private CorosyncConf admit(CorosyncConf present, Request request, String address)
            throws IOException {
        Kind kind = request.kind();
        requireRoom(present, kind);
        requireFreeName(present, request.node());
        Set<Integer> used = usedIds.get();
        long id =
                request.nodeId() == 0
                        ? present.nextNodeId(used, kind == null ? Kind.NODE : kind)
                        : request.nodeId();
        int port = request.port();
        requireFree(present, used, (int) id, address, port);
        boolean isVoter = kind != Kind.STANDBY;
        Member member = new Member((int) id, request.node(), address, port, isVoter, kind);
        int linkCount = present.links().numbers().size();
        if (request.furtherAddresses().size() >= linkCount) {
            throw new UserException(
                    "the cluster has no link for %s; leave that --address out, or first add the link with 'jpmxcfs cluster set-addresses'"
                            .formatted(request.furtherAddresses().get(linkCount - 1)));
        }
        CorosyncConf next =
                present.withNode(member)
                        .withFurtherAddresses(member.name(), request.furtherAddresses());
        if (!new Invitations(files, clock).close(request.node())) {
            throw new UserException(
                    "this token has just been used by another node; make a new one on a member with 'jpmxcfs cluster invite "
                            + request.node()
                            + "'");
        }
        return next;
    }

    /** Refuses a member that the cluster cannot use; a node with a mount has no kind. */
    static void requireRoom(CorosyncConf conf, Kind kind) throws UserException {
        for (Member member : conf.members()) {
            if (kind == Kind.WITNESS && member.kind() == kind) {
                throw new UserException(
                        "the cluster has a witness already: with a second one, one node and the two witnesses would have quorum; first remove the existing witness with 'jpmxcfs cluster remove %s'"
                                .formatted(member.name()));
            }
        }
        MemberLimit.requireRoom(conf);
    }

    /** The command of the new node has checked this before. */
    private static void requireForm(Request request) throws UserException {
        require(NodeName.isValid(request.node()), "name");
        require(
                (request.address() == null || CorosyncConf.isAddress(request.address()))
                        && request.furtherAddresses().stream()
                                .allMatch(other -> other != null && CorosyncConf.isAddress(other)),
                "--address");
        require(request.port() > 0 && request.port() <= 65_535, "--port");
        require(request.nodeId() >= 0 && request.nodeId() <= Limits.U32_MAX, "--id");
    }

    private static void require(boolean isValid, String what) throws UserException {
        if (!isValid) {
            throw new UserException(
                    "the %s of the new node is not valid: choose another".formatted(what));
        }
    }

    // Certificates have dates, and so have files: nodes must agree on what time it is.
    private void requireClock(Request request) throws UserException {
        Duration ahead = Duration.ofMillis(request.timeMillis() - clock.millis());
        if (ahead.abs().compareTo(SKEW_MAX) > 0) {
            throw new UserException(
                    "the clock of %s is %d min %s that of %s; correct the time, for instance with timedatectl, and join again"
                            .formatted(
                                    request.node(),
                                    ahead.abs().toMinutes(),
                                    ahead.isNegative() ? "behind" : "ahead of",
                                    own.nodeName()));
        }
    }

    /** Refuses a name that a node of the cluster has. */
    public static void requireFreeName(CorosyncConf conf, String node) throws UserException {
        if (conf.member(node).isPresent()) {
            throw new UserException(
                    "cluster %s has a node %s already; choose another name, or remove that node first with 'jpmxcfs cluster remove %2$s'"
                            .formatted(Printable.line(conf.clusterName()), node));
        }
    }

    private static void requireFree(
            CorosyncConf conf, Set<Integer> used, int id, String address, int port)
            throws UserException {
        String cluster = conf.clusterName();
        for (Member member : conf.members()) {
            if (member.address().equals(address) && member.port() == port) {
                throw new UserException(
                        "address %s with port %d is already used by %s in cluster %s; choose another --address or --port"
                                .formatted(address, port, member.name(), cluster));
            }
        }
        if (used.contains(id) || conf.member(id).isPresent()) {
            throw new UserException(
                    "node id %d has been given to another node of cluster %s, and ids are never reused; choose another --id, or omit the option"
                            .formatted(Integer.toUnsignedLong(id), cluster));
        }
    }

    /** The address without its interface, which has a meaning on this machine only. */
    private static String addressOf(InetAddress from) {
        return from.getHostAddress().replaceFirst("%.*", "");
    }
}
