package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Refusal;
import org.junit.jupiter.api.Test;

class NodesTest {
    private final TreeDriver t = new TreeDriver();
    private final Nodes nodes = t.tree.nodes();

    @Test
    void shouldGiveAPlaceItsWholePathWhereverItsLocationBegins() {
        t.mkdirs("d/e");
        long d = t.tree.find("d").inode();

        assertEquals("d/e/f", pathOf(Location.of("d/e/f")));
        assertEquals("d/e/f", pathOf(new Location(d, "e/f")));
        assertEquals("d/f", pathOf(new Location(d, "f")));
    }

    @Test
    void shouldHaveAPlaceForTheLongestName() {
        String longest = "n".repeat(Limits.NAME_BYTES_MAX);

        assertNull(nodes.place(Location.of(longest)).refusal());
        assertEquals(Refusal.NAME_TOO_LONG, nodes.place(Location.of(longest + "n")).refusal());
    }

    @Test
    void shouldNotCountTheBytesOfFilesThatAreGone() {
        t.write("kept", "1");
        t.write("replaced", "22");
        t.write("deleted", "4444");

        t.rename("kept", "replaced");
        t.delete("deleted");

        assertEquals(1, nodes.totalBytes());
    }

    @Test
    void shouldNotListAFileThatWasMovedAndThenDeleted() {
        t.mkdir("d");
        t.create("f");

        t.rename("f", "d/f");
        t.delete("d/f");

        assertEquals(List.of(), t.tree.list(t.tree.find("d").inode()));
    }

    private String pathOf(Location at) {
        return nodes.pathOf(at, nodes.place(at));
    }
}
