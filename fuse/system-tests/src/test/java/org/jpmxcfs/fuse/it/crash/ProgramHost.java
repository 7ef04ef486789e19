package org.jpmxcfs.fuse.it.crash;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cli.commands.MountCommand;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.data.BootId;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.data.StorageSettings;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.node.MachineAccess;
import org.jpmxcfs.fuse.node.Node;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.materializer.history.ProgressListener;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/**
 * A process that starts nodes and runs commands on request, which saves a start of Java for each of
 * thousands of states. It reads the requests from a FIFO. Each is one of these lines, with tabs:
 *
 * <pre>
 * start NODE,... OPTION...
 * stop NODE
 * run WORD...
 * </pre>
 *
 * <p>It answers on standard error, after all messages, with {@link #ANSWER} and an exit status.
 */
final class ProgramHost {
    static final String ANSWER = "request ended with status ";

    private static final NodeConfig.Services NO_SERVICES =
            new NodeConfig.Services(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    Duration.ofDays(1));

    private final Map<TestNode, Node> running = new ConcurrentHashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Path observedDatabase;

    private ProgramHost(Path observedDatabase) {
        this.observedDatabase = observedDatabase;
    }

    /** The command that starts this process, with the options and the class path of the test. */
    static List<String> command(Path requests, Path observedDatabase) {
        // Without that capability, a start does not lock the memory of the process.
        List<String> command = new ArrayList<>(List.of("setpriv", "--bounding-set=-ipc_lock"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        // A daemon collects its garbage after its start, and commands copy files that they check.
        command.add("-XX:+DisableExplicitGC");
        command.add("-Djava.io.tmpdir=" + requests.getParent());
        command.add("-cp");
        command.add(
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path")));
        command.add(ProgramHost.class.getName());
        command.add(requests.toString());
        command.add(observedDatabase.toString());
        return command;
    }

    public static void main(String[] arguments) throws IOException {
        ProgramHost host = new ProgramHost(Path.of(arguments[1]));
        try (BufferedReader requests = Files.newBufferedReader(Path.of(arguments[0]))) {
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                System.err.println(ANSWER + host.answer(List.of(line.split("\t", -1))));
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private int answer(List<String> words) {
        try {
            switch (words.get(0)) {
                case "start" -> startAll(words.get(1), words.subList(2, words.size()));
                case "stop" -> running.remove(TestNode.valueOf(words.get(1))).close();
                default -> {
                    return run(words.subList(1, words.size()));
                }
            }
            return 0;
        } catch (ExecutionException | InterruptedException | RuntimeException e) {
            e.printStackTrace();
            return 1;
        }
    }

    private static int run(List<String> words) {
        CommandRun run = CommandRun.of(words.toArray(String[]::new));
        System.err.print(run.out() + run.err());
        return run.status();
    }

    private void startAll(String nodes, List<String> options)
            throws ExecutionException, InterruptedException {
        List<Future<Node>> starts = new ArrayList<>();
        for (String name : nodes.split(",", -1)) {
            TestNode node = TestNode.valueOf(name);
            starts.add(threads.submit(() -> running.put(node, start(node, options))));
        }
        for (Future<Node> start : starts) {
            start.get();
        }
    }

    /** Starts a node as {@code mount} and {@code observe} do. */
    private Node start(TestNode node, List<String> options) throws IOException {
        boolean isObserver = node == TestNode.OBSERVER;
        Path point = Path.of(node.mountPoint());
        DataDirectory data = new DataDirectory(Path.of(node.dataDir()));
        StorageSettings usual = StorageSettings.DEFAULT;
        ParseResult parsed =
                Converters.register(new CommandLine(new MountCommand()))
                        .parseArgs(options.toArray(String[]::new));
        History history = parsed.matchedOptionValue("--history", usual.history());
        Duration flushDelay = parsed.matchedOptionValue("--flush-delay", usual.flushDelay());
        NodeConfig.Mount mount =
                new NodeConfig.Mount(
                        point,
                        NodeConfig.Mount.DEFAULT_GROUP,
                        ChmodPolicy.STRICT,
                        false,
                        Binding.AUTO);
        MachineAccess.Asked nothing =
                new MachineAccess.Asked(Engine.AUTO, Optional.empty(), Optional.empty(), false);
        MachineAccess access =
                isObserver
                        ? MachineAccess.NONE
                        : MachineAccess.of(Optional.of(point), data, nothing);
        NodeConfig config =
                new NodeConfig(
                        node.nodeName(),
                        isObserver ? Engine.LOCAL : Engine.AUTO,
                        data,
                        new StorageSettings(
                                usual.durability(),
                                history,
                                usual.syncWindow(),
                                flushDelay,
                                WriteMethod.MAPPED),
                        point,
                        isObserver ? Optional.empty() : Optional.of(mount),
                        isObserver ? Optional.of(observedDatabase) : Optional.empty(),
                        NO_SERVICES,
                        new NodeConfig.Machine(
                                NodeConfig.Machine.USUAL.runDir(), BootId.FILE, access));
        return Node.start(config, ProgressListener.NONE);
    }
}
