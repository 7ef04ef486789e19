package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.audit.RedactedEntries.Redacted;
import org.jpmxcfs.materializer.history.LiveHistory;

/** Tells which changes have lost their content by a redaction. */
public final class RemovedVersions {
    private final NavigableMap<Long, Redacted> byStep = new TreeMap<>();

    private RemovedVersions() {}

    public static RemovedVersions none() {
        return new RemovedVersions();
    }

    public static RemovedVersions of(RedactedEntries redacted, LiveHistory history)
            throws IOException {
        RemovedVersions versions = new RemovedVersions();
        versions.byStep.putAll(redacted.byChange(history));
        return versions;
    }

    /** The redaction of a content that was written to a path by the entries from one to another. */
    public Optional<Redacted> in(String path, long firstIndex, long lastIndex) {
        return byStep.subMap(firstIndex, true, lastIndex, true).entrySet().stream()
                .filter(step ->
                        step.getKey() == lastIndex
                                || step.getValue().path().equals(Redaction.storedPath(path)))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
