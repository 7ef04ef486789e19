package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jpmxcfs.bench.CostGrowth;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Measures a mount with a growing number of guests. It can be a mount of its own or an existing
 * one, such as one of pmxcfs.
 */
@Command(
        name = "scale",
        description = "Measure a mount with more and more guests in it.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  bench/run scale 1000 10000",
            "  bench/run scale --mount=/etc/pve --process=$(pidof pmxcfs) 100 1000"
        })
public final class ScaleBenchmark implements Callable<Integer> {
    private static final int FIRST_GUEST = 100_000;
    private static final int WARM_UP = 20;
    private static final int ROUNDS = 101;
    private static final int ATTEMPTS = 5;
    private static final double QUICKEST = 0.1; // not disturbed by other programs
    private static final String GUESTS = "nodes/bench/qemu-server";

    /** About the size of a small guest's configuration. */
    private static final String CONFIG = "name: a-guest\n".repeat(36);

    @Parameters(
            paramLabel = "GUESTS",
            arity = "0..*",
            description = "How many guests there are to be, ascending (default: 1000 10000).")
    private List<Integer> counts = List.of(1_000, 10_000);

    @Option(
            names = "--mount",
            description = "An existing mount; its guests with ids from 100000 on are replaced.")
    private Path mounted;

    @Option(names = "--process", description = "Its daemon's process id, to show its memory.")
    private Optional<Long> process = Optional.empty();

    @Mixin private CostGrowth growth;
    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    private interface Operation {
        void run() throws IOException;
    }

    public static void main(String[] args) {
        System.exit(new CommandLine(new ScaleBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        table.line(
                "%8s %12s %12s %14s %14s %12s %12s %12s",
                "guests",
                "overwrite us",
                "absent us",
                "vmlist same us",
                "vmlist next us",
                "readdir us",
                "resident MiB",
                "history MiB");
        if (mounted != null) {
            return measure(mounted, process) ? 0 : 1;
        }
        try (Scratch scratch = Scratch.make("scale");
                Daemon daemon = program.start(scratch.directory(), List.of())) {
            return measure(daemon.mountPoint(), Optional.of(daemon.process().pid())) ? 0 : 1;
        }
    }

    /** Returns whether all costs that must not grow stay the same. */
    private boolean measure(Path mount, Optional<Long> daemon) throws IOException {
        Path guests = mount.resolve(GUESTS);
        Files.createDirectories(guests);
        int made = 0;
        for (int count : counts) {
            made = resize(guests, made, count);
            double[] medians = micros(mount, guests, count, 0.5);
            table.line(
                    "%8d %12.0f %12.0f %14.0f %14.0f %12.0f %12s %12s",
                    count,
                    medians[0],
                    medians[1],
                    medians[3],
                    medians[4],
                    medians[5],
                    daemon.isEmpty() ? "-" : ProcessUsage.residentMebibytes(daemon.get()),
                    daemon.isEmpty()
                            ? "-"
                            : ProcessUsage.residentMebibytesOfChildren(daemon.get()));
        }
        boolean isFlat = !growth.isLimited();
        for (int i = 0; i < ATTEMPTS && !isFlat; i++) { // other programs may disturb one
            isFlat = isFlat(mount, guests);
        }
        resize(guests, made, 0);
        return isFlat;
    }

    private static int resize(Path guests, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            write(guest(guests, i), i);
        }
        for (int i = to; i < from; i++) {
            Files.delete(guest(guests, i));
        }
        return to;
    }

    /** Measures many guests and few again, shortly after each other. */
    private boolean isFlat(Path mount, Path guests) throws IOException {
        int few = counts.get(0);
        int many = counts.get(counts.size() - 1);
        double[] ofMany = micros(mount, guests, many, QUICKEST);
        resize(guests, many, few);
        double[] ofFew = micros(mount, guests, few, QUICKEST);
        resize(guests, few, many);
        return growth.isWithin("overwrite of a guest, us", ofFew[0], ofMany[0])
                & growth.isWithin("look for an absent name, us", ofFew[1], ofMany[1])
                & growth.isWithin(".version after a change, us", ofFew[2], ofMany[2]);
    }

    /** The times of all operations; those of the first three do not depend on the guests. */
    private static double[] micros(Path mount, Path guests, int count, double quantile)
            throws IOException {
        int[] turn = {0};
        Operation nothing = () -> {};
        Operation overwrite = () -> write(guest(guests, turn[0]++ * 37 % count), turn[0]);
        Operation vmlist = () -> Files.readAllBytes(mount.resolve(".vmlist"));
        return new double[] {
            micros(quantile, nothing, overwrite),
            micros(
                    quantile,
                    nothing,
                    () -> Files.exists(guests.resolve("absent" + System.nanoTime()))),
            micros(quantile, overwrite, () -> Files.readAllBytes(mount.resolve(".version"))),
            micros(quantile, nothing, vmlist),
            micros(quantile, overwrite, vmlist),
            micros(quantile, nothing, () -> list(guests))
        };
    }

    private static double micros(double quantile, Operation before, Operation operation)
            throws IOException {
        double[] micros = new double[ROUNDS];
        for (int i = -WARM_UP; i < ROUNDS; i++) {
            before.run();
            long start = System.nanoTime();
            operation.run();
            if (i >= 0) {
                micros[i] = (System.nanoTime() - start) / 1e3;
            }
        }
        Arrays.sort(micros);
        return micros[(int) (ROUNDS * quantile)];
    }

    private static Path guest(Path guests, int number) {
        return guests.resolve(FIRST_GUEST + number + ".conf");
    }

    private static void write(Path guest, int number) throws IOException {
        String text = "cores: " + number % 8 + "\n" + CONFIG;
        Files.write(guest, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static void list(Path directory) throws IOException {
        try (Stream<Path> names = Files.list(directory)) {
            if (names.count() == 0) {
                throw new IOException(directory + " is empty");
            }
        }
    }
}
