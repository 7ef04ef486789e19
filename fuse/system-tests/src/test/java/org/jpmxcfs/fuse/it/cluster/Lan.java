package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.Prerequisites;

/**
 * A network of its own: a switch in one namespace, and hosts in others, each with one cable to it.
 * Nothing of it is seen outside. What an interrupted run of the same test left is removed first.
 */
public final class Lan implements AutoCloseable {
    /**
     * One host.
     *
     * @param number counted from 1; its address ends with it
     */
    public record Host(String namespace, String bridge, int number) {
        public String address() {
            return "10.77.0." + number;
        }

        /**
         * Runs what follows it in the host's network. Not {@code ip netns exec}, which also makes a
         * namespace of mounts, so that nobody else would see what is mounted.
         */
        public List<String> entering() {
            return List.of("nsenter", "--net=/run/netns/" + namespace, "--");
        }

        /** Its address in the network of {@link Lan#addSecondNetwork}. */
        public String secondAddress() {
            return "10.78.0." + number;
        }

        /** Pulls the cable: nothing comes in or goes out, and nobody is told. */
        public void unplug() {
            ip("-n", bridge, "link", "set", "p" + number, "down");
        }

        /** Plugs the cable into another switch, where it meets only those who were moved there. */
        public void moveToIsland() {
            ip("-n", bridge, "link", "set", "p" + number, "master", ISLAND, "up");
        }

        /** Connects the cable to one interface in the switch's namespace, and to nothing else. */
        public void plugInto(String device) {
            String coupler = "c" + device;
            ip("-n", bridge, "link", "add", coupler, "up", "type", "bridge", "forward_delay", "0");
            ip("-n", bridge, "link", "set", device, "master", coupler, "up");
            ip("-n", bridge, "link", "set", "p" + number, "master", coupler, "up");
        }

        /** Puts the cable back; harmless where it is in. */
        public void plugIn() {
            ip("-n", bridge, "link", "set", "p" + number, "master", SWITCH, "up");
        }

        /** Sets the MTU of the host's interface and of its port at the switch. */
        public void setMtu(int bytes) {
            ip("-n", namespace, "link", "set", "e0", "mtu", "" + bytes);
            setSwitchMtu(bytes);
        }

        /** Lets the switch drop larger packets of this host, which is not told. */
        public void setSwitchMtu(int bytes) {
            // A virtual cable would pass several segments as one packet of any size.
            ip("-n", namespace, "link", "set", "e0", "gso_max_segs", "1");
            ip("-n", bridge, "link", "set", "p" + number, "mtu", "" + bytes);
        }

        /** Runs a command of the program on a data directory, without a start of Java. */
        public CommandRun runOnData(Path data, String... arguments) {
            List<String> all = new ArrayList<>(List.of(arguments));
            all.add("--data-dir=" + data);
            return inside(() -> InProcess.run(all.toArray(String[]::new)));
        }

        /**
         * Calls something on a thread that is in the host's network: Linux has it for each thread.
         */
        public <T> T inside(Callable<T> call) {
            FutureTask<T> task =
                    new FutureTask<>(() -> {
                        Network.enter(Path.of("/run/netns", namespace));
                        return call.call();
                    });
            new Thread(task, "on " + address()).start();
            try {
                return task.get(CommandRun.LIMIT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException | ExecutionException | TimeoutException e) {
                throw new AssertionError(address() + ": " + e, e);
            }
        }

        /**
         * Drops this share of the packets that come in, chosen at random; 0 for none.
         *
         * @return whether this machine can do that
         */
        public boolean lose(int percent) {
            return filter(percent > 0 ? "numgen random mod 100 < %d drop".formatted(percent) : "");
        }

        /**
         * Drops what comes to a TCP port, until {@code lose(0)}.
         *
         * @return whether this machine can do that
         */
        public boolean block(int port) {
            return filter("tcp dport %d drop".formatted(port));
        }

        /**
         * Drops what comes from another host, until {@code lose(0)}.
         *
         * @return whether this machine can do that
         */
        public boolean ignore(Host other) {
            return filter("ip saddr %s drop".formatted(other.address()));
        }

        /**
         * Drops the larger packets that come from another host, until {@code lose(0)}.
         *
         * @return whether this machine can do that
         */
        public boolean ignoreAbove(int bytes, Host other) {
            return filter("ip saddr %s meta length > %d drop".formatted(other.address(), bytes));
        }

        /** Queues what the host sends beyond this rate, until {@link #unlimitRate}. */
        public void limitRate(int bytesPerSecond) {
            qdisc("add", "tbf", "rate", bytesPerSecond + "bps", "burst", "10k", "limit", "4m");
        }

        public void unlimitRate() {
            qdisc("delete");
        }

        private void qdisc(String verb, String... arguments) {
            List<String> command = new ArrayList<>(List.of("tc", "-n", namespace, "qdisc", verb));
            command.addAll(List.of("dev", "e0", "root"));
            command.addAll(List.of(arguments));
            CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
        }

        private boolean filter(String rule) {
            String rules = "flush ruleset\n";
            if (!rule.isEmpty()) {
                rules +=
                        "table ip loss { chain in { type filter hook input priority 0; %s; }; }\n"
                                .formatted(rule);
            }
            List<String> command = new ArrayList<>(entering());
            command.addAll(List.of("bash", "-c", "nft -f - <<<'" + rules + "'"));
            return CommandRun.of(CommandRun.LIMIT, command).status() == 0;
        }

        private void create() {
            ip("netns", "add", namespace);
            ip("-n", namespace, "link", "set", "lo", "up");
            String port = "p" + number;
            ip(
                    "-n", bridge, "link", "add", port, "type", "veth", "peer", "name", "e0",
                    "netns", namespace);
            plugIn();
            ip("-n", namespace, "address", "add", address() + "/24", "dev", "e0");
            ip("-n", namespace, "link", "set", "e0", "up");
        }
    }

