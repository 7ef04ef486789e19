package org.jpmxcfs.log.model;

import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Paths of the tree with a meaning for the program itself, and which of them are secrets. */
public final class TreePaths {
    /** What only root may read. */
    public static final String PRIVATE = "priv";

    /** Locks of the cluster, a directory for each. */
    public static final String LOCKS = PRIVATE + "/lock";

    public static final String OWN = PRIVATE + "/jpmxcfs";

    private static final String NODES = "nodes/";

    /**
     * A private key, also of PKCS#12 or PuTTY, a keyring of Ceph, or a copy of one, such as {@code
     * .pve-ssl.key.swp}. Proxmox names the key of encrypted backups {@code STORAGE.enc}.
     */
    private static final Pattern KEY =
            Pattern.compile("\\.(?:(?:key(?:ring)?|(?i:pfx|p12|ppk))(?![A-Za-z0-9])|enc$)");

    private TreePaths() {}

    /** Whether a path is {@link #isPrivate private}, or a key such as {@code pve-ssl.key}. */
    public static boolean isSecret(String path) {
        return isPrivate(path) || KEY.matcher(path).find();
    }

    /** Whether a path is {@code priv} or {@code nodes/NAME/priv}, or below one. */
    public static boolean isPrivate(String path) {
        if (hasPrivateAt(path, 0)) {
            return true;
        }
        int node = path.startsWith(NODES) ? path.indexOf('/', NODES.length()) : -1;
        return node >= 0 && hasPrivateAt(path, node + 1);
    }

    /** Whether a path is another path, or below it. Every path is within the root, {@code ""}. */
    public static boolean isWithin(String path, String ancestor) {
        return ancestor.isEmpty() || path.equals(ancestor) || path.startsWith(ancestor + '/');
    }

    /** A path without empty components, and so without slashes at its ends. */
    public static String normalized(String path) {
        return Stream.of(path.split("/"))
                .filter(component -> !component.isEmpty())
                .collect(Collectors.joining("/"));
    }

    private static boolean hasPrivateAt(String path, int from) {
        int end = from + PRIVATE.length();
        return path.startsWith(PRIVATE, from) && (path.length() == end || path.charAt(end) == '/');
    }
}
