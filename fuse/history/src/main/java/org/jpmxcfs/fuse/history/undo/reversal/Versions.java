package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.Arrays;
import java.util.Optional;

/**
 * A file before a change, after it, and at present. Each is empty where the file does not exist.
 *
 * @param path where the file is at present
 */
public record Versions(
        String path, Optional<byte[]> before, Optional<byte[]> after, Optional<byte[]> present) {

    public static boolean isSame(Optional<byte[]> one, Optional<byte[]> other) {
        return Arrays.equals(one.orElse(null), other.orElse(null));
    }
}
