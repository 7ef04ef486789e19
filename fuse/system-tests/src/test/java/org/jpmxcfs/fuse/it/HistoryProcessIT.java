package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nothing that the history process suffers reaches the mount, and it ends with its daemon. */
class HistoryProcessIT {
    private static final int SAVES_OF_A_GUEST = 5;
    private static final long SAVE_EVERY_NANOS = 20_000_000;

    /** Java 25 would not start, because the objects of its ahead-of-time cache do not fit. */
    private static final String TINY_HEAP =
            "-Xms2m -Xmx3m -XX:MaxNewSize=1m -XX:+IgnoreUnrecognizedVMOptions -XX:AOTMode=off";

    private enum Fault {
        KILL,
        FREEZE,
        NO_HEAP,
        NO_DESCRIPTORS
    }

    private final AtomicInteger saves = new AtomicInteger();
    private volatile boolean isWriting = true;

    @AutoClose private Daemon daemon;
    private Path javaOptions; // of the next history process
    private FutureTask<Void> client;

    @BeforeEach
    void start(@TempDir Path withoutBlanks) throws IOException {
        daemon = Daemon.of(HistoryProcessIT.class);
        javaOptions = Files.writeString(withoutBlanks.resolve("java-options"), "");
        daemon.setEnvironment("JPMXCFS_HISTORY_JAVA_OPTS", "@" + javaOptions);
        daemon.startHistoryUnasked();
        daemon.startInForeground();
        Files.createDirectories(daemon.mount("nodes/node1/qemu-server"));
    }

    @Test
    void shouldStartForAChangeAlthoughNobodyAsks() throws IOException {
        Files.writeString(daemon.mount("qemu-server/100.conf"), "name: web\n");

        Path view = new DataDirectory(daemon.data()).view();
        Until.holds("the view of the history", () -> Files.exists(view));
    }

    @Test
    void shouldServeEachCallAndLoseNoHistoryWhateverTheHistoryProcessSuffers() throws Exception {
        // given
        Random random = TestSeed.random();
        List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
        Collections.shuffle(faults, random);
        client = new FutureTask<>(this::write, null);
        DaemonThreads.create("client", client).start();
        awaitSaves(1);

        // when
        for (Fault fault : faults) {
            ProcessHandle history = daemon.historyProcess();
            Process reader = daemon.startOnData(daemon.beside("reader.out"), "history", "100");
            awaitSaves(random.nextInt(50)); // so the fault may hit an update of the view
            inflict(fault, history);
            assertEquals(0, reader.waitFor(), Files.readString(daemon.beside("reader.out")));
        }
        isWriting = false;
        client.get();
        daemon.historyProcess();
        List<String> disturbed = history();

        // then
        daemon.umount();
        DerivedDatabase.delete(new DataDirectory(daemon.data()).view());
        assertEquals(history(), disturbed);
        assertTrue(disturbed.get(0).contains("vm " + guestOf(saves.get())), disturbed::toString);
    }

    private void inflict(Fault fault, ProcessHandle history) throws IOException {
        switch (fault) {
            case KILL -> history.destroyForcibly();
            case FREEZE -> {
                signal("STOP", history);
                awaitSaves(100);
                assertTrue(history.isAlive(), "the calls have waited until it was killed");
                signal("CONT", history);
                return;
            }
            case NO_HEAP -> {
                Files.writeString(javaOptions, TINY_HEAP);
                history.destroyForcibly();
                Until.holds("a full heap", () -> trouble().contains("has run out of memory"));
                Files.writeString(javaOptions, "");
            }
            case NO_DESCRIPTORS -> {
                CommandRun.of("prlimit", "--nofile=4", "--pid=" + history.pid()).requireSuccess();
                daemon.runOnData("history", "100").requireSuccess();
                history.destroyForcibly();
            }
        }
        Workplace.awaitEnd(history);
        awaitSaves(10);
    }

    /** Saves guests as Proxmox does, and reads the files that tell of the history process. */
    private void write() {
        try {
            while (isWriting) {
                int number = saves.get() + 1;
                Path file = daemon.mount("qemu-server/%d.conf".formatted(guestOf(number)));
                Path unfinished = Path.of(file + ".tmp." + number);
                Files.writeString(unfinished, "memory: %d\n".formatted(number));
                Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
                assertTrue(daemon.status().quorate());
                assertTrue(Files.readString(daemon.mount(MountPoints.CHECK_FILE)).startsWith("{"));
                saves.set(number);
                LockSupport.parkNanos(SAVE_EVERY_NANOS);
            }
        } catch (IOException e) {
            throw new AssertionError("a call on the mount has failed", e);
        }
    }

