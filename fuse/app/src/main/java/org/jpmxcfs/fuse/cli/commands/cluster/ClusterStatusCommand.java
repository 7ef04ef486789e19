package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.text.ClusterText;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.status.CorosyncStatus;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "status",
        description = "Show every member of the cluster as this node sees it.",
        footer = {
            "  jpmxcfs cluster status",
            "  jpmxcfs cluster status --mount=/mnt/pve --verify --json"
        })
public final class ClusterStatusCommand extends PrintingCommand implements ReadingCommand {
    private static final Duration VERIFIED_WITHIN = Duration.ofSeconds(60);
    private static final String[] COLUMNS = {
        "name",
        "id",
        "address",
        "port",
        "kind",
        "role",
        "online",
        "appliedIndex",
        "lag",
        "roundTripMicros",
        "digest",
        "digestIndex",
        "certificateEndTime",
        "version"
    };

    private record LinkRow(String name, int link, String address, String state) {}

    @Mixin private NodeMountOption mountPoint;
    @Mixin private JsonOption json;

    @Option(
            names = "--verify",
            description =
                    "Compare names, attributes and contents of all files on all members that are"
                            + " online: each computes a SHA-256 over its tree at the same entry.")
    private boolean verify;

    @Override
    public boolean onlyReads() {
        return !verify;
    }

    @Override
    protected void run() throws IOException {
        LiveMount mount = LiveMount.served(mountPoint.path());
        requireCluster(mount);
        exitStatus = show(verify ? verified(mount) : mount, json.isWanted(), out);
    }

    private static void requireCluster(LiveMount mount) throws UserException {
        if (mount.status().order().inCluster().isEmpty()) {
            throw new UserException(
                    "%s: this node is not in a cluster; create a cluster with 'jpmxcfs cluster create NAME', or join one with 'jpmxcfs cluster join'"
                            .formatted(mount.point()));
        }
    }

    private static int show(LiveMount mount, boolean asJson, PrintWriter out) {
        OrderStatus status = mount.status().order();
        if (asJson) {
            ObjectNode shown = StatusJson.treeOf(status.cluster());
            shown.put("hasQuorum", mount.status().hasQuorum());
            shown.set("members", StatusJson.tree(status).get("members"));
            Facts.print(shown, true, out);
        } else {
            Facts.print(ClusterText.of(status), out);
            out.println();
            Facts.printTable(status.members(), out, COLUMNS);
            printLinks(status, out);
            printTroubles(status, out);
            printVerification(status, out);
        }
        return status.isAlike() ? 0 : 1;
    }

    private static LiveMount verified(LiveMount mount) throws IOException {
        long previous = mount.status().order().cluster().verifiedIndex();
        mount.ask(new Request.Verify());
        Polling.Look<Boolean, IOException> answers =
                () -> LiveMount.at(mount.point()).status().order().isVerifiedAfter(previous);
        if (!Polling.await(VERIFIED_WITHIN, answers)) {
            throw new UserException(
                    "%s: not every member that is online has answered within %d s; see 'jpmxcfs cluster status' and try again"
                            .formatted(mount.point(), VERIFIED_WITHIN.toSeconds()));
        }
        return LiveMount.at(mount.point());
    }

    private static void printVerification(OrderStatus status, PrintWriter out) {
        List<String> left =
                status.cluster() instanceof CorosyncStatus corosync
                        ? corosync.verification().leftDuringVerification()
                        : List.of();
        if (!left.isEmpty()) {
            out.printf(
                    "%nLeft the cluster during the comparison: %s. A member leaves when its tree"
                            + " differs, and receives the cluster's tree when it returns.%n",
                    String.join(", ", left));
        } else if (!status.isAlike()) {
            out.printf(
                    "%nThe trees differ. A member that differs from the majority replaces its tree"
                            + " with a copy from another member.%n");
        }
    }

    private static void printLinks(OrderStatus status, PrintWriter out) {
        if (status.members().stream().allMatch(member -> member.links().size() < 2)) {
            return;
        }
        List<LinkRow> rows = new ArrayList<>();
        for (OrderStatus.Member member : status.members()) {
            for (OrderStatus.Link link : member.links()) {
                String state = link.up() == null ? null : link.up() ? "up" : "down";
                rows.add(new LinkRow(member.name(), link.link(), link.address(), state));
            }
        }
        out.println();
        Facts.printTable(rows, out, "name", "link", "address", "state");
    }

    private static void printTroubles(OrderStatus status, PrintWriter out) {
        List<String> troubles = new ArrayList<>();
        for (OrderStatus.Member member : status.members()) {
            if (member.linkTrouble() != null) {
                troubles.add("no link to " + member.name() + ": " + member.linkTrouble());
            }
            member.refusal()
                    .ifPresent(why -> troubles.add(member.name() + " takes no changes: " + why));
            troubles.addAll(member.linkFaults());
            member.clockTrouble().ifPresent(troubles::add);
        }
        if (!troubles.isEmpty()) {
            out.println();
            troubles.forEach(trouble -> out.println(trouble));
        }
    }
}
