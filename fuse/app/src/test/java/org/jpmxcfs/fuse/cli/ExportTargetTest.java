package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.materializer.tree.Tree;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the commands that write a database do to the file that has its name. */
@Tag("slow")
class ExportTargetTest {
    private static final String EXPORT = "db export %s";
    private static final String BACKUP = "db backup %s";
    private static final String RESTORE = "restore / --at=now --into=%s";
    private static final String REPLAY = "replay --to=now --into=%s";
    private static final String GUEST = "nodes/a/lxc/100.conf";

    @TempDir Path dir;
    private Path file;

    @BeforeEach
    void chooseFile() throws IOException {
        file = Files.createDirectory(dir.resolve("share")).resolve("backup.db");
    }

    @ParameterizedTest
    @ValueSource(strings = {EXPORT, BACKUP, RESTORE, REPLAY})
    void shouldRefuseAForeignDatabaseAndTheDataOfAnyNode(String command) throws Exception {
        // given
        DataDirectory own = node("own", "cluster-id");
        DataDirectory other = node("other", "cluster-id");
        StoredNode.sql(file, "CREATE TABLE letters (text)");
        Path base = other.base();

        // when, then
        requireRefused(own, command, file, "exists and is not a database of /etc/pve");
        for (Path data :
                List.of(
                        own.database(),
                        base,
                        Files.createSymbolicLink(dir.resolve("symbolic.db"), base),
                        Files.createLink(dir.resolve("hard.db"), own.database()))) {
            requireRefused(own, command, data, "is part of a node's data");
        }
        Files.delete(base);
        assertEquals(1, run(own, command, base).status());
        assertFalse(Files.exists(base));
    }

    @ParameterizedTest
    @ValueSource(strings = {EXPORT, BACKUP, RESTORE, REPLAY})
    void shouldKeepTheExportOfAnotherTreeButNotItsOwn(String command) throws Exception {
        // given
        byte[] only = write(node("lost", "cluster-id"), EXPORT);
        DataDirectory fresh = node("fresh", "cluster-id");

        // when
        CommandRun first = succeed(fresh, command);
        CommandRun second = succeed(fresh, command);

        // then
        assertEquals(1, kept().size());
        assertArrayEquals(only, Files.readAllBytes(kept().getFirst()));
        assertTrue(first.err().contains("db import " + kept().getFirst()), first::toString);
        assertFalse(second.err().contains("is kept"), second::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {RESTORE, REPLAY})
    void shouldRebuildADatabaseWithoutLocks(String command) throws Exception {
        // given
        DataDirectory data = new DataDirectory(dir.resolve("locked"));
        try (StoredNode node = StoredNode.open(data.path())) {
            node.files().makeDirectoriesAbove("priv/lock/file-user_cfg/left-inside");
            node.write("priv/lock/file-user_cfg/left-inside", "text");
            node.makeDirectory("priv/lock/ha_manager_lock");
            node.files().makeDirectoriesAbove("lock/other");
            node.write("lock/other", "text");
        }

        // when
        succeed(data, command);

        // then
        try (FormerTree rebuilt = FormerTree.in(file)) {
            Tree tree = rebuilt.tree();
            assertEquals(List.of(), tree.list(tree.find("priv/lock").inode()));
            assertEquals(4, tree.find("lock/other").size());
        }
        assertEquals(file + ": intact\n", CommandRun.of("db", "check", file.toString()).out());
    }

    @Test
    void shouldKeepOneFileForEachOfTwoTreesThatTakeTurns() throws Exception {
        // given trees of a pmxcfs that writes no cluster-id
        DataDirectory one = node("one", "pve-root-ca.pem");
        DataDirectory two = node("two", "pve-root-ca.pem");

        // when
        for (int night = 0; night < 3; night++) {
            write(one, EXPORT);
            write(two, EXPORT);
        }

        // then
        assertEquals(2, kept().size());
    }

    @Test
    void shouldKeepItsOwnExportIfAllGuestsAreGone() throws Exception {
        // given
        DataDirectory own = node("own", "cluster-id");
        write(own, EXPORT);
        try (StoredNode node = StoredNode.open(own.path())) {
            List.of("nodes", "nodes/a", "nodes/a/lxc").forEach(node::makeDirectory);
            node.create(GUEST);
        }
        byte[] withGuest = write(own, EXPORT);
        try (StoredNode node = StoredNode.open(own.path())) {
            node.delete(GUEST);
        }

        // when
        write(own, EXPORT);

        // then
        assertEquals(1, kept().size());
        assertArrayEquals(withGuest, Files.readAllBytes(kept().getFirst()));
    }

    @Test
    void shouldKeepEachExportOfUnknownOriginButOnlyOneOfATreeWithoutIdentity() throws Exception {
        // given
        DataDirectory unknown = node("unknown", "user.cfg");
        DataDirectory known = node("known", "cluster-id");

        // when, then
        for (int night = 0; night < 3; night++) {
            write(unknown, EXPORT);
        }
        assertEquals(1, kept().size());

        byte[] former = Files.readAllBytes(file);
        write(known, EXPORT);
        Files.write(file, former);
        write(known, EXPORT);
        assertEquals(3, kept().size());
    }

    /** A node with one file, whose content is the node's name. */
    private DataDirectory node(String name, String path) throws IOException {
        try (StoredNode node = StoredNode.open(dir.resolve(name))) {
            node.create(path);
            node.write(path, name);
            return node.data();
        }
    }

    private static CommandRun run(DataDirectory data, String command, Path target) {
        return CommandRun.on(
                data,
                Stream.of(command.split(" ", -1))
                        .map(word -> word.replace("%s", target.toString()))
                        .toArray(String[]::new));
    }

    private CommandRun succeed(DataDirectory data, String command) {
        CommandRun run = run(data, command, file);
        assertEquals(0, run.status(), run::toString);
        return run;
    }

    private byte[] write(DataDirectory data, String command) throws IOException {
        succeed(data, command);
        return Files.readAllBytes(file);
    }

    private static void requireRefused(
            DataDirectory data, String command, Path target, String reason) throws IOException {
        byte[] before = Files.readAllBytes(target);
        CommandRun refused = run(data, command, target);
        assertEquals(1, refused.status(), refused::toString);
        assertTrue(refused.err().contains(reason), refused::toString);
        assertArrayEquals(before, Files.readAllBytes(target));
    }

    private List<Path> kept() throws IOException {
        try (Stream<Path> all = Files.list(file.getParent())) {
            return all.filter(other -> !other.equals(file)).toList();
        }
    }
}
