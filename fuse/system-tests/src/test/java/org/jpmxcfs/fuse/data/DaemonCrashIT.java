package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.it.crash.TestNode.NODE1;
import static org.jpmxcfs.fuse.it.crash.TestNode.NODE2;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.archive.ArchiveFiles;
import org.jpmxcfs.fuse.history.view.ReleasedData;
import org.jpmxcfs.fuse.it.crash.CallFailure;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashSearch.Reach;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.it.crash.Procedure.Step;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.junit.jupiter.api.Test;

/** A crash at any moment of a daemon's life, also of the first daemon after an upgrade. */
final class DaemonCrashIT extends CrashTests {
    private static final Procedure ORDINARY_RUN =
            Procedure.of(
                    "a start, writes, a flush and a stop",
                    NodeSteps::createNode,
                    DaemonCrashIT::writeAndFlush);

    private static final String STRAY_CONTENT = "written without a mount\n";

    /** The releases between the oldest and the newest of {@link #procedures}. */
    private static final List<String> OTHER_RELEASES =
            List.of(
                    "45191f5",
                    "67033f2",
                    "9107b0f1",
                    "375100ca",
                    "d4d2155e",
                    "b708057f",
                    "archive-1",
                    "cc407538");

    @Override
    protected List<Procedure> procedures() {
        List<Procedure> procedures = new ArrayList<>();
        procedures.add(ORDINARY_RUN);
        procedures.add(Procedure.of("the first start", Step.NOTHING, DaemonCrashIT::writeAndFlush));
        procedures.add(Procedure.of("a restart", NodeSteps::createNode, NodeSteps::restart));
        procedures.add(
                Procedure.of("a start after a kill", NodeSteps::createNode, DaemonCrashIT::kill));
        procedures.add(
                Procedure.of("a disk error", NodeSteps::createNode, DaemonCrashIT::failAndRestart)
                        .saying("Input/output error"));
        procedures.add(
                Procedure.of(
                                "new segments, checkpoints and retention",
                                DaemonCrashIT::fillHistory,
                                DaemonCrashIT::outgrowHistory)
                        .comparing(machine -> NodeSteps.verifyHistory(machine, NODE1)));
        procedures.addAll(
                List.of(upgrade("32f0288"), upgrade("ef56f7e1"), memberUpgrade("ef56f7e1-member")));
        return procedures;
    }

    private static Procedure upgrade(String release) {
        return Procedure.of(
                "the upgrade from " + release,
                machine -> unpack(release, machine),
                machine -> NodeSteps.runOnce(machine, "upgraded.cfg"));
    }

    private static Procedure memberUpgrade(String release) {
        Step start = machine -> machine.start(NODE2);
        return Procedure.of("the upgrade from " + release, m -> unpackAsNode2(release, m), start)
                .recoveredBy(start)
                .endingReadOnly();
    }

    @Override
    protected List<Procedure> rareProcedures() {
        List<Procedure> procedures = new ArrayList<>(rareRuns());
        OTHER_RELEASES.forEach(release -> procedures.add(upgrade(release)));
        procedures.add(memberUpgrade("3bafdc28-member"));
        return procedures;
    }

