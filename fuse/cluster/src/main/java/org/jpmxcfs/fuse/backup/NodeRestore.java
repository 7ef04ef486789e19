package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.backup.Manifest.Kind;
import org.jpmxcfs.fuse.backup.Manifest.StoredDirectory;
import org.jpmxcfs.fuse.backup.RestorePlan.FileChange;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.stopped.NewCluster;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.log.DatedCopy;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.corosync.conf.CorosyncException;
import org.jpmxcfs.transport.raft.node.LinkIdentity;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Carries out a {@link RestorePlan}. Only one that leaves the tree alone works beside a daemon.
 * Each file is replaced at one instant and the old one is kept, so that an interrupted restoration
 * is simply run again.
 */
public final class NodeRestore {
    private static final String HOST_CONF = "etc/corosync/corosync.conf";
    private static final String HOST_KEY = "etc/corosync/authkey";
    private static final int KEY_BYTES = 256; // as corosync-keygen(8) makes it

    private final Path content;
    private final Path root;
    private final DataDirectory data;
    private final Instant now;
    private final Consumer<String> progress;
    private final KeptFiles replaced;

    /** Restores from a directory with the checked files of an archive, which is used up. */
    public NodeRestore(
            Path content, Path root, DataDirectory data, Instant now, Consumer<String> progress) {
        this.content = content;
        this.root = root;
        this.data = data;
        this.now = now;
        this.progress = progress;
        this.replaced = new KeptFiles(root, now);
    }

    public void run(RestorePlan plan, Optional<String> newCluster) throws IOException {
        if (!plan.changesTree()) {
            restoreFiles(plan);
            return;
        }
        DataDirLock held = DataDirLock.take(data);
        try (held) {
            restoreFiles(plan);
            Manifest manifest = plan.manifest();
            switch (plan.tree()) {
                case UNCHANGED -> {}
                case ARCHIVE -> {
                    importTree();
                    restoreHistory();
                }
                case CLUSTER -> rejoin(manifest);
                case ARCHIVE_FOR_NEW_CLUSTER -> {
                    importTree();
                    if (manifest.kind() == Kind.MEMBER) {
                        foundMember(newCluster.orElseThrow());
                    } else {
                        foundCorosync(manifest, newCluster.orElseThrow());
                    }
                }
            }
        }
    }

    // --- files of the machine -------------------------------------------------------------------

    private void restoreFiles(RestorePlan plan) throws IOException {
        for (FileChange change : plan.files()) {
            if (!change.isWritten()) {
                continue;
            }
            Path place = root.resolve(change.path().substring(1));
            if (change.state() == RestorePlan.State.DIFFERENT) {
                replaced.copy(place);
            }
            makeDirectory(place.getParent(), plan.manifest());
            put(change.file(), place);
            progress.accept("restored " + change.path());
        }
        if (replaced.exist()) {
            progress.accept("kept the replaced files in " + replaced.directory());
        }
    }

