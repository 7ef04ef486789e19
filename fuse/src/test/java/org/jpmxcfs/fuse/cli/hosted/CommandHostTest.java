package org.jpmxcfs.fuse.cli.hosted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.text.Pager;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.node.NodeView;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.WorkBudget;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the daemon runs, and how it protects itself, with a command that does as the test says. */
class CommandHostTest {
    private static final long MIB = 1 << 20;
    private final NodeView node =
            new NodeView(
                    Path.of("/mnt/pve"),
                    true,
                    new DataDirectory(Path.of("/data")),
                    null,
                    null,
                    new Handlers());

    private CommandHost.Limits limits =
            new CommandHost.Limits(Duration.ofMinutes(5), Long.MAX_VALUE, 64 * MIB, 1_000 * MIB, 0);
    private CommandHost host;
    private Body body = command -> {};

    private interface Body {
        void run(Example command) throws IOException;
    }

    @Command(name = "example", mixinStandardHelpOptions = true)
    final class Example extends PrintingCommand implements ReadingCommand {
        @Option(names = "--fix")
        boolean isFixing;

        @Mixin NodeDirOption dataDir;

        @Override
        public boolean onlyReads() {
            return !isFixing;
        }

        @Override
        protected void run() throws IOException {
            body.run(this);
        }

        void report() throws IOException {
            try (Pager pager = Pager.on(out)) {
                pager.out()
                        .println(
                                Terminal.ofOutput().red(dataDir.find() + " " + Terminal.columns()));
            }
            note("done");
            exitStatus = 3;
        }
    }

    /** A command gets only half of the heap that is free. */
    @BeforeEach
    void collectGarbage() {
        System.gc();
    }

    @Test
    void shouldGiveTheCommandTheDirectoryAndTheTerminalOfTheClient() throws IOException {
        body = Example::report;

        Request.Output output = run("--data-dir=../data");

        assertEquals("\033[31m/data 99\033[0m\n", new String(output.out(), StandardCharsets.UTF_8));
        assertEquals("jpmxcfs: done\n", new String(output.err(), StandardCharsets.UTF_8));
        assertEquals(3, output.exitStatus());
        assertTrue(output.pager().contains("less"), output.pager());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--fix", "--help", "--unknown", "@file"})
    void shouldNotBeginWhatIsNoPlainReading(String word) {
        AtomicBoolean hasRun = new AtomicBoolean();
        body = command -> hasRun.set(true);

        assertThrows(RefusedException.class, () -> run(word));
        assertFalse(hasRun.get());
    }

    @Test
    void shouldRefuseACommandAboutAnotherNode() {
        body = Example::report;
        assertRefused("the data in /other", "--data-dir=/other");

        body = command -> LiveMount.at(Path.of("/mnt/other"));
        assertRefused("the mount /mnt/other");
    }

    @Test
    void shouldRefuseAClientOfAnotherBuild() {
        Request.Run request = new Request.Run(List.of(), "/", 0, false, "other");

        assertThrows(RefusedException.class, () -> host().handle(request));
    }

    @Test
    void shouldEndACommandThatTakesTooMuchMemoryAlsoIfItCatchesThat() throws IOException {
        body =
                command -> {
                    try {
                        allocate(1_000);
                    } catch (WorkBudget.Exceeded ignored) {
                        // It would print a part of the result.
                    }
                };
        assertRefused("more than 64 MiB");

        body = command -> allocate(10);
        assertEquals(0, run().exitStatus());
    }

    @Test
    void shouldEndACommandThatKeepsTooMuchOfTheHeap() {
        limits = new CommandHost.Limits(Duration.ofMinutes(5), 16 * MIB, 200 * MIB, 200 * MIB, 0);
        body = command -> allocate(1_000);

        assertRefused("too much of the heap");
    }

    @Test
    void shouldEndACommandThatPrintsTooMuch() {
        body = command -> Terminal.rawOutput().write(new byte[3 << 20]);

        assertRefused("prints more than");
    }

    @Test
    void shouldAnswerInTimeWhileACommandIsStuckAndRunNoOtherBesideIt() throws Exception {
        // given
        limits =
                new CommandHost.Limits(
                        Duration.ofMillis(300), Long.MAX_VALUE, 64 * MIB, Long.MAX_VALUE, 0);
        Semaphore begun = new Semaphore(0);
        Semaphore goOn = new Semaphore(0);
        Semaphore ended = new Semaphore(0);
        body =
                command -> {
                    begun.release();
                    goOn.acquireUninterruptibly();
                    try {
                        while (true) {
                            WorkBudget.check();
                            LockSupport.parkNanos(1_000_000);
                        }
                    } finally {
                        ended.release();
                    }
                };

        // when; on a busy machine the time may be over before it begins
        do {
            assertThrows(RefusedException.class, this::run);
        } while (!begun.tryAcquire(1, TimeUnit.SECONDS));
        assertThrows(RefusedException.class, this::run);

        // then
        assertEquals(0, begun.availablePermits());
        goOn.release();
        assertTrue(ended.tryAcquire(1, TimeUnit.MINUTES));
    }

    @Test
    void shouldLeaveALoopOfLargeCommandsToProcessesOfTheirOwn() throws IOException {
        limits =
                new CommandHost.Limits(
                        Duration.ofMinutes(5), Long.MAX_VALUE, 64 * MIB, 70 * MIB, 0);
        body = command -> allocate(40);

        run();

        assertRefused("it allocates more than");
    }

    @Test
    void shouldNeitherEndNorCountTheWorkOfTheDaemonItself() throws IOException {
        node.handlers().carryOut(Request.Flush.class, request -> allocate(70));
        body =
                command -> {
                    HostedRun.current().orElseThrow().ask(new Request.Flush());
                    allocate(1);
                };

        assertEquals(0, run().exitStatus());
    }

    @Test
    void shouldFillTheAllowanceAgainUpToItsLimit() {
        long second = TimeUnit.SECONDS.toNanos(1);
        Allowance allowance = new Allowance(100, 10, 0);

        allowance.spend(120);

        assertEquals(10, allowance.available(3 * second));
        assertEquals(100, allowance.available(60 * second));
    }

    private static void allocate(int mebibytes) {
        List<byte[]> kept = new ArrayList<>();
        while (kept.size() < mebibytes) {
            WorkBudget.check();
            kept.add(new byte[1 << 20]);
        }
    }

    private void assertRefused(String reason, String... words) {
        String given = assertThrows(RefusedException.class, () -> run(words)).reason();
        assertTrue(given.contains(reason), given);
    }

    private Request.Output run(String... words) throws RefusedException {
        return host().handle(new Request.Run(List.of(words), "/root", 99, true, ""));
    }

    private CommandHost host() {
        if (host == null) {
            CommandHost.Program program =
                    (out, err, words) -> new CommandLine(new Example()).setOut(out).setErr(err);
            host = new CommandHost(program, node, limits);
        }
        return host;
    }
}
