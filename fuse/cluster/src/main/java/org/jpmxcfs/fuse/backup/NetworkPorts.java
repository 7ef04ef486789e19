package org.jpmxcfs.fuse.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The network ports that the configuration of a machine names. */
public final class NetworkPorts {
    // Names that the kernel, systemd or Proxmox's installer gives to hardware.
    private static final Pattern PORT =
            Pattern.compile("(?<=\\s)(?:nic\\d|eth\\d|en[opsx][0-9a-f])[0-9a-z]*(?=[\\s.]|$)");

    private NetworkPorts() {}

    /** Those that the machine does not have, as after a restoration on other hardware. */
    public static List<String> missing(Path root) throws IOException {
        Path interfaces = root.resolve("etc/network/interfaces");
        if (Files.notExists(interfaces)) {
            return List.of();
        }
        return PORT.matcher(Files.readString(interfaces, StandardCharsets.ISO_8859_1))
                .results()
                .map(MatchResult::group)
                .distinct()
                .filter(port -> Files.notExists(root.resolve("sys/class/net").resolve(port)))
                .toList();
    }
}
