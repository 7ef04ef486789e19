package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.raft.node.MarkFile;

/** Journal and database of {@code node1}, opened by the rules of a start, without a mount. */
record StartedNode(
        DataDirectory data,
        ChronicleJournal journal,
        Materializer materializer,
        AutoCloseable afterwards,
        List<String> told)
        implements AutoCloseable {
    static final String NAME = "node1";

    /**
     * Starts it.
     *
     * @param host the {@code corosync.conf} of its machine; null for none
     */
    static StartedNode start(Path dir, byte[] host, String bootId) throws IOException {
        DataDirectory data = new DataDirectory(dir);
        List<String> told = new ArrayList<>();
        Recovery recovery =
                new Recovery(
                        data,
                        StoredNode.SETTINGS,
                        bootId,
                        InstantSource.system(),
                        told::add,
                        ProgressListener.NONE);
        Conf conf = host == null ? Conf.NONE : Conf.of(host);
        Optional<MarkFile> marks =
                NodeState.isMember(data)
                        ? Optional.of(MarkFile.open(data.mark()))
                        : Optional.empty();
        StartFacts found =
                recovery.examination().find(NAME, Engine.AUTO, conf, marks.map(member -> "home"));
        Recovery.Opened opened = recovery.open(StartDecision.of(found), conf.content(), marks);
        return new StartedNode(
                data, opened.journal(), opened.materializer(), opened.afterwards(), told);
    }

    /** The tree as of an entry of its journal; its contents are gone. */
    Tree treeAt(long index) throws IOException {
        try (Timeline past = past();
                Replayer then = past.at(index, ProgressListener.NONE)) {
            return then.tree();
        }
    }

    /** Its past states. */
    Timeline past() throws IOException {
        return Timeline.open(journal, journal.id(), data.base(), null);
    }

    @Override
    public void close() throws IOException {
        try (journal) {
            materializer.close();
        }
        try {
            afterwards.close();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    /** A {@code corosync.conf} with these nodes. */
    static byte[] conf(String... names) {
        StringBuilder text =
                new StringBuilder("totem {\n  cluster_name: home\n  config_version: 1\n}\n");
        text.append("nodelist {\n");
        for (String name : names) {
            String id = name.substring("node".length());
            text.append("  node {\n    name: " + name + "\n    nodeid: " + id + "\n");
            text.append("    ring0_addr: 10.0.0." + id + "\n  }\n");
        }
        return text.append("}\n").toString().getBytes();
    }
}
