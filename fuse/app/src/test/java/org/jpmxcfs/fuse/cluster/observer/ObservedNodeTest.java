package org.jpmxcfs.fuse.cluster.observer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.ordering.ReportStore;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorExchange;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.PlannedStop;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.machine.PmxcfsCalls;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.fuse.status.PmxcfsState;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.sqlite.PeerDatabase;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** An observer beside a program that writes the database as pmxcfs does. */
class ObservedNodeTest {
    private static final int CHANGES = 5_000;
    private static final int BEHIND_MAX = 50;
    private static final int WRITER = 3;
    private static final int SAVES_MAX = 600;
    private static final long SAVE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** For tests that wait for a comparison with the mount. */
    private static final LongSupplier FAST_CLOCK = () -> 10 * System.nanoTime();

    @TempDir private Path directory;
    private Path database;
    private Path mount;
    private PmxcfsCalls pmxcfs;
    private PeerDatabase peer;
    private StoredNode node;
    private ObservedNode observer;

    @BeforeEach
    void start() throws Exception {
        database = directory.resolve("config.db");
        mount = Files.createDirectory(directory.resolve("mount"));
        peer = new PeerDatabase(database, WRITER);
        node = StoredNode.open(directory.resolve("observed"));
        begin();
    }

    private void begin() throws IOException {
        begin(System::nanoTime);
    }

    private void begin(LongSupplier nanoClock) throws IOException {
        pmxcfs = new PmxcfsCalls(mount);
        observer =
                new ObservedNode(
                        "node1",
                        node.data(),
                        node.journal,
                        node.materializer,
                        database,
                        pmxcfs,
                        new ReportStore.OfDaemon(new StatusEntries("node1", () -> 0)),
                        nanoClock);
        observer.begin(null);
        awaitEquality();
    }

    @AfterEach
    void stop() throws Exception {
        observer.close();
        node.close();
        peer.close();
    }

    @Test
    @Tag("slow")
    void shouldNotCopyALogLineAgainThatWasRedacted() throws Exception {
        // given
        String line =
                "{\"uid\": 1, \"time\": 1800000000, \"pri\": 6, \"tag\": \"pvedaemon\", \"pid\": 5, \"node\": \"node3\", \"user\": \"alice@pve\", \"msg\": \"%s\"},\n";
        Path log = Files.writeString(mount.resolve(".clusterlog"), line.formatted("pw tiger"));
        Until.holds("copied", () -> logTexts().contains("pw tiger"));
        node.materializer.editLog(stored -> stored.withText("pw <***>"));
        observer.close();

        // when
        String next = line.formatted("pw lions and more").replace("uid\": 1", "uid\": 2");
        Files.writeString(log, next + line.formatted("pw tiger"));
        begin();

        // then
        Until.holds("copied", () -> logTexts().contains("pw lions and more"));
        assertEquals(List.of("pw lions and more", "pw <***>"), logTexts());
    }

    @Test
    void shouldReportTheHiddenFilesOfPmxcfsUntilTheyAreGone() throws Exception {
        // given
        observer.close();
        long orphan = peer.create(999, "orphan");

        // when
        begin();

        // then
        Until.holds("reported", () -> node.materializer.hiddenFiles().size() == 1);
        observer.close();
        peer.delete(orphan);
        begin();
        Until.holds("cleared", () -> node.materializer.hiddenFiles().isEmpty());
    }

    private List<String> logTexts() {
        return node.materializer.tree().clusterLog().newest(10).stream()
                .map(LogLine::text)
                .toList();
    }

    @Test
    void shouldAwaitTheWriterOfCorosyncConfBeyondThePauseOfPmxcfs() {
        Location copy = Location.of("copy");
        Location conf = Location.of("corosync.conf");

        assertEquals(9, extraWaitSeconds("corosync.conf", new Mutation.Delete(conf)));
        assertEquals(9, extraWaitSeconds("copy", new Mutation.Rename(copy, conf)));
        assertEquals(0, extraWaitSeconds("corosync.conf", new Mutation.Rename(conf, copy)));
        assertEquals(0, extraWaitSeconds("copy", new Mutation.Delete(copy)));
    }

