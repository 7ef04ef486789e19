package org.jpmxcfs.transport;

import java.util.List;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;

/** Stores entries that have waited together, for a sequencer that applies what it has stored. */
public final class JournalBatches {
    private JournalBatches() {}

    /**
     * Adds the first of these entries, and as many of the others as the same write can take. No
     * entry is refused because a later one does not fit.
     *
     * @return the number of entries that were added
     * @throws JournalException with {@code FULL} if the first entry does not fit even alone
     */
    public static int appendSome(Journal journal, List<Entry> entries) throws JournalException {
        if (entries.size() > 1) {
            try {
                return journal.appendBatch(entries, 0);
            } catch (JournalException e) {
                if (e.reason() != JournalException.Reason.FULL) {
                    throw e;
                }
            }
        }
        journal.append(entries.get(0));
        return 1;
    }
}
