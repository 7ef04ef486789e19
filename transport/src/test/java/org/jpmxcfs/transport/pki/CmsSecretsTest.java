package org.jpmxcfs.transport.pki;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.cms.AuthEnvelopedData;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cms.CMSAlgorithm;
import org.junit.jupiter.api.Test;

class CmsSecretsTest {
    private static final SecretKey KEY = new SecretKeySpec(new byte[32], "AES");

    @Test
    void shouldEncryptEachMessageWithAes256GcmAndANewNonce() throws Exception {
        AlgorithmIdentifier first = cipherOfNewMessage();
        AlgorithmIdentifier second = cipherOfNewMessage();

        assertEquals(CMSAlgorithm.AES256_GCM, first.getAlgorithm());
        assertNotEquals(first.getParameters(), second.getParameters());
    }

    @Test
    void shouldEncryptToNoCertificateWithoutAnRsaKey() {
        SecureRandom random = new SecureRandom();
        X509Certificate ofCurve =
                Authority.create("home", random, InstantSource.system()).certificate();

        assertThrows(PkiException.class, () -> new CmsWriter(random).addCertificate(ofCurve));
    }

    private static AlgorithmIdentifier cipherOfNewMessage() throws IOException {
        CmsWriter writer = new CmsWriter(new SecureRandom());
        writer.addKey(KEY, new byte[] {0});
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        writer.open(message).close();
        return AuthEnvelopedData.getInstance(
                        ContentInfo.getInstance(message.toByteArray()).getContent())
                .getAuthEncryptedContentInfo()
                .getContentEncryptionAlgorithm();
    }
}
