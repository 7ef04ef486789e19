package org.jpmxcfs.fuse.proxmox.check;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;

/**
 * The faults in files that change. Only a changed file is parsed again, and the rules between files
 * run again only if it says something else than before. Keys, passwords and locks are never read.
 * Not thread-safe.
 */
public final class IncrementalCheck {
    private final String node;
    private final ConfigFiles files;
    private List<ConfigFault> faults = List.of();
    private boolean isStale;

    /** A check without files, on the node with this name. */
    public IncrementalCheck(String node) {
        this(node, new ConfigFiles(GuestFacts::of));
    }

    IncrementalCheck(String node, ConfigFiles none) {
        this.node = Names.ofText(node);
        this.files = none;
    }

    /** A copy, which can be updated independently. */
    IncrementalCheck(IncrementalCheck original) {
        node = original.node;
        faults = original.faults();
        files = original.files.copy();
    }

    /** A check with all files of a tree. */
    public static IncrementalCheck of(SharedFiles tree, String node) throws IOException {
        IncrementalCheck check = new IncrementalCheck(node);
        for (String path : filesBelow(tree, "")) {
            check.update(
                    path, ConfigFiles.isRead(path) ? tree.read(path) : Optional.of(new byte[0]));
        }
        return check;
    }

    /** The paths of the files in a directory and below it, without the secret ones. */
    static List<String> filesBelow(SharedFiles tree, String directory) throws IOException {
        List<String> paths = new ArrayList<>();
        for (String name : tree.list(directory)) {
            String path = directory.isEmpty() ? name : directory + '/' + name;
            switch (TreePaths.isSecret(path) ? SharedFiles.Kind.NOTHING : tree.kind(path)) {
                case FILE -> paths.add(path);
                case DIRECTORY -> paths.addAll(filesBelow(tree, path));
                case NOTHING -> {}
            }
        }
        return paths;
    }

    /** Sets the content of a file; empty if the file does not exist. */
    public void update(String path, Optional<byte[]> content) {
        isStale |= !TreePaths.isSecret(path) && files.update(path, content);
    }

    /** The faults in the present files. It is the same list as long as none can have changed. */
    public List<ConfigFault> faults() {
        if (isStale) {
            GuestContext context = GuestContext.of(files);
            faults =
                    Stream.of(
                                    files.dropped(),
                                    new ReferenceCheck(files).faults(),
                                    SettingsCheck.of(files),
                                    SubnetCheck.of(files),
                                    SdnAccessCheck.of(files),
                                    GuestCheck.of(files, context),
                                    HaCheck.of(files, context),
                                    ClusterCheck.of(files, context, node),
                                    TokenCheck.of(files, Instant.now()),
                                    BackupCheck.of(files, context))
                            .flatMap(List::stream)
                            .toList();
            isStale = false;
        }
        return faults;
    }

    ConfigFiles files() {
        return files;
    }
}
