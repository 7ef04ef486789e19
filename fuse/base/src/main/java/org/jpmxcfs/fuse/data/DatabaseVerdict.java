package org.jpmxcfs.fuse.data;

import org.jpmxcfs.fuse.data.DatabaseFingerprint.Trace;
import org.jpmxcfs.materializer.sqlite.DatabaseOrigin.Kind;

/** What a start does with the {@code config.db} that it finds. */
public enum DatabaseVerdict {
    /** There is no file, or an empty one. */
    MISSING,
    /** It is opened as it is, or refused with the reason; the journal may hold newer entries. */
    USABLE,
    /** An older copy, or changed by pmxcfs or by hand: its tree is taken over as it is. */
    CHANGED,
    /** It is rebuilt from the journal. */
    DAMAGED;

    /** How the journal beside a database continues it. */
    enum Continuation {
        /** There is no journal, or one without an entry. */
        NO_JOURNAL,
        /** It is the database's journal. */
        NEXT,
        /** It is the database's journal, and the node has had a newer database. */
        OLDER_COPY,
        /** An administrator has put the database of another node in place. */
        OF_ANOTHER_NODE,
        /** It is not the journal of this Raft member's database. */
        UNRELATED
    }

    /** The table of {@code docs/internals/start-up.md}. */
    static DatabaseVerdict of(Trace trace, Kind written, Continuation journal) {
        if (trace == Trace.UNTOUCHED && (written == Kind.EDITED || written == Kind.BAD_ROWS)) {
            return DAMAGED; // no program has written it
        }
        return switch (written) {
            case MISSING -> MISSING;
            case UNREADABLE -> DAMAGED;
            case FOREIGN, NEWER -> USABLE;
            case PMXCFS -> journal == Continuation.NO_JOURNAL ? USABLE : CHANGED;
            case OURS, BAD_ROWS, EDITED ->
                    switch (journal) {
                        case NO_JOURNAL, UNRELATED -> USABLE;
                        case OF_ANOTHER_NODE -> CHANGED;
                        case NEXT, OLDER_COPY -> ofOurs(trace, written, journal);
                    };
        };
    }

    private static DatabaseVerdict ofOurs(Trace trace, Kind written, Continuation journal) {
        // After a crash nothing says whether the file was written since. Disks flip single bits,
        // administrators hardly ever do.
        if (written == Kind.BAD_ROWS && trace == Trace.UNKNOWN) {
            return DAMAGED;
        }
        return written == Kind.OURS && journal == Continuation.NEXT ? USABLE : CHANGED;
    }
}
