package org.jpmxcfs.bench.fuzz;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.util.FileTree;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs Jazzer, which must be on the class path, on one parser after the other. */
@Command(
        name = "bench/run fuzz",
        description = "Searches for inputs that a parser handles wrongly; exit status 1 if found.")
public final class FuzzMain implements Callable<Integer> {
    private static final String ROW = "%-14s %8s %12s %11s %7s %9s%n";
    private static final int INPUT_BYTES_MAX = 16 << 10;
    private static final int FINDINGS_MAX = 20;
    private static final int HANG_SECONDS = 120;
    private static final Pattern EXECUTIONS = Pattern.compile("(?m)^#(\\d+)\\s");
    private static final Pattern EDGES = Pattern.compile(" cov: (\\d+) ");
    private static final Pattern FINDING =
            Pattern.compile("== Java Exception: |ERROR: libFuzzer: ");

    /** They look for misuse of libraries that no parser calls, and slow the start. */
    private static final String UNUSED_SANITIZERS =
            Stream.of(
                            "ClojureLangHooks",
                            "Deserialization",
                            "ExpressionLanguageInjection",
                            "FilePathTraversal",
                            "LdapInjection",
                            "NamingContextLookup",
                            "ReflectiveCall",
                            "ScriptEngineInjection",
                            "SqlInjection",
                            "UnsafeSanitizer",
                            "XPathInjection",
                            "XmlParserSsrfGuidance")
                    .map(name -> "com.code_intelligence.jazzer.sanitizers." + name)
                    .collect(Collectors.joining(":"));

    @Parameters(paramLabel = "TARGET", description = "Default: all of ${COMPLETION-CANDIDATES}.")
    private List<Parser> parsers = List.of(Parser.values());

    @Option(names = "--minutes", description = "For each target. Default: ${DEFAULT-VALUE}.")
    private double minutes = 10;

    @Option(
            names = "--directory",
            description = "For logs, findings and the inputs that the next search continues with.")
    private Path directory = Path.of("bench/target/fuzz");

    public static void main(String[] arguments) {
        CommandLine command = new CommandLine(new FuzzMain());
        System.exit(command.setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        System.out.printf(
                ROW, "target", "wall s", "processor s", "executions", "edges", "findings");
        int status = 0;
        for (Parser parser : parsers) {
            Path own = directory.resolve(parser.toString()).toAbsolutePath();
            Path scratch = Files.createTempDirectory("fuzz");
            writeSeeds(parser.newTarget(scratch).seeds(), own.resolve("corpus"));
            if (!search(parser, own, scratch)) {
                System.out.println("  failed; see " + own.resolve("log"));
                status = 1;
            }
            FileTree.delete(scratch);
        }
        return status;
    }

    private static void writeSeeds(List<byte[]> seeds, Path corpus) throws IOException {
        Files.createDirectories(corpus);
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(corpus.resolve("seed-" + i), seeds.get(i));
        }
    }

    /** Prints the row of a parser, and returns whether Jazzer ended well and found nothing. */
    private boolean search(Parser parser, Path own, Path scratch)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        Process jazzer =
                new ProcessBuilder(command(parser, scratch))
                        .directory(own.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(own.resolve("log").toFile())
                        .start();
        Duration used = Duration.ZERO;
        while (!jazzer.waitFor(1, TimeUnit.SECONDS)) {
            used = jazzer.info().totalCpuDuration().orElse(used);
        }
        String log = Files.readString(own.resolve("log"), StandardCharsets.ISO_8859_1);
        long findings = FINDING.matcher(log).results().count();
        System.out.printf(
                ROW,
                parser,
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos),
                used.toSeconds(),
                last(EXECUTIONS, log),
                last(EDGES, log),
                findings);
        return jazzer.exitValue() == 0 && findings == 0;
    }

    private List<String> command(Parser parser, Path scratch) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        Stream.of(
                        "-ea",
                        "-Xmx512m",
                        "-XX:+UseSerialGC",
                        "-XX:-OmitStackTraceInFastThrow",
                        "-Djdk.net.hosts.file=/dev/null", // no input is looked up as a name
                        "-cp",
                        System.getProperty("java.class.path"),
                        "com.code_intelligence.jazzer.Jazzer",
                        "--target_class=" + JazzerEntry.class.getName(),
                        "--target_args=" + parser.name() + " " + scratch,
                        "--instrumentation_includes=org.jpmxcfs.**",
                        "--custom_hook_includes=org.jpmxcfs.**",
                        "--disabled_hooks=" + UNUSED_SANITIZERS,
                        "--keep_going=" + FINDINGS_MAX,
                        "-max_total_time=" + Math.max(1, Math.round(minutes * 60)),
                        "-max_len=" + INPUT_BYTES_MAX,
                        "-timeout=" + HANG_SECONDS,
                        "corpus")
                .forEach(command::add);
        return command;
    }

    private static String last(Pattern figure, String log) {
        return figure.matcher(log).results().map(hit -> hit.group(1)).reduce("0", (_, b) -> b);
    }
}
