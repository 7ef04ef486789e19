package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The guests that run on a machine, with or without a configuration in the tree. */
public final class RunningGuests {
    private static final Pattern PID_FILE = Pattern.compile("([0-9]{1,9})\\.pid");
    private static final Pattern CONTAINER =
            Pattern.compile("@/var/lib/lxc/([0-9]{1,9})/command$", Pattern.MULTILINE);

    private RunningGuests() {}

    public static SortedSet<Long> on(Path root) throws IOException {
        SortedSet<Long> ids = new TreeSet<>();
        Path machines = root.resolve("run/qemu-server");
        if (Files.isDirectory(machines)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(machines)) {
                for (Path file : files) {
                    Matcher name = PID_FILE.matcher(file.getFileName().toString());
                    if (name.matches() && isAlive(file)) {
                        ids.add(Long.parseLong(name.group(1)));
                    }
                }
            }
        }
        Path sockets = root.resolve("proc/net/unix");
        if (Files.exists(sockets)) {
            CONTAINER
                    .matcher(Files.readString(sockets, StandardCharsets.ISO_8859_1))
                    .results()
                    .forEach(container -> ids.add(Long.parseLong(container.group(1))));
        }
        return ids;
    }

    private static boolean isAlive(Path pidFile) throws IOException {
        String pid = Files.readString(pidFile).strip();
        return pid.matches("[0-9]{1,18}") && ProcessHandle.of(Long.parseLong(pid)).isPresent();
    }
}
