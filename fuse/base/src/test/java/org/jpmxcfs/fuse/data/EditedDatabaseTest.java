package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.OverwrittenChange;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.DatabaseCheck;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of a config.db that somebody else has written while no daemon ran. */
@Tag("slow")
class EditedDatabaseTest {
    private static final String GUEST = "nodes/n1/qemu-server/100.conf";

    @TempDir Path dir;

    private Path database;

    @BeforeEach
    void makeNode() throws Exception {
        database = dir.resolve("config.db");
        try (StoredNode node = open()) {
            node.write("corosync.conf", "totem {}");
            node.write("storage.cfg", "dir: local");
            node.makeDirectory("nodes");
            node.makeDirectory("nodes/n1");
            node.makeDirectory("nodes/n1/qemu-server");
            node.write(GUEST, "cores: 2");
        }
    }

    @Test
    void shouldTakeOverAnOlderCopyOfItsOwn() throws Exception {
        // given
        Path copy = Files.copy(database, dir.resolve("saved"));
        long before;
        try (StoredNode node = open()) {
            node.write("storage.cfg", "dir: other");
            node.write("later.cfg", "x");
            before = node.journal.lastIndex();
        }

        // when
        Files.copy(copy, database, StandardCopyOption.REPLACE_EXISTING);

        // then
        try (StoredNode node = open()) {
            assertTaken(node, "replaced by an older copy", "1 changed, 0 added, 1 removed", before);
            assertEquals("dir: local", node.read("storage.cfg"));
            assertNull(node.materializer.tree().find("later.cfg"));
            assertEquals("x", readAt(node, before, "later.cfg"));
            assertEquals("dir: other", readAt(node, before, "storage.cfg"));
        }
        assertCalm();
    }

    @Test
    void shouldKeepAFileThatIsTooLargeInADatabaseThatItBeginsWith() throws Exception {
        // given
        Path alone = Files.createDirectory(dir.resolve("alone")).resolve("config.db");
        Backups.exportTo(database, alone);
        StoredNode.sql(alone, "UPDATE tree SET data = zeroblob(2000000) WHERE name = '100.conf'");

        // when
        try (StoredNode node = StoredNode.open(alone.getParent())) {
            // then
            assertNotNull(node.materializer.tree().find(GUEST));
        }
    }

    @Test
    void shouldStartWhenTheRecordOfTheDatabaseIsDamaged() throws Exception {
        // given
        String[] words = Files.readString(dir.resolve(".written")).split(" ");
        Files.writeString(dir.resolve(".written"), "open " + words[1] + " 1# 0 0\n");

        // when, then
        assertCalm();
    }

    @Test
    void shouldReadTheRecordOfAnOlderVersionThatHasNoChecksum() throws Exception {
        // given
        Path record = dir.resolve(".written");
        String line = Files.readString(record);

        // when
        Files.writeString(record, line.substring(0, line.lastIndexOf(' ')) + "\n");

        // then
        assertEquals(5, Files.readString(record).split(" ").length);
        assertEquals(
                DatabaseFingerprint.Trace.UNTOUCHED,
                new DatabaseFingerprint(new DataDirectory(dir)).trace());
    }

    @Test
    void shouldPredictAStartByChangesThatOnlyTheJournalHas() throws Exception {
        // given the files after a crash
        byte[] behind = Files.readAllBytes(database);
        try (StoredNode node = open()) {
            node.delete("corosync.conf");
        }
        Files.write(database, behind);
        FileTree.delete(dir.resolve(".reached"));
        Files.delete(dir.resolve(".written"));
        Recovery recovery = Recovery.withDefaults(new DataDirectory(dir), line -> {});

        // when
        recovery.examination().examine(Optional.empty(), Examination.Depth.PREDICTION);
        StartFacts.Conf conf = recovery.examination().storedConf();

        // then
        assertEquals(Optional.empty(), conf.text());
    }

    @Test
    void shouldTakeOverRowsThatWereChangedInsertedAndRenamed() throws Exception {
        // given
        long before = lastIndex();

        // when
        StoredNode.sql(database, "UPDATE tree SET data = 'dir: edited' WHERE name = 'storage.cfg'");
        StoredNode.sql(
                database, "INSERT INTO tree VALUES (900, 0, 900, 0, 1000, 8, 'new.cfg', X'6869')");
        StoredNode.sql(database, "UPDATE tree SET name = 'n2' WHERE name = 'n1'");

        // then
        try (StoredNode node = open()) {
            Tree tree = node.materializer.tree();
            assertTaken(node, "2 changed, 1 added, 0 removed", before);
            assertEquals("dir: edited", StoredNode.read(tree, "storage.cfg"));
            assertEquals("hi", StoredNode.read(tree, "new.cfg"));
            assertEquals("cores: 2", StoredNode.read(tree, "nodes/n2/qemu-server/100.conf"));
            assertNull(tree.find(GUEST));
            assertEquals("n2", tree.guests().get(100).node());
            assertEquals("dir: local", readAt(node, before, "storage.cfg"));
            assertNotNull(nodeAt(node, before, GUEST));
            node.create("afterwards");
        }
        assertCalm();
        assertEquals(List.of(), DatabaseCheck.check(database));
    }

