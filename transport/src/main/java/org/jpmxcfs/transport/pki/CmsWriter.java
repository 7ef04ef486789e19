package org.jpmxcfs.transport.pki;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import javax.crypto.SecretKey;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.cms.CMSAlgorithm;
import org.bouncycastle.cms.CMSAuthEnvelopedDataStreamGenerator;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.PasswordRecipient;
import org.bouncycastle.cms.jcajce.JceCMSContentEncryptorBuilder;
import org.bouncycastle.cms.jcajce.JceKEKRecipientInfoGenerator;
import org.bouncycastle.cms.jcajce.JceKeyTransRecipientInfoGenerator;
import org.bouncycastle.cms.jcajce.JcePasswordRecipientInfoGenerator;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.OutputAEADEncryptor;

/**
 * Encrypts a stream as a CMS message with authenticated content (RFC 5083, AES-256-GCM), which
 * {@code openssl cms -decrypt} opens. Each recipient can open it alone.
 */
public final class CmsWriter {
    private static final int CHUNK_BYTES = 1 << 16;
    private static final int SALT_BYTES = 16;
    private static final int PASSPHRASE_ROUNDS = 600_000; // of PBKDF2 with SHA-256, see OWASP

    private final CMSAuthEnvelopedDataStreamGenerator generator =
            new CMSAuthEnvelopedDataStreamGenerator();
    private final SecureRandom random;

    public CmsWriter(SecureRandom random) {
        this.random = random;
        generator.setBufferSize(CHUNK_BYTES);
    }

    /** Adds the owner of a certificate's key. */
    public void addCertificate(X509Certificate certificate) throws PkiException {
        if (!certificate.getPublicKey().getAlgorithm().equals("RSA")) {
            throw new PkiException("only a certificate with an RSA key can encrypt");
        }
        try {
            generator.addRecipientInfoGenerator(
                    new JceKeyTransRecipientInfoGenerator(
                            certificate,
                            new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption)));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a decoded certificate can be encoded", e);
        }
    }

    public void addPassphrase(char[] passphrase) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        JcePasswordRecipientInfoGenerator recipient =
                new JcePasswordRecipientInfoGenerator(CMSAlgorithm.AES256_CBC, passphrase)
                        .setProvider(new BouncyCastleProvider()); // the JDK cannot wrap keys so
        recipient
                .setPasswordConversionScheme(PasswordRecipient.PKCS5_SCHEME2_UTF8)
                .setPRF(PasswordRecipient.PRF.HMacSHA256)
                .setSaltAndIterationCount(salt, PASSPHRASE_ROUNDS);
        generator.addRecipientInfoGenerator(recipient);
    }

    /** Adds a key with a name, which {@link CmsReader#keyName} reads without any key. */
    public void addKey(SecretKey key, byte[] name) {
        generator.addRecipientInfoGenerator(new JceKEKRecipientInfoGenerator(name, key));
    }

    /**
     * Begins the message.
     *
     * @param target stays open when the returned stream, which ends the message, is closed
     */
    public OutputStream open(OutputStream target) throws IOException {
        try {
            // Closed twice, it ends the message once, unlike a stream of BouncyCastle.
            return new BufferedOutputStream(
                    generator.open(
                            target,
                            (OutputAEADEncryptor)
                                    new JceCMSContentEncryptorBuilder(CMSAlgorithm.AES256_GCM)
                                            .setSecureRandom(random)
                                            .build()));
        } catch (CMSException e) {
            throw new IOException("cannot encrypt: " + e.getMessage(), e);
        }
    }
}
