package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;

/**
 * A cluster under test, made by the commands of its users. Nothing of it is left when it is closed,
 * whatever has happened.
 */
public final class Cluster implements AutoCloseable {
    /** A change through a mount. */
    public interface Change {
        /** Makes it. */
        void make() throws IOException;
    }

    /** Makes the tree of a node that is in no cluster yet, and leaves it stopped. */
    public interface Seed {
        /** Makes it. */
        void sow(Member stopped) throws IOException;
    }

    /**
     * For daemons that share two processors with their clients, and live for a minute. A heap that
     * grows would cost a full collection each time, and compilers with a low priority would starve.
     * To compile early, as the launcher does, would add two thirds to the processor time of a
     * start.
     */
    public static final String SMALL =
            "-Xms160m -Xmx160m -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=2"
                    + " -XX:ThreadPriorityPolicy=0";

    private final Path root;
    private final Lan lan;
    private final List<Member> members = new ArrayList<>();

    private Cluster(Path root, Lan lan) {
        this.root = root;
        this.lan = lan;
    }

    /**
     * Hosts for as many nodes; the first is a cluster of its own and runs, the others are empty.
     *
     * @param javaOptions for the Java virtual machines of daemons
     * @param seed makes what the first node has before it is a cluster
     * @param options for each start of a daemon
     */
    static Cluster ofOne(
            Class<?> test, int hostCount, String javaOptions, Seed seed, String... options)
            throws IOException {
        return ofOne(Workplace.nameOf(test), hostCount, javaOptions, daemon -> {}, seed, options);
    }