    @ParameterizedTest
    @CsvSource({"0, 50", "3, 50", "32, 512", "64, 1000", "128, 1000"})
    void shouldAwaitAnAuthorBehindMoreChangesInALargerCluster(int nodeCount, int changeCount) {
        assertEquals(changeCount, ObservedTree.hurryFrom(nodeCount));
    }

    private long extraWaitSeconds(String path, Mutation mutation) {
        ChangeAuthors.Change change =
                new ChangeAuthors.Change(WRITER, 0, path, mutation, new Arrival(0, 0));
        return TimeUnit.NANOSECONDS.toSeconds(
                ChangeAuthors.answered(change, node.materializer.tree()).readNanos());
    }

    @Test
    @Tag("slow")
    void shouldRecordEveryChangeAsOneEntry() throws Exception {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        long before = node.lastIndex();
        for (int i = 0; i < CHANGES; i++) {
            peer.change(random);
            if (i % BEHIND_MAX == 0) { // the log of the database holds a few hundred
                Until.holds("followed", () -> node.materializer.tree().version() == peer.version());
            }
        }
        awaitEquality();
        assertEquals(before + CHANGES, node.lastIndex(), "seed " + seed);
    }

    @Test
    void shouldHaveEachChangeAsSoonAsItHasCaughtUp() throws Exception {
        Random random = TestSeed.random();
        for (int i = 0; i < BEHIND_MAX; i++) {
            peer.change(random);

            observer.catchUp();

            assertEquals(peer.version(), node.materializer.tree().version());
        }
    }

    /** Each save waits a second for its author, and by then further saves are waiting. */
    @Test
    @Tag("slow")
    void shouldCatchUpAndStopBesideAWriterThatNeverPauses() throws Exception {
        // given
        long home = peer.makeDirectory(peer.makeDirectory(0, "nodes"), "node3");
        long guests = peer.makeDirectory(home, "qemu-server");
        long guest = peer.create(guests, "100.conf");
        CompletableFuture<Void> caughtUp = CompletableFuture.runAsync(this::catchUp);

        // when
        for (int cores = 1; !caughtUp.isDone(); cores++) {
            assertTrue(cores < SAVES_MAX, "it has not caught up");
            peer.write(guest, guests, "100.conf", bytes("cores: %04d\n".formatted(cores)));
            LockSupport.parkNanos(SAVE_INTERVAL_NANOS);
        }
        caughtUp.join();
        observer.close();

        // then
        assertEquals(peer.version(), node.materializer.tree().version());
        begin();
    }

