package org.jpmxcfs.fuse.files;

import org.jpmxcfs.log.model.TreePaths;

/** Where the tree holds the newest trial. Restores and redactions treat these files specially. */
public final class TrialPaths {
    public static final String DIRECTORY = TreePaths.OWN + "/trial";

    /** The parts of the compressed saved contents have this path and a number. */
    public static final String SAVED = DIRECTORY + "/saved.zip.";

    private TrialPaths() {}

    public static boolean isSaved(String path) {
        return path.startsWith(SAVED);
    }
}
