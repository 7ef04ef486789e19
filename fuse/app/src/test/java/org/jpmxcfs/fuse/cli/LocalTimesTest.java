package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.history.view.ClusterStory.vm;
import static org.jpmxcfs.fuse.history.view.ClusterStory.worker;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.TimeZone;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands print and read times in the user's zone. The other tests of commands run in UTC. */
@ParameterizedClass
@CsvSource({
    "Asia/Tokyo, 2024-11-23, 00:00",
    "Pacific/Chatham, 2024-11-23, 04:45",
    "America/Los_Angeles, 2024-11-22, 07:00"
})
class LocalTimesTest {
    private static final Instant CREATED = Instant.parse("2024-11-22T15:00:00Z");
    private static final String GUEST = vm("node1", 103);

    @TempDir private static Path directory;

    private final TimeZone zoneBefore = TimeZone.getDefault();
    private final ZoneId zone;
    private final String date; // of CREATED in the zone
    private final String minute;

    LocalTimesTest(ZoneId zone, String date, String minute) {
        this.zone = zone;
        this.date = date;
        this.minute = minute;
    }

    @BeforeAll
    static void writeJournal() throws IOException {
        try (ClusterStory story = new ClusterStory(directory)) {
            story.save(GUEST, "memory: 4096\n")
                    .later(worker("ops@pve", ""))
                    .save(GUEST, "memory: 512\n");
        }
    }

    @BeforeEach
    void enterZone() {
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
    }

    @AfterEach
    void leaveZone() {
        TimeZone.setDefault(zoneBefore);
    }

    @Test
    void shouldListChangesWithTheLocalDate() {
        String history = output("history", "103");
        String blame = output("blame", "103");

        assertTrue(history.contains("  " + date + "  "), history);
        assertTrue(blame.contains("  " + date + "  "), blame);
    }

    @Test
    void shouldPrintTheLocalTime() {
        String entries = output("journal", "tail", "--from=1");

        assertTrue(entries.contains(date + " " + minute + ":00."), entries);
        assertEquals(date + " " + minute + ":00", Facts.time(CREATED));
    }

    @Test
    void shouldReadATimeWithoutAZoneAsLocal() {
        assertEquals(
                "memory: 4096\n", output("show", GUEST, "--at=" + date + " " + minute + ":30"));
    }

    private static String output(String... words) {
        CommandRun run = CommandRun.on(new DataDirectory(directory), words);
        assertEquals(0, run.status(), run::toString);
        return run.out();
    }
}
