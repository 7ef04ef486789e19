package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.Converters;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.firewall.PortRules;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.cluster.switchover.NodeReadiness;
import org.jpmxcfs.fuse.cluster.switchover.Switchover;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "switch-engine",
        description = {
            "Change the engine of a running cluster: Corosync or Raft.",
            "All nodes must be online and run jpmxcfs. Mounts stay. Writes wait for a few"
                    + " seconds, and fail if the switch takes more than 10 s."
                    + " Corosync can keep running for other programs."
        },
        footer = {
            "  jpmxcfs cluster switch-engine raft --dry-run",
            "  jpmxcfs cluster switch-engine raft",
            "  jpmxcfs cluster switch-engine corosync"
        })
final class SwitchEngineCommand extends PrintingCommand {
    private static final String NO_ANSWER =
            "no answer; each node must run this version of jpmxcfs: check it with 'jpmxcfs status' there";
    private static final Duration CHANGED_WITHIN = Duration.ofSeconds(60);

    private static final Duration GONE_WITHIN = Duration.ofSeconds(30);

    /** The plan: whether all nodes can change their engine, and whether they have. */
    record Plan(
            String cluster,
            String from,
            String to,
            List<Node> nodes,
            List<String> warnings,
            boolean ready,
            boolean changed) {
        /** The same with the names that people know; JSON has those of {@link #word}. */
        Plan between(Engine present, Engine next) {
            return new Plan(
                    cluster, present.title(), next.title(), nodes, warnings, ready, changed);
        }
    }

    /**
     * A node of the plan.
     *
     * @param links its addresses in the order of priority
     * @param trouble why it cannot change its engine; empty if it can
     */
    record Node(String name, String address, List<String> links, int port, String trouble) {}

    @Parameters(
            index = "0",
            paramLabel = "ENGINE",
            converter = Converters.ToClusterEngine.class,
            completionCandidates = Converters.ToClusterEngine.class,
            description = "Engine that is to order changes: corosync or raft.")
    private Engine target;

    @Mixin private NodeMountOption mountPoint;

    @Option(
            names = "--dry-run",
            description =
                    "Only check whether all nodes reach each other on each link, and show the"
                            + " plan.")
    private boolean dryRun;

    @Mixin private YesOption yes;
    @Mixin private JsonOption json;

    private List<Node> shown; // null before the first plan

    @Override
    protected void run() throws IOException {
        LiveMount mount = LiveMount.served(mountPoint.path());
        requireWhole(mount);
        if (target == Engine.NETTY) {
            DaemonCommands.at(mount.point())
                    .raftWarning()
                    .ifPresent(warning -> err.println("warning: " + warning));
        }
        MembershipFile membership = new MembershipFile(mount.membershipFiles());
        Map<String, String> others = removedFirst(mount, membership.read());
        if (!dryRun) {
            confirm(others.keySet());
        }
        Plan plan;
        try (Interruption interruption = new Interruption()) {
            plan = decide(mount, interruption, dryRun || !others.isEmpty());
            if (plan.ready && !dryRun && !others.isEmpty()) {
                for (Map.Entry<String, String> other : others.entrySet()) {
                    membership.remove(other.getKey());
                    err.println(other.getKey() + " is removed first, because " + other.getValue());
                }
                Polling.await(
                        GONE_WITHIN,
                        () -> membersWithoutMount(LiveMount.at(mount.point())).isEmpty());
                plan = decide(mount, interruption, false);
            }
        }
        if (plan.changed) {
            awaitChange(mount.point());
        }
        if (json.isWanted()) {
            Facts.print(plan, true, out);
        } else {
            out.println(
                    plan.changed
                            ? "the cluster uses the engine " + target.title()
                            : "nothing was changed" + (plan.ready ? ": dry run" : ""));
        }
        exitStatus = plan.ready ? 0 : 1;
    }

    /** Asks before the nodes are checked, because their answers are valid only for a moment. */
    private void confirm(Set<String> removed) throws UserException {
        String removal =
                removed.isEmpty()
                        ? ""
                        : "This removes %s from the cluster. "
                                .formatted(String.join(", ", removed));
        err.flush();
        yes.ask(removal + "Switch all nodes to " + target.title() + "?");
    }

    /** Asks all nodes, shows the plan, and lets the cluster decide if it can. */
    private Plan decide(LiveMount mount, Interruption interruption, boolean isCheck)
            throws IOException {
        SharedFiles files = mount.membershipFiles();
        OrderStatus.Cluster cluster = mount.status().order().cluster();
        String self = mount.status().daemon().node();
        if (target == Engine.NETTY && !isCheck) {
            openPort(files, self); // first, because the nodes check whether they reach each other
        }
        long startNanos = System.nanoTime();
        ProgressLine progress = ProgressLine.on(err, "asking all nodes");
        LongConsumer pause =
                nanos -> {
                    interruption.check();
                    progress.advance(System.nanoTime() - startNanos, Switchover.ANSWER_NANOS_MAX);
                    LockSupport.parkNanos(nanos);
                };
        try (Switchover switchover = Switchover.begin(files, target, pause)) {
            Map<String, NodeReadiness> answers = switchover.answers();
            progress.close();
            List<Node> nodes = new ArrayList<>();
            for (Member node : switchover.conf().nodes()) {
                NodeReadiness answer = answers.get(node.name());
                String trouble = answer == null ? NO_ANSWER : answer.trouble();
                List<String> links =
                        switchover.conf().links().of(node).stream().map(LinkAddress::host).toList();
                nodes.add(new Node(node.name(), node.address(), links, node.port(), trouble));
            }
            boolean isReady = nodes.stream().allMatch(node -> node.trouble.isEmpty());
            Plan plan =
                    new Plan(
                            cluster.name(),
                            word(engineOf(cluster)),
                            word(target),
                            nodes,
                            switchover.withoutEffect(),
                            isReady,
                            isReady && !isCheck);
            if (!json.isWanted() && !nodes.equals(shown)) {
                Facts.print(plan.between(engineOf(cluster), target), false, out);
                out.flush();
                shown = nodes;
            }
            if (plan.changed) {
                answers = switchover.fillJournals(answers);
                progress.close();
                NodeStatus now = LiveMount.at(mount.point()).status();
                interruption.check();
                long answered = answers.get(self).lastIndex();
                switchover.decide(answers, now.journal().lastIndex() - answered);
            }
            return plan;
        }
    }

