package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Test;

class UndoReportTest {
    @Test
    void shouldNotNameTheNodeThatFoundTheDifferencesOfAGap() {
        assertEquals("node1", listedUser(Optional.empty()));
        assertEquals("unknown", listedUser(Optional.of("no observer was running")));
    }

    private static String listedUser(Optional<String> takeover) {
        ChangeHead head =
                new ChangeHead(
                        6,
                        Optional.empty(),
                        6,
                        0,
                        1,
                        "node1",
                        Author.UNKNOWN,
                        ChangeOrigin.UNKNOWN,
                        takeover,
                        Optional.empty(),
                        "");
        return UndoReport.Listed.of(head, null).user();
    }
}
