package org.jpmxcfs.materializer.tree;

/** Lets tests compare trees, with their contents. */
public final class WholeDigest {
    private WholeDigest() {}

    /** The {@link StateCut#digest()} of a tree that does not change meanwhile. */
    public static byte[] of(Tree tree) {
        try (StateCut cut = new StateCut(tree, tree.contents().source(), () -> {})) {
            return cut.digest();
        }
    }
}
