package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;

/**
 * Clients that write, read, lock, replace and keep files open while the service of a booted system
 * is restarted, upgraded and killed. Each of them checks what it reads; see handover-client.pl.
 * Beside them, ha-client.pl does what Proxmox's HA does, which resets a node whose files do not
 * answer.
 */
final class HandoverClients {
    private static final int CLIENTS = 8;
    private static final List<String> PROGRAMS = List.of("handover-client.pl", "ha-client.pl");

    /** Allows many starts, and lets them not compete with other tests on this machine. */
    static final String STARTS =
            "mkdir -p /run/systemd/system/jpmxcfs.service.d;"
                    + " printf '[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nNice=-20\\n'"
                    + " >/run/systemd/system/jpmxcfs.service.d/starts.conf;"
                    + " systemctl daemon-reload; ";

    /** Kills the daemon at a random moment within the first second in which it serves. */
    static final String KILL =
            "sleep 0.$((RANDOM % 10))$((RANDOM % 10));"
                    + " was=$(systemctl show -P MainPID jpmxcfs); systemctl kill --kill-whom=main -s KILL jpmxcfs;"
                    + " until now=$(systemctl show -P MainPID jpmxcfs);"
                    + " [ $now != 0 ] && [ $now != $was ] && systemctl -q is-active jpmxcfs; do sleep 0.2; done";

    private final BootedSystem system;
    private final Path place;
    private final List<Process> clients = new ArrayList<>();
    private final HaClient ha;

    /**
     * Starts them, and returns when all are at work.
     *
     * @param place where they write what they found
     */
    HandoverClients(BootedSystem system, Path place) throws IOException {
        this.system = system;
        this.place = place;
        system.sh("mkdir -p /etc/pve/priv/lock; echo 0 >/etc/pve/counter");
        for (int i = 0; i < CLIENTS; i++) {
            String[] command = {"perl", "/shared/handover-client.pl", "" + i, "" + CLIENTS};
            clients.add(system.start(place.resolve("client" + i), command));
        }
        ha = HaClient.start(system, place.resolve("ha"));
        String begun = "ls /etc/pve/client*/counted | wc -l";
        Until.holds(
                "all have opened their files",
                () ->
                        !clients.stream().allMatch(Process::isAlive)
                                || system.sh(begun).equals(CLIENTS + "\n"));
    }

    /** Lets them pause longer, for a cluster that they would keep busy through long steps. */
    void slowDown() {
        system.sh("touch /run/slowly");
    }

    /** Puts their programs into a directory that the system sees as {@code /shared}. */
    static void share(Path shared) throws IOException {
        for (String program : PROGRAMS) {
            Files.copy(
                    HandoverClients.class.getResourceAsStream("/" + program),
                    shared.resolve(program));
        }
    }

    /** Ends them, after so many handovers that none of them may have noticed. */
    void requireServed(int handovers) throws IOException, InterruptedException {
        system.sh("touch /run/enough");
        long locks = 0;
        long longest = 0;
        for (int i = 0; i < CLIENTS; i++) {
            int status = clients.get(i).waitFor();
            String said = Files.readString(place.resolve("client" + i)).strip();
            assertEquals(0, status, said);
            String[] counts = said.split(" ");
            locks += Long.parseLong(counts[1]);
            longest = Math.max(longest, Long.parseLong(counts[2]));
        }
        assertEquals(locks + "", system.sh("cat /etc/pve/counter").strip());
        String log = system.sh("journalctl -u jpmxcfs -o cat -q");
        int taken = log.split("mounted as before", -1).length - 1;
        assertEquals(handovers, taken, log);
        assertTrue(locks > 0);
        System.out.println(
                "BENCH longest wait of a client: %d ms; between two renewals of HA's lock: %d ms"
                        .formatted(longest, ha.requireRenewed()));
    }
}
