package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.Test;

/** Which node a command chooses while the machine's own is stopped, and another is mounted. */
class DefaultNodeIT {
    @Test
    void shouldVerifyTheJournalThatARepairWouldChoose() throws IOException {
        Path directory = Workplace.fresh(DefaultNodeIT.class);
        try (Machines machines = new Machines(directory, directory.resolve("no-preparation"))) {
            // given
            type(machines, "jpmxcfs mount && jpmxcfs umount");
            type(
                    machines,
                    "mkdir other && jpmxcfs mount --local --data-dir=/root/data /root/other");

            // when
            String outside = type(machines, "jpmxcfs journal verify");
            String inside = type(machines, "cd other && jpmxcfs journal verify");

            // then
            assertEquals("/var/lib/pve-cluster/journal: intact\n", outside);
            assertEquals("/root/data/journal: intact\n", inside);
        }
    }

    private static String type(Machines machines, String command) throws IOException {
        return machines.type("node1", command).requireSuccess().out();
    }
}
