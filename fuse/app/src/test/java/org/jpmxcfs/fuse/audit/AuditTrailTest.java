package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.observer.HashRelay;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DatabaseImport;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.redaction.SoughtLines;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.redaction.RedactionSearch;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.audit.ChainHead;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.tree.WholeDigest;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AuditTrailTest {
    private static final String PASSWORD = "tiger-in-the-tank";
    private static final String FILE = "storage.cfg";

    @TempDir Path dataDir;

    @Test
    void shouldRemoveAPasswordFromAllVersionsThatHeldIt() throws Exception {
        List<Long> indexes = new ArrayList<>();
        byte[] digest;
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            for (String text :
                    List.of(
                            "nfs: a\n",
                            "nfs: a\n  password " + PASSWORD + "\n",
                            "nfs: a\n  password " + PASSWORD + "\n  size 2\n",
                            "nfs: a\n  size 2\n")) {
                node.files().replace(FILE, text.getBytes(StandardCharsets.US_ASCII));
                indexes.add(node.lastIndex());
                node.materializer.flush(); // the database gets each version
                keepReplaced(text);
            }
            node.write("other", "  password " + PASSWORD.toUpperCase());
            try (AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
                trail.advance();
                assertTrue(holdsPassword());

                // when
                redact(node, indexes.get(1));
                assertTrue(trail.redact());
                assertTrue(trail.redact());

                // then
                assertFalse(holdsPassword());
                trail.advance();
            }
            assertEquals("nfs: a\n", text(node, indexes.get(0)));
            assertTrue(isRemoved(node, indexes.get(1)));
            assertTrue(isRemoved(node, indexes.get(2)));
            assertEquals("nfs: a\n  size 2\n", text(node, indexes.get(3)));
            node.materializer.flush();
            digest = WholeDigest.of(node.materializer.tree());
        }
        CommandRun verify = CommandRun.of("audit", "verify", "--json", dataDir.toString());
        assertEquals("", verify.err());
        assertTrue(verify.out().contains("\"removedContents\":2"), verify.out());
        CommandRun history =
                CommandRun.of("history", "--steps", FILE, "--data-dir", dataDir.toString());
        assertEquals(
                2,
                history.out().lines().filter(l -> l.contains("content removed by anna")).count(),
                history.out());
        CommandRun newest =
                CommandRun.of(
                        "history", "--steps", FILE, "-n", "1", "--data-dir", dataDir.toString());
        assertEquals(2, newest.out().lines().count(), newest.out());
        assertFalse(newest.out().contains("content removed"), newest.out());
        // The journal still leads to the same tree.
        Files.delete(dataDir.resolve("config.db"));
        try (StoredNode rebuilt = StoredNode.open(dataDir)) {
            assertArrayEquals(digest, WholeDigest.of(rebuilt.materializer.tree()));
        }
    }

    @Test
    void shouldRemoveFromTheViewWhatIsNoKnownSecret() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir);
                AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
            // given
            node.files().replace(FILE, Names.toBytes("nfs: a\n  options " + PASSWORD + "\n"));
            long index = node.lastIndex();
            node.files().replace(FILE, Names.toBytes("nfs: a\n  size 2\n"));
            String[] blame = {"blame", FILE, "--at=" + index, "--data-dir=" + dataDir};
            assertTrue(CommandRun.of(blame).out().contains(PASSWORD));

            // when
            redact(node, index);
            assertTrue(trail.redact());

            // then
            assertFalse(holdsPassword());
            assertEquals(1, CommandRun.of(blame).status());
            assertTrue(
                    CommandRun.of("blame", FILE, "--data-dir=" + dataDir).out().contains("size"));
            assertFalse(holdsPassword());
        }
    }

    @Test
    void shouldNotDelayAStopByWorkThatIsNotDue() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            AuditTrail trail = trail(node, new StatusEntries("a", () -> 0));
            trail.start(node(node, new StatusEntries("a", () -> 0), Optional.empty()));
            // when
            trail.close();
            // then it has ended before the first run was due
            assertFalse(Files.exists(dataDir.resolve("journal/.audit/chain")));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "no JSON", "{\"format\":1}", "{\"format\":1,\"files\":[null]}"})
    void shouldRemoveAContentBesideAnUnreadableRecord(String record) throws Exception {
        try (StoredNode node = StoredNode.open(dataDir);
                AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
            // given
            node.files().replace(FILE, PASSWORD.getBytes(StandardCharsets.US_ASCII));
            long index = node.lastIndex();
            node.files().replace(FILE, "new".getBytes(StandardCharsets.US_ASCII));
            redact(node, index);
            node.files()
                    .replace(
                            "priv/jpmxcfs/redacted/redaction-0",
                            record.getBytes(StandardCharsets.US_ASCII));
            // when
            assertTrue(trail.redact());
            // then
            assertTrue(isRemoved(node, index));
        }
    }

    @Test
    void shouldSayWhyItDoesNotContinueUntilItDoes() throws Exception {
        Path chain = dataDir.resolve("journal/.audit/chain");
        try (StoredNode node = StoredNode.open(dataDir);
                AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
            // given
            Files.createDirectories(chain);
            // when, then
            trail.run();
            assertTrue(trail.trouble().contains("directory"), trail.trouble());
            Files.delete(chain);
            trail.run();
            assertEquals("", trail.trouble());
        }
    }

    @Test
    void shouldBeginANewChainAndNameTheDamagedOne() throws Exception {
        Path chain = dataDir.resolve("journal/.audit/chain");
        try (StoredNode node = StoredNode.open(dataDir);
                AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
            // given
            Files.createDirectories(chain.getParent());
            Files.writeString(chain, "x");
            // when
            trail.run();
            // then
            assertEquals("", trail.trouble());
            String warning = LossNote.in(node.data()).warning().orElseThrow();
            assertTrue(warning.startsWith(chain + " was damaged"), warning);
        }
    }

    @Test
    void shouldSayThatAKnownHashIsOlderThanTheJournal() throws Exception {
        // given
        try (StoredNode node = StoredNode.open(dataDir)) {
            node.write("file", "x");
            node.journal.sync(node.lastIndex());
            try (AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
                trail.advance();
            }
        }
        String old = "0:" + "ab".repeat(32);
        // when
        CommandRun text = CommandRun.of("audit", "verify", "--known", old, dataDir.toString());
        CommandRun json =
                CommandRun.of("audit", "verify", "--json", "--known", old, dataDir.toString());
        // then
        assertEquals("", text.err());
        assertTrue(text.out().contains("entry 0 is older than the verified"), text.out());
        assertTrue(json.out().contains("\"knownTooOld\":[0]"), json.out());
    }

    @Test
    void shouldRefuseWhatThePresentFileStillHolds() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            node.files().replace(FILE, PASSWORD.getBytes(StandardCharsets.US_ASCII));
            long index = node.lastIndex();
            String message =
                    assertThrows(UserException.class, () -> redact(node, index)).getMessage();
            assertTrue(message.contains("change the file first"), message);
        }
    }

    @Test
    void shouldRemoveAPasswordFromTheStateThatTheHistoryBeginsWith() throws Exception {
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.files().replace(FILE, PASSWORD.getBytes(StandardCharsets.US_ASCII));
            node.materializer.flush();
            node.materializer.copyTo(dataDir.resolve("base.db"));
            long base = node.lastIndex();
            node.files().replace(FILE, "new".getBytes(StandardCharsets.US_ASCII));
            try (AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
                trail.advance();
                // when
                redact(node, base);
                trail.redact();
                assertTrue(trail.redact());
            }
            // then
            assertTrue(isRemoved(node, base));
            assertFalse(
                    new String(
                                    Files.readAllBytes(dataDir.resolve("base.db")),
                                    StandardCharsets.ISO_8859_1)
                            .contains(PASSWORD));
        }
    }

    @Test
    void shouldRemoveAPasswordFromABaseThatIsReplacedMeanwhile() throws Exception {
        Path base = dataDir.resolve("base.db");
        try (StoredNode node = StoredNode.open(dataDir)) {
            // given
            node.write("first", "x");
            node.materializer.copyTo(base);
            node.files().replace(FILE, PASSWORD.getBytes(StandardCharsets.US_ASCII));
            long index = node.lastIndex();
            node.materializer.copyTo(dataDir.resolve("newer"));
            node.files().replace(FILE, "new".getBytes(StandardCharsets.US_ASCII));
            redact(node, index);
            ReentrantLock lock = node.materializer.baseLock();
            try (AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
                CompletableFuture<Void> removal;
                lock.lock();
                try {
                    // when
                    removal = CompletableFuture.runAsync(() -> redactUnchecked(trail));
                    Until.holds(
                            "it waits for the lock",
                            () -> lock.hasQueuedThreads() || removal.isDone());
                    assertFalse(removal.isDone());
                    Files.move(dataDir.resolve("newer"), base, StandardCopyOption.REPLACE_EXISTING);
                } finally {
                    lock.unlock();
                }
                removal.get(10, TimeUnit.MINUTES);
            }
            // then
            assertEquals(index, DatabasePosition.of(base).orElseThrow().appliedIndex());
            assertFalse(contains(Files.readAllBytes(base)));
        }
    }

    /** Some commands keep the files that they replace. */
    private void keepReplaced(String text) throws IOException {
        Path directory = DatedCopy.nameOf(dataDir.resolve("replaced"), Instant.now());
        Files.createDirectories(directory.resolve("etc/pve"));
        Files.writeString(directory.resolve("etc/pve").resolve(FILE), text);
    }

    /** A journal of an earlier version has no chain before this one opens it. */
    @Test
    void shouldNotVouchForEntriesFromBeforeTheChain() throws Exception {
        // given
        long older;
        long last;
        try (StoredNode node = StoredNode.open(dataDir)) {
            node.write("file", "x");
            older = node.lastIndex();
            node.journal.sync(older);
            try (AuditTrail trail = trail(node, new StatusEntries("a", () -> 0))) {
                trail.advance();
                node.write("file", "y");
                last = node.lastIndex();
            }
        }
        // when
        String out = CommandRun.of("audit", "verify", dataDir.toString()).out();
        Files.delete(dataDir.resolve("journal/.audit/begun"));
        String unknown = CommandRun.of("audit", "verify", dataDir.toString()).out();
        // then
        assertTrue(out.contains(" to " + last + "\n"), out);
        assertTrue(
                out.contains("Entries up to " + older + " have not been altered since that"), out);
        assertFalse(unknown.contains("since they were written"), unknown);
    }

    private static void redactUnchecked(AuditTrail trail) {
        try {
            assertTrue(trail.redact());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Beside Corosync, a node that was away gets files as rows of another tree. */
    @Test
    void shouldRemoveAPasswordThatCameWithTheTreeOfAnotherNode() throws Exception {
        byte[] digest;
        try (StoredNode a = StoredNode.open(dataDir.resolve("a"));
                StoredNode b = StoredNode.open(dataDir.resolve("b"))) {
            // given
            a.files().replace(FILE, PASSWORD.getBytes(StandardCharsets.US_ASCII));
            long index = a.lastIndex();
            takeOver(a, b);
            long transferred = b.lastIndex();
            a.write("other", "x");
            takeOver(a, b);
            a.files().replace(FILE, "new".getBytes(StandardCharsets.US_ASCII));
            a.write("last", "x");
            redact(a, index);
            takeOver(a, b);
            assertEquals(PASSWORD, text(b, transferred));
            // when
            try (AuditTrail trail = trail(b, new StatusEntries("b", () -> 0))) {
                trail.advance();
                assertTrue(trail.redact());
            }
            // then
            assertTrue(isRemoved(b, transferred));
            digest = WholeDigest.of(b.materializer.tree());
            b.materializer.flush();
        }
        Path ofB = dataDir.resolve("b");
        CommandRun verify = CommandRun.of("audit", "verify", "--json", ofB.toString());
        assertEquals("", verify.err());
        Files.delete(ofB.resolve("config.db"));
        try (StoredNode rebuilt = StoredNode.open(ofB)) {
            assertArrayEquals(digest, WholeDigest.of(rebuilt.materializer.tree()));
        }
    }

    private static void takeOver(StoredNode from, StoredNode to) throws IOException {
        new DatabaseImport(to.journal, to.materializer, InstantSource.system())
                .importTree(from.materializer.tree(), 0, "synchronisation");
    }

    @Test
    void shouldRememberAHashOfEachHourAndAfterAWeekOfEachDay() throws Exception {
        // given
        Files.createDirectories(dataDir.resolve("journal/.audit"));
        DataDirectory data = new DataDirectory(dataDir);
        KnownHashes hashes = KnownHashes.of(data);
        UUID journal = UUID.randomUUID();
        // when
        for (int hour = 0; hour < 40 * 24; hour++) {
            long millis = TimeUnit.HOURS.toMillis(hour);
            hashes.add(
                    new KnownHashes.Known(
                            "b", "a", millis, new ChainHead(journal, hour, "x"), false));
        }
        hashes.save();
        // then 7 days by the hour, and the last hash of 32 days before
        assertEquals(7 * 24 + 1 + 32, KnownHashes.of(data).all().size());
    }

    @Test
    void shouldRememberHashesWhateverAClockSaidForAWhile() throws Exception {
        // given
        Files.createDirectories(dataDir.resolve("journal/.audit"));
        DataDirectory data = new DataDirectory(dataDir);
        KnownHashes hashes = KnownHashes.of(data);
        UUID journal = UUID.randomUUID();
        for (int day = 0; day < 300; day++) {
            hashes.add(known(day, new ChainHead(journal, day, "x")));
        }
        // when: years ahead, and once in the past
        hashes.add(known(5_000, new ChainHead(journal, 300, "x")));
        hashes.add(known(-5_000, new ChainHead(journal, 301, "x")));
        hashes.save();
        hashes.add(known(300, new ChainHead(journal, 302, "x")));
        hashes.save();
        // then
        assertEquals(303, KnownHashes.of(data).all().size());
        assertEquals(302, hashes.newestBy("b").get(0).head().index());
    }

    /** The daemon repeats all redactions, and so replaces the file. */
    @Test
    void shouldShowTheHistoryAlsoBesideADamagedListOfRedactions() throws Exception {
        Files.createDirectories(dataDir.resolve("journal/.audit"));
        Files.write(dataDir.resolve("journal/.audit/redacted.json"), new byte[100]);

        RedactedEntries none = RedactedEntries.of(new DataDirectory(dataDir));

        assertEquals(Map.of(), none.byChange(null));
    }

    @Test
    void shouldNameTheMembersOfPmxcfs() throws Exception {
        // given
        Files.createDirectories(dataDir.resolve("journal/.audit"));
        DataDirectory data = new DataDirectory(dataDir);
        KnownHashes hashes = KnownHashes.of(data);
        hashes.add(known(1, new ChainHead(UUID.randomUUID(), 1, "x")));
        hashes.add(
                new KnownHashes.Known(
                        "b",
                        "c",
                        1,
                        new ChainHead(UUID.randomUUID(), 1, "x"),
                        /* ofObserver= */ true));
        hashes.save();
        String members = "'members':[{'name':'b','self':true},{'name':'a'},{'name':'c'}]}";

        // when, then
        for (String engine : List.of("corosync", "own")) {
            String status = "{'cluster':{'engine':'" + engine + "'}," + members;
            OrderStatus order =
                    StatusJson.read(status.replace('\'', '"').getBytes(), OrderStatus.class);
            assertEquals(
                    engine.equals("own") ? List.of() : List.of("c"),
                    KnownHashes.missing(order, data));
        }
    }

    private static KnownHashes.Known known(int day, ChainHead head) {
        return new KnownHashes.Known("b", "a", TimeUnit.DAYS.toMillis(day), head, false);
    }

    @Test
    void shouldTellOfItsNewestHashAlsoIfItRemembersManyJournals() throws Exception {
        StatusEntries entries = new StatusEntries("a", () -> 0);
        try (StoredNode a = StoredNode.open(dataDir);
                AuditTrail trail = trail(a, entries)) {
            // given
            trail.advance();
            for (int i = 0; i < 400; i++) {
                ChainHead head = new ChainHead(UUID.randomUUID(), i, "x".repeat(64));
                byte[] news = StatusJson.bytes(new KnownHashes.News(head, null, List.of()));
                entries.receive("b", "jpmxcfs-audit", news);
                trail.exchange(entries, 0);
            }
            a.write("f", "text");
            a.journal.sync(a.lastIndex());
            trail.advance();
            // when
            trail.exchange(entries, 0);
            // then
            byte[] told = entries.get("a", "jpmxcfs-audit").orElseThrow();
            KnownHashes.News news = StatusJson.read(told, KnownHashes.News.class);
            assertEquals(a.lastIndex(), news.head().index());
            assertEquals(90, news.known().size());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 128})
    void shouldKeepAndPublishTheLaterHashesOfThe31NextNodes(int nodeCount) throws Exception {
        // given this node in the last place but ten, and pmxcfs on a node after each one
        List<String> names = IntStream.range(0, nodeCount).mapToObj("n%03d"::formatted).toList();
        int own = nodeCount - 11;
        StatusEntries entries = new StatusEntries(names.get(own), () -> 0);
        try (StoredNode node = StoredNode.open(dataDir);
                AuditTrail trail = trail(names.get(own), node, entries)) {
            trail.advance();
            // when
            for (int index = 1; index <= 2; index++) {
                for (String name : names) {
                    ChainHead head = new ChainHead(new UUID(0, name.hashCode()), index, "x");
                    byte[] news = StatusJson.bytes(new KnownHashes.News(head, head, List.of()));
                    entries.receive(name, "jpmxcfs-audit", news);
                    entries.receive(name + "-pmxcfs", "version", new byte[] {1});
                }
                trail.exchange(entries, 0);
                long exchangedMillis = System.currentTimeMillis();
                Until.holds(
                        "the next hashes get a later time",
                        () -> System.currentTimeMillis() > exchangedMillis);
            }
        }
        // then
        List<String> next =
                IntStream.rangeClosed(own + 1, own + 31)
                        .mapToObj(place -> names.get(place % nodeCount))
                        .flatMap(name -> Stream.of(name, KnownHashes.archiveOf(name)))
                        .sorted()
                        .toList();
        byte[] published = entries.get(names.get(own), "jpmxcfs-audit").orElseThrow();
        List<KnownHashes.Known> kept = KnownHashes.of(new DataDirectory(dataDir)).all();
        assertEquals(next, ownersAt(2, StatusJson.read(published, KnownHashes.News.class).known()));
        assertEquals(next, ownersAt(2, kept));
        assertEquals(
                2 * (nodeCount - 1), kept.stream().map(KnownHashes.Known::of).distinct().count());
    }

    private static List<String> ownersAt(long index, List<KnownHashes.Known> hashes) {
        return hashes.stream()
                .filter(known -> known.head().index() == index)
                .map(KnownHashes.Known::of)
                .sorted()
                .toList();
    }

    @Test
    void shouldStoreTheHashesOfOtherNodesEachHour() throws Exception {
        StatusEntries entries = new StatusEntries("a", () -> 0);
        List<Long> stored = new ArrayList<>();
        try (StoredNode node = StoredNode.open(dataDir);
                AuditTrail trail = trail(node, entries)) {
            trail.advance();

            // when the entry of each hash is the minute in which it arrives
            for (long minute : List.of(1L, 60L, 62L, 121L, 123L)) {
                ChainHead head = new ChainHead(new UUID(0, 1), minute, "x");
                byte[] news = StatusJson.bytes(new KnownHashes.News(head, null, List.of()));
                entries.receive("b", "jpmxcfs-audit", news);
                trail.exchange(entries, TimeUnit.MINUTES.toNanos(minute));
                stored.add(KnownHashes.of(node.data()).newestBy("a").get(0).head().index());
            }
        }

        assertEquals(List.of(1L, 1L, 62L, 62L, 123L), stored);
    }

    @Test
    void shouldRememberTheHashesOfOtherNodes() throws Exception {
        Path other = dataDir.resolve("b");
        Path own = dataDir.resolve("a");
        StatusEntries entriesOfA = new StatusEntries("a", () -> 0);
        StatusEntries entriesOfB = new StatusEntries("b", () -> 0);
        entriesOfA.publishTo((key, value) -> entriesOfB.receive("a", key, value));
        entriesOfB.publishTo((key, value) -> entriesOfA.receive("b", key, value));
        try (StoredNode a = StoredNode.open(own);
                StoredNode b = StoredNode.open(other);
                AuditTrail trailOfA = trail(a, entriesOfA);
                AuditTrail trailOfB = trail("b", b, entriesOfB)) {
            // given
            a.write("file", "old");
            a.journal.sync(a.lastIndex());
            for (AuditTrail trail : List.of(trailOfA, trailOfB, trailOfA)) {
                trail.advance();
                trail.exchange(trail == trailOfB ? entriesOfB : entriesOfA, 0);
            }
        }
        CommandRun intact = CommandRun.of("audit", "verify", own.toString());
        assertEquals("", intact.err());
        assertTrue(intact.out().contains(" (b).\n"), intact.out());

        // when the history is written anew, with a new chain
        try (Stream<Path> files = Files.list(own.resolve("journal/.audit"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        try (StoredNode a = StoredNode.open(own);
                AuditTrail trail = trail(a, new StatusEntries("a", () -> 0))) {
            trail.advance();
        }

        // then only the other node knows
        CommandRun alone = CommandRun.of("audit", "verify", own.toString());
        assertEquals(0, alone.status(), alone.err());
        assertTrue(alone.out().contains("could have rewritten"), alone.out());
        CommandRun both = CommandRun.of("audit", "verify", own.toString(), other.toString());
        assertEquals(1, both.status());
        assertTrue(both.err().contains("was rewritten"), both.err());
    }

    @Test
    void shouldExchangeHashesBetweenAnObserverAndAServiceThroughPmxcfs() throws Exception {
        // given
        StatusEntries pmxcfs = new StatusEntries("a", () -> 0);
        StatusEntries ofObserver = new StatusEntries("a", () -> 0);
        StatusEntries ofService = new StatusEntries("b", () -> 0);
        pmxcfs.publishTo((key, value) -> ofService.receive("a", key, value));
        ofService.publishTo((key, value) -> pmxcfs.receive("b", key, value));
        try (StoredNode a = StoredNode.open(dataDir.resolve("a"));
                StoredNode b = StoredNode.open(dataDir.resolve("b"));
                AuditTrail observer = observerTrail(a, ofObserver, pmxcfs);
                AuditTrail service = trail("b", b, ofService)) {
            for (StoredNode node : List.of(a, b)) {
                node.write("file", "old");
                node.journal.sync(node.lastIndex());
            }
            // when
            for (int round = 0; round < 2; round++) {
                observer.run();
                service.run();
            }
        }
        // then
        String verified = CommandRun.of("audit", "verify", dataDir + "/a").out();
        assertTrue(verified.contains(" (b).\n"), verified);
        verified = CommandRun.of("audit", "verify", dataDir + "/b").out();
        assertTrue(verified.contains(" (a).\n"), verified);
        assertEquals(Optional.empty(), pmxcfs.get("a", "jpmxcfs-audit"), "older versions read it");
    }

    @Test
    void shouldNotTakeTheHashesOfACloneForItsOwn() throws Exception {
        // given
        StatusEntries pmxcfs = new StatusEntries("a", () -> 0);
        try (StoredNode a = StoredNode.open(dataDir);
                AuditTrail observer = observerTrail(a, new StatusEntries("a", () -> 0), pmxcfs)) {
            a.write("file", "old");
            a.journal.sync(a.lastIndex());
            ChainHead ofClone = new ChainHead(a.journal.id(), a.lastIndex(), "x");
            ChainHead ofThird = new ChainHead(UUID.randomUUID(), 1, "x");
            List<KnownHashes.Known> kept =
                    List.of(new KnownHashes.Known("c", "b", 1, ofClone, /* ofObserver= */ true));
            pmxcfs.receive(
                    "b",
                    AuditTrail.OBSERVER_KEY,
                    StatusJson.bytes(new KnownHashes.News(ofClone, null, List.of())));
            pmxcfs.receive(
                    "c",
                    AuditTrail.OBSERVER_KEY,
                    StatusJson.bytes(new KnownHashes.News(ofThird, null, kept)));
            // when
            observer.run();
        }
        // then
        assertEquals(
                List.of("c"),
                KnownHashes.of(new DataDirectory(dataDir)).all().stream()
                        .map(KnownHashes.Known::of)
                        .toList());
    }

    private static AuditTrail observerTrail(
            StoredNode node, StatusEntries entries, StatusEntries pmxcfs) {
        AuditTrail trail = trail(node, entries);
        AuditTrail.Relay relay =
                new HashRelay(entries, new ReportStore.OfDaemon(pmxcfs), () -> List.of("b", "c"));
        trail.use(node(node, entries, Optional.of(relay)));
        return trail;
    }

    static AuditTrail trail(StoredNode node, StatusEntries entries) {
        return trail("a", node, entries);
    }

    private static AuditTrail trail(String name, StoredNode node, StatusEntries entries) {
        AuditTrail trail =
                new AuditTrail(
                        node.data(),
                        node.data().path().resolve("replaced"),
                        name,
                        node.journal,
                        node.materializer,
                        node.archive,
                        Disclosure.HARMLESS::shownLength,
                        RedactionSearch::complete);
        trail.use(node(node, entries, Optional.empty()));
        return trail;
    }

    private static AuditTrail.Node node(
            StoredNode node, StatusEntries entries, Optional<AuditTrail.Relay> relay) {
        return new AuditTrail.Node() {
            @Override
            public Optional<AuditTrail.Relay> relay() {
                return relay;
            }

            @Override
            public StatusEntries entries() {
                return entries;
            }

            @Override
            public SharedFiles files() {
                return node.files();
            }

            @Override
            public void log(String line) {
                node.write("log", line);
            }
        };
    }

    private static void redact(StoredNode node, long index) throws IOException {
        try (OpenPast past = OpenPast.of(node.data())) {
            RedactionSearch.Sought lines = SoughtLines.linesOf(past, FILE, index);
            RedactionSearch.Found found =
                    RedactionSearch.of(past, FILE, lines, "anna", "a", ProgressListener.NONE);
            new Redactions(node.files()).add(found.redaction());
        }
    }

    private static String text(StoredNode node, long index) throws IOException {
        try (OpenPast past = OpenPast.of(node.data());
                PastState then = past.at(Moment.after(index), ProgressListener.NONE)) {
            return new String(then.content(FILE).orElseThrow(), StandardCharsets.US_ASCII);
        }
    }

    private static boolean isRemoved(StoredNode node, long index) throws IOException {
        return RemovedContent.isAll(text(node, index).getBytes(StandardCharsets.US_ASCII));
    }

    private boolean holdsPassword() throws IOException {
        Path directory = dataDir.resolve("journal");
        try (ReadOnlyJournal journal = ReadOnlyJournal.open(directory);
                JournalReader reader = journal.reader(1)) {
            for (Entry entry = reader.next(); entry != null; entry = reader.next()) {
                if (contains(RemovedContent.contentOf(entry))) {
                    return true;
                }
            }
        }
        for (Path file : StoredNode.stablePaths(dataDir)) {
            if (Files.isRegularFile(file) && contains(Files.readAllBytes(file))) {
                return true;
            }
        }
        return false;
    }

    private static boolean contains(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1).contains(PASSWORD);
    }
}
