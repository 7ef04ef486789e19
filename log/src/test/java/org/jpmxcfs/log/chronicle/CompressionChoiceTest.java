package org.jpmxcfs.log.chronicle;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.zip.GZIPOutputStream;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A segment gets the smaller of delta coding and plain gzip. */
class CompressionChoiceTest {
    @TempDir private Path directory;

    @Test
    void shouldBeatGzipOnSmallSimilarRecords() throws IOException {
        double ratio = ratioToGzip(5_000, round -> "{\"timestamp\":" + (1_000_000 + round) + "}");

        assertTrue(ratio < 0.7, "" + ratio);
    }

    @Test
    void shouldMatchGzipOnAStatusWhoseGuestsAreShuffled() throws IOException {
        Random random = new Random(1);

        double ratio = ratioToGzip(500, _ -> shuffledStatus(random));

        assertTrue(ratio < 1.1, "" + ratio);
    }

    /** Like that of HA, which gives each guest a new uid in each round. */
    private static String shuffledStatus(Random random) {
        List<String> guests = new ArrayList<>();
        for (int id = 100; id < 130; id++) {
            guests.add(
                    "\"vm:%d\":{\"state\":\"started\",\"node\":\"node%d\",\"uid\":\"%016x\"}"
                            .formatted(id, id % 3, random.nextLong()));
        }
        Collections.shuffle(guests, random);
        return String.join(",", guests);
    }

    private double ratioToGzip(int count, IntFunction<String> status) throws IOException {
        ManualClock clock = new ManualClock();
        try (ChronicleJournal journal =
                ChronicleJournal.open(TestConfig.of(directory, "boot"), clock)) {
            for (int index = 1; index <= count; index++) {
                byte[] content = status.apply(index).getBytes(StandardCharsets.US_ASCII);
                Mutation write = new Mutation.Write(Location.of("ha/manager_status"), 0, content);
                journal.append(new Entry(index, 0, 0, 0, 10_000L * index, write));
            }
            journal.endSegment();
            Samples.append(journal, 1);
            journal.compressNext(_ -> true);
        }
        Path segment = JournalDirectory.list(directory).getFirst();
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(plain)) {
            gzip.write(Samples.bytesOf(segment));
        }
        return (double) Files.size(JournalDirectory.compressed(segment)) / plain.size();
    }
}
