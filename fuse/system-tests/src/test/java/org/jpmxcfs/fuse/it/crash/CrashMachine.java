package org.jpmxcfs.fuse.it.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.ObservedMachine;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.log.util.FileTree;

/**
 * The machine on which a {@link Procedure} runs. It has the usual paths of a node, in namespaces of
 * its own, and all its processes are traced. One thread uses it.
 *
 * <p>The commands and starts in the steps of a procedure are processes of the installed program. At
 * other times, a {@link ProgramHost} runs the same classes.
 */
public final class CrashMachine implements AutoCloseable {
    public static final String ADDRESS = "10.77.0.1";

    /** The size of a {@linkplain #limitHistory limited} history. */
    public static final int HISTORY_BYTES = 1 << 20;

    /** After a power failure, a Raft cluster may wait a minute for its members. */
    public static final Duration READY_WITHIN = Duration.ofMinutes(2);

    private final Path root;
    private final ObservedMachine namespaces;
    private final CrashRecorder recorder;
    private final Tracer tracer;
    private final Set<TestNode> running = EnumSet.noneOf(TestNode.class);
    private final Map<TestNode, Process> daemons = new EnumMap<>(TestNode.class);
    private final List<Process> otherProcesses = new ArrayList<>();
    private final Set<String> interruptibleFiles = new HashSet<>();
    private final Set<String> options = new TreeSet<>(); // of each start
    private TracedPrograms programs;
    private boolean isInSteps;

    CrashMachine(Path workplace) throws IOException {
        root = workplace;
        CommandRun.of("mount", "-t", "tmpfs", "crash", root.toString()).requireSuccess();
        namespaces = new ObservedMachine(root);
        Path bootId = Files.createFile(root.resolve("boot-id"));
        system("mount", "--bind", bootId.toString(), BootId.FILE.toString());
        recorder = new CrashRecorder(new TracedDisk(root), bootId);
        tracer = new Tracer(root, namespaces, recorder);
        programs = new TracedPrograms(tracer, root, observedDatabase());
    }

    // --- nodes and commands ---------------------------------------------------------------------

    /** Lets later starts flush config.db within half a second. */
    public void flushEarly() {
        options.add("--flush-delay=500ms");
    }

    /** Lets later starts keep {@link #HISTORY_BYTES} of history. Retention waits for flushes. */
    public void limitHistory() {
        options.add("--history=1MiB");
        flushEarly();
    }

    /** Lets later starts in the steps serve alone. */
    public void serveAlone() {
        options.addAll(List.of("--local", "--yes"));
    }

    /** Gives later starts another option of {@code mount}. */
    public void addOption(String option) {
        options.add(option);
    }

    public void clearOptions() {
        options.clear();
    }

    public void start() throws IOException {
        start(TestNode.NODE1);
    }

    /** Starts a node; its mount answers when this returns. */
    public void start(TestNode node) throws IOException {
        if (!isInSteps) {
            startTogether(node);
        } else if (node == TestNode.OBSERVER) {
            serve(
                    node,
                    List.of(),
                    WriteMethod.MAPPED,
                    List.of("observe", "--database=" + observedDatabase()));
        } else {
            mount(node, List.of(), WriteMethod.MAPPED);
        }
    }

    /** Starts nodes in the host at the same time, because each start waits for a quorum. */
    public void startTogether(TestNode... nodes) throws IOException {
        List<String> names = new ArrayList<>();
        for (TestNode node : nodes) {
            createMountPoint(node);
            names.add(node.name());
            running.add(node);
        }
        programs.ask("start", withOptions(String.join(",", names))).requireSuccess();
    }

    /** Starts the machine's own node as a process, which can be killed. */
    public void startProcess() throws IOException {
        mount(TestNode.NODE1, List.of(), WriteMethod.MAPPED);
    }

    /** Starts the machine's own node as a process that writes its journal as on ZFS and btrfs. */
    public void startAsOnZfs() throws IOException {
        mount(TestNode.NODE1, List.of(), WriteMethod.PLAIN);
    }

    /** Starts the machine's own node as the service. Its stop is then part of a restart. */
    public void startServiceToRestart() throws IOException {
        Path job = Files.writeString(outside("restart-job"), "");
        // As during a backup, the daemon then leaves its last entries unsynced.
        mount(
                TestNode.NODE1,
                List.of("env", "RESTART_JOB_FILE=" + job, Daemon.SERVICE_START.toString()),
                WriteMethod.CALLS);
    }

