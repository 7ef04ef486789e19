package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jpmxcfs.bench.disturbance.OperatedNode.On;
import org.jpmxcfs.bench.disturbance.OperatorStep.Kind;
import org.jpmxcfs.bench.disturbance.OperatorStep.Manner;
import org.jpmxcfs.bench.disturbance.OperatorStep.Role;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.MountedFiles;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.cluster.Cluster;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Carries out one {@link OperatorStep} on a Raft cluster, and makes the cluster whole again as the
 * manual says. A majority of the voters runs throughout, so the cluster must accept changes.
 */
final class ClusterOperator {
    /** Segments of 1 MiB, so that a few seconds of writes age a journal. */
    static final String MOUNT_OPTION = "--history=16MiB";

    /** The only name service of the daemons and of this program; {@code bench/run} names it. */
    private static final String HOSTS_PROPERTY = "jdk.net.hosts.file";

    /** HA's watchdog waits as long. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static final long RETRY_MILLIS = 1_000;
    private static final long ELECTION_MILLIS = 2_000;
    private static final long CUT_MILLIS = 8_000;
    private static final long CLONE_MILLIS = 10_000;

    /** More than a leader keeps in memory. */
    private static final int SMALL_WRITES = 300;

    private static final int LARGE_WRITE_BYTES = 100_000;
    private static final int LARGE_WRITES_OF_A_ROUND = 8;
    private static final String CONF_LOCK = "priv/lock/" + ClusterLock.nameFor(CorosyncConf.PATH);

    private interface Action {
        void applyTo(OperatedNode node) throws Exception;
    }

    private final Cluster raft;
    private final Observations seen;
    private final ExecutorService threads;
    private final OperatorStep step;
    private final List<OperatedNode> nodes = new ArrayList<>();
    private final OperatedNode target;
    private OperatedNode console;

    ClusterOperator(
            DisturbedCluster cluster,
            Observations seen,
            ExecutorService threads,
            OperatorStep step) {
        this.seen = seen;
        this.threads = threads;
        this.step = step;
        raft = cluster.raft();
        Member leader = raft.awaitLeader();
        for (DisturbedNode node : cluster.nodes()) {
            Member member = raft.members().get(node.number() - 1);
            nodes.add(member == leader ? 0 : nodes.size(), new OperatedNode(node, member));
        }
        target = nodeOf(Role.TARGET);
        console = nodeOf(Role.CONSOLE);
    }

    /** Without a cache, a name is gone as soon as the file lacks it. */
    static String javaOptions() {
        return "-D%s=%s -Dsun.net.inetaddr.ttl=0 -Dsun.net.inetaddr.negative.ttl=0"
                .formatted(HOSTS_PROPERTY, hostsFile());
    }

    static void log(String line) {
        System.err.printf("operator: %tT %s%n", LocalTime.now(ZoneId.systemDefault()), line);
    }

    /** Records broken rules, and throws if the cluster does not become whole again. */
    void run() throws Exception {
        log(step.describe() + " (" + target.name() + ")");
        switch (step.kind()) {
            case REMOVE, DELNODE, NODE_REMOVE, REPLACE, EMPTY, SEPARATE, LEAVE -> removeAndAdd();
            case CLONE -> bootClone();
            case ABSENCE, BIT_FLIP -> keepAway();
            case NAMES -> cutWhileNamesAre(List.of());
            case WRONG_ADDRESSES -> cutWhileNamesAre(hostLines(_ -> raft.spareHost().address()));
        }
        bootAll();
        require("all members have the same tree", () -> console.member().findsAlike(nodes.size()));
    }

    // --- members --------------------------------------------------------------------------------

    private void removeAndAdd() throws Exception {
        loseAnother();
        if (step.kind() == Kind.EMPTY) {
            target.node().stop();
            target.daemon().deleteData("*");
            target.node().start();
            judgeHealth(target);
        } else if (step.kind() == Kind.REPLACE
                || (step.kind() == Kind.NODE_REMOVE && !step.isAnotherDown())) {
            lose(target);
            target.daemon().deleteData("*");
            Workplace.empty(target.daemon().beside("run"));
            Workplace.empty(target.daemon().beside("corosync"));
        } else if (step.kind() == Kind.LEAVE) {
            leaveBeforeRemoval();
        }
        forTargets(step.kind() == Kind.SEPARATE ? this::separate : this::remove);
        elect();
        requireChanges();
        for (OperatedNode node : nodes) {
            judgeHealth(node);
        }
        forTargets(this::addIfRemoved);
        // A removal that was held back happens once the other member is back.
        bootAll();
        require("the voters are those of corosync.conf", () -> console.voters().equals(listed()));
        forTargets(this::addIfRemoved);
    }

