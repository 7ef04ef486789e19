package org.jpmxcfs.fuse.it.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.junit.jupiter.api.Test;

/** The advice for a node without a tree, on a machine whose corosync.conf names other nodes. */
@LongTest(Subject.RAFT)
class EmptiedMemberIT {
    private static final String ADVICE = "was a member of the Raft cluster home";

    @Test
    void shouldAdviseToJoinAgainOnlyWhileTheNodeWasARaftMember() throws IOException {
        Prerequisites.requireProgram("corosync", "corosync");
        try (Machines machines =
                new Machines(
                        Workplace.fresh(EmptiedMemberIT.class),
                        Machines.SCRIPTS.resolve("emptied-member.sh"))) {
            // given
            type(machines, "jpmxcfs cluster create home && jpmxcfs mount && jpmxcfs umount");

            // when
            String ofMember = type(machines, "start_emptied");

            // then
            assertTrue(ofMember.contains("read-only: this node " + ADVICE), ofMember);
            assertTrue(ofMember.contains("cluster: this node " + ADVICE), ofMember);
            assertFalse(ofMember.contains("systemctl start corosync"), ofMember);

            // and when it has left, has served alone, and waits for a Corosync cluster
            type(machines, "put_back && jpmxcfs cluster leave --to-local --yes");
            String ofOther = type(machines, "jpmxcfs mount && jpmxcfs umount && start_emptied");

            // then
            assertTrue(ofOther.contains("systemctl start corosync"), ofOther);
            assertFalse(ofOther.contains(ADVICE), ofOther);
        }
    }

    private static String type(Machines machines, String command) throws IOException {
        return machines.type("node1", command).requireSuccess().out();
    }
}
