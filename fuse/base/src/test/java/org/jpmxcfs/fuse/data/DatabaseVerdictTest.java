package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DatabaseFingerprint.Trace;
import org.jpmxcfs.fuse.data.DatabaseVerdict.Continuation;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The table "config.db is there" of docs/internals/start-up.md. Letters stand for the journals
 * below.
 */
class DatabaseVerdictTest {
    private static final String JOURNALS = "-NOAU"; // in the order of the enum

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        // closed here, written by, beside which journals: verdict
        "UNTOUCHED, OURS,        -NU  , USABLE", // bad rows are repaired when they are read
        "UNTOUCHED, OURS,          OA , CHANGED", // a backup brings its own record
        "UNTOUCHED, EDITED,      -NOAU, DAMAGED",
        "TOUCHED,   MISSING,     -NOAU, MISSING",
        "UNKNOWN,   MISSING,     -NOAU, MISSING",
        "TOUCHED,   UNREADABLE,  -NOAU, DAMAGED",
        "UNKNOWN,   UNREADABLE,  -NOAU, DAMAGED",
        "TOUCHED,   FOREIGN,     -NOAU, USABLE", // refused when it is opened, as are these:
        "UNKNOWN,   NEWER,       -NOAU, USABLE",
        "UNKNOWN,   OURS,            U, USABLE",
        "TOUCHED,   EDITED,          U, USABLE",
        "TOUCHED,   PMXCFS,      -    , USABLE",
        "UNKNOWN,   PMXCFS,      -    , USABLE",
        "TOUCHED,   PMXCFS,       NOAU, CHANGED",
        "UNKNOWN,   PMXCFS,       NOAU, CHANGED",
        "TOUCHED,   OURS,        -N   , USABLE",
        "UNKNOWN,   OURS,        -N   , USABLE",
        "TOUCHED,   OURS,          OA , CHANGED",
        "UNKNOWN,   OURS,          OA , CHANGED",
        "TOUCHED,   EDITED,       NOA , CHANGED",
        "UNKNOWN,   EDITED,       NOA , CHANGED",
        "TOUCHED,   BAD_ROWS,     NOA , CHANGED", // who wrote to the file meant it
        "UNKNOWN,   BAD_ROWS,     NO  , DAMAGED",
        "UNKNOWN,   BAD_ROWS,       A , CHANGED",
    })
    void shouldJudgeADatabase(Trace trace, Kind written, String journals, DatabaseVerdict verdict) {
        for (char journal : journals.toCharArray()) {
            Continuation beside = Continuation.values()[JOURNALS.indexOf(journal)];
            assertEquals(verdict, DatabaseVerdict.of(trace, written, beside), beside::toString);
        }
    }

    @Test
    void shouldJudgeAnUnreadableDatabaseBesideAJournalThatCannotBeRead(@TempDir Path dir)
            throws Exception {
        // given
        StoredNode.open(dir).close();
        Files.writeString(dir.resolve("config.db"), "not a database");
        Files.createDirectory(dir.resolve("journal/20000101-0000.cq4")); // reading it fails
        Recovery recovery =
                new Recovery(
                        new DataDirectory(dir),
                        StoredNode.SETTINGS,
                        "boot-1",
                        InstantSource.system(),
                        paragraph -> {},
                        ProgressListener.NONE);

        // when
        StartFacts.Stored stored =
                recovery.examination().examine(Optional.empty(), Examination.Depth.START);

        // then
        assertEquals(DatabaseVerdict.DAMAGED, stored.database());
        assertEquals(StartFacts.Journal.DAMAGED, stored.journal());
    }
}
