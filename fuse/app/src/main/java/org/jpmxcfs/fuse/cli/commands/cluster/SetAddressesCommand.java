package org.jpmxcfs.fuse.cli.commands.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.options.YesOption;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cluster.membership.AddressChange;
import org.jpmxcfs.fuse.cluster.membership.NewAddresses;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.OrderStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "set-addresses",
        description = {
            "Give members new addresses, or add a redundant link.",
            "Run it on one node while all members run, also if all have moved to another network."
                    + " The members try the addresses first; corosync.conf changes only if they"
                    + " reach each other there."
        },
        footer = {
            "  jpmxcfs cluster set-addresses node1=10.1.0.1 node2=10.1.0.2 node3=10.1.0.3",
            "  jpmxcfs cluster set-addresses node1=,10.2.0.1 node2=,10.2.0.2     (link 1)"
        })
final class SetAddressesCommand extends PrintingCommand {
    /** Proxmox's firewall takes up to 10 s to apply a new rule. */
    private static final Duration REACHED_WITHIN = Duration.ofSeconds(30);

    @Parameters(
            paramLabel = "NODE=ADDRESS",
            arity = "1..*",
            description =
                    "A member and its new IP address or host name. Commas separate the addresses of"
                            + " links 0, 1 and so on; an empty address leaves its link unchanged.")
    private Map<String, String> addresses;

    @Option(
            names = "--force",
            description =
                    "Write the addresses even if a member is not reached there, as behind a"
                            + " firewall that lets it connect only outwards.")
    private boolean isForced;

    @Mixin private TreeMountOption mountOption;
    @Mixin private YesOption yes;
    @Mixin private JsonOption json;

    /** The links of each member afterwards, as {@code cluster status} has them. */
    private record Changed(Map<String, List<OrderStatus.Link>> links) {}

    @Override
    protected void run() throws IOException {
        LiveMount mount = mountOption.findNode();
        boolean hasMount =
                mount.status().order().members().stream()
                        .noneMatch(member -> member.self() && member.kind() != null);
        Optional<SharedFiles> files = hasMount ? Optional.of(mount.files()) : Optional.empty();
        yes.ask(
                "Change the addresses of %s on all nodes?"
                        .formatted(String.join(", ", addresses.keySet())));
        AskedDaemon daemon = new AskedDaemon(mount);
        new AddressChange(daemon, files, REACHED_WITHIN, this::notice)
                .carryOut(new NewAddresses(addresses), isForced);
        notice("corosync.conf has the new addresses, and the cluster has quorum with them");
        if (json.isWanted()) {
            Map<String, List<OrderStatus.Link>> links = new TreeMap<>();
            daemon.status().members().forEach(member -> links.put(member.name(), member.links()));
            json.print(new Changed(links));
        }
    }

    private void notice(String line) {
        json.text().println(line);
        json.text().flush();
    }

    private record AskedDaemon(LiveMount mount) implements AddressChange.Daemon {
        @Override
        public OrderStatus status() throws IOException {
            return LiveMount.at(mount.point()).status().order();
        }

        @Override
        public void propose(Map<String, String> addresses) throws IOException {
            mount.ask(new Request.Connect(addresses));
        }

        @Override
        public List<String> obstacles(Map<String, String> addresses) throws IOException {
            return mount.ask(new Request.CheckAddresses(addresses)).lines();
        }
    }
}
