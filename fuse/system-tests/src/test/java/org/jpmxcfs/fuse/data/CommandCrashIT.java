package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.data.NodeSteps.ROOT;
import static org.jpmxcfs.fuse.it.crash.TestNode.NODE1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashSearch.Reach;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.it.crash.Procedure.Step;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.FileTree;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A crash at any moment of a command that changes the data directory of a single node. */
final class CommandCrashIT extends CrashTests {
    private static final String PASSWORD = "hunter2hunter2";

    private static final String MACHINE_ID = ROOT + "/etc/machine-id";
    private static final String SETTINGS = ROOT + "/etc/default/jpmxcfs";
    private static final String HOST_KEY = ROOT + "/etc/ssh/ssh_host_ed25519_key";
    private static final String GRAPHS = ROOT + "/var/lib/rrdcached/db/pve2-node";
    private static final String BACKUP = ROOT + "/root/node1.tgz";
    private static final String UNPACKED = ROOT + "/root/unpacked";

    @Override
    protected List<Procedure> procedures() {
        return List.of(
                repeatable("db import", CommandCrashIT::export, CommandCrashIT::importDatabase),
                repeatable(
                                "journal repair",
                                CommandCrashIT::damageOldSegment,
                                machine -> machine.run("journal", "repair", "--yes"))
                        .saying("a record fails its checksum", "plan: replace entries"),
                repeatable("node restore", CommandCrashIT::backUp, NodeSteps::restore)
                        .comparing(CommandCrashIT::requireRestoredFiles),
                Procedure.of("a redaction", CommandCrashIT::leakPassword, CommandCrashIT::redact)
                        .recoveredBy(CommandCrashIT::redact)
                        .comparing(CommandCrashIT::requireNoLeak));
    }

    @Override
    protected List<Procedure> rareProcedures() {
        Step backUp = CommandCrashIT::replaceBackup;
        return List.of(
                Procedure.of("node backup", CommandCrashIT::writeOlderBackup, backUp)
                        .recoveredBy(backUp.then(CrashMachine::start))
                        .durable()
                        .comparing(CommandCrashIT::requireBothBackups),
                repeatable("node restore --into", CommandCrashIT::backUp, CommandCrashIT::unpack)
                        .comparing(CommandCrashIT::requireUnpacked),
                repeatable("node rename", CommandCrashIT::nameMachine, CommandCrashIT::rename)
                        .comparing(CommandCrashIT::requireRenamed),
                repeatable(
                                "node restore with limits",
                                CommandCrashIT::backUpLimits,
                                NodeSteps::restore)
                        .comparing(CommandCrashIT::requireRestoredLimits));
    }

    /** All states would take hours: each recovery waits some seconds for the audit's first run. */
    @Test
    @LongTest(Subject.CRASH)
    @Timeout(value = 90, unit = TimeUnit.MINUTES)
    void shouldRecoverFromEachPointOfAWideRedaction() throws Exception {
        Procedure redaction =
                Procedure.of(
                                "a redaction of a log line, the index and the mail",
                                CommandCrashIT::spreadPassword,
                                CommandCrashIT::redact)
                        .recoveredBy(CommandCrashIT::finishRedaction)
                        .comparing(CommandCrashIT::requireNoLeak);

        check(redaction, Reach.EACH_POINT);
    }

    /** A command on a stopped node, which the administrator runs again after the crash. */
    private static Procedure repeatable(String name, Step preparation, Step command) {
        Step createNode = NodeSteps::createNode;
        return Procedure.of(name, createNode.then(preparation), command)
                .recoveredBy(command.then(CrashMachine::start))
                .durable();
    }

    private static void export(CrashMachine machine) throws Exception {
        machine.run("db", "export", machine.outside("export.db").toString(), NODE1.dataDirOption());
        writeAfterBackup(machine);
    }

    private static void writeAfterBackup(CrashMachine machine) throws Exception {
        machine.start();
        Files.writeString(machine.served(NODE1, "newer.cfg"), "is given up");
        machine.stop();
    }

    private static void importDatabase(CrashMachine machine) throws Exception {
        machine.run("db", "import", machine.outside("export.db").toString());
    }

    private static void damageOldSegment(CrashMachine machine) throws Exception {
        NodeSteps.runOnce(machine, "damaged.cfg");
        Path segment = DamagedFiles.newest(machine.data().path());
        machine.start();
        for (int i = 0; i < 4; i++) {
            machine.save("later" + i + ".cfg");
        }
        machine.stop();
        NodeSteps.damageEntryOf(segment);
    }

    private static void backUpLimits(CrashMachine machine) throws Exception {
        NodeSteps.raiseLimit(machine, "3y");
        NodeSteps.backUp(machine);
        Files.delete(machine.data().historyLimits());
    }

    private static String requireRestoredLimits(CrashMachine machine) {
        assertEquals(3, StoredLimits.of(machine.data()).age().toDays() / 365);
        return "restored";
    }

    /** The backup has several segments, a file that is edited later, and a lost directory. */
    private static void backUp(CrashMachine machine) throws Exception {
        NodeSteps.runOnce(machine, "second.cfg");
        NodeSteps.runOnce(machine, "third.cfg");
        writeOnMachine(machine, SETTINGS, "# saved\n");
        writeOnMachine(machine, HOST_KEY, "the key\n");
        NodeSteps.backUp(machine);
        writeOnMachine(machine, SETTINGS, "# edited\n");
        FileTree.delete(machine.file(HOST_KEY).getParent());
        writeAfterBackup(machine);
    }

