package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.DataDirOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.ListenOptions;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.membership.MemberRemoval;
import org.jpmxcfs.fuse.cluster.membership.PlannedInvitation;
import org.jpmxcfs.fuse.cluster.membership.Token;
import org.jpmxcfs.fuse.cluster.separation.NodeSeparation;
import org.jpmxcfs.fuse.cluster.stopped.ForcedNewCluster;
import org.jpmxcfs.fuse.cluster.stopped.NewCluster;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.data.DaemonCommands;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.NodeState;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Member.Kind;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cluster",
        description = "Create a cluster of nodes with the same tree, and change its members.",
        subcommands = {
            ClusterDemoCommand.class,
            ClusterCommand.Invite.class,
            ClusterJoinCommand.class,
            ClusterStatusCommand.class,
            SetAddressesCommand.class,
            SwitchEngineCommand.class,
        },
        footer = {
            "  node1$ jpmxcfs cluster create home && systemctl start jpmxcfs",
            "  node1$ jpmxcfs cluster invite node2",
            "  node2$ jpmxcfs cluster join && systemctl start jpmxcfs"
        })
public final class ClusterCommand extends CommandGroup {
    private static final int FIRST_ID = 1;

    private record Created(String cluster, String node, List<String> addresses, int port) {}

    /** An invitation has either its token, or the file that holds it. */
    private record Invited(String node, long validSeconds, String token, String file) {}

    private record Removed(String removed, boolean filesKept) {}

    private record Left(String node, boolean purged) {}

    private record Moved(String formerLeader) {}

    private record Recovered(String cluster, String node, long index) {}

    @Command(
            name = "create",
            description = {
                "Make a cluster of this node, which others can then join.",
                "Stop the service first. The node keeps its tree. The cluster gets a certificate authority"
                        + " of its own and a corosync.conf."
            },
            footer = {
                "  jpmxcfs cluster create home --address=192.168.1.1",
                "  jpmxcfs cluster create home --address=192.168.1.1 --address=10.2.0.1"
            })
    void create(
            @Parameters(
                            paramLabel = "NAME",
                            description =
                                    "Name of the cluster: up to 15 letters, digits and hyphens.")
                    String name,
            @Mixin ListenOptions listen,
            @Mixin DataDirOption dataDir,
            @Mixin NodeNameOption node,
            @Mixin JsonOption json)
            throws IOException {
        String nodeName = node.orStoredIn(dataDir.directory());
        Optional<String> listenOn = listen.listenAddress();
        List<String> addresses = listen.requireAddressesOf(nodeName);
        List<String> further = addresses.subList(1, addresses.size());
        Member self = new Member(FIRST_ID, nodeName, addresses.get(0), listen.port(), true);
        dataDir.locked(data -> {
            requireNoMember(data);
            NewCluster.ofStoppedNode(data, self, further, listenOn, false, name, err()::println);
            NodeNameOption.store(data, nodeName);
        });
        json.text()
                .println(
                        "%s is now the first member of cluster %s: address %s, port %d"
                                .formatted(
                                        nodeName,
                                        name,
                                        String.join(" and ", addresses),
                                        self.port()));
        DaemonCommands commands = DaemonCommands.of(dataDir.directory());
        json.text()
                .printf(
                        "start the node with %s, then invite other nodes with 'jpmxcfs cluster invite NODE%s'%n",
                        commands.start(), commands.mountOption());
        commands.raftWarning().ifPresent(warning -> err().println("warning: " + warning));
        json.print(new Created(name, nodeName, addresses, self.port()));
    }

    static void requireNoMember(DataDirectory data) throws IOException {
        if (NodeState.isMember(data)) {
            throw new UserException(
                    "this node is in cluster %s already; first leave that cluster with 'jpmxcfs cluster leave --to-local%s'"
                            .formatted(
                                    ClusterFiles.in(data).load().clusterName(),
                                    DaemonCommands.of(data).dataDirOption()));
        }
    }

    @Command(
            name = "invite",
            description = {
                "Print a token with which one more node can join the cluster, once.",
                "Run it on a mounted member. The token lets any machine join as that node: "
                        + "treat it like a password.",
                "A witness lets two nodes survive the loss of one. It can be any Linux machine with"
                        + " Java, but no guest of this cluster; it has no mount, Proxmox does not see it,"
                        + " and it holds a copy of all secrets."
            },
            footer = {
                "  jpmxcfs cluster invite node4 --valid=10m",
                "  jpmxcfs cluster invite pi --witness",
                "  jpmxcfs cluster invite node4 | ssh node4 jpmxcfs cluster join --yes"
            })
    static final class Invite extends PrintingCommand {
        private static final Path STANDARD_OUTPUT = Path.of("-");
        private static final int TOKEN_FILE_BYTES_MAX = 4096;

        @Parameters(index = "0", paramLabel = "NODE", description = "Name of the new node.")
        private String node;

        @Mixin private NodeMountOption mountPoint;

        @Option(
                names = "--valid",
                paramLabel = "DURATION",
                defaultValue = "1h",
                description =
                        "Period of validity: 30m, 1h, 7d; up to 30d (default: ${DEFAULT-VALUE}).")
        private Duration valid;

