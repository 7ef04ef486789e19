package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The network ports that the configuration of a machine names. */
public final class NetworkPorts {
    // Names that the kernel, systemd or Proxmox's installer gives to hardware.
    private static final Pattern PORT =
            Pattern.compile("(?<=\\s)(?:nic\\d|eth\\d|en[opsx][0-9a-f])[0-9a-z]*(?=[\\s.]|$)");

    private static final List<String> LINK_DIRECTORIES =
            List.of("etc/systemd/network", "usr/local/lib/systemd/network");

    /** A link file that gives a name to the card with a MAC address. */
    private static final Pattern PINNED =
            Pattern.compile("(?ms)^(?:Permanent)?MACAddress=(\\S+).*^Name=(\\S+)");

    private NetworkPorts() {}

    /** Those that the machine does not have, as after a restoration on other hardware. */
    public static List<String> missing(Path root) throws IOException {
        List<String> pinned = pinnedAtBoot(root);
        return PORT.matcher(textOf(root.resolve("etc/network/interfaces")))
                .results()
                .map(MatchResult::group)
                .distinct()
                .filter(port -> Files.notExists(root.resolve("sys/class/net").resolve(port)))
                .filter(port -> !pinned.contains(port))
                .toList();
    }

    /** The names that link files give to cards of this machine, from its next boot on. */
    private static List<String> pinnedAtBoot(Path root) throws IOException {
        List<String> addresses = new ArrayList<>();
        for (Path card : entriesOf(root.resolve("sys/class/net"))) {
            addresses.add(textOf(card.resolve("address")).strip());
        }
        List<String> names = new ArrayList<>();
        for (String directory : LINK_DIRECTORIES) {
            for (Path file : entriesOf(root.resolve(directory))) {
                Matcher link =
                        PINNED.matcher(file.toString().endsWith(".link") ? textOf(file) : "");
                if (link.find() && addresses.stream().anyMatch(link.group(1)::equalsIgnoreCase)) {
                    names.add(link.group(2));
                }
            }
        }
        return names;
    }

    private static List<Path> entriesOf(Path directory) throws IOException {
        try (Stream<Path> entries =
                Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            return entries.toList();
        }
    }

    private static String textOf(Path file) throws IOException {
        return Files.isRegularFile(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }
}
