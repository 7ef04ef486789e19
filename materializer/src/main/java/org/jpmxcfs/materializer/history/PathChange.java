package org.jpmxcfs.materializer.history;

import static java.util.stream.Collectors.toUnmodifiableMap;

import java.util.Map;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Coded;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;

/**
 * One change of the tree: an entry of the journal that was not refused, or all entries of an atomic
 * write.
 *
 * @param index of the entry in the journal, the last one of an atomic write
 * @param firstIndex of the first known entry of an atomic write, otherwise the same as {@code
 *     index}
 * @param origin id of the node that requested it, unsigned 32 bit
 * @param timeMillis clock of that node at the request, in milliseconds since 1970
 * @param path of the changed node, from the root, in the form of {@link
 *     org.jpmxcfs.log.model.Names}
 * @param target new path of a rename; null for all other kinds
 * @param sizeBefore bytes before the change, or of the replaced node; {@link #ABSENT} if there was
 *     none
 * @param sizeAfter bytes after the change; {@link #ABSENT} if there is no node any more
 * @param takeover summary of a transfer of the whole state; null for all other kinds
 */
public record PathChange(
        long index,
        long firstIndex,
        int origin,
        long timeMillis,
        Author by,
        Kind kind,
        String path,
        String target,
        boolean replaces,
        int sizeBefore,
        int sizeAfter,
        TransferSummary takeover) {
    public static final int ABSENT = -1;

    /** What a change does, with the mutation that does it. */
    public enum Kind implements Coded {
        CREATE(0, "create", Mutation.Create.class),
        MAKE_DIRECTORY(1, "mkdir", Mutation.MakeDirectory.class),
        WRITE(2, "write", Mutation.Write.class),
        TRUNCATE(3, "truncate", Mutation.Truncate.class),
        RENAME(4, "rename", Mutation.Rename.class),
        DELETE(5, "delete", Mutation.Delete.class),
        SET_MTIME(6, "mtime", Mutation.SetMtime.class),
        /** Removed a lock that had expired. */
        UNLOCK(7, "unlock", Mutation.Unlock.class),
        /** Replaced the whole tree by another one. */
        TAKEOVER(8, "takeover", Transfer.Committed.class);

        private static final Map<Class<?>, Kind> BY_MUTATION =
                Stream.of(values()).collect(toUnmodifiableMap(kind -> kind.mutation, kind -> kind));

        private final int code;
        private final String word;
        private final Class<? extends Mutation> mutation;

        Kind(int code, String word, Class<? extends Mutation> mutation) {
            this.code = code;
            this.word = word;
            this.mutation = mutation;
        }

        @Override
        public int code() {
            return code;
        }

        static Kind of(Mutation mutation) {
            return BY_MUTATION.get(mutation.getClass());
        }

        /** Its name in all output, the same as for entries of the journal. */
        public String word() {
            return word;
        }
    }

    /** This change in the history of a path: a transfer becomes a change of that path. */
    PathChange seenAt(String place) {
        if (takeover == null) {
            return this;
        }
        TransferSummary.Sizes sizes =
                takeover.sizes().getOrDefault(place, new TransferSummary.Sizes(ABSENT, ABSENT));
        return as(firstIndex, kind, place, null, false, sizes.before(), sizes.after());
    }

    /** This rename of a temporary file as a change of its target. */
    PathChange asWrite() {
        return replaces
                ? as(firstIndex, Kind.WRITE, target, null, false, sizeBefore, sizeAfter)
                : as(firstIndex, Kind.CREATE, target, null, false, ABSENT, sizeAfter);
    }

    PathChange madeBy(Author author) {
        return new PathChange(
                index,
                firstIndex,
                origin,
                timeMillis,
                author,
                kind,
                path,
                target,
                replaces,
                sizeBefore,
                sizeAfter,
                takeover);
    }

    PathChange from(long first) {
        return as(first, kind, path, target, replaces, sizeBefore, sizeAfter);
    }

    private PathChange as(
            long first, Kind what, String place, String to, boolean over, int before, int after) {
        return new PathChange(
                index,
                first,
                origin,
                timeMillis,
                by,
                what,
                place,
                to,
                over,
                before,
                after,
                takeover);
    }

    /** The path of the changed node afterwards. */
    public String place() {
        return target == null ? path : target;
    }

    boolean isBirthOf(String place) {
        boolean makes =
                switch (kind) {
                    case CREATE, MAKE_DIRECTORY -> true;
                    case TAKEOVER -> sizeBefore == ABSENT;
                    default -> false;
                };
        return makes && path.equals(place);
    }

    boolean movesTo(String place) {
        return kind == Kind.RENAME && target.equals(place) && !path.equals(place);
    }

    boolean movesFrom(String place) {
        return kind == Kind.RENAME && path.equals(place) && !target.equals(place);
    }
}
