package org.jpmxcfs.transport.raft.core;

import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;

/** About how many bytes an entry takes in memory and on the wire; never less than on the wire. */
public final class Weight {
    private static final int FIXED_BYTES = 160;
    private static final int MEMBER_BYTES = 600;

    private Weight() {}

    public static int of(Entry entry) {
        return of(entry.mutation(), entry.by());
    }

    public static int of(Mutation mutation, Author by) {
        int apiBytes = by.apiUser().length() + by.apiRequest().length();
        int pathBytes = mutation.at() == null ? 0 : mutation.at().path().length();
        return FIXED_BYTES + apiBytes + pathBytes + fieldBytes(mutation);
    }

    private static int fieldBytes(Mutation mutation) {
        return switch (mutation.kind()) {
            case WRITE -> ((Mutation.Write) mutation).data().length;
            case RENAME -> {
                Mutation.Rename rename = (Mutation.Rename) mutation;
                yield rename.from().path().length() + rename.to().path().length();
            }
            case LOG_MESSAGE -> {
                Mutation.LogMessage m = (Mutation.LogMessage) mutation;
                yield m.node().length() + m.user().length() + m.tag().length() + m.text().length();
            }
            case MEMBERS_CHANGED ->
                    ((Mutation.MembersChanged) mutation).members().size() * MEMBER_BYTES;
            case TRANSFER_BEGUN -> ((Transfer.Begun) mutation).reason().length();
            case ROW -> {
                Transfer.Row row = (Transfer.Row) mutation;
                yield row.name().length() + row.data().length;
            }
            case DROPPED -> ((Transfer.Dropped) mutation).inodes().length * Long.BYTES;
            // These have at most a checksum, which the fixed bytes cover.
            case CREATE,
                    MAKE_DIRECTORY,
                    TRUNCATE,
                    DELETE,
                    SET_MTIME,
                    UNLOCK,
                    TERM_OPENED,
                    TRANSFER_COMMITTED,
                    COMMON_VERSION,
                    VERIFICATION_ASKED ->
                    0;
        };
    }
}