    private static List<Procedure> rareRuns() {
        Step create = NodeSteps::createNode;
        return List.of(
                Procedure.of(
                                "an index of entries that the journal lacks",
                                create.then(DaemonCrashIT::keepOnlyLaterIndex),
                                CrashMachine::start)
                        .comparing(DaemonCrashIT::requireNoIndex),
                Procedure.of("a journal on ZFS", create, DaemonCrashIT::writeAsOnZfs),
                Procedure.of("a deleted open segment", create, DaemonCrashIT::deleteOpenSegment)
                        .repairingDamage()
                        .saying("they were rewritten"),
                Procedure.of(
                        "many segments",
                        create.then(DaemonCrashIT::restartOften),
                        DaemonCrashIT::listSegments),
                Procedure.of(
                                "a higher limit",
                                create.then(m -> NodeSteps.raiseLimit(m, "2y")),
                                m -> NodeSteps.raiseLimit(m, "3y"))
                        .comparing(DaemonCrashIT::requireEitherLimit),
                Procedure.of(
                                "the first part of the index",
                                create.then(DaemonCrashIT::loseIndex),
                                NodeSteps::startAndAwaitIndex)
                        .recoveredBy(NodeSteps::startAndAwaitIndex)
                        .comparing(machine -> NodeSteps.verifyHistory(machine, NODE1)),
                Procedure.of(
                                "the first archive",
                                DaemonCrashIT::beginHistory,
                                DaemonCrashIT::beginArchive)
                        .comparing(machine -> NodeSteps.verifyHistory(machine, NODE1)),
                Procedure.of("a failed sync of the database", create, DaemonCrashIT::failToFlush)
                        .saying("rebuilt from the journal", "disk I/O error"),
                Procedure.of(
                                "stray files",
                                create.then(DaemonCrashIT::writeStrayFile),
                                CrashMachine::start)
                        .recoveredBy(DaemonCrashIT::collectStrayFile)
                        .durable()
                        .comparing(DaemonCrashIT::requireStrayFile));
    }

    @Test
    void shouldRecoverFromACrashAtEachPointOfAnOrdinaryRun() throws Exception {
        check(ORDINARY_RUN, Reach.EACH_POINT);
    }

    private static void writeAndFlush(CrashMachine machine) throws Exception {
        machine.flushEarly();
        machine.start();
        machine.saveAndSync("synced.cfg");
        machine.save("flushed.cfg");
        NodeSteps.awaitFlush(machine);
        machine.save("last.cfg");
        machine.stop();
    }

    private static void kill(CrashMachine machine) throws Exception {
        NodeSteps.runUntilKill(machine);
        machine.start();
        machine.saveAndSync("after-kill.cfg");
    }

    /** The later file is synced only if the start has copied the segment that the disk lacks. */
    private static void failAndRestart(CrashMachine machine) throws Exception {
        machine.start();
        machine.saveAndSync("before-error.cfg");
        // The open segment has lost the name under which it was created.
        machine.inject(CallFailure.ofSync(".*[.]cq4( [(]deleted[)])?"));
        machine.failToSave("refused.cfg");
        Path mark = machine.data().journal().resolve(".failed");
        Until.holds("the journal is marked as failed", () -> Files.exists(mark));
        machine.kill();
        machine.start();
        machine.saveAndSync("after-error.cfg");
    }

    private static void writeAsOnZfs(CrashMachine machine) throws Exception {
        machine.startAsOnZfs();
        machine.saveAndSync("synced.cfg");
        machine.save("last.cfg");
        machine.stop();
    }

    /** Until the daemon has written the segment again, only its process holds that file. */
    private static void deleteOpenSegment(CrashMachine machine) throws Exception {
        machine.start();
        Path segment = DamagedFiles.newest(machine.data().path());
        Files.delete(segment);
        Until.holdsWithin(
                CrashMachine.READY_WITHIN, () -> segment + " exists", () -> Files.exists(segment));
        machine.saveAndSync("synced.cfg");
    }

    /** Leaves more ended segments than a journal compresses without listing their starts. */
    private static void restartOften(CrashMachine machine) throws Exception {
        for (int i = 0; i < 17; i++) {
            NodeSteps.runOnce(machine, "run" + i + ".cfg");
        }
    }

    private static void listSegments(CrashMachine machine) throws Exception {
        machine.start();
        Path list = machine.data().journal().resolve(".starts");
        Until.holdsWithin(
                CrashMachine.READY_WITHIN, () -> list + " exists", () -> Files.exists(list));
    }

    private static void fillHistory(CrashMachine machine) throws Exception {
        machine.limitHistory();
        NodeSteps.createNode(machine);
        machine.start();
        NodeSteps.awaitAudit(machine, NODE1);
        machine.churn(NODE1, CrashMachine.HISTORY_BYTES * 5 / 4);
        NodeSteps.awaitDeletion(machine, NODE1, 1);
        machine.stop();
    }

