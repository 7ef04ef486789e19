package org.jpmxcfs.fuse.cluster.rename;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.MembershipFile;
import org.jpmxcfs.fuse.cluster.separation.Obstacle;
import org.jpmxcfs.fuse.cluster.separation.Obstacles;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.files.SharedFiles.Kind;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.proxmox.FileEdit;
import org.jpmxcfs.fuse.proxmox.FileEdit.Merge;
import org.jpmxcfs.fuse.proxmox.References;
import org.jpmxcfs.fuse.proxmox.RunningGuests;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;

/**
 * Gives a node another name, in the tree and on its machine. An interrupted renaming can be run
 * again, because the machine gets its new name last.
 */
public record NodeRename(
        String from,
        String to,
        Path root,
        DataDirectory data,
        Consumer<String> progress,
        KeptFiles replaced) {
    private static final String NODES = "nodes/";

    /** Files of a node that Proxmox makes again for the new name. */
    private static final Set<String> MADE_AGAIN =
            Set.of("pve-ssl.pem", "ssh_known_hosts", "lrm_status");

    private static final String GRAPHS = "var/lib/rrdcached/db";
    private static final String SERVICE = "etc/default/jpmxcfs";
    private static final String HOST = "etc/hostname";

    /** Files of a machine, each with what stands before the name; the file that decides is last. */
    private static final List<Map.Entry<String, String>> FILES =
            List.of(
                    Map.entry(SERVICE, "--node[= ]"),
                    Map.entry("etc/mailname", "^"),
                    Map.entry("etc/postfix/main.cf", "^myhostname\\s*=\\s*"),
                    Map.entry("etc/hosts", "^[^#\\n]*\\s"),
                    Map.entry(HOST, "^"));

    /** Works on the machine with this root directory. */
    public NodeRename(
            String from, String to, Path root, DataDirectory data, Consumer<String> progress) {
        this(from, to, root, data, progress, new KeptFiles(root, Instant.now()));
    }

    /**
     * What changes.
     *
     * @param isMember whether the node is in a cluster, so that its tree is changed while it runs
     * @param obstacles the reasons not to rename the node; none can be accepted
     * @param moves next paths by present paths
     */
    public record Plan(
            boolean isMember,
            boolean changesTree,
            List<String> lines,
            List<Obstacle> obstacles,
            Map<String, String> moves,
            List<FileEdit> edits) {}

    private Plan planFor(SharedFiles tree, List<OrderStatus.Member> members) throws IOException {
        Obstacles obstacles = new Obstacles(tree);
        boolean isMember = tree.kind(CorosyncConf.PATH) != Kind.NOTHING;
        boolean isConfigured = isMember && isConfigured(tree, obstacles);
        List<GuestPath> guests = GuestIds.on(from, tree);
        Map<String, String> moves = new LinkedHashMap<>();
        List<FileEdit> edits = new ArrayList<>();
        for (String path : tree.pathsFrom(NODES + from)) {
            String name = path.substring(path.lastIndexOf('/') + 1);
            String next = NODES + to + path.substring(NODES.length() + from.length());
            // A start under the new name has made a key already, with its certificate.
            boolean hasNewKey = name.equals("pve-ssl.key") && tree.kind(next) == Kind.FILE;
            if (tree.kind(path) == Kind.DIRECTORY || hasNewKey || MADE_AGAIN.contains(name)) {
                edits.add(FileEdit.removal(path));
            } else if (tree.kind(next) == Kind.NOTHING) {
                moves.put(path, next);
            } else {
                obstacles.add(
                        "%s and %s are both there: delete the one that is not needed"
                                .formatted(Printable.path(path), Printable.path(next)));
            }
        }
        addRunning(guests, obstacles);
        obstacles.addLocked(guests);
        obstacles.addManaged(guests);
        addCeph(tree, obstacles);
        if (members.stream().anyMatch(member -> !member.self() && member.name().equals(to))) {
            obstacles.add(
                    "a node still runs as %s: restart it under its next name, or choose another name"
                            .formatted(to));
        }
        List<String> lines = new ArrayList<>();
        if (!edits.isEmpty()) {
            String with = guests.isEmpty() ? "" : ", with the guests " + ids(guests);
            lines.add("%s%s: becomes %1$s%s%s".formatted(NODES, from, to, with));
        }
        edits.addAll(References.renamed(tree, from, to));
        if (isConfigured) {
            Merge next = c -> CorosyncConf.parse(c.orElseThrow()).withName(from, to).toBytes();
            edits.add(FileEdit.of(CorosyncConf.PATH, from + " becomes " + to, next));
        }
        edits.stream().flatMap(FileEdit::text).forEach(lines::add);
        boolean changesTree = !lines.isEmpty();
        graphs().forEach((path, next) -> lines.add(path + ": becomes " + next.getFileName()));
        texts(from, to).keySet().forEach(p -> lines.add(p + ": " + from + " becomes " + to));
        // An OSD places itself below the name of its host each time it starts.
        if (!lines.isEmpty() && !FileTree.isEmpty(root.resolve("var/lib/ceph/osd"))) {
            lines.add(
                    "Ceph: would move the data of this node's OSDs at their next start; run 'ceph osd crush rename-bucket %s %s' right afterwards"
                            .formatted(from, to));
        }
        obstacles.list().replaceAll(one -> new Obstacle(Optional.empty(), one.text()));
        return new Plan(isMember, changesTree, lines, obstacles.list(), moves, edits);
    }

    private boolean isConfigured(SharedFiles tree, Obstacles obstacles) throws IOException {
        CorosyncConf conf = new MembershipFile(tree).read();
        Optional<Member> member = conf.member(from);
        if (member.isPresent() && conf.member(to).isPresent()) {
            throw new UserException(
                    "the cluster has a node " + to + " already: choose another name");
        }
        Matcher address =
                Pattern.compile(
                                "(?m)^[ \\t]*ring\\d+_addr:\\s*%s(\\.\\S*)?\\s"
                                        .formatted(Pattern.quote(from)))
                        .matcher(Names.ofBytes(conf.toBytes()));
        if (address.find()) {
            obstacles.add(
                    "corosync.conf has a host name as an address (%s): write the IP address"
                            .formatted(address.group().strip()));
        }
        return member.isPresent();
    }

    private void addRunning(List<GuestPath> guests, Obstacles obstacles) throws IOException {
        Set<Long> known = RunningGuests.on(root);
        List<GuestPath> running =
                guests.stream().filter(guest -> known.contains(guest.id())).toList();
        if (!running.isEmpty()) {
            obstacles.add(
                    "guests are running, and Proxmox would lose sight of them: shut down "
                            + ids(running));
        }
    }

    private static String ids(List<GuestPath> guests) {
        return guests.stream()
                .map(guest -> Long.toString(guest.id()))
                .collect(Collectors.joining(", "));
    }

    private void addCeph(SharedFiles tree, Obstacles obstacles) throws IOException {
        String service =
                "(?m)^\\s*(\\[(mon|mgr|mds)\\.%s\\]|host\\s*=\\s*%1$s\\s*$)"
                        .formatted(Pattern.quote(from));
        String conf = Names.ofBytes(tree.read("ceph.conf").orElse(new byte[0]));
        if (Files.exists(root.resolve("var/lib/ceph/mgr/ceph-" + from))
                || Pattern.compile(service).matcher(conf).find()) {
            obstacles.add(
                    "services of Ceph are named after %s: remove them from this node, and create them again afterwards"
                            .formatted(from));
        }
    }

    @FunctionalInterface
    private interface Work {
        Plan on(SharedFiles tree) throws IOException;
    }

    private Plan open(Work work) throws IOException {
        // An open member would apply entries that its cluster has not committed.
        if (NodeState.isMember(data)) {
            throw notRunning(from, data);
        }
        DataDirLock held = DataDirLock.take(data);
        try (held;
                StoppedNode stopped = StoppedNode.open(data, progress)) {
            return work.on(stopped.files());
        }
    }

    public static UserException notRunning(String node, DataDirectory data) {
        return new UserException(
                "%s is in a cluster, whose tree is changed while this node runs: start it with %s, and run this again"
                        .formatted(node, DaemonCommands.of(data).start()));
    }

    /** Plans it with the running node's tree; {@code members} are those of the own engine. */
    public Plan plan(SharedFiles tree, List<OrderStatus.Member> members) throws IOException {
        // They are found by the name that the node had when it joined.
        if (NodeRecord.of(data).hasPendingGuests()) {
            throw new UserException(
                    "guests that %s had before it joined a cluster are still to come: bring them with 'jpmxcfs node adopt', or %s"
                            .formatted(from, NodeRecord.Adoption.DISMISSAL));
        }
        return planFor(tree, members);
    }

    /** Plans it with the tree of the stopped node. */
    public Plan plan() throws IOException {
        return open(tree -> planFor(tree, List.of()));
    }

    /** Changes the tree of a single node, which is stopped. */
    public void changeStoppedTree() throws IOException {
        open(this::changeSharedTree);
    }

    /** Changes the tree, after another look for obstacles; that of a member while it runs. */
    public Plan changeSharedTree(SharedFiles tree) throws IOException {
        Plan plan = planFor(tree, List.of());
        Obstacle.requireAccepted(plan.obstacles(), Set.of());
        begin();
        if (NodeState.isMember(data)) {
            // First, so that the other members know this node under both names from here on.
            ClusterFiles.in(data).certify(to, new ClusterAuthority(tree));
        }
        // A guest's configuration is moved at one instant, so that the guest is never gone.
        for (Map.Entry<String, String> move : plan.moves().entrySet()) {
            tree.makeDirectoriesAbove(move.getValue());
            tree.move(move.getKey(), move.getValue());
        }
        FileEdit.carryOut(plan.edits(), tree, plan.isMember(), replaced);
        return plan;
    }

    /** Whether the next start of this machine's node has the new name. */
    public boolean hasChangedMachine() throws IOException {
        Set<Path> named = texts(to, from).keySet();
        return named.contains(root.resolve(SERVICE)) || named.contains(root.resolve(HOST));
    }

    /**
     * Whether this renaming has begun and did not {@link #end}: services may still have the old
     * name.
     */
    public boolean isInterrupted() throws IOException {
        return names().equals(NodeRecord.of(data).renaming());
    }

    private void begin() throws IOException {
        NodeRecord.change(data, now -> now.withRenaming(names()));
    }

    private String names() {
        return from + " " + to;
    }

    /** A warning that a renaming has not ended, with the remedy; empty if there is none. */
    public static Optional<String> warning(DataDirectory data) throws IOException {
        return Optional.ofNullable(NodeRecord.of(data).renaming())
                .map(names ->
                        "a part of the configuration has another name of this node: run 'jpmxcfs node rename %s' again, unless it still runs"
                                .formatted(names));
    }

    public void end() throws IOException {
        NodeRecord.change(data, now -> now.withRenaming(null));
    }

    /** Changes the machine, while the daemon is stopped. Call {@link #end} at last. */
    public void changeMachine() throws IOException {
        begin();
        for (Map.Entry<Path, Path> graph : graphs().entrySet()) {
            DurableFiles.moveExisting(graph.getKey(), graph.getValue());
        }
        for (Map.Entry<Path, String> text : texts(from, to).entrySet()) {
            Path file = text.getKey();
            replaced.copy(file);
            Path fresh = file.resolveSibling("." + file.getFileName() + ".renaming");
            FileTree.createInPlaceOf(file, fresh);
            Files.writeString(fresh, text.getValue(), StandardCharsets.ISO_8859_1);
            DurableFiles.move(fresh, file);
        }
        if (replaced.exist()) {
            progress.accept("kept the replaced files in " + replaced.directory());
        }
    }

    /** The files of the machine that have a name, each with its next content. */
    private Map<Path, String> texts(String name, String next) throws IOException {
        Map<Path, String> texts = new LinkedHashMap<>();
        for (Map.Entry<String, String> file : FILES) {
            Path path = root.resolve(file.getKey());
            if (Files.isRegularFile(path)) {
                // A host name may be followed by its domain, and a line may have several.
                Pattern place =
                        Pattern.compile(
                                "(?m)("
                                        + file.getValue()
                                        + ")"
                                        + Pattern.quote(name)
                                        + "(?=[.\\s\"']|$)");
                String text = Files.readString(path, StandardCharsets.ISO_8859_1);
                String renamed = text;
                for (Matcher m = place.matcher(text); m.find(); m = place.matcher(renamed)) {
                    renamed = renamed.substring(0, m.end(1)) + next + renamed.substring(m.end());
                }
                if (!renamed.equals(text)) {
                    texts.put(path, renamed);
                }
            }
        }
        return texts;
    }

    /** Files and directories of samples for graphs, each with its next path. */
    private Map<Path, Path> graphs() throws IOException {
        Map<Path, Path> graphs = new LinkedHashMap<>();
        if (Files.isDirectory(root.resolve(GRAPHS))) {
            try (DirectoryStream<Path> kinds =
                    Files.newDirectoryStream(root.resolve(GRAPHS), "pve*-{node,storage}*")) {
                for (Path kind : kinds) {
                    if (Files.exists(kind.resolve(from)) && Files.notExists(kind.resolve(to))) {
                        graphs.put(kind.resolve(from), kind.resolve(to));
                    }
                }
            }
        }
        return graphs;
    }
}
