package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Rows can be loaded in any order, including rows that pmxcfs rejects. */
class TreeLoaderTest {
    private final TreeLoader loader = new TreeLoader().root(100, 0, 0);

    private static Attributes directory(long inode, long parent, String name) {
        return new Attributes(inode, parent, inode, 0, 0, NodeType.DIRECTORY, name, 0);
    }

    private static Attributes file(long inode, long parent, String name, int size) {
        return new Attributes(inode, parent, inode, 0, 0, NodeType.FILE, name, size);
    }

    private Tree load() {
        return loader.load(inode -> new byte[0], new LockTable(() -> 0), 0);
    }

    @Test
    void shouldTakeAChildBeforeItsParent() {
        // given
        loader.row(file(3, 9, "f", 5));
        loader.row(directory(9, 7, "e"));
        loader.row(directory(7, 0, "d"));

        // when
        Tree tree = load();

        // then
        assertEquals(3, tree.find("d/e/f").inode());
        assertEquals(4, tree.nodeCount());
        assertEquals(5, tree.totalBytes());
        assertEquals(100, tree.version());
        assertEquals(List.of(), loader.warnings());
    }

    @Test
    void shouldStartLikeANewDatabaseWithoutRows() {
        // when
        Tree tree = new TreeLoader().load(inode -> new byte[0], new LockTable(() -> 0), 0);

        // then
        assertEquals(1, tree.version());
        assertEquals(1, tree.nodeCount());
        assertEquals(0, tree.appliedIndex());
    }

    @Test
    void shouldLeaveOutOrphansAndCycles() {
        // given
        loader.row(file(2, 50, "orphan", 1));
        loader.row(directory(3, 4, "loop"));
        loader.row(directory(4, 3, "loop"));
        loader.row(file(5, 0, "file", 1));
        loader.row(file(6, 5, "below-file", 1));

        // when
        Tree tree = load();

        // then
        assertEquals(2, tree.nodeCount());
        assertEquals(
                List.of(
                        "inode 2 (orphan) has no parent directory in the tree: skipped",
                        "inode 3 (loop) has no parent directory in the tree: skipped",
                        "inode 4 (loop) has no parent directory in the tree: skipped",
                        "inode 6 (below-file) has no parent directory in the tree: skipped"),
                loader.warnings());
    }

    @Test
    void shouldKeepTheLowerInodeOfADuplicateName() {
        // given
        loader.row(directory(8, 0, "d"));
        loader.row(file(9, 8, "below-the-loser", 0));
        loader.row(file(4, 0, "d", 0));

        // when
        Tree tree = load();

        // then
        assertEquals(4, tree.find("d").inode());
        assertNull(tree.get(8));
        assertEquals(2, loader.warnings().size());
        assertEquals(
                "inode 8 (d) has the same name as inode 4 in the same directory: skipped",
                loader.warnings().get(0));
    }

    @Test
    void shouldOmitIllegalNames() {
        // given
        List<String> names = List.of("", ".", "..", "a/b", "a\0b", "n".repeat(1025));
        for (int i = 0; i < names.size(); i++) {
            loader.row(file(10 + i, 0, names.get(i), 0));
        }

        // when
        Tree tree = load();

        // then
        assertEquals(1, tree.nodeCount());
        assertEquals(names.size(), loader.warnings().size());
    }

    @Test
    void shouldNeverReuseTheInodeOfARow() {
        // given: an orphan beyond the root's version
        loader.row(file(500, 77, "orphan", 0));
        TreeDriver t = new TreeDriver(loader, 0);

        // when
        t.create("f");

        // then
        assertEquals(501, t.tree.find("f").inode());
        assertTrue(loader.warnings().get(0).contains("continuing from 500"));
    }

    @Test
    void shouldWarnOfAGuestWithTwoConfigurationsOnly() {
        loader.row(directory(2, 0, "nodes")).row(directory(3, 2, "a"));
        loader.row(directory(4, 3, "lxc")).row(directory(5, 3, "qemu-server"));
        loader.row(file(6, 4, "100.conf", 0)).row(file(7, 5, "100.conf", 0));
        loader.row(file(8, 4, "101.conf", 0)).row(directory(9, 5, "101.conf"));

        load();

        assertEquals(1, loader.warnings().size(), loader.warnings()::toString);
        assertTrue(loader.warnings().get(0).startsWith("guest 100 has two configurations"));
    }

    @Test
    void shouldGiveAHundredWarningsAtMost() {
        for (int inode = 1; inode <= 101; inode++) {
            loader.row(file(inode, 0, "..", 0));
        }

        load();

        assertEquals(100, loader.warnings().size());
    }

    @Test
    void shouldKnowAnEmptyFileWithoutReadingIt() {
        loader.row(file(2, 0, "empty", 0)).row(file(3, 0, "full", 1));

        Tree tree = load();

        assertFalse(tree.isEvicted(2));
        assertTrue(tree.isEvicted(3));
    }

    @Test
    void shouldShowClientsAChangeOfEverythingThatTheyHaveCached() {
        TreeDriver before = new TreeDriver();
        before.create("user.cfg");

        Tree tree = new TreeDriver(loader.inPlaceOf(before.tree), 0).tree;

        assertEquals(before.tree.guests().version() + 1, tree.guests().version());
        assertEquals(before.tree.watchedFiles().version() + 1, tree.watchedFiles().version());
        assertEquals(3, tree.watchedFiles().counts().get("user.cfg"));
        assertEquals(2, tree.watchedFiles().counts().get("storage.cfg"));
        assertSame(before.tree.listeners(), tree.listeners());
    }
}
