package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A machine that systemd has booted is destroyed, and restored from its archive on a new one by one
 * command, which then gets another name. {@code RestoredMemberTest} has the members of clusters.
 */
@Timeout(3_600)
@LongTest(Subject.SERVICE)
class NodeRestoreIT {
    private static final String GUEST = "/etc/pve/nodes/node1/qemu-server/101.conf";

    /** A service in place of Proxmox's HA, which notes whether the tree is there when it stops. */
    private static final String HA =
            """
            set -e
            cat >/etc/systemd/system/pve-ha-lrm.service <<'END'
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/sh -c 'echo up >>/root/ha'
            ExecStop=/bin/sh -c 'echo down $(mountpoint -q /etc/pve && echo mounted) >>/root/ha'
            [Install]
            WantedBy=multi-user.target
            END
            systemctl daemon-reload
            systemctl enable --now pve-ha-lrm
            """;

    @AutoClose private BootedNodes machines;

    @BeforeEach
    void prepare() throws IOException {
        machines = BootedNodes.of(NodeRestoreIT.class, 1);
    }

    @Test
    void shouldBringBackASingleNode() throws IOException {
        // given
        BootedSystem old = machines.boot(1, "node1");
        old.sh("echo secret >/etc/ssh/ssh_host_rsa_key; jpmxcfs service install --yes");
        old.sh("systemctl start jpmxcfs");
        old.sh("mkdir -p $(dirname " + GUEST + "); echo 'memory: 1' >" + GUEST);
        machines.backUp(old, 1, "--passphrase-file=/shared/passphrase");
        old.close();

        // when
        BootedSystem fresh = machines.boot(1, "new");
        CommandRun restored = fresh.restore("node1.cms");

        // then
        assertTrue(restored.out().contains("node1 serves /etc/pve again"), restored::toString);
        assertEquals("memory: 1\n", fresh.sh("cat /etc/pve/qemu-server/101.conf"));
        assertEquals("node1\n", fresh.sh("hostname"));
        assertEquals("secret\n", fresh.sh("cat /etc/ssh/ssh_host_rsa_key"));
        assertEquals("enabled\n", fresh.sh("systemctl is-enabled jpmxcfs"));

        // when it is run again, as after an interruption between the files and the host name
        fresh.sh("hostname new");
        fresh.sh(HA);
        fresh.restore("node1.cms");

        // then HA, which would reset the machine, was away as long as the tree
        assertEquals("up\ndown mounted\nup\n", fresh.sh("cat /root/ha"));
        assertEquals("node1\n", fresh.sh("hostname"));
        assertEquals("memory: 1\n", fresh.sh("cat /etc/pve/qemu-server/101.conf"));

        // when it is not to be started
        String remedy = fresh.restore("node1.cms", "--no-start").out();

        // then
        assertTrue(remedy.contains("'systemctl start jpmxcfs pve-ha-lrm'"), remedy);
        fresh.sh("systemctl start jpmxcfs pve-ha-lrm.service");

        // when it gets another name
        fresh.sh("jpmxcfs node rename node1 berlin --yes");

        // then
        assertEquals("berlin\n", fresh.sh("hostname; ls /etc/pve/nodes | grep -v berlin || true"));
        assertEquals("memory: 1\n", fresh.sh("cat /etc/pve/qemu-server/101.conf"));
        assertTrue(fresh.sh("getent hosts berlin").startsWith(machines.address(1)));

        // when the command was killed before it gave the machine its name and started the service
        fresh.sh("systemctl stop jpmxcfs; hostname node1");
        fresh.sh("jpmxcfs node rename node1 berlin --yes");

        // then
        assertEquals("berlin\n", fresh.sh("hostname"));
        assertEquals("memory: 1\n", fresh.sh("cat /etc/pve/qemu-server/101.conf"));

        // when the same happened to a separation
        fresh.sh("systemctl stop jpmxcfs; jpmxcfs node separate --yes");

        // then
        assertEquals("memory: 1\n", fresh.sh("cat /etc/pve/qemu-server/101.conf"));
    }
}
