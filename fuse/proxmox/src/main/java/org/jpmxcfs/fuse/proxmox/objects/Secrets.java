package org.jpmxcfs.fuse.proxmox.objects;

import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;

/**
 * Decides what of a file is secret. Commands, routes and git ask here before they pass on content.
 *
 * <p>A file is secret as a whole by its {@link TreePaths#isSecret path}, or because it holds a
 * private key. Any other file may have {@link SecretSettings secret settings}. A key in one of
 * Proxmox's configuration files counts as such a setting, so that a guest with a key in its notes
 * keeps its history.
 */
public final class Secrets {
    private Secrets() {}

    /**
     * Whether a file is secret as a whole.
     *
     * @param content null if the file does not exist
     */
    public static boolean isSecretFile(String path, byte[] content) {
        return TreePaths.isSecret(path)
                || (content != null
                        && !ObjectFile.hasObjects(path)
                        && SecretSettings.hasKey(Names.ofBytes(content)));
    }

    /** A content without its secrets. A secret file is a single mask. */
    public static byte[] masked(String path, byte[] content) {
        return isSecretFile(path, content)
                ? Names.toBytes(SecretSettings.MASK + '\n')
                : SecretSettings.masked(content);
    }
}
