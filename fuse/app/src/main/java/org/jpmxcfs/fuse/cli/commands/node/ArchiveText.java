package org.jpmxcfs.fuse.cli.commands.node;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.jpmxcfs.fuse.backup.Manifest;
import org.jpmxcfs.fuse.cli.text.Facts;

/** Describes an archive for people. */
final class ArchiveText {
    private ArchiveText() {}

    /** Whose it is and from when: {@code node1 of cluster home as of 2026-11-22 15:04:05}. */
    static String origin(Manifest manifest) {
        String cluster = manifest.cluster() == null ? "" : " of cluster " + manifest.cluster();
        return manifest.node() + cluster + " as of " + time(manifest);
    }

    private static String time(Manifest manifest) {
        String time = String.valueOf(manifest.time());
        try {
            return Facts.time(Instant.parse(time));
        } catch (DateTimeParseException edited) {
            return time;
        }
    }
}
