package org.jpmxcfs.transport.pki;

import java.io.IOException;
import java.io.InputStream;
import java.security.PrivateKey;
import java.util.Optional;
import javax.crypto.SecretKey;
import org.bouncycastle.cms.CMSAuthEnvelopedDataParser;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.KEKRecipientId;
import org.bouncycastle.cms.KEKRecipientInformation;
import org.bouncycastle.cms.KeyTransRecipientInformation;
import org.bouncycastle.cms.PasswordRecipient;
import org.bouncycastle.cms.PasswordRecipientInformation;
import org.bouncycastle.cms.Recipient;
import org.bouncycastle.cms.RecipientInformation;
import org.bouncycastle.cms.jcajce.JceKEKAuthEnvelopedRecipient;
import org.bouncycastle.cms.jcajce.JceKeyTransAuthEnvelopedRecipient;
import org.bouncycastle.cms.jcajce.JcePasswordAuthEnvelopedRecipient;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/** Opens the messages of {@link CmsWriter} for one of their recipients. */
public final class CmsReader {
    private final Class<? extends RecipientInformation> kind;
    private final Recipient recipient;

    private CmsReader(Class<? extends RecipientInformation> kind, Recipient recipient) {
        this.kind = kind;
        this.recipient = recipient;
    }

    public static CmsReader withPrivateKey(PrivateKey key) {
        return new CmsReader(
                KeyTransRecipientInformation.class,
                new JceKeyTransAuthEnvelopedRecipient(key).setContentProvider(provider()));
    }

    public static CmsReader withPassphrase(char[] passphrase) {
        return new CmsReader(
                PasswordRecipientInformation.class,
                new JcePasswordAuthEnvelopedRecipient(passphrase)
                        .setPasswordConversionScheme(PasswordRecipient.PKCS5_SCHEME2_UTF8)
                        .setProvider(provider()));
    }

    public static CmsReader withKey(SecretKey key) {
        return new CmsReader(
                KEKRecipientInformation.class,
                new JceKEKAuthEnvelopedRecipient(key).setContentProvider(provider()));
    }

    /** The name of a message's first symmetric key, which is not authenticated; empty for none. */
    public static Optional<byte[]> keyName(InputStream message) throws IOException {
        try {
            for (RecipientInformation each :
                    new CMSAuthEnvelopedDataParser(message).getRecipientInfos()) {
                if (each.getRID() instanceof KEKRecipientId id) {
                    return Optional.of(id.getKeyIdentifier());
                }
            }
            return Optional.empty();
        } catch (CMSException | RuntimeException e) { // BouncyCastle throws both for damage
            throw new IOException("not an encrypted message: " + e.getMessage(), e);
        }
    }

    // That of the JDK would hold the whole content in memory, to check it before the first byte.
    private static BouncyCastleProvider provider() {
        return new BouncyCastleProvider();
    }

    /**
     * Decrypts a message. The content counts only when the stream was read to its end without an
     * error: it is authenticated there.
     *
     * @return empty if this recipient cannot open the message
     * @throws IOException if it is not a whole message
     */
    public Optional<InputStream> open(InputStream message) throws IOException {
        try {
            for (RecipientInformation each :
                    new CMSAuthEnvelopedDataParser(message).getRecipientInfos()) {
                if (kind.isInstance(each)) {
                    try {
                        return Optional.of(each.getContentStream(recipient).getContentStream());
                    } catch (CMSException wrongKey) {
                        // Another recipient of this kind may be meant.
                    }
                }
            }
            return Optional.empty();
        } catch (CMSException e) {
            throw new IOException("not an encrypted message: " + e.getMessage(), e);
        }
    }
}
