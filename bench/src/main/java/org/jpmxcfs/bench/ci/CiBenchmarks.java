package org.jpmxcfs.bench.ci;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.jmh.CostProfiler;
import org.jpmxcfs.bench.mount.FollowerComparison;
import org.jpmxcfs.bench.mount.PacedCalls.Call;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures each {@link Stage}, writes the results to files, and fails if a budget is exceeded. */
@Command(
        name = "ci",
        description = {
            "Measure the write path with JMH, and write the results to target/benchmarks/.",
            "The exit status is 1 if an operation costs more than bench/budgets.properties"
                    + " allows, and 2 if the measurement fails. Times are only reported."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run ci --against=main"})
public final class CiBenchmarks implements Callable<Integer> {
    private static final Path BUDGETS = Path.of("bench/budgets.properties");
    private static final Path RESULTS = Path.of("target/benchmarks");

    @Option(
            names = "--against",
            paramLabel = "REVISION",
            description =
                    "Also build this git revision, run both in turns, and compare the times; as root also those of paced calls on a Raft follower.")
    private Optional<String> revision = Optional.empty();

    @Option(
            names = "--rounds",
            paramLabel = "COUNT",
            description = "JVMs for each stage and build; errors need three (default: 3).")
    private int roundCount = 3;

    public static void main(String[] args) {
        System.exit(new CommandLine(new CiBenchmarks()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Scratch scratch = Scratch.make("ci")) {
            if (roundCount < 1) {
                throw new UserException("--rounds must be at least 1");
            }
            Summary summary = measure(new Budgets(BUDGETS), scratch.directory());
            Files.writeString(RESULTS.resolve("summary.md"), summary.markdown());
            System.out.write(summary.markdown().getBytes(StandardCharsets.UTF_8));
            System.out.flush();
            return summary.budgets().violations(summary.measured()).isEmpty() ? 0 : 1;
        } catch (UserException e) {
            System.err.println("bench/run ci: " + e.getMessage());
            return 2;
        }
    }

    private Summary measure(Budgets budgets, Path scratch)
            throws IOException, InterruptedException {
        FileTree.delete(RESULTS); // results of an earlier run must not pass for those of this one
        Path log = Files.createDirectories(RESULTS).resolve("output.log");
        BuiltCheckout own = new BuiltCheckout(Path.of(""), scratch, log);
        Optional<BuiltCheckout> other = Optional.empty();
        if (revision.isPresent()) {
            System.err.println("building " + revision.get());
            other = Optional.of(BuiltCheckout.ofRevision(revision.get(), scratch, log));
        }
        for (int round = 1; round <= roundCount; round++) {
            for (Stage stage : Stage.values()) {
                System.err.printf("round %d of %d: %s%n", round, roundCount, stage.key());
                measureRound(stage, own, other.filter(build -> build.has(stage)), round % 2 == 0);
            }
        }
        own.measured().write(RESULTS.resolve("jmh.json"));
        if (other.isEmpty()) {
            return new Summary(own.measured(), budgets, Optional.empty());
        }
        Measurements before = other.get().measured();
        before.write(RESULTS.resolve("jmh-against.json"));
        List<PairedTimes> calls = canMount() ? measureFollowers(own, other.get()) : List.of();
        Summary.Baseline baseline = new Summary.Baseline(revision.orElseThrow(), before, calls);
        return new Summary(own.measured(), budgets, Optional.of(baseline));
    }

    private static boolean canMount() {
        return System.getProperty("user.name").equals("root")
                && Files.isWritable(Path.of("/dev/fuse"));
    }

    /** JMH's hot loops do not show what a call costs when the processor's caches are cold. */
    private List<PairedTimes> measureFollowers(BuiltCheckout own, BuiltCheckout other)
            throws IOException, InterruptedException {
        List<Path> apps = List.of(own.app(), other.app());
        List<List<Map<Call, Double>>> rounds = new ArrayList<>();
        for (int round = 1; round <= roundCount; round++) {
            System.err.printf("round %d of %d: calls on a follower%n", round, roundCount);
            rounds.add(FollowerComparison.round(apps));
        }
        return Stream.of(Call.SAVE, Call.LOCK)
                .map(call ->
                        new PairedTimes(
                                call.name().toLowerCase(Locale.ROOT) + " on a follower",
                                rounds.stream().map(round -> round.get(0).get(call)).toList(),
                                rounds.stream().map(round -> round.get(1).get(call)).toList()))
                .toList();
    }

    /** The builds alternate in going first, since the later run of two tends to be slower. */
    private static void measureRound(
            Stage stage, BuiltCheckout own, Optional<BuiltCheckout> other, boolean isOtherFirst)
            throws IOException, InterruptedException {
        if (other.isPresent() && isOtherFirst) {
            other.get().measure(stage);
        }
        own.measure(stage, "-prof", CostProfiler.class.getName());
        if (other.isPresent() && !isOtherFirst) {
            other.get().measure(stage);
        }
    }
}
