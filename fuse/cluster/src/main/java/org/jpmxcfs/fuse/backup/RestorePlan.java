package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.backup.Manifest.Kind;
import org.jpmxcfs.fuse.backup.Manifest.StoredFile;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.log.util.UserException;

/** What a restoration changes on a machine. */
public record RestorePlan(
        Manifest manifest, TreeSource tree, List<FileChange> files, List<String> warnings) {
    private static final String HOSTS = "/etc/hosts";
    private static final String CONF = "/etc/corosync/corosync.conf";
    private static final Set<String> OF_OLD_CLUSTER = Set.of(CONF, "/etc/corosync/authkey");

    public enum TreeSource {
        /** It keeps the one that it has. */
        UNCHANGED,
        /** The archive: the node serves alone. */
        ARCHIVE,
        /** The other members of its cluster. It waits for them, however long they are silent. */
        CLUSTER,
        /** The archive, for a new cluster of this node alone. */
        ARCHIVE_FOR_NEW_CLUSTER
    }

    public enum State {
        SAME("same"),
        MISSING("missing here"),
        /** It is replaced, and the present one is kept. */
        DIFFERENT("differs"),
        /** Something else than a regular file is there, or a link leads to it: it is left alone. */
        NO_FILE("is a link or directory here, and is left alone");

        private final String text;

        State(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    public record FileChange(StoredFile file, String path, State state) {
        public boolean isWritten() {
            return state == State.MISSING || state == State.DIFFERENT;
        }
    }

    /**
     * Plans the restoration of an archive.
     *
     * @param newCluster whether the cluster is lost as a whole, as the administrator says
     */
    public static RestorePlan of(Manifest manifest, Path root, Set<Part> wanted, boolean newCluster)
            throws IOException {
        TreeSource tree = treeSource(manifest, wanted, newCluster);
        boolean hasAddress =
                manifest.address() == null
                        || wanted.contains(Part.NETWORK)
                        || isOfThisMachine(manifest.address());
        List<FileChange> files =
                compare(manifest, root).stream()
                        .filter(change -> wanted.contains(change.file().part()))
                        .filter(change -> !newCluster || !OF_OLD_CLUSTER.contains(change.path()))
                        .filter(change -> hasAddress || !change.path().equals(HOSTS))
                        .toList();
        if (tree == TreeSource.CLUSTER && manifest.kind() == Kind.COROSYNC) {
            requireOthers(manifest, root, files);
        }
        return new RestorePlan(manifest, tree, files, warnings(manifest, root, hasAddress));
    }

    /** Without a corosync.conf that names others, the node would serve an empty tree alone. */
    private static void requireOthers(Manifest manifest, Path root, List<FileChange> files)
            throws UserException {
        boolean isRestored =
                files.stream().anyMatch(file -> file.isWritten() && file.path().equals(CONF));
        if (!isRestored
                && !Conf.ofHost(root.resolve(CONF.substring(1))).namesOthers(manifest.node())) {
            throw new UserException(
                    "%s of this machine names no other node, so that %s would serve an empty tree alone: copy the file from another node, or add 'corosync' to --only"
                            .formatted(CONF, manifest.node()));
        }
    }

    private static List<String> warnings(Manifest manifest, Path root, boolean hasAddress) {
        List<String> warnings = new ArrayList<>();
        if (!hasAddress) {
            warnings.add(
                    "%s had the address %s, which this machine does not have: %s, or restore the network, too, with --with=network"
                            .formatted(
                                    manifest.node(),
                                    manifest.address(),
                                    manifest.kind() == Kind.SINGLE
                                            ? HOSTS + " is left alone, name the node there"
                                            : "give it that address, by which the cluster knows the node"));
        }
        if (manifest.kind() == Kind.COROSYNC
                && Files.notExists(root.resolve("usr/sbin/corosync"))) {
            warnings.add(
                    "Corosync carries the cluster and is not installed: 'apt install corosync'");
        }
        return warnings;
    }

    /** Whether the node gets another tree, for which its daemon must be stopped. */
    public boolean changesTree() {
        return tree != TreeSource.UNCHANGED;
    }

    public static List<FileChange> compare(Manifest manifest, Path root) throws IOException {
        List<FileChange> files = new ArrayList<>();
        for (StoredFile file : manifest.files()) {
            Optional<String> path = file.systemPath();
            if (path.isPresent()) {
                files.add(new FileChange(file, path.get(), compare(root, path.get(), file)));
            }
        }
        return files;
    }

    private static TreeSource treeSource(Manifest manifest, Set<Part> wanted, boolean newCluster)
            throws UserException {
        boolean isSingle = manifest.kind() == Kind.SINGLE;
        if (newCluster && isSingle) {
            throw new UserException(
                    "%s was in no cluster when it was backed up: restore it without --new-cluster"
                            .formatted(manifest.node()));
        }
        if (!wanted.contains(Part.TREE)) {
            if (newCluster) {
                throw new UserException("--new-cluster needs the tree: add 'tree' to --only");
            }
            return TreeSource.UNCHANGED;
        }
        if (isSingle) {
            return TreeSource.ARCHIVE;
        }
        if (newCluster && manifest.address() == null) {
            throw new UserException(
                    "corosync.conf in the backup names no node %s, so that its address is not known: back the node up with --node=NAME"
                            .formatted(manifest.node()));
        }
        if (newCluster) {
            return TreeSource.ARCHIVE_FOR_NEW_CLUSTER;
        }
        if (manifest.otherNodes().isEmpty()) {
            throw new UserException(
                    "%s was the only node of cluster %s when it was backed up, so that no other node can send it the tree; if none has joined since, add --new-cluster=%s"
                            .formatted(
                                    manifest.node(),
                                    manifest.cluster(),
                                    manifest.cluster().isEmpty() ? "NAME" : manifest.cluster()));
        }
        return TreeSource.CLUSTER;
    }

    private static boolean isOfThisMachine(String address) {
        try {
            return AddressRange.isOfThisMachine(InetAddress.getByName(address));
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private static State compare(Path root, String path, StoredFile file) throws IOException {
        Path place = root.resolve(path.substring(1));
        if (isBehindLink(root, place)) {
            return State.NO_FILE;
        }
        if (!Files.isRegularFile(place, LinkOption.NOFOLLOW_LINKS)) {
            return Files.exists(place, LinkOption.NOFOLLOW_LINKS) ? State.NO_FILE : State.MISSING;
        }
        NodeFiles.Access stored = new NodeFiles.Access(file.mode(), file.owner(), file.group());
        boolean isSame =
                Files.size(place) == file.bytes()
                        && NodeFiles.Access.of(place).equals(stored)
                        && NodeFiles.sha256(place).equals(file.sha256());
        return isSame ? State.SAME : State.DIFFERENT;
    }

    /** Whether a directory above it is a link, which could lead anywhere, or a file. */
    private static boolean isBehindLink(Path root, Path place) {
        for (Path above = place.getParent();
                above != null && !above.equals(root);
                above = above.getParent()) {
            if (Files.exists(above, LinkOption.NOFOLLOW_LINKS)
                    && !Files.isDirectory(above, LinkOption.NOFOLLOW_LINKS)) {
                return true;
            }
        }
        return false;
    }

    public List<String> lines(Path data) {
        List<String> lines = new ArrayList<>();
        files.stream()
                .filter(change -> change.state() != State.SAME)
                .forEach(change -> lines.add(change.path() + ": " + change.state().text()));
        lines.add(data + ": " + treeText());
        return lines;
    }

    /** Whether the running machine gets the host name of the backup, also if its file is there. */
    public boolean setsHostName() {
        return files.stream()
                .anyMatch(change ->
                        change.file().part() == Part.NAME && change.state() != State.NO_FILE);
    }

    /** What to say if the node returns without its history; empty if it does not. */
    public Optional<String> historyLoss() {
        boolean isInBackup =
                manifest.files().stream()
                        .anyMatch(file -> file.name().startsWith(Manifest.JOURNAL));
        if (!changesTree() || (isInBackup && tree == TreeSource.ARCHIVE)) {
            return Optional.empty();
        }
        List<String> places = new ArrayList<>();
        if (tree == TreeSource.CLUSTER) {
            places.add("use another node for those");
        }
        if (isInBackup) {
            places.add(
                    "'jpmxcfs node restore --into=DIR' unpacks the history of the backup, for 'jpmxcfs history --data-dir=DIR'");
        }
        return Optional.of(
                "%s returns without its history, so history, blame and undo here know no earlier change%s"
                        .formatted(
                                manifest.node(),
                                places.isEmpty() ? "" : ": " + String.join("; ", places)));
    }

    private String treeText() {
        String archive = "gets the tree of the backup, with " + manifest.tree().inWords();
        return switch (tree) {
            case UNCHANGED -> "the tree stays";
            case ARCHIVE -> archive;
            case CLUSTER ->
                    "becomes that of %s in cluster %s; the tree comes from %s"
                            .formatted(
                                    manifest.node(),
                                    manifest.cluster(),
                                    String.join(", ", manifest.otherNodes()));
            case ARCHIVE_FOR_NEW_CLUSTER -> archive + ", for a new cluster without other nodes";
        };
    }
}