    private void mount(TestNode node, List<String> wrapper, WriteMethod method) throws IOException {
        createMountPoint(node);
        String name = "--node=" + node.nodeName();
        serve(
                node,
                wrapper,
                method,
                withOptions(
                        "mount", node.mountPoint(), node.dataDirOption(), name, "--foreground"));
    }

    private void createMountPoint(TestNode node) throws IOException {
        if (TracedDisk.nameOf(node.mountPoint()).isPresent()) {
            Files.createDirectories(file(node.mountPoint()));
        }
    }

    private List<String> withOptions(String... words) {
        return Stream.concat(Stream.of(words), options.stream()).toList();
    }

    /** The method is fixed, since the machine's dirty pages must not decide what is traced. */
    private void serve(TestNode node, List<String> wrapper, WriteMethod method, List<String> words)
            throws IOException {
        List<String> all = new ArrayList<>(words);
        all.add("--write-method=" + method.name().toLowerCase(Locale.ROOT));
        all.addAll(Daemon.HISTORY_ON_REQUEST);
        daemons.put(node, programs.serve(wrapper, all));
        running.add(node);
    }

    /** Stops all nodes. All acknowledged writes must then survive a power failure. */
    public void stop() throws IOException, InterruptedException {
        for (TestNode node : runningNodes()) {
            stop(node);
        }
        recorder.noteSync();
    }

    /** Stops one node, without a promise. */
    public void stop(TestNode node) throws IOException, InterruptedException {
        running.remove(node);
        Process daemon = daemons.remove(node);
        if (daemon == null) {
            programs.ask("stop", List.of(node.name())).requireSuccess();
        } else {
            daemon.toHandle().destroy(); // unlike Process.destroy, this leaves the tracer's pipes
            assertEquals(0, daemon.waitFor());
        }
    }

    /** Kills the process of the machine's own node. */
    public void kill() {
        running.remove(TestNode.NODE1);
        TracedPrograms.kill(daemons.remove(TestNode.NODE1));
        system("umount", "--lazy", TestNode.NODE1.mountPoint());
    }

    /** Runs a command of jpmxcfs that must succeed. */
    public void run(String... words) throws IOException, InterruptedException {
        tryRun(words).requireSuccess();
    }

    /** Runs a command of jpmxcfs. The result has all output as its standard error. */
    public CommandRun tryRun(String... words) throws IOException, InterruptedException {
        return isInSteps ? programs.run(List.of(words)) : programs.ask("run", List.of(words));
    }

    /** Runs another program, untraced, which must succeed. */
    public void system(String... command) {
        trySystem(command).requireSuccess();
    }

    public CommandRun trySystem(String... command) {
        return namespaces.run(command);
    }

    /** Starts another program, untraced. It runs until the next procedure, also across crashes. */
    public void startInBackground(String... command) throws IOException {
        otherProcesses.add(namespaces.start(List.of(command), command[0] + ".log"));
    }

    // --- files ----------------------------------------------------------------------------------

    /** The path for the test of a file on the machine's disk. */
    public Path file(String path) {
        return root.resolve(TracedDisk.nameOf(path).orElseThrow());
    }

    /** The data directory of the machine's own node, for the test. */
    public DataDirectory data() {
        return new DataDirectory(file(TestNode.NODE1.dataDir()));
    }

    /** A file that no crash affects. The path is the same for the test and on the machine. */
    public Path outside(String name) {
        return root.resolve("outside").resolve(name);
    }

    /** The database of pmxcfs that {@link TestNode#OBSERVER} follows. */
    public Path observedDatabase() {
        return outside("config.db");
    }

    public String bootId() throws IOException {
        return BootId.read(root.resolve("boot-id"));
    }

    public void changeBootId() throws IOException {
        recorder.changeBootId();
    }

    /** The path for the test of a file in a node's mount. */
    public Path served(TestNode node, String path) {
        return namespaces.path(node.mountPoint()).resolve(path);
    }

    public NodeStatus status(TestNode node) throws IOException {
        return StatusJson.read(Files.readAllBytes(served(node, ".jpmxcfs")), NodeStatus.class);
    }

    /** Writes a new file by a rename, as Proxmox does. It must survive a kill from now on. */
    public void save(String path) throws IOException {
        save(TestNode.NODE1, path);
    }

