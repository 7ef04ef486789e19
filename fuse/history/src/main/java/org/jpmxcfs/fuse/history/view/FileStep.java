package org.jpmxcfs.fuse.history.view;

import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Credentials;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.materializer.history.HaQueue;

/**
 * What one entry did to one path.
 *
 * @param source the path that it was renamed from
 * @param isUnchanged whether its content is known to be the same: only its time was set, or it was
 *     saved as it was
 */
record FileStep(
        String path,
        Version before,
        Version after,
        Optional<String> source,
        boolean isUnchanged,
        int sizeBefore) {
    /**
     * A path at one moment.
     *
     * @param file empty if it has no objects, or cannot be read
     * @param objects those of that file. An {@link EntryFile} is one object of the kind {@code
     *     FILE}, with a setting for each entry. A credential is an object without such a file.
     * @param sorted the {@linkplain EntryFile#sorted sorted} content of such a file
     */
    record Version(
            PathState state,
            Optional<ObjectFile> file,
            Optional<Map<ObjectKey, ConfigObject>> objects,
            Optional<String> sorted) {
        static Version unread(PathState state) {
            return new Version(state, Optional.empty(), Optional.empty(), Optional.empty());
        }

        static Version read(String path, PathState state, Optional<byte[]> content) {
            Optional<ObjectKey> credential = credentialAt(path);
            if (credential.isPresent()) {
                Map<ObjectKey, ConfigObject> objects =
                        Credentials.objectsIn(credential.get(), content.orElse(new byte[0]));
                return new Version(state, Optional.empty(), Optional.of(objects), Optional.empty());
            }
            Optional<EntryFile> form = EntryFile.at(path);
            if (form.isEmpty()) {
                Optional<ObjectFile> file = ObjectFile.read(path, content);
                return new Version(state, file, file.map(ObjectFile::objects), Optional.empty());
            }
            ObjectKey key = new ObjectKey(ObjectKind.FILE, path);
            Optional<Map<String, String>> entries =
                    content.isEmpty() ? Optional.of(Map.of()) : form.get().entries(content.get());
            return new Version(
                    state,
                    Optional.empty(),
                    entries.map(all -> Map.of(key, new ConfigObject(key, all))),
                    content.map(form.get()::sorted));
        }
    }

    /** The step that adds these lines to the queue of HA. */
    static FileStep ofRequests(PathState before, byte[] lines) {
        return new FileStep(
                HaQueue.PATH,
                Version.read(HaQueue.PATH, before, Optional.empty()),
                Version.read(HaQueue.PATH, PathState.FILE, Optional.of(lines)),
                Optional.empty(),
                false,
                0);
    }

    boolean isOfRequests() {
        return path.equals(HaQueue.PATH);
    }

    FileStep withVersions(Version earlier, Version later) {
        return new FileStep(path, earlier, later, source, false, sizeBefore);
    }

    /** Whether the view reads the content of a file. */
    static boolean isRead(String path) {
        return ObjectFile.mayHaveObjects(path)
                || EntryFile.at(path).isPresent()
                || credentialAt(path).isPresent();
    }

    /** A temporary file or an editor's copy beside a credential is none. */
    private static Optional<ObjectKey> credentialAt(String path) {
        return Credentials.keyOf(path).filter(_ -> ChangeFilter.isInView(path));
    }

    /** Whether the view reads such a file, and cannot read one of these versions. */
    boolean isOpaque() {
        return isRead(path) && (before.objects().isEmpty() || after.objects().isEmpty());
    }

    /** Whether something changed that is no setting. */
    boolean hasOtherLines() {
        if (EntryFile.at(path).isPresent() && !before.state().exists() && !isOpaque()) {
            return false; // Proxmox creates such files without entries
        }
        if (!isOpaque() && before.sorted().isPresent() && before.sorted().equals(after.sorted())) {
            return !before.objects().equals(after.objects()); // the last of two entries counts
        }
        // In an unknown file, order and spelling may count too.
        if (before.file().isEmpty() || after.file().isEmpty() || !ObjectFile.hasObjects(path)) {
            return !isUnchanged;
        }
        return !before.file().get().otherLines().equals(after.file().get().otherLines());
    }
}
