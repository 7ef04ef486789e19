package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.retention.JournalPeers;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.MemberMarks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repairs of a journal with five segments. No other member may get a substitute entry. */
@Tag("slow")
class JournalRepairTest {
    private static final List<Member> MEMBERS =
            List.of(new Member(1, "node1", "127.0.0.1", 5405, true));

    @TempDir private Path directory;

    private String digest;
    private long lastIndex;

    @BeforeEach
    void writeFiveSegments() throws IOException {
        try (StoredNode node = StoredNode.open(directory)) {
            for (String name : List.of("a", "b", "c", "d", "e")) {
                node.write(name, 20);
                node.journal.saveCommitted(node.lastIndex());
                node.journal.endSegment();
            }
            digest = node.digest();
            lastIndex = node.lastIndex();
        }
    }

    @Test
    void shouldWithholdAllSubstitutesAfterTheRepairOfARunningMember() throws IOException {
        AtomicLong withheldIndex = new AtomicLong();
        JournalPeers peers =
                new JournalPeers(
                        index -> index,
                        index -> {
                            withheldIndex.set(index);
                            return true;
                        });
        try (StoredNode node = StoredNode.open(directory);
                Retention retention = node.retention(peers)) {
            damageSegment(0);
            long damagedIndex = damageSegment(2);
            node.data().markDamage();

            retention.repairJournal();

            long lastSubstitute = lastSubstituteIn(node.journal);
            assertTrue(lastSubstitute >= damagedIndex);
            assertEquals(lastSubstitute, withheldIndex.get());
        }
    }

    @Test
    void shouldWithholdAllSubstitutesAfterTheRepairOfAStoppedMember() throws IOException {
        DataDirectory data = new DataDirectory(directory);
        Files.createDirectories(data.mark().getParent());
        MarkFile marks = MarkFile.found(data.mark(), new SnapshotMetadata(0, 0, MEMBERS));
        MemberMarks.saveOutline(marks, lastIndex);
        damageSegment(0);
        long damagedIndex = damageSegment(2);

        Examination examination = recovery().examination();
        examination.examine(Optional.of(marks), Examination.Depth.WHOLE);
        new JournalRepair(data, examination, Instant.now()).run(Optional.of(marks));

        try (Recovery.Opened member = recovery().open(Optional.of(marks))) {
            long lastSubstitute = lastSubstituteIn(member.journal());
            assertTrue(lastSubstitute >= damagedIndex);
            assertEquals(lastSubstitute, MarkFile.open(data.mark()).mark().index());
        }
    }

    @Test
    void shouldKeepARepairedSegmentPrivate() throws IOException {
        try (StoredNode node = StoredNode.open(directory);
                Retention retention = node.retention()) {
            damageSegment(2);
            node.data().markDamage();

            retention.repairJournal();

            assertTrue(lastSubstituteIn(node.journal) > 0);
            try (Stream<Path> files = Files.walk(node.data().journal())) {
                List<Path> segments =
                        files.filter(file -> file.toString().endsWith(".cq4")).toList();
                assertFalse(segments.isEmpty());
                for (Path segment : segments) {
                    assertEquals(0100600, Files.getAttribute(segment, "unix:mode"));
                }
            }
        }
    }

    @Test
    void shouldKeepAChangeThatOnlyTheDatabaseHasThroughAnInterruptedStart() throws IOException {
        // given a journal that has lost its last entry
        Path newest = DamagedFiles.newest(directory);
        List<DamagedFiles.Stored> entries = DamagedFiles.entries(newest);
        DamagedFiles.cut(newest, entries.getLast().at());

        // when a start fails after it has recorded the change again, under a reused index
        InstantSource failingClock =
                () -> {
                    if (assertDoesNotThrow(this::endsWithTransfer)) {
                        throw new CancellationException();
                    }
                    return Instant.now();
                };
        assertThrows(CancellationException.class, () -> StoredNode.open(directory, failingClock));

        // then
        try (StoredNode node = StoredNode.open(directory)) {
            assertEquals(digest, node.digest());
            assertEquals(List.of(), node.repairs, "the database lacks no entry");
        }
        Files.delete(new DataDirectory(directory).database());
        try (StoredNode rebuilt = StoredNode.open(directory)) {
            assertEquals(digest, rebuilt.digest());
        }
    }

    private boolean endsWithTransfer() throws IOException {
        try (ReadOnlyJournal journal =
                ReadOnlyJournal.open(new DataDirectory(directory).journal())) {
            return journal.entry(journal.lastIndex(), null).mutation()
                    instanceof Transfer.Committed;
        }
    }

    private Recovery recovery() {
        return new Recovery(
                new DataDirectory(directory),
                StoredNode.SETTINGS,
                "boot-1",
                InstantSource.system(),
                _ -> {},
                ProgressListener.NONE);
    }

    /** Returns the index of the entry that becomes unreadable. */
    private long damageSegment(int position) throws IOException {
        Path segment = DamagedFiles.segments(directory).get(position);
        DamagedFiles.Stored entry = DamagedFiles.entries(segment).get(5);
        DamagedFiles.flip(segment, entry.at() + 40L);
        return entry.index();
    }

    /** The substitutes for a gap end with a transfer. */
    private long lastSubstituteIn(ChronicleJournal journal) throws IOException {
        long index = lastIndex;
        while (!(journal.entry(index, null).mutation() instanceof Transfer.Committed)) {
            index--;
        }
        return index;
    }
}
