package org.jpmxcfs.transport.pki;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.cms.CMSAuthEnvelopedData;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.PasswordRecipientId;
import org.bouncycastle.cms.PasswordRecipientInformation;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CmsTest {
    private static final char[] PASSPHRASE = "Käse und Brot".toCharArray();

    private static final byte[] CONTENT = new byte[300_000];
    private static final SecretKey KEY = new SecretKeySpec(new byte[32], "AES");

    @TempDir static Path directory;
    private static Path keyFile;
    private static byte[] message;

    @BeforeAll
    static void encryptToAllKinds() throws Exception {
        Prerequisites.requireProgram("openssl", "openssl");
        new Random(1).nextBytes(CONTENT);
        keyFile = directory.resolve("key.pem");
        Path certificate = directory.resolve("certificate.pem");
        run(
                "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=backup -keyout %s -out %s"
                        .formatted(keyFile, certificate));
        CmsWriter writer = new CmsWriter(new SecureRandom());
        writer.addCertificate(Pem.certificate("test", Files.readString(certificate)));
        writer.addPassphrase(PASSPHRASE);
        writer.addKey(KEY, new byte[] {0});
        message = encrypt(writer);
    }

    @Test
    void shouldOpenForEachRecipient() throws Exception {
        for (CmsReader reader :
                List.of(
                        CmsReader.withPassphrase(PASSPHRASE),
                        CmsReader.withKey(KEY),
                        CmsReader.withPrivateKey(Pem.rsaKey("test", Files.readString(keyFile))))) {
            assertArrayEquals(CONTENT, decrypt(reader, message));
        }
    }

    @Test
    void shouldBeOpenedByOpenssl() throws Exception {
        Path file = directory.resolve("message");
        Path opened = directory.resolve("opened");
        Files.write(file, message);

        run(
                "openssl cms -decrypt -inform DER -in %s -inkey %s -out %s"
                        .formatted(file, keyFile, opened));
        assertArrayEquals(CONTENT, Files.readAllBytes(opened));

        run(
                "openssl cms -decrypt -inform DER -in %s -pwri_password '%s' -out %s"
                        .formatted(file, new String(PASSPHRASE), opened));
        assertArrayEquals(CONTENT, Files.readAllBytes(opened));
    }

    @Test
    void shouldNotOpenForOthers() throws Exception {
        SecretKey other = new SecretKeySpec(new byte[16], "AES");
        for (CmsReader reader :
                List.of(
                        CmsReader.withPassphrase("wrong".toCharArray()),
                        CmsReader.withKey(other))) {
            assertTrue(reader.open(new ByteArrayInputStream(message)).isEmpty());
        }
    }

    @Test
    void shouldStretchAPassphraseWithANewSalt() throws Exception {
        // given
        CmsWriter writer = new CmsWriter(new SecureRandom());
        writer.addPassphrase(PASSPHRASE);

        // when
        PBKDF2Params first = derivation(message);
        PBKDF2Params second = derivation(encrypt(writer));

        // then
        assertEquals(BigInteger.valueOf(600_000), first.getIterationCount());
        assertEquals(16, first.getSalt().length);
        assertFalse(Arrays.equals(first.getSalt(), second.getSalt()));
    }

    private static PBKDF2Params derivation(byte[] encrypted) throws CMSException {
        PasswordRecipientInformation recipient =
                (PasswordRecipientInformation)
                        new CMSAuthEnvelopedData(encrypted)
                                .getRecipientInfos()
                                .get(new PasswordRecipientId());
        return PBKDF2Params.getInstance(recipient.getKeyDerivationAlgorithm().getParameters());
    }

    @Test
    void shouldNoticeAnyChange() {
        CmsReader reader = CmsReader.withKey(KEY);
        for (int at :
                new int[] {message.length / 3, message.length - 10_000, message.length - 12}) {
            byte[] changed = message.clone();
            changed[at] ^= 1;
            assertThrows(IOException.class, () -> decrypt(reader, changed), "byte " + at);
        }
    }

    @Test
    void shouldNoticeThatTheEndIsMissing() {
        CmsReader reader = CmsReader.withKey(KEY);
        for (int missing : new int[] {1, 20, 40, 100_000, message.length - 10, message.length}) {
            byte[] cut = Arrays.copyOf(message, message.length - missing);
            assertThrows(IOException.class, () -> decrypt(reader, cut), missing + " bytes");
        }
    }

    private static byte[] encrypt(CmsWriter writer) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        OutputStream out = writer.open(target);
        out.write(CONTENT);
        out.close();
        out.close(); // as nested streams do
        return target.toByteArray();
    }

    private static byte[] decrypt(CmsReader reader, byte[] message) throws IOException {
        try (InputStream in = reader.open(new ByteArrayInputStream(message)).orElseThrow()) {
            return in.readAllBytes();
        }
    }

    private static void run(String command) throws Exception {
        Process process =
                new ProcessBuilder("sh", "-c", "LC_ALL=C.UTF-8 " + command)
                        .redirectErrorStream(true)
                        .start();
        String said = new String(process.getInputStream().readAllBytes());
        assertEquals(0, process.waitFor(), said);
    }
}
