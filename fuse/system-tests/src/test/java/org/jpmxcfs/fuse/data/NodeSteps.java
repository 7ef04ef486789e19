package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.TestNode;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.HistoryIndex;

/** Steps that the procedures of several crash tests share. */
final class NodeSteps {
    static final String GUEST = "nodes/node1/qemu-server/100.conf";
    static final String ADDRESS = "--address=" + CrashMachine.ADDRESS;

    /** Stands in for the root directory, so that a command leaves the test's machine alone. */
    static final String ROOT = "/var/lib/machine";

    private static final int INDEXED_ENTRIES = 17_000;
    private static final int UNKNOWN_LOG_VERSION = 1;

    private NodeSteps() {}

    /** Leaves a stopped node that has a guest. */
    static void createNode(CrashMachine machine) throws Exception {
        machine.start();
        Files.createDirectories(machine.served(TestNode.NODE1, GUEST).getParent());
        machine.save(GUEST);
        machine.stop();
    }

    /**
     * Stands for the remedy "try it again in two minutes", after which the locks that an
     * interrupted command has left expire.
     */
    static void expireLocks(CrashMachine machine, TestNode node) throws IOException {
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> node + " has quorum",
                () -> machine.status(node).quorate());
        FileTree.delete(machine.served(node, "priv/lock"));
    }

    static void leaveCluster(CrashMachine machine) throws Exception {
        repeat(machine, "is in no cluster", "cluster", "leave", "--to-local", "--yes");
    }

    /** The first daemon ends as the service does at a restart, without closing its files. */
    static void restart(CrashMachine machine) throws Exception {
        machine.startServiceToRestart();
        machine.save("before-restart.cfg");
        machine.stop(TestNode.NODE1);
        machine.start();
        machine.saveAndSync("after-restart.cfg");
    }

    /** Starts the node, saves a file, and stops the node. Each start begins a segment. */
    static void runOnce(CrashMachine machine, String path) throws Exception {
        machine.start();
        machine.save(path);
        machine.stop();
    }

    /** Leaves a killed node whose last file is only in the journal. */
    static void runUntilKill(CrashMachine machine) throws Exception {
        machine.flushEarly();
        machine.startProcess();
        machine.save("flushed.cfg");
        awaitFlush(machine);
        machine.save("last.cfg");
        machine.kill();
    }

    static void awaitFlush(CrashMachine machine) {
        Until.holds(
                "config.db has all entries",
                () -> {
                    NodeStatus status = machine.status(TestNode.NODE1);
                    return status.database().flushedIndex() == status.journal().lastIndex();
                });
    }

    /** Waits until retention has deleted an entry of a node's journal. */
    static void awaitDeletion(CrashMachine machine, TestNode node, long index) {
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> node + " has deleted entry " + index,
                () -> machine.status(node).journal().firstIndex() > index);
    }

    /** Waits until a running node has begun its hash chain, which {@link #verifyHistory} needs. */
    static void awaitAudit(CrashMachine machine, TestNode node) {
        Path chain = machine.file(node.dataDir()).resolve("journal/.audit/chain");
        Until.holds(node + " has begun its hash chain", () -> Files.exists(chain));
    }

    /** A node carries out a resumed redaction, or that of another node, in the background. */
    static void awaitRedaction(CrashMachine machine, TestNode node) {
        DataDirectory data = new DataDirectory(machine.file(node.dataDir()));
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> node + " has ended the redaction",
                () -> RedactedEntries.of(data).count() > 0);
    }

    /** A probe for procedures that write the files of the audit, the archive or the view. */
    static String verifyHistory(CrashMachine machine, TestNode node) throws Exception {
        machine.run("history", node.dataDirOption());
        machine.run("audit", "verify", node.dataDirOption());
        return "verified";
    }

    /** Leaves a stopped node that has stored an age limit above the default. */
    static void raiseLimit(CrashMachine machine, String age) throws Exception {
        History former = StoredLimits.of(machine.data());
        machine.addOption("--history=" + age);
        machine.start();
        machine.clearOptions();
        Until.holds("the limit is stored", () -> !StoredLimits.of(machine.data()).equals(former));
        machine.stop();
    }

    /** Leaves a stopped node whose history is long enough to have an index. */
    static void indexHistory(CrashMachine machine) throws Exception {
        machine.start();
        awaitAudit(machine, TestNode.NODE1);
        Path directory = machine.served(TestNode.NODE1, "passing");
        while (machine.status(TestNode.NODE1).journal().lastIndex() < INDEXED_ENTRIES) {
            for (int i = 0; i < 100; i++) {
                Files.delete(Files.createDirectory(directory));
            }
        }
        machine.stop();
        startAndAwaitIndex(machine);
        machine.stop();
    }

    static void startAndAwaitIndex(CrashMachine machine) throws IOException {
        machine.start();
        Path index = HistoryIndex.in(machine.data().journal());
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> index + " has a part",
                () -> Files.exists(index) && hasFile(index, "*.steps"));
    }

    static boolean hasFile(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            return files.iterator().hasNext();
        }
    }

    /** SQLite would fold any log that it understands, even into an unreadable database. */
    static void makeLogUnknown(CrashMachine machine) throws IOException {
        Path log = Path.of(machine.data().database() + "-wal");
        ByteBuffer header = ByteBuffer.allocate(32);
        header.putInt(0x377f0683).putInt(UNKNOWN_LOG_VERSION).putInt(4096);
        int first = 0;
        int second = 0;
        for (int at = 0; at < 24; at += 8) {
            first += header.getInt(at) + second;
            second += header.getInt(at + 4) + first;
        }
        header.putInt(24, first).putInt(28, second);
        Files.write(log, header.array(), StandardOpenOption.WRITE);
    }

    static void editGuest(Path database, String content) throws SQLException {
        StoredNode.sql(
                database,
                "UPDATE tree SET data = CAST('%s' AS BLOB) WHERE name = '100.conf'"
                        .formatted(content));
    }

    /** Flips a bit in the last entry of a segment that was closed by a stop. */
    static void damageEntryOf(Path segment) throws IOException {
        List<DamagedFiles.Stored> entries = DamagedFiles.entries(segment);
        DamagedFiles.flip(segment, entries.get(entries.size() - 2).at() + 40);
    }

    static void backUp(CrashMachine machine) throws Exception {
        Files.createDirectories(machine.file(ROOT));
        runOnMachine(
                machine,
                "backup",
                machine.outside("backup").toString(),
                "--unencrypted",
                "--with-history");
    }

    static void restore(CrashMachine machine, String... options) throws Exception {
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "restore",
                                machine.outside("backup").toString(),
                                "--yes",
                                "--no-start"));
        words.addAll(List.of(options));
        runOnMachine(machine, words.toArray(String[]::new));
    }

    /** Runs a subcommand of {@code node} with the files in {@link #ROOT}. */
    static void runOnMachine(CrashMachine machine, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of("node"));
        command.addAll(List.of(words));
        command.addAll(List.of("--root=" + ROOT, TestNode.NODE1.dataDirOption()));
        machine.run(command.toArray(String[]::new));
    }

    /** A probe for a replaced file: some file below a directory has its content. */
    static String requireCopy(CrashMachine machine, String directory, String content)
            throws IOException {
        List<String> contents = new ArrayList<>();
        try (Stream<Path> files = Files.walk(machine.file(directory))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.add(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        assertTrue(contents.contains(content), () -> directory + " has no copy of: " + content);
        return content;
    }

    /** Runs a command, which may refuse with a text that says that its work is done. */
    static void repeat(CrashMachine machine, String done, String... words) throws Exception {
        CommandRun run = machine.tryRun(words);
        assertTrue(run.status() == 0 || run.err().contains(done), run::toString);
    }
}
