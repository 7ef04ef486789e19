package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The archives of one machine in a directory. Others may keep theirs there, too, even under the
 * same node name, as Proxmox's installer offers everybody the same one.
 *
 * @param machine id that other machines with the same node name do not have
 */
public record ArchiveRotation(Path directory, String node, String machine) {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final String ANY_STAMP = "-\\d{8}T\\d{6}Z";
    private static final String END = "\\.tar\\.gz(\\.cms)?";

    public Path next(Instant now, boolean isEncrypted) {
        String end = isEncrypted ? ".tar.gz.cms" : ".tar.gz";
        return directory.resolve(node + "-" + STAMP.format(now) + "-" + machine + end);
    }

    /**
     * Deletes all but the newest archives, and returns them. Those dated after the one that was
     * just made were made with a wrong clock, and count as older.
     */
    public List<Path> keep(int count, Path made) throws IOException {
        Comparator<Path> isLater = Comparator.comparing(file -> file.compareTo(made) > 0);
        List<Path> old = own().stream().sorted(isLater).skip(count).toList();
        for (Path file : old) {
            Files.delete(file);
        }
        return old;
    }

    /**
     * Whether another machine uses the same node name: one of its archives is newer than the oldest
     * of this machine. The name of an older archive says no machine.
     */
    public boolean isShared() throws IOException {
        List<Path> own = own();
        Path oldest = own.get(own.size() - 1);
        return newestFirst("(-[0-9a-f]+)?").stream()
                .takeWhile(file -> !file.equals(oldest))
                .anyMatch(file -> !own.contains(file));
    }

    private List<Path> own() throws IOException {
        return newestFirst("-" + machine);
    }

    private List<Path> newestFirst(String machines) throws IOException {
        Pattern name = Pattern.compile(Pattern.quote(node) + ANY_STAMP + machines + END);
        try (Stream<Path> files = Files.list(directory)) {
            // The names sort by time.
            return files.filter(file -> name.matcher(file.getFileName().toString()).matches())
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