    /** The operator heeds a warning, and starts the member again. */
    private void leaveBeforeRemoval() throws Exception {
        target.node().stop();
        if (target.typeLeave().status() != 0) {
            target.node().boot();
        }
        requireChanges();
    }

    /** A node that is down can only be removed. */
    private void separate(OperatedNode node) throws Exception {
        if (!node.node().isUp()) {
            remove(node);
            return;
        }
        if (step.manner() == Manner.INTERRUPTED) {
            node.separate(() -> !console.lists(node));
        }
        require(
                "a harmless separation succeeds",
                () -> node.separate(() -> false).status() == 0 || !canSpare(node));
        if (!node.node().isUp()) {
            require("the others accept a change after a separation", console::acceptsWrite);
            console.run(On.MOUNT, "cluster", "remove", "--yes", node.name()).requireSuccess();
        }
    }

    /** Repeats a refused removal for as long as it would be harmless. */
    private void remove(OperatedNode node) throws Exception {
        if (step.kind() == Kind.DELNODE) {
            require("corosync.conf is edited", () -> deleteFromFile(node));
            return;
        }
        boolean deletesFiles = step.kind() == Kind.NODE_REMOVE && node.equals(target);
        String[] words =
                deletesFiles
                        ? new String[] {
                            "node",
                            "remove",
                            node.name(),
                            "--yes",
                            "--root=" + console.daemon().beside("")
                        }
                        : new String[] {"cluster", "remove", "--yes", node.name()};
        if (step.manner() == Manner.INTERRUPTED) {
            console.interrupt(() -> Files.exists(console.node().path(CONF_LOCK)), On.MOUNT, words);
            // The lock would expire after two minutes.
            Cluster.patiently(() -> Files.deleteIfExists(console.node().path(CONF_LOCK)));
        }
        // 'node remove' refuses every node that runs.
        boolean mustRefuse = deletesFiles && node.node().isUp();
        require(
                "a harmless removal succeeds",
                () -> tryRemoval(node, words) || mustRefuse || !canSpare(node));
        if (deletesFiles && !console.lists(node)) {
            seen.deleted(node.node());
            Cluster.patiently(() -> ProxmoxClients.makeDirectories(console.node(), node.node()));
        }
    }

    private boolean tryRemoval(OperatedNode node, String... words) throws IOException {
        boolean wasListed = console.lists(node);
        CommandRun removal = console.run(On.MOUNT, words);
        if (removal.err().contains("has got a new file meanwhile")) {
            return false; // a client has moved a guest there, and the message advises a repetition
        }
        int status = removal.status();
        if (wasListed) {
            QuorumRule.ofRemoval(
                            node.name(), status, console.lists(node), console.voters(), running())
                    .ifPresent(seen::broke);
        }
        return status == 0 || !console.lists(node);
    }

    /** Does what {@code pvecm delnode} does, which asks nobody. False if it must be repeated. */
    private boolean deleteFromFile(OperatedNode node) {
        try {
            return ClusterLock.holdFor(
                    new MountedFiles(console.node().path("")),
                    List.of(CorosyncConf.PATH),
                    files -> {
                        CorosyncConf conf =
                                CorosyncConf.parse(files.read(CorosyncConf.PATH).orElseThrow());
                        if (conf.member(node.name()).isPresent()) {
                            files.replace(
                                    CorosyncConf.PATH, conf.withoutNode(node.name()).toBytes());
                        }
                        return true;
                    });
        } catch (IOException e) {
            log("the edit of corosync.conf failed: " + e.getMessage());
            return false;
        }
    }

    private void addIfRemoved(OperatedNode node) throws Exception {
        if (console.lists(node) || console.voters().contains(node.name())) {
            return;
        }
        if (node.node().isUp()) {
            node.node().stop();
        }
        node.node().host().plugIn();
        if (Files.exists(node.daemon().data("cluster", "cluster.json"))) {
            node.run(On.DATA, "cluster", "leave", "--to-local", "--yes", "--node=" + node.name())
                    .requireSuccess();
        }
        if (step.manner() == Manner.INTERRUPTED) {
            String[] join = invite(node);
            node.interrupt(() -> console.lists(node), On.DATA, join);
            node.run(On.DATA, join);
        }
        require(node.name() + " joins", () -> hasJoined(node));
        node.node().boot();
        require(node.name() + " votes", () -> console.voters().contains(node.name()));
        requireChanges();
        HaServices.retakeLocks(node.node());
    }

    /** What a failed attempt has left in the cluster is removed before the next one. */
    private boolean hasJoined(OperatedNode node) throws IOException {
        if (Files.exists(node.daemon().data("cluster", "cluster.json"))) {
            return true;
        }
        return (!console.lists(node)
                        || console.run(On.MOUNT, "cluster", "remove", "--yes", node.name()).status()
                                == 0)
                && node.run(On.DATA, invite(node)).status() == 0;
    }

