package org.jpmxcfs.fuse.machine.systemd;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import org.jpmxcfs.log.util.UserException;

/** Names of machines. */
public final class HostName {
    private HostName() {}

    /** Names this machine until the next boot, which reads {@code /etc/hostname}. */
    public static void set(String name) throws IOException {
        // Not by /proc/sys, which is read-only in containers.
        ProgramRun run = ProgramRun.of(List.of("hostname", name));
        if (run.status() != 0) {
            throw new UserException(
                    "the host name cannot be changed (%s): reboot this machine"
                            .formatted(run.text()));
        }
    }

    /** The addresses of a host in the system's order; Java would put those of IPv4 first. */
    public static List<String> addresses(String host) throws IOException {
        // Not by ProgramRun, whose temporary file fails on a full disk.
        Process getent =
                new ProcessBuilder("getent", "ahosts", host)
                        .redirectError(Redirect.DISCARD)
                        .start();
        try (BufferedReader output = getent.inputReader()) {
            return output.lines().map(line -> line.split(" ", 2)[0]).distinct().toList();
        }
    }
}
