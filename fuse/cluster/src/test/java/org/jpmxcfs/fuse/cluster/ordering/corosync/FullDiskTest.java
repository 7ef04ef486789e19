package org.jpmxcfs.fuse.cluster.ordering.corosync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.transport.corosync.sync.MemoryTree;
import org.jpmxcfs.transport.corosync.sync.Mode;
import org.jpmxcfs.transport.corosync.wire.DcdbMessage;
import org.jpmxcfs.transport.corosync.wire.Epoch;
import org.jpmxcfs.transport.corosync.wire.FileChange;
import org.jpmxcfs.transport.corosync.wire.GroupMember;
import org.jpmxcfs.transport.corosync.wire.WireRow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of a Corosync cluster whose journal has no space, and then has some again. */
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
    private long entriesMax = Long.MAX_VALUE; // more do not fit

    @BeforeEach
    void open() throws Exception {
        node = StoredNode.open(directory.resolve("data"));
        tree =
                new GroupState(
                        node.materializer,
                        new ClaimLedger("node1", node.materializer, System::nanoTime),
                        new JoiningTree(node.data(), node.journal, node.materializer),
                        () -> false);
        newer.apply(1, 500, FileChange.create("g"));
        FollowedTree followed = new FollowedTree(newJournal(), tree);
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
    void shouldJoinAgainAfterAChangeThatDidNotFit() {
        // given
        entriesMax = 0;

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
        entriesMax = node.lastIndex() + 3;

        // when
        deliver(OTHER, new DcdbMessage.SyncStart(SECONDS, EPOCH));
        deliver(SELF, new DcdbMessage.State(SECONDS, EPOCH, tree.index()));
        deliver(OTHER, new DcdbMessage.State(SECONDS, EPOCH, newer.index()));
        assertEquals(Mode.UPDATE, status.mode);
        for (WireRow row : newer.rows()) {
            deliver(OTHER, new DcdbMessage.Update(SECONDS, EPOCH, row));
        }
        deliver(OTHER, new DcdbMessage.UpdateComplete(SECONDS, EPOCH));

        // then
        assertEquals(Mode.LEAVE, status.mode);
        assertFalse(driver.canJoin());
        assertJoinsWithSpace();
    }

    private void assertJoinsWithSpace() {
        entriesMax = Long.MAX_VALUE;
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

    private Journal newJournal() {
        return (Journal)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Journal.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("append")
                                    && node.journal.lastIndex() >= entriesMax) {
                                throw new JournalException(
                                        JournalException.Reason.FULL, "test: full");
                            }
                            try {
                                return method.invoke(node.journal, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }
}
