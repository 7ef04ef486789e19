package org.jpmxcfs.transport.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members whose addresses are host names, while the name service fails, hangs or is wrong. */
@Tag("slow")
class HostNameTest {
    private static final String NAME = "node2.example";
    private static final String SAVED = "127.0.0.2 node2.example\n";
    private static final int UNREACHABLE_PORT = ClosedPort.NUMBER;

    private final TestCluster cluster = new TestCluster();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @TempDir Path directory;

    @AfterEach
    void endLookups() {
        end.complete(null);
    }

    @Test
    void shouldDialTheLastAddressWhileLookupsFail() throws IOException {
        assertLinkedAgainWith(HostNameTest::fail);
    }

    @Test
    void shouldDialTheLastAddressWhileLookupsHang() throws IOException {
        assertLinkedAgainWith(this::hang);
    }

    private void assertLinkedAgainWith(HostNames.Lookup broken) throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.links.names.service = at("127.0.0.1");
            one.connect(named(two));
            two.awaitUp(1);
            one.links.names.service = broken;

            two.connect(new Member[0]);
            one.awaitDown(2);
            two.connect(new Member(1, "node1", "127.0.0.1", UNREACHABLE_PORT, true));

            one.awaitUp(2);
        }
    }

    @Test
    void shouldKeepAWorkingAddressWhileTheAnswersAreWrong() throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), SAVED);
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            for (TestNode node : List.of(one, two)) {
                node.links.keepHostNamesIn(hosts);
            }
            awaitAnswer(one, "127.0.0.3");
            awaitAnswer(two, "127.0.0.4");
            one.connect(named(two));
            Await.until("it has failed", () -> !one.links.status().get(2).fault().isEmpty());

            two.links.listenOnHosts(Set.of(NAME));

            one.awaitUp(2);
        }
        assertEquals(SAVED, Files.readString(hosts));
    }

    @Test
    void shouldRememberANewAddressAtBothEndsOnceItHasWorked() throws IOException {
        Path ofOne = Files.writeString(directory.resolve("one"), "127.0.0.31 " + NAME + "\n");
        Path ofTwo = Files.writeString(directory.resolve("two"), "127.0.0.32 " + NAME + "\n");
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.links.keepHostNamesIn(ofOne);
            two.links.keepHostNamesIn(ofTwo);
            awaitAnswer(one, "127.0.0.2");
            awaitAnswer(two, "127.0.0.2");

            two.links.listenOnHosts(Set.of(NAME));
            one.connect(named(two));

            awaitSaved(ofOne);
            awaitSaved(ofTwo);
        }
    }

    @Test
    void shouldRememberTheNewAddressOfAPeerThatDialsIn() throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), SAVED);
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            one.links.keepHostNamesIn(hosts);
            awaitAnswer(one, "127.0.0.1");
            one.connect(new Member(2, "node2", NAME, UNREACHABLE_PORT, true));

            two.connect(one.member());

            Optional<InetAddress> expected = Optional.of(InetAddress.getLoopbackAddress());
            Await.until(
                    "it is remembered", () -> one.links.names.resolveNow(NAME).equals(expected));
        }
    }

    @Test
    void shouldRememberItsOwnAddressWithoutAPeer() throws IOException {
        Path hosts = directory.resolve("hosts");
        try (TestNode two = new TestNode(cluster.identity(2))) {
            two.links.keepHostNamesIn(hosts);
            two.links.names.service = at("127.0.0.2");

            giveName(two);

            awaitSaved(hosts);
        }
    }

    @Test
    void shouldRememberItsOwnNewAddressWithoutListeningOnTheName() throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.32 " + NAME + "\n");
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2), "127.0.0.2")) {
            two.links.keepHostNamesIn(hosts);
            awaitAnswer(two, "127.0.0.2");
            giveName(two);

            one.connect(new Member(2, "node2", "127.0.0.2", two.port(), true));

            awaitSaved(hosts);
        }
    }

    private static void giveName(TestNode two) {
        two.links.setAddresses(Map.of(2, List.of(new LinkAddress(0, NAME, two.port()))), Map.of());
    }

    @Test
    void shouldFollowANameToItsNewAddress() throws IOException {
        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2), "127.0.0.2")) {
            one.links.names.service = at("127.0.0.3");
            one.connect(named(two));
            Await.until("it has failed", () -> !one.links.status().get(2).fault().isEmpty());

            one.links.names.service = at("127.0.0.2");

            one.awaitUp(2);
        }
    }

    @Test
    void shouldDialAndListenAtTheAddressesOfTheLastStart() throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "damaged\n\377 line\n");
        try (TestNode earlier = new TestNode(cluster.identity(1))) {
            earlier.links.keepHostNamesIn(hosts);
            earlier.links.names.service = at("127.0.0.2");
            earlier.links.listenOnHosts(Set.of(NAME));
            awaitSaved(hosts);
        }

        try (TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            for (TestNode node : List.of(one, two)) {
                node.links.names.service = this::hang;
                node.links.keepHostNamesIn(hosts);
            }
            two.links.listenOnHosts(Set.of(NAME));
            two.onLoop(() -> {});
            one.connect(named(two));

            one.awaitUp(2);
        }
    }

    @Test
    void shouldListenOnANameOnceItResolves() throws IOException {
        try (LogLines log = new LogLines();
                TestNode one = new TestNode(cluster.identity(1));
                TestNode two = new TestNode(cluster.identity(2))) {
            two.links.names.service = HostNameTest::fail;
            two.links.listenOnHosts(Set.of(NAME));
            log.await("cannot resolve the host name " + NAME + "; add it to /etc/hosts");
            one.connect(new Member(2, "node2", "127.0.0.2", two.port(), true));

            two.links.names.service = at("127.0.0.2");
            Await.until("it resolves", () -> two.links.names.resolveNow(NAME).isPresent());

            one.awaitUp(2);
        }
    }

    @Test
    void shouldNotStopTheLinksToOthersWhenNoMoreNamesCanWait() throws IOException {
        try (TestNode listener = new TestNode(cluster.identity(3));
                TestNode node = new TestNode(cluster.identity(1))) {
            node.links.names.threads.shutdown(); // refuses a name as a full queue does
            Member named = new Member(2, "node2", "node2.example", 5410, true);

            node.connect(named, listener.member());

            Await.until(
                    "the reason is known",
                    () ->
                            node.links
                                    .status()
                                    .get(2)
                                    .fault()
                                    .startsWith("too many host name lookups"));
            listener.awaitUp(1);
        }
    }

    /** Lets the name service give this address, and waits until the node has taken an answer. */
    private static void awaitAnswer(TestNode node, String address) {
        AtomicInteger lookupCount = new AtomicInteger();
        node.links.names.service =
                name -> {
                    lookupCount.incrementAndGet();
                    return InetAddress.getByName(address);
                };
        // The second lookup begins after the first one has ended.
        Await.until(
                "it has an answer",
                () -> node.links.names.resolveNow(NAME).isPresent() && lookupCount.get() > 1);
    }

    private static void awaitSaved(Path hosts) throws IOException {
        Await.until("it is saved", () -> hosts.toFile().length() == SAVED.length());
        assertEquals(SAVED, Files.readString(hosts));
    }

    private static Member named(TestNode two) {
        return new Member(2, "node2", NAME, two.port(), true);
    }

    private static HostNames.Lookup at(String address) {
        return name -> InetAddress.getByName(address);
    }

    private static InetAddress fail(String name) throws UnknownHostException {
        throw new UnknownHostException(name);
    }

    private InetAddress hang(String name) throws UnknownHostException {
        end.join();
        return fail(name);
    }
}
