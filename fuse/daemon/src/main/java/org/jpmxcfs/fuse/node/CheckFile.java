package org.jpmxcfs.fuse.node;

import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.fuse.mount.virtual.HiddenFile;

/**
 * The hidden file {@code .jpmxcfs-check}: the findings of the last check, as JSON. After a change,
 * a read starts the next check, but does not wait for the history process.
 */
record CheckFile(CheckResults checks, LongSupplier changeCount) implements HiddenFile {
    private static final String NOT_CHECKED =
            """
            {"findings":[{"place":"the tree","text":"is not checked yet; read this again, or run \
            'jpmxcfs check'","hint":true,"code":"not-checked"}]}\
            """;

    @Override
    public String name() {
        return MountPoints.CHECK_FILE;
    }

    @Override
    public byte[] content() {
        return checks.lastFindings(changeCount.getAsLong())
                .orElseGet(() -> NOT_CHECKED.getBytes(StandardCharsets.UTF_8));
    }
}
