package org.jpmxcfs.fuse.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * One command that ran to its end.
 *
 * @param status its exit status
 * @param out what it printed
 * @param err what it printed on standard error
 */
public record CommandRun(int status, String out, String err) {
    /** Longer than anything takes on a very busy machine: only what hangs is ended by it. */
    public static final Duration LIMIT = Duration.ofMinutes(10);

    private static final Pattern PROGRESS = Pattern.compile("(?m)^waiting: .*\n");

    /** On a busy machine, a command that waits for the history says so every ten seconds. */
    public CommandRun {
        out = PROGRESS.matcher(out).replaceAll("");
        err = PROGRESS.matcher(err).replaceAll("");
    }

    /**
     * Runs a command again until the daemon that it asks answers. On a busy machine that may take
     * longer than the command waits.
     */
    public static CommandRun answered(Supplier<CommandRun> command) {
        AtomicReference<CommandRun> run = new AtomicReference<>();
        Until.holds(
                "its daemon answers",
                () -> {
                    run.set(command.get());
                    return !run.get().err.contains("its daemon does not answer");
                });
        return run.get();
    }

    /** Runs any command; it fails the test when it does not end in time. */
    public static CommandRun of(String... command) {
        return of(LIMIT, List.of(command));
    }

    /** Runs any command, for at most this long. */
    public static CommandRun of(Duration limit, List<String> command) {
        try {
            Path out = Files.createTempFile("jpmxcfs-it", ".out");
            Path err = Files.createTempFile("jpmxcfs-it", ".err");
            try {
                Process process =
                        new ProcessBuilder(command)
                                .redirectInput(Path.of("/dev/null").toFile())
                                .redirectOutput(out.toFile())
                                .redirectError(err.toFile())
                                .start();
                boolean ended = process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS);
                if (!ended) {
                    process.destroyForcibly();
                }
                assertTrue(ended, () -> command + " has not ended after " + limit);
                return new CommandRun(process.exitValue(), text(out), text(err));
            } finally {
                Files.delete(out);
                Files.delete(err);
            }
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(command + ": " + e, e);
        }
    }

    /** This run, which must have ended well. */
    public CommandRun requireSuccess() {
        assertEquals(0, status, this::toString);
        return this;
    }

    private static String text(Path file) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    }
}