    private static void outgrowHistory(CrashMachine machine) throws Exception {
        machine.start();
        machine.saveAndSync("before.cfg");
        long firstIndex = machine.status(NODE1).journal().firstIndex();
        machine.churn(NODE1, CrashMachine.HISTORY_BYTES / 4);
        NodeSteps.awaitDeletion(machine, NODE1, firstIndex);
        machine.saveAndSync("after.cfg");
    }

    private static void beginHistory(CrashMachine machine) throws Exception {
        machine.limitHistory();
        NodeSteps.createNode(machine);
        machine.start();
        NodeSteps.awaitAudit(machine, NODE1);
        machine.churn(NODE1, CrashMachine.HISTORY_BYTES / 4);
        machine.stop();
        assertFalse(new ArchiveFiles(machine.data().journal()).exists());
    }

    private static void beginArchive(CrashMachine machine) throws Exception {
        machine.start();
        machine.saveAndSync("before.cfg");
        ArchiveFiles archive = new ArchiveFiles(machine.data().journal());
        for (int i = 0; i < 16 && !archive.exists(); i++) {
            machine.churn(NODE1, CrashMachine.HISTORY_BYTES / 16);
        }
        Until.holdsWithin(CrashMachine.READY_WITHIN, () -> "the archive exists", archive::exists);
        machine.saveAndSync("after.cfg");
    }

    /** A start without the option keeps the stored limit, which is the former or the new one. */
    private static String requireEitherLimit(CrashMachine machine) {
        long years = StoredLimits.of(machine.data()).age().toDays() / 365;
        assertTrue(years == 2 || years == 3, () -> years + " years");
        return "kept";
    }

    private static void loseIndex(CrashMachine machine) throws Exception {
        NodeSteps.indexHistory(machine);
        FileTree.delete(HistoryIndex.in(machine.data().journal()));
    }

    private static void keepOnlyLaterIndex(CrashMachine machine) throws Exception {
        Path older = machine.outside("older");
        Path data = machine.data().path();
        Path index = HistoryIndex.in(machine.data().journal());
        FileTree.copy(data, older);
        NodeSteps.indexHistory(machine);
        Files.move(index, older.resolve(data.relativize(index)));
        FileTree.delete(data);
        Files.move(older, data);
    }

    private static String requireNoIndex(CrashMachine machine) throws IOException {
        assertFalse(
                NodeSteps.hasFile(HistoryIndex.in(machine.data().journal()), "*.{steps,state}"));
        return "deleted";
    }

    private static void failToFlush(CrashMachine machine) throws Exception {
        machine.flushEarly();
        machine.start();
        machine.saveAndSync("before-error.cfg");
        NodeSteps.awaitFlush(machine);
        machine.inject(CallFailure.ofSync(".*/config[.]db(-wal)?"));
        machine.saveAndSync("after-error.cfg");
        NodeSteps.awaitFlush(machine);
        machine.stop();
    }

    private static void writeStrayFile(CrashMachine machine) throws IOException {
        machine.addOption("--move-stray");
        Files.writeString(machine.served(NODE1, "stray.cfg"), STRAY_CONTENT);
    }

    /** A state lacks the bare mount point, which has its file until the copy is complete. */
    private static void collectStrayFile(CrashMachine machine) throws IOException {
        if (new StrayFiles(machine.data()).names().isEmpty()) {
            writeStrayFile(machine);
            machine.startProcess();
        } else {
            machine.start();
        }
    }

    private static String requireStrayFile(CrashMachine machine) throws IOException {
        return NodeSteps.requireCopy(
                machine,
                NODE1.dataDir() + "/" + machine.data().stray().getFileName(),
                STRAY_CONTENT);
    }

    private static void unpack(String release, CrashMachine machine) throws IOException {
        ReleasedData.unpack(release, Files.createDirectory(machine.data().path()));
    }

    private static void unpackAsNode2(String release, CrashMachine machine) throws IOException {
        ReleasedData.unpack(release, Files.createDirectory(machine.file(NODE2.dataDir())));
    }
}
