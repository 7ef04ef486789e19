package org.jpmxcfs.bench.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.bench.rules.RulesComparison.Difference;
import org.jpmxcfs.materializer.rules.RandomJournal;
import org.jpmxcfs.materializer.rules.SampleJournal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RulesComparisonTest {
    @Test
    void shouldNameTheFirstDifferenceOfTwoTraces(@TempDir Path directory) throws IOException {
        Path journal = directory.resolve("journal");
        RandomJournal.of(1).write(journal);
        SampleJournal.main(new String[] {".own", journal.toString()});
        List<String> own = Files.readAllLines(directory.resolve("journal.own"));
        List<String> theirs =
                own.stream().map(line -> line.replace("WRITE TIMED_OUT", "WRITE BUSY")).toList();

        assertEquals(Optional.empty(), Difference.first(own, own));
        assertEquals(
                "WRITE: BUSY there, TIMED_OUT here, and the last tree is equal",
                Difference.first(theirs, own).orElseThrow().kind());
    }
}