    private static Engine engineOf(OrderStatus.Cluster cluster) {
        return cluster.isCorosync() ? Engine.COROSYNC : Engine.NETTY;
    }

    private static String word(Engine engine) {
        return engine.name().toLowerCase(Locale.ROOT);
    }

    /** Those in corosync.conf that must not be there with the next engine, each with the reason. */
    private Map<String, String> removedFirst(LiveMount mount, CorosyncConf conf) {
        Map<String, String> reasons = new LinkedHashMap<>();
        for (String member : membersWithoutMount(mount)) {
            reasons.put(member, "Corosync supports no witness or standby");
        }
        if (target == Engine.COROSYNC) {
            for (String node : conf.separatedNodes()) {
                reasons.put(node, "it was separated, and Corosync would count its vote");
            }
        }
        return reasons;
    }

    private static List<String> membersWithoutMount(LiveMount mount) {
        return mount.status().order().members().stream()
                .filter(member -> member.kind() != null)
                .map(OrderStatus.Member::name)
                .toList();
    }

    private void requireWhole(LiveMount mount) throws UserException {
        OrderStatus order = mount.status().order();
        if (order.inCluster().isEmpty()) {
            throw new UserException(mount.point() + ": this node is not in a cluster");
        }
        OrderStatus.Cluster cluster = order.cluster();
        if (engineOf(cluster) == target) {
            throw new UserException("the cluster uses the engine " + target.title() + " already");
        }
        if (!cluster.quorate()) {
            throw new UserException(
                    "the cluster has no quorum: start more of its nodes, then try again");
        }
        String offline =
                order.members().stream()
                        .filter(member -> !member.online())
                        .map(OrderStatus.Member::name)
                        .collect(Collectors.joining(", "));
        if (!offline.isEmpty()) {
            throw new UserException(
                    "%s: not online; start jpmxcfs there, or remove the node from the cluster, then try again"
                            .formatted(offline));
        }
    }

    /** Opens the new engine's port in Proxmox's firewall, as for a new cluster. */
    private static void openPort(SharedFiles files, String node) throws IOException {
        CorosyncConf conf = new MembershipFile(files).read();
        PortRules.writeLocked(files, conf.member(node).map(conf.links()::of).orElse(List.of()));
    }

    private void awaitChange(Path point) throws IOException {
        Predicate<NodeStatus> isDone = status -> isChanged(status) && status.quorate();
        NodeStatus now = Polling.until(CHANGED_WITHIN, () -> LiveMount.at(point).status(), isDone);
        if (!isDone.test(now)) {
            throw failureOfChange(now);
        }
    }

    private static RefusedException failureOfChange(NodeStatus now) {
        if (now.quorate()) {
            return new RefusedException(
                    "the new engine found no quorum, so the cluster kept the old engine",
                    "repeat the command with --dry-run, which checks each node again");
        }
        String why =
                Stream.concat(now.troubles().stream(), now.notes().stream())
                        .collect(Collectors.joining("; "));
        return new RefusedException(
                "the nodes have agreed on the new engine, and " + why,
                "'jpmxcfs cluster status' shows which members are missing");
    }

    private boolean isChanged(NodeStatus now) {
        return now.order().inCluster().filter(used -> engineOf(used) == target).isPresent();
    }

    /**
     * Lets work that a signal interrupts, such as Ctrl-C, undo what it has begun: the program ends
     * only after {@link #close}, or 30 s later.
     */
    private static final class Interruption implements AutoCloseable {
        private static final long UNDO_SECONDS_MAX = 30;

        private final CountDownLatch ended = new CountDownLatch(1);
        private final Thread atExit = new Thread(this::awaitEnd, "interruption");
        private volatile boolean isRequested;

        Interruption() {
            Runtime.getRuntime().addShutdownHook(atExit);
        }

        /** Ends the work with a line for the user if there was a signal. */
        void check() {
            if (isRequested) {
                throw new UncheckedIOException(
                        new UserException("interrupted: nothing was changed; try again"));
            }
        }

        private void awaitEnd() {
            isRequested = true;
            try {
                ended.await(UNDO_SECONDS_MAX, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() {
            ended.countDown();
            try {
                Runtime.getRuntime().removeShutdownHook(atExit);
            } catch (IllegalStateException exiting) {
                // It runs already.
            }
        }
    }
}
