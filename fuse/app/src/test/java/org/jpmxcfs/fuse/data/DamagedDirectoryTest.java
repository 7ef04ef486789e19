package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The usual accidents of a data directory, with the words of the start and of the commands. */
@Tag("slow")
class DamagedDirectoryTest {
    private static final String OPTIONS = "datacenter.cfg";

    @TempDir Path temp;
    private Path dir;

    @BeforeEach
    void nameDirectory() throws IOException {
        dir = Files.createDirectory(temp.resolve("data"));
    }

    @Test
    void shouldKeepTheHistoryOnBothSidesOfARepairedGap() throws IOException {
        // given
        runAndWrite(OPTIONS, "keyboard: de\n");
        try (StoredNode node = StoredNode.open(dir)) {
            node.write("filler", 20);
        }
        runAndWrite("user.cfg", "user:eve@pve:1:0::::::\n");
        Path middle = DamagedFiles.segments(dir).get(1);
        DamagedFiles.flip(middle, DamagedFiles.entries(middle).get(2).at() + 40);

        // when
        CommandRun verified = run("journal", "verify");
        CommandRun repaired = run("journal", "repair", "--yes");

        // then
        assertEquals(1, verified.status());
        assertEquals("readable: entries 1 to 5\nreadable: entries 7 to 46\n", verified.out());
        assertContains(verified.err(), "entry 6 cannot be read", "journal repair");
        assertContains(repaired.out(), "plan: replace entries 6 to ", ": repaired");
        assertEquals(0, run("journal", "verify").status());
        assertContains(
                run("history").out(), "keyboard set to de", "eve@pve", "journal was damaged");
        assertEquals(
                1, new DataDirectory(dir).keptCopies().size(), "a redaction names the old file");
        assertEquals("", startWith("keyboard: de\n"));
    }

    @Test
    void shouldClaimCompletenessOnlyAfterACleanStop() throws IOException {
        // given
        Path killed = temp.resolve("killed");
        try (StoredNode node = StoredNode.withoutTimedFlush(dir)) {
            node.write(OPTIONS, "de");
            node.copyTo(killed);
        }

        // when, then
        Files.delete(dir.resolve("config.db"));
        assertContains(startWith("de"), "the tree as of entry 3 (20", "nothing is lost");
        assertEquals(Optional.empty(), LossNote.in(new DataDirectory(dir)).warning());
        dir = killed;
        Files.delete(dir.resolve("config.db"));
        assertContains(
                startWith("de"), "the tree as of entry 3 (20", "no clean shutdown was recorded");
    }

