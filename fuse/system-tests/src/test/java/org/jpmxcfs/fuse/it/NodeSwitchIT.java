package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The switch from pmxcfs and back in a booted system. A script stands in for pmxcfs: it takes the
 * same lock, and mounts a tmpfs. {@link ObserverServiceIT} has the original.
 */
@Timeout(1_800)
@LongTest(Subject.SERVICE)
class NodeSwitchIT {
    /** Each kill costs a start of the daemon; 1 tries every step. */
    private static final int STRIDE = Integer.getInteger("switch.stride", 3);

    private static final int KILLED = 128 + 9;
    private static final String PMXCFS = "pmxcfs active enabled original\n";
    private static final String JPMXCFS = "jpmxcfs active enabled diverted\n";

    /** Removes the package as if systemd did not run. */
    private static final String IN_RESCUE_SYSTEM =
            "unshare --mount sh -c 'mount -t tmpfs none /run/systemd && dpkg --remove jpmxcfs'";

    @AutoClose private BootedSystem system;

    @BeforeEach
    void boot() throws IOException {
        Path root = Workplace.fresh(NodeSwitchIT.class);
        Path shared = Files.createDirectory(root.resolve("shared"));
        Files.copy(Path.of("src/test/resources/switch-node.sh"), shared.resolve("switch-node.sh"));
        system = BootedSystem.bootInstalled(shared, root.resolve("boot.log"));
        system.sh("bash /shared/switch-node.sh");
    }

    @Test
    void shouldSwitchOrGoBackAndNeverLeaveTheNodeWithoutADaemon() {
        adviseAnObserver();
        goBackIfTheServiceDoesNotStart();
        switchWithTheOptionsOfTheObserver();
        stayIfPmxcfsDoesNotStart();
        refuseOnARaftMember();
        divertAtARestore();
        giveBackAtTheRemoval();
        assertEquals("", system.sh("cat /run/ha-without-mount 2>/dev/null || true"));
    }

    @Test
    void shouldNotLeadOutOfTheServiceWithoutAWordAboutHa() {
        system.sh("jpmxcfs service install --yes --divert");

        String advice = system.sh("! jpmxcfs mount 2>&1");
        String warning = system.sh("jpmxcfs umount 2>&1");

        assertTrue(advice.contains("stop it with 'systemctl stop jpmxcfs pve-ha-lrm'"), advice);
        assertTrue(warning.contains("HA resets a node"), warning);
        assertTrue(warning.contains("with 'systemctl start jpmxcfs pve-ha-lrm'"), warning);
    }

    @Test
    void shouldKeepTheObserverOfASwitchThatAPowerFailureHasEnded() {
        // given a switch that ended after it had disabled the observer
        system.sh(
                """
                echo 'JPMXCFS_OBSERVE_OPTIONS=--history=90d' >>/etc/default/jpmxcfs
                systemctl enable jpmxcfs-observe
                export KILL_AFTER='disable jpmxcfs-observe.service'
                ! PATH=/opt/killing:$PATH jpmxcfs service install --yes
                ! systemctl is-enabled jpmxcfs-observe && ! systemctl is-enabled jpmxcfs
                """);
        // and what a boot does
        system.sh("rm /run/jpmxcfs/handover && systemctl start pve-cluster pve-ha-lrm");

        String plan = system.sh("jpmxcfs service install --dry-run");

        assertTrue(plan.contains("install jpmxcfs.service with --history=90d"), plan);
        assertFalse(plan.contains("former observer"), plan);
    }

