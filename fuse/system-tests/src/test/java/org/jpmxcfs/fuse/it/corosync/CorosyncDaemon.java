package org.jpmxcfs.fuse.it.corosync;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.cluster.Lan;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.util.ShellWord;

/**
 * One Corosync, on a host of the test's network. Its sockets are in the host's network and are seen
 * there alone; its PID file and its state, which have fixed paths, are in a namespace of mounts of
 * its own.
 */
public final class CorosyncDaemon implements AutoCloseable {
    private static final Path MEMORY = Path.of("/dev/shm");

    private final Lan.Host host;
    private final Path root;
    private Process process;

    /**
     * A Corosync that is not started.
     *
     * @param root where its files go, in a directory of their own
     */
    CorosyncDaemon(Lan.Host host, Path root) throws IOException {
        this.host = host;
        this.root = root.resolve("corosync");
        Files.createDirectories(this.root.resolve("run/state"));
    }

    /** The host that it runs on. */
    public Lan.Host host() {
        return host;
    }

    /** The configuration that it reads. */
    public Path config() {
        return root.resolve("corosync.conf");
    }

    /** Replaces its configuration, in one step. */
    void configure(String text) throws IOException {
        Path fresh = root.resolve("corosync.conf.fresh");
        Files.writeString(fresh, text);
        Files.move(fresh, config(), StandardCopyOption.REPLACE_EXISTING);
    }

    /** Starts it and does not wait. */
    public void start() throws IOException {
        List<String> command = new ArrayList<>(host.entering());
        command.addAll(List.of("unshare", "--mount", "--propagation", "private", "sh", "-c"));
        command.add(
                "mount --bind %s /run && exec corosync -f -c %s"
                        .formatted(ShellWord.of(root.resolve("run")), ShellWord.of(config())));
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                        .start();
    }

    /** {@code kill -9}; returns when it has ended. */
    public void kill() {
        process.destroyForcibly();
        Workplace.awaitEnd(process.toHandle());
        deleteRecorder();
    }

    /** What it was doing last: 8 MiB of memory, which only Corosync itself gives back. */
    private void deleteRecorder() {
        String files = "qb-corosync-" + process.pid() + "-*";
        try (DirectoryStream<Path> left = Files.newDirectoryStream(MEMORY, files)) {
            for (Path file : left) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops it in good order. */
    public void stop() throws InterruptedException {
        process.destroy();
        long seconds = CommandRun.LIMIT.toSeconds();
        assertTrue(process.waitFor(seconds, TimeUnit.SECONDS), "corosync does not stop");
    }

    ProcessHandle process() {
        return process.toHandle();
    }

    /** Whether it has not ended. */
    public boolean isRunning() {
        return process.isAlive();
    }

    /** Sends it a signal, by its name without SIG. */
    public void signal(String signal) {
        CommandRun.of("kill", "-" + signal, "" + process.pid()).requireSuccess();
    }

    /** The value of a key in its map; empty where it does not run or has no such key. */
    public Optional<String> value(String key) {
        List<String> command = new ArrayList<>(host.entering());
        command.addAll(List.of("corosync-cmapctl", "-g", key));
        CommandRun run = CommandRun.of(CommandRun.LIMIT, command);
        String out = run.out();
        return run.status() == 0
                ? Optional.of(out.substring(out.indexOf(" = ") + 3).strip())
                : Optional.empty();
    }

    /** How often it has read its configuration anew. */
    long reloadCount() {
        return output().lines().filter(line -> line.contains("Config reload requested")).count();
    }

    /** What it has written. */
    public String output() {
        try {
            return Files.readString(log());
        } catch (IOException e) {
            return e.toString();
        }
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }

    private Path log() {
        return root.resolve("corosync.log");
    }
}
