package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.data.NodeSteps.GUEST;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.it.crash.CallFailure;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.it.crash.Procedure.Step;
import org.jpmxcfs.fuse.it.crash.TestNode;
import org.jpmxcfs.fuse.machine.ReportPosition;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.tree.Attributes;

/** A crash at any moment of a start, in each case of docs/internals/start-up.md. */
final class StartCrashIT extends CrashTests {
    private static final String HOST_CONF = "/etc/corosync/corosync.conf";
    private static final long REPORTED_INDEX = 1_000;

    /**
     * What a start must preserve besides the files.
     *
     * @param version of the tree, which decides whose tree leads in a cluster
     * @param former the files that a joining node goes back to if it meets no other node
     * @param past the files as of the last entry before the start, if the journal goes on
     */
    private record Preserved(
            long version,
            boolean isJoining,
            Map<String, String> former,
            Map<String, String> past) {}

    /**
     * The last entry before the start; 0 if the start begins another journal, or ends it earlier.
     */
    private long lastIndex;

    @Override
    protected List<Procedure> procedures() {
        Step withOthers = machine -> writeHostConf(machine, "node1", "node2");
        Step deleteDatabase = machine -> Files.delete(machine.data().database());
        Step edit = StartCrashIT::editByHand;
        return List.of(
                start("a database that pmxcfs has changed", StartCrashIT::changeAsPmxcfs)
                        .saying("was changed by another program: 1 changed, 0 added, 0 removed"),
                start("a hand edit", withOthers.then(edit))
                        .saying("was changed by another program: 1 changed, 0 added, 0 removed"),
                start("a missing database", deleteDatabase)
                        .saying("was missing", "rebuilt from the journal", "nothing is lost"),
                start("an older database after a kill", StartCrashIT::putOlderCopyBackAfterKill)
                        .saying("was replaced by an older copy: 0 changed, 0 added, 2 removed"),
                start("a log that cannot be folded", StartCrashIT::destroyDatabaseAfterKill)
                        .saying("rebuilt from the journal")
                        .comparing(this::requireKeptLog),
                start("a damaged row after a kill", StartCrashIT::damageRowAfterKill)
                        .saying("was damaged", "rebuilt from the journal"),
                start("a damaged journal", this::damageJournal)
                        .saying("a record fails its checksum", "no change is missing in that tree")
                        .recoveredBy(StartCrashIT::startAndRepair),
                start("an unpacked backup", StartCrashIT::unpackBackup)
                        .saying("truncate the journal after entry", "are lost"),
                start("half an entry", StartCrashIT::leaveHalfAnEntry)
                        .saying("after a power failure, the journal continues after entry"));
    }

    @Override
    protected List<Procedure> rareProcedures() {
        Step alone = machine -> writeHostConf(machine, "node1");
        Step withOthers = machine -> writeHostConf(machine, "node1", "node2");
        Step deleteDatabase = machine -> Files.delete(machine.data().database());
        return List.of(
                start("a new node with the machine's file", alone.then(this::deleteData))
                        .endingReadOnly(),
                start("an exported database", this::keepOnlyExport)
                        .saying("There is no journal beside"),
                start("a database of pmxcfs", this::keepOnlyDatabaseOfPmxcfs)
                        .saying("There is no journal beside"),
                start(
                                "a missing database of a node that joins",
                                withOthers
                                        .then(deleteDatabase)
                                        .then(CrashMachine::withdrawPromises))
                        .saying("starts with a new tree", "'jpmxcfs node adopt'")
                        .endingReadOnly(),
                start("a missing database of a node that left", StartCrashIT::leaveOthers)
                        .saying("starts with a new tree"),
                start("an older database", StartCrashIT::putOlderCopyBack)
                        .saying("was replaced by an older copy: 0 changed, 0 added, 1 removed"),
                start("an unreadable database", m -> Files.writeString(m.data().database(), "x"))
                        .saying("cannot be read", "rebuilt from the journal", "nothing is lost"),
                start("a missing journal", this::deleteJournal)
                        .saying("There is no journal beside"),
                start("a missing middle segment", this::loseMiddleSegment)
                        .saying(
                                "the segment before this file is missing",
                                "by a gap in the history"),
                start("a missing newest segment", StartCrashIT::loseNewestSegment)
                        .saying("was newer than the damaged journal"),
                start("an observer's history on another disk", StartCrashIT::giveHistoryToObserver),
                start("a report of entries that the journal lacks", StartCrashIT::reportTooFar)
                        .comparing(StartCrashIT::requireRewoundReport));
    }