    private static void writeOnMachine(CrashMachine machine, String path, String content)
            throws IOException {
        Files.createDirectories(machine.file(path).getParent());
        Files.writeString(machine.file(path), content);
    }

    private static String requireRestoredFiles(CrashMachine machine) throws IOException {
        assertEquals("# saved\n", Files.readString(machine.file(SETTINGS)));
        assertEquals("the key\n", Files.readString(machine.file(HOST_KEY)));
        return NodeSteps.requireCopy(machine, ROOT, "# edited\n");
    }

    /** The backup of another machine is kept. */
    private static void writeOlderBackup(CrashMachine machine) throws Exception {
        NodeSteps.runOnce(machine, "saved.cfg");
        Files.createDirectories(machine.file(BACKUP).getParent());
        writeOnMachine(machine, MACHINE_ID, "another\n");
        replaceBackup(machine);
        Files.copy(machine.file(BACKUP), machine.outside("older"));
        writeOnMachine(machine, MACHINE_ID, "this\n");
    }

    private static void replaceBackup(CrashMachine machine) throws Exception {
        NodeSteps.runOnMachine(machine, "backup", BACKUP, "--unencrypted", "--exec=cat >/dev/null");
    }

    private static String requireBothBackups(CrashMachine machine) throws Exception {
        NodeSteps.runOnMachine(machine, "restore", BACKUP, "--dry-run");
        byte[] older = Files.readAllBytes(machine.outside("older"));
        NodeSteps.requireCopy(machine, ROOT, new String(older, StandardCharsets.ISO_8859_1));
        return "kept";
    }

    private static void unpack(CrashMachine machine) throws Exception {
        if (Files.notExists(machine.file(UNPACKED))) {
            machine.run(
                    "node", "restore", machine.outside("backup").toString(), "--into=" + UNPACKED);
        }
    }

    private static String requireUnpacked(CrashMachine machine) throws Exception {
        machine.run("journal", "verify", "--data-dir=" + UNPACKED);
        return NodeSteps.requireCopy(machine, UNPACKED, "the key\n");
    }

    private static void nameMachine(CrashMachine machine) throws Exception {
        machine.start();
        Files.writeString(
                machine.served(NODE1, "storage.cfg"), "dir: a\n\tpath /a\n\tnodes node1\n");
        machine.stop();
        machine.withdrawPromises(); // the guest moves
        writeOnMachine(machine, ROOT + "/etc/hostname", "node1\n");
        writeOnMachine(machine, GRAPHS + "/node1", "samples\n");
    }

    private static void rename(CrashMachine machine) throws Exception {
        NodeSteps.runOnMachine(machine, "rename", "node1", "berlin", "--yes");
    }

    private static String requireRenamed(CrashMachine machine) throws IOException {
        assertEquals("berlin\n", Files.readString(machine.file(ROOT + "/etc/hostname")));
        assertEquals("samples\n", Files.readString(machine.file(GRAPHS + "/berlin")));
        return NodeSteps.requireCopy(machine, ROOT, "node1\n");
    }

    private static void leakPassword(CrashMachine machine) throws Exception {
        NodeSteps.createNode(machine);
        machine.start();
        Files.writeString(machine.served(NODE1, "storage.cfg"), "password " + PASSWORD + "\n");
        Files.writeString(machine.served(NODE1, "storage.cfg"), "\n");
        NodeSteps.awaitAudit(machine, NODE1);
        machine.stop();
        Files.writeString(machine.outside("password"), PASSWORD + "\n");
    }

    private static void spreadPassword(CrashMachine machine) throws Exception {
        leakPassword(machine);
        try (StoppedNode node = StoppedNode.open(machine.data(), notice -> {})) {
            String line = "update storage: -password " + PASSWORD;
            node.sequencer()
                    .submit(
                            new Mutation.LogMessage(
                                    6, 100, "node1", "root@pam", "pvedaemon", line));
        }
        NodeSteps.indexHistory(machine);
        Files.writeString(machine.data().dailyMail(), "{\"findings\": [\"" + PASSWORD + "\"]}");
    }

    private static void finishRedaction(CrashMachine machine) throws Exception {
        redact(machine);
        NodeSteps.awaitRedaction(machine, NODE1);
    }

    /** With {@code --json}, the command needs no history process. */
    private static void redact(CrashMachine machine) throws Exception {
        machine.start();
        NodeSteps.repeat(
                machine,
                "no past version of a file",
                "history",
                "redact",
                "storage.cfg",
                "--text-file=" + machine.outside("password"),
                "--yes");
    }

    private static List<Path> requireNoLeak(CrashMachine machine) throws Exception {
        NodeSteps.verifyHistory(machine, NODE1);
        List<Path> leaks = new ArrayList<>();
        try (Stream<Path> files = Files.walk(machine.file("/var/lib"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (InputStream stored = Files.newInputStream(file);
                        InputStream in =
                                file.toString().endsWith(".gz")
                                        ? new GZIPInputStream(stored)
                                        : stored) {
                    if (new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
                            .contains(PASSWORD)) {
                        leaks.add(file);
                    }
                }
            }
        }
        assertEquals(List.of(), leaks);
        return leaks;
    }
}
