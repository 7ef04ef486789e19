package org.jpmxcfs.transport.pki;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class AuthorityTest {
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final InstantSource CLOCK = InstantSource.fixed(NOW);

    private final SecureRandom random = new SecureRandom();
    private final Authority authority = Authority.create("home", random, CLOCK);
    private final KeyPair keys = Keys.generate(random);

    @Test
    void shouldNameNodeInItsCertificate() throws Exception {
        // when
        X509Certificate node = authority.issue("node1", keys.getPublic(), 30, CLOCK);

        // then
        assertEquals("node1", Certificates.commonName(node));
        assertEquals(List.of(List.of(2, "node1")), List.copyOf(node.getSubjectAlternativeNames()));
        assertTrue(Certificates.isIssuedBy(node, authority.certificate()));
        assertEquals(-1, node.getBasicConstraints());
        assertEquals(0, authority.certificate().getBasicConstraints());
        node.checkValidity(Date.from(NOW.minus(Duration.ofMinutes(5))));
        assertTrue(Keys.belong(keys.getPrivate(), node));
    }

    @Test
    void shouldKeepEarlierNamesOfANode() {
        // when
        X509Certificate node =
                authority.issue(List.of("berlin1", "node1"), keys.getPublic(), 30, CLOCK);

        // then
        assertEquals("berlin1", Certificates.commonName(node));
        assertEquals(List.of("berlin1", "node1"), Certificates.nodeNames(node));
    }

    @Test
    void shouldEndWhenItsDaysAreOver() throws Exception {
        // given
        X509Certificate node = authority.issue("node1", keys.getPublic(), 30, in(365));

        // when / then
        node.checkValidity(Date.from(in(390).instant()));
        assertThrows(
                CertificateExpiredException.class,
                () -> node.checkValidity(Date.from(in(396).instant())));
        assertThrows(
                CertificateNotYetValidException.class, () -> node.checkValidity(Date.from(NOW)));
    }

    @Test
    void shouldNotBelieveAClockFromBeforeItsOwnBeginning() throws Exception {
        // given a machine with an empty battery
        InstantSource clock = InstantSource.fixed(Instant.EPOCH);

        // when
        X509Certificate node = authority.issue("node1", keys.getPublic(), 30, clock);

        // then
        node.checkValidity(Date.from(NOW));
    }

    @Test
    void shouldRenewACertificateForAllTimesAtWhichItWasValid() throws Exception {
        // given
        X509Certificate node =
                authority.issue(
                        List.of("berlin1", "node1"), keys.getPublic(), Authority.NODE_DAYS, CLOCK);
        assertFalse(Certificates.isRenewalDue(node, in(Authority.NODE_DAYS - 366)));
        assertTrue(Certificates.isRenewalDue(node, in(Authority.NODE_DAYS - 364)));

        // when
        X509Certificate next = authority.renew(node, in(11 * 365));

        // then
        next.checkValidity(Date.from(NOW));
        next.checkValidity(Date.from(in(18 * 365).instant()));
        assertEquals(Certificates.nodeNames(node), Certificates.nodeNames(next));
        assertTrue(Keys.belong(keys.getPrivate(), next));
        assertTrue(Certificates.isIssuedBy(next, authority.certificate()));
    }

    /** Members keep the old certificate of the authority until they start. */
    @Test
    void shouldStayTheSameAuthorityWhenItIsRenewed() throws Exception {
        // when
        Authority renewed = authority.renewed(in(Authority.DAYS - 100));

        // then
        renewed.certificate().checkValidity(Date.from(NOW));
        renewed.certificate().checkValidity(Date.from(in(Authority.DAYS * 2 - 200).instant()));
        X509Certificate old = authority.issue("node1", keys.getPublic(), 30, CLOCK);
        X509Certificate next = renewed.issue("node1", keys.getPublic(), 30, CLOCK);
        assertTrue(Certificates.isIssuedBy(old, renewed.certificate()));
        assertTrue(Certificates.isIssuedBy(next, authority.certificate()));
    }

    private static InstantSource in(int days) {
        return InstantSource.fixed(NOW.plus(Duration.ofDays(days)));
    }

    @Test
    void shouldNotOutliveTheAuthority() {
        // when
        X509Certificate node =
                authority.issue("node1", keys.getPublic(), Authority.DAYS * 2, CLOCK);

        // then
        assertEquals(authority.certificate().getNotAfter(), node.getNotAfter());
    }

    @Test
    void shouldGiveEachCertificateItsOwnNumber() {
        assertNotEquals(
                authority.issue("node1", keys.getPublic(), 1, CLOCK).getSerialNumber(),
                authority.issue("node1", keys.getPublic(), 1, CLOCK).getSerialNumber());
    }

    @Test
    void shouldNotPassForAnotherAuthorityOfTheSameName() throws Exception {
        // given
        Authority other = Authority.create("home", random, CLOCK);

        // when
        X509Certificate node = other.issue("node1", keys.getPublic(), 1, CLOCK);

        // then
        assertFalse(Certificates.isIssuedBy(node, authority.certificate()));
        assertThrows(
                PkiException.class,
                () -> Authority.of(authority.key(), other.certificate(), random));
    }

    @Test
    void shouldNotPassForAnAuthorityOfAnotherNameWithTheSameKey() throws Exception {
        // given
        PublicKey key = authority.certificate().getPublicKey();
        Authority other =
                Authority.of(authority.key(), authority.issue("other", key, 1, CLOCK), random);

        // when
        X509Certificate node = other.issue("node1", keys.getPublic(), 1, CLOCK);

        // then
        assertFalse(Certificates.isIssuedBy(node, authority.certificate()));
    }

    @Test
    void shouldMakeAKeyFromTheGivenGenerator() throws Exception {
        assertEquals(Keys.generate(seeded()).getPublic(), Keys.generate(seeded()).getPublic());
    }

    private static SecureRandom seeded() throws Exception {
        SecureRandom seeded = SecureRandom.getInstance("SHA1PRNG");
        seeded.setSeed(1);
        return seeded;
    }

    @Test
    void shouldTakeOnlyKeysOfItsCurve() throws Exception {
        // given
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp384r1"));
        byte[] other = generator.generateKeyPair().getPublic().getEncoded();

        // when / then
        assertEquals(keys.getPublic(), Keys.decodePublic(keys.getPublic().getEncoded()));
        assertThrows(PkiException.class, () -> Keys.decodePublic(other));
    }

    @Test
    void shouldTellWhetherAKeyFileFitsACertificateFile() throws Exception {
        // given
        byte[] certificate = Pem.of(authority.certificate()).getBytes(UTF_8);
        byte[] own = Pem.of(authority.key()).getBytes(UTF_8);
        byte[] other = Pem.of(keys.getPrivate()).getBytes(UTF_8);
        byte[] damaged = Pem.of(authority.key()).replace("-\nM", "-\nA").getBytes(UTF_8);

        // when / then
        assertFalse(KeyMatch.isMismatch(certificate, own));
        assertTrue(KeyMatch.isMismatch(certificate, other));
        assertTrue(KeyMatch.isMismatch(certificate, damaged));
        assertTrue(KeyMatch.isMismatch(certificate, new byte[0]));
        assertFalse(KeyMatch.isMismatch(new byte[0], other));
    }

    @Test
    void shouldTakeNoKeyOfAnotherAlgorithmForThatOfACertificate() throws Exception {
        PrivateKey other = KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPrivate();

        assertFalse(Keys.belong(other, authority.certificate()));
    }

    @Test
    void shouldComeBackFromText() throws Exception {
        // given
        String keyText = Pem.of(authority.key());
        String certificateText = "a comment\n" + Pem.of(authority.certificate());

        // when
        Authority read =
                Authority.of(
                        Pem.privateKey("ca.key", keyText),
                        Pem.certificate("ca.crt", certificateText),
                        random);

        // then
        assertEquals(authority.certificate(), read.certificate());
        assertEquals(authority.key(), read.key());
        assertArrayEquals(
                Certificates.fingerprint(authority.certificate()),
                Certificates.fingerprint(read.certificate()));
        assertTrue(
                Certificates.isIssuedBy(
                        read.issue("node2", keys.getPublic(), 1, CLOCK), authority.certificate()));
    }

    @Test
    void shouldRefuseDamagedTextByName() {
        // given
        String text = Pem.of(authority.certificate());
        String cut = text.substring(0, text.length() / 2);
        String changed = text.replaceFirst("\nMII", "\nAAA");

        // when / then
        assertEquals(
                "ca.crt holds no certificate",
                assertThrows(PkiException.class, () -> Pem.certificate("ca.crt", cut))
                        .getMessage());
        assertEquals(
                "ca.crt holds a damaged certificate",
                assertThrows(PkiException.class, () -> Pem.certificate("ca.crt", changed))
                        .getMessage());
        assertEquals(
                "node.key holds no private key",
                assertThrows(PkiException.class, () -> Pem.privateKey("node.key", text))
                        .getMessage());
        assertThrows(PkiException.class, () -> Keys.decodePublic(new byte[40]));
    }

    @Test
    void shouldTakeOnlyLabelsAsNames() {
        assertTrue(NodeName.isValid("pve-1"));
        for (String bad : List.of("", "-a", "a-", "a.b", "a b", "ä", "a\n", "a".repeat(64))) {
            assertFalse(NodeName.isValid(bad), bad);
            assertThrows(
                    IllegalArgumentException.class,
                    () -> authority.issue(bad, keys.getPublic(), 1, CLOCK));
            assertThrows(
                    IllegalArgumentException.class, () -> Authority.create(bad, random, CLOCK));
        }
    }

    @Test
    void shouldSatisfyOpenSsl(@TempDir Path dir) throws Exception {
        // given
        Prerequisites.requireProgram("/usr/bin/openssl", "openssl");
        InstantSource today = InstantSource.system();
        Authority real = Authority.create("home", random, today);
        Path ca = Files.writeString(dir.resolve("ca.crt"), Pem.of(real.certificate()));
        Path node =
                Files.writeString(
                        dir.resolve("node.crt"),
                        Pem.of(real.issue("node1", keys.getPublic(), 30, today)));

        // when
        Process openssl =
                new ProcessBuilder(
                                "/usr/bin/openssl",
                                "verify",
                                "-x509_strict",
                                "-purpose",
                                "sslserver",
                                "-verify_hostname",
                                "node1",
                                "-CAfile",
                                ca.toString(),
                                node.toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        // then
        assertTrue(openssl.waitFor(10, TimeUnit.MINUTES));
        assertEquals(node + ": OK\n", output);
    }
}