    /** A start of a node that has a guest, and whose files were changed since its stop. */
    private Procedure start(String name, Step change) {
        Step preparation =
                machine -> {
                    machine.start();
                    Files.createDirectories(machine.served(TestNode.NODE1, GUEST).getParent());
                    machine.save(GUEST);
                    lastIndex = machine.status(TestNode.NODE1).journal().lastIndex();
                    machine.stop();
                    change.on(machine);
                };
        return Procedure.of(name, preparation, CrashMachine::start).comparing(this::preserved);
    }

    private static void writeHostConf(CrashMachine machine, String... nodes) throws IOException {
        Files.write(machine.file(HOST_CONF), StartedNode.conf(nodes));
    }

    private void deleteData(CrashMachine machine) throws IOException {
        FileTree.delete(machine.data().path());
        machine.withdrawPromises();
        lastIndex = 0;
    }

    private void keepOnlyExport(CrashMachine machine) throws Exception {
        Path export = machine.outside("export.db");
        machine.run("db", "export", export.toString(), TestNode.NODE1.dataDirOption());
        FileTree.delete(machine.data().path());
        Files.createDirectory(machine.data().path());
        Files.copy(export, machine.data().database());
        lastIndex = 0;
    }

    private void keepOnlyDatabaseOfPmxcfs(CrashMachine machine) throws Exception {
        keepOnlyExport(machine);
        StoredNode.sql(machine.data().database(), "PRAGMA journal_mode=WAL");
    }

    private static void changeAsPmxcfs(CrashMachine machine) throws Exception {
        Path export = machine.outside("export.db");
        machine.run("db", "export", export.toString(), TestNode.NODE1.dataDirOption());
        Files.move(export, machine.data().database(), StandardCopyOption.REPLACE_EXISTING);
        editByHand(machine);
    }

    private static void editByHand(CrashMachine machine) throws Exception {
        NodeSteps.editGuest(machine.data().database(), "cores: 3");
        machine.withdrawPromises();
    }

    private static void leaveOthers(CrashMachine machine) throws Exception {
        machine.start();
        Files.write(
                machine.served(TestNode.NODE1, "corosync.conf"),
                StartedNode.conf("node1", "node2"));
        machine.stop();
        Files.deleteIfExists(machine.file(HOST_CONF));
        Files.delete(machine.data().database());
        machine.withdrawPromises();
    }

    private static void putOlderCopyBack(CrashMachine machine) throws Exception {
        Path saved = Files.copy(machine.data().database(), machine.outside("saved.db"));
        NodeSteps.runOnce(machine, "newer.cfg");
        Files.copy(saved, machine.data().database(), StandardCopyOption.REPLACE_EXISTING);
        machine.withdrawPromises();
    }

    private static void putOlderCopyBackAfterKill(CrashMachine machine) throws Exception {
        Path saved = Files.copy(machine.data().database(), machine.outside("saved.db"));
        NodeSteps.runUntilKill(machine);
        Files.delete(machine.data().path().resolve("config.db-wal"));
        Files.copy(saved, machine.data().database(), StandardCopyOption.REPLACE_EXISTING);
        machine.withdrawPromises();
    }

    private static void damageRowAfterKill(CrashMachine machine) throws Exception {
        machine.startProcess();
        machine.save("last.cfg");
        machine.kill();
        Path database = machine.data().database();
        String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
        DamagedFiles.flip(database, bytes.lastIndexOf("content of " + GUEST));
    }

    private static void destroyDatabaseAfterKill(CrashMachine machine) throws Exception {
        NodeSteps.runUntilKill(machine);
        Files.writeString(machine.data().database(), "nothing that SQLite could read");
        NodeSteps.makeLogUnknown(machine);
    }