    private static Cluster ofOne(
            String name,
            int hostCount,
            String javaOptions,
            Consumer<Daemon> setUp,
            Seed seed,
            String... options)
            throws IOException {
        Lan.requireRoomForNeighbours(hostCount);
        Path root = Workplace.fresh(name);
        Cluster cluster = new Cluster(root, Lan.of(name, hostCount + 1));
        try {
            for (int i = 1; i <= hostCount; i++) {
                Path own = root.resolve("node" + i);
                cluster.members.add(new Member(cluster.lan.host(i), own, javaOptions, options));
                setUp.accept(cluster.member(i).daemon());
            }
            Member first = cluster.member(1);
            seed.sow(first);
            String address = "--address=" + first.host().address();
            String data = "--data-dir=" + first.daemon().data();
            first.host()
                    .inside(() ->
                            InProcess.run(
                                    "cluster", "create", "test", "--node=node1", address, data))
                    .requireSuccess();
            Daemon.makeClassArchive(data);
            first.start();
            return cluster;
        } catch (IOException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** A cluster of as many nodes that all run. */
    public static Cluster of(Class<?> test, int count) throws IOException {
        return of(test, count, SMALL);
    }

    /** The same, with daemons that are started with these options. */
    public static Cluster of(Class<?> test, int count, String javaOptions, String... options)
            throws IOException {
        return of(Workplace.nameOf(test), count, javaOptions, options);
    }

    /** The same in the {@link Workplace} with this name. */
    public static Cluster of(String name, int count, String javaOptions, String... options)
            throws IOException {
        return joined(ofOne(name, count, javaOptions, daemon -> {}, first -> {}, options));
    }

    /** The same, with daemons that run as the service does. */
    public static Cluster ofServices(
            Class<?> test, int count, String javaOptions, String... options) throws IOException {
        String name = Workplace.nameOf(test);
        return joined(ofOne(name, count, javaOptions, Daemon::asService, first -> {}, options));
    }

    /** Lets all other hosts join the first, and starts their daemons. */
    private static Cluster joined(Cluster cluster) throws IOException {
        try {
            for (int i = 2; i <= cluster.members.size(); i++) {
                cluster.join(i, cluster.invite(i)).requireSuccess();
                cluster.member(i).launch(); // while the next one joins
            }
            cluster.members.forEach(Member::awaitMounted);
            cluster.awaitQuorate();
            return cluster;
        } catch (IOException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    /** A host in the network that is not one of the cluster's. */
    public Lan.Host spareHost() {
        return lan.host(members.size() + 1);
    }

    /**
     * Adds a witness on the spare host; returns when it votes.
     *
     * @param seed prepares its data directory
     */
    public Member addWitness(String javaOptions, Seed seed) throws IOException {
        int number = members.size() + 1;
        Member witness = new Member(spareHost(), root.resolve("node" + number), javaOptions);
        members.add(witness);
        seed.sow(witness);
        join(number, invite(number, "--witness")).requireSuccess();
        witness.launch();
        Until.holds(
                "it votes",
                () -> {
                    List<OrderStatus.Member> all = member(1).status().order().members();
                    return all.size() == number && all.get(number - 1).voter();
                });
        return witness;
    }

    /** A node by its number, from 1. */
    Member member(int number) {
        return members.get(number - 1);
    }

    /** All nodes, whether they run or not. */
    public List<Member> members() {
        return List.copyOf(members);
    }

    /** All nodes but one. */
    public List<Member> others(Member one) {
        return members.stream().filter(member -> member != one).toList();
    }

    /** The token of an invitation by the first node. */
    String invite(int number, String... options) {
        return member(1).invite("node" + number, options);
    }

    /** Uses a token on the host that it is for. */
    CommandRun join(int number, String token, String... options) {
        return joinAs(member(number).name(), number, token, options);
    }

    /** Uses a token on a host that takes this name. */
    CommandRun joinAs(String name, int number, String token, String... options) {
        Member joiner = member(number);
        List<String> command = new ArrayList<>(List.of("cluster", "join", token));
        command.add("--node=" + name);
        command.add("--address=" + joiner.host().address());
        command.add("--data-dir=" + joiner.daemon().data());
        command.addAll(List.of(options));
        return joiner.host().inside(() -> InProcess.run(command.toArray(String[]::new)));
    }

    /**
     * Makes a change, again and again where a busy machine has cost the cluster its leader, or the
     * answer. What was done without an answer shows when it is asked for once more.
     */
    public static void patiently(Change change) {
        AtomicBoolean isDoubtful = new AtomicBoolean();
        Until.holds(
                "a change is taken",
                () -> {
                    try {
                        change.make();
                        return true;
                    } catch (AccessDeniedException noQuorum) {
                        return false;
                    } catch (FileAlreadyExistsException | NoSuchFileException changed) {
                        if (isDoubtful.get()) {
                            return true;
                        }
                        throw changed;
                    } catch (IOException e) {
                        if (!String.valueOf(e.getMessage()).contains("timed out")) {
                            throw e;
                        }
                        isDoubtful.set(true);
                        return false;
                    }
                });
    }

    /** Asks for something that is there already, until a cluster with a leader says so. */
    static void requireExisting(Change creation) {
        Until.holds(
                "it is there already",
                () -> {
                    try {
                        creation.make();
                    } catch (FileAlreadyExistsException asItShouldBe) {
                        return true;
                    } catch (AccessDeniedException noQuorum) {
                        return false;
                    }
                    throw new AssertionError("it was made once more");
                });
    }

    /** The one node that leads, among those that run. */
    public Member awaitLeader(List<Member> running) {
        List<Member> found = new ArrayList<>();
        Until.holds(
                "one leader",
                () -> {
                    found.clear();
                    running.stream().filter(Member::isLeader).forEach(found::add);
                    return found.size() == 1 && running.stream().allMatch(Member::hasLeader);
                });
        return found.get(0);
    }

    /** The one node that leads. */
    public Member awaitLeader() {
        return awaitLeader(members);
    }

    /** Returns when every node takes changes. */
    void awaitQuorate() {
        Until.holds("quorum on all", () -> members.stream().allMatch(Member::hasLeader));
    }

    /** Returns when all nodes hold the same tree; nothing may change it meanwhile. */
    void awaitEqual() {
        awaitEqual(members);
    }

    /** Returns when these nodes hold the same tree. */
    void awaitEqual(List<Member> running) {
        Until.holds(
                "same tree on all",
                () -> running.stream().map(Member::state).distinct().count() == 1);
    }

    @Override
    public void close() throws IOException {
        for (Member member : members) {
            member.close();
        }
        Workplace.clear(root);
        lan.close();
    }
}
