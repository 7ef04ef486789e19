package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.proxmox.AddressRange;
import org.jpmxcfs.log.model.LinkAddress;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.broadcast.NodeAddress;
import org.jpmxcfs.transport.corosync.conf.CorosyncConf;
import picocli.CommandLine.Option;

/** Where a node of a cluster listens for the others. */
public final class ListenOptions {
    private static final int PORT_MAX = 65_535;
    private static final Set<String> ALL = Set.of("0.0.0.0", "::");

    private static final String NO_ADDRESS =
            "this machine has no address that others can reach: give it one, or name it with --address=IP";

    @Option(
            names = "--address",
            paramLabel = "IP",
            split = ",",
            description =
                    "IP address or host name under which the other nodes reach this one; repeat it"
                            + " for redundant links, the preferred one first (default: what the"
                            + " host name resolves to, or else an address of this machine).")
    private List<String> addresses = List.of();

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "" + CorosyncConf.DEFAULT_PORT,
            description = "TCP port for the other nodes (default: ${DEFAULT-VALUE}).")
    private int port;

    @Option(
            names = "--listen",
            paramLabel = "IP",
            description =
                    "Address of this machine to listen on for them, 0.0.0.0 for all (default: the"
                            + " ones given as --address, else all).")
    private String listen;

    public int port() throws UserException {
        if (port < 1 || port > PORT_MAX) {
            throw new UserException("--port is " + port + "; it goes from 1 to " + PORT_MAX);
        }
        return port;
    }

    /** The first address to listen on; empty for all of this machine. */
    public Optional<String> listenAddress() throws UserException {
        if (listen != null && !isIp(listen)) {
            throw new UserException("'%s' is no IP address; give --listen=IP".formatted(listen));
        }
        return Optional.ofNullable(listen)
                .or(() -> addresses.stream().findFirst())
                .filter(ip -> isIp(ip) && !ALL.contains(ip));
    }

    /**
     * The IP addresses among some that this machine does not have. With {@code --listen} there are
     * none: the option says that the machine is behind address translation.
     */
    public List<String> foreignAmong(List<String> own) {
        return listen != null
                ? List.of()
                : own.stream()
                        .filter(host -> !host.startsWith("127."))
                        .filter(AddressRange::isOfAnotherMachine)
                        .toList();
    }

    private static boolean isIp(String text) {
        return CorosyncConf.isAddress(text)
                && (text.contains(":") ? isIp6(text) : text.matches("[0-9.]+"));
    }

    // With a colon it is taken for an address and never looked up.
    private static boolean isIp6(String text) {
        try {
            return InetAddress.getByName(text) != null;
        } catch (UnknownHostException wrong) {
            return false;
        }
    }

    /** The addresses that were given, or what the name of this node means in the network. */
    public List<String> addressesOf(String nodeName) throws UserException {
        for (String address : addresses) {
            if (!CorosyncConf.isAddress(address)) {
                throw new UserException(
                        "'%s' is neither an IP address nor a host name; give --address=IP"
                                .formatted(address));
            }
        }
        if (addresses.size() > LinkAddress.LINKS_MAX
                || Set.copyOf(addresses).size() < addresses.size()) {
            throw new UserException(
                    "give --address once for each link, with up to %d different addresses"
                            .formatted(LinkAddress.LINKS_MAX));
        }
        return addresses.isEmpty() ? NodeAddress.of(nodeName).stream().toList() : addresses;
    }

    /** The same, or the first address of this machine that others may reach. */
    public List<String> requireAddressesOf(String nodeName) throws IOException {
        List<String> known = addressesOf(nodeName);
        return known.isEmpty()
                ? List.of(firstGlobal().orElseThrow(() -> new UserException(NO_ADDRESS)))
                : known;
    }

    private static Optional<String> firstGlobal() throws IOException {
        return NetworkInterface.networkInterfaces()
                .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                .flatMap(NetworkInterface::inetAddresses)
                .filter(ip -> !ip.isLoopbackAddress() && !ip.isLinkLocalAddress())
                .filter(ip -> !ip.isAnyLocalAddress() && !ip.isMulticastAddress())
                .map(InetAddress::getHostAddress)
                .map(text -> text.split("%", 2)[0])
                .findFirst();
    }
}
