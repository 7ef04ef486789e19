package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.control.ControlClient;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.control.StartingException;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.mount.kernel.KernelMounting;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.testing.Checkout;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.ShellWord;

/**
 * A node of its own: the program as it is installed, a mount point and a data directory. Closing it
 * leaves no mount and no process behind, whatever has happened.
 */
public final class Daemon implements AutoCloseable {

    /** The built application. */
    public static final Path BUILT = Checkout.FUSE.resolve("target/jpmxcfs");

    /** Runs the command that follows it as the service does. */
    public static final Path SERVICE_START = Checkout.FUSE.resolveSibling("bench/service/start.pl");

    /**
     * The options that let a daemon start its history process only for a request. They are empty
     * for benchmarks and disturbances, whose daemons must run as those of users do.
     */
    public static final List<String> HISTORY_ON_REQUEST =
            Boolean.getBoolean("test.historyOnRequest") ? List.of("--history-delay=1d") : List.of();

    /** Part of each refusal that only says that the history process is slow. */
    private static final String LATE_ANSWER = "not answer";

    /** Commands that the launcher takes part in, or that look for processes with open files. */
    private static final Set<String> OF_ITS_OWN =
            Set.of("mount", "umount", "status", "health", "check", "service");

    /**
     * Runs the command that follows it in UTC, but without the variable {@code TZ}. With that
     * variable, the history process would run no command, unlike on a user's node.
     */
    private static final List<String> WITHOUT_TZ =
            List.of(
                    "sh",
                    "-c",
                    "unset TZ; JPMXCFS_JAVA_OPTS=\"-Duser.timezone=UTC $JPMXCFS_JAVA_OPTS\" exec \"$0\" \"$@\"");

    private final Path root;
    private final List<String> entering;
    private final List<String> identity;
    private final Path mount;
    private final Path data;
    private final Path foregroundOut;
    private final Path foregroundErr;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> options = new ArrayList<>();
    private Path program = launcher();
    private List<String> wrapper = List.of();
    private List<String> historyOptions = HISTORY_ON_REQUEST;
    private boolean isService;
    private Process foreground;

    private Daemon(Path root, List<String> entering, String... identity) {
        this.root = root;
        this.entering = entering;
        this.identity = List.of(identity);
        mount = root.resolve("mnt");
        data = root.resolve("data");
        foregroundOut = root.resolve("foreground.out");
        foregroundErr = root.resolve("foreground.err");
    }

    /** A node that is not started yet, in the fresh workplace of a test class. */
    public static Daemon of(Class<?> test) throws IOException {
        return at(Workplace.fresh(test));
    }

    /**
     * A node that is not started yet.
     *
     * @param root an empty directory
     */
    static Daemon at(Path root) throws IOException {
        Daemon daemon = new Daemon(root, List.of(), "--node", "node1", "--local");
        daemon.install();
        return daemon;
    }

    /**
     * A node of a cluster that is not started yet.
     *
     * @param root a directory that is not there yet
     * @param entering the command that runs a program where the node is to run
     */
    public static Daemon member(Path root, List<String> entering, String nodeName)
            throws IOException {
        String corosyncConf = "--corosync-conf=" + root.resolve("corosync/corosync.conf");
        Daemon daemon = new Daemon(root, entering, "--node", nodeName, corosyncConf);
        Files.createDirectories(root.resolve("corosync"));
        daemon.install();
        return daemon;
    }

    /** Gives these options to each start. */
    public Daemon with(String... always) {
        options.addAll(List.of(always));
        return this;
    }

    /** Lets it start its history process although nobody asks, as the daemon of a user does. */
    void startHistoryUnasked() {
        historyOptions = List.of();
    }

    /** Lets each start in the foreground run the code that is active only under the unit. */
    public Daemon asService() {
        isService = true;
        return this;
    }

    /**
     * Lets each start in the foreground have Java's options of the launcher, and be the end of this
     * command line, which may give it a mount namespace.
     */
    public void startThrough(List<String> wrapper) {
        this.wrapper = wrapper;
        environment.put("JPMXCFS_JAVA_OPTS", System.getenv().getOrDefault("JPMXCFS_JAVA_OPTS", ""));
    }

    /** Runs the program of another launcher, such as that of a released version. */
    void use(Path otherLauncher) {
        program = otherLauncher;
    }

    private void install() throws IOException {
        Files.createDirectory(mount);
        Files.createDirectory(data);
        installLauncher();
    }

