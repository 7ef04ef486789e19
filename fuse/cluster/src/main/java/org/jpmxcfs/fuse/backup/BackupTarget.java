package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Content;

/**
 * The file that {@code node backup FILE} writes, and what becomes of its former content.
 *
 * <p>Scripts leave any content there, such as a backup that they have encrypted. So only a certain
 * mistake is refused, and nothing is asked.
 *
 * @param root the root directory of the machine
 */
public record BackupTarget(Path file, Path root) {
    private static final int HEAD_BYTES = 64 << 10;
    private static final int ID_BYTES = 4;

    private static final Pattern PEM =
            Pattern.compile("(?m)^-----BEGIN [A-Z0-9 ]*(PRIVATE KEY|CERTIFICATE)");

    private static final byte DER_INTEGER = 0x02;
    private static final byte DER_SEQUENCE = 0x30;

    /**
     * Refuses to replace the data of a node, an input of the backup, a key or a certificate.
     *
     * @param named the files that the command's options name
     */
    public void requireReplaceable(DataDirectory data, Manifest manifest, List<Path> named)
            throws IOException {
        if (!Files.exists(file) || ArchiveReader.isArchive(file)) {
            return;
        }
        if (data.holds(file) || DataDirectory.around(file).orElse(data).holds(file)) {
            throw refusal("part of a node's data");
        }
        if (isKeyOrCertificate()) {
            throw refusal("a private key or a certificate");
        }
        for (Path input : inputs(manifest, named)) {
            if (Files.exists(input) && Files.isSameFile(input, file)) {
                throw refusal("a file that this command reads");
            }
        }
    }

    private UserException refusal(String what) {
        return new UserException(
                "%s is %s, and the backup would replace it; name another file"
                        .formatted(file, what));
    }

    /** Leaves out the content of included directories, since these may hold the last backup. */
    private List<Path> inputs(Manifest manifest, List<Path> named) {
        List<Path> inputs = new ArrayList<>(named);
        for (Manifest.StoredFile stored : manifest.files()) {
            if (stored.part() != Part.INCLUDED) {
                stored.systemPath().ifPresent(path -> inputs.add(Path.of(root + path)));
            }
        }
        return inputs;
    }

    private boolean isKeyOrCertificate() throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] head = in.readNBytes(HEAD_BYTES);
            String text = Names.ofBytes(head);
            // A tar archive or a database holds keys too, but is no text.
            return isDerKeyOrCertificate(head)
                    || (text.indexOf('\0') < 0 && PEM.matcher(text).find());
        }
    }

    /**
     * Whether one sequence fills the content, and begins with an integer or a sequence. An
     * encrypted message in DER begins with an object identifier instead.
     */
    private static boolean isDerKeyOrCertificate(byte[] content) {
        if (content.length < 2 || content[0] != DER_SEQUENCE) {
            return false;
        }
        int lengthBytes = content[1] < 0 ? content[1] & 0x7f : 0;
        int start = 2 + lengthBytes;
        if (start >= content.length) {
            return false;
        }
        int length =
                lengthBytes == 0
                        ? content[1]
                        : new BigInteger(1, content, 2, lengthBytes).intValue();
        return length == content.length - start
                && (content[start] == DER_INTEGER || content[start] == DER_SEQUENCE);
    }

    /**
     * The name under which the former content must be kept; empty if it may be discarded.
     *
     * <p>On a new node, {@code node backup FILE} is one word away from {@code node restore FILE}.
     * So a node without guests keeps the first file that it replaces. The name is the same each
     * time, so that nightly backups leave only one such file.
     *
     * @param content the directory with the files of the manifest
     */
    public Optional<Path> keptName(Manifest manifest, Path content) throws IOException {
        if (manifest.tree().guests() > 0
                || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                || Files.size(file) == 0) {
            return Optional.empty();
        }
        Path kept = Path.of(file + ".before-" + installationId(content.resolve(Manifest.DATABASE)));
        return Optional.of(kept).filter(Files::notExists);
    }

    /** Differs for another machine, and for a new tree on the same machine. */
    private String installationId(Path database) throws IOException {
        Path machineId = root.resolve("etc/machine-id");
        String ids = Files.exists(machineId) ? Names.ofBytes(Files.readAllBytes(machineId)) : "";
        try (DatabaseReader reader = DatabaseReader.openEdited(database)) {
            Content clusterId =
                    reader.loadEdited(new ArrayList<>()).content(Location.of(ClusterIdFile.PATH));
            ids += clusterId == null ? "" : Names.ofBytes(clusterId.toBytes());
        }
        return HexFormat.of().formatHex(Sha256.of(Names.toBytes(ids)), 0, ID_BYTES);
    }
}
