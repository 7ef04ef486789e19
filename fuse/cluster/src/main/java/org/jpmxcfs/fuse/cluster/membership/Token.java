package org.jpmxcfs.fuse.cluster.membership;

import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.NodeName;

/**
 * An invitation for one new node: the address of a member, the authority to trust, and a secret.
 * Valid once.
 *
 * @param node name of the invited node
 * @param authority SHA-256 of the certificate of the authority
 * @param kind what the node will be there for; null for a node with a mount, as in tokens of
 *     earlier versions
 * @param treeId the cluster's {@code cluster-id}, by which a former member recognizes its cluster;
 *     null in tokens of earlier versions
 */
public record Token(
        String node,
        String address,
        int port,
        byte[] authority,
        byte[] secret,
        Kind kind,
        String treeId) {
    /** Mail and editors add line ends, quotation marks, and the zeros of UTF-16. */
    private static final Pattern NO_PART_OF_IT = Pattern.compile("[^A-Za-z0-9_-]+");

    /** The token as one word of letters, digits, hyphens and underscores. */
    public String toText() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(StatusJson.bytes(this));
    }

    /**
     * Reads a token. Characters that no token has are left out, so it may have been wrapped by
     * mail, or read from a file in UTF-16 as if it were ISO 8859-1.
     */
    public static Token parse(String text) throws UserException {
        String word = NO_PART_OF_IT.matcher(text).replaceAll("");
        Optional<Token> token;
        try {
            token = StatusJson.find(Base64.getUrlDecoder().decode(word), Token.class);
        } catch (IllegalArgumentException notBase64) {
            token = Optional.empty();
        }
        return token.filter(Token::isWhole)
                .orElseThrow(() ->
                        new UserException(
                                "the token is incomplete: copy the whole line that 'jpmxcfs cluster invite' printed"));
    }

    private boolean isWhole() {
        return node != null
                && NodeName.isValid(node)
                && address != null
                && CorosyncConf.isAddress(address)
                && port > 0
                && port <= 65_535
                && authority != null
                && authority.length == Certificates.FINGERPRINT_BYTES
                && secret != null
                && secret.length == Invitations.SECRET_BYTES;
    }
}