    private Preserved requireKeptLog(CrashMachine machine) throws IOException {
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(machine.data().path(), "config.db.2*-wal")) {
            assertTrue(logs.iterator().hasNext(), "the dated database has no log");
        }
        return preserved(machine);
    }

    private static void giveHistoryToObserver(CrashMachine machine) throws IOException {
        Path observed = Files.createDirectories(machine.file(TestNode.OBSERVER.dataDir()));
        for (Path file : machine.data().historyFiles()) {
            if (Files.exists(file)) {
                Files.move(file, observed.resolve(file.getFileName()));
            }
        }
        machine.inject(CallFailure.ofRename(TestNode.OBSERVER.dataDir() + "/journal"));
    }

    private static void reportTooFar(CrashMachine machine) throws IOException {
        String journal =
                DatabasePosition.of(machine.data().database())
                        .orElseThrow()
                        .journalId()
                        .orElseThrow()
                        .toString();
        Files.write(
                machine.data().syslogPosition(),
                new ReportPosition(journal, REPORTED_INDEX, List.of(), 0).toBytes());
    }

    private static String requireRewoundReport(CrashMachine machine) throws IOException {
        long index = ReportPosition.read(machine.data().syslogPosition()).orElseThrow().index();
        assertTrue(index < REPORTED_INDEX);
        return "rewound";
    }

    private void deleteJournal(CrashMachine machine) throws IOException {
        FileTree.delete(machine.data().journal());
        Files.delete(machine.data().base());
        lastIndex = 0;
    }

    private void damageJournal(CrashMachine machine) throws IOException {
        NodeSteps.damageEntryOf(DamagedFiles.newest(machine.data().path()));
        lastIndex = 0;
    }

    /**
     * Too few entries follow the damage for a start to bridge it, so its warning names a repair.
     */
    private static void startAndRepair(CrashMachine machine) throws Exception {
        // The repair needs some entries after the damage, and each start records one.
        for (int i = 0; i < 2; i++) {
            machine.start();
            machine.stop();
        }
        machine.run("journal", "repair", "--yes");
        machine.start();
    }

    private void loseMiddleSegment(CrashMachine machine) throws Exception {
        NodeSteps.runOnce(machine, "lost.cfg");
        Path middle = DamagedFiles.newest(machine.data().path());
        machine.start();
        machine.save("later.cfg");
        lastIndex = machine.status(TestNode.NODE1).journal().lastIndex();
        machine.stop();
        Files.delete(middle);
    }

    private static void loseNewestSegment(CrashMachine machine) throws Exception {
        NodeSteps.runOnce(machine, "newer.cfg");
        Files.delete(DamagedFiles.newest(machine.data().path()));
    }

    /** The backup is of a running node, and overwrites a segment that has grown since. */
    private static void unpackBackup(CrashMachine machine) throws Exception {
        String backup = machine.outside("backup").toString();
        machine.start();
        machine.save("in-backup.cfg");
        // The daemon may rename a file during the copy.
        machine.system(
                "sh",
                "-c",
                "until cp -aT $0 \"$1\"; do rm -r \"$1\"; done",
                TestNode.NODE1.dataDir(),
                backup);
        machine.save("after-backup.cfg");
        machine.stop();
        NodeSteps.runOnce(machine, "after-restart.cfg");
        machine.system("cp", "--archive", backup + "/.", TestNode.NODE1.dataDir());
        machine.withdrawPromises();
    }

    /** As a power failure leaves it if only a part of the last page has reached the disk. */
    private static void leaveHalfAnEntry(CrashMachine machine) throws Exception {
        NodeSteps.runUntilKill(machine);
        Path newest = DamagedFiles.newest(machine.data().path());
        List<DamagedFiles.Stored> entries = DamagedFiles.entries(newest);
        DamagedFiles.Stored end = entries.get(entries.size() - 1);
        byte[] bytes = Files.readAllBytes(newest);
        int behind = (end.at() + end.length() + 3) & ~3;
        System.arraycopy(bytes, end.at() - 4, bytes, behind, end.length() + 4);
        bytes[behind + 60] ^= 1;
        Files.write(newest, bytes);
        machine.changeBootId();
    }

    private Preserved preserved(CrashMachine machine) throws IOException {
        DataDirectory data = machine.data();
        NodeState state = NodeState.of(data);
        long formerIndex = state instanceof NodeState.Joining joining ? joining.formerIndex() : 0;
        try (OpenPast past = OpenPast.of(data)) {
            return new Preserved(
                    DatabasePosition.of(data.database()).orElseThrow().treeVersion(),
                    state instanceof NodeState.Joining,
                    filesAt(past, formerIndex),
                    filesAt(past, lastIndex));
        }
    }

    private static Map<String, String> filesAt(OpenPast past, long index) throws IOException {
        Map<String, String> files = new TreeMap<>();
        if (index > 0) {
            try (PastState then = past.at(index, ProgressListener.NONE)) {
                for (Attributes entry : then.tree().entries()) {
                    String path = then.tree().pathOf(entry.inode());
                    byte[] content = then.content(path).orElse(new byte[0]);
                    files.put(path, new String(content, StandardCharsets.ISO_8859_1));
                }
            }
        }
        return files;
    }
}
