package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.chronicle.JournalInventory.Gap;

/** The repair of a journal whose entries no database covers, in the steps of a node's start. */
public final class FirstGap {
    private FirstGap() {}

    /** Ends the journal before its first gap. Returns the dated names of the former files. */
    public static List<Path> cut(JournalConfig config, InstantSource clock) throws IOException {
        Instant now = clock.instant();
        JournalFiles files = JournalFiles.in(config.directory(), List.of());
        List<Gap> gaps = files.check(config, 0, _ -> {}).gaps();
        List<Path> kept = new ArrayList<>(files.setUnusableAside(now));
        if (!gaps.isEmpty()) {
            kept.addAll(files.cut(gaps.getFirst(), now));
        }
        return kept;
    }
}
