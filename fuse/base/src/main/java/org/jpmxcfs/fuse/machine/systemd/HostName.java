package org.jpmxcfs.fuse.machine.systemd;

import java.io.IOException;
import java.util.List;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.UserException;

/** The name of the running machine. */
public final class HostName {
    private HostName() {}

    /** Changes it until the next boot, which reads {@code /etc/hostname}. */
    public static void set(String name) throws IOException {
        // Not by /proc/sys, which is read-only in containers.
        ProgramRun run = ProgramRun.of(List.of("hostname", name));
        if (run.status() != 0) {
            throw new UserException(
                    "the host name cannot be changed (%s): reboot this machine"
                            .formatted(run.text()));
        }
    }
}