    /** Returns the command with which the node joins. */
    private String[] invite(OperatedNode node) throws IOException {
        Path token = node.daemon().beside("token");
        require(
                node.name() + " is invited",
                () -> {
                    Files.deleteIfExists(token);
                    return console.run(On.MOUNT, "cluster", "invite", node.name(), "--out=" + token)
                                    .status()
                            == 0;
                });
        List<String> join =
                new ArrayList<>(List.of("cluster", "join", "--yes", "--token-file=" + token));
        join.add("--node=" + node.name());
        join.add("--address=" + node.node().host().address());
        if (step.kind() == Kind.BIT_FLIP || step.kind() == Kind.SEPARATE) {
            join.add("--replace");
        }
        return join.toArray(String[]::new);
    }

    private void forTargets(Action action) throws Exception {
        List<Callable<Void>> tasks = new ArrayList<>();
        for (Role role :
                step.manner() == Manner.TWO_AT_ONCE
                        ? List.of(Role.TARGET, Role.SECOND_TARGET)
                        : List.of(Role.TARGET)) {
            tasks.add(() -> {
                action.applyTo(nodeOf(role));
                return null;
            });
        }
        for (Future<Void> task : threads.invokeAll(tasks)) {
            task.get();
        }
    }

    /** A new leader may decide otherwise about a removal that waits. */
    private void elect() throws Exception {
        for (OperatedNode node : nodes) {
            if (node.node().isUp() && node.isLeader()) {
                node.run(On.MOUNT, "cluster", "move-leader");
                break;
            }
        }
        Thread.sleep(ELECTION_MILLIS);
    }

    // --- accidents ------------------------------------------------------------------------------

    private void bootClone() throws Exception {
        loseAnother();
        Path root = Files.createTempDirectory(target.daemon().beside(""), "clone");
        try (Daemon clone = Daemon.member(root, raft.spareHost().entering(), target.name())) {
            target.node().disk().freeze();
            try {
                CommandRun.of("cp", "-a", target.daemon().data() + "/.", clone.data().toString())
                        .requireSuccess();
            } finally {
                target.node().disk().thaw();
            }
            long copiedIndex = target.daemon().status().journal().lastIndex();
            clone.setEnvironment("JPMXCFS_JAVA_OPTS", Cluster.SMALL + " " + javaOptions());
            clone.startInForeground("--no-ipc", MOUNT_OPTION);
            for (long waited = 0; waited < CLONE_MILLIS; waited += RETRY_MILLIS) {
                if (DisturbedRun.takesChange(clone.mount("barrier"))
                        || clone.status().journal().lastIndex() > copiedIndex) {
                    seen.broke("a second process of a member was admitted");
                    break;
                }
                Thread.sleep(RETRY_MILLIS);
            }
            requireChanges();
        }
        requireChanges();
    }

    /** If another member is down, it fails at the return, so the majority needs the target. */
    private void keepAway() throws Exception {
        target.node().stop();
        requireChanges();
        long lastIndex = console.daemon().status().journal().lastIndex();
        if (step.kind() == Kind.BIT_FLIP) {
            flipBit();
        } else {
            writeUntil(() -> console.daemon().status().journal().firstIndex() > lastIndex);
        }
        target.node().boot();
        loseAnother();
        requireChanges();
        bootAll();
        for (OperatedNode node : nodes) {
            if (step.kind() == Kind.BIT_FLIP
                    && node.run(On.DATA, "journal", "verify").status() != 0) {
                repair(node);
            }
        }
    }

    /** Damage in the newest entries cannot be repaired; the refusal names the other steps. */
    private void repair(OperatedNode node) throws Exception {
        console = node.equals(console) ? target : console;
        node.node().stop();
        if (node.run(On.DATA, "journal", "repair", "--yes").status() != 0) {
            remove(node);
            Files.move(
                    node.daemon().data("cluster"),
                    node.daemon().data("cluster." + System.nanoTime()));
            addIfRemoved(node);
        }
        bootAll();
    }

    private void flipBit() throws IOException {
        Member leading = raft.awaitLeader(raft.others(target.member()));
        OperatedNode leader =
                nodes.stream().filter(node -> node.member() == leading).findAny().orElseThrow();
        String open = Collections.max(leader.segments()) + ".gz";
        List<Path> closed = new ArrayList<>();
        writeUntil(() -> {
            leader.segments().stream()
                    .filter(file ->
                            file.toString().endsWith(".gz") && file.toString().compareTo(open) > 0)
                    .forEach(closed::add);
            return !closed.isEmpty();
        });
        for (int i = 0; i < SMALL_WRITES; i++) {
            writeStatus(new byte[1]);
        }
        try (RandomAccessFile file = new RandomAccessFile(closed.getFirst().toFile(), "rw")) {
            file.seek(file.length() / 2);
            int intact = file.read();
            file.seek(file.length() / 2);
            file.write(intact ^ 1);
        }
        log("a bit has flipped in " + closed.getFirst());
    }

