package org.jpmxcfs.bench.ci;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jpmxcfs.log.util.UserException;

/** A compiled checkout. It runs programs in JVMs with the options of this one. */
public final class BuiltCheckout {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private final Path directory;
    private final Path scratch;
    private final Path log;
    private final Measurements measured = new Measurements();

    /** The output of all programs is appended to {@code log}. */
    public BuiltCheckout(Path directory, Path scratch, Path log) {
        this.directory = directory;
        this.scratch = scratch;
        this.log = log;
    }

    /** Builds a revision of the repository in the working directory, below {@code scratch}. */
    static BuiltCheckout ofRevision(String revision, Path scratch, Path log)
            throws IOException, InterruptedException {
        return build(revision, scratch, log, "-DskipTests", "-Dspotless.check.skip", "package");
    }

    /** As {@link #ofRevision}, but compiles only {@code log} and {@code materializer}. */
    public static BuiltCheckout librariesOf(String revision, Path scratch, Path log)
            throws IOException, InterruptedException {
        return build(
                revision, scratch, log, "-Dapplication", "-pl", "materializer", "-am", "compile");
    }

    private static BuiltCheckout build(
            String revision, Path scratch, Path log, String... mavenArguments)
            throws IOException, InterruptedException {
        Path directory = Files.createDirectory(scratch.resolve("revision"));
        String archive = scratch.resolve("revision.tar").toString();
        BuiltCheckout checkout = new BuiltCheckout(directory, scratch, log);
        checkout.run(
                "git cannot read the revision '%s'".formatted(revision),
                List.of("git", "archive", "--output=" + archive, "--end-of-options", revision));
        checkout.run(
                "the revision cannot be unpacked",
                List.of("tar", "-xf", archive, "-C", directory.toString()));
        List<String> maven =
                new ArrayList<>(
                        List.of("mvn", "-q", "-B", "--file=" + directory.resolve("pom.xml")));
        maven.addAll(List.of(mavenArguments));
        checkout.run("the build of '%s' failed".formatted(revision), maven);
        return checkout;
    }

    Measurements measured() {
        return measured;
    }

    /** The directory of the built program, with its launcher. */
    Path app() throws IOException {
        Path app = directory.resolve("fuse/target/jpmxcfs").toAbsolutePath();
        Path bin = Files.createDirectories(app.resolve("bin"));
        try (DirectoryStream<Path> scripts =
                Files.newDirectoryStream(directory.resolve("fuse/bin"), "jpmxcfs*")) {
            for (Path script : scripts) {
                Files.copy(
                        script,
                        bin.resolve(script.getFileName()),
                        StandardCopyOption.REPLACE_EXISTING,
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return app;
    }

    /** An older revision may lack the benchmark of a stage. */
    boolean has(Stage stage) {
        String type = stage.benchmark().substring(0, stage.benchmark().lastIndexOf('.'));
        return Files.exists(classes().resolve(type.replace('.', '/') + ".class"));
    }

    private Path classes() {
        return directory.resolve("bench/target/classes");
    }

    /** Runs one round of a stage, with further options of JMH, and keeps its result. */
    void measure(Stage stage, String... options) throws IOException, InterruptedException {
        Path result = scratch.resolve("round.json");
        List<String> command = java();
        // With escape analysis, allocation would depend on how far the compiler has come.
        command.add("-XX:-DoEscapeAnalysis");
        command.addAll(List.of("-cp", classes() + ":" + directory.resolve("bench/target/lib/*")));
        command.addAll(List.of("org.openjdk.jmh.Main", Pattern.quote(stage.benchmark()) + "$"));
        command.addAll(List.of("-f", "1", "-foe", "true", "-tu", "us"));
        command.addAll(List.of("-rf", "json", "-rff", result.toString()));
        command.addAll(stage.jmhOptions());
        command.addAll(List.of(options));
        run("the benchmark '%s' failed".formatted(stage.key()), command);
        measured.read(result);
        Files.delete(result);
    }

    /** Runs a main class with this checkout's {@code log} and {@code materializer}. */
    public void runWithLibraries(List<Path> otherClasses, List<String> classAndArguments)
            throws IOException, InterruptedException {
        StringJoiner classPath = new StringJoiner(":");
        for (String module : List.of("log", "materializer")) {
            classPath.add(directory.resolve(module + "/target/classes").toString());
        }
        otherClasses.forEach(place -> classPath.add(place.toString()));
        List<String> command = java();
        command.addAll(List.of("-cp", classPath.toString()));
        command.addAll(classAndArguments);
        run(classAndArguments.getFirst() + " failed", command);
    }

    private static List<String> java() {
        List<String> command = new ArrayList<>(List.of(JAVA));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        return command;
    }

    private void run(String failure, List<String> command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
        if (process.waitFor() != 0) {
            throw new UserException("%s; the reason is at the end of %s".formatted(failure, log));
        }
    }
}
