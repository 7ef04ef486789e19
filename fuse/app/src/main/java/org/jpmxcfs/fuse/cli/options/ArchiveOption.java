package org.jpmxcfs.fuse.cli.options;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.backup.ArchiveReader;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.CmsReader;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.pki.PkiException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

public final class ArchiveOption {
    public static final Path STANDARD_STREAM = Path.of("-");

    @Parameters(
            paramLabel = "FILE|-",
            description = "The backup, or - to read it from standard input.")
    private Path file;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description =
                    "Private key of the certificate to which the backup is encrypted, in PEM,"
                            + " without a passphrase of its own.")
    private Path key;

    @Mixin private PassphraseOption passphrase;

    /** Opens it; asks for a passphrase if it needs one. */
    public ArchiveReader open() throws IOException {
        Optional<char[]> given = key == null ? passphrase.givenToOpen() : Optional.empty();
        Optional<CmsReader> recipient =
                key == null ? given.map(CmsReader::withPassphrase) : Optional.of(withKey());
        boolean isStream = file.equals(STANDARD_STREAM);
        String origin = isStream ? "standard input" : file.toString();
        InputStream archive =
                ArchiveReader.buffered(
                        isStream
                                ? new FileInputStream(FileDescriptor.in)
                                : Files.newInputStream(file));
        if (recipient.isEmpty() && ArchiveReader.isEncrypted(archive)) {
            recipient = PassphraseOption.ask(false).map(CmsReader::withPassphrase);
            if (recipient.isEmpty()) {
                archive.close();
                throw new UserException(
                        origin + " is encrypted: give --key=FILE or --passphrase-file=FILE");
            }
        }
        try {
            return ArchiveReader.open(origin, archive, recipient);
        } catch (UserException failed) {
            passphrase.requireText(given);
            throw failed;
        }
    }

    private CmsReader withKey() throws IOException {
        try {
            return CmsReader.withPrivateKey(Pem.rsaKey(key.toString(), Files.readString(key)));
        } catch (PkiException e) {
            throw new UserException(
                    e.getMessage() + "; 'openssl pkey -in FILE' writes a key as it is needed here",
                    e);
        }
    }
}