    @Test
    void shouldNameTheFailureOfASwitchAlsoIfHaDoesNotStartAgain() {
        system.sh(
                """
                printf '[Service]\\nExecStartPre=false\\n' >>/usr/lib/systemd/system/pve-ha-lrm.service
                systemctl daemon-reload
                """);

        String failure = system.sh("! jpmxcfs service install --yes --with=--group=none 2>&1");

        assertTrue(
                failure.matches("(?s).*no such group.*serves /etc/pve again; .*pve-ha-lrm.*"),
                failure);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jpmxcfs service uninstall --yes",
                "dpkg --remove jpmxcfs",
                IN_RESCUE_SYSTEM
            })
    void shouldGivePmxcfsAWholeDatabaseAfterARestartThatDidNotFinish(String wayBack) {
        // given a restart whose next daemon refuses its options
        system.sh(
                """
                jpmxcfs service install --yes --divert
                echo JPMXCFS_OPTIONS=--unknown >>/etc/default/jpmxcfs
                echo newest-change >/etc/pve/probe
                ! systemctl restart jpmxcfs
                """);
        assertEquals("", filesWithNewestChange());

        // when
        system.sh(wayBack);

        // then
        assertEquals("config.db\n", filesWithNewestChange());
        assertEquals("enabled\n", system.sh("systemctl is-enabled pve-cluster"));
    }

    /** Those of the database and its write-ahead log that hold the change. */
    private String filesWithNewestChange() {
        return system.sh("cd /var/lib/pve-cluster; grep -l newest-change config.db* || true");
    }

    private void adviseAnObserver() {
        for (String command : new String[] {"history", "health", "mount /mnt/pve"}) {
            String advice = system.sh("! jpmxcfs " + command + " 2>&1");

            assertTrue(advice.contains("with 'jpmxcfs observe --install'"), advice);
        }
    }

    private void goBackIfTheServiceDoesNotStart() {
        assertTrue(system.sh("jpmxcfs service install --dry-run").contains("  stop pmxcfs\n"));
        assertTrue(system.sh("! jpmxcfs service install 2>&1").contains("give --yes"));
        assertEquals(PMXCFS, state());

        CommandRun failed =
                system.run(
                        "jpmxcfs",
                        "service",
                        "install",
                        "--yes",
                        "--divert",
                        "--with=--group=none");

        assertEquals(1, failed.status(), failed::toString);
        assertTrue(failed.err().contains("there is no such group"), failed::toString);
        assertTrue(failed.err().endsWith("pmxcfs serves /etc/pve again\n"), failed::toString);
        assertEquals(PMXCFS, state());
    }

    private void switchWithTheOptionsOfTheObserver() {
        system.sh(
                """
                echo 'JPMXCFS_OBSERVE_OPTIONS="--daily-mail 06:00 --database=/x"' >>/etc/default/jpmxcfs
                systemctl enable jpmxcfs-observe
                jpmxcfs service install --yes --divert
                echo kept >/etc/pve/probe
                """);

        assertEquals(JPMXCFS, state());
        assertTrue(system.sh("pgrep -af 'jar mount'").endsWith(" --daily-mail 06:00\n"));
        assertEquals("disabled\n", system.run("systemctl", "is-enabled", "jpmxcfs-observe").out());
        // Its start would stop the service.
        assertEquals(1, system.run("jpmxcfs", "observe", "--install").status());
        assertEquals(JPMXCFS, state());
    }

    private void stayIfPmxcfsDoesNotStart() {
        system.sh("touch /run/pmxcfs-fails");

        CommandRun removal = system.run("dpkg", "--remove", "jpmxcfs");

        assertNotEquals(0, removal.status(), removal::toString);
        assertTrue(removal.err().contains("jpmxcfs serves /etc/pve again"), removal::toString);
        assertEquals(JPMXCFS, state());
        system.sh("rm /run/pmxcfs-fails");
    }

    private void refuseOnARaftMember() {
        String remedy = system.sh("! jpmxcfs cluster create home --address=127.0.1.1 2>&1");
        assertTrue(remedy.contains("stop it with 'systemctl stop jpmxcfs pve-ha-lrm'"), remedy);
        system.sh("systemctl stop pve-ha-lrm jpmxcfs");
        system.sh("jpmxcfs cluster create home --address=127.0.1.1");
        system.sh("systemctl start jpmxcfs pve-ha-lrm");
        Until.holds(
                "pvecm sees a quorum",
                () -> system.run("corosync-quorumtool", "-siH").status() == 0);
        String nodes = system.sh("corosync-quorumtool -l");
        assertTrue(nodes.endsWith(" (local)\n"), nodes);

        for (String command : new String[] {"jpmxcfs service uninstall --yes", "dpkg -r jpmxcfs"}) {
            CommandRun refused = system.run("sh", "-c", command);

            assertEquals(1, refused.status(), refused::toString);
            assertTrue(refused.err().contains("switch-engine corosync"), refused::toString);
            assertEquals(JPMXCFS, state());
        }
        system.sh("touch /run/jpmxcfs/handover"); // left by a switch that was killed
        String plan = system.sh("jpmxcfs service install --dry-run");
        assertTrue(plan.startsWith("planned steps (pmxcfs is neither started nor stopped)"), plan);
        system.sh("rm /run/jpmxcfs/handover && jpmxcfs node separate --yes");
    }

    private void divertAtARestore() {
        system.sh("jpmxcfs node backup --unencrypted /root/node.tar.gz");
        system.sh("jpmxcfs service uninstall --yes --no-observer");
        assertEquals(PMXCFS, state());

        system.sh("jpmxcfs node restore --yes /root/node.tar.gz");

        assertEquals(JPMXCFS, state());
    }

    private void giveBackAtTheRemoval() {
        system.sh("echo jpmxcfs jpmxcfs/delete-data boolean true | debconf-set-selections");

        system.sh("dpkg --purge jpmxcfs");

        assertEquals(PMXCFS, state());
        assertEquals("backup\nconfig.db\n", system.sh("ls /var/lib/pve-cluster"));
        system.sh("grep --quiet kept /var/lib/pve-cluster/config.db");
    }

    @Test
    void shouldFinishEitherSwitchAfterAKillAtAnyStep() {
        int call = 1;
        while (killBothSwitches(call)) {
            call += STRIDE;
        }

        assertTrue(call > 6, "a switch has more steps than " + call);
        assertEquals("", system.sh("cat /run/ha-without-mount 2>/dev/null || true"));
    }

    private boolean killBothSwitches(int call) {
        boolean wasKilled = killAndRepeat(call, "install --divert", JPMXCFS);
        return killAndRepeat(call, "uninstall", PMXCFS) || wasKilled;
    }

    /** Kills the command after its n-th call that changes a unit; false if it makes fewer. */
    private boolean killAndRepeat(int call, String arguments, String wanted) {
        String command = "jpmxcfs service " + arguments + " --yes";
        String killing =
                "echo %d >/run/calls-left; PATH=/opt/killing:$PATH %s; exit $?"
                        .formatted(call, command);
        CommandRun first = system.run("sh", "-c", killing);
        if (first.status() == KILLED) {
            system.sh(command);
        } else {
            first.requireSuccess();
        }
        assertEquals(wanted, state(), () -> command + ", killed after call " + call);
        return first.status() == KILLED;
    }

    private String state() {
        return system.sh("node-state");
    }
}
