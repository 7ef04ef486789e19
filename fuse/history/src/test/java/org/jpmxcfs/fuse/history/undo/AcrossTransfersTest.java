package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An entry is a certain moment, also if a gap or a join follows it. */
class AcrossTransfersTest {
    private static final String OPTIONS = "datacenter.cfg";
    private static final String GERMAN = "keyboard: de\n";
    private static final UndoBench.Work TO_FRENCH =
            files -> files.replace(OPTIONS, Names.toBytes("keyboard: fr\n"));

    @AutoClose private UndoBench bench;
    private long start;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new UndoBench(directory);
        start = bench.save(OPTIONS, GERMAN);
    }

    @Test
    void shouldUndoWhatAGapHasChanged() throws IOException {
        bench.miss(TO_FRENCH);
        assertEquals("keyboard: fr\n", bench.text(OPTIONS));

        bench.undoAllAfter(start);

        assertEquals(GERMAN, bench.text(OPTIONS));
    }

    @Test
    void shouldRestoreAFileFromBeforeAJoin() throws IOException {
        bench.join(TO_FRENCH);
        assertEquals("keyboard: fr\n", bench.text(OPTIONS));

        Restoration restore = bench.restoration(new Subject.OfPath(OPTIONS), start, false);

        assertEquals(Map.of(), bench.carryOut(restore));
        assertEquals(GERMAN, bench.text(OPTIONS));
    }
}
