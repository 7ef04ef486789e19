package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The way of a node from Proxmox VE 8 to 9, below a running service of the last version for Java
 * 17. On Debian 12 that version stays. The upgrade of Debian replaces Java, libfuse and systemd,
 * and then this version takes the mount over on Java 25.
 */
@Timeout(3_600)
@LongTest(Subject.SERVICE)
class DebianUpgradeIT {
    private static final String USE =
            "echo 'deb http://deb.debian.org/debian %s main' >/etc/apt/sources.list; apt-get update";

    private static final String JAVA_21 = "/usr/lib/jvm/java-21-openjdk-*/bin/java";
    private static final String RELEASED = "89dcd2ce";

    /** Builds the package of the commit $2 of the repository $1, as released.deb in $3. */
    private static final String BUILD_RELEASED =
            """
            git clone --quiet --no-checkout "$1" "$3/../released" && cd "$3/../released"
            git checkout --quiet "$2"
            DPKG_DEB_COMPRESSOR_TYPE=none fuse/bin/jpmxcfs package
            mv jpmxcfs_*.deb "$3/released.deb"
            """;

    private static final String PUBLISH =
            "cd \"$1\" && mkdir apt && ln jpmxcfs.deb apt/jpmxcfs_new.deb && \"$0\" apt ''";

    private Path root;
    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        String checkout = Checkout.FUSE.getParent().toString();
        Prerequisites.require(
                CommandRun.of("git", "-C", checkout, "cat-file", "-e", RELEASED).status() == 0,
                "a clone with the commit " + RELEASED);
        root = Workplace.fresh(DebianUpgradeIT.class);
        String shared = BootedSystem.sharePackage(root).toString();
        List<String> build = List.of("sh", "-ec", BUILD_RELEASED, "sh", checkout, RELEASED, shared);
        CommandRun.of(Duration.ofMinutes(20), build).requireSuccess();
        String repository = Checkout.FUSE.resolve("src/deb/repository").toString();
        CommandRun.of("sh", "-c", PUBLISH, repository, shared).requireSuccess();
        system = BootedSystem.bootDebian12(Path.of(shared), root.resolve("boot.log"));
    }

    @Test
    void shouldGoOnServingWhileDebianAndJavaAreUpgraded() throws Exception {
        // given
        apt(
                "bookworm",
                "install --no-install-recommends default-jre-headless /shared/released.deb");
        system.sh(
                """
                jpmxcfs service install --yes
                systemctl start jpmxcfs
                echo kept >/etc/pve/probe
                echo 'deb [trusted=yes] file:/shared/apt ./' >/etc/apt/sources.list.d/jpmxcfs.list
                """);
        BusyClient client = new BusyClient(system, root.resolve("client.out"));

        // when, then: without Java 25, the installed version stays whole
        apt("bookworm", "dist-upgrade");
        assertEquals(1, system.run("dpkg", "--install", "/shared/jpmxcfs.deb").status());
        system.sh("dpkg --audit && systemctl restart jpmxcfs");
        assertServedOn("java-17");

        // when, then
        system.sh("apt-mark hold jpmxcfs");
        apt("trixie", "dist-upgrade");
        system.sh("jpmxcfs --make-class-archive && ls /var/cache/jpmxcfs/classes-21.jsa");
        system.sh("systemctl restart jpmxcfs");
        assertServedOn("java-21");

        // when, then: Java 21 stays the default
        system.sh("apt-mark unhold jpmxcfs && update-alternatives --set java " + JAVA_21);
        apt("trixie", "dist-upgrade");
        assertServedOn("java-25");
        assertEquals("", system.sh("find /var/cache/jpmxcfs -name '*.jsa*'"));
        client.requireServed();

        // when, then
        apt("trixie", "remove openjdk-17-jre-headless openjdk-21-jre-headless");
        system.reboot();
        assertServedOn("java-25");
    }

    private void assertServedOn(String java) {
        assertEquals("kept\n", system.sh("cat /etc/pve/probe"));
        system.sh("echo changed >/etc/pve/other && jpmxcfs health");
        String program =
                system.sh(
                        "readlink /proc/$(systemctl show --value --property=MainPID jpmxcfs)/exe");
        assertTrue(program.contains(java), program);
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
