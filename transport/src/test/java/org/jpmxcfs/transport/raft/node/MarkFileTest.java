package org.jpmxcfs.transport.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.raft.core.LogOutline;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that starts after a crash at each point of an installation. */
class MarkFileTest {
    private static final List<Member> MEMBERS =
            List.of(TestCluster.member(1, true), TestCluster.member(2, true));
    private static final SnapshotMetadata BEGINNING = new SnapshotMetadata(0, 0, MEMBERS);
    private static final SnapshotMetadata SNAPSHOT = new SnapshotMetadata(50, 3, MEMBERS);

    @TempDir private Path directory;
    private Path file;
    private final InMemoryJournal journal = new InMemoryJournal();

    @BeforeEach
    void makeAMemberWithTenEntries() throws IOException {
        file = directory.resolve("mark.json");
        MarkFile.found(file, BEGINNING);
        for (int i = 1; i <= 10; i++) {
            journal.append(new Entry(i, 1, 1, i, 0, TestCluster.create("a" + i)));
        }
        journal.saveCommitted(8);
    }

    @Test
    void shouldApplyWhatIsKnownToBeCommitted() throws IOException {
        long replayTo = MarkFile.open(file).settle(journal, 5);

        assertEquals(8, replayTo);
        assertEquals(10, journal.lastIndex());
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"newcomer\" : false,", "\"term\" : 0,", "{"})
    void shouldRefuseAFileThatLacksAPart(String part) throws IOException {
        Files.writeString(file, Files.readString(file).replace(part, ""));

        IOException refusal = assertThrows(IOException.class, () -> MarkFile.open(file));

        assertTrue(refusal.getMessage().contains("restore it from a backup"), refusal.getMessage());
    }

    @Test
    void shouldUndoWhenTheStateIsTheOldOne() throws IOException {
        MarkFile.open(file).beginInstall(SNAPSHOT);

        MarkFile marks = MarkFile.open(file);
        assertEquals(Optional.of(SNAPSHOT), marks.installing());
        long replayTo = marks.settle(journal, 5);

        assertEquals(8, replayTo);
        assertEquals(10, journal.lastIndex());
        assertEquals(BEGINNING, marks.mark());
        assertEquals(Optional.empty(), MarkFile.open(file).installing());
    }

    @Test
    void shouldCompleteWhenTheStateIsTheNewOne() throws IOException {
        MarkFile.open(file).beginInstall(SNAPSHOT);

        MarkFile marks = MarkFile.open(file);
        long replayTo = marks.settle(journal, SNAPSHOT.index());

        assertInstalled(marks, replayTo);
    }

    @Test
    void shouldCompleteWhenTheJournalHasBegunAnew() throws IOException {
        MarkFile.open(file).beginInstall(SNAPSHOT);
        journal.restartAt(SNAPSHOT.index() + 1);

        MarkFile marks = MarkFile.open(file);
        long replayTo = marks.settle(journal, SNAPSHOT.index());

        assertInstalled(marks, replayTo);
    }

    @Test
    void shouldGoOnWhenAllWasDone() throws IOException {
        MarkFile.open(file).beginInstall(SNAPSHOT);
        journal.restartAt(SNAPSHOT.index() + 1);
        MarkFile.open(file).restartAt(SNAPSHOT);
        journal.append(new Entry(51, 3, 1, 51, 0, TestCluster.create("b")));

        MarkFile marks = MarkFile.open(file);
        long replayTo = marks.settle(journal, SNAPSHOT.index());

        assertEquals(50, replayTo);
        assertEquals(51, journal.lastIndex());
        assertReplicaStarts(marks, replayTo);
    }

    private void assertInstalled(MarkFile marks, long replayTo) throws IOException {
        assertEquals(50, replayTo);
        assertEquals(51, journal.firstIndex());
        assertEquals(50, journal.lastIndex());
        assertEquals(SNAPSHOT, MarkFile.open(file).mark());
        assertEquals(Optional.empty(), MarkFile.open(file).installing());
        assertReplicaStarts(marks, replayTo);
    }

    private void assertReplicaStarts(MarkFile marks, long stateIndex) throws IOException {
        ByteBuffer emptyState = ByteBuffer.allocate(16).putLong(stateIndex);
        Path database = Files.write(directory.resolve("state"), emptyState.array());
        new ReplicaStorage(
                        ClusterConfig.of(1, directory, Durability.BATCH),
                        journal,
                        new RecordedState(database),
                        marks,
                        TestNode.rollbackDetector(directory, journal),
                        Runnable::run,
                        () -> {},
                        Optional::empty,
                        () -> 0)
                .recover();
    }

    @Test
    void shouldRefuseAJournalThatDoesNotReachTheMark() throws IOException {
        MarkFile.open(file).restartAt(SNAPSHOT);
        MarkFile marks = MarkFile.open(file);

        JournalException refused =
                assertThrows(JournalException.class, () -> marks.settle(journal, 50));

        assertTrue(refused.getMessage().contains("join again"), refused.getMessage());
    }

    /** As after its files were deleted while it ran. */
    @Test
    void shouldGoOnWithoutEntriesThatTheStateHolds() throws IOException {
        LogOutline outline =
                new LogOutline(
                        8,
                        List.of(new LogOutline.TermStart(0, 0), new LogOutline.TermStart(1, 1)),
                        List.of(new LogOutline.MembersSince(0, MEMBERS)));
        MarkFile.open(file).saveOutline(outline);
        journal.dropBefore(6);

        MarkFile marks = MarkFile.open(file);
        long replayTo = marks.settle(journal, 8);

        assertEquals(8, replayTo);
        assertEquals(new SnapshotMetadata(5, 1, MEMBERS), marks.mark());
        assertReplicaStarts(marks, replayTo);
    }

    @Test
    void shouldKnowAStateThatWasGivenUpUntilASnapshotTakesItsPlace() throws IOException {
        assertFalse(MarkFile.open(file).isGivenUp(5));

        MarkFile.open(file).rejoin();
        journal.restartAt(1);

        MarkFile marks = MarkFile.open(file);
        assertTrue(marks.isNewcomer());
        assertTrue(marks.isGivenUp(5));
        assertFalse(marks.isGivenUp(0), "a node that has just joined has nothing to give");
        assertEquals(0, journal.lastIndex());
        assertEquals(0, marks.settle(journal, 0));

        marks.restartAt(SNAPSHOT);
        assertFalse(MarkFile.open(file).isGivenUp(SNAPSHOT.index()));
    }

    @Test
    void shouldNeverGiveARequestNumberTwiceEvenWhenTheClockGoesBack() throws IOException {
        long first = MarkFile.open(file).reserveRequestIds(1_000_000);
        long second = MarkFile.open(file).reserveRequestIds(5);
        long third = MarkFile.open(file).reserveRequestIds(second + (1L << 40));

        assertEquals(1_000_000, first);
        assertTrue(second > first + 1_000_000_000, "first " + first + ", second " + second);
        assertEquals(second + (1L << 40), third);
    }

    @Test
    void shouldRememberWhoHasJustJoined() throws IOException {
        Path joined = directory.resolve("joined.json");
        MarkFile.join(joined);
        assertTrue(MarkFile.open(joined).isNewcomer());

        MarkFile.open(joined).recordTrust();

        assertFalse(MarkFile.open(joined).isNewcomer());
    }

    @Test
    void shouldKeepTheMarkWhenAnOlderDropComesLate() throws IOException {
        MarkFile marks = MarkFile.open(file);
        marks.restartAt(SNAPSHOT);

        marks.moveTo(new SnapshotMetadata(7, 1, MEMBERS));

        assertEquals(SNAPSHOT, MarkFile.open(file).mark());
    }

    @Test
    void shouldOpenAFileWithoutOutline() throws IOException {
        Files.writeString(
                file,
                """
                {
                  "version" : 1,
                  "mark" : {
                    "index" : 7,
                    "term" : 1,
                    "members" : [ {
                      "id" : 1,
                      "name" : "node1",
                      "address" : "192.0.2.1",
                      "port" : 5410,
                      "voter" : true
                    } ]
                  },
                  "installing" : null,
                  "newcomer" : false,
                  "nextRequestId" : 1782097436000000
                }\
                """);

        MarkFile released = MarkFile.open(file);

        assertEquals(7, released.mark().index());
        assertEquals(Optional.empty(), released.outline());
        assertEquals(8, released.settle(journal, 7));
    }

    @Test
    void shouldSayWhatToDoWhenTheFileIsNotReadable() throws IOException {
        for (String text : List.of("", "{", "[]", "{\"version\":1}", "{\"version\":9}")) {
            Files.writeString(file, text);

            IOException refused = assertThrows(IOException.class, () -> MarkFile.open(file));

            String remedy = "rename " + file.getParent() + ", and let it join again";
            assertTrue(refused.getMessage().contains(remedy), refused.getMessage());
            assertEquals(1, refused.getMessage().lines().count(), refused.getMessage());
        }
    }
}
