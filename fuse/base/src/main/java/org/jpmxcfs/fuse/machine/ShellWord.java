package org.jpmxcfs.fuse.machine;

import java.nio.file.Path;

/** Quotes a word of a command that a message advises. */
public final class ShellWord {
    private ShellWord() {}

    /** Uses backslashes, because messages put the whole command in single quotes. */
    public static String of(Path path) {
        return path.toString().replaceAll("[^\\p{L}\\p{N}_/.,:=+@%-]", "\\\\$0");
    }
}
