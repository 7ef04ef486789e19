package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.cluster.ordering.WatchedJournal;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.transport.corosync.sync.MemoryTree;
import org.jpmxcfs.transport.corosync.sync.Mode;
import org.jpmxcfs.transport.corosync.wire.DcdbMessage;
import org.jpmxcfs.transport.corosync.wire.Epoch;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of a Corosync cluster whose journal has no space, and then has some again. */
@Tag("slow")
class FullDiskTest {
    private static final GroupMember SELF = new GroupMember(2, 20);
    private static final GroupMember OTHER = new GroupMember(1, 10);
    private static final Epoch EPOCH = new Epoch(7, 100, 1, 10);
    private static final int SECONDS = 1000;

    private final MemoryTree newer = new MemoryTree(1, 0, 0);
    private final FileGroupStatus status = new FileGroupStatus();
    @TempDir private Path directory;
    private StoredNode node;
    private GroupState tree;
    private FileGroupDriver driver;
    private WatchedJournal journal;

    @BeforeEach
    void open() throws Exception {
        node = StoredNode.open(directory.resolve("data"));
        tree =
                new GroupState(
                        node.materializer,
                        new ClaimLedger("node1", node.materializer, System::nanoTime),
                        new JoiningTree(node.data(), node.journal, node.materializer),
                        () -> false);
        journal = new WatchedJournal(node.journal);
        newer.apply(1, 500, FileChange.create("g"));
        FollowedTree followed = new FollowedTree(journal.journal, tree);
        driver = new FileGroupDriver(tree, followed, Runnable::run, () -> {}, status, () -> 0);
        driver.process(g -> g.setQuorate(true));
        join(SELF);
        assertTrue(driver.isReady());
    }

    @AfterEach
    void close() throws Exception {
        node.close();
    }

    @Test
    void shouldNotJoinUntilAJournalThatWasOpenedForReadingIsWritable() {
        // given
        journal.isReadOnly = true;

        // when
        FollowedTree followed = new FollowedTree(journal.journal, tree);
        driver = new FileGroupDriver(tree, followed, Runnable::run, () -> {}, status, () -> 0);
        driver.process(g -> g.setQuorate(true));

        // then
        assertEquals("test: read-only", status.trouble, "which denies the quorum");
        assertFalse(driver.canJoin());
        journal.isReadOnly = false;
        assertJoinsWithSpace();
    }

    @Test
    void shouldJoinAgainAfterAChangeThatDidNotFit() {
        // given
        journal.lastIndexMax = 0;

        // when
        deliver(SELF, new DcdbMessage.Change(SECONDS, 1, FileChange.create("f")));

        // then
        assertEquals(Mode.LEAVE, status.mode);
        assertEquals("test: full", status.trouble);
        assertFalse(driver.canJoin());
        assertJoinsWithSpace();
    }

    @Test
    void shouldJoinAgainAfterATreeThatDidNotFit() {
        // given two entries of the transfer fit, and its end does not
        join(SELF, OTHER);
        journal.lastIndexMax = node.lastIndex() + 3;

        // when
        transferNewerTree();

        // then
        assertEquals(Mode.LEAVE, status.mode);
        assertFalse(driver.canJoin());
        assertJoinsWithSpace();
    }

    @Test
    void shouldApplyThoseChangesOfABatchThatFit() {
        // given
        journal.lastIndexMax = node.lastIndex() + 2;
        GroupLink.Events events = driver.link.new Events(0);

        // when
        for (String name : List.of("a", "b", "c", "d")) {
            events.delivered(
                    OTHER, new DcdbMessage.Change(SECONDS, 1, FileChange.create(name)).encode());
        }
        events.drained();

        // then
        assertEquals(journal.lastIndexMax, node.lastIndex());
        assertEquals(node.lastIndex(), node.materializer.tree().appliedIndex());
        assertEquals(Mode.LEAVE, status.mode);
        assertJoinsWithSpace();
    }

    @Test
    void shouldStoreTheRowsOfATreeByOneWrite() {
        // given
        join(SELF, OTHER);

        // when
        transferNewerTree();

        // then
        assertEquals(newer.index(), tree.index());
        assertEquals(2, journal.writes.size(), "the rows, and the commit");
    }

    private void transferNewerTree() {
        deliver(OTHER, new DcdbMessage.SyncStart(SECONDS, EPOCH));
        deliver(SELF, new DcdbMessage.State(SECONDS, EPOCH, tree.index()));
        deliver(OTHER, new DcdbMessage.State(SECONDS, EPOCH, newer.index()));
        assertEquals(Mode.UPDATE, status.mode);
        for (WireRow row : newer.rows()) {
            deliver(OTHER, new DcdbMessage.Update(SECONDS, EPOCH, row));
        }
        deliver(OTHER, new DcdbMessage.UpdateComplete(SECONDS, EPOCH));
    }

    private void assertJoinsWithSpace() {
        journal.lastIndexMax = Long.MAX_VALUE;
        assertTrue(driver.canJoin());
        assertEquals("", status.trouble);
        join(SELF);
        assertTrue(driver.isReady());
    }

    private void join(GroupMember... members) {
        driver.process(g -> g.join(SELF));
        driver.process(g -> g.changeMembers(List.of(members), List.of(members)));
    }

    private void deliver(GroupMember from, DcdbMessage message) {
        driver.process(g -> g.receive(from, message.encode()));
    }
}
