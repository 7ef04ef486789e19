package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/**
 * Files that the installed version of Proxmox's tools caches and this program does not know. The
 * tools read a file at each use if {@code .version} has no number for it. A new version may add
 * some, and names them in a list of its module {@code PVE::Cluster}.
 */
public final class ObservedFiles {
    private static final Path MODULE = Path.of("/usr/share/perl5/PVE/Cluster.pm");
    private static final Pattern LIST = Pattern.compile("(?s)\\$observed\\s*=\\s*\\{(.*?)\\}");
    private static final String COMPONENT = "\\.?[A-Za-z0-9_-][A-Za-z0-9._-]*";
    private static final Pattern NAME =
            Pattern.compile("['\"](" + COMPONENT + "(?:/" + COMPONENT + ")*)['\"]\\s*=>");
    private static final int COUNT_MAX = 256;

    private ObservedFiles() {}

    /** Their paths in the tree; none if the module is missing or has another form. */
    public static List<String> unknown() {
        return unknown(MODULE);
    }

    static List<String> unknown(Path module) {
        try {
            Matcher list = LIST.matcher(Files.readString(module, StandardCharsets.ISO_8859_1));
            return list.find()
                    ? NAME.matcher(list.group(1))
                            .results()
                            .map(name -> name.group(1))
                            .filter(name -> !WatchedFiles.paths().contains(name))
                            .distinct()
                            .limit(COUNT_MAX)
                            .toList()
                    : List.of();
        } catch (IOException missing) {
            return List.of();
        }
    }
}
