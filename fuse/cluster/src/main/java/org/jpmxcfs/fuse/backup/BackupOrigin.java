package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * What an export or a backup was made of. {@link BackupTarget} compares origins.
 *
 * @param id a hash that differs for another tree, and for a backup also for another node or machine
 */
record BackupOrigin(String id, boolean hasGuests) {
    private static final int ID_BYTES = 8;
    private static final String WITH_GUESTS = " with guests";
    private static final Pattern LABEL = Pattern.compile("([0-9a-f]+)(" + WITH_GUESTS + ")?");

    /** The origin of an export; empty if nothing identifies its tree. */
    static Optional<BackupOrigin> ofExport(Path database) throws IOException {
        try (DatabaseReader reader = DatabaseReader.openEdited(database)) {
            Tree tree = reader.loadEdited(new ArrayList<>());
            boolean hasGuests = !tree.guests().list().isEmpty();
            return identity(tree).map(identity -> new BackupOrigin(hash(identity), hasGuests));
        }
    }

    /** The origin of a backup; empty if an earlier version has made it. */
    static Optional<BackupOrigin> of(Manifest manifest) {
        return Optional.ofNullable(manifest.origin())
                .map(id -> new BackupOrigin(id, manifest.tree().guests() > 0));
    }

    /** The value of {@link Manifest#origin}. */
    static String idOfNode(Tree tree, String node, String machineId) {
        return hash(identity(tree).orElse(""), node, machineId);
    }

    private static Optional<String> identity(Tree tree) {
        for (String path : ClusterIdFile.IDENTIFYING) {
            Content content = tree.content(Location.of(path));
            String text = content == null ? "" : Names.ofBytes(content.toBytes());
            if (!text.isBlank()) {
                return Optional.of(text);
            }
        }
        return Optional.empty();
    }

    static String hash(String... parts) {
        byte[] hash = Sha256.of(Names.toBytes(String.join("\0", parts)));
        return HexFormat.of().formatHex(hash, 0, ID_BYTES);
    }

    /** The form that an encrypted backup shows without its key. */
    String toLabel() {
        return hasGuests ? id + WITH_GUESTS : id;
    }

    /** Parses the result of {@link #toLabel}; empty for any other text. */
    static Optional<BackupOrigin> ofLabel(String label) {
        Matcher parts = LABEL.matcher(label);
        return parts.matches()
                ? Optional.of(new BackupOrigin(parts.group(1), parts.group(2) != null))
                : Optional.empty();
    }

    /** Whether a file of this origin is a newer version of another. Lost guests are a mistake. */
    boolean supersedes(BackupOrigin former) {
        return id.equals(former.id) && (hasGuests || !former.hasGuests);
    }
}
