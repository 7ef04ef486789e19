package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.Prerequisites;
import org.jpmxcfs.log.util.BackgroundSync;
import org.jpmxcfs.transport.FreePort;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A daemon has stopped each {@link BackgroundSync} before it hands its mount over. The test holds
 * it between these two steps, where it asks systemd about the guard.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RestartSyncsIT {
    private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

    /**
     * The threads that may still run then. Add a new one only if it never syncs by itself;
     * otherwise let its owner implement {@link BackgroundSync}.
     */
    private static final Pattern REMAINING_THREADS =
            Pattern.compile(
                    String.join(
                            "|",
                            "main|stop|restart-timeout|heap|memory|node-address|control|link", // write no file
                            "fuse.*|cluster(-relief)?", // serve requests
                            "request-users|trial|checksum|cluster-id", // only submit changes, as
                            // clients do
                            "data-directory|switchover")); // sync only for deleted files, and in a

    // switch of the engine

    private Daemon daemon;

    @BeforeEach
    void requireTracing() {
        Prerequisites.requireSysAdmin();
        Prerequisites.requireProgram("strace", "strace");
    }

    @AfterEach
    void clear() throws IOException {
        if (daemon != null) {
            daemon.close();
        }
    }

    @Test
    void shouldBeginNoSyncOnASingleNode() throws Exception {
        daemon = Daemon.of(RestartSyncsIT.class);

        assertEquals(List.of(), syncsOfRestart());
    }

    @Test
    @LongTest(Subject.SERVICE)
    void shouldBeginNoSyncOnARaftMember() throws Exception {
        daemon = Daemon.member(Workplace.fresh(getClass()).resolve("node1"), List.of(), "node1");
        daemon.runOnData(
                        "cluster",
                        "create",
                        "home",
                        "--node=node1",
                        "--address=127.0.0.1",
                        "--port=" + FreePort.next())
                .requireSuccess();

        assertEquals(List.of(), syncsOfRestart());
    }

    /** The syncs from the hold to the end of the process, as strace(1) prints them. */
    private List<String> syncsOfRestart() throws Exception {
        Path job = daemon.beside("restart-job");
        Path trace = daemon.beside("trace");
        daemon.setEnvironment("RESTART_JOB_FILE", job.toString());
        daemon.asService().startInForeground();
        ProcessHandle process = daemon.process();
        Files.writeString(daemon.mount("before"), "content");
        daemon.runOnData("db", "backup", daemon.beside("copy.db").toString()).requireSuccess();
        daemon.deleteData("config.db"); // nothing is left to flush, so only the stop notices this
        CommandRun.of("mkfifo", job.toString()).requireSuccess();

        process.destroy();
        Process strace;
        OutputStream hold = Files.newOutputStream(job); // returns when systemctl reads it
        try (hold) {
            strace = traceSyncs(process, trace);
            Files.writeString(daemon.mount("during"), "work for journal, database and audit");
            // This also finds a thread whose work is not due now.
            assertEquals(List.of(), unexpectedThreads(process), "see REMAINING_THREADS");
        }
        strace.waitFor();

        assertTrue(Files.exists(daemon.beside("run/jpmxcfs/mount")), daemon::foregroundErr);
        String inMemory = daemon.beside("run/jpmxcfs").toString(); // /run is a tmpfs on a node
        return Files.readAllLines(trace).stream()
                .filter(line -> line.contains("sync(") && !line.contains("MS_ASYNC"))
                .filter(line -> !line.contains(inMemory))
                .toList();
    }

    private static Process traceSyncs(ProcessHandle process, Path output) throws IOException {
        Path messages = output.resolveSibling("strace.err");
        Process strace =
                new ProcessBuilder(
                                "strace",
                                "--follow-forks",
                                "--decode-fds=path",
                                "--decode-pids=comm",
                                "--trace=fsync,fdatasync,msync",
                                "--output=" + output,
                                "--attach=" + process.pid())
                        .redirectError(messages.toFile())
                        .start();
        Until.holds("strace has attached", () -> Files.readString(messages).contains(" attached"));
        return strace;
    }

    /** The other threads of this program. Those of pools run its code only by chance. */
    private static List<String> unexpectedThreads(ProcessHandle process) {
        CommandRun dump =
                CommandRun.of(JCMD.toString(), Long.toString(process.pid()), "Thread.print");
        dump.requireSuccess();
        List<String> ours =
                Stream.of(dump.out().split("\n\n"))
                        .filter(thread ->
                                thread.startsWith("\"") && thread.contains("at org.jpmxcfs."))
                        .filter(thread ->
                                !thread.contains("EventExecutor")
                                        && !thread.contains("PoolExecutor"))
                        .map(thread -> thread.substring(1, thread.indexOf('"', 1)))
                        .toList();
        assertTrue(ours.contains("stop"), dump::out);
        return ours.stream().filter(name -> !REMAINING_THREADS.matcher(name).matches()).toList();
    }
}
