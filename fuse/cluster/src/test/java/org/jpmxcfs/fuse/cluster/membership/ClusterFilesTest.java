package org.jpmxcfs.fuse.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.Authority;
import org.jpmxcfs.transport.pki.Certificates;
import org.jpmxcfs.transport.pki.Keys;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.LinkStatus;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterFilesTest {
    private final SecureRandom random = new SecureRandom();
    private final Authority authority = Authority.create("home", random, InstantSource.system());

    @TempDir Path dir;

    @Test
    void shouldComeBackFromPrivateFiles() throws Exception {
        // given
        ClusterFiles files = ClusterFiles.in(new DataDirectory(dir));
        ClusterIdentity identity = identity("node1");

        // when
        files.create(identity, ClusterFilesTest::mark, Optional.empty());

        // then
        assertTrue(NodeState.isMember(new DataDirectory(dir)));
        assertEquals(identity, files.load());
        assertEquals("mark", Files.readString(new DataDirectory(dir).mark()));
        assertEquals("rwx------", mode(files.directory()));
        assertEquals("rw-------", mode(files.directory().resolve("node.key")));
        assertThrows(
                UserException.class,
                () -> files.create(identity, ClusterFilesTest::mark, Optional.empty()));
    }

    @Test
    void shouldNotBeThereWhenItsMarkCouldNotBeWritten() throws Exception {
        // given
        ClusterFiles files = ClusterFiles.in(new DataDirectory(dir));
        ClusterIdentity identity = identity("node1");

        // when
        assertThrows(
                IOException.class,
                () ->
                        files.create(
                                identity,
                                file -> {
                                    throw new IOException("disk full");
                                },
                                Optional.empty()));

        // then
        assertFalse(NodeState.isMember(new DataDirectory(dir)));
        files.create(identity, ClusterFilesTest::mark, Optional.empty());
        assertEquals(identity, files.load());
    }

    @Test
    void shouldNameTheFileThatCanNotBeUsed() throws Exception {
        // given
        ClusterFiles files = ClusterFiles.in(new DataDirectory(dir));
        files.create(identity("node1"), ClusterFilesTest::mark, Optional.empty());
        Path own = files.directory();

        // when / then
        change(own.resolve("node.key"), Pem.of(Keys.generate(random).getPrivate()));
        assertUnusable(own + "/node.key is not the key of node.crt", files);
        change(own.resolve("node.key"), "");
        assertUnusable(own + "/node.key holds no private key", files);
        Authority other = Authority.create("home", random, InstantSource.system());
        recreate(files);
        change(own.resolve("ca.crt"), Pem.of(other.certificate()));
        assertUnusable(own + "/node.crt is not issued by ca.crt", files);
        recreate(files);
        Path record = own.resolve("cluster.json");
        change(record, Files.readString(record).replace("\"node1\"", "\"node2\""));
        assertUnusable(own + "/node.crt belongs to a different node than cluster.json", files);
        change(record, "{}");
        assertUnusable(own + "/cluster.json is damaged", files);
        Files.delete(record);
        assertUnusable(own + "/cluster.json is missing", files);
    }

    @Test
    void shouldRenewTheCertificateOfAMemberAfterElevenYears() throws Exception {
        // given
        DataDirectory data = new DataDirectory(dir);
        ClusterFiles files = ClusterFiles.in(data);
        files.create(identity("node1"), ClusterFilesTest::mark, Optional.empty());
        DataDirectory other = new DataDirectory(Files.createDirectory(dir.resolve("tree")));
        try (StoppedNode node = StoppedNode.open(other, System.err::println)) {
            ClusterAuthority after11 = new ClusterAuthority(node.files(), in(11));
            ClusterAuthority after20 = new ClusterAuthority(node.files(), in(20));
            assertThrows(UserException.class, () -> files.renewIfDue(after11));
            after11.create("home");
            assertThrows(UserException.class, () -> files.renewIfDue(after11), "another CA");
            after11.store(authority);

            // when
            assertTrue(files.renewIfDue(after11));

            // then it is also valid for members whose clock is right, if this one is wrong
            X509Certificate renewed = files.load().link().certificate();
            renewed.checkValidity();
            renewed.checkValidity(Date.from(in(19).instant()));
            assertFalse(files.renewIfDue(after11));

            // when the authority ends, too
            assertFalse(after11.renewIfDue());
            assertTrue(files.renewIfDue(after20));
            assertTrue(after20.renewIfDue());

            // then one start was enough, which renews the member before the tree can change
            LinkIdentity link = files.load().link();
            link.certificate().checkValidity(Date.from(in(29).instant()));
            link.authority().checkValidity(Date.from(in(29).instant()));
            assertTrue(Certificates.isIssuedBy(link.certificate(), after20.certificate()));
            assertFalse(files.renewIfDue(after20));
        }
    }

    @Test
    void shouldListenOnTheNewAddressOfItsMachineAndStillOnNoOther() throws Exception {
        // given a member that listens on one address, which its machine has no longer
        DataDirectory data = new DataDirectory(dir);
        ClusterFiles files = ClusterFiles.in(data);
        files.create(identity("node1"), ClusterFilesTest::mark, Optional.empty());
        files.listenOn("127.0.0.8");
        ListenAddresses listening = new ListenAddresses(files, "127.0.0.8", "127.0.0.7");

        // when / then
        listening.update(List.of(new LinkAddress(0, "127.0.0.9", 5410)), List.of());
        assertEquals(Optional.of("127.0.0.8"), files.listenAddress(), "that is elsewhere, too");
        assertEquals(
                Set.of("127.0.0.1"),
                listening.update(List.of(new LinkAddress(0, "127.0.0.1", 5410)), List.of()));
        assertEquals(Optional.of("127.0.0.1"), files.listenAddress());
    }

    @Test
    void shouldNotTellAMemberBehindAddressTranslationThatItHasMoved() throws Exception {
        // given a member whose address is not on its machine
        List<LinkAddress> own = List.of(new LinkAddress(0, "127.0.0.9", 5410));
        LinkStatus silent = new LinkStatus(false, 0, "no answer", false, List.of(), List.of());
        LinkStatus refusing = new LinkStatus(false, 0, "removed", true, List.of(), List.of());

        // when / then
        assertTrue(MemberAddresses.trouble("pi", own, List.of(silent)).contains("set-addresses"));
        assertEquals("", MemberAddresses.trouble("pi", own, List.of(silent, refusing)));
    }

    @Test
    void shouldTellANewcomerThatItJoinedWithAForeignAddress() throws Exception {
        // given a member that has no corosync.conf yet
        ClusterFiles files = ClusterFiles.in(new DataDirectory(dir));
        files.create(identity("node1"), MarkFile::join, Optional.empty());
        StoredMember stored = StoredMember.of(files.data(), "node1").orElseThrow();

        // when
        String trouble =
                new MemberAddresses(stored, files.data(), () -> null, Runnable::run)
                        .trouble("node1", List.of());

        // then
        assertTrue(trouble.contains("'jpmxcfs cluster set-addresses node1=ADDRESS'"), trouble);
        assertEquals("", MemberAddresses.troubleOfNewcomer("node1", "127.0.0.1"));
    }

    private static InstantSource in(int years) {
        return InstantSource.fixed(Instant.now().plus(Duration.ofDays(365L * years)));
    }

    private void recreate(ClusterFiles files) throws IOException {
        Files.move(files.directory(), dir.resolve("old-" + random.nextLong()));
        files.create(identity("node1"), ClusterFilesTest::mark, Optional.empty());
    }

    private ClusterIdentity identity(String name) {
        KeyPair keys = Keys.generate(random);
        return new ClusterIdentity(
                "home",
                new LinkIdentity(
                        "6e3ac8a2-3a54-4a64-8cb6-b1b8b0b3b0a1",
                        -2,
                        name,
                        keys.getPrivate(),
                        authority.issue(name, keys.getPublic(), 30, InstantSource.system()),
                        authority.certificate()),
                "10.0.0.1",
                5410);
    }

    private static void mark(Path file) throws IOException {
        Files.writeString(file, "mark");
    }

    private static void assertUnusable(String beginning, ClusterFiles files) {
        String message = assertThrows(UserException.class, files::load).getMessage();
        assertTrue(message.startsWith(beginning + "; restore the file"), message);
        assertTrue(message.contains("rename " + files.directory() + ","), message);
    }

    private static void change(Path file, String text) throws IOException {
        Files.writeString(file, text);
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
