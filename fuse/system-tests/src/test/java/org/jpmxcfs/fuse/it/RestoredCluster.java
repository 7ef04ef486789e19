package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/**
 * Base of the tests that destroy machines of a cluster, and restore them from their archives on new
 * ones by one command. Systemd has booted them all.
 */
@Timeout(3_600)
abstract class RestoredCluster {
    static final int NODES = 3;
    static final String START = "systemctl enable --now jpmxcfs";

    private static final String GUEST = "/etc/pve/nodes/%s/qemu-server/10%d.conf";

    /** Adds lines to a file, and prints each one that was acknowledged. */
    private static final String WRITE_ON =
            """
            exec {still}<> <(:)
            for ((i = 1; ; i++)); do
                [ -e /run/enough ] && exit
                echo $i >>/etc/pve/written && echo $i
                read -t 0.02 -u $still
            done 2>/run/refused
            """;

    @AutoClose BootedNodes machines;

    @BeforeEach
    void prepare() throws IOException {
        machines = BootedNodes.of(getClass(), NODES);
    }

    /** Destroys node3, lets the others go on, and returns the machine on which it is restored. */
    BootedSystem replaceThirdNode(List<BootedSystem> nodes, String archive) throws IOException {
        nodes.get(2).close();
        nodes.get(0).sh("echo 'memory: 9' >/etc/pve/qemu-server/109.conf");
        BootedSystem fresh = machines.boot(3, "new");
        CommandRun restored = fresh.restore(archive);
        assertTrue(restored.out().contains("node3 serves /etc/pve again"), restored::toString);
        return fresh;
    }

    /** That it has what the cluster has, and the others have what it writes. */
    void requireMember(BootedSystem fresh, List<BootedSystem> others) {
        for (int i = 1; i <= NODES; i++) {
            assertEquals("memory: " + i + "\n", fresh.sh("cat " + guest(i)));
        }
        assertEquals("memory: 9\n", fresh.sh("cat /etc/pve/nodes/node1/qemu-server/109.conf"));
        fresh.sh("echo back >/etc/pve/from-node3");
        for (BootedSystem other : others) {
            Until.holds(
                    "the others have it",
                    () -> other.run("cat", "/etc/pve/from-node3").out().equals("back\n"));
        }
    }

    /** That node3 can leave with its guest while a client writes, and the others forget it. */
    void requireSeparation(BootedSystem leaving, List<BootedSystem> others) throws Exception {
        // given
        BootedSystem other = others.get(0);
        Path acknowledged = machines.beside("acknowledged");
        Process client = other.start(acknowledged, "bash", "-c", WRITE_ON);
        Until.holds("it writes", () -> Files.size(acknowledged) > 0);

        // when
        leaving.sh("jpmxcfs node separate --yes");
        other.sh("jpmxcfs node remove node3 --yes");
        other.sh("touch /run/enough");

        // then
        assertEquals(0, client.waitFor());
        List<String> written = Files.readAllLines(acknowledged);
        for (BootedSystem node : others) {
            Until.holds(
                    "it has all changes that were acknowledged",
                    () -> {
                        List<String> there =
                                node.run("cat", "/etc/pve/written").out().lines().toList();
                        return there.containsAll(written);
                    });
            assertEquals("node1\nnode2\n", node.sh("ls /etc/pve/nodes"));
            assertEquals("0\n", node.sh("grep -c node3 /etc/pve/corosync.conf || true"));
        }
        assertEquals("node3\n", leaving.sh("ls /etc/pve/nodes"));
        assertEquals("memory: 3\n", leaving.sh("cat /etc/pve/qemu-server/103.conf"));
        leaving.sh("touch /etc/pve/alone");
        assertTrue(leaving.run("systemctl", "is-active", "corosync").status() != 0);
        assertTrue(Files.notExists(leaving.file("/etc/corosync/corosync.conf")));
    }

    static void putGuests(List<BootedSystem> nodes) {
        for (int i = 1; i <= NODES; i++) {
            putFile(nodes.get(i - 1), guest(i), "memory: " + i);
        }
    }

    static void putFile(BootedSystem node, String file, String line) {
        Until.holds(
                "the change is accepted",
                () -> {
                    String put = "mkdir -p ${1%/*} && echo '" + line + "' >$1";
                    return node.run("bash", "-c", put, "put", file).status() == 0;
                });
    }

    static String guest(int number) {
        return GUEST.formatted("node" + number, number);
    }
}
