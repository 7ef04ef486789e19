package org.jpmxcfs.log.model;

import java.util.Optional;

/**
 * The credentials that this program issues: the only list of them. Each is one file, and is valid
 * while that file exists. So the history reports these files, and a deleted one is a revoked one.
 */
public enum CredentialFile {
    /** A token of the HTTP API, named by its file. */
    WEB_TOKEN("tokens"),
    /** The invitation of a node to a Raft cluster, named after that node. */
    INVITATION("invitations");

    private final String directory;

    CredentialFile(String name) {
        this.directory = TreePaths.OWN + '/' + name;
    }

    /** The kind of credential that a file at this path is. */
    public static Optional<CredentialFile> at(String path) {
        for (CredentialFile kind : values()) {
            if (path.lastIndexOf('/') == kind.directory.length()
                    && path.startsWith(kind.directory)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    public String directory() {
        return directory;
    }
}
