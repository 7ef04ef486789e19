package org.jpmxcfs.fuse.cluster.membership;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.netty.EnrolmentService;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.pki.PkiException;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/** What a node sends to become a member of the cluster of a token, and what it gets back. */
public record ClusterJoin(Token token, int port, KeyPair keys) {
    /** Version of both sides of the conversation. */
    private static final int VERSION = 1;

    /**
     * The request of a new node, as JSON.
     *
     * @param nodeId the requested id, unsigned 32 bit; 0 for any
     * @param timeMillis its clock, since 1970
     * @param address where it will listen; null for the sender's address
     * @param furtherAddresses those on the other links
     * @param publicKey a SubjectPublicKeyInfo
     * @param guests ids of guests that it will bring
     * @param kind null for a node with a mount
     * @param membersMax the most members that its version supports. The last release refuses a node
     *     without this in a cluster of more than 32 voters
     */
    record Request(
            int version,
            String node,
            long nodeId,
            byte[] secret,
            long timeMillis,
            String address,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> furtherAddresses,
            int port,
            byte[] publicKey,
            List<Long> guests,
            Kind kind,
            Integer membersMax) {
        Request {
            furtherAddresses = furtherAddresses == null ? List.of() : furtherAddresses;
        }

        static Request decode(byte[] bytes) throws UserException {
            Optional<Request> request = StatusJson.find(bytes, Request.class);
            if (request.filter(Request::isWhole).isEmpty()) {
                throw new UserException(
                        "the cluster cannot read the join request; use the same version of jpmxcfs on all nodes");
            }
            return request.get();
        }

        private boolean isWhole() {
            return version == VERSION
                    && Stream.of(node, secret, publicKey, guests).allMatch(Objects::nonNull);
        }
    }

    /**
     * The answer of a member: a refusal, or everything that a new member needs.
     *
     * @param refusal the reason in one line; null if all other fields are set
     * @param address of the new node, as the others know it
     * @param linkCount links of the cluster. Without it, the last release warns that only its first
     *     address was accepted
     * @param takenGuests the ids that are taken in the cluster, if that is the reason
     * @param freeGuests as many free ones
     */
    record Answer(
            String refusal,
            String clusterId,
            String clusterName,
            long nodeId,
            String address,
            int linkCount,
            String certificate,
            String authority,
            List<Long> takenGuests,
            List<Long> freeGuests) {
        static Answer refused(String why) {
            return refused(why, null, null);
        }

        static Answer refused(String why, List<Long> takenGuests, List<Long> freeGuests) {
            return new Answer(why, null, null, 0, null, 0, null, null, takenGuests, freeGuests);
        }

        /** Whether it has all that a new member needs. */
        boolean isWhole() {
            return Stream.of(clusterId, clusterName, address, certificate, authority)
                            .allMatch(Objects::nonNull)
                    && nodeId >= 1
                    && nodeId <= Limits.U32_MAX;
        }
    }

    /** Guests of the cluster have ids that this node would bring. The token can be used again. */
    public static final class TakenIdsException extends UserException {
        private static final long serialVersionUID = 1L;

        public final transient List<Long> taken;

        /** Ids that are free in the cluster, as many if there are. */
        public final transient List<Long> free;

        TakenIdsException(List<Long> taken, List<Long> free) {
            super(
                    "guests of the cluster already use the ids "
                            + taken
                            + "; change the ids of those guests on this node");
            this.taken = List.copyOf(taken);
            this.free = List.copyOf(free);
        }
    }

    /** The key of this node is generated here and never leaves it. */
    public ClusterJoin(Token token, int port) {
        this(token, port, Keys.generate(new SecureRandom()));
    }

    /**
     * The request for a member.
     *
     * @param nodeId the requested id, unsigned 32 bit; 0 for any
     * @param addresses those of this node, one for each link; empty for the one that the member
     *     sees
     * @param guests ids that guests of this node must be able to have in the cluster
     */
    public byte[] request(long nodeId, List<String> addresses, List<Long> guests, long timeMillis)
            throws UserException {
        Request request =
                new Request(
                        VERSION,
                        token.node(),
                        nodeId,
                        token.secret(),
                        timeMillis,
                        addresses.isEmpty() ? null : addresses.get(0),
                        addresses.stream().skip(1).toList(),
                        port,
                        keys.getPublic().getEncoded(),
                        guests,
                        token.kind(),
                        CorosyncConf.NODES_MAX);
        byte[] message = StatusJson.bytes(request);
        if (message.length > EnrolmentService.REQUEST_BYTES_MAX) {
            throw new UserException(
                    "this node has too many guests (%d) to check for id conflicts during the join: join with --replace, then run 'jpmxcfs node adopt --from=FILE' with the old database whose path the join prints"
                            .formatted(guests.size()));
        }
        return message;
    }

    /** The new identity of this node by the answer of the member; not stored yet. */
    public ClusterIdentity identity(byte[] message) throws UserException {
        Answer answer =
                StatusJson.find(message, Answer.class).orElseThrow(() -> misunderstood(null));
        if (answer.takenGuests() != null && answer.freeGuests() != null) {
            throw new TakenIdsException(answer.takenGuests(), answer.freeGuests());
        }
        if (answer.refusal() != null) {
            throw new UserException(
                    "the cluster refused the join: "
                            + answer.refusal().replaceAll("\\p{Cntrl}+", " "));
        }
        if (!answer.isWhole()) {
            throw misunderstood(null);
        }
        try {
            X509Certificate certificate = Pem.certificate("the answer", answer.certificate());
            X509Certificate authority = Pem.certificate("the answer", answer.authority());
            boolean isOurs =
                    MessageDigest.isEqual(token.authority(), Certificates.fingerprint(authority))
                            && Certificates.isIssuedBy(certificate, authority)
                            && certificate.getPublicKey().equals(keys.getPublic())
                            && Certificates.commonName(certificate).equals(token.node());
            if (!isOurs) {
                throw misunderstood(null);
            }
            LinkIdentity link =
                    new LinkIdentity(
                            answer.clusterId(),
                            (int) answer.nodeId(),
                            token.node(),
                            keys.getPrivate(),
                            certificate,
                            authority);
            return new ClusterIdentity(
                    answer.clusterName(), link, answer.address(), port, token.kind());
        } catch (PkiException e) {
            throw misunderstood(e);
        }
    }

    /**
     * What to do if this node has not got an address on each link, by the answer of the member.
     *
     * @param addressCount addresses in the request
     */
    public static Optional<String> linkWarning(byte[] message, int addressCount) {
        int linkCount = StatusJson.find(message, Answer.class).map(Answer::linkCount).orElse(0);
        return linkCount > Math.max(1, addressCount)
                ? Optional.of(
                        "the cluster has %d links, but this node has an address on only %d; add the other addresses with 'jpmxcfs cluster set-addresses'"
                                .formatted(linkCount, Math.max(1, addressCount)))
                : Optional.empty();
    }

    private static UserException misunderstood(Exception cause) {
        return new UserException(
                "this node cannot read the answer of the cluster; use the same version of jpmxcfs on all nodes",
                cause);
    }
}
