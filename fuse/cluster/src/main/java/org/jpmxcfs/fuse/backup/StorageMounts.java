package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.machine.MountPoints.ExpectedMount;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Content;

/** The file systems that Proxmox's storages are on, which fstab(5) need not name. */
public final class StorageMounts {
    private static final Set<String> SHARES = Set.of("nfs", "cifs", "cephfs", "glusterfs");
    private static final Set<String> YES = Set.of("1", "on", "yes", "true");
    private static final Set<String> NO = Set.of("0", "off", "no", "false");

    private StorageMounts() {}

    /** The file systems that a node's storages need, by a database that is not in use. */
    public static List<ExpectedMount> in(Path database, String node) throws IOException {
        try (DatabaseReader reader = DatabaseReader.openEdited(database)) {
            Content content =
                    reader.loadEdited(new ArrayList<>()).content(Location.of("storage.cfg"));
            return of(
                    SectionFile.of(
                            "storage.cfg", Optional.ofNullable(content).map(Content::toBytes)),
                    node);
        }
    }

    private static List<ExpectedMount> of(SectionFile storages, String node) {
        List<ExpectedMount> mounts = new ArrayList<>();
        for (Section storage : storages.sections()) {
            if (!storage.allows("nodes", node)) {
                continue;
            }
            Path directory = path(storage.property("path").orElse("/mnt/pve/" + storage.id()));
            if (SHARES.contains(storage.type())) {
                String name = Names.toText(storage.id());
                // The command mounts what is missing.
                mounts.add(
                        new ExpectedMount(
                                directory,
                                directory,
                                "pvesm status --storage " + ShellWord.of(name)));
                continue;
            }
            Optional<Path> point = mountPoint(storage, directory);
            if (point.isPresent()) {
                // systemd finds the unit by the path.
                String command = "systemctl start " + ShellWord.of(point.get());
                mounts.add(new ExpectedMount(directory, point.get(), command));
                mounts.add(new ExpectedMount(point.get(), point.get(), command));
            }
        }
        return mounts;
    }

    /**
     * Where something else than Proxmox mounts the file system of a storage. The property {@code
     * is_mountpoint} says yes for the storage's own directory, or names another one.
     */
    private static Optional<Path> mountPoint(Section storage, Path directory) {
        String value = storage.property("is_mountpoint").orElse("no");
        String word = value.toLowerCase(Locale.ROOT);
        if (NO.contains(word)) {
            return Optional.empty();
        }
        return Optional.of(YES.contains(word) ? directory : path(value));
    }

    private static Path path(String property) {
        return Path.of("/").resolve(DiskNames.toPath(property)).normalize();
    }
}
