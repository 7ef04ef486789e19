package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jpmxcfs.bench.Scratch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Whether commands that the daemon runs, or begins and gives up, slow its mount down. */
@Command(
        name = "questions",
        description = "Measure a mount while a client asks for large comparisons in a loop.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run questions"})
public final class QuestionsBenchmark implements Callable<Integer> {
    private static final int FILES = 100;
    private static final int LINES = 2_400; // nearly the most that are compared one by one

    // The client has the other processor, also when it starts Java.
    private static final String LOOP =
            "while :; do \"$0\" diff \"$1/large\" --from=\"$2\"; \"$0\" diff \"$1/smaller\" --from=\"$2\"; done";

    @Mixin private BuiltProgram program;
    @Mixin private MountComparison comparison = new MountComparison(400, 400, 50);

    public static void main(String[] args) {
        System.exit(new CommandLine(new QuestionsBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try (Scratch scratch = Scratch.make("questions");
                Daemon daemon = program.start(scratch.directory(), List.of());
                Daemon floor = Daemon.floor(scratch.directory())) {
            Path point = daemon.mountPoint();
            write(point, "old");
            long between = daemon.appliedIndex();
            write(point, "new");
            measure("before", daemon, floor);
            Process loop =
                    new ProcessBuilder(
                                    "taskset",
                                    "-c",
                                    "1",
                                    "sh",
                                    "-c",
                                    LOOP,
                                    program.launcher(),
                                    point.toString(),
                                    "" + between)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            try {
                measure("asked", daemon, floor);
            } finally {
                List<ProcessHandle> commands = loop.descendants().toList();
                loop.destroyForcibly();
                commands.forEach(ProcessHandle::destroyForcibly);
            }
            measure("after", daemon, floor);
        }
        return 0;
    }

    /** Each line differs between two versions, which is the worst for a comparison. */
    private static void write(Path point, String version) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int line = 0; line < LINES; line++) {
            text.append("setting").append(line).append(": ").append(version).append('\n');
        }
        Path large = Files.createDirectories(point.resolve("large"));
        for (int file = 0; file < FILES; file++) {
            Files.writeString(large.resolve("f" + file), text);
        }
        Files.writeString(point.resolve("smaller"), text.substring(0, text.length() / 3));
    }

    private void measure(String phase, Daemon daemon, Daemon floor) throws Exception {
        Path own = Files.createDirectory(daemon.mountPoint().resolve(phase));
        Path least = Files.createDirectory(floor.mountPoint().resolve(phase));
        comparison.run("Perl", List.of(phase + "=" + own, "floor=" + least));
        comparison.table().line("peak of resident memory so far: %s MiB", daemon.peakMebibytes());
    }
}
