package org.jpmxcfs.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jpmxcfs.bench.Scratch;
import org.jpmxcfs.bench.Table;
import org.jpmxcfs.fuse.cluster.membership.TestMembers;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.Polling;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Lets a Raft cluster grow under the load of HA and {@code pvestatd}, and measures it at several
 * sizes. The members have no mounts, and share one process, so Java compiles only once for all.
 */
@Command(
        name = "members",
        description = "Measure each member of a growing cluster under the load of Proxmox.",
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  bench/run members 3 64"})
public final class MembersBenchmark implements Callable<Integer> {
    private static final int SIZE_MIN = 3;
    private static final int LOSS_COUNT = 5;
    private static final Duration WITHIN = Duration.ofMinutes(5);

    /** After a loss, for the lost member to catch up. */
    private static final Duration CALM = Duration.ofSeconds(3);

    @Parameters(
            paramLabel = "N",
            defaultValue = "3 16 32 64",
            split = " ",
            description = "Sizes of the cluster, 3 to 64 (default: 3 16 32 64).")
    private List<Integer> sizes;

    @Option(names = "--guests", description = "Guests of each member (default: 32).")
    private int guestsOfEach = 32;

    @Option(names = "--rounds", description = "Measured rounds of 10 s (default: 3).")
    private int rounds = 3;

    @Mixin private Table table;
    @Spec private CommandSpec spec;

    private final List<AccountedMember> members = new ArrayList<>();
    private TestMembers machines;

    /** Runs the benchmark as its own program. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new MembersBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (sizes.stream().anyMatch(size -> size < SIZE_MIN || size > Limits.MEMBERS_MAX)) {
            throw new ParameterException(spec.commandLine(), "give sizes from 3 to 64");
        }
        try (Scratch scratch = Scratch.make("members")) {
            machines = new TestMembers(scratch.directory());
            try {
                for (int size : sizes.stream().sorted().toList()) {
                    growTo(size);
                    ProxmoxLoad load = new ProxmoxLoad(members, guestsOfEach);
                    measureProcessorTime(load);
                    measureLosses();
                    load.stop();
                    measureStart();
                }
            } finally {
                machines.stopAll();
            }
        }
        return 0;
    }

    private void growTo(int size) throws Exception {
        System.err.printf("members: growing to %d members%n", size);
        while (members.size() < size) {
            String name = "node" + (members.size() + 1);
            AccountedMember next = new AccountedMember(name);
            next.start(members.isEmpty() ? machines::found : () -> join(name)).get();
            members.add(next);
            await("all are online for the first", () -> seesAll(members.getFirst()));
        }
        awaitOfAll("all are online for all", this::seesAll);
    }

    private TestMembers.Running join(String name) throws Exception {
        return machines.join(name, members.getFirst().running());
    }

    private boolean seesAll(AccountedMember member) {
        List<OrderStatus.Member> all = member.running().member.status().members();
        return all.size() == members.size()
                && all.stream().allMatch(other -> other.voter() && other.online());
    }

    private void measureProcessorTime(ProxmoxLoad load) throws InterruptedException, IOException {
        TimeUnit.NANOSECONDS.sleep(2 * ProxmoxLoad.ROUND.toNanos()); // for the compilers
        long term = term();
        int leader = members.indexOf(leader());
        long entriesBefore = load.entryCount();
        long[] before = members.stream().mapToLong(AccountedMember::cpuNanos).toArray();
        Usage processBefore = Usage.now();
        TimeUnit.NANOSECONDS.sleep(rounds * ProxmoxLoad.ROUND.toNanos());
        Usage process = Usage.now().since(processBefore);
        double[] percent = new double[before.length];
        Arrays.setAll(
                percent, i -> (members.get(i).cpuNanos() - before[i]) / 1e7 / process.seconds());
        table.line(
                "%d members, %.0f entries/s: of one processor, the leader uses %.1f %%, a follower"
                        + " %.1f %%, the process %.0f %%; %d elections",
                members.size(),
                (load.entryCount() - entriesBefore) / process.seconds(),
                percent[leader],
                (Arrays.stream(percent).sum() - percent[leader]) / (members.size() - 1),
                100 * process.cpuSeconds() / process.seconds(),
                term() - term);
    }

    /** The leader falls silent, and a follower writes at once. */
    private void measureLosses() throws IOException, InterruptedException {
        double[] seconds = new double[LOSS_COUNT];
        for (int loss = 0; loss < LOSS_COUNT; loss++) {
            AccountedMember leader = leader();
            AccountedMember client = members.get(members.getFirst() == leader ? 1 : 0);
            Location file = Location.of("loss-%d-%d".formatted(members.size(), loss));
            long beginNanos = System.nanoTime();
            leader.sequencer().halt();
            if (!client.sequencer().submit(new Mutation.Create(file)).isDone()) {
                throw new IOException("a write has failed after the loss of the leader");
            }
            seconds[loss] = secondsSince(beginNanos);
            leader.sequencer().restart();
            awaitOfAll("quorum", member -> member.running().isQuorate());
            TimeUnit.NANOSECONDS.sleep(CALM.toNanos());
        }
        Arrays.sort(seconds);
        table.line(
                "%d members: the loss of the leader delays a write by %.2f s, at most %.2f s",
                members.size(), seconds[LOSS_COUNT / 2], seconds[LOSS_COUNT - 1]);
    }

    private void measureStart() throws Exception {
        machines.stopAll();
        long term = term();
        long acceptedBefore = acceptedConnections();
        long beginNanos = System.nanoTime();
        List<Future<Void>> starts = new ArrayList<>();
        for (AccountedMember member : members) {
            TestMembers.Running stopped = member.running();
            starts.add(member.start(() -> machines.start(stopped.machine, stopped.name)));
        }
        AccountedMember.awaitAll(starts);
        awaitOfAll("quorum", member -> member.running().isQuorate());
        double quorumSeconds = secondsSince(beginNanos);
        awaitOfAll("all are online for all", this::seesAll);
        table.line(
                "%d members start at once: quorum on all after %.1f s, all online after %.1f s, with"
                        + " %.2f s of processor time each; %d connections for %d pairs; %d elections",
                members.size(),
                quorumSeconds,
                secondsSince(beginNanos),
                members.stream().mapToLong(AccountedMember::cpuNanos).average().orElseThrow() / 1e9,
                acceptedConnections() - acceptedBefore,
                members.size() * (members.size() - 1) / 2,
                term() - term);
    }

    /** The kernel's counter PassiveOpens of this network. */
    private static long acceptedConnections() throws IOException {
        List<List<String>> namesAndValues =
                Files.readAllLines(Path.of("/proc/self/net/snmp")).stream()
                        .filter(line -> line.startsWith("Tcp:"))
                        .map(line -> List.of(line.split(" ", -1)))
                        .toList();
        int column = namesAndValues.get(0).indexOf("PassiveOpens");
        return Long.parseLong(namesAndValues.get(1).get(column));
    }

    private AccountedMember leader() {
        await("a leader", () -> members.stream().anyMatch(AccountedMember::leads));
        return members.stream().filter(AccountedMember::leads).findFirst().orElseThrow();
    }

    private long term() {
        return members.stream()
                .mapToLong(member -> member.sequencer().status().term())
                .max()
                .orElseThrow();
    }

    private void awaitOfAll(String what, Predicate<AccountedMember> holds) {
        await(what, () -> members.stream().allMatch(holds));
    }

    private static void await(String what, BooleanSupplier holds) {
        if (!Polling.await(WITHIN, holds::getAsBoolean)) {
            throw new IllegalStateException("not within five minutes: " + what);
        }
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
