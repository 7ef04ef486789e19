package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * The service of a single machine is restarted, upgraded and killed under its clients. {@code
 * -Djpmxcfs.restarts=N -Djpmxcfs.kills=N} do it more often.
 */
class HandoverIT {
    private static final int RESTARTS = Integer.getInteger("jpmxcfs.restarts", 2);
    private static final int KILLS = Integer.getInteger("jpmxcfs.kills", 5);
    private static final String RESTART = "sleep 0.3; systemctl restart jpmxcfs";
    private static final String UPGRADE =
            "apt-get install -y --no-install-recommends /shared/newer.deb";

    /** Its stop looks into the mount, as that of each of Proxmox's daemons does. */
    private static final String LATER_UNIT =
            """
            [Unit]
            After=pve-cluster.service
            [Service]
            ExecStart=sleep infinity
            ExecStop=-sh -c 'until [ -e /run/go ]; do sleep 0.1; done; cp /etc/pve/kept /run/read-by-stop'
            TimeoutStopSec=infinity
            """;

    /** Process 1 itself checks the condition. */
    private static final String LOOKING_UNIT =
            """
            [Unit]
            ConditionPathExists=/etc/pve/missing
            [Service]
            ExecStart=true
            """;

    private Path place;
    private Path shared;
    private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        place = Workplace.fresh(getClass());
        shared = Files.createDirectory(place.resolve("shared"));
        HandoverClients.share(shared);
        system = BootedSystem.bootInstalled(shared, place.resolve("boot.log"));
        system.sh(HandoverClients.STARTS);
    }

    @AfterEach
    void shutDown() {
        if (system != null) {
            system.close();
        }
    }

    @TestFactory
    Stream<DynamicTest> member() {
        return Steps.inOrder(
                dynamicTest("should serve clients through restarts", this::serveAsAMember),
                dynamicTest(
                        "should protect no mount whose engine has changed",
                        this::protectNoMountWhoseEngineHasChanged));
    }

    private void serveAsAMember() throws Exception {
        system.sh(
                "echo \"127.0.1.1 $(hostname)\" >/etc/hosts;"
                        + " jpmxcfs cluster create home --address=127.0.1.1;"
                        + " systemctl start jpmxcfs");
        serveThrough(Collections.nCopies(RESTARTS, RESTART));
    }

    /** The new engine notes no changes, and would make some again after a kill. */
    private void protectNoMountWhoseEngineHasChanged() {
        String kept = "systemctl show -P NFileDescriptorStore jpmxcfs";
        assertEquals("1\n", system.sh(kept));
        system.sh(
                "head -c 256 /dev/urandom >/etc/corosync/authkey; systemctl start corosync;"
                        + " jpmxcfs cluster switch-engine --yes corosync");
        assertEquals("0\n", system.sh(kept));
    }

    @TestFactory
    Stream<DynamicTest> singleNode() {
        return Steps.inOrder(
                dynamicTest(
                        "should serve clients through restarts, kills and an upgrade",
                        this::serveAlone),
                dynamicTest(
                        "should mount anew when the kernel ends the mount",
                        this::mountAnewWhenTheKernelEndsTheMount),
                dynamicTest(
                        "should mount anew when another version has served",
                        this::mountAnewWhenAnotherVersionHasServed),
                dynamicTest(
                        "should serve a later unit that is restarted with it",
                        this::serveALaterUnitUntilItHasStopped),
                dynamicTest(
                        "should end the wait of a unit whose stop delays the start after a kill",
                        this::endTheWaitOfAStopAfterAKill),
                dynamicTest("should end the wait of systemd itself", this::endTheWaitOfSystemd),
                dynamicTest(
                        "should hand nothing over without the guard",
                        this::handNothingOverWithoutTheGuard),
                dynamicTest(
                        "should leave no mount when no start succeeds",
                        this::leaveNoMountWhenNoStartSucceeds));
    }

    private void serveAlone() throws Exception {
        NewerPackage.ofTheSameBuild(shared);
        List<String> handovers = new ArrayList<>(Collections.nCopies(RESTARTS, RESTART));
        handovers.addAll(Collections.nCopies(KILLS, HandoverClients.KILL));
        handovers.add(UPGRADE);
        system.sh("systemctl start jpmxcfs");
        serveThrough(handovers);
    }

    /** As it does when a request has no answer for ten minutes. */
    private void mountAnewWhenTheKernelEndsTheMount() {
        system.sh(
                "echo kept >/etc/pve/kept; mkdir /run/fuse; mount -t fusectl none /run/fuse;"
                        + " device=$(mountpoint -d /etc/pve); echo 1 >/run/fuse/${device#*:}/abort;"
                        + " until [ \"$(cat /etc/pve/kept 2>&1)\" = kept ]; do sleep 0.1; done");
        assertTrue(
                system.sh("journalctl -u jpmxcfs -o cat -q")
                        .contains("the kernel has aborted the mount"));
    }

    private void mountAnewWhenAnotherVersionHasServed() {
        system.sh(
                "until systemctl -q is-active jpmxcfs; do sleep 0.1; done;"
                        + " printf 'jpm\\1\\0\\10/etc/pve' >/run/jpmxcfs/served-mount;"
                        + HandoverClients.KILL);
        assertEquals("kept\n", system.sh("cat /etc/pve/kept"));
        assertTrue(
                system.sh("journalctl -u jpmxcfs -o cat -q")
                        .contains(
                                "the saved state of the mount is damaged, or was written by another version of jpmxcfs"));
    }

    /** As in {@code systemctl restart pve-cluster pvestatd}. */
    private void serveALaterUnitUntilItHasStopped() throws IOException {
        // given
        Files.writeString(system.file("/etc/systemd/system/later.service"), LATER_UNIT);
        // Systemd's own signal is ignored, and the test stops the daemon.
        Path signal = system.file("/etc/systemd/system/jpmxcfs.service.d/signal.conf");
        Files.createDirectories(signal.getParent());
        Files.writeString(signal, "[Service]\nKillSignal=SIGCONT\n");
        system.sh("systemctl enable jpmxcfs; systemctl start later");

        // when: the second job comes after the stop has begun, and before the daemon looks
        system.sh(
                """
                was=$(systemctl show -P MainPID jpmxcfs)
                systemctl restart --no-block pve-cluster
                until [ $(systemctl is-active jpmxcfs) = deactivating ]; do sleep 0.1; done
                systemctl restart --no-block later; kill -TERM $was
                until systemctl show -P StatusText jpmxcfs | grep later; do sleep 0.1; done
                exec 3</etc/pve/kept; touch /run/go
                while [ -d /proc/$was ]; do sleep 0.1; done; cat <&3 >/run/read\
                """);

        // then
        awaitServing();
        assertEquals("kept\nkept\n", system.sh("cat /run/read /run/read-by-stop"));
        assertEquals(0, endedByGuard());
        Files.delete(signal);
        system.sh("systemctl daemon-reload");
    }

    private void endTheWaitOfAStopAfterAKill() {
        // when
        killWhileALaterUnitStops();
        system.sh("touch /run/go");

        // then
        awaitServing();
        assertEquals(1, endedByGuard());
    }

    private void endTheWaitOfSystemd() throws IOException {
        // given
        Files.writeString(system.file("/etc/systemd/system/looking.service"), LOOKING_UNIT);
        system.sh("systemctl daemon-reload");
        killWhileALaterUnitStops();

        // when
        system.sh("systemctl start looking");

        // then
        assertFalse(isMounted());
        system.sh("touch /run/go");
        awaitServing();
        assertEquals(2, endedByGuard());
    }

    private void handNothingOverWithoutTheGuard() {
        // when
        system.sh("systemctl mask --now jpmxcfs-guard; systemctl restart jpmxcfs");

        // then
        assertTrue(
                log("jpmxcfs")
                        .contains(
                                "not handed over to the next daemon: jpmxcfs-guard.service is inactive"));
        system.sh("systemctl unmask jpmxcfs-guard; systemctl start jpmxcfs-guard");
        awaitServing();
    }

    /** Systemd starts no daemon then until {@code /run/go} exists and the unit has an answer. */
    private void killWhileALaterUnitStops() {
        system.sh(
                "systemctl start later; rm /run/go; systemctl stop --no-block later;"
                        + " was=$(systemctl show -P MainPID jpmxcfs); kill -KILL $was;"
                        + " while [ -d /proc/$was ]; do sleep 0.1; done");
    }

    private void awaitServing() {
        String serving =
                "[ -z \"$(systemctl list-jobs --no-legend)\" ] && systemctl -q is-active jpmxcfs";
        Until.holds("the service runs", () -> system.run("sh", "-c", serving).status() == 0);
        assertEquals("kept\n", system.sh("cat /etc/pve/kept"));
    }

    private long endedByGuard() {
        return log("jpmxcfs-guard").lines().filter(line -> line.contains("is ended")).count();
    }

    private String log(String unit) {
        return system.sh("journalctl --sync; journalctl -o cat -q -u " + unit);
    }

    private boolean isMounted() {
        return system.sh("cat /proc/mounts").contains(" /etc/pve ");
    }

    private void leaveNoMountWhenNoStartSucceeds() {
        // given
        system.sh(
                "echo JPMXCFS_OPTIONS=--group=nobody-has-this >/etc/default/jpmxcfs;"
                        + " printf '[Unit]\\nStartLimitIntervalSec=600\\nStartLimitBurst=3\\n'"
                        + " >/run/systemd/system/jpmxcfs.service.d/starts.conf; systemctl daemon-reload");

        // when
        system.run("systemctl", "restart", "jpmxcfs");

        // then
        Until.holds("nothing is mounted", () -> !isMounted());
        Until.holds("the service has failed", () -> state("jpmxcfs").equals("failed"));
        Until.holds("the guard has stopped", () -> state("jpmxcfs-guard").equals("inactive"));
        system.sh("jpmxcfs db backup /root/config.db");
        CommandRun health = system.run("jpmxcfs", "health");
        assertTrue(health.out().contains("'systemctl start jpmxcfs'"), health::toString);
    }

    private String state(String unit) {
        return system.run("systemctl", "is-active", unit).out().strip();
    }

    private void serveThrough(List<String> handovers) throws Exception {
        HandoverClients clients = new HandoverClients(system, place);
        handovers.forEach(system::sh);
        clients.requireServed(handovers.size());
    }
}
