package org.jpmxcfs.fuse.history;

import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.regex.PatternSyntaxException;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.PathChange;

/** A pattern of paths, as in a shell; it also matches everything below a match. */
public final class PathGlob {
    private final PathMatcher matcher;

    public PathGlob(String pattern) throws UserException {
        String glob = ProxmoxText.decode(pattern);
        try {
            matcher = FileSystems.getDefault().getPathMatcher("glob:" + glob);
        } catch (PatternSyntaxException malformed) {
            throw new UserException(
                    "'%s' is not a pattern: %s; write it as in a shell, such as 'nodes/*/qemu-server/*.conf'"
                            .formatted(glob, malformed.getDescription()),
                    malformed);
        }
    }

    public boolean matches(PathChange change) {
        if (change.takeover() != null) {
            return change.takeover().sizes().keySet().stream().anyMatch(this::matches);
        }
        return matches(change.path()) || change.target() != null && matches(change.target());
    }

    /** A pattern is typed as text, and must also exclude a name that spells it in Latin-1. */
    public boolean matches(String name) {
        for (Path at = Path.of(ProxmoxText.decode(name)); at != null; at = at.getParent()) {
            if (matcher.matches(at)) {
                return true;
            }
        }
        return false;
    }
}
