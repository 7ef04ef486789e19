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
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.historyprocess.NodeView;
import org.jpmxcfs.fuse.past.ZoneCheck;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.RefusedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Runs {@link ReadingCommand}s in the history process, one at a time and within limits. It either
 * returns all that a process of its own would print, or refuses: then the launcher starts Java.
 */
public final class CommandHost implements Handlers.Handler<Request.Run, Request.Output> {
    private static final Logger LOG = LoggerFactory.getLogger(CommandHost.class);

    /** After more time, a start of Java would have been faster. The launcher waits 2 s. */
    public static final Duration TIME_LIMIT = Duration.ofMillis(1_500);

    private static final int WAITING_MAX = 3;
    private static final Path TIME_ZONE = Path.of("/etc/localtime");

    private final Program program;
    private final NodeView node;
    private final Duration timeLimit;
    private final BooleanSupplier hasSystemZone;
    private final ExecutorService thread = DaemonThreads.pool("command", 1, WAITING_MAX);

    /** Makes the command line that knows the command with these words. */
    @FunctionalInterface
    public interface Program {
        CommandLine commandLineFor(PrintWriter out, PrintWriter err, String... words);
    }

    /**
     * Makes a host with a thread for its commands.
     *
     * @param timeLimit of a command, including its wait for others
     * @param hasSystemZone whether this process has the time zone that a new one would get
     */
    public CommandHost(
            Program program, NodeView node, Duration timeLimit, BooleanSupplier hasSystemZone) {
        this.program = program;
        this.node = node;
        this.timeLimit = timeLimit;
        this.hasSystemZone = hasSystemZone;
    }

    /** The host of the history process. Java reads the zone once, so it misses a later change. */
    public static CommandHost ofThisProcess(Program program, NodeView node) {
        Optional<Path> zoneAtStart = zone();
        return new CommandHost(
                program,
                node,
                TIME_LIMIT,
                () ->
                        System.getenv("TZ") == null
                                && zone().equals(zoneAtStart)
                                && ZoneCheck.warning().isEmpty());
    }

    @Override
    public Request.Output handle(Request.Run request) throws RefusedException {
        requireSameResult(request);
        long deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        try {
            Future<Request.Output> output = thread.submit(() -> run(request, deadlineNanos));
            return output.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException busy) {
            throw refusal("other commands are waiting");
        } catch (TimeoutException late) {
            throw refusal("it takes too long"); // it ends at its next progress or output
        } catch (ExecutionException failed) {
            LOG.debug("not run in the history process: {}", request.words(), failed.getCause());
            throw refusal(
                    failed.getCause() instanceof Exception cause
                            ? FailureText.of(cause)
                            : failed.getCause().toString());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw refusal("it stops");
        }
    }

    /** Refuses if a process of its own could print something else. */
    private void requireSameResult(Request.Run request) throws RefusedException {
        if (!request.build().equals(ProgramVersion.build())) {
            throw refusal("it is of another build");
        }
        if (!hasSystemZone.getAsBoolean()) {
            throw refusal("it has another time zone than the system");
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
        HostedRun run = new HostedRun(request, node, deadlineNanos);
        run.requireTime(); // it may have waited too long
        int exitStatus = run.call(() -> execute(request, run));
        if (!run.obstacle().isEmpty()) {
            throw new HostedRun.Declined(run.obstacle());
        }
        return run.output(exitStatus);
    }

    private int execute(Request.Run request, HostedRun run) throws Exception {
        PrintWriter out = new PrintWriter(run.out(), false, StandardCharsets.UTF_8);
        PrintWriter err = new PrintWriter(run.err(), false, StandardCharsets.UTF_8);
        String[] words = request.words().toArray(String[]::new);
        CommandLine line = program.commandLineFor(out, err, words);
        line.registerConverter(Path.class, HostedRun.workingDirectory()::resolve);
        int exitStatus;
        try {
            exitStatus = call(line.parseArgs(words), run);
        } catch (ParameterException misuse) {
            exitStatus = line.getParameterExceptionHandler().handleParseException(misuse, words);
        }
        out.flush();
        err.flush();
        return exitStatus;
    }

    private static int call(ParseResult parsed, HostedRun run) throws Exception {
        List<CommandLine> given = parsed.asCommandLineList();
        CommandLine line = given.getLast();
        Object command = line.getCommand();
        boolean wantsHelp =
                given.stream()
                        .anyMatch(
                                one -> one.isUsageHelpRequested() || one.isVersionHelpRequested());
        if (wantsHelp || !(command instanceof ReadingCommand reading && reading.onlyReads())) {
            throw new HostedRun.Declined("it is no command that only reads");
        }
        try {
            return (Integer) ((Callable<?>) command).call();
        } catch (IOException failure) {
            if (!run.isFinal(failure)) {
                throw failure;
            }
            return line.getExecutionExceptionHandler()
                    .handleExecutionException(failure, line, parsed);
        }
    }

    private static RefusedException refusal(String reason) {
        return new RefusedException(
                "the history process does not run this command: " + reason,
                "run it in a process of its own");
    }
}
