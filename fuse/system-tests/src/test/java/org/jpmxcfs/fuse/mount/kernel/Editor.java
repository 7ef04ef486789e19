package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;

/**
 * Changes files of the coherence stress. If a method returns, the change is made. An {@link
 * java.io.InterruptedIOException} means that it may have been made or may still take effect, and an
 * {@link java.nio.file.AccessDeniedException} that it was not made.
 */
interface Editor {
    /** Writes over the beginning of a file, by one change. */
    void overwrite(String path, byte[] text) throws IOException;

    /** Puts another file in the place of one, or where there is none. */
    void replace(String path, byte[] text) throws IOException;

    /** Gives a file another name. */
    void rename(String from, String to) throws IOException;

    /** Gives a file the text again that it had two versions before. */
    default void restore(String path, byte[] text) throws IOException {
        replace(path, text);
    }
}
