package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The mounts that this process sees. The kernel's table also lists mounts that are hidden by
 * others, so a lookup follows the path from the root.
 */
final class MountTable {
    /**
     * A line of the table.
     *
     * @param parent id of the mount that contains the mount point
     * @param point escaped
     */
    record Mounted(
            String id, String parent, String point, String type, String source, String options) {
        private static final int ID = 0;
        private static final int PARENT = 1;
        private static final int POINT = 4;
        private static final Pattern USER_OPTION = Pattern.compile("\\buser_id=(\\d+)");

        static Mounted of(String line) {
            String[] fields = line.split(" ");
            int separator = List.of(fields).indexOf("-"); // optional fields come before it
            return new Mounted(
                    fields[ID],
                    fields[PARENT],
                    fields[POINT],
                    fields[separator + 1],
                    fields[separator + 2],
                    fields[separator + 3]);
        }

        boolean isFuse() {
            return type.startsWith("fuse");
        }

        /** The id of the user who has made this FUSE mount. */
        int uid() {
            Matcher option = USER_OPTION.matcher(options);
            return option.find() ? Integer.parseUnsignedInt(option.group(1)) : 0;
        }

        /** Whether it is a mount of this program or of pmxcfs, which look the same. */
        boolean isOurs() {
            return type.equals("fuse.jpmxcfs") || type.equals("fuse") && source.equals("/dev/fuse");
        }
    }

    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");

    private final List<Mounted> mounts;
    private final Set<String> ids;

    static MountTable load() throws IOException {
        return new MountTable(Files.readAllLines(MOUNTS, StandardCharsets.ISO_8859_1));
    }

    /** Reads the present table; an empty one without /proc. */
    static MountTable read() {
        try {
            return load();
        } catch (IOException e) {
            return new MountTable(List.of());
        }
    }

    /** Parses the lines of {@code /proc/self/mountinfo}, see proc(5). */
    MountTable(List<String> lines) {
        mounts = lines.stream().map(Mounted::of).toList();
        ids = mounts.stream().map(Mounted::id).collect(Collectors.toSet());
    }

    /** The mount that is visible exactly here. */
    Optional<Mounted> at(Path mountPoint) {
        String path = escaped(mountPoint);
        Mounted holding = topmost(null, "/");
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            holding = topmost(holding, path.substring(0, end));
        }
        Mounted found = topmost(holding, path);
        return Optional.ofNullable(found).filter(m -> m.point().equals(path));
    }

    /**
     * The mount points of root's daemons, pmxcfs among them, and of a user's own, hidden ones
     * included. The mounts of other users never count, whatever their options are.
     */
    List<Path> ours(DaemonUser user) {
        return mounts.stream()
                .filter(Mounted::isOurs)
                .filter(mount ->
                        mount.uid() == 0
                                ? mount.options().contains("allow_other")
                                : mount.uid() == user.uid())
                .map(mount -> unescaped(mount.point()))
                .toList();
    }

    /** The mount that is visible at a path of {@code holding}: the last one of a stack. */
    private Mounted topmost(Mounted holding, String path) {
        Mounted top = holding;
        Mounted next = on(top, path);
        while (next != null) {
            top = next;
            next = on(top, path);
        }
        return top;
    }

    private Mounted on(Mounted holding, String path) {
        return mounts.stream()
                .filter(m -> m.point().equals(path) && isOn(m, holding))
                .findFirst()
                .orElse(null);
    }

    /** The root of a process may be no mount of its own, or one whose parent it cannot see. */
    private boolean isOn(Mounted mounted, Mounted holding) {
        boolean isItsOwn = mounted.parent().equals(mounted.id());
        return holding == null
                ? isItsOwn || !ids.contains(mounted.parent())
                : !isItsOwn && mounted.parent().equals(holding.id());
    }

    /** The mount point in a line of fstab(5), apart from the root; empty if the line names none. */
    static Optional<Path> pointOf(String line) {
        String[] fields = line.strip().split("\\s+");
        return fields.length > 1 && !fields[0].startsWith("#") && fields[1].matches("/.+")
                ? Optional.of(unescaped(fields[1]).normalize())
                : Optional.empty();
    }

    private static Path unescaped(String point) {
        String path =
                point.replace("\\040", " ")
                        .replace("\\011", "\t")
                        .replace("\\012", "\n")
                        .replace("\\134", "\\");
        return Path.of(
                new String(path.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
    }

    /** Space, tab, line feed and backslash are octal escapes, as in fstab(5). */
    private static String escaped(Path path) {
        byte[] bytes =
                path.toAbsolutePath().normalize().toString().getBytes(StandardCharsets.UTF_8);
        return new String(bytes, StandardCharsets.ISO_8859_1)
                .replace("\\", "\\134")
                .replace("\n", "\\012")
                .replace("\t", "\\011")
                .replace(" ", "\\040");
    }
}
