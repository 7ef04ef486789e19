package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.history.git.baseline.DirectoryMerge;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The directory with the intended configuration, and the part of the tree that it is about. */
public final class BaselineOptions {
    @Parameters(
            paramLabel = "DIR",
            description = "Directory with files as in the mount, such as a git checkout.")
    private Path directory;

    @Option(
            names = "--only",
            paramLabel = "PATH",
            split = ",",
            description =
                    "Only these files and directories (default: all). Guests'"
                            + " configurations, and unknown files that Proxmox writes, count only if"
                            + " you name them here. Keys, locks and runtime state never do.")
    private List<String> only = List.of();

    @Mixin private TreeMountOption mount;

    /** Compares the directory with the tree. */
    public DirectoryMerge compare(LiveMount live, boolean isOverwriting, Consumer<String> notes)
            throws IOException {
        List<String> named = new ArrayList<>();
        for (String path : only) {
            named.add(TreePath.of(path).name());
        }
        StateFiles states =
                new StateFiles(query -> {
                    try (OpenPast past = OpenPast.of(live.data())) {
                        return query.of(past);
                    }
                });
        return new DirectoryMerge(directory, named, live.files(), states, isOverwriting, notes);
    }

    public LiveMount mount() throws UserException {
        return mount.find();
    }
}
