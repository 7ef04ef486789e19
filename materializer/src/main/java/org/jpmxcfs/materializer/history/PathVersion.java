package org.jpmxcfs.materializer.history;

import java.util.Optional;

/**
 * A file or directory as it was after an entry.
 *
 * @param path where it was then
 * @param content empty for a directory
 */
public record PathVersion(String path, Optional<byte[]> content) {
    public boolean isDirectory() {
        return content.isEmpty();
    }
}
