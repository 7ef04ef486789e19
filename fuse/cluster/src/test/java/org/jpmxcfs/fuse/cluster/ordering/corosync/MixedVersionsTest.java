package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.cluster.ordering.corosync.SimulatedGroup.Node;
import org.jpmxcfs.fuse.cluster.ordering.corosync.SimulatedGroup.OwnNode;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.transport.corosync.sync.MemoryTree.Rules;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Groups in which the same change has other effects on some members. */
@Tag("slow")
class MixedVersionsTest {
    private static final int ROUNDS = Integer.getInteger("corosync.rounds", 30);
    private static final List<String> DIRECTORIES = List.of("a", "b", "a/x", "b/x");
    private static final List<String> FILES = List.of("f", "g");

    private final Random random = TestSeed.random();
    private final SimulatedGroup group = new SimulatedGroup(random);
    private final Set<String> acknowledged = new HashSet<>(); // names of markers
    private int markerCount;
    @TempDir private Path directory;

    @AfterEach
    void close() throws IOException {
        group.close();
    }

    /** The layout has a letter for each node, from the lowest: j for jpmxcfs, p for pmxcfs. */
    @ParameterizedTest
    @CsvSource({"OLD, jp", "OLD, pjj", "OLD, jjpp", "NEW, jp", "NEW, pjj", "NEW, jjpp", "NEW, jjj"})
    void shouldConvergeAndKeepEveryAcknowledgedChange(Rules rules, String layout) throws Exception {
        start(rules, layout);

        for (int round = 0; round < ROUNDS; round++) {
            // when any node sends what pmxcfs sends, and others keep writing through each rejoin
            work(random.nextBoolean() ? this::directoryChange : this::fileChange, 12);
            group.drain();
            group.advanceOneSecond();
            work(this::marker, random.nextInt(4));
            group.drain();

            // then
            assertConverged("seed " + TestSeed.get() + ", round " + round);
        }
        assertTrue(leaveCount() > 0 && !acknowledged.isEmpty(), "the rounds had no effect");
    }

    @ParameterizedTest
    @CsvSource({"NEW, jp, true", "NEW, pj, true", "OLD, jp, true", "OLD, pj, false"})
    void shouldTakeTheLowestNodesResultOfARefusedRename(Rules rules, String layout, boolean isKept)
            throws Exception {
        start(rules, layout);
        Node peer = group.nodes.get(layout.indexOf('p'));
        List.of("a", "a/x", "b").forEach(path -> peer.submit(FileChange.makeDirectory(path)));

        peer.submit(FileChange.rename("a", "b"));
        group.drain();

        assertConverged(layout);
        assertEquals(isKept, names(peer).contains("b"));
        assertEquals(1, leaveCount());
    }

    @ParameterizedTest
    @CsvSource({"NEW, jp, 100", "NEW, pj, 100", "OLD, jp, 100", "OLD, pj, 3"})
    void shouldTakeTheLowestNodesSizeOfAnEnlargedFile(Rules rules, String layout, int size)
            throws Exception {
        start(rules, layout);
        Node peer = group.nodes.get(layout.indexOf('p'));
        peer.submit(FileChange.create("f"));

        for (FileChange change :
                List.of(
                        FileChange.write("f", 100, new byte[0], true),
                        FileChange.write("f", 0, new byte[] {1, 2, 3}, false))) {
            peer.submit(change);
            group.drain();
            group.advanceOneSecond();
            group.drain();
            assertConverged(change.toString());
        }

        assertEquals(size, peer.rows().get(1).size());
    }

    @Test
    void shouldApplyNothingAfterARefusedRenameThatWaitedForASynchronisation() throws Exception {
        // given
        start(Rules.OLD, "jp");
        OwnNode own = group.ownNodes.getFirst();
        Node peer = group.nodes.get(1);
        List.of("a", "a/x", "b").forEach(path -> peer.submit(FileChange.makeDirectory(path)));
        group.drain();

        // when both changes are ordered after a change of the members, so that they are queued
        peer.submit(FileChange.rename("a", "b"));
        peer.submit(FileChange.makeDirectory("b/x"));
        own.process(g -> g.changeMembers(List.of(own.self, peer.self), List.of()));
        peer.process(g -> g.changeMembers(List.of(own.self, peer.self), List.of()));
        while (!peer.outbox.isEmpty()) {
            peer.outbox.remove().run();
        }
        long version = own.tree.index().version();
        group.drain();

        // then this node is not ahead by a change that the peer has refused
        assertEquals(1, leaveCount());
        assertEquals(version, own.tree.index().version());
    }

