package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.pki.PkiException;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.MarkFile;
import tools.jackson.databind.node.ObjectNode;

/**
 * The directory {@code cluster/} of a data directory: what a member of a cluster needs beside its
 * tree. It appears at one instant with all its files, which only root reads.
 */
public record ClusterFiles(DataDirectory data) {
    private static final String RECORD = "cluster.json";
    private static final String AUTHORITY = "ca.crt";
    private static final String CERTIFICATE = "node.crt";
    private static final String KEY = "node.key";
    private static final String LISTEN = "listen";

    /** What the certificates do not say. */
    private record Membership(
            String clusterId,
            String clusterName,
            long nodeId,
            String nodeName,
            String address,
            int port,
            Kind kind) {
        private boolean isWhole() {
            return Stream.of(clusterId, clusterName, nodeName, address)
                            .noneMatch(text -> text == null || text.isEmpty())
                    && nodeId > 0
                    && port > 0;
        }
    }

    public static ClusterFiles in(DataDirectory data) {
        return new ClusterFiles(data);
    }

    /** Whether the node of a data directory has a mount; a witness or standby has none. */
    public static boolean hasMount(DataDirectory data) {
        try {
            return !NodeState.isMember(data) || in(data).kind() == Kind.NODE;
        } catch (IOException unreadable) {
            return true; // the start says what to do
        }
    }

    public Path directory() {
        return data.cluster();
    }

    /** Whether none of the files is missing that make it a member. */
    boolean areWhole() {
        return Files.exists(data.mark())
                && Stream.of(RECORD, AUTHORITY, CERTIFICATE, KEY)
                        .allMatch(name -> Files.exists(directory().resolve(name)));
    }

    /** Refuses a member that was stopped while it received the tree of its cluster. */
    public void requireSettled() throws IOException {
        if (MarkFile.open(data.mark()).installing().isPresent()) {
            throw new UserException(
                    "this node was stopped while it was receiving the tree of the cluster: start it once, stop it, and try again");
        }
    }

    /** Refuses also a member that has not received that tree yet. */
    public void requireTree() throws IOException {
        requireSettled();
        if (MarkFile.open(data.mark()).isNewcomer()) {
            throw new UserException(
                    "this node has not received the tree of the cluster yet, so there is nothing to recover from; run the recovery on another surviving node");
        }
    }

    /** Has the node listen on this address and its own in corosync.conf, from its next start on. */
    public void listenOn(String address) throws IOException {
        replace(LISTEN, address + "\n");
    }

    /** The address on which the node begins to listen; empty for all of them. */
    public Optional<String> listenAddress() throws IOException {
        Path file = directory().resolve(LISTEN);
        return Files.exists(file) ? Optional.of(text(LISTEN).strip()) : Optional.empty();
    }

    /** Writes the mark of a new member; {@code MarkFile} has the two ways to do so. */
    @FunctionalInterface
    public interface MarkWriter {
        void write(Path file) throws IOException;
    }

    /** Makes this node a member; without a listen address it listens on all addresses. */
    public void create(ClusterIdentity identity, MarkWriter mark, Optional<String> listenAddress)
            throws IOException {
        if (NodeState.isMember(data)) {
            throw new UserException(directory() + ": this node is a member of a cluster already");
        }
        replace(identity, mark, listenAddress, now -> now);
    }

    /**
     * Makes this node a member at one instant, or gives it another membership.
     *
     * @param further what changes at the same instant
     * @return the dated name under which the old directory is kept; empty if there was none
     */
    public Optional<Path> replace(
            ClusterIdentity identity,
            MarkWriter mark,
            Optional<String> listenAddress,
            UnaryOperator<NodeRecord> further)
            throws IOException {
        Path fresh = write(identity, mark, listenAddress);
        Optional<Path> kept =
                Optional.of(DatedCopy.nameOf(directory(), Instant.now()))
                        .filter(name -> Files.exists(directory()));
        NodeRecord.change(
                data,
                now -> {
                    NodeRecord next = further.apply(now).with(new NodeState.Member(false));
                    if (kept.isPresent()) {
                        next = next.moving(data, directory(), kept.get());
                    }
                    return next.moving(data, fresh, directory());
                });
        return kept;
    }

    /** Writes the files to a directory with another name, on stable storage when this returns. */
    private Path write(ClusterIdentity identity, MarkWriter mark, Optional<String> listenAddress)
            throws IOException {
        Path unfinished = directory().resolveSibling(directory().getFileName() + ".new");
        FileTree.delete(unfinished); // a crash may have left it
        Files.createDirectory(unfinished, FileTree.OWNER_ONLY);
        LinkIdentity link = identity.link();
        Membership membership =
                new Membership(
                        link.clusterId(),
                        identity.clusterName(),
                        Integer.toUnsignedLong(link.nodeId()),
                        link.nodeName(),
                        identity.address(),
                        identity.port(),
                        identity.kind() == Kind.NODE ? null : identity.kind());
        Map<String, String> texts = new LinkedHashMap<>();
        texts.put(AUTHORITY, Pem.of(link.authority()));
        texts.put(CERTIFICATE, Pem.of(link.certificate()));
        texts.put(KEY, Pem.of(link.key()));
        texts.put(RECORD, text(StatusJson.tree(membership)));
        listenAddress.ifPresent(address -> texts.put(LISTEN, address + "\n"));
        for (Map.Entry<String, String> text : texts.entrySet()) {
            byte[] content = text.getValue().getBytes(StandardCharsets.UTF_8);
            DurableFiles.create(unfinished.resolve(text.getKey()), content, FileTree.OWNER_FILE);
        }
        mark.write(unfinished.resolve(data.mark().getFileName()));
        DurableFiles.sync(unfinished);
        return unfinished;
    }

