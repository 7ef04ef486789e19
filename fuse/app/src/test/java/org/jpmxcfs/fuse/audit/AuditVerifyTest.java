package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.KnownHashes.Known;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.Ballot;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.audit.ChainHead;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.transport.Logged;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The hashes that are kept outside a node, and what {@code audit verify} makes of them. */
@Tag("slow")
class AuditVerifyTest {
    private static final String KEY = "jpmxcfs-audit";
    private static final ChainHead OTHER = new ChainHead(new UUID(0, 1), 7, "x");

    @TempDir Path dir;

    private final StatusEntries entries = new StatusEntries("a", () -> 0);

    @Test
    void shouldLogAHashWithWhichALogServerConfirmsTheHistory() throws IOException {
        // given
        String logged;
        try (Logged log = Logged.withInfoBy(AuditTrail.class)) {
            record();
            logged = String.join("\n", log.messages());
        }
        Matcher line =
                Pattern.compile("audit: the hash of entry (\\d+) is (\\w+),").matcher(logged);
        assertTrue(line.find(), logged);

        // when
        CommandRun right = verify("--known=" + line.group(1) + ":" + line.group(2));
        CommandRun wrong = verify("--known=" + line.group(1) + ":" + "0".repeat(64));

        // then
        assertTrue(
                right.out().contains("confirms the entries up to " + line.group(1)),
                right::toString);
        assertEquals(1, wrong.status(), wrong::toString);
        assertTrue(wrong.err().contains("was rewritten"), wrong::toString);
    }

    @Test
    void shouldHashAndLogEntriesThatAreAboutToBeDeleted() throws IOException {
        try (StoredNode node = StoredNode.open(dir);
                AuditTrail trail = AuditTrailTest.trail(node, entries)) {
            // given
            trail.run();
            node.write("file", "text");
            node.journal.sync(node.lastIndex());
            node.archiveAll();
            assertFalse(trail.requestHashes(node.lastIndex()));

            // when
            String logged;
            try (Logged log = Logged.withInfoBy(AuditTrail.class)) {
                trail.run();
                logged = String.join("\n", log.messages());
            }

            // then
            assertTrue(trail.requestHashes(node.lastIndex()));
            assertTrue(logged.contains("the hash of entry " + node.lastIndex() + " is"), logged);
            assertTrue(logged.contains("the hash of the archive is"), logged);
        }
    }

    @Test
    void shouldStoreTheFirstHashOfANodeAtOnceButNoneInTheNameOfAnother() throws IOException {
        try (StoredNode node = StoredNode.open(dir);
                AuditTrail trail = AuditTrailTest.trail(node, entries)) {
            // given
            trail.advance();
            trail.exchange(entries, 0);
            Known ofThird = new Known("c", "a", 0, OTHER, false);

            // when
            entries.receive(
                    "b",
                    KEY,
                    StatusJson.bytes(new KnownHashes.News(OTHER, null, List.of(ofThird))));
            trail.exchange(entries, 0);

            // then
            assertEquals(
                    List.of("a of b"),
                    KnownHashes.of(node.data()).all().stream()
                            .map(known -> known.by() + " of " + known.of())
                            .toList());
        }
    }

    @Test
    void shouldReportThatTheHashesOfOtherNodesWereDamaged() throws IOException {
        // given
        try (StoredNode node = StoredNode.open(dir);
                AuditTrail trail = AuditTrailTest.trail(node, entries)) {
            Path file = Files.createDirectory(dir.resolve("journal/.audit")).resolve("known.json");
            Files.writeString(file, "x");

            // when
            trail.advance();

            // then
            String warning = LossNote.in(node.data()).warning().orElseThrow();
            assertTrue(warning.startsWith(file + " was damaged"), warning);
        }
    }

    @Test
    void shouldKeepTheHashesOf400Days() throws IOException {
        // given
        Files.createDirectories(dir.resolve("journal/.audit"));
        KnownHashes hashes = KnownHashes.of(new DataDirectory(dir));

        // when
        for (int day = 0; day <= 400; day++) {
            hashes.add(new Known("a", "b", TimeUnit.DAYS.toMillis(day), OTHER, false));
        }
        hashes.save();

        // then
        assertEquals(400, hashes.all().size());
        assertEquals(TimeUnit.DAYS.toMillis(1), hashes.all().getFirst().timeMillis());
    }

    /** Root can end a history in both ways, and a check finds nothing missing then. */
    @Test
    void shouldNameAnEarlierJournalAndATreeThatReplacedTheHistory() throws IOException {
        // given
        ChainHead head = record();
        KnownHashes hashes = KnownHashes.of(new DataDirectory(dir));
        hashes.add(new Known("b", "a", 0, OTHER, false));
        hashes.add(new Known("b", "a", 1, head, false));
        hashes.save();
        try (StoredNode node = StoredNode.open(dir)) {
            node.journal.restartAt(head.index() + 1);
            AuditChain.open(node.data().journal(), node.journal);
        }

        // when
        CommandRun run = verify();

        // then
        assertTrue(run.out().contains("a had another journal, of which b has"), run::toString);
        assertTrue(run.out().contains("copied its tree from another node"), run::toString);
    }

    @Test
    void shouldFailForAnAlteredVoteWhichNoHashCovers() throws IOException {
        // given
        record();
        Path segment;
        try (StoredNode node = StoredNode.open(dir)) {
            node.journal.saveBallot(new Ballot(1, 0x56565656)); // VVVV in either byte order
            List<SegmentStat> segments = node.journal.stat().segments();
            segment = segments.getLast().file();
        }
        assertEquals(0, verify().status());

        // when
        String bytes = Files.readString(segment, StandardCharsets.ISO_8859_1);
        Files.writeString(segment, bytes.replace("VVVV", "WWWW"), StandardCharsets.ISO_8859_1);

        // then
        CommandRun.assertRefused("fails its checksum", verify());
    }

    @Test
    void shouldSayThatAKeptHashMayBeOfAnEarlierJournal() throws IOException {
        ChainHead head = record();

        CommandRun run = verify("--known=%d:%s".formatted(head.index() + 1, head.hash()));

        assertEquals(1, run.status());
        assertTrue(run.out().contains("is of an earlier journal"), run::toString);
    }

    @Test
    void shouldFailForADamagedBaseOfTheArchive() throws IOException {
        // given
        try (StoredNode node = StoredNode.open(dir);
                AuditTrail trail = AuditTrailTest.trail(node, entries)) {
            node.write("file", "x");
            node.archiveAll();
            trail.advance();
        }
        assertEquals(0, verify().status());

        // when
        Files.writeString(new DataDirectory(dir).archive().base(), "no database");

        // then
        CommandRun.assertRefused("archive", verify());
    }

    private ChainHead record() throws IOException {
        try (StoredNode node = StoredNode.open(dir);
                AuditTrail trail = AuditTrailTest.trail(node, entries)) {
            node.write("file", "x");
            node.journal.sync(node.lastIndex());
            trail.advance();
            trail.exchange(entries, 0);
            return AuditChain.headIn(node.data().journal()).orElseThrow();
        }
    }

    private CommandRun verify(String... options) {
        return CommandRun.of(
                Stream.concat(Stream.of("audit", "verify", dir.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }
}
