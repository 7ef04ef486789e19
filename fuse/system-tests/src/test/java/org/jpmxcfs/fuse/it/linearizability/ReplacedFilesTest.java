package org.jpmxcfs.fuse.it.linearizability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jpmxcfs.fuse.it.linearizability.Action.Look;
import org.jpmxcfs.fuse.it.linearizability.Action.Rename;
import org.junit.jupiter.api.Test;

class ReplacedFilesTest {
    private static final int NODE = 3;
    private static final Call REPLACED = call(NODE, new Rename("temporary", "h"), 100, 200);

    private static Call call(int node, Action action, long begin, long end) {
        return new Call(node, action, Answer.DONE, begin, end);
    }

    @Test
    void shouldPassOverALookThatMissesAFileWhileItIsReplaced() {
        // given
        Call missed = call(NODE, new Look("h", Sizes.ABSENT), 190, 250);

        // then
        assertEquals(List.of(REPLACED), ReplacedFiles.withoutMisses(List.of(REPLACED, missed)));
    }

    @Test
    void shouldKeepEveryOtherLook() {
        // given
        List<Call> history =
                List.of(
                        REPLACED,
                        call(NODE, new Look("h", Sizes.ABSENT), 201, 250),
                        call(NODE + 1, new Look("h", Sizes.ABSENT), 110, 120),
                        call(NODE, new Look("temporary", Sizes.ABSENT), 110, 120),
                        call(NODE, new Look("h", 7), 110, 120));

        // then
        assertEquals(history, ReplacedFiles.withoutMisses(history));
    }
}