    /** What this member is there for, without a look at its certificate. */
    public Kind kind() throws IOException {
        Kind stored = membership().kind();
        return stored == null ? Kind.NODE : stored;
    }

    /** This node's identity, also if its certificate has expired. */
    public ClusterIdentity load() throws IOException {
        try {
            Membership membership = membership();
            PrivateKey key = Pem.privateKey(name(KEY), text(KEY));
            X509Certificate certificate = Pem.certificate(name(CERTIFICATE), text(CERTIFICATE));
            X509Certificate authority = Pem.certificate(name(AUTHORITY), text(AUTHORITY));
            require(Keys.belong(key, certificate), KEY + " is not the key of " + CERTIFICATE);
            require(
                    Certificates.isIssuedBy(certificate, authority),
                    CERTIFICATE + " is not issued by " + AUTHORITY);
            require(
                    Certificates.nodeNames(certificate).contains(membership.nodeName()),
                    CERTIFICATE + " belongs to a different node than " + RECORD);
            LinkIdentity link =
                    new LinkIdentity(
                            membership.clusterId(),
                            (int) membership.nodeId(),
                            membership.nodeName(),
                            key,
                            certificate,
                            authority);
            return new ClusterIdentity(
                    membership.clusterName(),
                    link,
                    membership.address(),
                    membership.port(),
                    membership.kind());
        } catch (PkiException e) {
            throw unusable(e.getMessage(), e);
        } catch (NoSuchFileException e) {
            throw unusable(e.getFile() + " is missing", e);
        }
    }

    /**
     * Gets a certificate for the next name of this node, which is good for its earlier names, too.
     * The node has the next name from the start on that gives it.
     */
    public void certify(String nodeName, ClusterAuthority authority) throws IOException {
        if (isCertified(nodeName)) {
            return;
        }
        LinkIdentity link = load().link();
        List<String> names = new ArrayList<>(List.of(nodeName));
        names.addAll(Certificates.nodeNames(link.certificate()));
        PublicKey key = link.certificate().getPublicKey();
        Authority issuer = issuer(link, authority);
        replace(
                CERTIFICATE,
                Pem.of(issuer.issue(names, key, Authority.NODE_DAYS, authority.clock())));
    }

    /**
     * Renews the certificate of this node if it ends within a year, and takes over the present one
     * of the authority, which may have been renewed, too. Returns whether it was renewed.
     */
    boolean renewIfDue(ClusterAuthority authority) throws IOException {
        LinkIdentity link = load().link();
        if (!Certificates.isRenewalDue(link.certificate(), authority.clock())) {
            return false;
        }
        Authority issuer = issuer(link, authority);
        X509Certificate next = issuer.renew(link.certificate(), authority.clock());
        replace(AUTHORITY, Pem.of(issuer.certificate()));
        replace(CERTIFICATE, Pem.of(next));
        return true;
    }

    private static Authority issuer(LinkIdentity link, ClusterAuthority authority)
            throws IOException {
        Authority issuer = authority.load();
        if (!issuer.certificate().getPublicKey().equals(link.authority().getPublicKey())) {
            throw new UserException(
                    "%s is not the CA that issued this node's certificate: see 'jpmxcfs history %1$s', and restore it with 'jpmxcfs restore %1$s --at=CHANGE'"
                            .formatted(ClusterAuthority.PATH));
        }
        return issuer;
    }

    private void replace(String file, String text) throws IOException {
        DurableFiles.replace(directory().resolve(file), text.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether the newest name in this node's certificate is this one. */
    public boolean isCertified(String nodeName) throws IOException {
        return NodeState.isMember(data)
                && Certificates.commonName(load().link().certificate()).equals(nodeName);
    }

    /** Stores the name that this node was started with, which its certificate must prove. */
    void rename(String nodeName) throws IOException {
        ObjectNode renamed = StatusJson.tree(membership()).put("nodeName", nodeName);
        replace(RECORD, text(renamed));
    }

    private static String text(ObjectNode membership) {
        return membership.toPrettyString() + "\n";
    }

    private Membership membership() throws IOException {
        byte[] stored = Files.readAllBytes(directory().resolve(RECORD));
        return StatusJson.find(stored, Membership.class)
                .filter(Membership::isWhole)
                .orElseThrow(() -> unusable(name(RECORD) + " is damaged", null));
    }

    private void require(boolean holds, String otherwise) throws UserException {
        if (!holds) {
            throw unusable(directory() + "/" + otherwise, null);
        }
    }

    private UserException unusable(String why, Exception cause) {
        return new UserException(
                "%s; restore the file from a backup, or remove this node from the cluster, rename %s, and let it join again with --replace"
                        .formatted(why, directory()),
                cause);
    }

    private String text(String file) throws IOException {
        return Files.readString(directory().resolve(file), StandardCharsets.ISO_8859_1);
    }

    private String name(String file) {
        return directory().resolve(file).toString();
    }
}
