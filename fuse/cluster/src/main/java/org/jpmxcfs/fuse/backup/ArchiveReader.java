package org.jpmxcfs.fuse.backup;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.CmsReader;

/**
 * Reads an archive once, from its beginning to its end. Its content counts only when {@link
 * #copyTo} or {@link #check} has returned: checksums, sizes and authenticity are known then.
 */
public final class ArchiveReader implements AutoCloseable {
    private static final int ENCRYPTED = 0x30; // the first byte of a CMS message

    /** How an encrypted archive begins: a sequence, and the OID of CMS's AuthEnvelopedData. */
    private static final byte[] ENCRYPTED_START =
            HexFormat.of().parseHex("3080" + "060b2a864886f70d0109100117");

    private final String origin;
    private final InputStream source;
    private final FailingInput decrypted;
    private final Tar.Reader tar;
    private final Manifest manifest;

    private ArchiveReader(String origin, InputStream source, InputStream decrypted)
            throws IOException {
        this.origin = origin;
        this.source = source;
        this.decrypted = new FailingInput(decrypted);
        tar = new Tar.Reader(new BufferedInputStream(new GZIPInputStream(this.decrypted), 1 << 16));
        manifest = readManifest();
    }

    /** A stream from which an archive can be opened. */
    public static InputStream buffered(InputStream source) {
        return new BufferedInputStream(source, 1 << 16);
    }

    /** Whether a {@link #buffered} archive is encrypted; its position stays. */
    public static boolean isEncrypted(InputStream buffered) throws IOException {
        buffered.mark(1);
        int first = buffered.read();
        buffered.reset();
        return first == ENCRYPTED;
    }

    /** Whether a file begins like an archive. This needs no key, and the rest may be damaged. */
    public static boolean isArchive(Path file) throws IOException {
        try (InputStream source = buffered(Files.newInputStream(file))) {
            if (isEncrypted(source)) {
                return Arrays.equals(source.readNBytes(ENCRYPTED_START.length), ENCRYPTED_START);
            }
            try (InputStream plain = new GZIPInputStream(source)) {
                Optional<Tar.Reader.Header> first = new Tar.Reader(plain).next();
                return first.isPresent() && first.get().name().equals(Manifest.NAME);
            } catch (IOException otherFormat) {
                return false;
            }
        }
    }

    /** What an archive was made of; empty if it does not say. This needs no key. */
    static Optional<BackupOrigin> originOf(Path file) throws IOException {
        try (InputStream source = buffered(Files.newInputStream(file))) {
            if (isEncrypted(source)) {
                return CmsReader.keyName(source).map(Names::ofBytes).flatMap(BackupOrigin::ofLabel);
            }
            try (ArchiveReader reader = open(file.toString(), source, Optional.empty())) {
                return BackupOrigin.of(reader.manifest);
            }
        }
    }

    /** Opens a {@link #buffered} archive, which is closed with the reader. */
    public static ArchiveReader open(
            String origin, InputStream source, Optional<CmsReader> recipient) throws IOException {
        try {
            Optional<InputStream> content = Optional.of(source);
            if (isEncrypted(source)) {
                content = recipient.isEmpty() ? Optional.empty() : recipient.get().open(source);
            }
            if (content.isEmpty()) {
                throw new UserException(
                        "%s cannot be opened with this key or passphrase: give another one with --key or --passphrase-file"
                                .formatted(origin));
            }
            return new ArchiveReader(origin, source, content.get());
        } catch (IOException | RuntimeException e) { // BouncyCastle throws both for damage
            source.close();
            throw failure(origin, e);
        }
    }

    private static UserException failure(String origin, Exception e) {
        if (e instanceof UserException known) {
            return known;
        }
        return new UserException(
                "%s cannot be read whole (%s): if the disk is full, make room; otherwise take another backup"
                        .formatted(origin, FailureText.of(e)),
                e);
    }

    private Manifest readManifest() throws IOException {
        Tar.Reader.Header first = tar.next().orElseThrow(() -> new IOException("it is empty"));
        if (!first.name().equals(Manifest.NAME) || first.bytes() > Manifest.BYTES_MAX) {
            throw new IOException("it does not begin with " + Manifest.NAME);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        tar.copy(first, bytes);
        return Manifest.read(origin, bytes.toByteArray());
    }

    public Manifest manifest() {
        return manifest;
    }

    public void check() throws IOException {
        readAll(file -> OutputStream.nullOutputStream());
    }

    /** Checks the rest of the archive and copies its files into an empty directory. */
    public void copyTo(Path directory) throws IOException {
        readAll(file -> {
            Path path = directory.resolve(file.name());
            Files.createDirectories(path.getParent());
            Files.createFile(path, FileTree.OWNER_FILE);
            return Files.newOutputStream(path);
        });
    }

    @FunctionalInterface
    private interface Target {
        OutputStream of(StoredFile file) throws IOException;
    }

    private void readAll(Target target) throws IOException {
        try {
            for (StoredFile file : manifest.files()) {
                Tar.Reader.Header header =
                        tar.next().orElseThrow(() -> new IOException(file.name() + " is missing"));
                if (header.bytes() != file.bytes()) {
                    throw new IOException(file.name() + " has another size");
                }
                MessageDigest digest = Sha256.begin();
                try (OutputStream out = new DigestOutputStream(target.of(file), digest)) {
                    tar.copy(header, out);
                }
                if (!HexFormat.of().formatHex(digest.digest()).equals(file.sha256())) {
                    throw new IOException(file.name() + " has another checksum");
                }
            }
            if (tar.next().isPresent()) {
                throw new IOException("it holds more than its manifest says");
            }
            tar.skipRest();
            decrypted.requireWholeEnd();
        } catch (IOException | RuntimeException e) {
            throw failure(origin, e);
        }
    }

    @Override
    public void close() throws IOException {
        source.close();
    }

    /**
     * Remembers a failure: {@link GZIPInputStream} takes one that comes after its data for the end,
     * and a message is authenticated only there.
     */
    private static final class FailingInput extends FilterInputStream {
        private IOException failure;

        FailingInput(InputStream source) {
            super(source);
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int from, int count) throws IOException {
            try {
                return in.read(target, from, count);
            } catch (IOException e) {
                failure = e;
                throw e;
            }
        }

        /** Reads up to the end, which must be a good one. */
        void requireWholeEnd() throws IOException {
            if (failure == null) {
                transferTo(OutputStream.nullOutputStream());
            } else {
                throw failure;
            }
        }
    }
}
