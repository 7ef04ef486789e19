package org.jpmxcfs.transport.netty;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Function;
import javax.net.ssl.X509TrustManager;
import org.jpmxcfs.transport.RareWarnings;
import org.jpmxcfs.transport.pki.Certificates;

/**
 * Trusts certificates that were signed directly by one authority, and explains a refusal for the
 * log. Host names are ignored: the handshake compares the common name with the members. So are
 * dates: a cluster must work while clocks are wrong, and removed nodes are kept out by the list of
 * members.
 */
final class ChainTrust implements X509TrustManager {
    private final Function<X509Certificate[], X509Certificate> authority; // null when not there

    private ChainTrust(Function<X509Certificate[], X509Certificate> authority) {
        this.authority = authority;
    }

    static ChainTrust in(X509Certificate authority) {
        return new ChainTrust(chain -> authority);
    }

    /** Trusts the authority with this SHA-256, whose certificate must be in the chain. */
    static ChainTrust byFingerprint(byte[] fingerprint) {
        return new ChainTrust(chain ->
                Arrays.stream(chain)
                        .filter(link -> Arrays.equals(Certificates.fingerprint(link), fingerprint))
                        .findFirst()
                        .orElse(null));
    }

    /** The reason for which an instance of this class refused, from the exception of TLS. */
    static Optional<String> complaint(Throwable failure) {
        int depth = 0;
        for (Throwable at = failure; at != null && depth < 16; at = at.getCause(), depth++) {
            if (at instanceof CertificateException) {
                return Optional.of(RareWarnings.oneLine(String.valueOf(at.getMessage())));
            }
        }
        return Optional.empty();
    }

    /**
     * Why the dates of a chain that was trusted do not fit the clock of this machine, in one line;
     * empty if they do.
     */
    Optional<String> dateTrouble(X509Certificate... chain) {
        return dateTrouble(chain[0]).or(() -> dateTrouble(authority.apply(chain)));
    }

    private Optional<String> dateTrouble(X509Certificate certificate) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Instant begin = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        if (!now.isBefore(begin) && !now.isAfter(end)) {
            return Optional.empty();
        }
        return Optional.of(
                "certificate of %s is valid from %s to %s, but the time on this node is %s: correct the clocks; a restart of that node renews its certificate"
                        .formatted(Certificates.commonName(certificate), begin, end, now));
    }

    private void check(X509Certificate[] chain) throws CertificateException {
        X509Certificate issuer = authority.apply(chain);
        if (issuer == null || !Certificates.isIssuedBy(chain[0], issuer)) {
            throw new CertificateException(
                    "certificate of %s was not issued by the CA of this cluster: does that node belong to another cluster?"
                            .formatted(Certificates.commonName(chain[0])));
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind)
            throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind)
            throws CertificateException {
        check(chain);
    }

    /** Names none, so that a node of another cluster shows what it has and is named in the log. */
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