    @Test
    void shouldTakeOverWhatWasDeleted() throws Exception {
        // given
        long before = lastIndex();

        // when
        StoredNode.sql(
                database,
                "DELETE FROM tree WHERE name IN ('corosync.conf', 'qemu-server', '100.conf')");

        // then
        try (StoredNode node = open()) {
            Tree tree = node.materializer.tree();
            assertTaken(node, "0 changed, 0 added, 3 removed", before);
            assertNull(tree.find("corosync.conf"));
            assertNull(tree.find(GUEST));
            assertEquals(0, tree.guests().list().size());
            assertEquals("totem {}", readAt(node, before, "corosync.conf"));
        }
        assertCalm();
    }

    @Test
    void shouldTakeOverWhatPmxcfsDidOnIt() throws Exception {
        // given
        long before = lastIndex();

        // when: as pmxcfs writes, row by row, with the root's version
        StoredNode.sql(
                database, "REPLACE INTO tree VALUES (40, 0, 40, 0, 2000, 8, 'jobs.cfg', X'6a')");
        StoredNode.sql(
                database,
                "UPDATE tree SET version = 41, mtime = 2001, data = X'78' WHERE name = '100.conf'");
        StoredNode.sql(database, "UPDATE tree SET version = 41, mtime = 2001 WHERE inode = 0");

        // then
        try (StoredNode node = open()) {
            Tree tree = node.materializer.tree();
            assertTaken(node, "1 changed, 1 added, 0 removed", before);
            assertEquals("x", StoredNode.read(tree, GUEST));
            assertEquals(41, tree.find(GUEST).version());
            assertEquals(2001, tree.find(GUEST).mtime());
            assertEquals(41, tree.version());
            assertEquals(2001, tree.find("").mtime());
        }
        assertCalm();
    }

    /** In a cluster it decides whose tree leads. */
    @Test
    void shouldTakeOverAVersionAlone() throws Exception {
        // when
        StoredNode.sql(database, "UPDATE tree SET version = 77, mtime = 2001 WHERE inode = 0");

        // then
        try (StoredNode node = open()) {
            assertEquals(77, node.materializer.tree().version());
            assertEquals(2001, node.materializer.tree().find("").mtime());
        }
        assertCalm();
    }

    @Test
    void shouldTakeOverABackupThatWasPutInItsPlace() throws Exception {
        // given
        Path backup = dir.resolve("backup.db");
        Backups.exportTo(database, backup);
        long before;
        try (StoredNode node = open()) {
            node.write("storage.cfg", "dir: other");
            before = node.journal.lastIndex();
        }

        // when
        Files.move(backup, database, StandardCopyOption.REPLACE_EXISTING);

        // then
        try (StoredNode node = open()) {
            assertTaken(node, "1 changed, 0 added, 0 removed", before);
            assertEquals("dir: local", node.read("storage.cfg"));
        }
        assertCalm();
    }

    @Test
    void shouldRefuseWhatNoFileCanHold() throws Exception {
        // when
        StoredNode.sql(
                database, "UPDATE tree SET data = zeroblob(1048577) WHERE name = 'storage.cfg'");

        // then
        String refusal = assertThrows(IOException.class, this::open).getMessage();
        assertTrue(refusal.contains("hide 1 file (storage.cfg)"), refusal);
    }

