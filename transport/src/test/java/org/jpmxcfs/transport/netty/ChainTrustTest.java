package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.junit.jupiter.api.Test;

class ChainTrustTest {
    private static final TestCluster CLUSTER = new TestCluster();
    private static final X509Certificate AUTHORITY = CLUSTER.authority.certificate();
    private static final LinkIdentity FOREIGN = new TestCluster().identity(1);
    private static final List<ChainTrust> TRUSTS =
            List.of(
                    ChainTrust.in(AUTHORITY),
                    ChainTrust.byFingerprint(Certificates.fingerprint(AUTHORITY)));

    /** Each member shows the certificate of the CA to whoever connects. */
    @Test
    void shouldRefuseAForeignCertificateBesideThatOfTheAuthority() {
        X509Certificate[] chain = {FOREIGN.certificate(), FOREIGN.authority(), AUTHORITY};
        for (ChainTrust trust : TRUSTS) {
            assertThrows(CertificateException.class, () -> trust.checkClientTrusted(chain, "EC"));
            assertThrows(CertificateException.class, () -> trust.checkServerTrusted(chain, "EC"));
        }
    }

    @Test
    void shouldFindTheAuthorityOnlyByItsFingerprint() throws CertificateException {
        ChainTrust trust = ChainTrust.byFingerprint(Certificates.fingerprint(FOREIGN.authority()));
        X509Certificate[] other = {CLUSTER.identity(1).certificate(), AUTHORITY};

        trust.checkServerTrusted(
                new X509Certificate[] {FOREIGN.certificate(), AUTHORITY, FOREIGN.authority()},
                "EC");
        CertificateException refused =
                assertThrows(
                        CertificateException.class, () -> trust.checkServerTrusted(other, "EC"));

        assertEquals(
                Optional.of(refused.getMessage()), ChainTrust.complaint(new IOException(refused)));
        assertEquals(Optional.empty(), ChainTrust.complaint(new IOException("reset")));
        assertEquals(0, trust.getAcceptedIssuers().length);
    }

    @Test
    void shouldNameTheCertificateWhoseDatesDoNotFit() {
        ChainTrust trust = ChainTrust.in(AUTHORITY);
        X509Certificate expired = CLUSTER.expired(3).certificate();

        assertEquals(Optional.empty(), trust.dateTrouble(FOREIGN.certificate()));
        assertTrue(trust.dateTrouble(expired).orElseThrow().contains("of node3 is valid from"));
        assertTrue(trust.dateTrouble(CLUSTER.early(4).certificate()).isPresent());
        assertTrue(ChainTrust.in(expired).dateTrouble(FOREIGN.certificate()).isPresent());
    }
}
