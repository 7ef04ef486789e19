package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Sha256;
import org.junit.jupiter.api.Test;

class TreeDigestTest {
    private final TreeDriver t = new TreeDriver(new TreeLoader(), 0);

    @Test
    void shouldMatchTheIndexOfPmxcfs() throws Exception {
        // given: the rows of a recorded node's database, and the state that it sent of them
        TreeLoader loader = new TreeLoader();
        Map<Long, byte[]> contents = new HashMap<>();
        byte[] expected = null;
        for (String line : recorded()) {
            String[] words = line.split(" ", -1);
            if (words[0].equals("state")) {
                expected = HexFormat.of().parseHex(words[1]);
            } else {
                load(words, loader, contents);
            }
        }

        // when
        Tree tree = loader.load(contents::get, new LockTable(() -> 0), 0);

        // then
        assertArrayEquals(expected, TreeDigest.of(tree));
    }

    @Test
    void shouldNotReadUnchangedContentsAgain() {
        // given
        t.write("a", "one");
        t.write("b", "two");
        t.flush();
        byte[] before = TreeDigest.of(t.tree);
        long reads = t.store.reads();

        // when
        byte[] again = TreeDigest.of(t.tree);
        t.write("b", "three");
        byte[] after = TreeDigest.of(t.tree);

        // then
        assertArrayEquals(before, again);
        assertFalse(Arrays.equals(before, after));
        assertEquals(reads, t.store.reads());
        assertArrayEquals(after, TreeDigest.of(reloaded()));
    }

    @Test
    void shouldComputeDigestsOnDemand() {
        // given
        t.write("a", "one");
        TreeNode node = t.tree.nodes().find(Location.of("a"));
        assertSame(null, node.digest);
        byte[] first = TreeDigest.ofNode(node, t.store);

        // when
        t.utime("a", 7);

        // then
        assertNotEquals(
                HexFormat.of().formatHex(first),
                HexFormat.of().formatHex(TreeDigest.ofNode(node, t.store)));
    }

    @Test
    void shouldDigestAllAttributesAndContentsByAscendingInode() {
        // given inodes that a hash table has in the other order
        Attributes first = new Attributes(15, 0, 15, 0, 0, NodeType.FILE, "a", 1);
        Attributes second = new Attributes(17, 0, 17, 0, 0, NodeType.FILE, "b", 1);
        TreeLoader loader = new TreeLoader().root(20, 0, 0).row(first).row(second);
        Tree tree = loader.load(inode -> new byte[] {(byte) inode}, new LockTable(() -> 0), 0);
        MessageDigest expected = Sha256.begin();
        expected.update(tree.root().toBytes());
        for (Attributes file : List.of(first, second)) {
            expected.update(file.toBytes());
            expected.update((byte) file.inode());
        }

        // when, then
        assertArrayEquals(expected.digest(), WholeDigest.of(tree));
        assertEquals(
                List.of(0L, 15L, 17L),
                tree.nodes().inInodeOrder().stream().map(node -> node.inode).toList());
    }

    @Test
    void shouldLeaveOutOnlyTheNamedContentsFromTheDigestOfACut() {
        TreeDriver other = new TreeDriver();
        t.write("a", "one");
        other.write("a", "two");
        Set<Long> a = Set.of(t.tree.find("a").inode());

        try (StateCut ours = cut(t);
                StateCut theirs = cut(other)) {
            assertArrayEquals(ours.digest(a), theirs.digest(a));
            assertFalse(Arrays.equals(ours.digest(Set.of(99L)), theirs.digest(Set.of(99L))));
        }
    }

    @Test
    void shouldGiveTheNamedNodesOfACutWithTheirStoredContentsAndThenReleaseTheStore() {
        t.mkdir("d");
        t.write("stored", "one");
        t.write("other", "two");
        t.flush();
        Set<Long> inodes = Set.of(t.tree.find("d").inode(), t.tree.find("stored").inode());
        Map<String, Content> contents = new HashMap<>();
        AtomicBoolean isReleased = new AtomicBoolean();

        try (StateCut cut = new StateCut(t.tree, t.store, () -> isReleased.set(true))) {
            assertEquals(t.tree.appliedIndex(), cut.index());
            cut.nodes(inodes)
                    .forEachRemaining(
                            node -> contents.put(node.attributes().name(), node.content()));
        }

        assertEquals(Set.of("d", "stored"), contents.keySet());
        assertNull(contents.get("d"));
        assertEquals("one", Names.ofBytes(contents.get("stored").toBytes()));
        assertTrue(isReleased.get());
    }

    private static StateCut cut(TreeDriver driver) {
        return new StateCut(driver.tree, driver.store, () -> {});
    }

    private Tree reloaded() {
        t.flush();
        return t.store.load(0);
    }

    private static void load(String[] words, TreeLoader loader, Map<Long, byte[]> contents) {
        long inode = Long.parseLong(words[1]);
        long version = Long.parseLong(words[3]);
        int writer = Integer.parseInt(words[4]);
        long mtime = Long.parseLong(words[5]);
        if (inode == 0) {
            loader.root(version, writer, mtime);
            return;
        }
        byte[] data =
                words[8].startsWith("zeros:")
                        ? new byte[Integer.parseInt(words[8].substring(6))]
                        : HexFormat.of().parseHex(words[8]);
        contents.put(inode, data);
        NodeType type = NodeType.ofCode(Integer.parseInt(words[6]));
        loader.row(
                new Attributes(
                        inode,
                        Long.parseLong(words[2]),
                        version,
                        writer,
                        mtime,
                        type,
                        words[7],
                        data.length));
    }

    private static List<String> recorded() throws Exception {
        try (InputStream in =
                new GZIPInputStream(
                        TreeDigestTest.class.getResourceAsStream("/index/recorded-node1.txt.gz"))) {
            return new String(in.readAllBytes(), StandardCharsets.US_ASCII).lines().toList();
        }
    }
}
