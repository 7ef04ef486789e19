package org.jpmxcfs.bench.disturbance;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.it.TypedCommand;
import org.jpmxcfs.fuse.it.cluster.Member;
import org.jpmxcfs.fuse.it.cluster.ServiceSeparation;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * A Raft member as the {@link ClusterOperator} sees it: its commands, and what it says of itself.
 */
record OperatedNode(DisturbedNode node, Member member) {
    private static final int LOGGED_CHARS_MAX = 400;

    /** Where a command finds the node. */
    enum On {
        MOUNT,
        DATA
    }

    String name() {
        return member.name();
    }

    Daemon daemon() {
        return member.daemon();
    }

    OrderStatus order() throws IOException {
        return daemon().status().order();
    }

    boolean isLeader() throws IOException {
        return order().inCluster().filter(cluster -> cluster.role().equals("leader")).isPresent();
    }

    Set<String> voters() throws IOException {
        return order().members().stream()
                .filter(one -> Boolean.TRUE.equals(one.voter()))
                .map(OrderStatus.Member::name)
                .collect(Collectors.toSet());
    }

    /** Whether its {@code corosync.conf} has the other node. */
    boolean lists(OperatedNode other) throws IOException {
        byte[] file = Files.readAllBytes(node.path(CorosyncConf.PATH));
        return CorosyncConf.parse(file).member(other.name()).isPresent();
    }

    boolean acceptsWrite() {
        return DisturbedRun.takesChange(node.path("barrier"));
    }

    boolean isHealthOk() {
        return runQuietly(On.MOUNT, "health").status() == 0;
    }

    /** Runs a command on its host, and logs the outcome. */
    CommandRun run(On place, String... words) {
        return logged(runQuietly(place, words), words);
    }

    /** Runs {@code node separate}, which stops the daemon, until the condition holds. */
    CommandRun separate(Callable<Boolean> shouldKill) throws Exception {
        return logged(
                new ServiceSeparation(member, node::stop).runUntil(shouldKill), "node", "separate");
    }

    /** Types {@code cluster leave} on a terminal, and answers a question with no. */
    CommandRun typeLeave() throws IOException, InterruptedException {
        String line =
                "'%s' cluster leave --to-local --node=%s --data-dir='%s'"
                        .formatted(Daemon.launcher(), name(), daemon().data());
        TypedCommand typed = TypedCommand.of(line, "n");
        return logged(new CommandRun(typed.status(), typed.shown(), ""), "cluster", "leave");
    }

    private CommandRun logged(CommandRun run, String... words) {
        String said = (run.err() + run.out()).strip().replaceAll("\\R", " ");
        ClusterOperator.log(
                "%s$ %s %s: status %d: %s"
                        .formatted(
                                name(),
                                words[0],
                                words.length > 1 ? words[1] : "",
                                run.status(),
                                said.substring(0, Math.min(said.length(), LOGGED_CHARS_MAX))));
        return run;
    }

    /** Starts a command as a process, and kills it as soon as its first effect shows. */
    void interrupt(Callable<Boolean> hasBegun, On place, String... words) throws Exception {
        Process command =
                place == On.MOUNT
                        ? daemon().startOnMount(words)
                        : daemon().startOnData(daemon().beside("command.out"), words);
        try {
            while (command.isAlive() && !hasBegun.call()) {
                Thread.sleep(1);
            }
        } finally {
            command.destroyForcibly();
        }
        ClusterOperator.log(
                "%s$ %s %s: interrupted, status %d"
                        .formatted(name(), words[0], words[1], command.waitFor()));
    }

    /** The files of its journal, the oldest first. */
    List<Path> segments() throws IOException {
        try (Stream<Path> files = Files.list(daemon().data("journal"))) {
            return files.filter(file -> file.toString().matches(".*[.]cq4([.]gz)?"))
                    .sorted()
                    .toList();
        }
    }

    private CommandRun runQuietly(On place, String... words) {
        String option =
                place == On.MOUNT ? "--mount=" + node.path("") : "--data-dir=" + daemon().data();
        String[] all = Stream.concat(Stream.of(words), Stream.of(option)).toArray(String[]::new);
        return member.host().inside(() -> InProcess.run(all));
    }
}
