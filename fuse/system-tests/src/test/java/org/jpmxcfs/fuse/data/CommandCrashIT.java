package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.it.crash.TestNode.NODE1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.it.crash.Procedure.Step;

/** A crash at any moment of a command that changes the data directory of a single node. */
final class CommandCrashIT extends CrashTests {
    private static final String PASSWORD = "hunter2hunter2";

    /** Stands in for the root directory, so that a restore leaves the test's machine alone. */
    private static final String ROOT = "/var/lib/machine";

    @Override
    protected List<Procedure> procedures() {
        return List.of(
                repeatable("db import", CommandCrashIT::export, CommandCrashIT::importDatabase),
                repeatable(
                        "journal repair",
                        CommandCrashIT::damageOldSegment,
                        machine -> machine.run("journal", "repair", "--yes")),
                repeatable("node restore", CommandCrashIT::backUp, CommandCrashIT::restore),
                Procedure.of(
                                "a redaction",
                                CommandCrashIT::leakPassword,
                                machine -> redact(machine, "--yes"))
                        .recoveredBy(machine -> redact(machine, "--json"))
                        .comparing(CommandCrashIT::requireNoLeak));
    }

    /** A command on a stopped node, which the administrator runs again after the crash. */
    private static Procedure repeatable(String name, Step preparation, Step command) {
        Step createNode = NodeSteps::createNode;
        return Procedure.of(name, createNode.then(preparation), command)
                .recoveredBy(command.then(CrashMachine::start));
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

    private static void backUp(CrashMachine machine) throws Exception {
        Files.createDirectory(machine.file(ROOT));
        machine.run(
                "node",
                "backup",
                machine.outside("backup").toString(),
                "--unencrypted",
                "--with-history",
                "--root=" + ROOT,
                NODE1.dataDirOption());
        writeAfterBackup(machine);
    }

    private static void restore(CrashMachine machine) throws Exception {
        machine.run(
                "node",
                "restore",
                machine.outside("backup").toString(),
                "--yes",
                "--no-start",
                "--root=" + ROOT,
                NODE1.dataDirOption());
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

    /** With {@code --json}, the command needs no history process. */
    private static void redact(CrashMachine machine, String option) throws Exception {
        machine.start();
        NodeSteps.repeat(
                machine,
                "no past version of a file",
                "history",
                "redact",
                "storage.cfg",
                "--text-file=" + machine.outside("password"),
                option);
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
