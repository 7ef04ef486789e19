package org.jpmxcfs.fuse.data;

import java.io.IOException;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.chronicle.JournalSummary;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.StoreException;

/**
 * Reads the journal of a locked data directory at a start. That takes long, so it keeps the result.
 */
final class JournalSurvey {
    private final DataDirectory data;
    private final StorageSettings settings;
    private final String bootId;
    private JournalSummary checked; // null unless the journal was read and not opened since

    JournalSurvey(DataDirectory data, StorageSettings settings, String bootId) {
        this.data = data;
        this.settings = settings;
        this.bootId = bootId;
    }

    /** The settings of the journal for a database that holds all entries up to this one. */
    JournalConfig config(long coveredIndex) throws IOException {
        History history = settings.history().on(data);
        return JournalConfig.of(data.journal(), bootId)
                .withCoveredIndex(coveredIndex)
                .withDelayMillis((int) settings.syncWindow().toMillis())
                .withSegments(history.segmentMillis(), history.segmentBytes());
    }

    /** What is known of the whole journal already; otherwise it is read with these settings. */
    JournalSummary summary(JournalConfig config) throws IOException {
        return checked != null ? checked : ChronicleJournal.summarize(config);
    }

    /** The journal is about to change. */
    void forget() {
        checked = null;
    }

    /** Why the database cannot be rebuilt, as far as that is known; empty if it can. */
    String faultOfRebuild() {
        try {
            checked = readWhole();
            return "";
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    /** Throws if the last state cannot be had from base and journal. */
    void requireRepairable() throws IOException {
        if (checked == null) {
            checked = readWhole();
        }
    }

    /** Reads the whole journal. Throws if its last state cannot be had from it. */
    private JournalSummary readWhole() throws IOException {
        boolean hasJournal = ReadOnlyJournal.isIn(data.journal());
        if (!hasJournal || DatabasePosition.of(data.base()).isEmpty()) {
            throw new StoreException(
                    StoreException.Reason.MISMATCH,
                    hasJournal
                            ? data.base() + " is missing"
                            : data.journal() + " holds no journal");
        }
        long baseIndex = DatabasePosition.indexOf(data.base());
        JournalSummary survey = ChronicleJournal.summarize(config(baseIndex));
        if (survey.damage().isPresent()
                && JournalVerdict.of(survey.damage().get(), baseIndex)
                        != JournalVerdict.UNSYNCED_END) {
            throw new JournalException(
                    JournalException.Reason.DAMAGED, survey.damage().get().sentence());
        }
        return survey;
    }
}
