package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DaemonCommandsTest {
    @TempDir private Path root;

    @Test
    void shouldFollowANodeFromAMountByHandToTheService() throws IOException {
        assertEquals("'jpmxcfs mount'", DaemonCommands.ofSystem(root).start());
        assertEquals("'jpmxcfs umount /etc/pve'", DaemonCommands.ofSystem(root).stop());

        Path units = Files.createDirectories(root.resolve("usr/lib/systemd/system"));
        Files.createFile(units.resolve(ServiceUnit.ALIAS));
        assertEquals("'systemctl start pve-cluster'", DaemonCommands.ofSystem(root).start());

        Files.createDirectories(root.resolve("var/lib/pve-cluster/cluster"));
        assertEquals(
                "'jpmxcfs service install --divert && systemctl start jpmxcfs'",
                DaemonCommands.ofSystem(root).start());

        enable(ServiceUnit.NAME);
        assertEquals("'systemctl start jpmxcfs'", DaemonCommands.ofSystem(root).start());
    }

    @Test
    void shouldWarnOfRaftOnlyOnAProxmoxNodeWithoutTheDiversion() throws IOException {
        enable(ServiceUnit.NAME);
        assertEquals(Optional.empty(), DaemonCommands.ofSystem(root).raftWarning());

        Path units = Files.createDirectories(root.resolve("usr/lib/systemd/system"));
        Files.createFile(units.resolve(ServiceUnit.ALIAS));
        assertTrue(DaemonCommands.ofSystem(root).raftWarning().orElseThrow().contains("--divert"));

        Path tool =
                Files.createDirectories(root.resolve("usr/sbin")).resolve("corosync-quorumtool");
        Files.createSymbolicLink(tool, Path.of("/usr/bin/jpmxcfs"));
        assertEquals(Optional.empty(), DaemonCommands.ofSystem(root).raftWarning());
    }

    @Test
    void shouldStopAndStartHaWithTheServiceButNotForARestart() throws IOException {
        enable(ServiceUnit.NAME);
        enable("pve-ha-lrm.service");

        DaemonCommands commands = DaemonCommands.ofSystem(root);

        assertEquals("'systemctl stop jpmxcfs pve-ha-lrm'", commands.stop());
        assertEquals("'systemctl start jpmxcfs pve-ha-lrm'", commands.start());
        assertEquals("'systemctl restart jpmxcfs'", commands.restart());
    }

    @Test
    void shouldInstallAnObserverUnlessItIsEnabled() throws IOException {
        assertEquals("'jpmxcfs observe'", DaemonCommands.ofObserver(root, false).start());
        assertEquals("'jpmxcfs observe --install'", DaemonCommands.ofObserver(root, true).start());

        enable(ServiceUnit.OBSERVER);

        assertEquals(
                "'systemctl start jpmxcfs-observe'", DaemonCommands.ofObserver(root, true).start());
    }

    @Test
    void shouldKeepTheStoredOptionsWhenItAddsOne() throws IOException {
        enable(ServiceUnit.NAME);
        enable(ServiceUnit.OBSERVER);
        new ServiceUnit(root, ServiceUnit.NAME).setOptions("--metrics=1");
        new ServiceUnit(root, ServiceUnit.OBSERVER).setOptions("--history=9d");

        assertEquals(
                "'jpmxcfs service install --with=\"--metrics=1 --web\" && systemctl restart jpmxcfs'",
                DaemonCommands.ofSystem(root).restartWith("--web"));
        assertEquals(
                "'jpmxcfs observe --install --history=9d --web'",
                DaemonCommands.ofObserver(root, true).restartWith("--web"));
    }

    @Test
    void shouldNameAnotherDataDirectory() {
        assertEquals(
                "'jpmxcfs mount /srv/a-mount --data-dir=/srv/a'",
                DaemonCommands.of(new DataDirectory(Path.of("/srv/a"))).start());
    }

    private void enable(String unit) throws IOException {
        Path wants = root.resolve("etc/systemd/system/multi-user.target.wants");
        Files.createSymbolicLink(
                Files.createDirectories(wants).resolve(unit), Path.of("/lib/systemd/system", unit));
    }
}