    @Test
    void shouldNotRejoinForChangesOfItsOwnClients() throws Exception {
        start(Rules.NEW, "jj");

        for (int i = 0; i < 10 * ROUNDS; i++) {
            OwnNode node = group.ownNodes.get(i % 2);
            node.tree.request(mutation()).changes().forEach(node::submit);
            group.drain();
            group.advanceOneSecond();
        }

        assertEquals(0, leaveCount(), "seed " + TestSeed.get());
        assertTrue(group.nodes.getFirst().rows().getFirst().version() > ROUNDS);
    }

    @Test
    void shouldAcknowledgeARequestWithoutMessages() throws Exception {
        start(Rules.NEW, "j");

        assertTrue(group.ownNodes.getFirst().driver.submit(List.of(), Author.UNKNOWN).isDone());
    }

    @Test
    void shouldNotRejoinAGroupWithoutOtherMembers() throws Exception {
        start(Rules.NEW, "j");
        Node node = group.nodes.getFirst();
        List.of("a", "a/x", "b").forEach(path -> node.submit(FileChange.makeDirectory(path)));

        node.submit(FileChange.rename("a", "b"));
        node.submit(FileChange.delete("b"));
        group.drain();

        assertEquals(0, leaveCount());
        assertEquals(Set.of("", "a", "x"), names(node));
    }

    private void start(Rules rules, String layout) throws IOException {
        for (int i = 0; i < layout.length(); i++) {
            if (layout.charAt(i) == 'j') {
                group.addOwn(directory);
            } else {
                group.addPeer(rules);
            }
        }
    }

    private void work(Supplier<FileChange> changes, int count) {
        for (int i = 0; i < count; i++) {
            group.anyNode().submit(random.nextInt(5) == 0 ? marker() : changes.get());
            for (int steps = random.nextInt(10 * group.nodes.size()); steps > 0; steps--) {
                group.step();
            }
            group.nodes.forEach(this::noteMarkers);
        }
    }

    /** A marker in the tree of any node may have been acknowledged, and is never deleted. */
    private void noteMarkers(Node node) {
        names(node).stream().filter(name -> name.startsWith("m")).forEach(acknowledged::add);
    }

    private void assertConverged(String what) {
        for (Node node : group.nodes) {
            assertArrayEquals(group.nodes.getFirst().checksum(), node.checksum(), what);
            assertTrue(names(node).containsAll(acknowledged), what);
        }
        for (OwnNode node : group.ownNodes) {
            assertTrue(node.driver.isReady(), what);
            assertEquals(Map.of(), node.status.overwrittenChanges(String::valueOf), what);
        }
    }

    private int leaveCount() {
        return group.ownNodes.stream().mapToInt(node -> node.leaveCount).sum();
    }

    private static Set<String> names(Node node) {
        return new HashSet<>(node.rows().stream().map(WireRow::name).toList());
    }

    private FileChange marker() {
        return FileChange.makeDirectory("m" + ++markerCount);
    }

    private FileChange directoryChange() {
        return switch (random.nextInt(6)) {
            case 0 -> FileChange.rename("a", "b");
            case 1 -> FileChange.rename("b", "a");
            case 2 -> FileChange.delete(any(DIRECTORIES));
            default -> FileChange.makeDirectory(any(DIRECTORIES));
        };
    }

    private FileChange fileChange() {
        String path = any(FILES);
        return switch (random.nextInt(6)) {
            case 0 -> FileChange.create(path);
            case 1 -> FileChange.write(path, random.nextInt(3) * 40L, new byte[] {1, 2}, false);
            case 2 -> FileChange.setMtime(path, random.nextInt(2_000));
            default -> FileChange.write(path, random.nextInt(3) * 50L, new byte[0], true);
        };
    }

    private Mutation mutation() {
        Location file = Location.of(any(FILES));
        Location directoryAt = Location.of(any(DIRECTORIES));
        return switch (random.nextInt(8)) {
            case 0 -> new Mutation.Create(file);
            case 1 -> new Mutation.Write(file, random.nextInt(100), new byte[] {1});
            case 2, 3 -> new Mutation.Truncate(file, random.nextInt(3) * 50L);
            case 4 -> new Mutation.Rename(file, Location.of(any(FILES)));
            case 5 -> new Mutation.Rename(directoryAt, Location.of(any(DIRECTORIES)));
            case 6 -> new Mutation.Delete(directoryAt);
            default -> new Mutation.MakeDirectory(directoryAt);
        };
    }

    private String any(List<String> paths) {
        return paths.get(random.nextInt(paths.size()));
    }
}
