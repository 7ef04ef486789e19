package org.jpmxcfs.fuse.it.corosync;

import static org.jpmxcfs.fuse.it.corosync.ProxmoxCluster.guest;
import static org.jpmxcfs.fuse.it.corosync.ProxmoxHost.PVE_CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.corosync.ProxmoxHost.Program;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The procedures by which Proxmox clusters are made, changed, left and restored. Where a program of
 * pmxcfs is at hand, also in clusters of both programs.
 */
@LongTest(Subject.COROSYNC)
class ProceduresIT {
    @AutoClose private ProxmoxCluster cluster;
    private List<ProxmoxHost> hosts;

    /** The programs of three hosts; the last one joins, leaves or is restored. */
    static Stream<List<Program>> programs() {
        List<Program> own = List.of(Program.JPMXCFS, Program.JPMXCFS, Program.JPMXCFS);
        if (!PeerDaemon.isNamed()) {
            return Stream.of(own);
        }
        return Stream.of(
                own,
                List.of(Program.PMXCFS, Program.PMXCFS, Program.JPMXCFS),
                List.of(Program.JPMXCFS, Program.JPMXCFS, Program.PMXCFS));
    }

    /** One life of a cluster: each part goes on where the one before has left it. */
    @ParameterizedTest
    @MethodSource("programs")
    void shouldKeepTheTreeThroughTheLifeOfACluster(List<Program> programs) throws Exception {
        cluster = ProxmoxCluster.install(ProceduresIT.class, programs);
        hosts = cluster.hosts();
        keepTheTreeWhileItGrows(programs.get(2));
        goOnWhenItIsReconfiguredAndUpgraded();
        restoreANodeFromItsDatabase(programs.get(2));
        letANodeGoItsOwnWay();
        goOnAfterTheLossOfANode();
    }

    private void keepTheTreeWhileItGrows(Program lastProgram) throws Exception {
        // given hosts that ran alone, two of them with a guest
        for (ProxmoxHost host : hosts) {
            host.start(PVE_CLUSTER);
            new Pvecm(host).updateCertificates(false);
        }
        ProxmoxHost first = hosts.get(0);
        cluster.write(first, guest(1), "memory: 1\n");
        ProxmoxHost last = hosts.get(2);
        Files.writeString(last.pve(guest(3)), "memory: 3\n");

        // when
        new Pvecm(first).create("lab");

        // then
        cluster.requireSound(List.of(first));

        // when
        new Pvecm(hosts.get(1)).add(first, false);

        // then
        cluster.requireSound(List.of(first, hosts.get(1)));

        // when
        assertEquals(List.of("guest 103.conf"), new Pvecm(last).obstacles());
        new Pvecm(last).add(first, true);

        // then
        cluster.requireSound(hosts);
        assertTrue(Files.notExists(first.pve(guest(3))));
        String dump = "zcat /var/lib/pve-cluster/backup/*.gz | grep 103.conf";
        last.run("sh", "-c", dump).requireSuccess();

        if (lastProgram == Program.JPMXCFS) {
            // when
            String program = Daemon.installLauncher().toString();
            CommandRun adopted = last.run(program, "node", "adopt", "--yes");

            // then
            adopted.requireSuccess();
            cluster.expect(guest(3), "memory: 3\n");
            cluster.requireSound(hosts);
        }
    }

    private void goOnWhenItIsReconfiguredAndUpgraded() throws Exception {
        // given
        ProxmoxHost host = hosts.get(2);
        Path configuration = host.pve("corosync.conf");
        Path fresh = host.pve("corosync.conf.new");

        // when it is edited by hand
        String old = Files.readString(configuration);
        String version = "config_version: ";
        int number = Integer.parseInt(host.runningVersion());
        Files.writeString(fresh, old.replace(version + number, version + (number + 1)));
        Files.copy(configuration, host.pve("corosync.conf.bak"));
        Files.move(fresh, configuration, StandardCopyOption.ATOMIC_MOVE);

        // then
        cluster.requireSound(hosts);

        // when the package is upgraded
        host.restart(PVE_CLUSTER);
        new Pvecm(host).updateCertificates(false);

        // then
        cluster.requireSound(hosts);
    }

    private void restoreANodeFromItsDatabase(Program lastProgram) throws Exception {
        // given a copy of a stopped node's database, after which the others go on
        cluster.write(hosts.get(1), guest(2), "memory: 2\n");
        ProxmoxHost old = hosts.get(2);
        Path database = Path.of("/var/lib/pve-cluster/config.db");
        old.stop(PVE_CLUSTER);
        byte[] copy = Files.readAllBytes(old.file(database));
        old.close();
        cluster.write(hosts.get(0), guest(1), "memory: 1024\n");
        Files.delete(hosts.get(0).pve(guest(2)));
        cluster.forget(guest(2));

        // when
        ProxmoxHost restored = cluster.replaceLast(lastProgram);
        restored.start(PVE_CLUSTER);
        restored.stop(PVE_CLUSTER);
        Files.write(restored.file(database), copy);
        restored.run("chmod", "600", database.toString()).requireSuccess();
        Path key = Path.of("/etc/corosync/authkey");
        Files.copy(hosts.get(0).file(key), restored.file(key));
        restored.start(PVE_CLUSTER);

        // then
        hosts = cluster.hosts();
        cluster.requireSound(hosts);
        assertFalse(Files.exists(restored.pve(guest(2))));
    }

    private void letANodeGoItsOwnWay() throws Exception {
        // given
        ProxmoxHost leaving = hosts.get(2);

        // when
        new Pvecm(leaving).leave();
        new Pvecm(hosts.get(0)).deleteNode("node3");
        leaving.run("sh", "-c", "rm -f /var/lib/corosync/*").requireSuccess();

        // then
        leaving.awaitWritable();
        assertEquals("", leaving.runningVersion());
        cluster.requireFiles(leaving);
        Files.writeString(leaving.pve("of-its-own"), "x");
        cluster.requireSound(List.of(hosts.get(0), hosts.get(1)));
        assertTrue(Files.notExists(hosts.get(0).pve("of-its-own")));
    }

    private void goOnAfterTheLossOfANode() throws Exception {
        // when
        hosts.get(0).close();
        Until.holds("quorum is lost", () -> !hosts.get(1).isWritable());
        new Pvecm(hosts.get(1)).expect(1);
        hosts.get(1).awaitWritable();
        new Pvecm(hosts.get(1)).deleteNode("node1");

        // then
        cluster.requireSound(List.of(hosts.get(1)));
    }
}
