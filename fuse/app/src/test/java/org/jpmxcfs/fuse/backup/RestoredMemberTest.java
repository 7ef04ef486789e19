package org.jpmxcfs.fuse.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.cluster.membership.TestMembers.Running;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members of a cluster over TLS, without mounts, that are lost and restored from archives. */
@Tag("slow")
class RestoredMemberTest {
    private static final long SILENCE_NANOS = Duration.ofSeconds(5).toNanos();

    @TempDir Path dir;
    private TestMembers members;

    @BeforeEach
    void prepare() {
        members = new TestMembers(dir);
    }

    @AfterEach
    void stop() throws Exception {
        members.stopAll();
    }

    @Test
    void shouldTakeItsPlaceAgainAndNeverDecideAlone() throws Exception {
        // given three members, and archives of two of them
        Running first = members.found();
        Running second = members.join("node2", first);
        Running third = members.join("node3", first);
        for (Running node : List.of(first, second, third)) {
            node.files.replace("of-" + node.name, node.name.getBytes());
        }
        // A majority has acknowledged them, which may lack the first one.
        Until.holds("it has all", () -> first.files.read("of-node3").isPresent());
        Path ofFirst = backUp(first);
        Path ofThird = backUp(third);

        // when one of them is lost, and the others go on
        members.stop(third);
        first.files.replace("later", "x".getBytes());
        Running returned = restore(ofThird, "node3");

        // then it gets everything, and counts again: with it alone the first one has a majority
        Until.holds("it has the tree", () -> returned.files.read("later").isPresent());
        assertEquals("node3", text(returned, "of-node3"));
        returned.files.replace("from-node3", "y".getBytes());
        members.stop(second);
        Until.holds("quorum", () -> returned.isQuorate() && first.isQuorate());
        returned.files.replace("two-of-three", "z".getBytes());

        // when all are lost, and only one is restored
        members.stopAll();
        Running alone = restore(ofFirst, "node1");

        // then it waits
        long end = System.nanoTime() + SILENCE_NANOS;
        while (System.nanoTime() - end < 0) {
            assertFalse(alone.isQuorate());
            LockSupport.parkNanos(SILENCE_NANOS / 50);
        }
        assertThrows(IOException.class, () -> alone.files.replace("x", new byte[1]));

        // until the administrator says that the others are lost
        members.stop(alone);
        Running anew = restore(ofFirst, "node1", "--new-cluster=again");
        Until.holds("quorum", anew::isQuorate);
        assertEquals("node2", text(anew, "of-node2"));
        anew.files.replace("x", new byte[1]);
        assertTrue(text(anew, "corosync.conf").contains("cluster_name: again"));
        assertEquals(Optional.of("127.0.0.1"), anew.stored.listenAddress());
    }

    @Test
    void shouldReturnToItsClusterAlsoIfTheRestorationWasKilled() throws Exception {
        // given a member that is restored on its own machine
        Running first = members.found();
        Running second = members.join("node2", first);
        second.files.replace("earlier", "x".getBytes());
        Path archive = backUp(second);
        members.stop(second);
        DataDirectory data = TestMembers.data(second.machine);
        String out = restoreOn(second.machine, archive);

        // when it was killed as soon as the node was a member again
        assertTrue(out.indexOf("kept cluster as") > 0, out);
        assertTrue(out.indexOf("kept journal as") > out.indexOf("kept cluster as"), out);
        Files.move(kept(data.journal()), data.journal());
        if (out.contains("kept base.db as")) {
            Files.move(kept(data.base()), data.base());
        }
        Running returned = members.start(second.machine, "node2");

        // then
        Until.holds("quorum", () -> returned.isQuorate() && first.isQuorate());
        first.files.replace("later", "y".getBytes());
        Until.holds("it has the tree", () -> returned.files.read("later").isPresent());
        assertEquals("x", text(returned, "earlier"));
    }

    /** The dated name under which a file is kept. */
    private static Path kept(Path file) throws IOException {
        try (Stream<Path> files = Files.list(file.getParent())) {
            return files.filter(
                            f -> f.getFileName().toString().startsWith(file.getFileName() + "."))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Path backUp(Running node) {
        // A member records ten times a second which entries are final.
        Until.holds(
                "all is final",
                () -> {
                    long applied = node.storage.materializer().tree().appliedIndex();
                    return node.storage.journal().committedIndex() >= applied;
                });
        Path archive = dir.resolve(node.name + ".tar.gz");
        run(
                "node",
                "backup",
                archive.toString(),
                "--unencrypted",
                "--root=" + node.machine,
                "--data-dir=" + TestMembers.data(node.machine));
        return archive;
    }

    private Running restore(Path archive, String name, String... options) throws IOException {
        Path machine = members.machine("new");
        restoreOn(machine, archive, options);
        return members.start(machine, name);
    }

    private static String restoreOn(Path machine, Path archive, String... options) {
        return run(
                Stream.concat(
                                Stream.of(
                                        "node",
                                        "restore",
                                        archive.toString(),
                                        "--yes",
                                        "--root=" + machine,
                                        "--data-dir=" + TestMembers.data(machine)),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private static String text(Running node, String path) throws IOException {
        return node.files.read(path).map(String::new).orElse("");
    }

    private static String run(String... words) {
        CommandRun run = CommandRun.of(words);
        assertEquals(0, run.status(), run::toString);
        return run.out();
    }
}