    /** Puts the launcher beside the built application, and returns its path. */
    public static Path installLauncher() throws IOException {
        for (String script :
                List.of(
                        "jpmxcfs-ask.pl",
                        "jpmxcfs-guard.sh",
                        "jpmxcfs-quorumtool.pl",
                        "jpmxcfs-train.sh",
                        "jpmxcfs")) {
            installScript(
                    Checkout.FUSE.resolve("bin").resolve(script),
                    launcher().resolveSibling(script));
        }
        // Tests also run it as other users, and the build has had the umask of whoever runs them.
        // Only closed files are touched: a new change time would fail a tar that reads the file.
        // The command may fail for a file that another test has just renamed.
        CommandRun.of(
                "sh",
                "-c",
                "find \"$0\" ! -type l \\( ! -perm -go+r -o -perm -u+x ! -perm -go+x \\)"
                        + " -exec chmod go+rX {} +",
                BUILT.toString());
        return launcher();
    }

    private static void installScript(Path source, Path target) throws IOException {
        if (Files.exists(target) && Files.mismatch(source, target) < 0) {
            return; // Linux runs no file that a process still has open for writing
        }
        Files.createDirectories(target.getParent());
        // Others start it at the same time: it is replaced in one step.
        Path fresh = Files.createTempFile(target.getParent(), "jpmxcfs", ".fresh");
        Files.copy(
                source,
                fresh,
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES);
        Files.move(fresh, target, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Makes the archive of loaded classes for daemons of an engine, unless it is there: it spares
     * each of their starts a quarter of the processor time.
     *
     * @param option of {@code mount} by which the launcher knows the engine
     */
    public static void makeClassArchive(String option) throws IOException {
        String launcher = installLauncher().toString();
        CommandRun.of(launcher, "--make-class-archive", option); // all works without
    }

    /** Where it mounts, or a path below it. */
    public Path mount(String... names) {
        String namespace = wrapper.isEmpty() ? "" : "/proc/" + foreground.pid() + "/root";
        return Path.of(namespace + mount, names);
    }

    /** Its data directory, or a path below it. */
    public Path data(String... names) {
        return Path.of(data.toString(), names);
    }

    /** {@code rm -r} in its data directory, or of it for "". Files may come back meanwhile. */
    public void deleteData(String pattern) {
        CommandRun removal =
                CommandRun.of("sh", "-c", "LC_ALL=C rm -r " + ShellWord.of(data) + "/" + pattern);
        assertTrue(
                removal.err().lines().allMatch(line -> line.endsWith("Directory not empty")),
                removal::toString);
    }

    /** A path beside mount point and data directory. */
    public Path beside(String name) {
        return root.resolve(name);
    }

    /** Starts it in the background; returns when the mount answers. */
    public void start(String... options) {
        tryStart(options).requireSuccess();
    }

    /** The same, whether it succeeds or not. */
    public CommandRun tryStart(String... options) {
        return CommandRun.of(CommandRun.LIMIT, mountCommand(options));
    }

    /** Starts it in the foreground; returns when the mount answers. */
    public void startInForeground(String... options) throws IOException {
        launchInForeground(options);
        awaitMounted();
    }

    /** Waits until the mount answers after a start in the foreground. */
    public void awaitMounted() {
        Until.holds(
                "mounted",
                () -> {
                    assertTrue(foreground.isAlive(), () -> "ended: " + foregroundErr());
                    return Files.readString(foregroundOut).contains("jpmxcfs: mounted on " + mount);
                });
        if (isService) {
            requireService();
        }
    }

    /** Only the service has notes. With libfuse or on an older kernel there are none. */
    private void requireService() {
        assertTrue(ServiceUnit.runs(ServiceUnit.NAME, foreground.pid()), "not in the unit's group");
        assertTrue(
                options.contains("libfuse") || !KernelMounting.lacksNotes(notes().getParent()),
                () -> "the service's code is not active: " + foregroundErr());
    }

    /** The file in which the service notes the changes whose clients have no answer yet. */
    Path notes() {
        return beside("run/jpmxcfs/unanswered");
    }

    /** Sets a variable for starts in the foreground. */
    public void setEnvironment(String name, String value) {
        environment.put(name, value);
    }

    /** Starts it in the foreground and does not wait for the mount. */
    public void launchInForeground(String... options) throws IOException {
        List<String> command = mountCommand(options);
        command.add("--foreground");
        if (isService) {
            command.add(entering.size(), SERVICE_START.toString());
        }
        command.addAll(0, wrapper);
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectOutput(foregroundOut.toFile())
                        .redirectError(foregroundErr.toFile());
        builder.environment().putAll(environment);
        foreground = builder.start();
    }

    /** What it has written to standard error in the foreground. */
    public String foregroundErr() {
        try {
            return Files.readString(foregroundErr);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** {@code kill -9}; the mount stays behind, without a daemon. */
    public void kill() throws IOException {
        ProcessHandle daemon = process();
        daemon.destroyForcibly();
        Workplace.awaitEnd(daemon);
    }

    /** {@code kill -9} of what was started in the foreground, whether or not it still runs. */
    void killForeground() {
        foreground.destroyForcibly();
        Workplace.awaitEnd(foreground.toHandle());
    }

    /** Ends what runs in the foreground with SIGTERM; returns its exit status. */
    public int terminate() throws Exception {
        foreground.destroy();
        assertTrue(
                foreground.waitFor(CommandRun.LIMIT.toSeconds(), TimeUnit.SECONDS),
                "the daemon does not stop");
        return foreground.exitValue();
    }

    /** Stops it with {@code jpmxcfs umount}, which returns when everything is stored. */
    public void umount() {
        CommandRun.answered(() -> InProcess.run("umount", mount.toString())).requireSuccess();
    }

    /** Runs another command of the program. */
    public CommandRun run(String... arguments) {
        return CommandRun.answered(() -> runOnce(arguments));
    }

    /**
     * The same, also if no daemon answers. It runs inside the test, which spares a start of Java,
     * where neither the launcher nor the process matters.
     */
    CommandRun runOnce(String... arguments) {
        return entering.isEmpty()
                        && program.equals(launcher())
                        && !OF_ITS_OWN.contains(arguments[0])
                ? InProcess.run(arguments)
                : CommandRun.of(CommandRun.LIMIT, command(arguments));
    }

    /** Runs a command of the program on the data directory. */
    public CommandRun runOnData(String... arguments) {
        return run(withData(arguments));
    }

    /** Starts a command of the program on the data directory, with its output in a file. */
    public Process startOnData(Path out, String... arguments) throws IOException {
        return new ProcessBuilder(command(withData(arguments)))
                .redirectErrorStream(true)
                .redirectOutput(out.toFile())
                .start();
    }

    /** Starts a command of the program on the mount, and does not wait for its end. */
    public Process startOnMount(String... arguments) throws IOException {
        List<String> command = command(arguments);
        command.add(mount.toString());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(beside("command.out").toFile())
                .start();
    }

    /** Whether something is mounted on its mount point. */
    public boolean isMounted() throws IOException {
        return Workplace.mounts().contains(mount);
    }

    /** What it says of itself. */
    public NodeStatus status() throws IOException {
        return StatusJson.read(Files.readAllBytes(mount(".jpmxcfs")), NodeStatus.class);
    }

    /** Checks, with the daemon stopped, that database and journal can be trusted. */
    public void requireIntact() {
        CommandRun check = InProcess.run(withData("db", "check"));
        assertEquals(
                data("config.db") + ": intact",
                check.out().lines().findFirst().orElse(""),
                check::toString);
        assertEquals(0, check.status(), check::toString);
        InProcess.run(withData("journal", "verify")).requireSuccess();
    }

    public boolean runsInForeground() {
        return foreground != null && foreground.isAlive();
    }

    /** The process of the daemon. */
    public ProcessHandle process() throws IOException {
        long pid =
                runsInForeground()
                        ? foreground.pid() // the launcher became the daemon
                        : status().daemon().processId();
        return ProcessHandle.of(pid).orElseThrow();
    }

    /**
     * Sends a request of the History tab. The daemon refuses one that takes two seconds, as it may
     * on a busy machine. It is then repeated, as the tab repeats it.
     */
    public <R extends Record> R askAsTab(Request<R> request) {
        List<R> answers = new ArrayList<>();
        Until.holds(
                "an answer to " + request,
                () -> {
                    try {
                        return answers.add(ControlClient.ask(mount, request));
                    } catch (StartingException starting) {
                        return false;
                    } catch (RefusedException refused) {
                        if (refused.reason().contains(LATE_ANSWER)) {
                            return false;
                        }
                        throw refused;
                    }
                });
        return answers.get(0);
    }

    /** Waits until its history process has answered a command, which starts it. */
    public ProcessHandle historyProcess() throws IOException {
        Request.Run run = new Request.Run(List.of("status"), "/", 0, false, false, "");
        Until.holds(
                "a history process",
                () -> {
                    try {
                        ControlClient.ask(mount, run);
                        return true;
                    } catch (StartingException starting) {
                        return false;
                    } catch (RefusedException refused) { // this test has another build id
                        return refused.reason().contains("does not run this command");
                    }
                });
        long pid = ControlClient.ask(mount, new Request.Status()).historyProcess().processId();
        return ProcessHandle.of(pid).orElseThrow();
    }

    @Override
    public void close() throws IOException {
        if (foreground != null) {
            foreground.destroyForcibly();
        }
        Workplace.clear(root);
    }

    private List<String> mountCommand(String... more) {
        List<String> command = command("mount");
        command.addAll(List.of(mount.toString(), "--data-dir", data.toString()));
        command.addAll(List.of("--run-dir", beside("run").toString()));
        command.addAll(identity);
        if (program.equals(launcher())) { // a released version may lack hidden options
            command.addAll(historyOptions);
        }
        command.addAll(options);
        command.addAll(List.of(more));
        return command;
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(entering);
        command.addAll(WITHOUT_TZ);
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private String[] withData(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--data-dir", data.toString()));
        return all.toArray(String[]::new);
    }

    public static Path launcher() {
        return BUILT.resolve("bin/jpmxcfs");
    }
}
