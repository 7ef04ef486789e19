package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.Client;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.LogOutbox;
import org.jpmxcfs.transport.ipc.Messages;
import org.jpmxcfs.transport.ipc.Outboxes;
import org.jpmxcfs.transport.ipc.RecordingSequencer;
import org.junit.jupiter.api.Test;

/** The service checks a path as text, so the tree must know no other spelling of it. */
class IpcPrivateFilesTest {
    private final Tree tree =
            new TreeLoader().load(_ -> new byte[0], new LockTable(() -> 0), 64 << 20);

    @Test
    void shouldGiveAReaderNoPrivateFileUnderAnySpelling() {
        // given
        apply(new Mutation.MakeDirectory(Location.of("nodes")));
        apply(new Mutation.MakeDirectory(Location.of("priv")));
        apply(new Mutation.Create(Location.of("priv/key")));
        IpcView view =
                new IpcView(
                        () -> tree, _ -> List.of(), new VirtualFiles(List.of()), (_, _) -> null);
        Client root = new Client(0, 1, Client.Access.READ_WRITE);
        Client reader = new Client(33, 1, Client.Access.READ_ONLY);
        String tooLong = "x/".repeat(Limits.PATH_BYTES_MAX);

        try (LogOutbox outbox = Outboxes.withoutGaps(new RecordingSequencer())) {
            IpcService service =
                    new IpcService(
                            "node1",
                            view,
                            new StatusEntries("node1", () -> 0),
                            outbox,
                            Authors.NONE);

            // when, then
            assertNull(service.answer(root, Messages.readConfig("priv/key")).errno());
            for (String path :
                    List.of(
                            "priv/key",
                            "//priv//key/",
                            "./priv/key",
                            "nodes/../priv/key",
                            tooLong)) {
                assertNotNull(service.answer(reader, Messages.readConfig(path)).errno(), path);
            }
        }
    }

    private void apply(Mutation mutation) {
        assertTrue(
                tree.apply(new Entry(tree.appliedIndex() + 1, 0, 0, 0, 1000, mutation)).isDone());
    }
}
