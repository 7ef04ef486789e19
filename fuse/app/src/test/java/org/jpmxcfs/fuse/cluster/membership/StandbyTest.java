package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Member.Kind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class StandbyTest {
    @TempDir private Path dir;
    private TestMembers members;

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldKeepACopyAndNeverCountForAMajority() throws Exception {
        // given
        members = new TestMembers(dir);
        Running one = members.found();
        Running two = members.join("node2", one);
        Running standby = members.join("office", Kind.STANDBY, one);

        // when
        one.files.replace("storage.cfg", "dir: a\n".getBytes());

        // then
        Until.holds("it has a copy", () -> standby.files.read("storage.cfg").isPresent());
        Until.holds("all are online", () -> one.member.status().onlineCount() == 3);
        OrderStatus.Member seen =
                one.member.status().members().stream()
                        .filter(member -> member.name().equals("office"))
                        .findFirst()
                        .orElseThrow();
        assertEquals(OrderStatus.Kind.STANDBY, seen.kind());
        assertTrue(seen.online());
        assertFalse(seen.voter());

        // when
        members.stop(two);

        // then
        Until.holds("one of two nodes has no majority", () -> !one.isQuorate());
    }
}
