package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.ipc.Client;
import org.jpmxcfs.transport.ipc.Client.Access;
import org.jpmxcfs.transport.ipc.IpcResponse;
import org.jpmxcfs.transport.ipc.IpcService;
import org.jpmxcfs.transport.ipc.LogOutbox;
import org.jpmxcfs.transport.ipc.Messages;
import org.jpmxcfs.transport.ipc.Outboxes;
import org.jpmxcfs.transport.ipc.RecordingSequencer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * What clients get by IPC while files are replaced, as tools do it: by a rename over the old one.
 */
@Tag("slow")
class IpcViewTest {
    private static final int REPLACEMENTS = 50_000;
    private static final String GUEST = "nodes/node1/qemu-server/100.conf";

    private final Tree tree =
            new TreeLoader().load(inode -> new byte[0], new LockTable(() -> 0), 64 << 20);
    private final IpcView view =
            new IpcView(
                    () -> tree,
                    count -> List.of(),
                    new VirtualFiles(List.of()),
                    (mutation, by) -> null);
    private long index;

    @Test
    void shouldAnswerAlwaysWhileAConfigurationIsReplaced() throws Exception {
        // given
        for (String path : List.of("nodes", "nodes/node1", "nodes/node1/qemu-server")) {
            apply(new Mutation.MakeDirectory(Location.of(path)));
        }
        replaceGuest();
        CompletableFuture<Void> replacing =
                CompletableFuture.runAsync(() -> {
                    for (int i = 0; i < REPLACEMENTS; i++) {
                        replaceGuest();
                    }
                });

        // when, then
        int asked = 0;
        try (LogOutbox outbox = Outboxes.withoutGaps(new RecordingSequencer())) {
            IpcService service =
                    new IpcService(
                            "node1",
                            view,
                            new StatusEntries("node1", () -> 0),
                            outbox,
                            Authors.NONE);
            Client root = new Client(0, 1, Access.READ_WRITE);
            for (; !replacing.isDone(); asked++) {
                for (int guest : new int[] {100, 0}) {
                    IpcResponse answer = service.answer(root, Messages.property(guest, "cores"));
                    assertEquals(
                            "{\"100\":{\"cores\":\"2\"}}\n",
                            new String(answer.data(), StandardCharsets.UTF_8),
                            "answer " + asked + " for " + guest);
                }
                assertTrue(view.read(GUEST).isPresent(), "answer " + asked);
            }
        } finally {
            replacing.get(10, TimeUnit.MINUTES);
        }
        assertTrue(asked > 0);
    }

    private void replaceGuest() {
        Location unfinished = Location.of(GUEST + ".tmp.4711");
        apply(new Mutation.Create(unfinished));
        apply(new Mutation.Write(unfinished, 0, "cores: 2\n".getBytes(StandardCharsets.US_ASCII)));
        apply(new Mutation.Rename(unfinished, Location.of(GUEST)));
    }

    private void apply(Mutation mutation) {
        index++;
        assertTrue(tree.apply(new Entry(index, 0, 0, 0, 1000, mutation)).isDone());
    }
}
