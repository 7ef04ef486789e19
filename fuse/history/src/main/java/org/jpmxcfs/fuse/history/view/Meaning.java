package org.jpmxcfs.fuse.history.view;

import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.ShellWord;

/**
 * One thing that a word may stand for.
 *
 * @param spelling a word that stands for nothing else, in the form of {@link Names}
 * @param endIndex the entry since which the subject no longer exists under that word
 */
public record Meaning(Subject subject, String spelling, long endIndex) {
    /** The end of a subject that still exists. */
    public static final long NO_END = ViewSchema.OPEN;

    /** The spelling as an argument of a command that a message advises. */
    public String argument() {
        return ShellWord.ofTree(spelling);
    }
}
