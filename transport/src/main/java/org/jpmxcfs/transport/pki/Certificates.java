package org.jpmxcfs.transport.pki;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jpmxcfs.log.util.Sha256;

public final class Certificates {
    public static final int FINGERPRINT_BYTES = Sha256.BYTES;

    private static final Duration RENEWED_BEFORE = Duration.ofDays(365);

    private Certificates() {}

    /** SHA-256 over the certificate as it is sent (DER). */
    public static byte[] fingerprint(X509Certificate certificate) {
        return Sha256.of(encoded(certificate));
    }

    static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a decoded certificate can be encoded", e);
        }
    }

    /** The name that a certificate is for; empty when it has none. */
    public static String commonName(X509Certificate certificate) {
        try {
            for (Rdn part :
                    new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return part.getValue().toString();
                }
            }
            return "";
        } catch (InvalidNameException noName) {
            return "";
        }
    }

    /**
     * The names that the certificate of a node proves: its newest one, then earlier ones, the first
     * of all last.
     */
    public static List<String> nodeNames(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null || names.isEmpty()
                    ? List.of(commonName(certificate))
                    : names.stream().map(name -> name.get(1).toString()).toList();
        } catch (CertificateParsingException unreadable) {
            return List.of(commonName(certificate));
        }
    }

    /**
     * Whether a certificate ends within a year. Each start asks this, so it is not in {@link
     * Authority}, which loads the library that issues certificates.
     */
    public static boolean isRenewalDue(X509Certificate certificate, InstantSource clock) {
        Instant end = certificate.getNotAfter().toInstant();
        return clock.instant().plus(RENEWED_BEFORE).isAfter(end);
    }

    /** Whether {@code authority} has signed a certificate; ignores its dates. */
    public static boolean isIssuedBy(X509Certificate certificate, X509Certificate authority) {
        try {
            certificate.verify(authority.getPublicKey());
            return certificate.getIssuerX500Principal().equals(authority.getSubjectX500Principal());
        } catch (GeneralSecurityException notByThisKey) {
            return false;
        }
    }
}
