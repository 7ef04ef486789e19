package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.Test;

/** A node of a cluster with Corosync is restored, and another one gets a new name. */
@LongTest(Subject.SERVICE)
class CorosyncRestoreIT extends RestoredCluster {
    private static final String COROSYNC_CONF =
            """
            totem {
              version: 2
              cluster_name: home
              config_version: 3
              secauth: on
            }
            nodelist {
            %s}
            quorum {
              provider: corosync_votequorum
            }
            logging {
              to_syslog: yes
            }
            """;

    @Test
    void shouldBringAMemberOfACorosyncClusterBack() throws Exception {
        // given
        StringBuilder list = new StringBuilder();
        for (int i = 1; i <= NODES; i++) {
            list.append(
                    "node {\n name: node%d\n nodeid: %d\n quorum_votes: 1\n ring0_addr: %s\n}\n"
                            .formatted(i, i, machines.address(i)));
        }
        Files.writeString(machines.shared("corosync.conf"), COROSYNC_CONF.formatted(list));
        CommandRun.of("dd", "if=/dev/urandom", "of=" + machines.shared("key"), "bs=256", "count=1")
                .requireSuccess();
        List<BootedSystem> nodes = new ArrayList<>();
        for (int i = 1; i <= NODES; i++) {
            BootedSystem node = machines.boot(i, "node" + i);
            node.sh("install -m 400 /shared/key /etc/corosync/authkey");
            node.sh("cp /shared/corosync.conf /etc/corosync/");
            node.sh(START);
            nodes.add(node);
        }
        putGuests(nodes);
        String archive = machines.backUp(nodes.get(2), 3, "--unencrypted");

        // when
        BootedSystem fresh = replaceThirdNode(nodes, archive);

        // then
        requireMember(fresh, nodes.subList(0, 2));
        requireSeparation(fresh, nodes.subList(0, 2));

        // then one of the two that are left can have another name
        requireRenaming(nodes.get(1), nodes.get(0));
    }

    /** That node2 gets another name, and both share their changes as before. */
    private static void requireRenaming(BootedSystem renamed, BootedSystem other) {
        // when
        renamed.sh("jpmxcfs node rename node2 berlin --yes");

        // then
        putFile(renamed, "/etc/pve/from-berlin", "x");
        Until.holds(
                "it has the change",
                () -> other.run("cat", "/etc/pve/from-berlin").out().equals("x\n"));
        assertEquals("berlin\nnode1\n", other.sh("ls /etc/pve/nodes"));
        assertEquals("memory: 2\n", renamed.sh("cat /etc/pve/qemu-server/102.conf"));
        Until.holds(
                "it is online by its new name",
                () -> other.run("grep", "berlin.*online\": 1", "/etc/pve/.members").status() == 0);
    }
}
