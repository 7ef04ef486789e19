package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A process in a booted system that changes a file below /etc/pve all the time. */
final class BusyClient {
    private static final String SCRIPT =
            """
            failed=0 count=0
            until [ -e /run/enough ]; do
                echo $count >/etc/pve/changed && read -r line </etc/pve/changed &&
                    [ "$line" = $count ] || failed=$((failed + 1))
                count=$((count + 1))
                sleep 0.05
            done
            echo "$failed of $count"
            """;

    private final BootedSystem system;
    private final Path out;
    private final Process process;

    /**
     * Begins.
     *
     * @param out where its messages go
     */
    BusyClient(BootedSystem system, Path out) throws IOException {
        this.system = system;
        this.out = out;
        process = system.start(out, "bash", "-c", SCRIPT);
    }

    /** Ends it: no change may have failed. */
    void requireServed() throws IOException, InterruptedException {
        system.sh("touch /run/enough");
        assertEquals(0, process.waitFor());
        String failures = Files.readString(out).strip();
        assertTrue(failures.startsWith("0 of "), failures);
    }
}
