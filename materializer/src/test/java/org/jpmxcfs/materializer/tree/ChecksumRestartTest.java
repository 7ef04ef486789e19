package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Outcome;
import org.junit.jupiter.api.Test;

class ChecksumRestartTest {
    private static final LogMessage RESTART = ChecksumRestart.message(7, "node1");

    private final TreeDriver one = new TreeDriver();
    private final TreeDriver other = new TreeDriver();

    @Test
    void shouldMakeTheChecksumsOfOriginalAndRedactedEntriesEqual() {
        one.write("f", "secret");
        one.apply(line("qm", "password secret"));
        other.write("f", "\32".repeat(6));
        other.apply(line("qm", "password <****>"));

        for (TreeDriver node : List.of(one, other)) {
            node.apply(RESTART);
            node.write("f", "public");
        }

        assertNotEquals(Tree.UNKNOWN_CHECKSUM, one.tree.checksum());
        assertEquals(one.tree.checksum(), other.tree.checksum());
    }

    @Test
    void shouldDetectEntriesThatDifferAfterIt() {
        for (TreeDriver node : List.of(one, other)) {
            node.apply(line("qm", "password <****>"));
            node.apply(RESTART);
        }

        one.write("f", "left");
        other.write("f", "lift");

        assertNotEquals(one.tree.checksum(), other.tree.checksum());
    }

    @Test
    void shouldKeepTheChecksumsOfTreesOfDifferentShapesApart() {
        one.write("f", "short");
        other.write("f", "longer");

        one.apply(RESTART);
        other.apply(RESTART);

        assertNotEquals(one.tree.checksum(), other.tree.checksum());
    }

    @Test
    void shouldNotTakeAnotherLineForARestart() {
        one.apply(line("qm", RESTART.text()));
        assertEquals(Tree.UNKNOWN_CHECKSUM, one.tree.checksum());

        // An older release would continue its checksum over this line.
        one.apply(line(RESTART.tag(), "without a mask"));
        assertEquals(Tree.UNKNOWN_CHECKSUM, one.tree.checksum());
    }

    @Test
    void shouldEndTheChecksumOfAReleaseThatAddsItLikeAnyEntry() {
        RollingChecksum released = new RollingChecksum(1);

        released.add(new Entry(1, 1, 1, 1, 0, RESTART), Outcome.done());

        assertEquals(Tree.UNKNOWN_CHECKSUM, released.value());
    }

    @Test
    void shouldComputeTheSameChecksumInEveryRelease() {
        one.write("f", "text");

        one.apply(line("jpmxcfs-checksum", "<**>"));

        assertEquals("4fc0a841475bd6cd", Long.toHexString(one.tree.checksum()));
    }

    @Test
    void shouldNotifyListenersOnceOfEachLoss() {
        List<Long> lostAt = new ArrayList<>();
        one.tree
                .listeners()
                .add(
                        new TreeListener() {
                            @Override
                            public void checksumLost() {
                                lostAt.add(one.tree.appliedIndex());
                            }
                        });

        one.apply(line("qm", "<****>"));
        one.apply(line("qm", "<****>"));
        one.apply(RESTART);
        one.apply(line("qm", "<****>"));

        assertEquals(List.of(1L, 4L), lostAt);
    }

    private static LogMessage line(String tag, String text) {
        return new LogMessage(6, 9, "node1", "eve@pve", tag, text);
    }
}
