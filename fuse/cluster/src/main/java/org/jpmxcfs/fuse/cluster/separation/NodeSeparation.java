package org.jpmxcfs.fuse.cluster.separation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.HostConfig;
import org.jpmxcfs.fuse.cluster.membership.Invitations;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval.AbsentVoter;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.OtherNodes;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.files.EntryArgument;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.HaState;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import org.jpmxcfs.transport.raft.node.MarkFile;

/**
 * Makes a stopped member of a cluster a node that serves alone. An interrupted separation is simply
 * run again: from its first step on the node no longer takes part in the cluster, so that none of
 * the later ones reaches the other nodes. A running Raft member first calls {@link #removeMember}.
 *
 * @param root the root directory of its machine
 */
public record NodeSeparation(
        Path root, DataDirectory data, Instant now, Consumer<String> progress) {
    private static final Pattern CLUSTER_ENGINE =
            Pattern.compile("--engine[= ](corosync|raft|netty)", Pattern.CASE_INSENSITIVE);
    private static final String HOST_CONF = "etc/corosync/corosync.conf";
    private static final List<String> COROSYNC = List.of("var/lib/corosync", "etc/corosync");

    /** Requests and answers by which the nodes agree on another engine begin with this. */
    private static final String SWITCHOVER = "switchover";

    /** The name of {@code corosync.conf} in the tree until everything else is removed. */
    private static final String MARK = CorosyncConf.PATH + ".left";

    /**
     * What changes.
     *
     * @param isOfCluster whether there is anything to leave, or an interrupted separation to finish
     * @param cluster its name; empty if it cannot be read any more
     * @param guests ids of the node's own guests
     * @param lines what is removed; none if the node is in no cluster
     * @param warning a risk that this node cannot judge
     */
    public record Plan(
            String node,
            boolean isOfCluster,
            String cluster,
            List<String> guests,
            List<String> lines,
            List<Obstacle> obstacles,
            Optional<String> warning) {}

    /** Plans it for a stopped node. */
    public Plan plan(String node) throws IOException {
        DataDirLock held = DataDirLock.take(data);
        try (held) {
            return planOfStopped(node);
        }
    }

    private Plan planOfStopped(String node) throws IOException {
        if (!NodeState.isMember(data)) {
            try (StoppedNode stopped = StoppedNode.open(data, progress)) {
                return plan(node, stopped.files(), Optional.empty());
            }
        }
        // An open node would apply entries that the cluster has not committed, and the member could
        // not go on if it is not separated.
        MarkFile marks = MarkFile.open(data.mark());
        if (marks.mark().members().isEmpty()
                && marks.isGivenUp(DatabasePosition.indexOf(data.database()))) {
            // Its journal is empty, but config.db has the tree that it serves.
            try (DatabaseReader stored = DatabaseReader.openEdited(data.database())) {
                Tree tree = stored.loadEdited(new ArrayList<>());
                return plan(node, new SequencedFiles(() -> tree, null), Optional.empty());
            }
        }
        try (OpenPast past = OpenPast.of(data);
                PastState last = past.at(past.timeline().lastIndex(), ProgressListener.NONE)) {
            return plan(node, new SequencedFiles(last::tree, null), Optional.empty());
        }
    }

    /** Plans it for a running node. */
    public Plan plan(String node, MemberRemoval removal) throws IOException {
        removal.awaitPendingRemoval(node);
        return plan(
                node,
                removal.file().files(),
                removal.canRemoveSelf() ? Optional.of(removal) : Optional.empty());
    }

    /**
     * Plans it with the node's tree; refused if that may be the tree of another node.
     *
     * @param removal empty if the node cannot remove itself from the members
     */
    private Plan plan(String node, SharedFiles tree, Optional<MemberRemoval> removal)
            throws IOException {
        boolean isMember = NodeState.isMember(data);
        Conf host = Conf.ofHost(root.resolve(HOST_CONF));
        Conf conf = tree.read(CorosyncConf.PATH).map(Conf::of).orElse(host);
        List<GuestPath> guests = new ArrayList<>();
        for (String name : NodeRecord.of(data).namesOf(node)) {
            guests.addAll(GuestIds.on(Names.ofText(name), tree));
        }
        boolean isOfCluster = isMember || host.content().isPresent() || hasTraces(tree);
        Obstacles obstacles = new Obstacles(tree);
        List<String> lines = new ArrayList<>();
        Optional<String> warning = Optional.empty();
        if (isOfCluster) {
            lines.add("corosync.conf: removed");
            if (tree.kind(ClusterIdFile.PATH) == Kind.FILE) {
                lines.add(ClusterIdFile.PATH + ": removed; the next start writes a new one");
            }
            withoutOthers(node, isMember, tree).stream()
                    .flatMap(FileEdit::text)
                    .forEach(lines::add);
            machineFiles().forEach(file -> lines.add(file + ": removed"));
            obstacles.addLocked(guests);
            obstacles.addManaged(guests);
            obstacles.addSharedStorages(node);
            ServiceUnit service = new ServiceUnit(root, ServiceUnit.NAME);
            Matcher engine = CLUSTER_ENGINE.matcher(service.options());
            if (engine.find()) { // with it, a node that serves alone refuses to start
                obstacles.add(
                        "the service could not start afterwards, because %s says %s: remove that option from the file"
                                .formatted(service.defaults(), engine.group()));
            }
            if (removal.isPresent()) {
                removal.get().refusal(node).ifPresent(why -> obstacles.add(Risk.QUORUM_LOSS, why));
            } else if (isMember) {
                Optional<AbsentVoter> voter =
                        conf.content().flatMap(file -> AbsentVoter.of(node, file));
                if (voter.filter(AbsentVoter::endsQuorum).isPresent()) {
                    obstacles.add(Risk.QUORUM_LOSS, voter.get().warning());
                } else {
                    warning = voter.map(AbsentVoter::warning);
                }
            } else {
                obstacles.addQuorumDevice();
            }
        }
        return new Plan(
                node,
                isOfCluster,
                conf.clusterName(),
                guests.stream().map(guest -> Long.toString(guest.id())).toList(),
                lines,
                obstacles.list(),
                warning);
    }

    /** The files of Corosync on a machine, those that make it start last. */
    private List<Path> machineFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (String directory : COROSYNC) {
            if (Files.isDirectory(root.resolve(directory))) {
                try (Stream<Path> found = Files.walk(root.resolve(directory))) {
                    found.filter(f -> Files.isRegularFile(f, LinkOption.NOFOLLOW_LINKS))
                            .sorted()
                            .forEach(files::add);
                }
            }
        }
        // It shows that a separation was interrupted, and lets Corosync start.
        files.sort(Comparator.comparing(root.resolve(HOST_CONF)::equals));
        return files;
    }

    /** Removes a running Raft member from the members, unless an obstacle has appeared since. */
    public void removeMember(String node, MemberRemoval removal, Set<Risk> accepted)
            throws IOException {
        Obstacle.requireAccepted(plan(node, removal).obstacles(), accepted);
        try {
            removal.separate(node);
            progress.accept("removed " + node + " from the members of the cluster");
        } catch (IOException failed) {
            if (!accepted.contains(Risk.QUORUM_LOSS)) {
                throw failed;
            }
            progress.accept(
                    "continuing, because quorum-loss is accepted: " + FailureText.of(failed));
        }
    }

    /** Plans it once more, because the tree may have changed, and carries it out. */
    public void run(String node, Set<Risk> accepted) throws IOException {
        KeptFiles replaced = new KeptFiles(root, now);
        DataDirLock held = DataDirLock.take(data);
        try (held) {
            Obstacle.requireAccepted(planOfStopped(node).obstacles(), accepted);
            changeTree(node, true, replaced);
            for (Path file : machineFiles()) {
                replaced.copy(file);
                Files.delete(file);
            }
        }
        if (replaced.exist()) {
            progress.accept("kept copies of the removed files in " + replaced.directory());
        }
    }

    /** Shows the warning, if any, and throws if the administrator does not want to continue. */
    @FunctionalInterface
    public interface Confirmation {
        void require(Optional<String> warning) throws UserException;
    }

    /**
     * Only changes the membership and the tree, without a plan and copies. A voter is not refused,
     * because its cluster may no longer exist, as after {@code cluster recover}.
     */
    public void leave(String node, boolean isPurging, Confirmation consent) throws IOException {
        DataDirLock held = DataDirLock.take(data);
        try (held) {
            if (NodeState.isMember(data)) {
                Optional<AbsentVoter> voter =
                        AbsentVoter.of(node, new HostConfig(data.appliedCorosyncConf()).present());
                consent.require(voter.map(AbsentVoter::warning));
            } else {
                try (StoppedNode stopped = StoppedNode.open(data, progress)) {
                    if (!hasTraces(stopped.files())) {
                        throw new UserException(data + ": this node is in no cluster");
                    }
                }
                consent.require(Optional.empty());
            }
            changeTree(node, isPurging, KeptFiles.none()).forEach(progress);
        }
    }

    /**
     * Ends the membership, and removes what the tree has of the cluster and of other nodes, also if
     * its {@code corosync.conf} is gone already. Returns what has become of the files of others.
     */
    private List<String> changeTree(String node, boolean isPurging, KeptFiles copies)
            throws IOException {
        boolean isMember = NodeState.isMember(data);
        if (isMember) {
            ClusterFiles.in(data).requireSettled();
            if (StoppedNode.leaveCluster(data, now, progress)) {
                return List.of(); // its own tree has nothing of the cluster
            }
        }
        try (StoppedNode stopped = StoppedNode.open(data, progress)) {
            SequencedFiles tree = stopped.files();
            List<FileEdit> others = isPurging ? withoutOthers(node, isMember, tree) : List.of();
            List<String> lines =
                    isPurging
                            ? others.stream().flatMap(FileEdit::text).toList()
                            : new OtherNodes(stopped.tree(), Names.ofText(node)).lines();
            long last = stopped.lastIndex();
            removeTraces(tree, others, copies);
            progress.accept(
                    "removed what belonged to the cluster; 'jpmxcfs restore PATH --at=%s' brings back a file or directory of the tree"
                            .formatted(EntryArgument.of(last)));
            return lines;
        }
    }

    /**
     * The changes that remove all nodes but one from its own tree.
     *
     * @param isKnown whether the name of the node is certain. Otherwise it must have files, too
     */
    private List<FileEdit> withoutOthers(String node, boolean isKnown, SharedFiles tree)
            throws IOException {
        List<String> own = NodeRecord.of(data).namesOf(node).stream().map(Names::ofText).toList();
        List<String> others = new ArrayList<>(tree.list("nodes").stream().sorted().toList());
        if (!others.removeAll(own) && !isKnown && !others.isEmpty()) {
            throw new UserException(
                    "the tree has no directory nodes/%s, so the files of this node might be taken for those of another: name it as the cluster knows it, with --node=NAME"
                            .formatted(node));
        }
        return References.without(tree, others);
    }

    /** Whether the tree is that of a cluster, or is left half by an interrupted removal. */
    private static boolean hasTraces(SharedFiles tree) throws IOException {
        return tree.kind(CorosyncConf.PATH) == Kind.FILE
                || tree.kind(MARK) == Kind.FILE
                || tree.kind(ClusterAuthority.KEY_PATH) == Kind.FILE;
    }

    /**
     * Removes what the tree has of the cluster, and the traces of other nodes. Other files of the
     * program, such as access tokens, are the node's own.
     */
    private static void removeTraces(SharedFiles tree, List<FileEdit> others, KeptFiles copies)
            throws IOException {
        Optional<byte[]> conf = tree.read(CorosyncConf.PATH);
        if (conf.isPresent()) {
            copies.copy(CorosyncConf.PATH, conf.get());
            if (tree.kind(MARK) == Kind.FILE) { // of an earlier cluster
                tree.delete(MARK);
            }
            tree.move(CorosyncConf.PATH, MARK); // from here on, no start offers it to others
        }
        Optional<byte[]> disarmed = HaState.withoutNodes(tree);
        List<FileEdit> edits = new ArrayList<>();
        edits.add(new FileEdit(HaState.PATH, List.of(), state -> disarmed.orElse(null)));
        edits.add(FileEdit.removal("ha/crm_commands"));
        if (tree.kind(ClusterIdFile.PATH) == Kind.FILE) {
            edits.add(FileEdit.removal(ClusterIdFile.PATH));
        }
        edits.addAll(others);
        List<String> own = new ArrayList<>(tree.pathsFrom(Invitations.DIRECTORY));
        tree.list(TreePaths.OWN).stream()
                .filter(name -> name.startsWith(SWITCHOVER))
                .forEach(name -> own.add(TreePaths.OWN + "/" + name));
        own.addAll(List.of(ClusterAuthority.PATH, ClusterAuthority.KEY_PATH));
        own.forEach(path -> edits.add(FileEdit.removal(path)));
        FileEdit.carryOut(edits, tree, false, copies);
        if (tree.list(TreePaths.OWN).isEmpty()) {
            tree.delete(TreePaths.OWN);
        }
        tree.delete(MARK); // last: a second run finds the rest by it
    }
}