    private static final String SWITCH = "lan";
    private static final String SECOND_SWITCH = "second";
    private static final String ISLAND = "island";

    private final String prefix;
    private final List<Host> hosts = new ArrayList<>();

    private Lan(String prefix) {
        this.prefix = prefix;
    }

    /**
     * A network of some hosts for a test class. Where that cannot be made the test is skipped, but
     * fails in continuous integration.
     */
    public static Lan of(Class<?> test, int hostCount) {
        return of(Workplace.nameOf(test), hostCount);
    }

    /** The same for the {@link Workplace} with this name. */
    public static Lan of(String name, int hostCount) {
        Prerequisites.requireSysAdmin();
        Prerequisites.requireProgram("ip", "iproute2");
        String place = Path.of("target").toAbsolutePath() + name;
        Lan lan = new Lan("jp%08x".formatted(place.hashCode()));
        lan.close();
        lan.requireNamespaces();
        for (String bridge : List.of(SWITCH, ISLAND)) {
            ip("-n", lan.prefix, "link", "add", bridge, "type", "bridge", "forward_delay", "0");
            ip("-n", lan.prefix, "link", "set", bridge, "up");
        }
        for (int i = 1; i <= hostCount; i++) {
            Host host = new Host(lan.prefix + "n" + i, lan.prefix, i);
            lan.hosts.add(host);
            host.create();
        }
        return lan;
    }

    /** Linux has one table of neighbours for all namespaces, and drops packets when it is full. */
    static void requireRoomForNeighbours(int hostCount) throws IOException {
        Path limit = Path.of("/proc/sys/net/ipv4/neigh/default/gc_thresh3");
        int needed = hostCount * (hostCount - 1);
        if (Files.exists(limit) && Long.parseLong(Files.readAllLines(limit).get(0)) < needed) {
            throw new IOException(
                    "%d hosts need a larger table of neighbours; run 'sysctl net.ipv4.neigh.default.gc_thresh3=%d'"
                            .formatted(hostCount, 2 * needed));
        }
    }

    /** Gives each host a second cable to another switch; faults concern only the first. */
    public void addSecondNetwork() {
        ip("-n", prefix, "link", "add", SECOND_SWITCH, "type", "bridge", "forward_delay", "0");
        ip("-n", prefix, "link", "set", SECOND_SWITCH, "up");
        for (Host host : hosts) {
            String port = "q" + host.number;
            ip(
                    "-n",
                    prefix,
                    "link",
                    "add",
                    port,
                    "type",
                    "veth",
                    "peer",
                    "name",
                    "e1",
                    "netns",
                    host.namespace);
            ip("-n", prefix, "link", "set", port, "master", SECOND_SWITCH, "up");
            ip("-n", host.namespace, "address", "add", host.secondAddress() + "/24", "dev", "e1");
            ip("-n", host.namespace, "link", "set", "e1", "up");
        }
    }

    /** A host by its number, from 1. */
    public Host host(int number) {
        return hosts.get(number - 1);
    }

    @Override
    public void close() {
        CommandRun list = CommandRun.of("ip", "netns", "list");
        Stream<String> names = list.out().lines().map(line -> line.split(" ")[0]);
        names.filter(name -> name.startsWith(prefix)).forEach(name -> ip("netns", "delete", name));
    }

    private void requireNamespaces() {
        CommandRun made = CommandRun.of("ip", "netns", "add", prefix);
        Prerequisites.require(made.status() == 0, "network namespaces: " + made.err().strip());
    }

    private static void ip(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip"));
        command.addAll(Arrays.asList(arguments));
        CommandRun.of(CommandRun.LIMIT, command).requireSuccess();
    }
}
