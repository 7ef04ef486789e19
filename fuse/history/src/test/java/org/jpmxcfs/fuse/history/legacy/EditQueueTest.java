package org.jpmxcfs.fuse.history.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.PathChange;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class EditQueueTest {
    private static final Author WORKER = new Author(0, Author.NO_LOGIN, 7, "pvedaemon worke");

    @Test
    void shouldWaitForTheUserOfAWorkerAndKeepTheOrder() {
        // given workers of two nodes with the same process id
        EditQueue queue = new EditQueue(_ -> true, false);
        queue.add(write(1, 1, "user.cfg"));
        queue.add(write(2, 2, "storage.cfg"));

        // when
        queue.name(new LateAuthor(1, 2, 1, WORKER.workingFor("alice@pve", "PUT /access/acl")));

        // then
        List<PathChange> taken = new ArrayList<>();
        Until.holds(
                "both are complete",
                () -> {
                    taken.addAll(queue.take());
                    return taken.size() == 2;
                });
        assertEquals(
                List.of("alice@pve", "API"),
                taken.stream().map(change -> new AuthorText().user(change.by())).toList());
    }

    private static PathChange write(long index, int node, String path) {
        return new PathChange(
                index,
                index,
                node,
                0,
                WORKER,
                PathChange.Kind.WRITE,
                path,
                null,
                false,
                1,
                2,
                null);
    }
}
