package org.jpmxcfs.fuse.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jpmxcfs.log.Doubt;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.transport.raft.core.Input;
import org.jpmxcfs.transport.seeds.Violation;

/** One run of a cluster: everything that happens follows from the seed. */
final class Simulation {
    private static final long MILLIS = 1_000_000;
    private static final long SECONDS = 1000 * MILLIS;

    /** Longest time that a healed cluster may take to do all its work. */
    private static final long SETTLE_NANOS_MAX = 30 * SECONDS;

    private record Event(long atNanos, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(atNanos, other.atNanos);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Oracle oracle = new Oracle();
    private final RandomGenerator random;
    private final Plan plan;
    private final SimulatedNetwork network;
    private final Clients clients;
    private final Moves moves;
    private final Map<Long, FakeStore> copies = new HashMap<>(); // by the last entry in them
    private List<Member> wanted = new ArrayList<>();
    private long now;
    private long eventCount;
    private boolean calm;
    private boolean isSteady;

    Simulation(long seed, Plan plan) {
        this.random = new SplittableRandom(seed);
        this.plan = plan;
        this.network = new SimulatedNetwork(this, random, plan);
        this.clients = new Clients(this, random);
        this.moves = new Moves(this, random);
        for (int id = 1; id <= plan.nodeCount(); id++) {
            wanted.add(member(id));
        }
        List<Member> founders = List.copyOf(wanted);
        for (int id = 1; id <= plan.memberCountMax(); id++) {
            boolean isFounder = id <= plan.nodeCount();
            nodes.add(new SimulatedNode(this, random, id, isFounder ? founders : List.of()));
            if (plan.kindOf(id) == Member.Kind.STANDBY) {
                wanted.add(member(id));
            }
        }
        nodes.forEach(SimulatedNode::start);
        checkClaims();
    }

    private void checkClaims() {
        List<Claims> running =
                nodes.stream().filter(SimulatedNode::isUp).map(SimulatedNode::claims).toList();
        running.forEach(Claims::checkQuorum);
        running.forEach(Claims::checkReads);
        running.forEach(Claims::checkOnline);
        moves.checkWaits();
        after(Claims.LOOK_NANOS, this::checkClaims);
    }

    /** Runs a random plan to its end. */
    static Simulation run(long seed) {
        return run(seed, plan -> true);
    }

    /** Runs the first random plan that fits to its end. */
    static Simulation run(long seed, Predicate<Plan> fits) {
        RandomGenerator random = new SplittableRandom(seed);
        long inner;
        Plan plan;
        do {
            inner = random.nextLong();
            plan = Plan.random(random);
        } while (!fits.test(plan));
        Simulation simulation = new Simulation(inner, plan);
        simulation.runWithFaults();
        return simulation;
    }

    /** Runs a random plan to its end, with the most members that a cluster can have. */
    static Simulation runLargest(long seed) {
        RandomGenerator random = new SplittableRandom(seed);
        Simulation simulation = new Simulation(random.nextLong(), Plan.random(random).largest());
        simulation.runWithFaults();
        return simulation;
    }

    /** A cluster that has begun to work. */
    static Simulation settled(long seed, Plan plan) {
        Simulation simulation = new Simulation(seed, plan);
        simulation.settle();
        return simulation;
    }

    static Member member(int id, boolean voter, Member.Kind kind) {
        return new Member(id, "n" + id, "192.0.2." + id, 5400, voter, kind);
    }

    /** A node as the cluster wants it. */
    Member member(int id) {
        return member(id, false, plan.kindOf(id)).withVote(true);
    }

    private void runWithFaults() {
        new Faults(this, random, plan).work();
        clients.work();
        if (plan.slowLineBytes() > 0) {
            network.slowLine(1 + random.nextInt(plan.nodeCount()), plan.slowLineBytes());
        }
        runFor(plan.faultMillis() * MILLIS);
        Disasters disasters = new Disasters(this, random);
        switch (plan.ending()) {
            case HEALED -> {}
            case POWER_FAILURE -> disasters.failPower();
            case ROLLBACK -> disasters.rollBack();
            case SLOW_MAJORITY -> new Liveness(this, random).check();
            case OPERATOR -> new Operator(this, random).work();
        }
        settle();
    }

    /** Ends all faults; nodes that are down stay so. */
    void calm() {
        calm = true;
        network.calm();
        nodes.forEach(SimulatedNode::spare);
    }

    /** Heals everything, and checks that the cluster then does all its work within a bound. */
    void settle() {
        calm();
        for (SimulatedNode node : nodes) {
            if (!node.isUp()) {
                node.start();
            }
        }
        runUntil("everybody agrees", SETTLE_NANOS_MAX, this::isSettled);
        for (Member member : wanted) {
            long token = clients.submit(node(member.id()));
            runUntil("node " + member.id() + " answers", SECONDS, () -> clients.isAnswered(token));
            Violation.unless(clients.isAcknowledged(token), "healed node %d refuses", member.id());
        }
        runUntil("everybody agrees again", 5 * SECONDS, this::isSettled);
        for (Member member : wanted) {
            Violation.unless(
                    node(member.id()).checksum() == leader().checksum(),
                    "node %d has another state than the leader",
                    member.id());
        }
    }

    /** Whether all wanted members follow one leader, vote, and have applied all there is. */
    boolean isSettled() {
        SimulatedNode leader = leader();
        if (leader == null
                || leader.replica().members().size() != wanted.size()
                || plan.kindOf(leader.id()) == Member.Kind.WITNESS) {
            return false;
        }
        long last = leader.replica().log().lastIndex();
        for (Member member : wanted) {
            SimulatedNode node = node(member.id());
            boolean settled =
                    node.isUp()
                            && !node.isHanging()
                            && leader.replica().members().contains(member)
                            && node.replica().termState().leader() == leader.id()
                            && node.replica().log().deliveredIndex() == last
                            && node.replica().requestCount() == 0
                            && node.claims().isQuorate()
                            && node.replica().recoveryDoubt().doubt() == Doubt.NONE;
            if (!settled) {
                return false;
            }
        }
        return true;
    }

    /** The node that leads the newest term, or null. */
    SimulatedNode leader() {
        SimulatedNode leader = null;
        for (SimulatedNode node : nodes) {
            boolean leads = node.isUp() && node.replica().termState().leader() == node.id();
            if (leads
                    && (leader == null
                            || leader.replica().termState().term()
                                    < node.replica().termState().term())) {
                leader = node;
            }
        }
        return leader;
    }

    void runFor(long nanos) {
        long end = now + nanos;
        while (!events.isEmpty() && events.peek().atNanos() <= end) {
            next();
        }
        now = end;
    }

    void runUntil(String what, long nanosMax, BooleanSupplier condition) {
        long end = now + nanosMax;
        while (!condition.getAsBoolean()) {
            if (now > end) {
                throw new Violation(
                        "progress: not within " + nanosMax / MILLIS + " ms: " + what + this);
            }
            next();
        }
    }

    private void next() {
        Event event = events.remove();
        now = event.atNanos();
        event.action().run();
    }

    void after(long nanos, Runnable action) {
        events.add(new Event(now + nanos, eventCount++, action));
    }

    void die(SimulatedNode node) {
        node.crash();
        restartLater(node);
    }

    void restartLater(SimulatedNode node) {
        after(
                random.nextInt(3000) * MILLIS,
                () -> {
                    if (!node.isUp() && !calm) {
                        node.start();
                    }
                });
    }

    /** Changes on the leader, one after the other. */
    void submitMany(int count) {
        for (int i = 0; i < count; i++) {
            clients.submit(leader());
            runFor(10 * MILLIS);
        }
        runFor(500 * MILLIS);
    }

    /** Nothing passes but between these nodes. */
    void connectOnly(SimulatedNode... group) {
        network.connectOnly(Stream.of(group).map(SimulatedNode::id).toList(), nodes.size());
    }

    /** The peers take this machine for the member with its id, and hear no other one. */
    void connectInstead(SimulatedNode machine) {
        nodes.set(machine.id() - 1, machine);
        network.reconnect(machine.id());
    }

    void want(List<Member> members) {
        wanted = members;
        nodes.forEach(n -> n.step(new Input.Wanted(members)));
    }

    List<Member> wanted() {
        return wanted;
    }

    SimulatedNode node(int id) {
        return nodes.get(id - 1);
    }

    List<SimulatedNode> nodes() {
        return nodes;
    }

    int nodeCount() {
        return nodes.size();
    }

    Plan plan() {
        return plan;
    }

    Oracle oracle() {
        return oracle;
    }

    SimulatedNetwork network() {
        return network;
    }

    Clients clients() {
        return clients;
    }

    Moves moves() {
        return moves;
    }

    /** Copies of the tree for others: whoever makes one as of an entry, it is the same. */
    Map<Long, FakeStore> copies() {
        return copies;
    }

    /** Only short stalls happen from here on, which no member may tell Proxmox of. */
    void expectSteady() {
        isSteady = true;
    }

    boolean isSteady(SimulatedNode node) {
        return isSteady && wanted.contains(member(node.id()));
    }

    boolean isCalm() {
        return calm;
    }

    long now() {
        return now;
    }

    long eventCount() {
        return eventCount;
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("\n" + plan + "\nwanted " + ids(wanted));
        for (SimulatedNode node : nodes) {
            text.append("\nnode ").append(node);
        }
        return text.toString();
    }

    static String ids(List<Member> members) {
        StringBuilder text = new StringBuilder();
        members.forEach(m -> text.append(m.id()).append(m.voter() ? " " : "? "));
        return text.toString();
    }
}
