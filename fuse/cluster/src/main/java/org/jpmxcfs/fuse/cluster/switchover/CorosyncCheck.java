package org.jpmxcfs.fuse.cluster.switchover;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.cpg.Corosync;
import org.jpmxcfs.transport.corosync.cpg.CorosyncCallException;
import org.jpmxcfs.transport.corosync.cpg.CpgGroup;
import org.jpmxcfs.transport.corosync.cpg.QuorumTracker;
import org.jpmxcfs.transport.corosync.wire.GroupMember;

/** Whether Corosync of this machine could order the changes, and whether it does so elsewhere. */
final class CorosyncCheck {
    private static final long ANSWER_SECONDS_MAX = 5;

    private CorosyncCheck() {}

    /** Why Corosync cannot order the changes of this cluster, in one line; empty if it can. */
    static String trouble(CorosyncConf conf) {
        CompletableFuture<String> trouble = new CompletableFuture<>();
        QuorumTracker.Listener listener =
                new QuorumTracker.Listener() {
                    @Override
                    public void changed(boolean isQuorate, long ring, List<Integer> nodeIds) {
                        trouble.complete(describe(conf, isQuorate, nodeIds));
                    }

                    @Override
                    public void lost(String reason) {
                        trouble.complete("Corosync on this node has stopped: " + reason);
                    }
                };
        try {
            QuorumTracker tracker = new QuorumTracker(Corosync.load(), listener);
            try {
                return trouble.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            } finally {
                tracker.close();
            }
        } catch (CorosyncCallException e) {
            return "Corosync cannot be reached on this node (" + e.getMessage() + "): start it";
        } catch (TimeoutException | ExecutionException e) {
            return "Corosync on this node does not answer";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "this node is stopping";
        }
    }

    static String describe(CorosyncConf conf, boolean isQuorate, List<Integer> present) {
        String missing =
                conf.nodes().stream()
                        .filter(node -> !present.contains(node.id()))
                        .map(Member::name)
                        .collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            return "Corosync on this node cannot reach %s: run 'corosync-cfgtool -R', or 'systemctl restart corosync' there if that does not help"
                    .formatted(missing);
        }
        if (isQuorate) {
            return "";
        }
        // All members are present, so Corosync expects the votes of nodes that have left.
        String removals =
                conf.separatedNodes().stream()
                        .map(node -> "'jpmxcfs node remove %s', ".formatted(ShellWord.of(node)))
                        .collect(Collectors.joining());
        return removals.isEmpty()
                ? "Corosync on this node has no quorum: run 'corosync-cfgtool -R', or 'systemctl restart corosync' on all nodes if that does not help"
                : "Corosync on this node has no quorum, because it counts the votes of separated nodes: run %sand then 'corosync-cfgtool -R'"
                        .formatted(removals);
    }

    /** Ids of those of the given nodes with a process in a group; empty if that is unknown. */
    static Set<Integer> present(List<Member> nodes, String group) {
        try {
            return configured(nodes, CpgGroup.members(group));
        } catch (CorosyncCallException unknown) {
            return Set.of();
        }
    }

    // A node that corosync.conf does not name has no vote, whatever runs there.
    static Set<Integer> configured(List<Member> nodes, List<GroupMember> processes) {
        Set<Integer> ids = new HashSet<>(GroupMember.nodeIds(processes));
        ids.retainAll(nodes.stream().map(Member::id).toList());
        return ids;
    }
}
