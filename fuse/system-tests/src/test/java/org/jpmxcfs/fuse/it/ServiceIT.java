package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.machine.systemd.Diversion;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.ShellWord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The daemon as systemd sees it, as far as that can be tried without systemd running. */
class ServiceIT {
    private static final String RECEIVER =
            "import socket, sys\n"
                    + "s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)\n"
                    + "s.bind(sys.argv[1])\n"
                    + "s.settimeout(280)\n"
                    + "print('bound', flush=True)\n"
                    + "while True:\n"
                    + "    print(s.recv(4096).decode(), flush=True)\n";

    private static final long DISK_BYTES = 256 << 20;

    private Daemon node;
    private Process receiver;

    @BeforeEach
    void start() throws IOException {
        node = Daemon.of(ServiceIT.class);
    }

    @AfterEach
    void stop() throws IOException {
        if (receiver != null) {
            receiver.destroyForcibly();
        }
        node.close();
    }

    @Test
    void shouldTellSystemdWhenItIsReadyAndWhenItStops() throws Exception {
        // given
        Path socket = node.beside("notify");
        Path heard = node.beside("heard");
        receiver =
                new ProcessBuilder("python3", "-c", RECEIVER, socket.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(heard.toFile())
                        .start();
        Until.holds("listening", () -> Files.readString(heard).contains("bound"));
        node.setEnvironment("NOTIFY_SOCKET", socket.toString());

        // when, then
        node.startInForeground("--no-ipc");
        Until.holds("told", () -> Files.readString(heard).contains("READY=1\nSTATUS=mounted on "));
        assertTrue(Files.exists(node.mount(".version")));
        // It is of another unit, which must not touch the notes of the service.
        assertTrue(Files.notExists(node.beside("run/jpmxcfs/served-mount")));
        assertEquals(0, node.terminate());
        Until.holds("told", () -> Files.readString(heard).contains("STOPPING=1\n"));
    }

    @Test
    void shouldInstallAUnitThatSystemdAccepts() throws IOException {
        // given
        String root = Files.createDirectory(node.beside("system")).toString();
        Path unit = Path.of(root, "etc/systemd/system/jpmxcfs.service");
        Path alias = unit.resolveSibling("pve-cluster.service");

        // when
        CommandRun wrong = node.run("service", "install", "--root", root, "--with=--metrix=1");
        CommandRun install =
                node.run("service", "install", "--root", root, "--with=--metrics=9100")
                        .requireSuccess();

        // then
        assertEquals(1, wrong.status(), wrong::toString);
        assertTrue(wrong.err().contains("--metrix"), wrong::toString);
        Path defaults = Path.of(root, "etc/default/jpmxcfs");
        assertEquals("JPMXCFS_OPTIONS=\"--metrics=9100\"\n", Files.readString(defaults));
        assertTrue(install.out().contains(unit.toString()), install::toString);
        assertEquals(unit.toRealPath(), linked(root, alias));
        // Its manual comes with the package only.
        CommandRun verify = CommandRun.of("systemd-analyze", "verify", "--man=no", unit.toString());
        assertEquals("", verify.err(), verify::toString);
        assertEquals(0, verify.status(), verify::toString);
        requireHardened(unit);
        CommandRun status = node.run("service", "status", "--root", root, "--json");
        assertTrue(status.out().contains("\"startsWithSystem\" : true"), status::toString);
        assertEquals(1, status.status(), status::toString); // it does not run

        // and
        node.run("service", "uninstall", "--yes", "--root", root).requireSuccess();
        assertTrue(Files.notExists(unit));
        assertTrue(!Files.isSymbolicLink(alias));
        CommandRun again = node.run("service", "uninstall", "--yes", "--root", root);
        assertEquals(1, again.status(), again::toString);
        assertTrue(again.err().contains("not installed"), again::toString);
    }

    /** Minimal systems have no chattr; that nobody writes into the bare directory is an extra. */
    @Test
    void shouldInstallWhereTheDirectoryCannotBeProtected() throws IOException {
        // given
        Path root = Files.createDirectory(node.beside("minimal"));
        String install =
                "mount --bind /dev/null \"$(command -v chattr)\" && %s service install --root=%s"
                        .formatted(ShellWord.of(Daemon.launcher()), ShellWord.of(root));

        // when
        CommandRun run = CommandRun.of("unshare", "--mount", "sh", "-c", install);

        // then
        run.requireSuccess();
        assertEquals("", run.err());
        assertTrue(Files.exists(root.resolve("etc/systemd/system/jpmxcfs.service")));
    }

    @Test
    void shouldTakeThePlaceOfPmxcfsAndGiveItBack() throws IOException {
        // given: a file system that knows immutable files
        Path root = Files.createDirectory(node.beside("disk"));
        Path image = node.beside("image");
        LoopDisk disk = LoopDisk.make(LoopDisk.Kind.EXT4, DISK_BYTES, image, root);
        try {
            Path pmxcfs = root.resolve("usr/bin/pmxcfs");
            Files.createDirectories(pmxcfs.getParent());
            Files.createDirectories(root.resolve("var/lib/dpkg"));
            Files.writeString(pmxcfs, "the original");
            Path stray = root.resolve("etc/pve/stray");

            // when
            node.run("service", "install", "--divert", "--root", root.toString()).requireSuccess();

            // then
            assertTrue(Files.readSymbolicLink(pmxcfs).endsWith("bin/jpmxcfs"));
            assertEquals("the original", Files.readString(pmxcfs.resolveSibling("pmxcfs.distrib")));
            assertThrows(IOException.class, () -> Files.writeString(stray, "hidden later"));

            // and an installation without the option completes what an earlier release has diverted
            new Diversion(root, Diversion.QUORUM_TOOL).undo();
            Path tool =
                    Files.writeString(root.resolve("usr/sbin/corosync-quorumtool"), "Corosync's");
            node.run("service", "install", "--root", root.toString()).requireSuccess();
            assertEquals(Files.readSymbolicLink(pmxcfs), Files.readSymbolicLink(tool));

            // and
            node.run("service", "uninstall", "--yes", "--root", root.toString()).requireSuccess();
            assertEquals("Corosync's", Files.readString(tool));
            assertEquals("the original", Files.readString(pmxcfs));
            Files.writeString(stray, "as before");
        } finally {
            disk.close();
        }
    }

    // From 0, safe, to 10. The mount must be seen by all, so that a part of the settings cannot be
    // had.
    private static void requireHardened(Path unit) {
        String threshold = "--threshold=65";
        CommandRun.of("systemd-analyze", "security", "--offline=true", threshold, unit.toString())
                .requireSuccess();
    }

    // A link in another root may be absolute as seen from inside of it.
    private static Path linked(String root, Path link) throws IOException {
        Path target = Files.readSymbolicLink(link);
        Path inside = target.isAbsolute() ? Path.of(root + target) : link.resolveSibling(target);
        return inside.toRealPath();
    }
}
