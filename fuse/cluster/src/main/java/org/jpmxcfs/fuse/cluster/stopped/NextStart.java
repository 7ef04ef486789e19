package org.jpmxcfs.fuse.cluster.stopped;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.StoredMember;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.Recovery;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StartFacts;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.sqlite.Backups;

/** Predicts what a start without options does with a data directory, and changes nothing in it. */
public final class NextStart {
    private NextStart() {}

    /**
     * Looks at copies of the files, since SQLite changes what lies beside a database when it is
     * read.
     */
    public static StartDecision of(DataDirectory data, String nodeName, Path hostConfig)
            throws IOException {
        NodeRecord node = NodeRecord.of(data);
        if (node.state().equals(new NodeState.Member(true))) {
            return StartDecision.refused(StoredMember.servedAlone(data));
        }
        Path directory = Files.createTempDirectory("jpmxcfs-check");
        DataDirectory copy = new DataDirectory(directory);
        try {
            copy(data, node, copy);
            Recovery recovery = Recovery.withDefaults(copy, told -> {});
            StartFacts.Stored stored = recovery.examination().examine();
            return StartDecision.of(
                    new StartFacts(
                            nodeName,
                            Engine.AUTO,
                            stored,
                            recovery.examination().storedConf(stored),
                            Conf.ofHost(hostConfig),
                            node.state() instanceof NodeState.Member
                                    ? Optional.of(ClusterFiles.in(copy).load().clusterName())
                                    : Optional.empty()));
        } finally {
            FileTree.delete(directory);
        }
    }

    private static void copy(DataDirectory data, NodeRecord node, DataDirectory copy)
            throws IOException {
        boolean isServed = DataDirLock.mountPoint(data).isPresent();
        if (isServed) {
            Backups.copyWhole(data.database(), copy.database()); // the daemon writes it
        }
        List<Path> files = new ArrayList<>(data.treeFiles());
        files.add(data.cluster());
        for (Path file : files) {
            Optional<Path> source = node.source(data, file);
            Path target = copy.path().resolve(file.getFileName());
            boolean isDatabase = file.toString().startsWith(data.database().toString());
            if (source.isEmpty() || isServed && isDatabase) {
                continue;
            }
            if (isDatabase || file.equals(data.fingerprint())) {
                Files.copy(source.get(), target, StandardCopyOption.COPY_ATTRIBUTES);
            } else {
                Files.createSymbolicLink(target, source.get().toAbsolutePath());
            }
        }
    }
}
