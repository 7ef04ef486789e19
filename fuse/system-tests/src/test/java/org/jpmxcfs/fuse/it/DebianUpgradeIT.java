package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * An upgrade from Debian 12 to 13 below a running service, as from Proxmox VE 8 to 9. It replaces
 * Java, libfuse and systemd.
 */
@Timeout(3_600)
@Tag("long")
class DebianUpgradeIT {
    private static final String USE =
            "echo 'deb http://deb.debian.org/debian %s main' >/etc/apt/sources.list; apt-get update";

    private Path root;
    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        root = Workplace.fresh(DebianUpgradeIT.class);
        Path shared = BootedSystem.sharePackage(root);
        system = BootedSystem.boot(shared, root.resolve("boot.log"));
    }

    @Test
    void shouldGoOnServingWhileDebianIsUpgraded() throws Exception {
        // given
        apt("bookworm", "install --no-install-recommends default-jre-headless /shared/jpmxcfs.deb");
        system.sh(
                """
                jpmxcfs service install --yes
                systemctl start jpmxcfs
                echo kept >/etc/pve/probe
                """);
        assertTrue(java().contains("java-17"), java());
        BusyClient client = new BusyClient(system, root.resolve("client.out"));

        // when
        apt("trixie", "dist-upgrade");

        // then
        client.requireServed();
        assertServed();

        // and
        system.sh("systemctl restart jpmxcfs");
        assertServed();
        assertTrue(java().contains("java-21"), java());

        // and
        apt("trixie", "remove openjdk-17-jre-headless");
        system.reboot();
        assertServed();
        assertTrue(system.sh("cat /etc/debian_version").startsWith("13"));
    }

    private void assertServed() {
        assertEquals("kept\n", system.sh("cat /etc/pve/probe"));
        system.sh("echo changed >/etc/pve/other && jpmxcfs health");
    }

    /** The program that the service runs. */
    private String java() {
        return system.sh("readlink /proc/$(systemctl show --value --property=MainPID jpmxcfs)/exe");
    }

    /** Runs apt-get in the system; only what it fetches comes from outside. */
    private void apt(String release, String command) throws IOException, InterruptedException {
        String all = "apt-get -y -q -o Dpkg::Options::=--force-confold " + command;
        system.fetch(USE.formatted(release) + "; " + all + " --download-only");
        Path out = Files.createTempFile(root, "apt", ".out");
        Process upgrade =
                system.start(out, "env", "DEBIAN_FRONTEND=noninteractive", "sh", "-c", all);
        assertEquals(0, upgrade.waitFor(), () -> "see " + out);
    }
}
