package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An update of Proxmox's package {@code pve-cluster} on a node where this program has replaced
 * pmxcfs. The packages are made here: they hold the same kinds of files, and their scripts take the
 * same steps, as those of Proxmox and debhelper.
 */
@Timeout(1_800)
@LongTest(Subject.SERVICE)
class ProxmoxUpdateIT {

    private static final String UNIT =
            """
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
            """;

    private static final String POSTINST =
            """
            #!/bin/sh
            set -e
            [ "$1" = configure ] || exit 0
            if [ -d /etc/pve/sdn/fabrics ]; then rm -d /etc/pve/sdn/fabrics; fi
            mkdir -p /etc/pve /var/lib/pve-cluster/backup
            chmod 0700 /var/lib/pve-cluster/backup
            deb-systemd-helper unmask pve-cluster.service
            if deb-systemd-helper --quiet was-enabled pve-cluster.service; then
                deb-systemd-helper enable pve-cluster.service
            else
                deb-systemd-helper update-state pve-cluster.service
            fi
            systemctl daemon-reload
            if [ -n "$2" ]; then action=restart; else action=start; fi
            deb-systemd-invoke $action pve-cluster.service
            """;

    private Path root;
    private Path shared;
    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        root = Workplace.fresh(ProxmoxUpdateIT.class);
        shared = BootedSystem.sharePackage(root);
        makeProxmoxPackage("8.1.3", "'storage.cfg' => 1");
        makeProxmoxPackage("9.1.6", "'storage.cfg' => 1, 'made-up.cfg' => 1");
        system = BootedSystem.boot(shared, root.resolve("boot.log"));
    }

    @Test
    void shouldGoOnServingWhenProxmoxUpdatesPmxcfs() throws Exception {
        // given
        install("pve-cluster_8.1.3.deb");
        assertEquals("pmxcfs", source());
        install("jpmxcfs.deb");
        system.sh(
                """
                systemctl stop pve-cluster
                jpmxcfs service install --yes --divert
                systemctl start jpmxcfs
                mkdir -p /etc/pve/sdn/fabrics
                echo kept >/etc/pve/probe
                """);
        assertEquals("/dev/fuse", source());
        String before = run();
        BusyClient client = new BusyClient(system, root.resolve("client.out"));

        // when
        install("pve-cluster_9.1.6.deb");

        // then
        client.requireServed();
        assertNotEquals(before, run());
        assertServed();
        assertEquals("", system.sh("ls /etc/pve/sdn"));
        String version = system.sh("cat /etc/pve/.version");
        assertTrue(version.contains("\"made-up.cfg\": 1"), version);
        String health = system.run("jpmxcfs", "health").requireSuccess().out();
        assertTrue(
                health.matches(".*does not check: made-up.cfg(; .* not checked yet)?\n"), health);

        // and
        system.reboot();
        assertServed();

        // when pmxcfs takes its place again, as before a question to its makers
        system.sh("jpmxcfs service uninstall --yes && systemctl enable --now pve-cluster");
        assertEquals("pmxcfs", source());
        assertTrue(system.sh("cat /usr/bin/pmxcfs").contains("9.1.6"));
    }

    private void assertServed() {
        assertEquals("/dev/fuse", source());
        assertEquals("kept\n", system.sh("cat /etc/pve/probe"));
        assertEquals("active\n", system.sh("systemctl is-active pve-cluster"));
        assertEquals("/usr/bin/jpmxcfs\n", system.sh("readlink /usr/bin/pmxcfs"));
    }

    /** The present run of the service; each start has another. */
    private String run() {
        return system.sh("systemctl show --value --property=InvocationID jpmxcfs");
    }

    private String source() {
        return system.sh("findmnt --noheadings --output SOURCE --mountpoint /etc/pve").strip();
    }

    private void install(String name) {
        system.sh("apt-get install -y --no-install-recommends /shared/" + name);
    }

    private void makeProxmoxPackage(String version, String observed) throws IOException {
        Path stage = root.resolve("pve-cluster-" + version);
        Map<String, String> files =
                Map.of(
                        "DEBIAN/control",
                        """
                        Package: pve-cluster
                        Version: %s
                        Architecture: all
                        Maintainer: Test <test@localhost>
                        Description: pmxcfs in this test
                        """
                                .formatted(version),
                        "DEBIAN/postinst",
                        POSTINST,
                        "usr/bin/pmxcfs",
                        "#!/bin/sh\n# " + version + "\nmount -t tmpfs pmxcfs /etc/pve\n",
                        "usr/lib/systemd/system/pve-cluster.service",
                        UNIT,
                        "usr/share/perl5/PVE/Cluster.pm",
                        "my $observed = { " + observed + " };\n");
        for (Map.Entry<String, String> file : files.entrySet()) {
            Path path = stage.resolve(file.getKey());
            Files.createDirectories(path.getParent());
            Files.writeString(path, file.getValue());
        }
        CommandRun.of(
                        "chmod",
                        "755",
                        stage.resolve("DEBIAN/postinst") + "",
                        stage.resolve("usr/bin/pmxcfs") + "")
                .requireSuccess();
        String made = shared.resolve("pve-cluster_" + version + ".deb").toString();
        CommandRun.of("dpkg-deb", "--root-owner-group", "-Znone", "-b", stage + "", made)
                .requireSuccess();
    }
}
