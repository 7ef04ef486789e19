package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodePartTest {
    private final List<String> stopped = new ArrayList<>();

    @Test
    void shouldForgetAPartThatStopsBeforeTheOthers() {
        NodePart node = new NodePart() {};
        node.started(() -> stopped.add("first"));
        AutoCloseable early = node.started(() -> stopped.add("early"));
        node.started(() -> stopped.add("last"));

        node.stop(early);
        node.close();
        node.stop(early);

        assertEquals(List.of("early", "last", "first"), stopped);
    }
}
