package org.jpmxcfs.fuse.cli.hosted;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.node.NodeView;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.WorkBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs {@link ReadingCommand}s in the daemon, one at a time and within limits. It either returns
 * the whole output, or refuses: then the launcher starts Java, which also reports each error.
 */
public final class CommandHost implements Handlers.Handler<Request.Run, Request.Output> {
    private static final Logger LOG = LoggerFactory.getLogger(CommandHost.class);
    private static final int WAITING_MAX = 3;
    private static final Path TIME_ZONE = Path.of("/etc/localtime");

    private final Program program;
    private final NodeView node;
    private final Limits limits;
    private final ExecutorService thread = DaemonThreads.pool("command", 1, WAITING_MAX);
    private final Allowance allowance;
    private final Optional<Path> zoneAtStart = zone();

    /** Makes the command line that knows the command with these words. */
    @FunctionalInterface
    public interface Program {
        CommandLine commandLineFor(PrintWriter out, PrintWriter err, String... words);
    }

    /**
     * What commands may cost.
     *
     * @param time of one command, with its wait for others
     * @param keptBytes by which the heap may grow during one command
     * @param bytes that one command may allocate
     * @param savedBytes that commands may allocate in quick succession
     * @param bytesASecond that they may allocate in the long run
     */
    public record Limits(
            Duration time, long keptBytes, long bytes, long savedBytes, long bytesASecond) {
        /** After more time, a start of Java would have been faster. The launcher waits 2 s. */
        public static final Limits USUAL =
                new Limits(Duration.ofMillis(1_500), 96 << 20, 512 << 20, 4L << 30, 16 << 20);
    }

    public CommandHost(Program program, NodeView node, Limits limits) {
        this.program = program;
        this.node = node;
        this.limits = limits;
        allowance = new Allowance(limits.savedBytes(), limits.bytesASecond(), System.nanoTime());
    }

    /** Lets the daemon that a command starts run the other commands of the same program. */
    public static NodeView.Host besides(CommandSpec daemonCommand) {
        Program program = (Program) daemonCommand.root().userObject();
        return node -> new CommandHost(program, node, Limits.USUAL);
    }

    @Override
    public Request.Output handle(Request.Run request) throws RefusedException {
        requireSameResult(request);
        long deadlineNanos = System.nanoTime() + limits.time().toNanos();
        try {
            Future<Request.Output> output = thread.submit(() -> run(request, deadlineNanos));
            return output.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException busy) {
            throw refusal("other commands are waiting");
        } catch (TimeoutException late) {
            throw refusal("it takes too long"); // its budget ends it
        } catch (ExecutionException failed) {
            LOG.debug("not run in the daemon: {}", request.words(), failed.getCause());
            throw refusal(
                    failed.getCause() instanceof Exception cause
                            ? FailureText.of(cause)
                            : failed.getCause().toString());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw refusal("the daemon stops");
        }
    }

    /** Refuses if a process of its own could print something else. */
    private void requireSameResult(Request.Run request) throws RefusedException {
        if (!request.build().equals(ProgramVersion.build())) {
            throw refusal("the daemon is of another build");
        }
        // Java reads the zone once.
        if (System.getenv("TZ") != null || !zone().equals(zoneAtStart)) {
            throw refusal("the daemon has another time zone than the system");
        }
        if (request.words().stream().anyMatch(word -> word.startsWith("@"))) {
            throw refusal("it has arguments in a file");
        }
    }

    private static Optional<Path> zone() {
        try {
            return Optional.of(TIME_ZONE.toRealPath());
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    private Request.Output run(Request.Run request, long deadlineNanos) throws Exception {
        long allowedBytes = Math.min(limits.bytes(), allowance.available(System.nanoTime()));
        WorkBudget budget =
                WorkBudget.begin(deadlineNanos, Math.max(0, allowedBytes), limits.keptBytes());
        try (budget;
                HostedRun run = HostedRun.begin(request, node)) {
            WorkBudget.check(); // it may have waited too long
            int exitStatus = execute(request, run);
            String obstacle = run.obstacle().isEmpty() ? budget.excess() : run.obstacle();
            if (!obstacle.isEmpty()) {
                throw new HostedRun.Declined(obstacle);
            }
            return run.output(exitStatus);
        } finally {
            allowance.spend(budget.allocatedBytes());
            LOG.debug("{}: {} KiB", request.words(), budget.allocatedBytes() >> 10);
        }
    }

    private int execute(Request.Run request, HostedRun run) throws Exception {
        PrintWriter out = new PrintWriter(run.out(), false, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(run.err(), false, StandardCharsets.UTF_8);
        String[] words = request.words().toArray(String[]::new);
        CommandLine line = program.commandLineFor(out, err, words);
        line.registerConverter(Path.class, HostedRun.workingDirectory()::resolve);
        List<CommandLine> given = line.parseArgs(words).asCommandLineList();
        Object command = given.get(given.size() - 1).getCommand();
        boolean wantsHelp =
                given.stream()
                        .anyMatch(
                                one -> one.isUsageHelpRequested() || one.isVersionHelpRequested());
        if (wantsHelp || !(command instanceof ReadingCommand reading && reading.onlyReads())) {
            throw new HostedRun.Declined("it is no command that only reads");
        }
        int exitStatus = (Integer) ((Callable<?>) command).call();
        out.flush();
        err.flush();
        return exitStatus;
    }

    private static RefusedException refusal(String reason) {
        return new RefusedException(
                "the daemon does not run this command: " + reason,
                "run it in a process of its own");
    }
}
