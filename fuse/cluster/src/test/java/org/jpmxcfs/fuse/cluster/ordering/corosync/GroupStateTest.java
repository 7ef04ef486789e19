package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.cluster.ordering.corosync.GroupState.Request;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.tree.WholeDigest;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class GroupStateTest {
    @TempDir private Path directory;
    private StoredNode node;
    private GroupState state;

    @BeforeEach
    void open() throws Exception {
        node = StoredNode.open(directory.resolve("data"));
        state =
                new GroupState(
                        node.materializer,
                        new ClaimLedger("node1", node.materializer, System::nanoTime),
                        new JoiningTree(node.data(), node.journal, node.materializer),
                        () -> false);
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldSayPathsWhereInodesAreMeant() {
        // given
        node.makeDirectory("d");
        long inode = node.materializer.tree().find("d").inode();

        // when
        Request request = state.request(new Mutation.Create(new Location(inode, "f")));

        // then
        assertEquals(List.of(FileChange.create("d/f")), request.changes());
        assertEquals(
                Refusal.NOT_FOUND, state.request(new Mutation.Delete(Location.of(4711))).refusal());
    }

    @Test
    void shouldSayGrowthAsZerosAndOnlyCutsAsCuts() {
        // given
        node.write("f", "abc");
        node.create("empty");

        // when
        Request fills = state.request(new Mutation.Truncate(Location.of("empty"), 2));
        Request grows = state.request(new Mutation.Truncate(Location.of("f"), 5));
        Request cuts = state.request(new Mutation.Truncate(Location.of("f"), 1));

        // then
        assertEquals(List.of(FileChange.write("empty", 0, new byte[2], false)), fills.changes());
        assertEquals(List.of(FileChange.write("f", 3, new byte[2], false)), grows.changes());
        assertEquals(List.of(FileChange.write("f", 1, new byte[0], true)), cuts.changes());
    }

    @Test
    void shouldSayAnAppendAsAWriteAtTheEnd() {
        // given
        node.write("f", "abc");
        byte[] data = {1};

        // when
        Request request =
                state.request(new Mutation.Write(Location.of("f"), Mutation.Write.AT_END, data));

        // then
        assertEquals(List.of(FileChange.write("f", 3, data, false)), request.changes());
    }

    @Test
    void shouldNotSayARenameThatTheRulesRefuse() {
        // given
        node.makeDirectory("full");
        node.create("full/f");
        node.makeDirectory("empty");

        // then
        assertEquals(Refusal.NOT_EMPTY, refusal("full", "elsewhere"));
        assertEquals(Refusal.NOT_EMPTY, refusal("empty", "full"));
        assertEquals(Refusal.INVALID, refusal("empty", "empty/below"));
        assertEquals(Refusal.NOT_FOUND, refusal("missing", "empty"));
        assertEquals(
                Refusal.NAME_TOO_LONG, refusal("empty", "n".repeat(Limits.NAME_BYTES_MAX + 1)));
    }

    @Test
    void shouldSendNothingForARenameOfAFileOntoItself() {
        // given
        node.create("f");

        // when
        Request request = state.request(new Mutation.Rename(Location.of("f"), Location.of("f")));

        // then
        assertEquals(Request.of(), request);
    }

    @Test
    void shouldAskForAnUnlockBeforeTheTimeOfZeroIsSaid() {
        // given
        node.makeDirectory("priv");
        node.makeDirectory("priv/lock");
        node.makeDirectory("priv/lock/l");

        // when
        Request request = state.request(new Mutation.SetMtime(Location.of("priv/lock/l"), 0));

        // then
        assertEquals(2, request.changes().size());
        assertEquals(FileChange.Kind.REQUEST_UNLOCK, request.changes().get(0).kind());
        assertEquals(FileChange.setMtime("priv/lock/l", 0), request.changes().get(1));
    }

    @Test
    void shouldGiveRowsThatItsIndexHasTheDigestsOf() {
        // given
        node.makeDirectory("d");
        node.write("d/f", "content");
        long inode = node.materializer.tree().find("d/f").inode();

        // when
        WireRow row = state.row(inode);

        // then
        assertArrayEquals("content".getBytes(StandardCharsets.US_ASCII), row.data());
        assertEquals(3, state.index().count());
        assertArrayEquals(row.digest(), state.index().digest(2));
        assertArrayEquals(state.row(0).digest(), state.index().digest(0));
        assertArrayEquals(WholeDigest.of(node.materializer.tree()), state.checksum().get());
    }

    private Refusal refusal(String from, String to) {
        return state.request(new Mutation.Rename(Location.of(from), Location.of(to))).refusal();
    }
}
