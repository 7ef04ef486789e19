package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.transport.corosync.conf.ConfiguredCluster;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;

/**
 * What a start finds; {@link StartDecision} says what follows from it.
 *
 * @param engine what the options ask for
 * @param tree the {@code corosync.conf} of the tree
 * @param host the {@code corosync.conf} that Corosync of this machine reads
 * @param ownCluster name of the cluster of this program's own that the node is a member of
 */
public record StartFacts(
        String nodeName,
        Engine engine,
        Stored stored,
        Conf tree,
        Conf host,
        Optional<String> ownCluster) {

    /** Whether the tree can be rebuilt from the journal. */
    public enum Journal {
        MISSING,
        WHOLE,
        /** Entries are damaged, or the state that it begins with is. */
        DAMAGED
    }

    /** With the reason why the stored tree cannot be served, and the remedy; empty if it can. */
    public record Stored(DatabaseVerdict database, Journal journal, String refusal) {}

    public StartFacts withTree(Tree opened) {
        return new StartFacts(nodeName, engine, stored, Conf.in(opened), host, ownCluster);
    }

    /**
     * A {@code corosync.conf}. One that cannot be read never means that there is no cluster.
     *
     * @param text the whole file in the form of {@link Names}; empty if there is none
     * @param fault why it cannot be read, in one line; empty if it can
     */
    public record Conf(Optional<String> text, Optional<ConfiguredCluster> parsed, String fault) {
        public static final Conf NONE = new Conf(Optional.empty(), Optional.empty(), "");

        /** A file that may be there: that of a tree which is not open yet. */
        public static final Conf UNREAD =
                new Conf(Optional.of(""), Optional.empty(), "not read yet");

        /** The machine's file for a daemon that must use neither the file nor Corosync. */
        public static final Conf WITHHELD =
                new Conf(
                        Optional.empty(),
                        Optional.empty(),
                        "only the system's jpmxcfs daemon may use this file");

        public static Conf of(byte[] content) {
            Optional<String> text = Optional.of(Names.ofBytes(content));
            try {
                ConfiguredCluster read = ConfiguredCluster.read(content);
                return read.nodes().isEmpty()
                        ? new Conf(text, Optional.empty(), "corosync.conf lists no nodes")
                        : new Conf(text, Optional.of(read), "");
            } catch (CorosyncException e) {
                return new Conf(text, Optional.empty(), e.getMessage());
            }
        }

        public static Conf in(Tree tree) {
            Attributes file = tree.find(CorosyncConf.PATH);
            return file == null || file.isDirectory()
                    ? NONE
                    : of(tree.content(file.inode()).toBytes());
        }

        /** The file of the machine. That of Debian has only loopback addresses, and is none. */
        public static Conf ofHost(Path file) {
            try {
                Conf found = of(Files.readAllBytes(file));
                boolean isExample =
                        found.parsed().isPresent()
                                && found.nodes().stream()
                                        .allMatch(node -> node.address().startsWith("127."));
                return isExample ? NONE : found;
            } catch (NoSuchFileException missing) {
                return NONE;
            } catch (IOException e) {
                return new Conf(Optional.of(""), Optional.empty(), e.toString());
            }
        }

        public Optional<byte[]> content() {
            return text.map(Names::toBytes);
        }

        public boolean namesOthers(String nodeName) {
            return text.isPresent()
                    && (!parsed.isPresent()
                            || nodes().stream().anyMatch(n -> !n.name().equals(nodeName)));
        }

        /** Whether both may be files of one cluster. */
        boolean isOfClusterOf(Conf other, String nodeName) {
            return !parsed.isPresent()
                    || !other.parsed().isPresent()
                    || clusterName().equals(other.clusterName())
                    || nodes().stream()
                            .filter(node -> !node.name().equals(nodeName))
                            .anyMatch(node -> other.hasNode(node.id(), node.name()));
        }

        private boolean hasNode(int id, String name) {
            return nodes().stream().anyMatch(n -> n.id() == id && n.name().equals(name));
        }

        public boolean isNewerThan(Conf other) {
            return parsed.isPresent()
                    && other.parsed().isPresent()
                    && parsed.get().version() > other.parsed.get().version();
        }

        /** Empty if it cannot be read. */
        public String clusterName() {
            return parsed.map(ConfiguredCluster::name).orElse("");
        }

        private List<ConfiguredCluster.Node> nodes() {
            return parsed.map(ConfiguredCluster::nodes).orElse(List.of());
        }
    }
}