        @Option(
                names = "--out",
                paramLabel = "FILE|-",
                defaultValue = "-",
                showDefaultValue = Visibility.NEVER,
                description =
                        "Write the token to this file, which only its owner can read (default:"
                                + " print it).")
        private Path file;

        @Mixin private JsonOption json;

        @ArgGroup private Kinds kinds = new Kinds();

        /** What the member will be there for; a node with a mount if nothing is said. */
        static final class Kinds {
            @Option(
                    names = "--witness",
                    description = "Invite a member that votes and has no mount; one at most.")
            private boolean isWitness;

            @Option(
                    names = "--standby",
                    description =
                            "Invite a member that only keeps a copy, without a vote and a mount.")
            private boolean isStandby;

            Kind wanted() {
                return isWitness ? Kind.WITNESS : isStandby ? Kind.STANDBY : null;
            }
        }

        @Override
        protected void run() throws IOException {
            NodeNameOption.require(node, "NAME");
            LiveMount live = LiveMount.served(mountPoint.path());
            PlannedInvitation invitation =
                    new PlannedInvitation(live.status(), live.files(), node, kinds.wanted());
            boolean isPrinted = file.equals(STANDARD_OUTPUT);
            if (!isPrinted) {
                Path target = OutputFile.of(file, "token", Invite::holdsToken);
                Files.deleteIfExists(target); // others may have it open, or may read it
                Files.createFile(target, FileTree.OWNER_FILE);
            }
            Token opened = invitation.open(valid);
            String token = opened.toText();
            String options = joinOptions(live, opened);
            if (!isPrinted) {
                Files.writeString(file, token + "\n");
                json.print(new Invited(node, valid.toSeconds(), null, file.toString()));
            } else if (json.isWanted()) {
                json.print(new Invited(node, valid.toSeconds(), token, null));
            } else {
                out.println(token);
            }
            // On standard error, because scripts read the token from standard output.
            err.println(
                    "within %s, run on %s: jpmxcfs cluster join%s"
                            .formatted(
                                    DurationText.format(valid.toSeconds()),
                                    node,
                                    isPrinted
                                            ? "%s, and paste the %s above"
                                                    .formatted(
                                                            options,
                                                            json.isWanted() ? "token" : "line")
                                            : " --token-file=FILE%s, with a copy of %s"
                                                    .formatted(options, file)));
            invitation.warning().ifPresent(err::println);
        }

        /**
         * A node that joins over loopback shares the machine, so it needs its own data and port.
         */
        private String joinOptions(LiveMount live, Token token) throws IOException {
            if (!token.address().matches("127[.][0-9.]+|::1|localhost")) {
                return "";
            }
            List<Integer> ports =
                    live.status().order().members().stream().map(OrderStatus.Member::port).toList();
            return " --data-dir=%s --address=%s --port=%d"
                    .formatted(
                            ShellWord.of(live.data().path().resolveSibling(node + "-data")),
                            token.address(),
                            LoopbackPort.free(ports));
        }

        private static boolean holdsToken(Path file) throws IOException {
            if (Files.size(file) > TOKEN_FILE_BYTES_MAX) {
                return false;
            }
            try {
                Token.parse(Files.readString(file, StandardCharsets.ISO_8859_1));
                return true;
            } catch (UserException other) {
                return false;
            }
        }
    }

    @Command(
            name = "remove",
            description = {
                "Remove a witness, or a node that will join again; its files are kept.",
                "To remove a node permanently, with its files, use 'jpmxcfs node remove'.",
                "Run it on another, mounted member. The removed node can only return with a new"
                        + " invitation. The command refuses if the quorum needs that node's vote.",
                "It keeps its copy of the tree, including the keys in priv: erase it if the "
                        + "machine is not trusted."
            },
            footer = "  jpmxcfs cluster remove node4")
    void remove(
            @Parameters(paramLabel = "NODE", description = "Name of the node.") String node,
            @Mixin YesOption yes,
            @Mixin NodeMountOption mountPoint,
            @Mixin JsonOption json)
            throws IOException {
        LiveMount mount = LiveMount.served(mountPoint.path());
        MemberRemoval removal = mount.memberRemoval();
        CorosyncConf conf = removal.file().read();
        Optional<Member> listed = conf.member(node);
        // A separated node has removed itself. Its files are left, and perhaps its section.
        boolean isSeparated =
                listed.isEmpty()
                        && !mount.status().order().hasMember(node)
                        && mount.files().list("nodes").contains(node);
        boolean hasFiles = isSeparated || listed.filter(one -> one.kind() == Kind.NODE).isPresent();
        if (!isSeparated || conf.lists(node)) {
            Optional<String> refusal = removal.refusal(node);
            if (refusal.isPresent()) {
                throw new UserException(refusal.get());
            }
            yes.ask(node + " can only return with a new invitation. Remove it from the cluster?");
            removal.remove(node);
        }
        String rest =
                hasFiles ? "; its files in nodes/" + node + " are kept until you delete them" : "";
        json.text().println(node + " is removed" + rest);
        json.print(new Removed(node, hasFiles));
    }

