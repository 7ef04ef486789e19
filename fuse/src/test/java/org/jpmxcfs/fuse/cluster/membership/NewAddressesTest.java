package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.it.Until;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** All members have moved to another network, so that none is where corosync.conf looks for it. */
class NewAddressesTest {
    private static final String OLD = "127.0.0.9"; // nobody listens there
    private static final String NEW = "127.0.0.1";

    @TempDir private Path dir;
    private TestMembers members;
    private Running one;
    private Running two;

    @BeforeEach
    void move() throws Exception {
        members = new TestMembers(dir);
        one = members.found();
        two = members.join("node2", one);
        one.files.replace("kept", new byte[] {7});
        setAddresses(OLD);
        Until.holds("both look there", () -> addressesOf(two).equals(List.of(OLD, OLD)));
        members.stop(two);
        members.stop(one);
        one = members.start(one.machine, one.name);
        two = members.start(two.machine, two.name);
    }

    /**
     * Without the lock of the file: it cannot be released while the members use other addresses.
     */
    private void setAddresses(String address) throws IOException {
        CorosyncConf present = new MembershipFile(one.files).read();
        CorosyncConf next = present.withAddresses(Map.of("node1", address, "node2", address));
        one.files.replace(CorosyncConf.PATH, next.toBytes());
    }

    @AfterEach
    void close() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldGoOnAtTheNewAddresses() throws Exception {
        // given
        assertFalse(one.isQuorate());

        // when
        one.member.connectAt(Map.of("node1", "127.0.0.1", "node2", "127.0.0.1"));
        Until.holds("a majority", one::isQuorate);
        setAddresses(NEW);

        // then
        Until.holds("node2 has the new file", () -> addressesOf(two).equals(List.of(NEW, NEW)));
        members.stop(one);
        one = members.start(one.machine, one.name);
        Until.holds("they find each other", () -> one.isQuorate() && two.isQuorate());
        assertEquals(7, one.files.read("kept").orElseThrow()[0]);
    }

    @Test
    void shouldRefuseAnUnknownNodeOrAddress() {
        assertRefused("node9", Map.of("node9", "127.0.0.2"));
        assertRefused("neither an IP address", Map.of("node2", "127.0.0.2/24"));
    }

    private void assertRefused(String named, Map<String, String> addresses) {
        String reason =
                assertThrows(RefusedException.class, () -> one.member.connectAt(addresses))
                        .reason();
        assertTrue(reason.contains(named), reason);
    }

    private static List<String> addressesOf(Running member) {
        try {
            return new MembershipFile(member.files)
                    .read().members().stream().map(Member::address).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
