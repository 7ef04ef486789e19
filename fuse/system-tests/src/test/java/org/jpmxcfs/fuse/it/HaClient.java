package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Until;

/**
 * What Proxmox's HA does on a booted system, until {@code /run/enough} exists there; see
 * ha-client.pl. It resets a node that does not renew its lock.
 *
 * @param said where it writes what it found
 */
record HaClient(Process process, Path said) {
    private static final long WATCHDOG_MILLIS = 60_000;

    /** Returns when it has renewed its lock for the first time, or has failed. */
    static HaClient start(BootedSystem system, Path said) throws IOException {
        Process process = system.start(said, "perl", "/shared/ha-client.pl");
        String state = "test -e /etc/pve/nodes/$(hostname)/lrm_status";
        Until.holds(
                "HA has renewed its lock",
                () -> !process.isAlive() || system.run("sh", "-c", state).status() == 0);
        return new HaClient(process, said);
    }

    /** Returns the longest time between two renewals, in milliseconds, once it has ended. */
    long requireRenewed() throws IOException, InterruptedException {
        int status = process.waitFor();
        String result = Files.readString(said).strip();
        assertEquals(0, status, result);
        long silence = Long.parseLong(result.split(" ")[1]);
        assertTrue(silence < WATCHDOG_MILLIS, result);
        return silence;
    }
}
