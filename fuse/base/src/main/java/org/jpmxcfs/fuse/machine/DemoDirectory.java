package org.jpmxcfs.fuse.machine;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.util.ShellWord;

/** The directory of {@code cluster demo}, which holds all files of its three nodes. */
public record DemoDirectory(Path path) {
    public static final List<String> NODES = List.of("node1", "node2", "node3");

    /** The demo that has a node at this mount point. */
    public static Optional<DemoDirectory> ofMount(Path point) {
        return parentOfNode(point).map(DemoDirectory::new).filter(DemoDirectory::exists);
    }

    /** The demo that has a node with this data directory. */
    public static Optional<DemoDirectory> ofData(Path data) {
        return parentOfNode(data)
                .map(Path::getParent)
                .map(DemoDirectory::new)
                .filter(demo -> data.startsWith(demo.data()) && demo.exists());
    }

    private static Optional<Path> parentOfNode(Path path) {
        return Optional.ofNullable(path.getParent())
                .filter(_ -> NODES.contains(path.getFileName().toString()));
    }

    /** Whether root or this user has made a demo here. Others must not redirect a socket. */
    public boolean exists() {
        return DaemonUser.ownerOf(runDir()).stream()
                .anyMatch(uid -> uid == DaemonUser.ROOT.uid() || uid == DaemonUser.CURRENT.uid());
    }

    /** Marks the directory as a demo, and replaces {@code /run} for its daemons. */
    public Path runDir() {
        return path.resolve(".jpmxcfs-demo");
    }

    /** Exists once all nodes have joined. */
    public Path completeMarker() {
        return runDir().resolve("complete");
    }

    /** Has the port of the web UI, so that a bookmark or a tunnel outlasts a restart. */
    public Path webPortFile() {
        return runDir().resolve("web-port");
    }

    /** The parent of the data directories. */
    public Path data() {
        return path.resolve("data");
    }

    public Path data(String node) {
        return data().resolve(node);
    }

    public Path mountPoint(String node) {
        return path.resolve(node);
    }

    public Path socket(String node) {
        return runDir().resolve(node + ".socket");
    }

    public Path log(String node) {
        return path.resolve(node + ".log");
    }

    public Path pidFile(String node) {
        return path.resolve(node + ".pid");
    }

    /** The command that starts the nodes that are down. */
    public String startCommand() {
        return "jpmxcfs cluster demo " + ShellWord.of(path);
    }
}
