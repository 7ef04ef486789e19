package org.jpmxcfs.fuse.cluster.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Optional;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;

/**
 * The open invitations of a cluster, at most one for each node name. The tree holds only a hash of
 * the secret, so the tree or a backup of it does not allow anyone to join.
 */
public record Invitations(SharedFiles files, InstantSource clock) {
    /** Length of a secret: beyond any guessing. */
    public static final int SECRET_BYTES = 24;

    public static final String DIRECTORY = CredentialFile.INVITATION.directory();

    /** As it is stored: hexadecimal, ISO 8601, and null for a node with a mount. */
    private record Open(String secretSha256, String expires, Kind kind) {}

    public Invitations(SharedFiles files) {
        this(files, InstantSource.system());
    }

    /** Invites a node, and returns the secret that it must show. An earlier invitation is void. */
    public byte[] open(String node, Kind kind, Duration valid) throws IOException {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        files.makeDirectory(TreePaths.OWN);
        files.makeDirectory(DIRECTORY);
        Instant expires = clock.instant().plus(valid).truncatedTo(ChronoUnit.SECONDS);
        Open open = new Open(hash(secret), expires.toString(), kind);
        files.replace(path(node), StatusJson.bytes(open));
        return secret;
    }

    /** Checks the secret of a node. The invitation stays open. */
    void require(String node, byte[] secret, Kind kind) throws IOException {
        Optional<Open> open = find(node);
        if (open.isEmpty()) {
            throw new RefusedException(
                    "this token is not valid for node %s: the node has no open invitation, and each token works only once"
                            .formatted(node),
                    remedy(node));
        }
        byte[] expected = open.get().secretSha256().getBytes(UTF_8);
        if (!MessageDigest.isEqual(expected, hash(secret).getBytes(UTF_8))) {
            throw new RefusedException(
                    "this token is not valid for node %s: it does not belong to the node's newest invitation"
                            .formatted(node),
                    remedy(node));
        }
        if (open.get().kind != kind) { // an earlier version does not know what its token says
            throw new UserException(
                    "this token is for a member without a mount, which the joining node's jpmxcfs does not support; install the version that the cluster runs");
        }
        Instant expires = Instant.parse(open.get().expires());
        if (!clock.instant().isBefore(expires)) {
            throw new UserException(
                    "this token expired at %s; %s".formatted(expires, remedy(node)));
        }
    }

    /** Ends an invitation. Of several callers at once, only one gets true. */
    public boolean close(String node) throws IOException {
        return files.delete(path(node));
    }

    /** A damaged one is as good as none: another one can be made. */
    private Optional<Open> find(String node) throws IOException {
        return files.read(path(node))
                .flatMap(stored -> StatusJson.find(stored, Open.class))
                .filter(open -> open.secretSha256() != null && open.expires() != null);
    }

    private static String hash(byte[] secret) {
        return HexFormat.of().formatHex(Sha256.of(secret));
    }

    private static String remedy(String node) {
        return "make a new token on a member with 'jpmxcfs cluster invite " + node + "'";
    }

    private static String path(String node) {
        return DIRECTORY + "/" + node;
    }
}
