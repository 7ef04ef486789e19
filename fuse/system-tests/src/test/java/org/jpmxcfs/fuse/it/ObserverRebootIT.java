package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The observer's unit among stand-ins for those of Proxmox. It needs no pmxcfs. */
@LongTest(Subject.OBSERVER)
class ObserverRebootIT {
    /** The guests stop once the observer has ended or is waiting for them, and note its state. */
    private static final String INSTALL =
            """
            jpmxcfs mount /mnt --local && echo a >/mnt/file && jpmxcfs umount /mnt
            rm -r /var/lib/pve-cluster/journal
            cat >/run/stop-guests <<'EOF'
            until systemctl show jpmxcfs-observe | grep -E '^(StatusText=recording until|MainPID=0)' >/run/seen; do
                sleep 0.1
            done
            EOF
            cd /usr/lib/systemd/system
            printf '[Service]\\nExecStart=/bin/sleep infinity\\n' >pve-cluster.service
            cat >pve-guests.service <<EOF
            [Unit]
            After=pve-cluster.service
            [Service]
            RemainAfterExit=yes
            ExecStart=/bin/true
            ExecStop=/bin/sh /run/stop-guests
            EOF
            systemctl daemon-reload
            systemctl start pve-cluster pve-guests
            jpmxcfs observe --install
            """;

    @AutoClose private BootedSystem system;

    @Test
    void shouldOutlastTheGuestsAndNoteThatItsStopWasPlanned() throws IOException {
        // given
        Path root = Workplace.fresh(ObserverRebootIT.class);
        system =
                BootedSystem.bootInstalled(
                        BootedSystem.sharePackage(root), root.resolve("boot.log"));
        system.sh(INSTALL);

        // when
        system.sh("systemctl stop pve-guests pve-cluster jpmxcfs-observe");

        // then
        assertEquals(
                "StatusText=recording until pve-guests.service has stopped\n",
                system.sh("cat /run/seen"));
        assertEquals(
                0, system.run("test", "-e", "/var/lib/jpmxcfs/observed/.planned-stop").status());
    }
}
