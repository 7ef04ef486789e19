package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The way of an administrator: pmxcfs alone, then observed, then replaced, and back. */
class ObserverServiceIT {
    private static final String PEER = System.getenv("JPMXCFS_PEER");

    /** All files of the system but those of the package, and those that change by themselves. */
    private static final String CHECKSUMS =
            "find /etc /usr /opt /root /var/lib /boot -xdev -type f"
                    + " -not -path '/etc/pve/*' -not -path '/var/lib/pve-cluster/*'"
                    + " -not -path '/var/lib/jpmxcfs/*' -not -path '/usr/share/jpmxcfs/*'"
                    + " -not -path '/var/lib/systemd/*' -not -path /etc/default/jpmxcfs"
                    + " -exec md5sum {} + | sort -k 2";

    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        Assumptions.assumeTrue(PEER != null, "needs a pmxcfs in JPMXCFS_PEER");
        Path root = Workplace.fresh(ObserverServiceIT.class);
        Path shared = BootedSystem.sharePackage(root);
        BootedSystem.sharePmxcfs(Path.of(PEER), shared);
        system = BootedSystem.boot(shared, root.resolve("boot.log"));
        system.sh(
                """
                printf '127.0.0.1 localhost\\n10.77.0.1 %s\\n' "$(hostname)" >/etc/hosts
                ip addr add 10.77.0.1/32 dev lo
                mkdir -p /etc/pve /var/lib/pve-cluster /var/lib/rrdcached/db
                cat >/usr/lib/systemd/system/pve-cluster.service <<EOF
                [Service]
                Environment=LD_LIBRARY_PATH=/shared/lib
                ExecStart=/shared/pmxcfs -l -f
                EOF
                systemctl daemon-reload
                systemctl start pve-cluster
                """);
        Until.holds("pmxcfs", () -> system.run("test", "-e", "/etc/pve/.version").status() == 0);
    }

    @Test
    void shouldObserveWithoutAnyOtherChangeAndGoOnAsJpmxcfs() {
        // given
        system.sh("apt-get install -y --no-install-recommends /shared/jpmxcfs.deb");
        String before = system.sh(CHECKSUMS);

        // when
        system.sh("jpmxcfs observe --install --history=90d");
        Until.holds(
                "observing",
                () -> system.sh("jpmxcfs status /etc/pve || true").contains("observer"));
        system.sh("echo 'dir: local' >/etc/pve/storage.cfg");
        Until.holds("seen", () -> system.sh("jpmxcfs history").contains("storage local"));

        // then
        assertEquals(before, system.sh(CHECKSUMS));
        assertEquals("active\n", system.sh("systemctl is-active jpmxcfs-observe"));

        // when it is upgraded, first with a wrong option
        String process = system.sh("systemctl show --value -p MainPID jpmxcfs-observe");
        system.sh("sed -i s/--history=/--histroy=/ /etc/default/jpmxcfs");
        String refusal = system.sh("! dpkg --install /shared/jpmxcfs.deb 2>&1");
        assertTrue(refusal.contains("jpmxcfs-observe.service keeps running"), refusal);
        assertEquals(process, system.sh("systemctl show --value -p MainPID jpmxcfs-observe"));
        system.sh("sed -i s/--histroy=/--history=/ /etc/default/jpmxcfs; dpkg --configure -a");

        // then it records when the package has ended
        assertNotEquals(process, system.sh("systemctl show --value -p MainPID jpmxcfs-observe"));
        assertEquals("active\n", system.sh("systemctl is-active jpmxcfs-observe"));
        String advice =
                system.sh(
                        "! jpmxcfs mount --web 2>&1 && ! jpmxcfs audit verify /var/lib/pve-cluster 2>&1");
        assertTrue(
                advice.matches("(?s).*observe --install.*is in /var/lib/jpmxcfs/observed.*"),
                advice);

        // when it takes the place of pmxcfs
        system.sh("jpmxcfs service install --yes");
        system.sh("echo 'dir: other' >/etc/pve/storage.cfg");

        // then
        String history = system.sh("jpmxcfs history storage.cfg");
        assertTrue(history.contains("storage local") && history.contains("storage other"), history);
        assertTrue(system.run("systemctl", "is-active", "jpmxcfs-observe").status() != 0);
        assertEquals(
                "",
                system.sh("journalctl -q -u jpmxcfs -p warning -o cat | grep config.db || true"));
        assertEquals("", system.sh("find /var/lib/pve-cluster -name 'config.db.*'"));

        // when pmxcfs returns after a crash, with a change that only the journal has
        system.sh(
                """
                mkdir -p /run/systemd/system/jpmxcfs.service.d
                printf '[Service]\\nRestart=no\\n' >/run/systemd/system/jpmxcfs.service.d/no.conf
                systemctl daemon-reload
                echo last >/etc/pve/last && systemctl kill --signal=KILL jpmxcfs
                jpmxcfs service uninstall --yes
                """);

        // then
        assertEquals("last\n", system.sh("test ! -e /etc/pve/.jpmxcfs && cat /etc/pve/last"));
        assertTrue(system.sh("jpmxcfs history storage.cfg").contains("storage other"));
        assertTrue(system.sh("pgrep -af 'jar observe'").contains("--history=90d"));
    }
}
