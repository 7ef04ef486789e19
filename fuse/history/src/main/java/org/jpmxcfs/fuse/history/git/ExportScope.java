package org.jpmxcfs.fuse.history.git;

import java.util.List;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.PathGlob;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;

/**
 * What of the tree goes into git.
 *
 * @param isLeftOut files that do not
 * @param withSecrets whether secret files and the values of secret settings do
 * @param remembered patterns that each commit names, so that later pulls leave them out, too
 */
public record ExportScope(
        Predicate<String> isLeftOut, boolean withSecrets, List<String> remembered) {
    /** The scope of a checkout: the configuration, without secrets and these patterns. */
    static ExportScope ofCheckout(List<String> excluded) throws UserException {
        Predicate<String> isLeftOut = BackgroundPaths::isAny;
        for (String pattern : excluded) {
            isLeftOut = isLeftOut.or(new PathGlob(Names.ofText(pattern))::matches);
        }
        return new ExportScope(isLeftOut, false, excluded);
    }

    boolean excludes(String path) {
        return GitStream.isForbidden(path)
                || AtomicWrites.isTemporary(path)
                || (!withSecrets && TreePaths.isSecret(path))
                || isLeftOut.test(path);
    }

    /** Whether a file is left out for its content. */
    boolean withholds(String path, byte[] content) {
        return !withSecrets && Secrets.isSecretFile(path, content);
    }

    byte[] exported(byte[] content) {
        return withSecrets ? content : SecretSettings.masked(content);
    }
}