    @Test
    void shouldTakeOverWhatPmxcfsDidAfterACrashAndCountWhatItLacks() throws Exception {
        // given: killed with changes that the database lacks, then edited
        Path killed = dir.resolve("killed");
        try (StoredNode node = open()) {
            node.materializer.flush();
            Files.createDirectories(killed);
            Files.copy(database, dir.resolve("flushed"));
            Files.copy(dir.resolve("config.db-wal"), dir.resolve("flushed-wal"));
            node.write("newer.cfg", "x");
            node.copyTo(killed);
        }
        database = killed.resolve("config.db");
        Files.copy(dir.resolve("flushed"), database, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(
                dir.resolve("flushed-wal"),
                killed.resolve("config.db-wal"),
                StandardCopyOption.REPLACE_EXISTING);
        StoredNode.sql(
                database,
                "UPDATE tree SET data = 'edited', version = 90 WHERE name = 'storage.cfg'");
        StoredNode.sql(database, "UPDATE tree SET version = 90, mtime = 2001 WHERE inode = 0");

        // when
        try (StoredNode node = StoredNode.open(killed)) {
            // then
            Tree tree = node.materializer.tree();
            assertEquals("edited", StoredNode.read(tree, "storage.cfg"));
            assertNull(tree.find("newer.cfg"));
            assertEquals(90, tree.version());
            assertEquals(2001, tree.find("").mtime());
            String notice = node.repairs.get(0);
            assertTrue(notice.contains("database lacks 1 change recorded in the journal"), notice);
            assertEquals(List.of("newer.cfg"), superseded(node, killed));
        }
    }

    @Test
    void shouldTakeASingleBitForAnEditInAFileThatSomebodyHasWrittenTo() throws Exception {
        // when
        flipOneBitOf("dir: local");

        // then
        try (StoredNode node = open()) {
            assertEquals("eir: local", node.read("storage.cfg"));
            assertTrue(node.repairs.get(0).contains("1 changed"), node.repairs.toString());
        }
        assertCalm();
    }

    @Test
    void shouldRebuildWhereRowsDifferByASingleBitAfterACrash() throws Exception {
        // given
        Files.delete(dir.resolve(".written"));

        // when
        flipOneBitOf("dir: local");
        flipOneBitOf("cores: 2");

        // then
        try (StoredNode node = open()) {
            assertEquals("dir: local", node.read("storage.cfg"));
            assertTrue(node.repairs.get(0).contains("was damaged"), node.repairs.toString());
        }
        assertCalm();
    }

    /** Otherwise the file would go from the whole cluster. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "name = 'st/rage.cfg'",
                "type = type + 1",
                "parent = 1048576",
                "version = version + 1048576"
            })
    void shouldRebuildWhereASingleBitBreaksARowAfterACrash(String flip) throws Exception {
        // given
        Files.delete(dir.resolve(".written"));

        // when
        StoredNode.sql(database, "UPDATE tree SET " + flip + " WHERE name = 'storage.cfg'");

        // then
        try (StoredNode node = open()) {
            assertEquals("dir: local", node.read("storage.cfg"));
            assertTrue(node.repairs.get(0).contains("was damaged"), node.repairs.toString());
        }
        assertCalm();
    }

    /** Unlike an edit, it must not undo what only the journal has. */
    @ParameterizedTest
    @ValueSource(ints = {2, 90})
    void shouldRebuildWhereTheDiskHasDamagedAContentAfterACrash(int bytes) throws Exception {
        // given
        String content = "dir: " + "local".repeat(2000);
        Path killed = dir.resolve("killed");
        try (StoredNode node = open()) {
            node.write("storage.cfg", content);
            node.materializer.flush();
            node.write("later.cfg", "only in the journal");
            node.copyTo(killed);
        }
        Path damaged = killed.resolve("config.db");
        Files.delete(killed.resolve("config.db-wal"));
        int at = Files.readString(damaged, StandardCharsets.ISO_8859_1).indexOf("local".repeat(40));

        // when
        try (RandomAccessFile file = new RandomAccessFile(damaged.toFile(), "rw")) {
            file.seek(at + 100);
            file.write(new byte[bytes]);
        }

        // then
        try (StoredNode node = StoredNode.open(killed)) {
            assertEquals(content, node.read("storage.cfg"));
            assertEquals("only in the journal", node.read("later.cfg"));
            assertTrue(node.repairs.get(0).contains("was damaged"), node.repairs.toString());
        }
    }

    @Test
    void shouldTakeAnEditOnlyOnceWhenItDiesBeforeTheFileIsPutAside() throws Exception {
        // given
        Path imprint = dir.resolve(".written");
        Path saved = Files.copy(imprint, dir.resolve("imprint"));
        StoredNode.sql(database, "UPDATE tree SET data = 'edited' WHERE name = 'storage.cfg'");
        Path edited = Files.copy(database, dir.resolve("edited"));
        long last;
        try (StoredNode node = open()) {
            last = node.journal.lastIndex();
        }

        // when
        Files.copy(edited, database, StandardCopyOption.REPLACE_EXISTING);
        Files.copy(saved, imprint, StandardCopyOption.REPLACE_EXISTING);

        // then
        try (StoredNode node = open()) {
            assertEquals(last, node.journal.lastIndex());
            assertEquals("edited", node.read("storage.cfg"));
            assertEquals(List.of(), node.repairs); // no row differs
        }
        assertCalm();
    }

    @Test
    void shouldNotTakeEditsOverOnAMemberOfACluster() throws Exception {
        // given
        long last = lastIndex();
        List<Member> members = List.of(new Member(1, "n1", "127.0.0.1", 7000, true));
        MarkFile marks =
                MarkFile.found(dir.resolve("mark.json"), new SnapshotMetadata(last, 0, members));
        StoredNode.sql(database, "UPDATE tree SET data = 'edited' WHERE name = 'storage.cfg'");
        List<String> repairs = new ArrayList<>();

        // when
        Recovery.Opened opened =
                new Recovery(
                                new DataDirectory(dir),
                                StoredNode.SETTINGS,
                                "boot-1",
                                InstantSource.system(),
                                repairs::add,
                                ProgressListener.NONE)
                        .open(Optional.of(marks));

        // then
        try (var journal = opened.journal();
                var materializer = opened.materializer()) {
            assertEquals("dir: local", StoredNode.read(materializer.tree(), "storage.cfg"));
            assertEquals(last, journal.lastIndex());
        }
        assertEquals(1, repairs.size());
        assertTrue(repairs.get(0).contains("member of a cluster"), repairs.get(0));
        assertTrue(repairs.get(0).contains("backed up as"), repairs.get(0));
    }

    @Test
    void shouldLeaveACopyOfTheSameAlone() throws Exception {
        // given
        Path copy = Files.copy(database, dir.resolve("copy"));

        // when
        Files.move(copy, database, StandardCopyOption.REPLACE_EXISTING);

        // then
        assertCalm();
    }

    // --- helpers --------------------------------------------------------------------------------

    private void assertTaken(StoredNode node, String counts, long before) throws IOException {
        assertTaken(node, "changed by another program", counts, before);
    }

    private void assertTaken(StoredNode node, String reason, String counts, long before)
            throws IOException {
        String notice = node.repairs.get(0);
        assertTrue(notice.contains("was " + reason + ": " + counts), notice);
        boolean isInCluster = node.materializer.tree().find("corosync.conf") != null;
        String undo =
                isInCluster
                        ? "restore / --at=entry:%d --into=FILE.db'"
                        : "restore / --at=entry:%d --exact'";
        assertTrue(notice.contains("'jpmxcfs " + undo.formatted(before)), notice);
        try (Stream<Path> files = Files.list(dir)) {
            assertTrue(files.anyMatch(f -> notice.endsWith("backed up as " + f + ".")), notice);
        }
        List<PathChange> steps = history(node);
        PathChange last = steps.get(steps.size() - 1);
        assertEquals(PathChange.Kind.TAKEOVER, last.kind());
        assertEquals(1, steps.stream().filter(s -> s.index() > before).count());
        assertEquals(node.journal.lastIndex(), last.index());
    }

    /** The next start has nothing to tell, and the same tree. */
    private void assertCalm() throws IOException {
        String digest;
        try (StoredNode node = open()) {
            assertEquals(List.of(), node.repairs);
            digest = node.digest();
        }
        try (StoredNode node = open()) {
            assertEquals(List.of(), node.repairs);
            assertEquals(digest, node.digest());
        }
    }

    private StoredNode open() throws IOException {
        return StoredNode.open(dir);
    }

    private long lastIndex() throws IOException {
        try (StoredNode node = open()) {
            return node.journal.lastIndex();
        }
    }

    private String readAt(StoredNode node, long index, String path) throws IOException {
        try (Timeline past = past(node);
                Replayer walk = past.at(index, ProgressListener.NONE)) {
            return StoredNode.read(walk.tree(), path);
        }
    }

    private Attributes nodeAt(StoredNode node, long index, String path) throws IOException {
        try (Timeline past = past(node);
                Replayer walk = past.at(index, ProgressListener.NONE)) {
            return walk.tree().find(path);
        }
    }

    private List<PathChange> history(StoredNode node) throws IOException {
        try (Timeline past = past(node);
                LiveHistory history =
                        LiveHistory.open(past, past.lastIndex(), ProgressListener.NONE)) {
            return history.changesOf("", Long.MAX_VALUE, Integer.MAX_VALUE);
        }
    }

    private static List<String> superseded(StoredNode node, Path dir) throws IOException {
        try (Timeline past =
                Timeline.open(node.journal, node.journal.id(), dir.resolve("base.db"), null)) {
            return OverwrittenChange.in(past, ProgressListener.NONE).changes().stream()
                    .map(change -> change.change().path())
                    .toList();
        }
    }

    private Timeline past(StoredNode node) throws IOException {
        return Timeline.open(node.journal, node.journal.id(), dir.resolve("base.db"), null);
    }

    private void flipOneBitOf(String text) throws IOException {
        String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
        try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
            file.seek(bytes.indexOf(text));
            file.write(text.charAt(0) ^ 1);
        }
    }
}