    /** The same on any node. It waits until the node takes writes. */
    public void save(TestNode node, String path) throws IOException {
        String temporary = path + ".tmp.1";
        String content = "content of " + path + "\n";
        if (isInSteps) {
            interruptibleFiles.add(path);
        }
        Until.holdsWithin(
                READY_WITHIN,
                () -> node + " takes writes",
                () -> isWritten(served(node, temporary), content));
        Files.move(served(node, temporary), served(node, path), StandardCopyOption.ATOMIC_MOVE);
        recorder.noteWrite(path, content);
    }

    private static boolean isWritten(Path file, String content) {
        try {
            Files.writeString(file, content);
            return true;
        } catch (IOException withoutQuorum) {
            return false;
        }
    }

    /** As {@link #save}, with {@code fsync}. All saved files must survive a power failure then. */
    public void saveAndSync(String path) throws IOException {
        save(path);
        try (FileChannel file = FileChannel.open(served(TestNode.NODE1, path))) {
            file.force(true);
        }
        recorder.noteSync();
    }

    /** Writes a file with {@code fsync}, which must fail. The file may exist afterwards. */
    public void failToSave(String path) {
        interruptibleFiles.add(path);
        Path file = served(TestNode.NODE1, path);
        assertThrows(
                IOException.class,
                () -> {
                    try (FileChannel written = FileChannel.open(Files.writeString(file, path))) {
                        written.force(true);
                    }
                });
    }

    /** Lets calls of the traced programs fail. It replaces an earlier failure. */
    public void inject(CallFailure failure) {
        recorder.inject(failure);
    }

    /** Rewrites a file as HA does, without a promise, until the journal has grown by some bytes. */
    public void churn(TestNode node, int bytes) throws IOException {
        String path = "status";
        interruptibleFiles.add(path);
        Random random = TestSeed.random();
        byte[] content = new byte[8 << 10];
        for (int written = 0; written < bytes; written += content.length) {
            random.nextBytes(content);
            Files.write(served(node, path), content);
        }
        Files.delete(served(node, path));
    }

    /** Makes all files durable, also those that the test has changed itself. */
    public void syncAll() throws IOException {
        recorder.syncAll();
    }

    /** Withdraws the promises for all saved files, because the administrator gives them up. */
    public void withdrawPromises() {
        recorder.withdrawPromises();
    }

    // --- for the search -------------------------------------------------------------------------

    CrashRecorder recorder() {
        return recorder;
    }

    TracedPrograms programs() {
        return programs;
    }

    List<TestNode> runningNodes() {
        return List.copyOf(running);
    }

    /** The files that the steps have saved, and that an earlier crash therefore lacks. */
    Set<String> interruptibleFiles() {
        return Set.copyOf(interruptibleFiles);
    }

    /** Prepares a procedure on an empty machine. */
    void prepare(Procedure procedure) throws Exception {
        if (!running.isEmpty()) {
            killAll();
        }
        stopOtherProcesses();
        interruptibleFiles.clear();
        options.clear();
        recorder.reset();
        FileTree.delete(outside(""));
        Files.createDirectory(outside(""));
        procedure.preparation().on(this);
        recorder.syncAll();
    }

    /**
     * The states of a procedure.
     *
     * @param states all that a crash in its steps leaves
     * @param end what a kill leaves right after them
     */
    record Recording(List<CrashState> states, CrashState end) {}

    /** Runs the steps of a prepared procedure. */
    Recording record(Procedure procedure) throws Exception {
        recorder.begin((moment, disk) -> true);
        isInSteps = true;
        try {
            procedure.steps().on(this);
        } finally {
            isInSteps = false;
        }
        Recording recording = new Recording(recorder.end(), recorder.present("anything else"));
        stop();
        tracer.requireNoFailure();
        assertFalse(recorder.hasPendingFailure(), "the call that should fail was not made");
        return recording;
    }

    /** Ends all nodes, whatever their state is. */
    void killAll() throws IOException {
        programs.close();
        for (TestNode node : TestNode.values()) {
            namespaces.run("umount", "--lazy", "--types=fuse", node.mountPoint());
        }
        running.clear();
        daemons.clear();
        programs = new TracedPrograms(tracer, root, observedDatabase());
    }

    /** A killed Corosync would leave its shared memory behind. */
    private void stopOtherProcesses() {
        for (Process process : otherProcesses) {
            process.destroy();
            Workplace.awaitEnd(process.toHandle());
        }
        otherProcesses.clear();
    }

    @Override
    public void close() throws IOException {
        stopOtherProcesses();
        programs.close();
        namespaces.close();
        Workplace.clear(root);
        tracer.requireNoFailure();
    }
}
