package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.bench.Table;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures mounts in turns by the program {@code mountbench}, on the processor of the daemons. */
final class MountComparison {
    @Option(names = "--rounds", description = "Turns of each (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(names = "--warm-up", description = "Turns before these (default: ${DEFAULT-VALUE}).")
    private int warmUp;

    @Option(names = "--count", description = "Operations in a turn (default: ${DEFAULT-VALUE}).")
    private int count;

    @Mixin private Table table;

    MountComparison(int rounds, int warmUp, int count) {
        this.rounds = rounds;
        this.warmUp = warmUp;
        this.count = count;
    }

    Table table() {
        return table;
    }

    /**
     * Prints a row for each operation with {@code word} in its name.
     *
     * @param mounts each as {@code NAME=DIR}
     */
    void run(String word, List<String> mounts) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("taskset", "-c", "0", "bench/target/mountbench"));
        command.addAll(List.of("-t" + rounds, "-w" + warmUp, "-n" + count, word));
        command.addAll(mounts);
        Process process =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        process.inputReader().lines().forEach(row -> table.line("%s", row));
        if (process.waitFor() != 0) {
            throw new IOException("mountbench ended with " + process.exitValue());
        }
    }
}