    /** Makes a missing directory, and those above it, with the permissions that they had. */
    private void makeDirectory(Path directory, Manifest manifest) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        makeDirectory(directory.getParent(), manifest);
        String path = "/" + root.relativize(directory);
        Optional<StoredDirectory> stored =
                manifest.directories().stream()
                        .filter(known -> path.equals(known.path()))
                        .findFirst();
        if (stored.isEmpty()) {
            Files.createDirectory(directory);
            return;
        }
        Path fresh = directory.resolveSibling("." + directory.getFileName() + ".restoring");
        Files.deleteIfExists(fresh);
        Files.createDirectory(fresh, FileTree.OWNER_ONLY);
        setOwner(fresh, stored.get().owner(), stored.get().group(), stored.get().mode());
        DurableFiles.move(fresh, directory);
    }

    private static void setOwner(Path path, int owner, int group, int mode) throws IOException {
        Files.setAttribute(path, "unix:uid", owner);
        Files.setAttribute(path, "unix:gid", group);
        Files.setAttribute(path, "unix:mode", mode);
    }

    private void put(Manifest.StoredFile file, Path place) throws IOException {
        Files.createDirectories(place.getParent());
        Path fresh = place.resolveSibling("." + place.getFileName() + ".restoring");
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, FileTree.OWNER_FILE);
        try (OutputStream out = Files.newOutputStream(fresh)) {
            Files.copy(content.resolve(file.name()), out);
        }
        setOwner(fresh, file.owner(), file.group(), file.mode());
        DurableFiles.move(fresh, place);
    }

    // --- the tree -------------------------------------------------------------------------------

    private void importTree() throws IOException {
        // This comes first: a member without its journal refuses to start.
        leave();
        Path database = content.resolve(Manifest.DATABASE);
        HiddenFiles.setAside(database, data); // as a start does on the node of the backup
        Backups.importFrom(database, data.database(), false, now)
                .ifPresent(kept -> progress.accept("kept the old database as " + kept));
        putAside(data.journal());
        putAside(data.base());
        progress.accept("restored the tree in " + data.database());
    }

    /** Puts back the journal of the archive, if it has one, with its last tree. */
    private void restoreHistory() throws IOException {
        Path journal = content.resolve(Manifest.JOURNAL);
        if (Files.exists(journal)) {
            if (Files.exists(content.resolve(Manifest.BASE))) {
                DurableFiles.move(content.resolve(Manifest.BASE), data.base());
            }
            if (Files.exists(content.resolve(Manifest.LIMITS))) {
                DurableFiles.move(content.resolve(Manifest.LIMITS), data.historyLimits());
            }
            DurableFiles.move(journal, data.journal());
            // Rebuilt from the journal. Without a database, a start would wait for the tree of a
            // cluster that the machine was in.
            Files.delete(data.database());
            StoppedNode.open(data, asExpected -> {}).close();
            progress.accept("restored the history in " + data.journal());
        }
    }

    /**
     * The node returns without a tree. A member of a cluster of this program also returns without
     * its votes and entries, and counts for nothing until a leader has brought it up to date.
     */
    private void rejoin(Manifest manifest) throws IOException {
        if (manifest.kind() == Kind.MEMBER) {
            // This comes first. A node that has neither its tree nor a membership starts alone.
            ClusterFiles member = member();
            ClusterFiles.in(data)
                    .replace(
                            member.load(),
                            MarkFile::join,
                            member.listenAddress(),
                            record -> record.withAdoption(null))
                    .ifPresent(kept -> reportKept(data.cluster(), kept));
        } else {
            leave();
        }
        Backups.setAside(data.database(), now)
                .ifPresent(kept -> progress.accept("kept the old database as " + kept));
        putAside(data.journal());
        putAside(data.base());
        progress.accept(
                "%s returns to cluster %s, and gets the tree from the others"
                        .formatted(manifest.node(), manifest.cluster()));
    }

    /** The archive's membership, in the place where {@link ClusterFiles} looks for it. */
    private ClusterFiles member() throws IOException {
        DataDirectory place = new DataDirectory(content.resolve("data"));
        Files.createDirectories(place.path());
        DurableFiles.move(content.resolve(Manifest.MEMBER), place.cluster());
        return ClusterFiles.in(place);
    }

    /**
     * The node is a member no more. It forgets an earlier join, too: the next start would bring
     * back the tree from before that.
     */
    private void leave() throws IOException {
        Path kept = DatedCopy.nameOf(data.cluster(), now);
        NodeRecord.change(data, record -> record.withAdoption(null).leaving(data, kept));
        if (Files.exists(kept)) {
            reportKept(data.cluster(), kept);
        }
    }

    private void putAside(Path old) throws IOException {
        DatedCopy.put(old, now).ifPresent(kept -> reportKept(old, kept));
    }

    private void reportKept(Path old, Path kept) {
        progress.accept("kept " + old.getFileName() + " as " + kept);
    }

    // --- a new cluster --------------------------------------------------------------------------

    private void foundMember(String name) throws IOException {
        ClusterFiles member = member();
        ClusterIdentity old = member.load();
        LinkIdentity link = old.link();
        Member self = new Member(link.nodeId(), link.nodeName(), old.address(), old.port(), true);
        NewCluster.ofStoppedNode(
                data, self, List.of(), member.listenAddress(), true, name, progress::accept);
        progress.accept(
                "%s is now the only node of the new cluster %s".formatted(self.name(), name));
    }

    /** With a new key, so that no node of the old cluster can join by mistake. */
    private void foundCorosync(Manifest manifest, String name) throws IOException {
        byte[] conf;
        try (StoppedNode stopped = StoppedNode.open(data, progress::accept)) {
            SequencedFiles tree = stopped.files();
            conf = fresh(manifest, name, tree.read(CorosyncConf.PATH).orElseThrow());
            tree.replace(CorosyncConf.PATH, conf);
        }
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        write(HOST_KEY, key, 0400);
        write(HOST_CONF, conf, 0644);
        progress.accept(
                "%s is now the only node of the new cluster %s".formatted(manifest.node(), name));
    }

    private static byte[] fresh(Manifest manifest, String name, byte[] old) throws IOException {
        try {
            String node = manifest.node();
            int id = CorosyncConf.parse(old).member(node).map(Member::id).orElse(1);
            int port = CorosyncConf.DEFAULT_PORT;
            Member self = new Member(id, node, manifest.address(), port, true);
            return CorosyncConf.fresh(name, self).toBytes();
        } catch (CorosyncException e) {
            throw new UserException("--new-cluster=" + name + ": " + e.getMessage(), e);
        }
    }

    private void write(String path, byte[] bytes, int mode) throws IOException {
        Path place = root.resolve(path);
        if (Files.exists(place)) {
            replaced.copy(place);
            progress.accept("kept the old " + place + " in " + replaced.directory());
        }
        Path file = content.resolve(Manifest.SYSTEM + path);
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
        put(
                new Manifest.StoredFile(
                        Manifest.SYSTEM + path, Part.COROSYNC, bytes.length, "", mode, 0, 0),
                place);
    }
}
