package org.jpmxcfs.fuse.proxmox.author;

import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/** What {@link ApiPaths} knows of a request, for the comparison with Proxmox's schema. */
public final class KnownRequests {
    /** Files that requests save, and that have no counter in {@code .version}. */
    private static final List<String> OTHER_FILES =
            List.of(
                    "nodes/node1/qemu-server/100.conf",
                    "nodes/node1/config",
                    "nodes/node1/host.fw",
                    "nodes/node1/pveproxy-ssl.pem",
                    "firewall/100.fw",
                    "firewall/cluster.fw",
                    "sdn/firewall/vnet1.fw");

    private KnownRequests() {}

    /** A path of the schema, such as {@code /nodes/{node}/config}, with values filled in. */
    public static String exampleOf(String path) {
        return path.replace("{node}", "node1")
                .replace("{vmid}", "100")
                .replaceAll("\\{[^}]+}", "x");
    }

    /** Whether the request counts as one that may have saved some file. */
    public static boolean hasRule(String method, String path) {
        AccessLog.Request request =
                new AccessLog.Request("", "", method, path, 0, AccessLog.Ending.DONE);
        return Stream.concat(WatchedFiles.paths().stream(), OTHER_FILES.stream())
                .flatMap(file -> ApiPaths.of(file, false).stream())
                .anyMatch(subject -> subject.requestTest().test(request));
    }

    public static boolean returnsNothing(String method, String path) {
        return ApiPaths.returnsNothing(method, path);
    }
}
