package org.jpmxcfs.fuse.backup;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.transport.pki.CmsReader;
import org.jpmxcfs.transport.pki.CmsWriter;
import org.jpmxcfs.transport.pki.PkiException;

/**
 * Writes one archive: a compressed tar stream, encrypted unless the administrator wants it plain.
 *
 * @param encryption null if only the mode of the file protects its content
 * @param ownKey an additional key that exists only in this process, which uses it to read the
 *     archive back without a private key; its name in the archive is the {@link BackupOrigin}
 */
public record ArchiveWriter(CmsWriter encryption, SecretKey ownKey) {
    private static final int PRIVATE = 0600;
    private static final int KEY_BYTES = 32;

    public static ArchiveWriter unencrypted() {
        return new ArchiveWriter(null, null);
    }

    /** Encrypts for the private keys of these certificates, and for a passphrase, if not null. */
    public static ArchiveWriter encrypted(List<X509Certificate> certificates, char[] passphrase)
            throws PkiException {
        SecureRandom random = new SecureRandom();
        CmsWriter encryption = new CmsWriter(random);
        for (X509Certificate certificate : certificates) {
            encryption.addCertificate(certificate);
        }
        if (passphrase != null) {
            encryption.addPassphrase(passphrase);
        }
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return new ArchiveWriter(encryption, new SecretKeySpec(key, "AES"));
    }

    /**
     * Writes an archive, reads it back, and only then gives it its name. It is on stable storage
     * then, and only its owner can read it. After a failure the target is as it was.
     *
     * @return the notice of {@link BackupTarget}, if it keeps the former file
     */
    public Optional<String> write(Manifest manifest, Path content, Path target) throws IOException {
        return new BackupTarget(target, BackupTarget.Format.BACKUP)
                .write(unfinished -> writeChecked(manifest, content, unfinished, target))
                .notice();
    }

    private Path writeChecked(Manifest manifest, Path content, Path unfinished, Path target)
            throws IOException {
        Files.createFile(unfinished, FileTree.OWNER_FILE);
        try (OutputStream file =
                new BufferedOutputStream(Files.newOutputStream(unfinished), 1 << 16)) {
            write(manifest, content, file);
        }
        DurableFiles.sync(unfinished);
        try (ArchiveReader written =
                ArchiveReader.open(
                        target.toString(),
                        ArchiveReader.buffered(Files.newInputStream(unfinished)),
                        Optional.ofNullable(ownKey).map(CmsReader::withKey))) {
            written.check();
        }
        return unfinished;
    }

    void write(Manifest manifest, Path content, OutputStream target) throws IOException {
        if (encryption != null) {
            String label = BackupOrigin.of(manifest).orElseThrow().toLabel();
            encryption.addKey(ownKey, Names.toBytes(label));
        }
        byte[] first = manifest.toBytes();
        long time = Instant.parse(manifest.time()).getEpochSecond();
        try (OutputStream encrypted = encryption == null ? target : encryption.open(target);
                OutputStream compressed = new FastGzip(encrypted);
                Tar.Writer tar = new Tar.Writer(compressed, time)) {
            tar.add(
                    new StoredFile(Manifest.NAME, null, first.length, null, PRIVATE, 0, 0),
                    new ByteArrayInputStream(first));
            for (StoredFile file : manifest.files()) {
                try (InputStream in = Files.newInputStream(content.resolve(file.name()))) {
                    tar.add(file, in);
                }
            }
        }
    }

    /** Compresses as fast as possible: a database shrinks to a tenth either way. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream target) throws IOException {
            super(target, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
