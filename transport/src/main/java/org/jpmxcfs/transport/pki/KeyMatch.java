package org.jpmxcfs.transport.pki;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/**
 * Tests whether a private key belongs to a certificate, by signing with the key and verifying with
 * the certificate.
 */
public final class KeyMatch {
    private static final Pattern KEY =
            Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([^-]+)-----END");

    private KeyMatch() {}

    /**
     * Whether {@code key} is not the private key of the first certificate in a PEM file. The result
     * is false if the file holds no certificate.
     */
    public static boolean isMismatch(byte[] certificate, byte[] key) {
        PublicKey certified;
        try {
            certified =
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(certificate))
                            .getPublicKey();
        } catch (GeneralSecurityException noCertificate) {
            return false;
        }
        Matcher pem = KEY.matcher(new String(key, StandardCharsets.ISO_8859_1));
        try {
            return !pem.find() || !verifies(certified, pem);
        } catch (GeneralSecurityException | IOException | IllegalArgumentException otherKind) {
            return true;
        }
    }

    private static boolean verifies(PublicKey certified, Matcher pem)
            throws GeneralSecurityException, IOException {
        byte[] encoded = Base64.getMimeDecoder().decode(pem.group(2));
        if (pem.group(1) != null) { // the formats before PKCS #8 do not name their algorithm
            encoded =
                    new PrivateKeyInfo(
                                    SubjectPublicKeyInfo.getInstance(certified.getEncoded())
                                            .getAlgorithm(),
                                    ASN1Primitive.fromByteArray(encoded))
                            .getEncoded();
        }
        String algorithm = certified.getAlgorithm();
        Signature signature =
                Signature.getInstance(
                        switch (algorithm) {
                            case "RSA" -> "SHA256withRSA";
                            case "EC" -> "SHA256withECDSA";
                            default -> algorithm;
                        });
        signature.initSign(
                KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(encoded)));
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        return signature.verify(signed);
    }
}
