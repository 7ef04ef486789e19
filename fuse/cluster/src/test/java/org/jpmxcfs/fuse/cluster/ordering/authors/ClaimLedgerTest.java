package org.jpmxcfs.fuse.cluster.ordering.authors;

import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.ALICE;
import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.BOB;
import static org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.WORKER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.cluster.ordering.authors.ReportingNodes.Node;
import org.jpmxcfs.fuse.status.AuthorStatus.State;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.LateAuthor.Source;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClaimLedgerTest {
    private ReportingNodes cluster;
    private Node one;
    private Node two;
    private Node three;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = new ReportingNodes(directory);
        one = cluster.all.get(0);
        two = cluster.all.get(1);
        three = cluster.all.get(2);
    }

    @AfterEach
    void stop() throws IOException {
        cluster.close();
    }

    @Test
    void shouldNameTheStepsOfEachNodeOnceAndNoEntryInBetween() throws Exception {
        long start = three.stored.lastIndex();
        one.save(ALICE, "user.cfg", "a");
        one.change(WORKER, new Mutation.Create(Location.of("authkey.pub")));
        one.save(ALICE, "storage.cfg", "b");
        two.save(BOB, "user.cfg", "c");

        assertEquals(
                List.of(
                        new LateAuthor(start + 1, start + 3, 1, ALICE, Source.REPORT),
                        new LateAuthor(start + 5, start + 7, 1, ALICE, Source.REPORT)),
                three.read(one));
        assertEquals(
                List.of(new LateAuthor(start + 8, start + 10, 2, BOB, Source.REPORT)),
                three.read(two));
        assertEquals(List.of(), three.read(one));
    }

    @Test
    void shouldAwaitANodeWhoseLastReportIsOfAReplacedDatabase() throws Exception {
        long formerVersion = two.tree().version() + 100;
        two.ledger.receive(1, Optional.of(new AuthorReport(true, formerVersion, List.of())));

        one.save(new Author(0, 0, 8, "sed"), "user.cfg", "a");

        assertEquals(List.of(1), two.ledger.awaitedNodes());
        two.read(one);
        assertEquals(List.of(), two.ledger.awaitedNodes());
    }

    @Test
    void shouldNameEachLoggedRequestAsItsOriginDoes() throws Exception {
        // given two requests with the same text, the second with two saves
        long start = one.stored.lastIndex();
        for (String text : List.of("a", "b", "c")) {
            one.save(WORKER, "user.cfg", text);
        }
        assertEquals(
                List.of(new LateAuthor(start + 1, start + 9, 1, WORKER, Source.REPORT)),
                two.read(one));
        assertEquals(List.of(1), two.ledger.awaitedNodes());

        // when
        one.logRequest(start + 1, start + 3, ALICE);
        one.logRequest(start + 4, start + 9, ALICE);

        // then
        List<LateAuthor> requests =
                List.of(
                        new LateAuthor(start + 1, start + 3, 1, ALICE),
                        new LateAuthor(start + 4, start + 9, 1, ALICE));
        assertEquals(requests, two.read(one));
        assertEquals(List.of(), two.ledger.awaitedNodes());
        assertEquals(requests, three.read(one).subList(1, 3));
    }

    @Test
    void shouldPassOnTheAddressAlsoIfTheUserWasKnownBefore() throws Exception {
        // given
        long start = one.stored.lastIndex();
        Author announced = WORKER.workingFor("bob@pve", "update VM 100: -cores 4");
        one.save(WORKER, "user.cfg", "a");
        one.save(announced, "100.conf", "b");
        one.save(announced, "100.conf", "c");
        assertEquals(2, two.read(one).size());

        // when
        LateAuthor named = new LateAuthor(start + 1, start + 3, 1, ALICE).from("192.0.2.9");
        one.append(1, ALICE, named.message("node1"));
        one.append(
                1, BOB, new LateAuthor(start + 7, start + 9, 1, BOB).from("::1").message("node1"));

        // then
        assertEquals(
                List.of(
                        new LateAuthor(start + 7, start + 9, 1, announced, Source.REPORT, "::1"),
                        named),
                two.read(one));
        assertEquals(List.of(), two.read(one));
    }

    @Test
    void shouldPassOnThatANodeHasForwardedTheRequest() throws Exception {
        long start = one.stored.lastIndex();
        one.save(WORKER, "user.cfg", "a");
        two.read(one);

        LateAuthor named =
                new LateAuthor(start + 1, start + 3, 1, ALICE).from(LateAuthor.via("node3"));
        one.append(1, ALICE, named.message("node1"));

        assertEquals("via node3", named.client());
        assertEquals(List.of(named), two.read(one));
    }

    @Test
    void shouldNotTakeAClaimForAnotherStepWithTheSameVersion() throws Exception {
        // given a report from a history that the cluster has discarded
        one.isConnected = false;
        one.save(ALICE, "user.cfg", "a");
        cluster.seconds++;
        Location temporary = Location.of("user.cfg.tmp.70");
        two.append(1, Author.UNKNOWN, new Mutation.Create(temporary));
        three.append(1, Author.UNKNOWN, new Mutation.Create(Location.of("other")));

        assertEquals(List.of(), two.read(one));
        assertEquals(List.of(), three.read(one));
    }

    @Test
    void shouldCallTheUserOfACommandAsItsOriginDoes() throws Exception {
        Author command = new Author(0, Author.NO_LOGIN, 70, "qm");
        Author logged = WORKER.workingFor("root@pam", "update VM 100");
        Mutation create = new Mutation.Create(Location.of("100.conf"));
        one.append(1, command, create);
        two.append(1, logged, create);

        assertEquals(List.of(command), two.read(one).stream().map(LateAuthor::by).toList());
    }

    @Test
    void shouldLimitTheRateOfLargeReportsAndSendTheLastOne() throws Exception {
        // given a full report
        Location file = Location.of("busy.cfg");
        one.append(1, ALICE, new Mutation.Create(file));
        Mutation write = new Mutation.Truncate(file, 0);
        for (int i = 0; i < 600; i++) {
            one.append(1, i % 2 == 0 ? ALICE : BOB, write);
        }
        StatusEntries entries = new StatusEntries("node1", () -> 0);
        List<Long> sentNanos = new CopyOnWriteArrayList<>();
        entries.publishTo((_, _) -> sentNanos.add(System.nanoTime()));

        // when each report is followed by a change
        try (AuthorExchange exchange = new AuthorExchange(one.ledger, _ -> {})) {
            exchange.start(new ReportStore.OfDaemon(entries));
            for (int count = 1; count <= 6; count++) {
                int sent = count;
                Until.holds("report " + sent, () -> sentNanos.size() >= sent);
                if (count < 6) {
                    one.append(1, ALICE, write);
                }
            }
        }

        // then six reports of 32 KiB took longer than five rounds
        assertTrue(sentNanos.get(5) - sentNanos.get(0) > 1_800_000_000L, sentNanos::toString);
    }

    @Test
    void shouldLetANodeClaimOnlyItsOwnSteps() throws Exception {
        one.save(ALICE, "user.cfg", "a");

        three.ledger.receive(2, Optional.of(one.report()));

        assertEquals(List.of(), three.ledger.takeAuthors());
    }

    @Test
    void shouldHaveNothingToDoWhileOnlyServicesWrite() throws Exception {
        for (String directory : List.of("ha", "priv", "priv/lock")) {
            one.change(WORKER, new Mutation.MakeDirectory(Location.of(directory)));
        }
        two.read(one);
        List<String> wakeUps = new ArrayList<>();
        cluster.all.forEach(node -> node.ledger.onChange(() -> wakeUps.add("node" + node.id)));

        one.change(WORKER, new Mutation.MakeDirectory(Location.of("priv/lock/domain-ha")));
        one.save(WORKER, "ha/manager_status", "{}");
        one.save(WORKER, "ha/crm_commands", "");

        assertFalse(one.ledger.hasNews());
        assertEquals(List.of(), wakeUps);
    }

    @Test
    void shouldReportWhoHasMadeARequestToHa() throws Exception {
        one.change(WORKER, new Mutation.MakeDirectory(Location.of("ha")));
        two.read(one);

        one.save(ALICE, "ha/crm_commands", "arm-ha\n");
        long request = two.stored.lastIndex();
        one.save(WORKER, "ha/crm_commands", "");

        assertEquals(
                List.of(new LateAuthor(request, request, 1, ALICE, Source.REPORT)), two.read(one));
    }

    @Test
    void shouldTellWhyANodeNamesNobody() throws Exception {
        assertEquals(State.NONE, two.ledger.stateOf(1));

        one.save(Author.UNKNOWN, "user.cfg", "a");
        two.read(one);
        cluster.nanos.addAndGet(ClaimLedger.CLAIM_NANOS_MAX);
        assertEquals(State.REPORTING, two.ledger.stateOf(1));

        one.save(ALICE, "user.cfg", "b");
        assertEquals(State.REPORTING, two.ledger.stateOf(1));
        cluster.nanos.addAndGet(ClaimLedger.CLAIM_NANOS_MAX);
        assertEquals(State.SILENT, two.ledger.stateOf(1));
        assertEquals(List.of(), two.ledger.awaitedNodes());

        assertEquals(ALICE, two.read(one).getFirst().by());
        assertEquals(State.REPORTING, two.ledger.stateOf(1));

        two.ledger.receive(1, Optional.of(one.ledger.takeReport(false)));
        assertEquals(State.STOPPED, two.ledger.stateOf(1));
    }

    @Test
    void shouldKeepItsClaimsAcrossARestartAndPublishThemAgainIfTheyAreLost() throws Exception {
        // given
        StatusEntries entries = new StatusEntries("node1", () -> 0);
        try (AuthorExchange first = new AuthorExchange(one.ledger, _ -> {})) {
            entries.set(ReportStore.PERIODS_KEY, Names.toBytes("covers 0-9@1"));
            first.start(new ReportStore.OfDaemon(entries));
            one.save(ALICE, "user.cfg", "a");
            awaitClaims(entries, 3);
        }
        assertFalse(published(entries).orElseThrow().isRunning());
        assertEquals(Optional.empty(), entries.get("", ReportStore.PERIODS_KEY));

        // when
        one.restart();
        one.save(BOB, "user.cfg", "b");
        try (AuthorExchange second = new AuthorExchange(one.ledger, _ -> {})) {
            second.start(new ReportStore.OfDaemon(entries));
            awaitClaims(entries, 6);
            entries.set(AuthorReport.KEY, new byte[0]);
            second.refresh();

            // then
            awaitClaims(entries, 6);
        }
    }

    @Test
    void shouldIgnoreAMalformedReportAndReadTheOthers() throws Exception {
        one.save(ALICE, "user.cfg", "a");
        two.save(BOB, "user.cfg", "b");
        StatusEntries entries = new StatusEntries("node3", () -> 0);
        entries.receive("node1", AuthorReport.KEY, Names.toBytes("no report"));
        entries.receive("node2", AuthorReport.KEY, two.report().encode());
        List<Author> named = new CopyOnWriteArrayList<>();

        try (AuthorExchange exchange =
                new AuthorExchange(three.ledger, late -> named.add(late.by()))) {
            exchange.start(new ReportStore.OfDaemon(entries));

            Until.holds("named", () -> named.equals(List.of(BOB)));
            List<String> remarks = exchange.status(_ -> true).orElseThrow().remarks();
            assertEquals(1, remarks.size());
            assertTrue(remarks.getFirst().startsWith("no observer of this version runs on node1,"));
        }
    }

    @Test
    void shouldNameTheEditorsBetweenTwoTreesWithoutTheServicesOfProxmox() throws Exception {
        three.isConnected = false;
        one.save(new Author(0, Author.NO_LOGIN, 7, "pvecm"), "pve-www.key", "a");
        one.save(new Author(0, 0, 8, "sed"), "pve-www.key", "a");
        StatusEntries entries = new StatusEntries("node3", () -> 0);
        entries.receive("node1", AuthorReport.KEY, one.report().encode());

        try (AuthorExchange exchange = new AuthorExchange(three.ledger, _ -> {})) {
            exchange.start(new ReportStore.OfDaemon(entries));

            assertEquals(
                    List.of("a save by sed"),
                    exchange.editorsBetween(three.tree(), one.tree(), () -> {}));
        }
    }

    @Test
    void shouldReadOnlyTheReportThatHasChanged() throws Exception {
        StatusEntries entries = new StatusEntries("node3", () -> 0);
        try (AuthorExchange exchange = new AuthorExchange(three.ledger, _ -> {})) {
            // given that the first round has read all reports
            exchange.start(new ReportStore.OfDaemon(entries));
            awaitClaims(entries, 0);
            entries.receive("node1", AuthorReport.KEY, one.report().encode());
            entries.receive("node2", AuthorReport.KEY, two.report().encode());

            // when
            exchange.refresh(2);

            // then
            Until.holds("read", () -> three.ledger.stateOf(2) == State.REPORTING);
            assertEquals(State.NONE, three.ledger.stateOf(1));
        }
    }

    @Test
    void shouldStoreAnAuthorAfterTheJournalHasRefusedIt() throws Exception {
        one.save(ALICE, "user.cfg", "a");
        StatusEntries entries = new StatusEntries("node3", () -> 0);
        entries.receive("node1", AuthorReport.KEY, one.report().encode());
        List<Author> offered = new CopyOnWriteArrayList<>();
        AuthorExchange.Sink failingOnce =
                late -> {
                    offered.add(late.by());
                    if (offered.size() == 1) {
                        throw new IOException("No space left on device");
                    }
                };

        try (AuthorExchange exchange = new AuthorExchange(three.ledger, failingOnce)) {
            exchange.start(new ReportStore.OfDaemon(entries));

            Until.holds(
                    "offered again",
                    () -> {
                        exchange.refresh();
                        return offered.equals(List.of(ALICE, ALICE));
                    });
        }
    }

    private static void awaitClaims(StatusEntries entries, int count) {
        Until.holds(
                count + " claims",
                () -> published(entries).filter(last -> last.claims().size() == count).isPresent());
    }

    private static Optional<AuthorReport> published(StatusEntries entries)
            throws MalformedException {
        Optional<byte[]> value = entries.get("", AuthorReport.KEY);
        return value.isEmpty() ? Optional.empty() : Optional.of(AuthorReport.decode(value.get()));
    }
}
