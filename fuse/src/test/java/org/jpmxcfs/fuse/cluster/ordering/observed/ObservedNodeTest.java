package org.jpmxcfs.fuse.cluster.ordering.observed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.it.Until;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.PeerDatabase;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An observer beside a program that writes the database as pmxcfs does. */
class ObservedNodeTest {
    private static final int CHANGES = 5_000;
    private static final int BEHIND_MAX = 50;
    private static final int WRITER = 3;

    @TempDir private Path directory;
    private Path database;
    private PeerDatabase peer;
    private StoredNode node;
    private ObservedNode observer;

    @BeforeEach
    void start() throws Exception {
        database = directory.resolve("config.db");
        peer = new PeerDatabase(database, WRITER);
        node = StoredNode.open(directory.resolve("observed"));
        begin();
    }

    private void begin() throws IOException {
        observer =
                new ObservedNode(
                        "node1",
                        node.data(),
                        node.journal,
                        node.materializer,
                        database,
                        directory.resolve("not-mounted"));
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
        ChangeAuthors nobody =
                new ChangeAuthors(
                        directory, node.materializer::tree, "node1", new PeerLog(directory));

        // when
        try (nobody;
                ObservedTree tree =
                        new ObservedTree(
                                database,
                                directory.resolve("copy"),
                                node.journal,
                                node.materializer,
                                nobody,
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

    @ParameterizedTest
    @CsvSource({
        "node3, alice@pve, 0, true",
        "node3, alice@pve, 100, false", // too long ago
        "node3, bob@pve, 0, false", // one of two
        "node1, alice@pve, 0, true" // here, by a process that nobody has seen
    })
    void shouldNameAUserOfTheClusterLogOnlyIfThatIsCertain(
            String name, String user, long ageSeconds, boolean isNamed) throws Exception {
        // given
        String conf = "nodelist {\n  node {\n    name: %s\n    nodeid: 3\n  }\n}\n".formatted(name);
        peer.write(peer.create(0, "corosync.conf"), 0, "corosync.conf", bytes(conf));
        long now = System.currentTimeMillis() / 1000;
        peer.setTime(now);
        long time = now - ageSeconds;
        String line =
                "{\"time\":%d,\"pri\":6,\"tag\":\"pvedaemon\",\"pid\":5,\"node\":\"NODE\",\"user\":\"%s\",\"msg\":\"update VM 100: -cores 4\"}"
                        .replace("NODE", name);
        String others = user.equals("bob@pve") ? "," + line.formatted(time, "alice@pve") : "";
        Files.writeString(
                Files.createDirectories(directory.resolve("not-mounted")).resolve(".clusterlog"),
                "{\"data\":[" + line.formatted(time, user) + others + "]}");

        // when
        long directories = peer.makeDirectory(peer.makeDirectory(0, "nodes"), name);
        long guests = peer.makeDirectory(directories, "qemu-server");
        peer.write(peer.create(guests, "100.conf"), guests, "100.conf", bytes("cores: 4\n"));
        awaitEquality();

        // then
        CommandRun history = CommandRun.of("history", "--data-dir", node.data().toString());
        assertEquals(isNamed, history.out().contains(user), history::out);
        assertTrue(history.out().contains("100.conf"), history::out);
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
        DatabaseReader.copyOfPmxcfs(database, copy);
        try (DatabaseReader rows = DatabaseReader.openEdited(copy)) {
            Tree wanted = rows.loadEdited(new ArrayList<>());
            return TreeDifference.of(node.materializer.tree(), wanted).isEmpty();
        }
    }
}
