package org.jpmxcfs.fuse.cli;

import static org.jpmxcfs.fuse.cli.CommandRun.assertRefused;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.history.SmallIndexer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A node whose database has an entry with another effect than a replay gives it. */
@Tag("slow")
class ReplayDifferenceTest {
    private static final String DIFFERENCE = "ends in another tree than";
    private static final Mutation NO_EFFECT = new Mutation.VerificationAsked();
    private static final Mutation EIGHT_CORES = write("cores: 8");

    @TempDir private Path directory;

    private DataDirectory data;
    private Entry applied;

    @BeforeEach
    void chooseDirectory() {
        data = new DataDirectory(directory.resolve("data"));
    }

    @Test
    void shouldKeepTheStoredTreeAndRaiseNoAlarm() throws IOException {
        store(EIGHT_CORES, NO_EFFECT);

        CommandRun.on(data, "journal", "verify");
        CommandRun repair = CommandRun.on(data, "journal", "repair", "--yes");

        assertTrue(repair.out().contains(DIFFERENCE), repair::toString);
        assertEquals(0, CommandRun.on(data, "db", "check").status());
        try (StoredNode node = StoredNode.open(data.path())) {
            assertEquals("cores: 2", node.read("f"));
            assertEquals(List.of(), node.repairs);
        }
    }

    @Test
    void shouldNotCallTheJournalIntact() throws IOException {
        store(EIGHT_CORES, NO_EFFECT);

        assertRefused(DIFFERENCE, CommandRun.on(data, "journal", "verify"));
        JsonNode json = StatusJson.parse(CommandRun.on(data, "journal", "verify", "--json").out());

        assertFalse(json.get("intact").asBoolean());
        assertTrue(json.get("verdict").asString().contains(DIFFERENCE), json::toString);
        assertEquals(Optional.empty(), data.foundDamage());
    }

    @Test
    void shouldWarnOfAReplayedCopy() throws IOException {
        store(EIGHT_CORES, NO_EFFECT);

        CommandRun restore = CommandRun.on(data, "restore", "/", "--into=" + directory + "/a.db");

        for (CommandRun run : List.of(replay(), restore)) {
            assertEquals(0, run.status(), run::toString);
            assertTrue(run.err().contains(DIFFERENCE), run::toString);
        }
    }

    @Test
    void shouldVerifyBehindACheckpointThatAgreesWithTheDatabase() throws IOException {
        store(EIGHT_CORES, NO_EFFECT);
        try (StoredNode node = StoredNode.open(data.path())) {
            node.write("later", 10);
            EntrySource entries = new AsApplied(node.journal.snapshot(node.lastIndex()), applied);
            assertTrue(
                    SmallIndexer.of(data.journal(), data.base())
                            .advance(entries, node.journal.id()));
        }

        CommandRun replay =
                CommandRun.on(data, "replay", "--to=1", "--into=" + directory + "/a.db");

        assertEquals("", replay.err());
        assertRefused(DIFFERENCE, CommandRun.on(data, "journal", "verify"));
    }

    @Test
    void shouldSayThatARebuiltDatabaseHasAnotherTree() throws IOException {
        store(EIGHT_CORES, NO_EFFECT);
        String file = Files.readString(data.database(), StandardCharsets.ISO_8859_1);
        Files.writeString(
                data.database(), file.replace("cores: 2", "cores: 3"), StandardCharsets.ISO_8859_1);
        Files.delete(data.fingerprint()); // as after a crash, when one bit counts as damage

        try (StoredNode node = StoredNode.open(data.path())) {
            String told = node.repairs.toString();
            assertTrue(told.contains("rebuilt from the journal, with another tree"), told);
            assertTrue(LossNote.in(data).warning().isPresent());
        }
    }

    @Test
    void shouldBeIntactWithANewHistory() throws IOException {
        store(EIGHT_CORES, NO_EFFECT);
        Files.move(data.journal(), directory.resolve("journal"));
        Files.move(data.base(), directory.resolve("base.db"));

        try (StoredNode node = StoredNode.open(data.path())) {
            assertEquals("cores: 2", node.read("f"));
            node.create("next");
        }

        assertNoDifference();
    }

    @Test
    void shouldAcceptAnotherChecksumOfAnEqualTree() throws IOException {
        store(new Mutation.Delete(Location.of("absent")), NO_EFFECT);

        assertNoDifference();
    }

    @Test
    void shouldAcceptARedactedContent() throws IOException {
        store(new Mutation.Write(Location.of("f"), 0, RemovedContent.ofSize(8)), EIGHT_CORES);

        assertNoDifference();
    }

    @Test
    void shouldLeaveAnEditedDatabaseToTheNextStart() throws IOException, SQLException {
        store(EIGHT_CORES, EIGHT_CORES);
        StoredNode.sql(data.database(), "DELETE FROM tree WHERE name = 'f'");

        assertNoDifference();
    }

    private void assertNoDifference() {
        CommandRun verify = CommandRun.on(data, "journal", "verify");
        assertEquals(new CommandRun(0, data.journal() + ": intact\n", ""), verify);
        CommandRun replay = replay();
        assertFalse(replay.err().contains(DIFFERENCE), replay::toString);
    }

    private CommandRun replay() {
        return CommandRun.on(data, "replay", "--to=now", "--into=" + directory + "/replayed");
    }

    private void store(Mutation inJournal, Mutation inDatabase) throws IOException {
        try (StoredNode node = StoredNode.open(data.path())) {
            node.write("f", "cores: 2");
            long index = node.lastIndex() + 1;
            applied = new Entry(index, 0, 0, 0, 1_000, inDatabase);
            node.journal.append(new Entry(index, 0, 0, 0, 1_000, inJournal));
            node.materializer.apply(applied);
        }
    }

    private static Mutation write(String text) {
        return new Mutation.Write(Location.of("f"), 0, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** The journal as the program that wrote the database understood it. */
    private record AsApplied(EntrySource journal, Entry applied) implements EntrySource {
        @Override
        public long firstIndex() throws JournalException {
            return journal.firstIndex();
        }

        @Override
        public long lastIndex() throws JournalException {
            return journal.lastIndex();
        }

        @Override
        public JournalReader reader(long fromIndex, RecordPosition near) throws JournalException {
            JournalReader reader = journal.reader(fromIndex, near);
            return new JournalReader() {
                @Override
                public Entry next() throws JournalException {
                    Entry entry = reader.next();
                    return entry != null && entry.index() == applied.index() ? applied : entry;
                }

                @Override
                public RecordPosition position() {
                    return reader.position();
                }

                @Override
                public void close() {
                    reader.close();
                }
            };
        }
    }
}
