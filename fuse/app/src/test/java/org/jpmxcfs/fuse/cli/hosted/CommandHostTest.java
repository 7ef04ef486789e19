package org.jpmxcfs.fuse.cli.hosted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.TreePath;
import org.jpmxcfs.fuse.cli.text.ErrorLines;
import org.jpmxcfs.fuse.cli.text.Pager;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.historyprocess.NodeView;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the history process runs, and its limits, with a command that does as the test says. */
class CommandHostTest {
    private final AtomicInteger catchUpCount = new AtomicInteger(); // only the first succeeds
    private final NodeView node =
            new NodeView(
                    Path.of("/mnt/pve"),
                    true,
                    new DataDirectory(Path.of("/data")),
                    () -> catchUpCount.incrementAndGet() == 1,
                    null,
                    null,
                    null,
                    new Handlers());

    private final CommandHost.Program program =
            (out, err, _) ->
                    new CommandLine(new Example())
                            .setOut(out)
                            .setErr(err)
                            .setParameterExceptionHandler(new ErrorLines())
                            .setExecutionExceptionHandler(new ErrorLines());

    private Duration timeLimit = Duration.ofMinutes(5);
    private boolean hasJournal;
    private CommandHost host;
    private Body body = _ -> {};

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
    @ValueSource(strings = {"--fix", "--help", "@file"})
    void shouldNotBeginWhatIsNoPlainReading(String word) {
        AtomicBoolean hasRun = new AtomicBoolean();
        body = _ -> hasRun.set(true);

        assertThrows(RefusedException.class, () -> run(word));
        assertFalse(hasRun.get());
    }

    @Test
    void shouldReportAWrongOption() throws IOException {
        Request.Output output = run("--wrong");

        assertEquals(
                "jpmxcfs: unknown option '--wrong'; see 'example --help'\n",
                new String(output.err(), StandardCharsets.UTF_8));
        assertEquals(2, output.exitStatus());
    }

    @ParameterizedTest
    @CsvSource({"false, jpmxcfs: no such guest", "true, <3>jpmxcfs: no such guest"})
    void shouldReportWhatTheHistoryLacks(boolean isForJournal, String line) throws IOException {
        hasJournal = isForJournal;
        failInHistory(new UserException("no such guest"));

        Request.Output output = run();

        assertEquals(line + "\n", new String(output.err(), StandardCharsets.UTF_8));
        assertEquals(1, output.exitStatus());
    }

    @Test
    void shouldRefuseAFailureBeforeTheCommandHasFoundThisNode() {
        body = _ -> TreePath.of("/hidden/by/the/sandbox");

        assertRefused("is not below a mount");
    }

    @Test
    void shouldRefuseAFailureOfTheSystem() {
        failInHistory(new UserException(new IOException("too many open files")));

        assertRefused("too many open files");
    }

    private void failInHistory(IOException failure) {
        body =
                _ -> {
                    HostedRun.current().orElseThrow().history();
                    throw failure;
                };
    }

    @Test
    void shouldReadNoArgumentsFromAFile() {
        body = Example::report;

        assertRefused("arguments in a file", "@file");
    }

    @Test
    void shouldRefuseACommandAboutAnotherNode() {
        body = Example::report;
        assertRefused("the data in /other", "--data-dir=/other");

        body = _ -> LiveMount.at(Path.of("/mnt/other"));
        assertRefused("the mount /mnt/other");
    }

    @Test
    void shouldLetAnObserverCatchUpOnceBeforeACommandReadsItsTree() throws IOException {
        run();
        assertEquals(0, catchUpCount.get());

        body =
                _ -> {
                    HostedRun.current().orElseThrow().history();
                    HostedRun.current().orElseThrow().history();
                };
        run();
        assertEquals(1, catchUpCount.get());

        assertRefused("the observer is behind");
    }

    @Test
    void shouldRefuseAClientOfAnotherBuild() {
        Request.Run request = new Request.Run(List.of(), "/", 0, false, false, "other");

        assertThrows(RefusedException.class, () -> host().handle(request));
    }

    @Test
    void shouldRefuseIfTheEnvironmentSetsTheZone() {
        assertEquals("UTC", System.getenv("TZ"));
        host = CommandHost.ofThisProcess(program, node);

        assertRefused("another time zone");
    }

    @Test
    void shouldEndACommandThatPrintsTooMuch() {
        body = _ -> Terminal.rawOutput().write(new byte[3 << 20]);

        assertRefused("prints more than");
    }

    @Test
    void shouldAnswerInTimeWhileACommandIsStuckAndRunNoOtherBesideIt() throws Exception {
        // given
        timeLimit = Duration.ofMillis(300);
        Semaphore begun = new Semaphore(0);
        Semaphore goOn = new Semaphore(0);
        Semaphore ended = new Semaphore(0);
        body =
                _ -> {
                    begun.release();
                    goOn.acquireUninterruptibly();
                    try (ProgressLine progress = ProgressLine.on(null, "working")) {
                        while (true) {
                            progress.advance(1, 2);
                            LockSupport.parkNanos(1_000_000);
                        }
                    } finally {
                        ended.release();
                    }
                };

        // when; on a busy machine the time may be over before it begins
        boolean hasBegun =
                Polling.await(
                        Duration.ofMinutes(1),
                        () -> {
                            assertThrows(RefusedException.class, this::run);
                            return begun.tryAcquire(1, TimeUnit.SECONDS);
                        });
        assertTrue(hasBegun);
        assertThrows(RefusedException.class, this::run);

        // then
        assertEquals(0, begun.availablePermits());
        goOn.release();
        assertTrue(ended.tryAcquire(1, TimeUnit.MINUTES));
    }

    private void assertRefused(String reason, String... words) {
        String given = assertThrows(RefusedException.class, () -> run(words)).reason();
        assertTrue(given.contains(reason), given);
    }

    private Request.Output run(String... words) throws RefusedException {
        return host().handle(new Request.Run(List.of(words), "/root", 99, true, hasJournal, ""));
    }

    private CommandHost host() {
        if (host == null) {
            host = new CommandHost(program, node, timeLimit, () -> true);
        }
        return host;
    }
}
