package org.jpmxcfs.fuse.cli.commands.service;

import java.io.IOException;
import java.util.List;
import org.jpmxcfs.fuse.machine.ProgramRun;

/** How well {@code /etc/pve} is served, by either daemon, from worst to best. */
enum MountState {
    ABSENT,
    READ_ONLY,
    WRITABLE;

    private static final long ANSWER_SECONDS_MAX = 10;

    /** Asks in child processes, which can be abandoned if the daemon hangs. */
    static MountState read() {
        try {
            if (run("mountpoint", "--quiet", "/etc/pve").status() != 0) {
                return ABSENT;
            }
            // Proxmox's tools read the quorum from the mode of this link.
            ProgramRun mode = run("stat", "--format=%A", "/etc/pve/local");
            return mode.text().startsWith("lr-") ? READ_ONLY : WRITABLE;
        } catch (IOException hung) {
            return ABSENT;
        }
    }

    private static ProgramRun run(String... command) throws IOException {
        return ProgramRun.of(List.of(command), ANSWER_SECONDS_MAX);
    }
}
