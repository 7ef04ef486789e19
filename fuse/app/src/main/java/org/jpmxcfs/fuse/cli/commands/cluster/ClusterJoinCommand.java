package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.ListenOptions;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.RenumberOption;
import org.jpmxcfs.fuse.cli.options.SavedText;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.adoption.FormerGuest;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.cluster.adoption.InheritedGuests;
import org.jpmxcfs.fuse.cluster.adoption.InheritedGuests.Origin;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.ClusterJoin;
import org.jpmxcfs.fuse.cluster.membership.ClusterJoin.TakenIdsException;
import org.jpmxcfs.fuse.cluster.membership.Token;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.OtherNodes;
import org.jpmxcfs.fuse.data.StoppedNode;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.machine.systemd.ServiceUnit;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.transport.netty.EnrolmentClient;
import org.jpmxcfs.transport.raft.node.MarkFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "join",
        description = {
            "Join the cluster that invited this node.",
            "It asks for the token that 'jpmxcfs cluster invite' printed, or reads it from standard"
                    + " input. A new node takes its name from the token.",
            "Stop the service first. The node gets the cluster's tree at its next start, and its guests"
                    + " come along with what they need. If their ids are taken, nothing changes.",
            "A former member of the cluster brings only the guests that were created on it since it left."
        },
        footer = {
            "  jpmxcfs cluster join --address=192.168.1.4",
            "  jpmxcfs cluster join --address=192.168.1.4 --address=10.2.0.4",
            "  jpmxcfs cluster join --renumber=100:103"
        })