    /** Writes what cannot be compressed, and waits for the daemon's work in the background. */
    private void writeUntil(Callable<Boolean> isEnough) {
        Random random = new Random(step.index());
        byte[] content = new byte[LARGE_WRITE_BYTES];
        Until.holds(
                "the journal has aged",
                () -> {
                    for (int i = 0; i < LARGE_WRITES_OF_A_ROUND; i++) {
                        random.nextBytes(content);
                        writeStatus(content);
                    }
                    return isEnough.call();
                });
    }

    /** The archive of the history leaves HA's status out. */
    private void writeStatus(byte[] content) {
        Cluster.patiently(() -> Files.write(console.node().path("ha/manager_status"), content));
    }

    private void cutWhileNamesAre(List<String> faultyHosts) throws Exception {
        List<String> hosts = hostLines(node -> node.node().host().address());
        Files.write(hostsFile(), hosts);
        setAddresses(node -> node.name() + ".test");
        Files.write(hostsFile(), faultyHosts);
        loseAnother();
        target.node().host().unplug();
        Thread.sleep(CUT_MILLIS);
        target.node().host().plugIn();
        requireChanges();
        Files.write(hostsFile(), hosts);
        bootAll();
        setAddresses(node -> node.node().host().address());
    }

    private List<String> hostLines(Function<OperatedNode, String> address) {
        return nodes.stream()
                .map(node -> address.apply(node) + " " + node.name() + ".test")
                .toList();
    }

    private void setAddresses(Function<OperatedNode, String> address) {
        List<String> words = new ArrayList<>(List.of("cluster", "set-addresses", "--yes"));
        nodes.forEach(node -> words.add(node.name() + "=" + address.apply(node)));
        require(
                "the addresses are set",
                () -> console.run(On.MOUNT, words.toArray(String[]::new)).status() == 0);
    }

    private static Path hostsFile() {
        return Path.of(
                Objects.requireNonNull(
                        System.getProperty(HOSTS_PROPERTY), "start this program with bench/run"));
    }

    private void loseAnother() throws IOException {
        if (step.isAnotherDown()) {
            lose(nodeOf(Role.DOWN));
        }
    }

    /** Returns when {@code cluster status} shows the loss. */
    private void lose(OperatedNode node) throws IOException {
        log(node.name() + " dies");
        node.node().lose();
        require(
                node.name() + " is shown as offline",
                () ->
                        console.order().members().stream()
                                .noneMatch(one -> one.name().equals(node.name()) && one.online()));
        requireChanges();
    }

    private void bootAll() throws IOException {
        for (OperatedNode node : nodes) {
            if (!node.node().isUp()) {
                log(node.name() + " boots");
                node.node().boot();
            }
        }
        requireChanges();
    }

    // --- checks ---------------------------------------------------------------------------------

    /** Each voter that runs must accept a change. */
    private void requireChanges() {
        for (OperatedNode node : nodes) {
            require(
                    node.name() + " accepts a change",
                    () -> {
                        if (!node.node().isUp()
                                || !console.voters().contains(node.name())
                                || node.acceptsWrite()) {
                            return true;
                        }
                        judgeHealth(node);
                        return false;
                    });
        }
    }

    private void judgeHealth(OperatedNode node) {
        if (node.node().isUp()) {
            QuorumRule.ofHealth(node::acceptsWrite, node::isHealthOk).ifPresent(seen::broke);
        }
    }

    private static void require(String what, Callable<Boolean> condition) {
        Until.holdsWithin(LIMIT, () -> what, condition);
    }

    private boolean canSpare(OperatedNode node) throws IOException {
        Set<String> remaining = new HashSet<>(console.voters());
        remaining.remove(node.name());
        return QuorumRule.hasMajority(remaining, running());
    }

    private Set<String> running() {
        return nodes.stream()
                .filter(node -> node.node().isUp())
                .map(OperatedNode::name)
                .collect(Collectors.toSet());
    }

    private Set<String> listed() throws IOException {
        Set<String> listed = new HashSet<>();
        for (OperatedNode node : nodes) {
            if (console.lists(node)) {
                listed.add(node.name());
            }
        }
        return listed;
    }

    private OperatedNode nodeOf(Role role) {
        return nodes.get(step.rankOf(role));
    }
}
