package org.jpmxcfs.fuse.history.view;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.view.FileStep.Version;

/**
 * Parses versions of files, and keeps the last one of a few large files: the version after a change
 * is the one before the next. One thread.
 */
final class RecentVersions {
    private static final int KEPT_BYTES_MIN = 16 << 10;
    private static final int FILES_MAX = 4;

    private static final class Parsed {
        private final byte[] content;
        private final Version version;

        Parsed(byte[] content, Version version) {
            this.content = content;
            this.version = version;
        }
    }

    private final Map<String, Parsed> kept = new LinkedHashMap<>(); // by path, the oldest first

    /** The same as {@link Version#read} for a file with this content. */
    Version ofFile(String path, byte[] content) {
        Parsed parsed = kept.remove(path);
        if (parsed == null || !Arrays.equals(parsed.content, content)) {
            parsed = new Parsed(content, Version.read(path, PathState.FILE, Optional.of(content)));
        }
        if (content.length >= KEPT_BYTES_MIN) {
            kept.put(path, parsed);
        }
        if (kept.size() > FILES_MAX) {
            kept.remove(kept.keySet().iterator().next());
        }
        return parsed.version;
    }
}