final class ClusterJoinCommand extends PrintingCommand {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);
    private static final int LISTED_GUESTS_MAX = 20;

    @Parameters(
            paramLabel = "[TOKEN]",
            hideParamSyntax = true,
            arity = "0..*",
            description =
                    "The token, which 'ps' then shows to all users of this machine (default: ask for it).")
    private List<String> token = List.of(); // several words if it was wrapped

    @Option(
            names = "--token-file",
            paramLabel = "FILE|-",
            description = "Read the token from this file (default: standard input).")
    private Path tokenFile;

    @Mixin private ListenOptions listen;

    @Option(
            names = "--id",
            paramLabel = "ID",
            defaultValue = "0",
            showDefaultValue = Visibility.NEVER,
            description = "Node id to have in the cluster (default: one that is free).")
    private long id;

    @Option(
            names = "--replace",
            description =
                    "Join without this node's guests, and keep a backup of its configuration. The"
                            + " guests are listed first, and it asks.")
    private boolean replace;

    @Mixin private RenumberOption renumber;
    @Mixin private YesOption yes;
    @Mixin private DataDirOption dataDir;
    @Mixin private NodeNameOption node;
    @Mixin private JsonOption json;

    /** {@code formerTree} is the directory of what was put aside; null if there was no tree. */
    private record Joined(
            String cluster, String node, long id, String address, int port, String formerTree) {}

    /** The guests that come along, and the ids of this node's other guests. */
    private record Brought(List<FormerGuest> guests, Set<Long> skipped) {
        static final Brought NOTHING = new Brought(List.of(), Set.of());
    }

    @Override
    protected void run() throws IOException {
        out = json.text();
        if (replace && !renumber.ids().isEmpty()) {
            throw misuse(
                    "--replace brings no guests, so --renumber has no effect: omit one of the two options");
        }
        Token given = Token.parse(tokenText());
        String nodeName =
                hasName(dataDir.directory()) ? node.orStoredIn(dataDir.directory()) : given.node();
        NodeNameOption.require(nodeName, "a token for a name");
        if (!nodeName.equals(given.node())) {
            throw new UserException(
                    "the token is for node %s, but this node is named %s; run the command on the invited machine, or give --node=%s"
                            .formatted(given.node(), nodeName, given.node()));
        }
        dataDir.locked(data -> join(data, given, nodeName));
    }

    /** A token that is pasted on the wrong machine must not rename a node that exists there. */
    private boolean hasName(DataDirectory data) {
        return node.isGiven()
                || Files.exists(data.database())
                || (data.equals(DataDirectory.OF_SYSTEM) && ServiceUnit.hasPmxcfs(Path.of("/")));
    }

    private void join(DataDirectory data, Token given, String nodeName) throws IOException {
        ClusterCommand.requireNoMember(data);
        List<String> foreign = listen.foreignAmong(listen.addressesOf(nodeName));
        for (String address : foreign) {
            // No refusal: the node may be behind address translation, or get the address later.
            yes.ask(address + " is not an address of this machine. Join with it anyway?");
        }
        boolean hasTree = Files.exists(data.database());
        if (hasTree && replace) {
            confirmReplacement(data, given);
        }
        Brought brought = hasTree && !replace ? confirmGuests(data, given) : Brought.NOTHING;
        Optional<String> listenOn = listen.listenAddress();
        ClusterIdentity identity = join(given, nodeName, brought.guests());
        boolean hasGuests = !brought.guests().isEmpty();
        Path aside = FormerTree.newDirectory(data, Instant.now());
        // The journal of the cluster has entries of its own from the first index on, so this node's
        // cannot stay.
        ClusterFiles.in(data)
                .replace(
                        identity,
                        MarkFile::join,
                        listenOn,
                        now ->
                                FormerTree.putAside(
                                        data,
                                        now,
                                        aside,
                                        hasGuests,
                                        renumber.ids(),
                                        brought.skipped()));
        NodeNameOption.store(data, nodeName);
        for (String address : foreign) {
            err.printf(
                    "%s is not an address of this machine, so the members reach it only through address translation: if it is wrong, start this node, and run 'jpmxcfs cluster set-addresses %s=ADDRESS' on another node%n",
                    address, nodeName);
        }
        if (Files.exists(aside)) {
            out.printf(
                    "backed up the old tree and its history in %s; to browse the backup:%n  jpmxcfs mount /mnt/old --local --no-ipc --data-dir=%s%n",
                    aside, ShellWord.of(aside));
        }
        out.println(
                "%s is now in cluster %s: id %s, address %s, port %d; start the node with %s to receive the cluster's tree"
                        .formatted(
                                nodeName,
                                identity.clusterName(),
                                Integer.toUnsignedString(identity.link().nodeId()),
                                identity.address(),
                                identity.port(),
                                DaemonCommands.of(data).start()));
        DaemonCommands.of(data)
                .raftWarning()
                .ifPresent(warning -> err.println("warning: " + warning));
        json.print(
                new Joined(
                        identity.clusterName(),
                        nodeName,
                        Integer.toUnsignedLong(identity.link().nodeId()),
                        identity.address(),
                        identity.port(),
                        Files.exists(aside) ? aside.toString() : null));
    }

    private String tokenText() throws IOException {
        if (!token.isEmpty()) {
            if (tokenFile != null) {
                throw misuse("give either TOKEN or --token-file=FILE");
            }
            return String.join("", token);
        }
        Path source = tokenFile == null ? SavedText.STANDARD_INPUT : tokenFile;
        String read = SavedText.typedOrRead(source, "Token: ").strip();
        if (read.isEmpty()) {
            throw new UserException(
                    source.equals(SavedText.STANDARD_INPUT)
                            ? "standard input holds no token; paste or pipe in the line that 'jpmxcfs cluster invite NODE' prints on a member"
                            : source
                                    + " holds no token; create a token file with 'jpmxcfs cluster invite NODE --out=FILE'");
        }
        return read;
    }

    private ClusterIdentity join(Token given, String nodeName, List<FormerGuest> guests)
            throws IOException {
        ClusterJoin join = new ClusterJoin(given, listen.port());
        List<String> addresses = listen.addressesOf(nodeName);
        byte[] request =
                join.request(
                        id,
                        addresses,
                        guests.stream().map(FormerGuest::id).toList(),
                        System.currentTimeMillis());
        InetSocketAddress member = new InetSocketAddress(given.address(), given.port());
        try {
            byte[] answer = EnrolmentClient.ask(member, given.authority(), request, ANSWER_WITHIN);
            ClusterIdentity identity = join.identity(answer);
            Optional<String> warning = ClusterJoin.linkWarning(answer, addresses.size());
            warning.ifPresent(err::println);
            if (warning.isEmpty() && addresses.size() > 1) {
                out.println("redundant links: " + String.join(", ", addresses));
            }
            return identity;
        } catch (TakenIdsException refused) {
            Set<Long> taken = Set.copyOf(refused.taken);
            printSome(
                    guests.stream()
                            .filter(guest -> taken.contains(guest.id()) && !guest.disks().isEmpty())
                            .map(guest ->
                                    "%s: with another id, these disks keep the old number: %s"
                                            .formatted(guest.label(), guest.disksText())));
            throw new UserException(
                    "%s (or --replace, to join without this node's guests)"
                            .formatted(
                                    RenumberOption.refusal(
                                            refused.taken,
                                            FormerGuest.offer(guests, taken, refused.free))),
                    refused);
        }
    }

    /** Shows the guests that come along, and asks unless the tree is empty. */
    private Brought confirmGuests(DataDirectory data, Token given) throws IOException {
        String name = Names.ofText(given.node());
        InheritedGuests inherited;
        List<FormerGuest> own;
        try (StoppedNode stopped = StoppedNode.open(data, err::println)) {
            inherited = inherited(data, stopped.tree(), given);
            Optional<String> renamed = new OtherNodes(stopped.tree(), name).formerName();
            if (renamed.isPresent() && inherited.origin() != Origin.SAME_CLUSTER) {
                String former = renamed.get();
                throw new UserException(
                        "all guests in this node's tree belong to node %s: if this host was renamed, run 'jpmxcfs node rename %s %s' first; if not, join without the guests by adding --replace"
                                .formatted(
                                        Printable.name(former),
                                        ShellWord.ofTree(former),
                                        given.node()));
            }
            if (stopped.files().list("").stream().allMatch(ClusterIdFile.PATH::equals)) {
                return Brought.NOTHING;
            }
            listLeftBehind(stopped.tree(), inherited, guest -> !guest.node().equals(name));
            own = FormerGuest.of(stopped.tree(), name, renumber.ids());
        }
        Set<Long> skipped =
                own.stream()
                        .map(guest -> guest.formerPath().id())
                        .filter(inherited.ids()::contains)
                        .collect(Collectors.toCollection(HashSet::new));
        skipped.removeAll(renumber.ids().keySet()); // the administrator has asked for these
        List<FormerGuest> guests =
                own.stream().filter(guest -> !skipped.contains(guest.formerPath().id())).toList();
        RenumberOption.requireStopped(guests, Path.of("/"));
        if (!skipped.isEmpty()) {
            out.printf(
                    "%s from this node's earlier membership will not be added: the cluster has kept, moved or deleted each; after the start, 'jpmxcfs node adopt' can bring deleted ones back%n",
                    Plural.of(skipped.size(), "guest"));
        }
        printSome(guests.stream().map(guest -> "guest " + guest.label()));
        out.println(
                guests.isEmpty()
                        ? "the cluster's tree replaces the tree of this node, which has no %s; the old tree is backed up"
                                .formatted(skipped.isEmpty() ? "guests" : "new guests")
                        : Plural.of(guests.size(), "guest")
                                + " will be added to the cluster with the settings needed (--replace adds none); a copy of the old tree is kept");
        out.flush();
        yes.ask("Continue?");
        return new Brought(guests, guests.isEmpty() ? Set.of() : skipped);
    }

    private void confirmReplacement(DataDirectory data, Token given) throws UserException {
        try (StoppedNode stopped = StoppedNode.open(data, err::println)) {
            Tree tree = stopped.tree();
            listLeftBehind(tree, inherited(data, tree, given), guest -> true);
            out.printf(
                    "%s will be backed up with this node's tree, and not added to the cluster%n",
                    Plural.of(tree.guests().list().size(), "guest"));
        } catch (IOException unreadable) {
            out.println("the guests of this node cannot be listed: " + unreadable.getMessage());
        }
        out.flush();
        yes.ask("Continue?");
    }

    /** A damaged history does not prevent a join, which replaces the history. */
    private InheritedGuests inherited(DataDirectory data, Tree tree, Token given) {
        try (ProgressLine progress = reading()) {
            return InheritedGuests.of(data, tree, Names.ofText(given.node()), given, progress);
        } catch (IOException unreadable) {
            err.printf(
                    "the history cannot be read (%s), so all guests count as new; if this node was a member of the cluster, join with --replace%n",
                    unreadable.getMessage());
            return InheritedGuests.NONE;
        }
    }

    /** Lists the guests that do not come along, except those that came from this cluster. */
    private void listLeftBehind(Tree tree, InheritedGuests inherited, Predicate<Guest> isLeft) {
        // A cluster that was recreated from another member has the same guests.
        String label =
                inherited.origin() == Origin.UNRELATED ? "not added: " : "only in the backup: ";
        printSome(
                tree.guests().list().stream()
                        .filter(isLeft.and(guest -> !inherited.ids().contains(guest.id())))
                        .map(guest -> label + Printable.path(guest.path().toString())));
    }

    /** Prints the first of some lines about guests, and counts the rest. */
    private void printSome(Stream<String> guests) {
        List<String> lines = guests.toList();
        lines.stream().limit(LISTED_GUESTS_MAX).forEach(out::println);
        if (lines.size() > LISTED_GUESTS_MAX) {
            out.println("and " + Plural.of(lines.size() - LISTED_GUESTS_MAX, "more guest"));
        }
    }
}
