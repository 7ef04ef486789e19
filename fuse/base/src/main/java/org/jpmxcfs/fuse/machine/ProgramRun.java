package org.jpmxcfs.fuse.machine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The exit status of another program, and its output with standard error. */
public record ProgramRun(int status, String text) {
    // Longer than the unit lets a start take.
    private static final long SECONDS_MAX = 120;

    /** The text for an output in UTF-8; {@link #text} has a character for each byte. */
    public String utf8() {
        return new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    /** The file that a shell would run for this name. */
    public static Optional<Path> onPath(String name) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                .map(directory -> Path.of(directory).resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** Runs a program; it gets 120 s. */
    public static ProgramRun of(List<String> command) throws IOException {
        return of(command, SECONDS_MAX);
    }

    /** Fails if there is no such program, or if it does not end in time. */
    public static ProgramRun of(List<String> command, long secondsMax) throws IOException {
        return of(command, secondsMax, () -> false);
    }

    /**
     * The same, but the time begins again whenever {@code hasAdvanced}, which is polled, is true.
     */
    public static ProgramRun of(List<String> command, long secondsMax, BooleanSupplier hasAdvanced)
            throws IOException {
        return of(command, ProcessBuilder.Redirect.PIPE, secondsMax, hasAdvanced);
    }

    /** The same with a text as its standard input. */
    public static ProgramRun withInput(List<String> command, String text, long secondsMax)
            throws IOException {
        Path input = Files.createTempFile("jpmxcfs-run", ".in");
        try {
            Files.write(input, text.getBytes(StandardCharsets.UTF_8));
            return of(
                    command, ProcessBuilder.Redirect.from(input.toFile()), secondsMax, () -> false);
        } finally {
            Files.deleteIfExists(input);
        }
    }

    private static ProgramRun of(
            List<String> command,
            ProcessBuilder.Redirect input,
            long secondsMax,
            BooleanSupplier hasAdvanced)
            throws IOException {
        Path output = Files.createTempFile("jpmxcfs-run", ".out");
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectInput(input)
                            .redirectErrorStream(true)
                            .redirectOutput(output.toFile())
                            .start();
            if (!awaitEnd(process, secondsMax, hasAdvanced)) {
                process.destroyForcibly();
                throw new IOException(
                        String.join(" ", command) + ": not done after " + secondsMax + " s");
            }
            String text = Files.readString(output, StandardCharsets.ISO_8859_1).strip();
            return new ProgramRun(process.exitValue(), text);
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IOException(String.join(" ", command) + ": interrupted", stop);
        } finally {
            Files.deleteIfExists(output);
        }
    }

    private static boolean awaitEnd(Process process, long secondsMax, BooleanSupplier hasAdvanced)
            throws InterruptedException {
        long sinceNanos = System.nanoTime();
        while (!process.waitFor(1, TimeUnit.SECONDS)) {
            if (hasAdvanced.getAsBoolean()) {
                sinceNanos = System.nanoTime();
            } else if (System.nanoTime() - sinceNanos >= TimeUnit.SECONDS.toNanos(secondsMax)) {
                return false;
            }
        }
        return true;
    }
}
