package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Types the manual's switch from pmxcfs and back, and Proxmox's separation of a node, on a system
 * that systemd has booted, with the units of Proxmox as far as they start each other. A script
 * stands for pmxcfs: it only shows who has {@code /etc/pve}.
 */
@Timeout(3_600)
@LongTest(Subject.SERVICE)
class FromPmxcfsIT {
    private static final Path SERVICE_PAGE = Path.of("../../docs/service.md");
    private static final Path NODES_PAGE = Path.of("../../docs/nodes.md");

    /** A node of a cluster of one, which pmxcfs serves; its address is on a device of its own. */
    private static final String NODE =
            """
            set -e
            cat >/usr/bin/pmxcfs <<'END'
            #!/bin/sh
            mount -t tmpfs pmxcfs /etc/pve
            END
            chmod +x /usr/bin/pmxcfs
            cat >/usr/lib/systemd/system/pve-cluster.service <<'END'
            [Unit]
            Wants=corosync.service
            Before=corosync.service
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/usr/bin/pmxcfs
            ExecStop=umount /etc/pve
            [Install]
            WantedBy=multi-user.target
            END
            cat >/usr/lib/systemd/system/pvedaemon.service <<'END'
            [Unit]
            Wants=pve-cluster.service
            After=pve-cluster.service
            [Service]
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=true
            [Install]
            WantedBy=multi-user.target
            END
            for ha in pve-ha-lrm pve-ha-crm; do
                cp /usr/lib/systemd/system/pvedaemon.service /usr/lib/systemd/system/$ha.service
            done
            mkdir -p /etc/pve /etc/systemd/system/corosync.service.d
            cat >/etc/systemd/system/corosync.service.d/proxmox.conf <<'END'
            [Unit]
            ConditionPathExists=/etc/corosync/corosync.conf
            END
            rm /etc/corosync/corosync.conf
            systemctl disable corosync
            systemctl daemon-reload
            systemctl enable --now pvedaemon pve-cluster
            """;

    /** What {@code pvecm create} writes. */
    private static final String COROSYNC_CONF =
            """
            totem {
              version: 2
              cluster_name: home
              config_version: 1
              transport: udpu
            }
            nodelist {
              node {
                name: $(hostname)
                nodeid: 1
                quorum_votes: 1
                ring0_addr: 192.0.2.1
              }
            }
            quorum {
              provider: corosync_votequorum
            }
            logging {
              to_syslog: yes
            }
            """;

    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        Path root = Workplace.fresh(FromPmxcfsIT.class);
        Path shared = Files.createDirectory(root.resolve("shared"));
        Files.copy(
                BootedSystem.PACKAGE,
                shared.resolve("jpmxcfs_1.deb"),
                StandardCopyOption.COPY_ATTRIBUTES);
        system = BootedSystem.boot(shared, root.resolve("boot.log"));
        system.makeNoClassArchivesLater();
        type(NODE);
    }

    @Test
    void shouldRunTheBlocksOfTheManual() throws IOException {
        assertEquals("pmxcfs", source());

        type(block(SERVICE_PAGE, "Install the package"));
        assertEquals("pmxcfs", source());

        type(block(SERVICE_PAGE, "Switch a node"));
        type("echo kept >/etc/pve/probe");
        assertServedAfterAReboot();

        type("systemctl kill --signal=KILL jpmxcfs");
        type("systemctl start jpmxcfs");
        assertEquals("kept\n", type("cat /etc/pve/probe"));

        createCluster();
        type(block(NODES_PAGE, "Proxmox's own procedure"));
        assertEquals("kept\n", type("cat /etc/pve/probe"));
        assertTrue(system.run("systemctl", "is-active", "corosync").status() != 0);

        type(block(SERVICE_PAGE, "Go back to pmxcfs"));
        assertEquals("pmxcfs", source());
        system.reboot();
        assertEquals("pmxcfs", source());
    }

    private void assertServedAfterAReboot() throws IOException {
        system.reboot();
        assertEquals("/dev/fuse", source());
        assertEquals("kept\n", type("cat /etc/pve/probe"));
        assertEquals(type("systemctl show --value -p MainPID jpmxcfs"), type("pidof pmxcfs"));
    }

    /** As {@code pvecm create} does it: Corosync needs the file that the restart writes. */
    private void createCluster() {
        type(
                """
                ip link add ring type veth peer name other
                ip link set other up
                ip link set ring up
                ip addr add 192.0.2.1/24 dev ring
                """);
        type("cat >/etc/pve/corosync.conf.new <<END\n" + COROSYNC_CONF + "END");
        type("mv /etc/pve/corosync.conf.new /etc/pve/corosync.conf");
        type("systemctl restart corosync pve-cluster");
        Until.holds(
                "Corosync runs",
                () -> system.run("systemctl", "is-active", "corosync").status() == 0);
        Until.holds("quorum", () -> system.run("touch", "/etc/pve/probe").status() == 0);
    }

    /** The first word of the mount's line: what serves {@code /etc/pve}. */
    private String source() {
        return type("findmnt --noheadings --output SOURCE --mountpoint /etc/pve").strip();
    }

    /** What these commands print, typed one after the other beside the package. */
    private String type(String commands) {
        return system.run("bash", "-exc", "cd /shared\n" + commands).requireSuccess().out();
    }

    /** The first block of shell commands below a heading, with the answer to each question. */
    private static String block(Path page, String heading) throws IOException {
        List<String> commands =
                Files.readAllLines(page).stream()
                        .dropWhile(line -> !line.endsWith("# " + heading))
                        .dropWhile(line -> !line.equals("```sh"))
                        .skip(1)
                        .takeWhile(line -> !line.equals("```"))
                        .toList();
        assertFalse(commands.isEmpty(), page + " has no commands below " + heading);
        return String.join("\n", commands).replaceAll("jpmxcfs service (un)?install", "$0 --yes");
    }
}