    private static int guestOf(int save) {
        return 100 + save / SAVES_OF_A_GUEST;
    }

    private void awaitSaves(int count) {
        int wanted = saves.get() + count;
        Until.holds(
                "further saves",
                () -> {
                    if (client.isDone()) {
                        client.get();
                    }
                    return saves.get() >= wanted;
                });
    }

    private List<String> history() {
        return Stream.of(
                        daemon.runOnData("history", "--all", "-n", "1000000"),
                        daemon.runOnData("blame", "100"))
                .map(run -> run.requireSuccess().out())
                .toList();
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldAnswerHealthAndCommandsWhileItIsFrozenAndEndItWithTheDaemon() throws IOException {
        ProcessHandle history = daemon.historyProcess();
        signal("STOP", history);
        Files.writeString(daemon.mount("qemu-server/100.conf"), "name: web\n");

        CommandRun health = daemon.run("health", daemon.mount().toString());
        CommandRun changes = daemon.runOnData("history");
        daemon.kill();

        assertEquals(1, health.status(), health::toString);
        assertTrue(health.out().contains("history process has not answered"), health::toString);
        assertTrue(changes.out().contains("web"), changes::toString);
        Workplace.awaitEnd(history);
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldRunHealthWithoutItAndSayThatTheLastCheckIsOutdated() throws IOException {
        Until.holds("a check", () -> !healthWithoutJava().out().contains("not checked"));
        Files.writeString(javaOptions, "-XX:+NoSuchOption");
        daemon.historyProcess().destroyForcibly();
        Until.holds("its failure", () -> !trouble().isEmpty());

        Files.writeString(daemon.mount("nodes/node1/lrm_status"), "{}");
        CommandRun beside = healthWithoutJava();
        Files.writeString(daemon.mount("qemu-server/100.conf"), "name: web\n");
        CommandRun after = healthWithoutJava();

        assertEquals(1, beside.status(), beside::toString);
        assertFalse(beside.out().contains("not checked"), beside::toString);
        assertTrue(after.out().contains("the newest changes are not checked"), after::toString);
    }

    /** A daemon on a busy machine may run out of time, and leave it to Java. */
    private CommandRun healthWithoutJava() {
        List<String> command =
                List.of(
                        "env",
                        "-u",
                        "TZ",
                        "JPMXCFS_JAVA_OPTS=-XX:+NoSuchOption",
                        Daemon.launcher().toString(),
                        "health",
                        daemon.mount().toString());
        return Polling.until(
                CommandRun.LIMIT,
                () -> CommandRun.of(CommandRun.LIMIT, command),
                run -> !run.err().contains("NoSuchOption"));
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldGiveWayToTheDaemonAndHoldNothingOfIt() throws Exception {
        ProcessHandle history = daemon.historyProcess();
        Path proc = Path.of("/proc/" + history.pid());
        String open = CommandRun.of("ls", "-l", proc + "/fd", proc + "/cwd").out();

        assertEquals("jpmxcfs-history\n", Files.readString(proc.resolve("comm")));
        assertEquals("1000\n", Files.readString(proc.resolve("oom_score_adj")));
        assertTrue(niceness(history) > niceness(daemon.process()));
        assertTrue(open.contains("pipe:"), open);
        for (String held : List.of("/dev/fuse", ".lockfile", "config.db", daemon.mount() + "")) {
            assertFalse(open.contains(held), open);
        }

        assertEquals(0, daemon.terminate());
        assertFalse(history.isAlive());
        assertFalse(daemon.foregroundErr().contains("history process"), daemon.foregroundErr());
    }

    private String trouble() throws IOException {
        return daemon.status().historyProcess().trouble();
    }

    private static int niceness(ProcessHandle process) {
        return Integer.parseInt(CommandRun.of("ps", "-o", "ni=", "" + process.pid()).out().strip());
    }

    private static void signal(String name, ProcessHandle process) {
        CommandRun.of("kill", "-" + name, Long.toString(process.pid())).requireSuccess();
    }
}
