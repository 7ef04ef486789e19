package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member promises a vote in term 3 and 10 entries, and then starts with some data directory. */
@Tag("slow")
class RollbackDetectorTest {
    private static final Ballot VOTE = new Ballot(3, 2);

    @TempDir private Path directory;
    private RollbackDetector before;

    @BeforeEach
    void promise() throws IOException {
        before = open(journal(Ballot.NONE, 0));
        assertFalse(before.isDoubtful());
        before.voted(VOTE);
        before.endsAt(10);
    }

    @Test
    void shouldTrustTheSameDirectoryAfterAKill() throws IOException {
        assertFalse(open(journal(VOTE, 10)).isDoubtful());
        assertFalse(open(journal(new Ballot(4, 0), 11)).isDoubtful());
    }

    @Test
    void shouldDoubtACopyThatLacksAnEntry() throws IOException {
        assertTrue(open(journal(VOTE, 9)).isDoubtful());
    }

    @Test
    void shouldDoubtACopyThatLacksAVote() throws IOException {
        assertTrue(open(journal(new Ballot(3, 0), 10)).isDoubtful());
    }

    @Test
    void shouldDoubtTheSameDirectoryAfterARollbackWithMemory() throws IOException {
        before.recordRollback();

        assertTrue(open(journal(VOTE, 10)).isDoubtful());
    }

    @Test
    void shouldStayInDoubtUntilTrustIsRecorded() throws IOException {
        // given
        RollbackDetector doubtful = open(journal(VOTE, 9));

        // when it has caught up, but no leader has vouched for it
        doubtful.endsAt(20);

        // then
        RollbackDetector next = open(journal(VOTE, 20));
        assertTrue(next.isDoubtful());
        next.recordTrust();
        assertFalse(open(journal(VOTE, 20)).isDoubtful());
    }

    @Test
    void shouldTrustTheSameDirectoryAfterAnOrderlyStopOfTheMachine() throws IOException {
        before.stopped();
        Files.delete(inMemory());

        assertFalse(open(journal(VOTE, 10)).isDoubtful());
    }

    @Test
    void shouldDoubtAnOlderCopyAfterAnOrderlyStopOfTheMachine() throws IOException {
        before.stopped();
        Files.delete(inMemory());

        assertTrue(open(journal(VOTE, 9)).isDoubtful());
    }

    @Test
    void shouldDoubtAnyDirectoryAfterAPowerCut() throws IOException {
        Files.delete(inMemory());

        assertTrue(open(journal(VOTE, 10)).isDoubtful());
    }

    @Test
    void shouldFailWhereTheNoteCannotBeOpened() throws IOException {
        Files.delete(inMemory());
        Files.delete(onDisk());
        Files.createDirectory(onDisk());

        assertThrows(IOException.class, () -> open(journal(VOTE, 10)));
    }

    /** Otherwise the member could not start. */
    @Test
    void shouldDoubtAnyDirectoryWhereTheNoteIsDamaged() throws IOException {
        Files.delete(inMemory());
        Files.writeString(onDisk(), "");

        assertTrue(open(journal(VOTE, 10)).isDoubtful());
    }

    /** What was not synced is the journal's own doubt. */
    @Test
    void shouldTrustTheSameDirectoryIfTheJournalHasNoticedThePowerCut() throws IOException {
        Files.delete(inMemory());

        assertFalse(open(afterPowerCut(VOTE, 8)).isDoubtful());
    }

    @Test
    void shouldDoubtACopyAfterAPowerCut() throws IOException {
        // given a copy of the directory, in which files have other numbers
        Files.delete(inMemory());
        Files.copy(noted(), directory.resolve("copy"));
        Files.move(directory.resolve("copy"), noted(), StandardCopyOption.REPLACE_EXISTING);

        // when, then
        assertTrue(open(afterPowerCut(VOTE, 10)).isDoubtful());
    }

    @Test
    void shouldDoubtAnOlderCopyAfterAPowerCut() throws IOException {
        // given a start with ten entries, after an orderly stop
        before.stopped();
        open(journal(VOTE, 10));
        Files.delete(inMemory());

        // when, then
        assertTrue(open(afterPowerCut(VOTE, 9)).isDoubtful());
    }

    /** Entries that a killed process has left may still be lost. */
    @Test
    void shouldTrustTheSameDirectoryAfterAKillAndAPowerCut() throws IOException {
        Journal unsynced = journal(VOTE, 10);
        open(unsynced);
        Files.delete(inMemory());

        assertEquals(0, unsynced.syncedIndex());
        assertFalse(open(afterPowerCut(VOTE, 9)).isDoubtful());
    }

    @Test
    void shouldStayInDoubtAfterAPowerCut() throws IOException {
        // given
        assertTrue(open(journal(VOTE, 9)).isDoubtful());
        Files.delete(inMemory());

        // when, then
        assertTrue(open(afterPowerCut(VOTE, 20)).isDoubtful());
    }

    @Test
    void shouldDoubtADirectoryThatCameToAnotherMachine() throws IOException {
        before.stopped();
        Files.delete(inMemory());
        Files.delete(onDisk());

        assertTrue(open(journal(VOTE, 10)).isDoubtful());
    }

    /** Otherwise each warning would advise it to leave and join again. */
    @Test
    void shouldIgnoreTheNotesOfAnEarlierMembership() throws IOException {
        // given a member that was removed, and has joined again
        Files.delete(noted());

        // when
        RollbackDetector joined =
                RollbackDetector.open(inMemory(), onDisk(), noted(), journal(Ballot.NONE, 0), true);

        // then
        assertFalse(joined.isDoubtful());
        assertFalse(open(journal(Ballot.NONE, 0)).isDoubtful());
    }

    /** Else a cluster that is upgraded while one member is away would take no changes. */
    @Test
    void shouldTrustADirectoryOfAVersionWithoutNotes() throws IOException {
        Files.delete(inMemory());
        Files.delete(onDisk());
        Files.delete(noted());

        assertFalse(open(journal(VOTE, 10)).isDoubtful());
    }

    private RollbackDetector open(Journal journal) throws IOException {
        return RollbackDetector.open(inMemory(), onDisk(), noted(), journal, false);
    }

    private Path inMemory() {
        return directory.resolve("run/member");
    }

    private Path onDisk() {
        return directory.resolve("state/member");
    }

    private Path noted() {
        return directory.resolve("noted");
    }

    private static Journal afterPowerCut(Ballot ballot, int entries) throws IOException {
        InMemoryJournal journal = (InMemoryJournal) journal(ballot, entries);
        journal.sync(entries);
        journal.losePower();
        return journal;
    }

    private static Journal journal(Ballot ballot, int entries) throws IOException {
        InMemoryJournal journal = new InMemoryJournal();
        journal.saveBallot(ballot);
        for (int i = 1; i <= entries; i++) {
            journal.append(new Entry(i, 1, 1, 0, 0, new Mutation.TermOpened()));
        }
        return journal;
    }
}
