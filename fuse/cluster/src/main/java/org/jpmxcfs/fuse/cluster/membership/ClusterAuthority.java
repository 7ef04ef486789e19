package org.jpmxcfs.fuse.cluster.membership;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Optional;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.raft.node.LinkIdentity;

/** The cluster's authority as the tree keeps it, so that every member can invite and enrol. */
public record ClusterAuthority(SharedFiles files, InstantSource clock) {
    public static final String PATH = TreePaths.OWN + "/ca.crt";

    public static final String KEY_PATH = TreePaths.OWN + "/ca.key";

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SERVER_DAYS = 800; // browsers take none that is good for much longer

    /** What a server shows to browsers, as text. The chain ends with the authority. */
    public record ForServer(byte[] chain, byte[] key) {}

    public ClusterAuthority(SharedFiles files) {
        this(files, InstantSource.system());
    }

    /** Makes an authority with a new key, in place of one that may be there. */
    public void create(String clusterName) throws IOException {
        store(Authority.create(clusterName, RANDOM, clock));
    }

    void store(Authority authority) throws IOException {
        files.makeDirectory(TreePaths.PRIVATE);
        files.makeDirectory(TreePaths.OWN);
        files.replace(PATH, ascii(Pem.of(authority.certificate())));
        files.replace(KEY_PATH, ascii(Pem.of(authority.key())));
    }

    /** The certificate that all members trust. */
    public X509Certificate certificate() throws IOException {
        return Pem.certificate(PATH, text(PATH));
    }

    /**
     * The authority, with a renewed certificate if the one in the tree ends within a year. No
     * certificate outlasts its issuer, and a starting node cannot wait for a change of the tree.
     */
    Authority load() throws IOException {
        Authority stored =
                Authority.of(Pem.privateKey(KEY_PATH, text(KEY_PATH)), certificate(), RANDOM);
        return Certificates.isRenewalDue(stored.certificate(), clock)
                ? stored.renewed(clock)
                : stored;
    }

    /** Makes an authority with a new key if the tree has none; returns whether it did. */
    public boolean createIfMissing(String clusterName) throws IOException {
        if (files.read(KEY_PATH).isPresent()) {
            return false;
        }
        create(clusterName);
        return true;
    }

    /** Replaces the certificate by a later one with the same key if it ends within a year. */
    public boolean renewIfDue() throws IOException {
        if (files.read(PATH).isEmpty() || !Certificates.isRenewalDue(certificate(), clock)) {
            return false;
        }
        files.replace(PATH, ascii(Pem.of(load().certificate())));
        return true;
    }

    /** Removes the authority: certificates that it has issued stay valid where they are. */
    public void remove() throws IOException {
        files.delete(KEY_PATH);
        files.delete(PATH);
    }

    /** A new key and certificate for a member. */
    public LinkIdentity identify(String clusterId, Member node) throws IOException {
        Authority authority = load();
        KeyPair keys = Keys.generate(RANDOM);
        return new LinkIdentity(
                clusterId,
                node.id(),
                node.name(),
                keys.getPrivate(),
                authority.issue(node.name(), keys.getPublic(), Authority.NODE_DAYS, clock),
                authority.certificate());
    }

    /** A new key, and a certificate for it that names a node. */
    public ForServer certify(String nodeName) throws IOException {
        Authority authority = load();
        KeyPair keys = Keys.generate(RANDOM);
        X509Certificate certificate =
                authority.issue(nodeName, keys.getPublic(), SERVER_DAYS, clock);
        return new ForServer(
                ascii(Pem.of(certificate) + Pem.of(authority.certificate())),
                ascii(Pem.of(keys.getPrivate())));
    }

    private String text(String path) throws IOException {
        Optional<byte[]> content = files.read(path);
        if (content.isEmpty()) {
            throw new UserException(
                    path + " is missing; restore it, for instance by 'jpmxcfs restore'");
        }
        return new String(content.get(), StandardCharsets.ISO_8859_1);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
