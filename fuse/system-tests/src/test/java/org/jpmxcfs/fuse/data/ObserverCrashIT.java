package org.jpmxcfs.fuse.data;

import static org.jpmxcfs.fuse.data.NodeSteps.GUEST;
import static org.jpmxcfs.fuse.it.crash.TestNode.OBSERVER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jpmxcfs.fuse.it.RecordedPmxcfs;
import org.jpmxcfs.fuse.it.crash.CrashMachine;
import org.jpmxcfs.fuse.it.crash.CrashTests;
import org.jpmxcfs.fuse.it.crash.Procedure;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.util.FileTree;

/** A crash at any moment of an observer's start, recording and stop. pmxcfs loses nothing. */
final class ObserverCrashIT extends CrashTests {
    private RecordedPmxcfs pmxcfs;
    private long indexOfCreation; // the last entry of an earlier run

    @Override
    protected List<Procedure> procedures() {
        return List.of(
                Procedure.of("an observer's first run", this::startPmxcfs, this::recordEdit)
                        .recoveredBy(this::recordAppend),
                Procedure.of("an observer's later run", this::recordCreation, this::recordEdit)
                        .recoveredBy(this::recordAppend)
                        .comparing(this::createdGuest));
    }

    private void startPmxcfs(CrashMachine machine) throws IOException {
        pmxcfs = new RecordedPmxcfs(machine.outside("recording"), machine.observedDatabase());
        advancePmxcfs(machine, "1-create");
    }

    private void recordCreation(CrashMachine machine) throws Exception {
        startPmxcfs(machine);
        machine.start(OBSERVER);
        NodeSteps.awaitAudit(machine, OBSERVER);
        machine.stop();
        Path journal = new DataDirectory(machine.file(OBSERVER.dataDir())).journal();
        indexOfCreation =
                ChronicleJournal.summarize(JournalConfig.of(journal, machine.bootId())).lastIndex();
    }

    private void recordEdit(CrashMachine machine) throws Exception {
        machine.start(OBSERVER);
        record(machine, "2-edit", GUEST);
        machine.stop();
    }

    private void recordAppend(CrashMachine machine) throws IOException {
        advancePmxcfs(machine, "2-edit");
        machine.start(OBSERVER);
        record(machine, "3-append", "user.cfg");
    }

    private void advancePmxcfs(CrashMachine machine, String step) throws IOException {
        pmxcfs.commitUpTo(step);
        machine.system(
                "sh",
                "-c",
                "umount --lazy $1; mount --bind \"$0\" $1",
                pmxcfs.mountAt(step).toString(),
                OBSERVER.mountPoint());
    }

    /** Lets pmxcfs take a step, and waits until the journal has the file that the step writes. */
    private void record(CrashMachine machine, String step, String path) throws IOException {
        advancePmxcfs(machine, step);
        String written = Files.readString(pmxcfs.mountAt(step).resolve(path));
        Until.holdsWithin(
                CrashMachine.READY_WITHIN,
                () -> "the observer has recorded " + step,
                () -> written.equals(replayed(machine, "now", path)));
    }

    private String createdGuest(CrashMachine machine) throws Exception {
        NodeSteps.verifyHistory(machine, OBSERVER);
        return replayed(machine, Long.toString(indexOfCreation), GUEST);
    }

    /** A file's content at a moment of the observer's journal; empty if the file is missing. */
    private static String replayed(CrashMachine machine, String moment, String path)
            throws Exception {
        Path tree = machine.outside("replayed");
        FileTree.delete(tree);
        machine.run("replay", "--to=" + moment, "--into=" + tree, OBSERVER.dataDirOption());
        return Files.exists(tree.resolve(path)) ? Files.readString(tree.resolve(path)) : "";
    }
}
