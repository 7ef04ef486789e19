package org.jpmxcfs.fuse.files;

import java.util.regex.Pattern;
import org.jpmxcfs.log.model.TreePaths;

/**
 * The fixed permission bits of each path. Private are {@code priv}, {@code nodes/NAME/priv} and
 * everything below them. SPEC, section "What the mount shows".
 */
public final class Permissions {
    private static final int WRITE_BITS = 0222;

    /** Hook scripts of containers are executable for their owner, as in pmxcfs. */
    private static final Pattern HOOK_SCRIPT =
            Pattern.compile(
                    "(?:vps|[1-9][0-9]*)\\.(?:start|stop|mount|umount|premount|postumount)");

    private Permissions() {}

    /** The bits of a directory. */
    public static int ofDirectory(String path, boolean quorate) {
        return quorumBits(TreePaths.isPrivate(path) ? 0700 : 0755, quorate);
    }

    /** The bits of a file. */
    public static int ofFile(String path, boolean quorate) {
        if (path.equals(ClusterIdFile.PATH)) {
            return 0440;
        }
        int bits = TreePaths.isPrivate(path) ? 0600 : 0640;
        if (isHookScript(path)) {
            bits |= 0100;
        }
        return quorumBits(bits, quorate);
    }

    /** The only mode that chmod accepts for a path. */
    public static int settable(String path) {
        return TreePaths.isPrivate(path) ? 0600 : 0640;
    }

    /** The bits to report: without quorum, nothing is writable. */
    public static int quorumBits(int bits, boolean quorate) {
        return quorate ? bits : bits & ~WRITE_BITS;
    }

    private static boolean isHookScript(String path) {
        int dot = path.lastIndexOf('.');
        if (dot < 0 || path.length() - dot > ".postumount".length()) {
            return false;
        }
        char last = path.charAt(path.length() - 1);
        // A fast check first: every hook name ends in t or p, and hardly any other suffix does.
        return (last == 't' || last == 'p')
                && HOOK_SCRIPT.matcher(path.substring(path.lastIndexOf('/') + 1)).matches();
    }
}
