package org.jpmxcfs.fuse.history.audit;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.OpenPast;
import org.jpmxcfs.fuse.history.audit.RedactedEntries.Redacted;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Tells which changes have lost their content by a redaction. */
public final class RemovedVersions {
    private final NavigableMap<Long, Redacted> byStep = new TreeMap<>();

    private RemovedVersions() {}

    public static RemovedVersions none() {
        return new RemovedVersions();
    }

    /** Reads the journal only if there was a redaction. */
    public static RemovedVersions of(DataDirectory data, ProgressListener progress)
            throws IOException {
        RemovedVersions versions = new RemovedVersions();
        RedactedEntries redacted = RedactedEntries.of(data);
        if (redacted.count() > 0) {
            try (OpenPast past = OpenPast.of(data);
                    LiveHistory history = past.live(progress)) {
                versions.byStep.putAll(redacted.byChange(history));
            }
        }
        return versions;
    }

    /** The redaction of a content that was written to a path by the entries from one to another. */
    public Optional<Redacted> in(String path, long firstIndex, long lastIndex) {
        return byStep.subMap(firstIndex, true, lastIndex, true).entrySet().stream()
                .filter(
                        step ->
                                step.getKey() == lastIndex
                                        || step.getValue().path().equals(Names.toText(path)))
                .map(Map.Entry::getValue)
                .findFirst();
    }
}
