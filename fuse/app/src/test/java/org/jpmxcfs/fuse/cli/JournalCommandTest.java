package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.text.EntryText;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The commands that look into a journal, on one with twenty entries. */
class JournalCommandTest {
    private static final int ENTRIES = 20;
    private static final byte[] CONTENT =
            "content that is easy to find".getBytes(StandardCharsets.US_ASCII);

    @TempDir Path dir;

    @BeforeEach
    void writeJournal() throws Exception {
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (int i = 1; i <= ENTRIES; i++) {
                Mutation write = new Mutation.Write(Location.of("f" + i), 0, CONTENT);
                journal.append(new Entry(i, 0, 0, 0, 1_795_359_845_678L, write));
            }
        }
    }

    @Test
    void shouldPrintEveryEntryUnderAHeading() {
        // when
        CommandRun run = journal("tail", "--from=1");

        // then
        List<String> lines = run.out().lines().toList();
        assertEquals("", run.err());
        assertEquals(ENTRIES + 1, lines.size());
        assertEquals(EntryText.HEADING, lines.get(0));
        // Nobody has created that file.
        assertTrue(
                lines.get(20).endsWith("write     f20  offset 0, bytes 28  (refused: not found)"),
                lines.get(20));
    }

    @Test
    void shouldPrintJsonFromAnIndex() throws Exception {
        // when
        CommandRun run = journal("tail", "--from", "19", "--json");

        // then
        List<String> lines = run.out().lines().toList();
        assertEquals(2, lines.size());
        JsonNode entry = StatusJson.parse(lines.get(0));
        assertEquals(19, entry.get("index").asLong());
        assertEquals("not found", entry.get("refused").asString());
    }

    @Test
    void shouldShowOnlyTheNewestEntriesAsTail() {
        // when
        CommandRun run = journal("tail", "-n", "3");

        // then
        assertEquals(4, run.out().lines().count());
        assertTrue(run.out().lines().toList().get(1).contains("f18"), run.out());
    }

    @Test
    void shouldRefuseAnIndexThatTheJournalDoesNotHold() {
        // when
        CommandRun run = journal("tail", "--from", "99");

        // then
        assertEquals(
                "jpmxcfs: entry 99 is not in the journal: it holds entries 1 to 20; give --from within that range\n",
                run.err());
        assertEquals(1, run.status());
    }

    @Test
    void shouldTellSizeAndReachAsStat() throws Exception {
        // when
        JsonNode stat = StatusJson.parse(journal("stat", "--json").out());

        // then
        assertEquals(1, stat.get("firstIndex").asLong());
        assertEquals(ENTRIES, stat.get("lastIndex").asLong());
        assertEquals(ENTRIES, stat.get("entries").asLong());
        assertEquals("2026-11-22T15:04:05.678Z", stat.get("newestEntry").asString());
        assertTrue(stat.get("diskBytes").asLong() > 0);
    }

    @Test
    void shouldTellTheLastTermAndTheTimeBeforeItWasOpened() throws Exception {
        // given
        JournalConfig config = JournalConfig.of(dir.resolve("journal"), "boot");
        try (ChronicleJournal journal = ChronicleJournal.open(config, InstantSource.system())) {
            for (int term = 1; term <= 30; term++) {
                journal.append(new Entry(ENTRIES + term, term, 1, 0, 0, new Mutation.TermOpened()));
            }
        }

        // when
        JsonNode stat = StatusJson.parse(journal("stat", "--json").out());

        // then
        assertEquals("2026-11-22T15:04:05.678Z", stat.get("newestEntry").asString());
        assertEquals(30, stat.get("lastTerm").asLong());
    }

    @Test
    void shouldFindAnIntactJournalIntact() {
        // when
        CommandRun run = journal("verify");

        // then
        assertEquals(new CommandRun(0, dir.resolve("journal") + ": intact\n", ""), run);
    }

    @Test
    void shouldNameTheDamageOfADamagedJournal() throws Exception {
        // given
        damage();

        // when
        CommandRun run = journal("verify");

        // then
        assertEquals(1, run.status());
        assertTrue(run.err().contains("entry 1 cannot be read"), run.err());
        assertEquals(1, run.err().lines().count());
    }

    @Test
    void shouldNameTheRemedyWhenThereIsNoJournal() {
        // when
        CommandRun run = CommandRun.of("journal", "stat", "--data-dir", "/nonexistent");

        // then
        assertEquals(
                "jpmxcfs: /nonexistent/journal: no journal there; name the data directory with"
                        + " --data-dir, as it was given to 'jpmxcfs mount'\n",
                run.err());
    }

    private void damage() throws Exception {
        Path segment;
        try (Stream<Path> files = Files.list(dir.resolve("journal"))) {
            segment = files.filter(f -> f.toString().endsWith(".cq4")).findFirst().orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(segment);
        int place = indexOf(bytes, CONTENT);
        bytes[place] ^= 1;
        Files.write(segment, bytes);
    }

    private static int indexOf(byte[] bytes, byte[] wanted) {
        for (int i = 0; i <= bytes.length - wanted.length; i++) {
            if (Arrays.equals(bytes, i, i + wanted.length, wanted, 0, wanted.length)) {
                return i;
            }
        }
        throw new AssertionError("the content is not in the segment");
    }

    private CommandRun journal(String... words) {
        return CommandRun.of(
                Stream.of(
                                Stream.of("journal"),
                                Stream.of(words),
                                Stream.of("--data-dir", dir.toString()))
                        .flatMap(s -> s)
                        .toArray(String[]::new));
    }
}
