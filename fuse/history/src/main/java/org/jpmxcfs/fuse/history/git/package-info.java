/**
 * The history as git commits, and merges between the tree and a git checkout.
 *
 * <p>The <i>tree's commits</i> are one line that follows from the journal alone, so every clone
 * makes the same ones. A pull merges that line into a branch. An apply merges a branch into the
 * tree: the tree records the commit, and the line gets a commit that names it. It is named and not
 * a parent, because another clone may not have it and an apply may take only some files. {@link
 * org.jpmxcfs.fuse.history.git.MergeBases} finds the common state from both kinds of merge.
 */
package org.jpmxcfs.fuse.history.git;