    @Test
    void shouldNameTheSameLossEverywhereUntilItIsAcknowledged() throws IOException {
        // given
        runAndWrite(OPTIONS, "de");
        runAndWrite(OPTIONS, "fr");
        Files.delete(dir.resolve("config.db"));
        Files.delete(DamagedFiles.newest(dir));
        String loss = "entries 4 to 5 are lost";

        // when, then
        assertContains(run("db", "check", "--corosync-conf=" + temp.resolve("none")).out(), loss);
        assertContains(run("journal", "verify").err(), loss);
        assertContains(run("journal", "repair", "--yes").out(), loss);
        assertContains(
                run("restore", "/", "--at=now", "--into=" + temp.resolve("a.db")).err(), loss);
        assertContains(startWith("de"), loss);
        assertEquals("", startWith("de"));
        LossNote note = LossNote.in(new DataDirectory(dir));
        assertContains(
                note.warning().orElseThrow(), loss, "delete " + dir.resolve("recovery-loss"));
        Files.delete(dir.resolve("recovery-loss"));
        assertEquals(Optional.empty(), note.warning());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "no database"})
    void shouldPredictTheStartWithAFileThatIsNoDatabase(String content) throws IOException {
        // given
        runAndWrite(OPTIONS, "de");
        Files.writeString(dir.resolve("config.db"), content);

        // when
        CommandRun checked = run("db", "check", "--corosync-conf=" + temp.resolve("none"));

        // then
        assertEquals(1, checked.status());
        assertContains(checked.out(), "damage: ", "next start: ", "the tree as of entry 3");
        assertContains(startWith("de"), "the tree as of entry 3");
    }

    @Test
    void shouldRebuildFromTheJournalAloneIfItBeganEmpty() throws IOException {
        // given
        runAndWrite(OPTIONS, "keyboard: de\n");

        // when
        removeDatabases();

        // then
        assertContains(startWith("keyboard: de\n"), "nothing is lost");
        assertContains(run("history").out(), "keyboard set to de");
    }

    @Test
    void shouldNotServeAJournalWithoutTheTreeThatItTookOverFromPmxcfs() throws IOException {
        // given
        runAndWrite("storage.cfg", "dir: local");
        Path inherited = dir.resolve("config.db");
        dir = Files.createDirectory(temp.resolve("switched"));
        Backups.exportTo(inherited, dir.resolve("config.db"));
        runAndWrite(OPTIONS, "de");

        // when
        removeDatabases();

        // then
        IOException refusal = assertThrows(IOException.class, () -> StoredNode.open(dir));
        assertContains(
                refusal.getMessage(), "the journal cannot be replayed without it", "db import");
        assertContains(
                run("restore", "/", "--at=now", "--into=" + temp.resolve("a.db")).err(),
                "the copy may be incomplete");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeTheBackupOfARunningNodeAndSupersedeLaterChanges(boolean isCompressed)
            throws IOException {
        // given
        Path backup = backUpWith("de");
        try (StoredNode node = StoredNode.open(dir)) {
            node.write(OPTIONS, "fr");
            if (isCompressed) {
                assertTrue(node.journal.compressNext(_ -> true));
            }
        }

        // when
        DirectoryCopy.TAR.copy(backup, dir);

        // then
        assertContains(startWith("de"), "replaced by an older copy", "--at=entry:5");
        assertContains(run("history", "--superseded").out(), OPTIONS);
        assertEquals("", startWith("de"));
    }

    @Test
    void shouldServeABackupOnAReinstalledNode() throws IOException {
        // given
        Path backup = backUpWith("de");
        FileTree.delete(dir);
        runAndWrite(OPTIONS, "fr");
        runAndWrite(OPTIONS, "it");

        // when
        DirectoryCopy.TAR.copy(backup, dir);

        // then
        assertContains(startWith("de"), "of another journal", "the tree as of entry 3");
    }

    @Test
    void shouldServeEachOfTwoBackupsThatAreTriedInTurn() throws IOException {
        // given
        Path first = backUpWith("de");
        Path second = backUpWith("fr");
        runAndWrite(OPTIONS, "it");

        // when, then
        for (Path backup : List.of(first, second, first, second)) {
            DirectoryCopy.TAR.copy(backup, dir);
            startWith(backup.getFileName().toString());
            runAndWrite(OPTIONS, "later");
        }
    }

    @Test
    void shouldKeepTheChangesAndNameTheOlderTreeWhereABackupLeavesNoSign() throws IOException {
        // given
        runAndWrite(OPTIONS, "de");
        Path backup = DirectoryCopy.EXACT.copy(dir, temp.resolve("backup"));
        runAndWrite(OPTIONS, "fr");

        // when
        DirectoryCopy.TAR.copy(backup, dir);
        FileTree.delete(new DataDirectory(dir).reached()); // as an earlier version leaves it

        // then
        assertContains(startWith("fr"), "'jpmxcfs restore / --at=entry:3 --exact'");
    }

    @Test
    void shouldNameTheLastEntryOfABackupWhoseDatabaseLagged() throws IOException {
        // given
        unpackLaggingBackupAfterAKill();

        // when
        String notice = startWith("fr");

        // then
        assertContains(notice, "lacked entries 1 to 5", "'jpmxcfs restore / --at=entry:3 --exact'");
    }

    /** On an observer, a restore would change the live tree of pmxcfs. */
    @Test
    void shouldAdviseAnObserverNoRestoreOfALaggingBackup() throws IOException {
        // given
        unpackLaggingBackupAfterAKill();
        DiskLimits.setObserver(new DataDirectory(dir), true);

        // when, then
        assertEquals("", startWith("fr"));
    }

    @Test
    void shouldAdviseAnObserverNoRestoreAfterAnOlderCopy() throws IOException {
        // given
        Path backup = backUpWith("de");
        runAndWrite(OPTIONS, "fr");
        DirectoryCopy.TAR.copy(backup, dir);
        DiskLimits.setObserver(new DataDirectory(dir), true);

        // when
        String notice = startWith("de");

        // then
        assertContains(notice, "'jpmxcfs restore / --at=entry:5 --into=FILE.db'");
    }

    /** The backup ends with "de", as did the database before the kill. The journal has "fr". */
    private void unpackLaggingBackupAfterAKill() throws IOException {
        Path backup = backUpWith("de");
        Path killed = backUpWith("fr");
        FileTree.delete(dir);
        Files.move(killed, dir);
        DirectoryCopy.TAR.copy(backup, dir);
    }

    /** A power failure can take back commits that retention has relied on. */
    @Test
    void shouldNotTakeADatabaseThatRetentionHasPassedForABackup() throws IOException {
        // given
        runAndWrite(OPTIONS, "de");
        Path lagging = DirectoryCopy.EXACT.copy(dir, temp.resolve("lagging"));
        runAndWrite(OPTIONS, "fr");
        try (StoredNode node = StoredNode.open(dir)) {
            node.journal.dropBefore(node.materializer.copyTo(dir.resolve("base.db")) + 1);
            node.write(OPTIONS, "it");
        }

        // when
        for (String name : List.of("config.db", ".written", ".reached")) {
            FileTree.delete(dir.resolve(name));
            Files.move(lagging.resolve(name), dir.resolve(name));
        }

        // then
        assertContains(
                startWith("it"), "rebuilt from the journal", "The old database is backed up");
    }

    private void runAndWrite(String path, String text) throws IOException {
        try (StoredNode node = StoredNode.open(dir)) {
            node.write(path, text);
        }
    }

    /** Copies a running node whose database lacks its last change. */
    private Path backUpWith(String options) throws IOException {
        try (StoredNode node = StoredNode.withoutTimedFlush(dir)) {
            node.write(OPTIONS, options);
            node.copyTo(temp.resolve(options));
            return temp.resolve(options);
        }
    }

    private void removeDatabases() throws IOException {
        Files.delete(dir.resolve("config.db"));
        Files.delete(dir.resolve("base.db"));
    }

    /** Starts the node, which must serve these options, and returns its notices. */
    private String startWith(String options) throws IOException {
        try (StoredNode node = StoredNode.open(dir)) {
            assertEquals(options, node.read(OPTIONS), node.repairs::toString);
            return String.join("\n", node.repairs);
        }
    }

    private CommandRun run(String... words) {
        return CommandRun.of(
                Stream.concat(Stream.of(words), Stream.of("--data-dir=" + dir))
                        .toArray(String[]::new));
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> "'%s' is not in: %s".formatted(part, text));
        }
    }
}
