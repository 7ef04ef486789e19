package org.jpmxcfs.fuse.cli.commands;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jpmxcfs.fuse.cli.hosted.ReadingCommand;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.text.ClusterText;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.node.NodeConfig;
import org.jpmxcfs.fuse.status.NodeStatus;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "status",
        customSynopsis = "jpmxcfs status [-hV] [--json] [--watch] [MOUNTPOINT]",
        description = {
            "Show the status of a mount and its daemon, or list all mounts.",
            "Without MOUNTPOINT or --mount, it lists all mounts of this machine."
        },
        footer = {"  jpmxcfs status", "  jpmxcfs status /mnt/pve --watch"})
public final class StatusCommand extends PrintingCommand implements ReadingCommand {
    private static final Duration LOOK_AGAIN_AFTER = Duration.ofSeconds(2);
    private static final String CLEAR_SCREEN = "\033[H\033[2J";

    @Mixin private NodeMountOption mountPoint;

    @Option(names = "--watch", description = "Repeat every two seconds, until interrupted.")
    private boolean isWatched;

    @Mixin private JsonOption json;

    @Override
    public boolean onlyReads() {
        return !isWatched;
    }

    @Override
    protected void run() throws UserException {
        if (isWatched) {
            watch();
        } else {
            show();
        }
    }

    // Repeats until the output is closed; a mount that is missing may return.
    private void watch() {
        boolean isScreen = Terminal.isAt(Terminal.OUTPUT) && !json.isWanted();
        while (!out.checkError() && !Thread.currentThread().isInterrupted()) {
            out.print(isScreen ? CLEAR_SCREEN : "");
            try {
                show();
            } catch (UserException away) {
                note(away.getMessage());
            }
            out.flush();
            LockSupport.parkNanos(LOOK_AGAIN_AFTER.toNanos());
        }
    }

    private void show() throws UserException {
        if (mountPoint.given().isEmpty()) {
            LiveMount.All mounts = LiveMount.all();
            list(mounts, json.isWanted(), out);
            if (!json.isWanted()) {
                out.flush();
                mounts.dead().forEach(point -> note(LiveMount.deadMountAdvice(point)));
                mounts.live().stream()
                        .filter(LiveMount::isObserved)
                        .forEach(mount -> mount.status().whyNotRecording().ifPresent(this::note));
            }
        } else {
            show(mountPoint.find().status(), json.isWanted(), out);
        }
    }

    static void show(NodeStatus status, boolean asJson, PrintWriter out) {
        ObjectNode shown = StatusJson.tree(status);
        if (!asJson) {
            shown.remove("hasQuorum");
            if (!status.isPast()) {
                shown.put("quorate", status.hasQuorum());
            }
            shown.remove("members"); // 'jpmxcfs cluster status' has a table of them
            shown.remove("authors"); // 'jpmxcfs health' has them in words
            if (shown.get("journal") instanceof ObjectNode journal) {
                rename(journal, "historySeconds", "changesReachBackSeconds");
                rename(journal, "expectedHistorySeconds", "changesWillReachBackSeconds");
                rename(journal, "ageSeconds", "runtimeStateReachesBackSeconds");
            }
            if (status.order().inCluster().isPresent()) {
                shown.set("cluster", ClusterText.of(status.order()));
            }
        }
        Facts.print(shown, asJson, out);
    }

    private static void rename(ObjectNode object, String name, String newName) {
        if (object.has(name)) {
            object.set(newName, object.remove(name));
        }
    }

    static void list(LiveMount.All mounts, boolean asJson, PrintWriter out) throws UserException {
        if (mounts.live().isEmpty() && !mounts.denied().isEmpty()) {
            throw LiveMount.denial(mounts.denied().get(0));
        }
        if (asJson) {
            Facts.print(tree(mounts), true, out);
            return;
        }
        if (mounts.live().isEmpty()
                && mounts.silent().isEmpty()
                && (LiveMount.isLeftToPmxcfs()
                        || MountPoints.isPmxcfsAt(NodeConfig.Mount.POINT_OF_SYSTEM))) {
            throw new UserException(LiveMount.observerAdvice());
        }
        if (mounts.live().isEmpty() && mounts.silent().isEmpty() && mounts.dead().isEmpty()) {
            throw new UserException(
                    "jpmxcfs is not mounted on this machine; mount it with "
                            + DaemonCommands.of(DataDirectory.usual()).start());
        }
        List<Row> rows = new ArrayList<>();
        mounts.live().forEach(mount -> rows.add(Row.of(mount)));
        mounts.silent().forEach(point -> rows.add(Row.of(point, "not answering")));
        mounts.dead().forEach(point -> rows.add(Row.of(point, "dead")));
        mounts.denied().forEach(point -> rows.add(Row.of(point, "no permission, run it as root")));
        Facts.printTable(rows, out, "mount", "node", "state", "process", "data");
    }

    /** All mounts; the fields of the main one stand beside them, for programs that know only it. */
    static ObjectNode tree(LiveMount.All mounts) {
        ObjectNode all =
                mounts.main()
                        .map(mount -> StatusJson.tree(mount.status()))
                        .orElseGet(JsonNodeFactory.instance::objectNode);
        ArrayNode array = all.putArray("mounts");
        mounts.live().forEach(mount -> array.add(StatusJson.tree(mount.status())));
        addPoints(all.putArray("silent"), mounts.silent());
        addPoints(all.putArray("dead"), mounts.dead());
        addPoints(all.putArray("denied"), mounts.denied());
        return all;
    }

    private static void addPoints(ArrayNode array, List<Path> points) {
        points.forEach(point -> array.add(point.toString()));
    }

    private record Row(String mount, String node, String state, Long process, String data) {
        static Row of(Path point, String state) {
            return new Row(point.toString(), "", state, null, "");
        }

        static Row of(LiveMount mount) {
            NodeStatus status = mount.status();
            return new Row(
                    mount.point().toString(),
                    status.daemon().node(),
                    stateOf(mount),
                    status.daemon().processId(),
                    status.daemon().dataDir());
        }

        private static String stateOf(LiveMount mount) {
            NodeStatus status = mount.status();
            if (status.isPast()) {
                return "past, read-only";
            }
            if (!status.hasQuorum() && status.whyPmxcfsIsUnusable().isEmpty()) {
                return "no quorum";
            }
            boolean isPaused = mount.isObserved() && status.whyNotRecording().isPresent();
            return isPaused ? "not recording" : mount.activity();
        }
    }
}
