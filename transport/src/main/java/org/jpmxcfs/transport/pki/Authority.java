package org.jpmxcfs.transport.pki;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The certificate authority of a cluster. It signs a certificate with the node's name for each
 * member, and members trust no other authority.
 */
public final class Authority {
    /** Days for which the certificate of a new authority is good: about 20 years. */
    public static final int DAYS = 7_300;

    /** Days for which the certificate of a node is good unless asked otherwise: about 10 years. */
    public static final int NODE_DAYS = 3_650;

    /** Certificates begin a little in the past, for the nodes whose clock is behind. */
    static final Duration CLOCK_MARGIN = Duration.ofMinutes(10);

    private static final int SERIAL_BITS = 127; // RFC 5280, 4.1.2.2: positive, up to 20 bytes

    private final PrivateKey key;
    private final X509Certificate certificate;
    private final SecureRandom random;

    private Authority(PrivateKey key, X509Certificate certificate, SecureRandom random) {
        this.key = key;
        this.certificate = certificate;
        this.random = random;
    }

    /** A new authority, with a new key. */
    public static Authority create(String clusterName, SecureRandom random, InstantSource clock) {
        requireName(clusterName);
        KeyPair keys = Keys.generate(random);
        X500Name name = name(clusterName + " cluster authority");
        Instant from = clock.instant().minus(CLOCK_MARGIN);
        return certified(name, keys.getPublic(), keys.getPrivate(), from, clock, random);
    }

    /** The same authority with a certificate that ends later; what it has issued stays valid. */
    public Authority renewed(InstantSource clock) {
        Instant from = certificate.getNotBefore().toInstant();
        return certified(ownName(), certificate.getPublicKey(), key, from, clock, random);
    }

    private X500Name ownName() {
        return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    }

    private static Authority certified(
            X500Name name,
            PublicKey publicKey,
            PrivateKey key,
            Instant from,
            InstantSource clock,
            SecureRandom random) {
        Instant to = clock.instant().plus(Duration.ofDays(DAYS)).minus(CLOCK_MARGIN);
        X509v3CertificateBuilder builder = builder(name, name, publicKey, from, to, random);
        try {
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(
                    Extension.keyUsage,
                    true,
                    new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    new JcaX509ExtensionUtils().createSubjectKeyIdentifier(publicKey));
            return new Authority(key, sign(builder, key), random);
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("this Java cannot make certificates", e);
        }
    }

    /** The authority with a key and certificate made by {@link #create}. */
    public static Authority of(PrivateKey key, X509Certificate certificate, SecureRandom random)
            throws PkiException {
        if (!Keys.belong(key, certificate)) {
            throw new PkiException("the authority's key is not the one of its certificate");
        }
        return new Authority(key, certificate, random);
    }

    public X509Certificate certificate() {
        return certificate;
    }

    /** The signing key. Its owner can create members. */
    public PrivateKey key() {
        return key;
    }

    public X509Certificate issue(
            String nodeName, PublicKey nodeKey, int days, InstantSource clock) {
        return issue(List.of(nodeName), nodeKey, days, clock);
    }

    /**
     * Issues a certificate for a node of the cluster.
     *
     * @param nodeNames names of the node, as {@link NodeName#isValid} allows: the newest one, which
     *     becomes the common name, then earlier ones, by which other nodes may still know it
     * @param days for how long it is good from now, 1 or more; never longer than the authority is
     */
    public X509Certificate issue(
            List<String> nodeNames, PublicKey nodeKey, int days, InstantSource clock) {
        return issue(nodeNames, nodeKey, now(clock).minus(CLOCK_MARGIN), days, clock);
    }

    /**
     * Issues a certificate for the same node and key that ends later. It begins as before, so that
     * it is valid wherever the old one was, even if the clock is wrong.
     */
    public X509Certificate renew(X509Certificate ofNode, InstantSource clock) {
        Instant from = ofNode.getNotBefore().toInstant();
        return issue(Certificates.nodeNames(ofNode), ofNode.getPublicKey(), from, NODE_DAYS, clock);
    }

    /** The present time. A clock from before or after the authority's life is wrong. */
    private Instant now(InstantSource clock) {
        Instant now = clock.instant();
        Instant begin = certificate.getNotBefore().toInstant();
        Instant end = certificate.getNotAfter().toInstant();
        return now.isBefore(begin) ? begin : now.isAfter(end) ? end : now;
    }

    private X509Certificate issue(
            List<String> nodeNames,
            PublicKey nodeKey,
            Instant from,
            int days,
            InstantSource clock) {
        nodeNames.forEach(Authority::requireName);
        Instant authorityEnd = certificate.getNotAfter().toInstant();
        Instant end = now(clock).plus(Duration.ofDays(days));
        Instant to = end.isAfter(authorityEnd) ? authorityEnd : end;
        X509v3CertificateBuilder builder =
                builder(ownName(), name(nodeNames.get(0)), nodeKey, from, to, random);
        try {
            addNodeExtensions(builder, nodeNames, nodeKey);
            return sign(builder, key);
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("this Java cannot make certificates", e);
        }
    }

    private void addNodeExtensions(
            X509v3CertificateBuilder builder, List<String> nodeNames, PublicKey nodeKey)
            throws IOException, GeneralSecurityException {
        JcaX509ExtensionUtils extensions = new JcaX509ExtensionUtils();
        builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        builder.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(
                        new KeyPurposeId[] {
                            KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                        }));
        builder.addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(
                        nodeNames.stream()
                                .map(name -> new GeneralName(GeneralName.dNSName, name))
                                .toArray(GeneralName[]::new)));
        builder.addExtension(
                Extension.subjectKeyIdentifier,
                false,
                extensions.createSubjectKeyIdentifier(nodeKey));
        builder.addExtension(
                Extension.authorityKeyIdentifier,
                false,
                extensions.createAuthorityKeyIdentifier(certificate.getPublicKey()));
    }

    private static X509v3CertificateBuilder builder(
            X500Name issuer,
            X500Name subject,
            PublicKey key,
            Instant from,
            Instant to,
            SecureRandom random) {
        BigInteger serial = new BigInteger(SERIAL_BITS, random).max(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                issuer, serial, Date.from(from), Date.from(to), subject, key);
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        return new JcaX509CertificateConverter()
                .getCertificate(
                        builder.build(new JcaContentSignerBuilder(Keys.SIGNATURE).build(key)));
    }

    private static X500Name name(String commonName) {
        return new X500NameBuilder(BCStyle.INSTANCE).addRDN(BCStyle.CN, commonName).build();
    }

    private static void requireName(String name) {
        if (!NodeName.isValid(name)) {
            throw new IllegalArgumentException("not the name of a node or cluster: " + name);
        }
    }
}