    @Command(
            name = "leave",
            description = {
                "Take this member out of its cluster so that it can join again; it"
                        + " keeps the tree.",
                "To let a node serve alone permanently, use 'jpmxcfs node separate'.",
                "First run 'jpmxcfs cluster remove' on another member, then stop the service here."
                        + " If this node may still be a voter, the command warns before it asks."
            },
            footer = "  jpmxcfs cluster leave --to-local")
    void leave(
            @Option(
                            names = "--to-local",
                            required = true,
                            description =
                                    "Confirm that this node serves alone from now on (required).")
                    boolean toLocal,
            @Option(
                            names = "--purge",
                            description =
                                    "Delete the files of all other nodes and their guests, and the"
                                            + " references to them in other files.")
                    boolean purge,
            @Mixin YesOption yes,
            @Mixin DataDirOption dataDir,
            @Mixin NodeNameOption node,
            @Mixin JsonOption json)
            throws IOException {
        DataDirectory data = dataDir.directory();
        String nodeName = node.nameIn(data);
        String question =
                "%s leaves its cluster%s. Continue?"
                        .formatted(
                                nodeName,
                                purge ? ", and deletes its copy of the other nodes' files" : "");
        new NodeSeparation(Path.of("/"), data, Instant.now(), json.text()::println)
                .leave(
                        nodeName,
                        purge,
                        warning -> {
                            if (warning.isPresent()) {
                                err().println("warning: " + warning.get());
                                err().println(
                                                "Continue only if the node was removed, is a copy, or its cluster is given up.");
                                err().flush();
                            }
                            yes.ask(question);
                        });
        json.text()
                .println(
                        "%s is a standalone node now; if its cluster still lists it, run 'jpmxcfs cluster remove %1$s' there, unless this is a copy"
                                .formatted(nodeName));
        json.print(new Left(nodeName, purge));
    }

    @Command(
            name = "move-leader",
            description = {
                "Hand the leadership to another member, for example before maintenance.",
                "Run it on the leader. The member with the most complete journal takes over; "
                        + "changes wait briefly, and none is lost. Stopping the node does the same."
            },
            footer = "  jpmxcfs cluster move-leader")
    void moveLeader(@Mixin NodeMountOption mountPoint, @Mixin JsonOption json)
            throws UserException {
        LiveMount mount = LiveMount.served(mountPoint.path());
        mount.ask(new Request.MoveLeader());
        json.text().println("another member is the leader now");
        json.print(new Moved(mount.status().daemon().node()));
    }

    @Command(
            name = "recover",
            description = {
                "Create a new Raft cluster from this member after a majority was lost permanently.",
                "Stop the service first. Use the surviving member for which 'jpmxcfs journal stat'"
                        + " shows the highest last term, and among those the highest last index; the"
                        + " other nodes then join as new members.",
                "With Corosync, run 'pvecm expected' instead."
            },
            footer = "  jpmxcfs cluster recover --force-new-cluster")
    void recover(
            @Option(
                            names = "--force-new-cluster",
                            required = true,
                            description = "Confirm that the other nodes are lost (required).")
                    boolean isForced,
            @Mixin YesOption yes,
            @Mixin DataDirOption dataDir,
            @Mixin JsonOption json)
            throws IOException {
        ForcedNewCluster.requireMember(dataDir.directory()); // before it asks to stop the service
        dataDir.locked(data -> recover(data, yes, json));
    }

    private void recover(DataDirectory data, YesOption yes, JsonOption json) throws IOException {
        ForcedNewCluster forced = ForcedNewCluster.of(data);
        warn(forced, json.text());
        yes.ask("Continue?");
        forced.carryOut(err()::println);
        json.text()
                .println(
                        "%s is now the only member of a new cluster %s; start the node with %s, then invite the other nodes"
                                .formatted(
                                        forced.old().link().nodeName(),
                                        forced.old().clusterName(),
                                        DaemonCommands.of(data).start()));
        json.print(
                new Recovered(
                        forced.old().clusterName(),
                        forced.old().link().nodeName(),
                        forced.lastIndex()));
    }

    private static void warn(ForcedNewCluster forced, PrintWriter text) {
        ClusterIdentity old = forced.old();
        long last = forced.lastIndex();
        long committed = forced.committedIndex();
        text.printf(
                "This creates a new cluster %s with %s as its only member, and with that node's tree as of entry %d%s.%n",
                old.clusterName(),
                old.link().nodeName(),
                last,
                forced.lastTime().map(time -> " (" + Facts.time(time) + ")").orElse(""));
        text.printf("- Changes that other nodes acknowledged after entry %d are lost.%n", last);
        if (committed < last) {
            text.printf(
                    "- Entries after %d are kept, though they may never have been acknowledged.%n",
                    committed);
        }
        text.println(
                "- The other nodes must never run as the old cluster again: each must leave the old cluster"
                        + " and join the new cluster.");
        text.flush();
    }
}
