package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.ListenOptions;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.RenumberOption;
import org.jpmxcfs.fuse.cli.options.SavedText;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cluster.adoption.FormerGuest;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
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
import org.jpmxcfs.log.util.UserException;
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
            "A new node takes its name from the token.",
            "Stop the service first. The node gets the cluster's tree at its next start, and its guests"
                    + " come along with what they need. If their ids are taken, nothing changes."
        },
        footer = {
            "  jpmxcfs cluster join TOKEN --address=192.168.1.4",
            "  jpmxcfs cluster join TOKEN --address=192.168.1.4 --address=10.2.0.4",
            "  jpmxcfs cluster join TOKEN --renumber=100:103"
        })
final class ClusterJoinCommand extends PrintingCommand {
    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);

    @Parameters(
            paramLabel = "[TOKEN]",
            hideParamSyntax = true,
            arity = "0..*",
            description = "The line that 'jpmxcfs cluster invite' printed on a member.")
    private List<String> token = List.of(); // several words if it was wrapped

    @Option(
            names = "--token-file",
            paramLabel = "FILE|-",
            description =
                    "Read the token from this file, or from standard input, so that no other user"
                            + " of this machine sees it.")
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
                            + " guests are listed first, and on a terminal it asks.")
    private boolean replace;

    @Mixin private RenumberOption renumber;
    @Mixin private YesOption yes;
    @Mixin private DataDirOption dataDir;
    @Mixin private NodeNameOption node;
    @Mixin private JsonOption json;

    /** {@code formerTree} is the directory of what was put aside; null if there was no tree. */
    private record Joined(
            String cluster, String node, long id, String address, int port, String formerTree) {}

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
            // A script goes on: it may join behind address translation, or add the address later.
            yes.askIfTyped(address + " is not an address of this machine. Join with it anyway?");
        }
        if (replace && Files.exists(data.database())) {
            showGuests(data, nodeName);
        }
        Optional<List<FormerGuest>> guests =
                replace ? Optional.empty() : formerGuests(data, nodeName);
        if (guests.isPresent()) {
            RenumberOption.requireStopped(guests.get(), Path.of("/"));
            confirmGuests(guests.get());
        }
        Optional<String> listenOn = listen.listenAddress();
        ClusterIdentity identity = join(given, nodeName, guests.orElse(List.of()));
        boolean hasGuests = guests.filter(list -> !list.isEmpty()).isPresent();
        Path aside = FormerTree.newDirectory(data, Instant.now());
        // The journal of the cluster has entries of its own from the first index on, so this node's
        // cannot stay.
        ClusterFiles.in(data)
                .replace(
                        identity,
                        MarkFile::join,
                        listenOn,
                        now -> FormerTree.putAside(data, now, aside, hasGuests, renumber.ids()));
        NodeNameOption.store(data, nodeName);
        for (String address : foreign) {
            err.printf(
                    "%s is not an address of this machine, so the members reach it only through address translation: if it is wrong, start this node, and run 'jpmxcfs cluster set-addresses %s=ADDRESS' on another node%n",
                    address, nodeName);
        }
        if (Files.exists(aside)) {
            out.printf(
                    "backed up the old tree and its history in %s; to browse the backup:%n  jpmxcfs mount /mnt/old --local --no-ipc --data-dir=%1$s%n",
                    aside);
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
        if (token.isEmpty() == (tokenFile == null)) {
            throw misuse("give either TOKEN or --token-file=FILE");
        }
        if (tokenFile == null) {
            return String.join("", token);
        }
        String read = SavedText.of(tokenFile).strip();
        if (read.isEmpty()) {
            throw new UserException(
                    "%s holds no token; create a token file with 'jpmxcfs cluster invite NODE --out=FILE'"
                            .formatted(
                                    tokenFile.equals(SavedText.STANDARD_INPUT)
                                            ? "standard input"
                                            : tokenFile));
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
            for (FormerGuest guest : guests) {
                if (refused.taken.contains(guest.id()) && !guest.disks().isEmpty()) {
                    out.printf(
                            "%s: with another id, these disks keep the old number: %s%n",
                            guest.label(), guest.disksText());
                }
            }
            throw new UserException(
                    RenumberOption.refusal(
                            refused.taken, FormerGuest.offer(guests, refused.taken, refused.free)),
                    refused);
        }
    }

    /** The guests that come along; empty if there is no tree that the cluster's would replace. */
    private Optional<List<FormerGuest>> formerGuests(DataDirectory data, String nodeName)
            throws IOException {
        String name = Names.ofText(nodeName);
        if (!Files.exists(data.database())) {
            return Optional.empty();
        }
        try (StoppedNode stopped = StoppedNode.open(data, err::println)) {
            Optional<String> renamed = new OtherNodes(stopped.tree(), name).formerName();
            if (renamed.isPresent()) {
                String former = Printable.name(renamed.get());
                throw new UserException(
                        "all guests in this node's tree belong to node %s: if this host was renamed, run 'jpmxcfs node rename %1$s %s' first; if not, join without the guests by adding --replace"
                                .formatted(former, nodeName));
            }
            stopped.tree().guests().list().stream()
                    .filter(guest -> !guest.node().equals(name))
                    .forEach(guest -> out.println("only in the backup: " + path(guest)));
            boolean isEmpty =
                    stopped.files().list("").stream().allMatch(ClusterIdFile.PATH::equals);
            return isEmpty
                    ? Optional.empty()
                    : Optional.of(FormerGuest.of(stopped.tree(), name, renumber.ids()));
        }
    }

    private void confirmGuests(List<FormerGuest> guests) throws UserException {
        guests.forEach(guest -> out.println("guest " + guest.label()));
        out.println(
                guests.isEmpty()
                        ? "the cluster's tree replaces the tree of this node, which has no guests; the old tree is backed up"
                        : Plural.of(guests.size(), "guest")
                                + " will be added to the cluster with the settings needed (--replace adds none); a copy of the old tree is kept");
        out.flush();
        yes.ask("Continue?");
    }

    private void showGuests(DataDirectory data, String nodeName) throws UserException {
        try (StoppedNode stopped = StoppedNode.open(data, err::println)) {
            List<Guest> guests = stopped.tree().guests().list();
            guests.forEach(guest -> out.println("only in the backup: " + path(guest)));
            out.printf(
                    "%s will be backed up with this node's tree, and not added to the cluster%n",
                    Plural.of(guests.size(), "guest"));
        } catch (IOException unreadable) {
            out.println("the guests of this node cannot be listed: " + unreadable.getMessage());
        }
        out.flush();
        if (System.console() != null) {
            yes.ask("Continue?");
        }
    }

    private static String path(Guest guest) {
        return Printable.path(guest.path().toString());
    }
}
