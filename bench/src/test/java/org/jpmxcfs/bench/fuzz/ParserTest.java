package org.jpmxcfs.bench.fuzz;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.log.FuzzTarget;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A search whose seeds are refused at the first check would find nothing, and seem a success. */
@Tag("slow")
class ParserTest {
    @ParameterizedTest
    @EnumSource
    void shouldAcceptItsSeedsAndRefuseAnEmptyInput(Parser parser, @TempDir Path scratch)
            throws Exception {
        FuzzTarget target = parser.newTarget(scratch);
        List<byte[]> seeds = target.seeds();

        assertFalse(seeds.isEmpty());
        for (int i = 0; i < seeds.size(); i++) {
            assertTrue(target.accepts(seeds.get(i)), "seed " + i);
        }
        assertFalse(target.accepts(new byte[0]));
    }
}
