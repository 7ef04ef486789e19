package org.jpmxcfs.fuse.proxmox.objects;

import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/**
 * The kinds of files that an administrator cannot make again. An undo, a restore, an apply and a
 * trial remove such a file only if it is named. All other files hold nothing but settings,
 * passwords, tokens or the public SSH keys of root.
 */
public enum Irreplaceable {
    /** The only way to data. An earlier version would not open it, so it is not replaced either. */
    DATA_KEY("it is a key, and data may be lost without it"),
    KEY("it is a key or a certificate"),
    CEPH("Ceph's daemons cannot restart without it"),
    UNKNOWN("it may hold more than settings");

    /** The file with the public SSH keys of root. */
    public static final String AUTHORIZED_KEYS = "priv/authorized_keys";

    private static final String CEPH_CONF = "ceph.conf";
    private static final Pattern DATA_KEYS = Pattern.compile("priv/.+\\.(enc|secret)|.+\\.keyring");

    private final String reason;

    Irreplaceable(String reason) {
        this.reason = reason;
    }

    /** The kind of a file other than a guest's configuration; empty if it can be made again. */
    public static Optional<Irreplaceable> of(String path) {
        if (DATA_KEYS.matcher(path).matches()) {
            return Optional.of(DATA_KEY);
        } else if (path.equals(CEPH_CONF)) {
            return Optional.of(CEPH);
        } else if (hasOnlySettings(path)) {
            return Optional.empty();
        }
        return Optional.of(TreePaths.isSecret(path) || path.endsWith(".pem") ? KEY : UNKNOWN);
    }

    private static boolean hasOnlySettings(String path) {
        return ObjectFile.hasObjects(path)
                || (WatchedFiles.paths().contains(path) && !BackgroundPaths.isState(path))
                || SecretOwners.ofFile(path).isPresent()
                || CredentialFile.at(path).isPresent()
                || path.equals(AUTHORIZED_KEYS);
    }

    /** Why such a file stays. */
    public String reason() {
        return reason;
    }
}
