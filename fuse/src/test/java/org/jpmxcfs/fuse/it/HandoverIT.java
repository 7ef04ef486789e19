package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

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

    @Test
    void shouldServeClientsThroughRestartsOfAMember() throws Exception {
        system.sh(
                "echo \"127.0.1.1 $(hostname)\" >/etc/hosts;"
                        + " jpmxcfs cluster create home --address=127.0.1.1;"
                        + " systemctl start jpmxcfs");
        serveThrough(Collections.nCopies(RESTARTS, RESTART));
        protectNoMountWhoseEngineHasChanged();
    }

    /** The new engine notes no changes, and would make some again after a kill. */
    private void protectNoMountWhoseEngineHasChanged() {
        String kept = "systemctl show -P NFileDescriptorStore jpmxcfs";
        assertEquals("1\n", system.sh(kept));
        system.sh(
                "head -c 256 /dev/urandom >/etc/corosync/authkey; systemctl start corosync;"
                        + " jpmxcfs cluster switch-engine corosync");
        assertEquals("0\n", system.sh(kept));
    }

    @Test
    void shouldServeClientsThroughRestartsKillsAndAnUpgradeOfASingleNode() throws Exception {
        NewerPackage.ofTheSameBuild(shared);
        List<String> handovers = new ArrayList<>(Collections.nCopies(RESTARTS, RESTART));
        handovers.addAll(Collections.nCopies(KILLS, HandoverClients.KILL));
        handovers.add(UPGRADE);
        system.sh("systemctl start jpmxcfs");
        serveThrough(handovers);
        mountAnewWhenTheKernelEndsTheMount();
        mountAnewWhenAnotherVersionHasServed();
        endTheMountWhenNoStartSucceeds();
    }

    /** As it does when a request has no answer for ten minutes. */
    private void mountAnewWhenTheKernelEndsTheMount() {
        system.sh(
                "echo kept >/etc/pve/kept; mkdir /run/fuse; mount -t fusectl none /run/fuse;"
                        + " device=$(mountpoint -d /etc/pve); echo 1 >/run/fuse/${device#*:}/abort;"
                        + " until [ \"$(cat /etc/pve/kept 2>&1)\" = kept ]; do sleep 0.1; done");
        assertTrue(
                system.sh("journalctl -u jpmxcfs -o cat -q")
                        .contains("the kernel has ended the mount"));
    }

    private void mountAnewWhenAnotherVersionHasServed() {
        system.sh(
                "until systemctl -q is-active jpmxcfs; do sleep 0.1; done;"
                        + " printf 'jpm\\1\\0\\10/etc/pve' >/run/jpmxcfs/served-mount;"
                        + HandoverClients.KILL);
        assertEquals("kept\n", system.sh("cat /etc/pve/kept"));
        assertTrue(
                system.sh("journalctl -u jpmxcfs -o cat -q")
                        .contains("what is known of it is damaged, or of another version"));
    }

    private void endTheMountWhenNoStartSucceeds() {
        // given
        system.sh(
                "echo JPMXCFS_OPTIONS=--group=nobody-has-this >/etc/default/jpmxcfs;"
                        + " printf '[Unit]\\nStartLimitIntervalSec=600\\nStartLimitBurst=3\\n'"
                        + " >/run/systemd/system/jpmxcfs.service.d/starts.conf; systemctl daemon-reload");

        // when
        system.run("systemctl", "restart", "jpmxcfs");

        // then
        CommandRun read = system.run("timeout", "60", "cat", "/etc/pve/kept");
        assertTrue(read.err().contains("not connected") || read.err().contains("abort"), read + "");
        assertEquals("failed", system.run("systemctl", "is-active", "jpmxcfs").out().strip());
    }

    private void serveThrough(List<String> handovers) throws Exception {
        HandoverClients clients = new HandoverClients(system, place);
        handovers.forEach(system::sh);
        clients.requireServed(handovers.size());
    }
}
