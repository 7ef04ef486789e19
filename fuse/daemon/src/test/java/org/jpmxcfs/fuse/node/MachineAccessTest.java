package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.node.MachineAccess.Asked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachineAccessTest {
    private static final MachineAccess ALL =
            new MachineAccess(
                    true, Optional.of("pve2"), Optional.of(Path.of("/etc/corosync/corosync.conf")));

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the service, /etc/pve, /var/lib/pve-cluster, false, true",
        "the service while its mount waits, /etc/pve, /var/lib/pve-cluster, true, true",
        "the service with other data, /etc/pve, /srv/data, false, true",
        "the first example, /mnt/pve, /var/lib/pve-cluster, false, true",
        "the same beside a service with other data, /mnt/pve, /var/lib/pve-cluster, true, false",
        "a trial while pmxcfs is stopped, /mnt/demo, /srv/data, false, false",
        "a former tree, /mnt/old, /var/lib/pve-cluster/before-join, false, false",
        "a witness, , /var/lib/pve-cluster, false, true",
        "a witness on another cluster's node, , /srv/data, true, false",
    })
    void shouldGiveAllToTheMachinesOwnDaemonAndNothingToAnother(
            String daemon, Path point, Path data, boolean isSystemMounted, boolean isOwn) {
        Asked nothing = new Asked(Engine.AUTO, Optional.empty(), Optional.empty(), false);

        MachineAccess access =
                MachineAccess.of(
                        Optional.ofNullable(point),
                        new DataDirectory(data),
                        nothing,
                        isSystemMounted);

        assertEquals(isOwn ? ALL : MachineAccess.NONE, access, daemon);
        assertEquals(isOwn, access.archivesSamples(), daemon);
    }

    @Test
    void shouldTakeOnlyADaemonOfRootForTheMachinesOwn() {
        Asked nothing = new Asked(Engine.AUTO, Optional.empty(), Optional.empty(), false);

        MachineAccess access =
                MachineAccess.of(
                        Optional.of(Path.of("/etc/pve")), DataDirectory.OF_SYSTEM, nothing);

        assertEquals(DaemonUser.CURRENT.isRoot() ? ALL : MachineAccess.NONE, access);
    }

    @ParameterizedTest
    @CsvSource({
        "/mnt/a, COROSYNC, , , false, /etc/corosync/corosync.conf, , false",
        "/mnt/a, AUTO, /srv/a.conf, , false, /srv/a.conf, , false",
        "/mnt/a, AUTO, , other, false, , other, false",
        "/mnt/a, AUTO, , pve2, false, , pve2, true",
        "/mnt/a, AUTO, , pve2, true, , , false",
        "/etc/pve, AUTO, /srv/a.conf, , true, /srv/a.conf, , true",
    })
    void shouldFollowTheOptions(
            Path point,
            Engine engine,
            Path askedConf,
            String askedIpc,
            boolean declinesIpc,
            Path conf,
            String ipc,
            boolean archivesSamples) {
        Asked asked =
                new Asked(
                        engine,
                        Optional.ofNullable(askedConf),
                        Optional.ofNullable(askedIpc),
                        declinesIpc);

        MachineAccess access =
                MachineAccess.of(
                        Optional.of(point), new DataDirectory(Path.of("/srv/data")), asked, false);

        assertEquals(Optional.ofNullable(conf), access.corosyncConf());
        assertEquals(Optional.ofNullable(ipc), access.ipcService());
        assertEquals(archivesSamples, access.archivesSamples());
    }
}
