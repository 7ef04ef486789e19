package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.util.BackgroundTask;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.Sequencer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ChecksumKeeperTest {
    @TempDir Path dataDir;
    private StoredNode node;
    private ChecksumKeeper keeper;
    private volatile OrderStatus status = OrderStatus.alone(OrderStatus.Mode.LOCAL);
    private final AtomicLong nanos = new AtomicLong();
    private volatile boolean isQuorate = true;
    private volatile boolean isBehind;

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(dataDir);
        Sequencer sequencer =
                new Sequencer() {
                    @Override
                    public Outcome submit(Mutation mutation, Author by) {
                        node.submit(mutation, by);
                        return Outcome.done();
                    }

                    @Override
                    public boolean isQuorate() {
                        return isQuorate;
                    }

                    @Override
                    public boolean isBehind() {
                        return isBehind;
                    }
                };
        keeper = new ChecksumKeeper("node1", this::tree, sequencer, () -> status, nanos::get);
    }

    @AfterEach
    void close() throws IOException {
        keeper.close();
        node.close();
    }

    @Test
    void shouldRestartAChecksumThatWasLostBeforeItsStartOrAfter() {
        logMaskedText();

        keeper.start();
        Until.holds("the checksum is known", this::isKnown);

        nanos.addAndGet(ChecksumKeeper.PAUSE_NANOS);
        node.write("f", "\32\32");
        Until.holds("the checksum is known again", this::isKnown);
    }

    @Test
    void shouldWriteNothingWhileTheChecksumIsKnown() throws IOException {
        long lastIndex = node.lastIndex();

        assertEquals(BackgroundTask.UNTIL_WOKEN, keeper.restartIfDue());

        assertEquals(lastIndex, node.lastIndex());
    }

    @Test
    void shouldGiveAReplayTheSameChecksum() throws IOException {
        logMaskedText();
        assertTrue(restarts());
        long restarted = tree().checksum();
        node.write("f", "text");
        long checksum = tree().checksum();

        node.close();
        Files.delete(node.data().database());
        node = StoredNode.open(dataDir);

        assertNotEquals(restarted, checksum);
        assertEquals(checksum, tree().checksum());
    }

    @Test
    void shouldPauseBetweenRestarts() throws IOException {
        logMaskedText();
        assertTrue(restarts());

        logMaskedText();
        assertFalse(restarts());

        nanos.addAndGet(ChecksumKeeper.PAUSE_NANOS);
        assertTrue(restarts());
    }

    @Test
    void shouldWaitForQuorumAndForMissingEntries() throws IOException {
        logMaskedText();

        isQuorate = false;
        assertFalse(restarts());
        isQuorate = true;
        isBehind = true;
        assertFalse(restarts());
        isBehind = false;
        assertTrue(restarts());
    }

    @Test
    void shouldLeaveEachLossToTheLeaderAtFirst() throws IOException {
        status = raft("follower");
        nanos.addAndGet(ChecksumKeeper.FOLLOWER_DELAY_NANOS);
        logMaskedText();
        keeper.checksumLost();

        assertFalse(restarts());

        nanos.addAndGet(ChecksumKeeper.FOLLOWER_DELAY_NANOS);
        assertTrue(restarts());
    }

    @Test
    void shouldRestartAtOnceOnTheLeader() throws IOException {
        logMaskedText();

        status = raft("leader");

        assertTrue(restarts());
    }

    private static OrderStatus raft(String role) throws IOException {
        String json =
                "{'mode':'cluster','cluster':{'role':'%s'}}".formatted(role).replace('\'', '"');
        return StatusJson.read(json.getBytes(StandardCharsets.UTF_8), NodeStatus.class).order();
    }

    private void logMaskedText() {
        node.submit(new Mutation.LogMessage(6, 9, "node1", "eve@pve", "qm", "password <****>"));
    }

    private boolean restarts() throws IOException {
        keeper.restartIfDue();
        return isKnown();
    }

    private boolean isKnown() {
        return tree().checksum() != Tree.UNKNOWN_CHECKSUM;
    }

    private Tree tree() {
        return node.materializer.tree();
    }
}
