package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.bench.ha.HaRecording;
import org.jpmxcfs.fuse.machine.ProgramRun;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.log.util.Polling;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures what an observer costs beside pmxcfs, while only Proxmox's HA is at work. */
@Command(
        name = "observer",
        description = {
            "Measure memory and processor time of an observer with all its processes, and of"
                    + " pmxcfs, whose program JPMXCFS_PEER names.",
            "The load is the recording of HA on three idle nodes with 30 guests."
        },
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "Examples:",
            "  bench/run observer --tab=fuse/src/proxmox-ui --health=600",
            "  bench/run observer -- --web"
        })
public final class ObserverBenchmark implements Callable<Integer> {
    private static final Duration START_WITHIN = Duration.ofMinutes(2);
    private static final long COMMAND_SECONDS_MAX = 60;
    private static final String INSTALL_TAB =
            """
            set -e
            mkdir "$1/share" "$1/share-work"
            mount -t overlay none \\
                -o lowerdir=/usr/share,upperdir="$1/share",workdir="$1/share-work" /usr/share
            mkdir -p /usr/share/perl5 /usr/share/jpmxcfs-proxmox-ui
            cp -r "$2/perl/." /usr/share/perl5
            cp "$2/watch.pl" /usr/share/jpmxcfs-proxmox-ui
            """;

    @Option(names = "--settle", description = "Seconds that do not count (default: 600).")
    private int settleSeconds = 600;

    @Option(names = "--sample", description = "Seconds that count after them (default: 600).")
    private int sampleSeconds = 600;

    @Option(
            names = "--health",
            description = "Run 'health' each time after so many seconds (default: never).")
    private int healthSeconds;

    @Option(
            names = "--tab",
            description =
                    "Install the History tab from these sources. Perl must find Proxmox's modules.")
    private Path tab;

    @Parameters(paramLabel = "OPTION", description = "Further options of 'jpmxcfs observe'.")
    private List<String> options = List.of();

    @Mixin private BuiltProgram program;
    @Mixin private Table table;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new ObserverBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (!Peer.isNamed()) {
            System.err.println("an observer needs pmxcfs: name its program in JPMXCFS_PEER");
            return CommandLine.ExitCode.USAGE;
        }
        try (Scratch scratch = Scratch.make("observer");
                Peer peer = Peer.startIfNamed(scratch.directory())) {
            Path place = scratch.directory();
            HaRecording.REST.setUp(_ -> peer.mountPoint());
            run(peer, "ip", "link", "set", "lo", "up");
            if (tab != null) {
                String sources = tab.toAbsolutePath().toString();
                run(peer, "sh", "-c", INSTALL_TAB, "tab", place.toString(), sources);
            }
            Process observer = startObserver(peer, place);
            try {
                measure(peer, observer);
                table.line("%s", health(peer).strip());
            } finally {
                observer.destroyForcibly().onExit().join();
            }
        }
        return 0;
    }

    private Process startObserver(Peer peer, Path place) throws IOException {
        Path log = place.resolve("observer.log");
        List<String> command = new ArrayList<>(peer.entering());
        command.addAll(List.of(program.launcher(), "observe"));
        command.add("--data-dir=" + place.resolve("observed"));
        command.addAll(options);
        Process observer =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Polling.await(START_WITHIN, () -> isObserving(log) || !observer.isAlive());
        if (!isObserving(log)) {
            observer.destroyForcibly();
            throw new IOException("the observer has not started:\n" + Files.readString(log));
        }
        return observer;
    }

    private static boolean isObserving(Path log) throws IOException {
        return Files.readString(log).contains("observing /etc/pve");
    }

    private void measure(Peer peer, Process observer) throws Exception {
        Duration whole = Duration.ofSeconds(settleSeconds + sampleSeconds);
        FutureTask<Integer> load =
                new FutureTask<>(() -> HaRecording.REST.replay(_ -> peer.mountPoint(), whole));
        DaemonThreads.create("replay", load).start();
        monitor(peer, observer, 0, settleSeconds);

        Duration ownBefore = ownTime(observer);
        Duration peerBefore = ProcessUsage.time(peer.process());
        LongSummaryStatistics memory = monitor(peer, observer, settleSeconds, sampleSeconds);
        Duration own = ownTime(observer).minus(ownBefore);
        Duration ofPeer = ProcessUsage.time(peer.process()).minus(peerBefore);
        load.get();

        table.line("%-10s %10s %10s %10s", "", "ms/s", "mean MiB", "most MiB");
        print("observer", own, memory);
        memory = new LongSummaryStatistics();
        memory.accept(ProcessUsage.residentMebibytes(peer.process().pid()));
        print("pmxcfs", ofPeer, memory);
    }

    /** Runs {@code health} when it is due, and returns the observer's memory in each second. */
    private LongSummaryStatistics monitor(Peer peer, Process observer, int first, int count)
            throws IOException, InterruptedException {
        LongSummaryStatistics memory = new LongSummaryStatistics();
        long startNanos = System.nanoTime();
        for (int i = 0; i < count; i++) {
            if (healthSeconds > 0 && (first + i) % healthSeconds == 0) {
                health(peer);
            }
            memory.accept(
                    ProcessUsage.residentMebibytes(observer.pid())
                            + ProcessUsage.residentMebibytesOfChildren(observer.pid()));
            long dueNanos = startNanos + TimeUnit.SECONDS.toNanos(i + 1);
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
        }
        return memory;
    }

    /** With that of the commands which this benchmark has run. */
    private static Duration ownTime(Process observer) throws IOException {
        return ProcessUsage.time(observer).plus(ProcessUsage.timeOfEndedCommands());
    }

    private void print(String name, Duration time, LongSummaryStatistics memory) {
        double millisPerSecond = (double) time.toMillis() / sampleSeconds;
        table.line(
                "%-10s %10.2f %10.0f %10d",
                name, millisPerSecond, memory.getAverage(), memory.getMax());
    }

    /** Fails unless all is well, since a node in trouble has other costs. */
    private String health(Peer peer) throws IOException {
        return run(peer, program.launcher(), "health");
    }

    private static String run(Peer peer, String... words) throws IOException {
        List<String> command = new ArrayList<>(peer.entering());
        command.addAll(List.of(words));
        ProgramRun run = ProgramRun.of(command, COMMAND_SECONDS_MAX);
        if (run.status() != 0) {
            throw new IOException(words[0] + " has failed: " + run.text());
        }
        return run.text();
    }
}
