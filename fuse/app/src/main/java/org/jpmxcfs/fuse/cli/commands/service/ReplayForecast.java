package org.jpmxcfs.fuse.cli.commands.service;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.backup.ReadableDatabase;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Predicts whether the next start replays a long part of the journal. Daemons may be running. */
final class ReplayForecast {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayForecast.class);

    /** So many entries take no longer than the rest of a start. */
    private static final long SHORT_ENTRIES_MAX = 500_000;

    private ReplayForecast() {}

    /** The warning for a start with this database and the journal in {@code history}, if any. */
    static Optional<String> warning(Path database, DataDirectory history) {
        return warning(database, history, SHORT_ENTRIES_MAX);
    }

    static Optional<String> warning(Path database, DataDirectory history, long entriesMax) {
        try (OpenPast past = OpenPast.of(history)) {
            long last = past.timeline().lastIndex();
            long count = last - past.timeline().checkpointUpTo(last);
            if (count <= entriesMax || isContinued(database, past.journal().id())) {
                return Optional.empty();
            }
            return Optional.of(
                    "the start has to replay %d entries, because %s has no recent checkpoint; /etc/pve is away until that is done"
                            .formatted(count, history.journal()));
        } catch (IOException | UncheckedIOException e) {
            // There is no journal, or the start reports its damage.
            LOG.debug("{}: the length of the replay is unknown", history, e);
            return Optional.empty();
        }
    }

    /** Whether the journal continues the database as it is, so that nothing is rebuilt. */
    private static boolean isContinued(Path database, UUID journalId) throws IOException {
        try (ReadableDatabase readable = ReadableDatabase.of(database)) {
            DatabaseOrigin origin = DatabaseOrigin.of(readable.path());
            return origin.kind() == DatabaseOrigin.Kind.OURS
                    && origin.position().follows(journalId);
        }
    }
}