    private void catchUp() {
        try {
            observer.catchUp();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldTakeOverWhatHasChangedWhileItWasOff() throws Exception {
        // given
        long file = peer.create(0, "storage.cfg");
        awaitEquality();
        observer.close();
        peer.write(file, 0, "storage.cfg", bytes("dir: local"));
        peer.delete(peer.create(0, "other"));

        // when
        begin();
        peer.write(file, 0, "storage.cfg", bytes("dir: other"));

        // then
        awaitEquality();
    }

    @Test
    void shouldNameAPlannedStopUntilTheFirstOrdinaryChange() throws Exception {
        // given
        long merged = peer.create(0, "merged");
        long later = peer.create(0, "later");
        awaitEquality();
        observer.close();
        PlannedStop.note(node.data(), Instant.now());
        peer.create(0, "missed");

        // when
        begin();
        peer.jump(peer.version() + 5, merged);
        awaitEquality();
        peer.create(0, "ordinary");
        peer.jump(peer.version() + 5, later);
        awaitEquality();

        // then
        String steps = history("--steps");
        assertEquals(
                2, steps.lines().filter(line -> line.contains(PlannedStop.REASON)).count(), steps);
        assertTrue(steps.contains("several changes at once"), steps);
    }

    @ParameterizedTest
    @CsvSource({
        "boot, changed during a reboot or restart)",
        "key, taken back during a reboot or restart: priv/authorized_keys)",
        "key in place, taken back during a reboot or restart: priv/authorized_keys)",
        "guest, taken back during a reboot or restart: nodes/100.conf)",
        "logged guest, taken back during a reboot or restart: qmdestroy 100)"
    })
    void shouldFindWhatWasTakenBackDuringAPlannedStop(String missed, String reason)
            throws Exception {
        // given
        byte[] keys = Names.toBytes("ssh-ed25519 AAAA root\n");
        long priv = peer.makeDirectory(0, "priv");
        long file = replaceKeys(priv, 0, keys);
        awaitEquality();
        observer.close();
        PlannedStop.note(node.data(), Instant.now());
        switch (missed) {
            case "key" -> file = replaceKeys(priv, file, Names.toBytes("ssh-ed25519 BBBB eve\n"));
            case "key in place" -> peer.write(file, priv, "authorized_keys", keys);
            case "guest" -> peer.delete(peer.create(peer.makeDirectory(0, "nodes"), "100.conf"));
            case "logged guest" -> {
                peer.jump(peer.version() + 5, 0);
                Files.writeString(
                        mount.resolve(".clusterlog"),
                        "{\"uid\": 1, \"time\": 4000000000, \"pri\": 6, \"tag\": \"pvedaemon\","
                                + " \"pid\": 7, \"node\": \"node2\", \"user\": \"eve@pve\", \"msg\":"
                                + " \"starting task UPID:node2:00000008:1:1:qmdestroy:100:eve@pve:\"}");
            }
            default -> {}
        }
        replaceKeys(priv, file, keys); // as each boot does

        // when
        begin();

        // then
        String steps = history("--steps", "--all");
        assertTrue(steps.contains(reason), steps);
    }

    private long replaceKeys(long priv, long replaced, byte[] content) throws Exception {
        String temporary = "authorized_keys.tmp.7";
        long file = peer.create(priv, temporary);
        peer.write(file, priv, temporary, content);
        peer.rename(file, priv, "authorized_keys", content, replaced);
        return file;
    }

    /** The observer sees the new log before, during or after the merge that is its first write. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("slow")
    void shouldBlameNoOtherProgramForTheMergeAfterAStartOfPmxcfs(boolean isReboot)
            throws Exception {
        for (int delayMicros = 0; delayMicros < 8_000; delayMicros += 400) {
            // given
            long merged = peer.create(0, "merged");
            awaitEquality();
            peer.close();
            if (isReboot) {
                observer.close();
                PlannedStop.note(node.data(), Instant.now());
                begin();
            }

            // when
            peer = new PeerDatabase(database, WRITER);
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(delayMicros));
            peer.jump(peer.version() + 5, merged);
            awaitEquality();
        }

        // then
        String steps = history("--steps", "--all");
        String reason = isReboot ? PlannedStop.REASON : "several changes at once";
        assertEquals(20, steps.lines().filter(line -> line.contains(reason)).count(), steps);
    }

    @Test
    void shouldFollowTheNextDatabaseWhenItIsReplaced() throws Exception {
        // given
        peer.create(0, "before");
        awaitEquality();

        // when
        peer.close();
        for (String ending : List.of("", "-wal", "-shm")) {
            Files.deleteIfExists(Path.of(database + ending));
        }
        peer = new PeerDatabase(database, WRITER);
        peer.create(0, "after");

        // then
        awaitEquality();
        assertTrue(node.materializer.tree().find("after") != null);
    }

    @Test
    void shouldTakeOverAMergeOfNodesThatLowersTheVersion() throws Exception {
        // given
        List<Long> files = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            files.add(peer.create(0, "file" + i));
        }
        awaitEquality();

        // when
        peer.jump(peer.version() - 1, files.get(9));

        // then
        awaitEquality();
        peer.create(0, "later");
        awaitEquality();
    }

    /** What came before the copy of the database was made is known by more than its version. */
    @Test
    void shouldMissNothingWhereAMergeReturnsToTheVersionOfACopy() throws Exception {
        // given a merge while a copy is taken over
        observer.close();
        peer.setTime(1_000);
        long removed = peer.create(0, "removed");
        peer.create(0, "kept");
        AtomicBoolean isMerged = new AtomicBoolean();
        InstantSource clock =
                () -> {
                    if (!isMerged.getAndSet(true)) {
                        merge(removed);
                    }
                    return Instant.now();
                };
        ClaimLedger ledger = new ClaimLedger("node1", node.materializer, System::nanoTime);
        ChangeAuthors nobody =
                new ChangeAuthors(
                        pmxcfs,
                        node.materializer::tree,
                        ledger.nodes(),
                        new PeerLog(pmxcfs),
                        new RequestUsers(
                                directory.resolve("access.log"),
                                "node1",
                                node.materializer::tree,
                                List::of,
                                clock,
                                (line, by) -> {}));

        // when
        try (nobody;
                ObservedTree tree =
                        new ObservedTree(
                                database,
                                directory.resolve("copy"),
                                node.journal,
                                node.materializer,
                                nobody,
                                ledger,
                                new AuthorExchange(ledger, late -> {}),
                                clock,
                                "test")) {
            tree.follow();
        }

        // then
        assertTrue(isMerged.get());
        assertTrue(isEqual());
    }

    private void merge(long removed) {
        try {
            peer.setTime(2_000);
            peer.jump(peer.version(), removed);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldGoOnWhenAnotherProgramDeletesTheLog() throws Exception {
        // given
        long file = peer.create(0, "storage.cfg");
        awaitEquality();
        long before = node.lastIndex();

        // when
        peer.loseLog();
        peer.write(file, 0, "storage.cfg", bytes("dir: local"));
        awaitEquality();
        peer.write(file, 0, "storage.cfg", bytes("dir: other"));
        awaitEquality();

        // then
        assertEquals(before + 2, node.lastIndex());
        assertEquals("dir: other", content("storage.cfg"));

        // when it starts while the log has no name
        observer.close();
        peer.write(file, 0, "storage.cfg", bytes("dir: third"));
        begin();
        peer.create(0, "later");
        awaitEquality();

        // then
        assertEquals("dir: third", content("storage.cfg"));
    }

    @Test
    void shouldNoticeAnEditOfTheDatabaseWhilePmxcfsIsStopped() throws Exception {
        // given
        peer.write(peer.create(0, "storage.cfg"), 0, "storage.cfg", bytes("dir: local"));
        awaitEquality();

        // when
        peer.close();
        PeerDatabase.edit(
                database,
                "PRAGMA journal_mode=DELETE",
                "UPDATE tree SET data = CAST('dir: other' AS BLOB) WHERE name = 'storage.cfg'");
        peer = new PeerDatabase(database, WRITER);

        // then
        Until.holds("the edit", () -> content("storage.cfg").equals("dir: other"));
    }

    @Test
    void shouldKeepEachChangeThatComesWithAComparison() throws Exception {
        // given
        long before = node.lastIndex();

        // when each start of pmxcfs causes a comparison
        for (int i = 0; i < 10; i++) {
            peer.close();
            peer = new PeerDatabase(database, WRITER);
            peer.create(0, "file" + i);
            awaitEquality();
        }

        // then
        assertEquals(before + 10, node.lastIndex());
    }

    @Test
    @Tag("slow")
    void shouldSayWhyPmxcfsTakesNoChangesAndThatItMovesOnUnnoticed() throws Exception {
        observer.close();
        begin(FAST_CLOCK);
        assertTrue(observer.trouble().orElseThrow().contains("systemctl start pve-cluster"));
        assertEquals(PmxcfsState.NOT_RUNNING, observer.status().pmxcfs());

        // when the mount has a file that the database lacks
        Files.createSymbolicLink(mount.resolve("local"), Path.of("nodes/node1"));
        Files.writeString(mount.resolve(".version"), "{}");
        Files.createFile(mount.resolve("storage.cfg"));

        // then
        Until.holds(
                "in trouble",
                () -> observer.trouble().orElse("").contains("pmxcfs has changed storage.cfg"));

        // also without quorum, when pmxcfs takes the right to write from this entry
        Path own = mount.resolve("local");
        Files.delete(own);
        Files.createFile(own, PosixFilePermissions.asFileAttribute(Set.of()));
        Until.holds("without quorum", () -> observer.trouble().orElse("").contains("no quorum"));
        assertTrue(observer.trouble().orElseThrow().contains("pmxcfs has changed storage.cfg"));
        assertEquals(PmxcfsState.AHEAD, observer.status().pmxcfs());
        Files.setPosixFilePermissions(own, Set.of(PosixFilePermission.OWNER_WRITE));
        Until.holds("quorate", observer::isQuorate);

        // when
        peer.create(0, "storage.cfg");
        awaitEquality();

        // then
        assertEquals(Optional.empty(), observer.trouble());
    }

    @Test
    @Tag("slow")
    void shouldRecordTheLastChangeBeforeAHangOfPmxcfsAndGoOnAfterIt() throws Exception {
        // given a save on another node, whose user is looked up in the cluster log
        String conf = "nodelist {\n  node {\n    name: node3\n    nodeid: 3\n  }\n}\n";
        peer.write(peer.create(0, "corosync.conf"), 0, "corosync.conf", bytes(conf));
        long node3 = peer.makeDirectory(peer.makeDirectory(0, "nodes"), "node3");
        long guests = peer.makeDirectory(node3, "qemu-server");
        Files.createSymbolicLink(mount.resolve("local"), Path.of("nodes/node1"));
        awaitEquality();

        // when nothing answers a read of that log
        Path log = mount.resolve(".clusterlog");
        assertEquals(0, new ProcessBuilder("mkfifo", log.toString()).start().waitFor());
        peer.create(guests, "100.conf.tmp.5");

        // then
        awaitEquality();
        Until.holds("hung", () -> observer.status().pmxcfs() == PmxcfsState.HUNG);
        assertFalse(observer.isQuorate());
        observer.catchUp();
        Mutation create = new Mutation.Create(Location.of("refused"));
        assertEquals(Refusal.TIMED_OUT, observer.submit(create).refusal());

        // when
        RandomAccessFile writer = new RandomAccessFile(log.toFile(), "rw");
        Files.delete(log);
        writer.close();

        // then
        Until.holds("recovered", () -> observer.trouble().isEmpty());
        assertFalse(Files.exists(mount.resolve("refused")));
    }

    @Test
    @Tag("slow")
    void shouldCatchUpWhenOnlyTheMountShowsThatPmxcfsHasMovedOn() throws Exception {
        // given
        observer.close();
        peer.close();
        Path other = Files.copy(database, directory.resolve("other.db"));
        try (PeerDatabase ahead = new PeerDatabase(other, WRITER)) {
            ahead.create(0, "storage.cfg");
        }
        begin(FAST_CLOCK);

        // when the database changes without a trace in any log
        Files.write(database, Files.readAllBytes(other), StandardOpenOption.WRITE);
        Files.writeString(mount.resolve(".version"), "{}");
        Files.createFile(mount.resolve("storage.cfg"));

        // then
        Until.holds("caught up", () -> node.materializer.tree().find("storage.cfg") != null);
        assertTrue(history("--steps").contains("changed unnoticed"));
    }

    @Test
    void shouldShowWhatWasMissedUnlessItIsOnlyTheStateOfServices() throws Exception {
        // given
        long users = peer.create(0, "user.cfg");
        long ha = peer.makeDirectory(0, "ha");
        long state = peer.create(ha, "manager_status");
        awaitEquality();

        // when
        observer.close();
        peer.write(state, ha, "manager_status", bytes("{}"));
        begin();
        observer.close();
        peer.write(users, 0, "user.cfg", bytes("user:bob@pve:\n"));
        peer.write(state, ha, "manager_status", bytes("{ }"));
        begin();

        // then
        List<String> gaps = history().lines().filter(line -> line.contains("config.db")).toList();
        assertEquals(1, gaps.size(), gaps::toString);
        assertTrue(gaps.get(0).matches(".* unknown +history +not recorded .*"), gaps::toString);
        assertTrue(history().matches("(?s).* user bob@pve +created\n.*"), history());
        assertTrue(history("user.cfg", "-p", "-n", "1").contains("+user:bob@pve:"));
        assertTrue(history("-p").contains("+user:bob@pve:"));
        assertFalse(history("-p").contains("manager_status"));
    }

    @ParameterizedTest
    @CsvSource({
        // A line of node3 by process 5, its age, what then happens to VM 100, and who is named.
        "update VM 100: -description \\\\nas\\docs, 0, saved by 5, alice@pve",
        "update VM 100: -cores 4, 5, saved by 5, node3",
        "update VM 100: -cores 4, 0, saved by 6, node3",
        "update VM 101: -cores 4, 0, saved by 5, node3",
        "update VM 100: -cores 4, 0, written, node3",
        "vncproxy, 0, written, node3",
        "vncproxy, 0, deleted, node3",
        "qmstop, 0, deleted, node3",
        "qmstop, 0, saved by 6, node3",
        "qmsnapshot, 600, saved by 7, alice@pve",
        "qmdestroy, 3, deleted, alice@pve",
        "qmdestroy ended, 3, deleted, node3",
        "qmigrate, 60, moved, alice@pve",
        "qmstart, 0, moved, node3",
        "qmstart, 0, recovered, pve-ha-crm"
    })
    @Tag("slow")
    void shouldNameAUserOfTheClusterLogOnlyIfThatIsCertain(
            String logged, long ageSeconds, String change, String expected) throws Exception {
        // given
        observer.close();
        String conf = "nodelist {\n  node {\n    name: node3\n    nodeid: 3\n  }\n}\n";
        peer.write(peer.create(0, "corosync.conf"), 0, "corosync.conf", bytes(conf));
        long nodes = peer.makeDirectory(0, "nodes");
        long guests = peer.makeDirectory(peer.makeDirectory(nodes, "node2"), "qemu-server");
        long others = peer.makeDirectory(peer.makeDirectory(nodes, "node4"), "qemu-server");
        long guest = peer.create(guests, "100.conf");
        begin();
        long now = System.currentTimeMillis() / 1000 + 10; // a change of its own
        peer.setTime(now);
        String task =
                " task UPID:node3:00000007:00000001:00000001:%s:100:alice@pve:"
                        .formatted(logged.split(" ")[0]);
        String line =
                "{\"uid\": 1, \"time\": %d, \"pri\": 6, \"tag\": \"pvedaemon\", \"pid\": 5, \"node\": \"node3\", \"user\": \"alice@pve\", \"msg\": \"%s\"},\n";
        Files.writeString(
                mount.resolve(".clusterlog"),
                (logged.endsWith("ended") ? line.formatted(now - 1, "end" + task + " OK") : "")
                        + line.formatted(
                                now - ageSeconds,
                                logged.startsWith("update") ? logged : "starting" + task));

        // when
        byte[] content = bytes("cores: 4\n");
        if (change.equals("recovered")) {
            String state =
                    "{'master_node':'node3','service_status':{'vm:100':{'node':'node2','state':'recovery'}}}";
            long ha = peer.makeDirectory(0, "ha");
            peer.write(
                    peer.create(ha, "manager_status"),
                    ha,
                    "manager_status",
                    bytes(state.replace('\'', '"')));
        }
        switch (change) {
            case "written" -> peer.write(guest, guests, "100.conf", content);
            case "deleted" -> peer.delete(guest);
            case "moved", "recovered" -> peer.rename(guest, others, "100.conf", null, 0);
            default -> {
                String name = "100.conf.tmp." + change.substring("saved by ".length());
                long temporary = peer.create(guests, name);
                peer.write(temporary, guests, name, content);
                peer.rename(temporary, guests, "100.conf", content, guest);
            }
        }
        awaitEquality();

        // then
        JsonNode last = StatusJson.parse(history("nodes", "--json", "-n", "1"));
        JsonNode by = last.path("by");
        assertEquals(
                expected,
                by.path("apiUser").asString(by.path("program").asString("node3")),
                last::toString);
    }

    private String history(String... arguments) {
        List<String> all =
                new ArrayList<>(List.of("history", "--data-dir", node.data().toString()));
        all.addAll(List.of(arguments));
        return CommandRun.of(all.toArray(String[]::new)).out();
    }

    private String content(String path) {
        Tree tree = node.materializer.tree();
        return new String(tree.content(tree.find(path).inode()).toBytes(), StandardCharsets.UTF_8);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void awaitEquality() {
        Until.holds("the rows of version " + peer.version(), this::isEqual);
    }

    /** Whether the tree has the same rows as the database. */
    private boolean isEqual() throws IOException {
        if (node.materializer.tree().version() != peer.version()) {
            return false;
        }
        Path copy = directory.resolve("copy.db");
        LiveDatabase.copy(database, copy);
        try (DatabaseReader rows = DatabaseReader.openEdited(copy)) {
            Tree wanted = rows.loadEdited(new ArrayList<>());
            return TreeDifference.of(node.materializer.tree(), wanted).isEmpty();
        }
    }
}
