package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.data.StrayFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "stray",
        description = {
            "Handle files written into the mount point while it was unmounted.",
            "The service, and 'jpmxcfs mount --move-stray', keep them in the data directory."
        },
        footer = "  jpmxcfs stray list")
public final class StrayCommand extends CommandGroup {
    private record Found(String found, String file, long bytes) {}

    private record Taken(String file, String outcome) {}

    private record Dropped(String found, int files) {}

    @Command(
            name = "list",
            description = "List the files that were found in the mount point, by time.",
            footer = "  jpmxcfs stray list")
    void list(@Mixin NodeDirOption dataDir, @Mixin JsonOption json) throws IOException {
        StrayFiles stray = new StrayFiles(dataDir.find());
        List<Found> found = new ArrayList<>();
        for (String name : stray.names()) {
            for (Path file : stray.files(name)) {
                Path place = stray.find(name).resolve(file);
                Object bytes = Files.getAttribute(place, "size", LinkOption.NOFOLLOW_LINKS);
                found.add(new Found(name, file.toString(), (Long) bytes));
            }
        }
        if (json.isWanted()) {
            found.forEach(file -> out().println(StatusJson.tree(file)));
        } else if (found.isEmpty()) {
            out().println("nothing was found");
        } else {
            Facts.printTable(found, out(), "found", "bytes", "file");
        }
    }

    @Command(
            name = "take",
            description = {
                "Copy the files that were found at TIME into the mounted tree.",
                "Existing files with another content are kept unless --overwrite is given."
            },
            footer = "  jpmxcfs stray take 2026-11-22T150405Z")
    void take(
            @Mixin FindOption find,
            @Option(names = "--overwrite", description = "Replace files that differ.")
                    boolean isOverwriting,
            @Mixin JsonOption json)
            throws IOException {
        SharedFiles tree = find.dataDir.targetFor(TreePath.of("/")).files();
        int left = 0;
        int special = 0; // among those
        for (Path file : find.files()) {
            Path from = find.directory().resolve(file);
            boolean isPlain = Files.isRegularFile(from, LinkOption.NOFOLLOW_LINKS);
            String done = isPlain ? take(tree, from, file, isOverwriting) : "left";
            special += isPlain ? 0 : 1;
            left += done.startsWith("left") ? 1 : 0;
            json.text().printf("%-9s %s%n", done, "/" + file);
            json.print(new Taken(file.toString(), done));
        }
        if (left > special) {
            throw new UserException(
                    "%s skipped: the tree has different content at the same path; compare the versions, or replace those in the tree with --overwrite"
                            .formatted(Plural.of(left - special, "file")));
        }
        if (special > 0) {
            throw new UserException(
                    "%s skipped: the tree holds only plain files; 'jpmxcfs stray drop %s' deletes the copies"
                            .formatted(Plural.of(special, "file"), find.name));
        }
        json.text()
                .printf(
                        "all files are in the tree; 'jpmxcfs stray drop %s' deletes the copies%n",
                        find.name);
    }

    private static String take(SharedFiles tree, Path from, Path file, boolean isOverwriting)
            throws IOException {
        byte[] content = Files.readAllBytes(from);
        try {
            Optional<byte[]> there = tree.read(DiskNames.ofPath(file));
            if (there.isPresent() && Arrays.equals(there.get(), content)) {
                return "same";
            }
            if (there.isPresent() && !isOverwriting) {
                return "left";
            }
            for (int i = 1; i < file.getNameCount(); i++) {
                tree.makeDirectory(DiskNames.ofPath(file.subpath(0, i)));
            }
            tree.replace(DiskNames.ofPath(file), content);
            return there.isPresent() ? "replaced" : "put";
        } catch (IOException refused) {
            throw new UserException(
                    "/" + file + ": not copied into the tree: " + FailureText.of(refused), refused);
        }
    }

    @Command(
            name = "drop",
            description = "Delete the files that were found at TIME.",
            footer = "  jpmxcfs stray drop 2026-11-22T150405Z")
    void drop(@Mixin FindOption find, @Mixin YesOption yes, @Mixin JsonOption json)
            throws IOException {
        int count = find.files().size();
        yes.ask("This cannot be undone. Delete %s?".formatted(Plural.of(count, "file")));
        find.strayFiles().drop(find.name);
        json.text().printf("%s: dropped, %s%n", find.name, Plural.of(count, "file"));
        json.print(new Dropped(find.name, count));
    }

    private static final class FindOption {
        @Mixin private NodeDirOption dataDir;

        @Parameters(paramLabel = "TIME", description = "Timestamp from 'jpmxcfs stray list'.")
        private String name;

        StrayFiles strayFiles() throws UserException {
            return new StrayFiles(dataDir.find());
        }

        Path directory() throws IOException {
            try {
                return strayFiles().find(name);
            } catch (NoSuchFileException none) {
                throw new UserException(
                        name + ": no such set of stray files; 'jpmxcfs stray list' shows all sets",
                        none);
            }
        }

        List<Path> files() throws IOException {
            directory();
            return strayFiles().files(name);
        }
    }
}
