package org.jpmxcfs.fuse.audit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.AtomicWrites;

/**
 * The removal of a file's contents from the history, as it is stored in the tree. It identifies
 * them by metadata that the journals of all nodes have in common. A digest would let others guess a
 * password.
 *
 * @param timeMillis clock of that node then, in milliseconds since 1970
 * @param fromMillis time of the first of the contents
 * @param toMillis time at which the last one was replaced
 * @param fromVersion version of the tree with the first of the contents
 * @param toVersion version of the tree in which the last one was replaced
 * @param files versions of the file with one of the contents
 * @param texts requests and log lines that lose their ends; null if an older version made it, which
 *     removes contents only
 * @param places where other nodes can read the text in their own histories, before they remove it.
 *     Without any, they cannot tell which requests hold it, and mask those of all the writes.
 */
public record Redaction(
        int format,
        String id,
        String path,
        String user,
        String node,
        long timeMillis,
        long fromMillis,
        long toMillis,
        long fromVersion,
        long toVersion,
        List<Write> writes,
        List<FileVersion> files,
        List<TextRemoval.Text> texts,
        List<Place> places) {
    public static final int FORMAT = 1;

    /** The clocks of nodes may differ by this. */
    private static final long CLOCKS_APART_MILLIS = TimeUnit.DAYS.toMillis(1);

    public Redaction {
        writes = writes == null ? List.of() : List.copyOf(writes);
        files = files == null ? List.of() : List.copyOf(files);
        texts = texts == null ? null : List.copyOf(texts);
        places = places == null ? List.of() : List.copyOf(places);
    }

    /**
     * Where the text is in a version of a file. All fields must match, since a wrong text would
     * remove other history.
     *
     * @param holder the inode of the file
     * @param size of the whole content
     * @param urlEncoded whether the text is what results from decoding the part
     */
    public record Place(
            long holder,
            long version,
            long timeSeconds,
            int size,
            int offset,
            int length,
            boolean urlEncoded) {
        /** Older versions also name places in log lines, which may fit several lines. */
        boolean isInFile() {
            return version >= 0;
        }
    }

    /** This redaction, and all that a search of another history has found for it. */
    public Redaction with(Redaction found) {
        boolean hasContents = toVersion >= 0;
        Redaction other = found.toVersion >= 0 ? found : this;
        Redaction own = hasContents ? this : other;
        return new Redaction(
                format,
                id,
                path,
                user,
                node,
                timeMillis,
                Math.min(own.fromMillis, other.fromMillis),
                Math.max(own.toMillis, other.toMillis),
                Math.min(own.fromVersion, other.fromVersion),
                Math.max(own.toVersion, other.toVersion),
                union(writes, found.writes),
                union(files, found.files),
                texts == null ? null : union(texts, found.texts),
                places.stream().filter(Place::isInFile).toList());
    }

    private static <T> List<T> union(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /**
     * A path as redactions store it: decoded as UTF-8 if possible, otherwise as Latin-1. All nodes
     * compare their entries with this text, so it must never change.
     */
    public static String storedPath(String path) {
        return Names.toExactText(path).orElse(path);
    }

    /** The files that have lost a content, as text. */
    Set<String> paths() {
        Set<String> paths = new HashSet<>(Set.of(path));
        writes.stream()
                .filter(write -> write.base() == 0 && !write.path().isEmpty())
                .forEach(write -> paths.add(AtomicWrites.targetOf(write.path())));
        return paths;
    }

    /** A write, without its bytes; the same on all nodes. */
    public record Write(
            int origin, long timeMillis, long base, String path, long offset, int length) {
        public static Write of(Entry entry, Mutation.Write write) {
            Location at = write.at();
            return new Write(
                    entry.origin(),
                    entry.timeMillis(),
                    at.base(),
                    storedPath(at.path()),
                    write.offset(),
                    write.data().length);
        }

        /**
         * This write as it is compared with an entry. Beside Corosync, which gives no request ids,
         * nodes agree only on the second: each observer adds the milliseconds of its own clock.
         */
        private Write comparedWith(Entry entry) {
            boolean isOfCorosync = entry.origin() != 0 && entry.requestId() == 0;
            long millis = isOfCorosync ? Math.floorDiv(timeMillis, 1_000) * 1_000 : timeMillis;
            return new Write(origin, millis, base, path, offset, length);
        }
    }

    /** A file as of one version of the tree; the same on all nodes. */
    public record FileVersion(long inode, long version) {}

    /**
     * The time from which on journals may have one of the contents. A clock may have been ahead
     * when it came in; then they are searched from their beginning.
     */
    long sinceMillis() {
        long first = fromMillis;
        for (TextRemoval.Text text : texts == null ? List.<TextRemoval.Text>of() : texts) {
            first = Math.min(first, text.timeMillis());
        }
        return fromMillis > Math.min(toMillis, timeMillis) ? 0 : first - CLOCKS_APART_MILLIS;
    }

    public boolean isIn(Entry entry) {
        return switch (entry.mutation()) {
            case Mutation.Write write -> hasWrite(entry, Write.of(entry, write));
            case Transfer.Row row -> files.contains(new FileVersion(row.inode(), row.version()));
            case Mutation.Create _,
                    Mutation.Rename _,
                    Mutation.Truncate _,
                    Mutation.MakeDirectory _,
                    Mutation.Delete _,
                    Mutation.SetMtime _,
                    Mutation.Unlock _,
                    Mutation.LogMessage _,
                    Mutation.TermOpened _,
                    Mutation.MembersChanged _,
                    Mutation.VerificationAsked _,
                    Transfer.Begun _,
                    Transfer.CommonVersion _,
                    Transfer.Dropped _,
                    Transfer.Committed _ ->
                    false;
        };
    }

    private boolean hasWrite(Entry entry, Write write) {
        if (texts == null) { // an older version has not checked that seconds tell writes apart
            return writes.contains(write);
        }
        Write stored = write.comparedWith(entry);
        return writes.stream()
                .filter(one -> one.length() == stored.length()) // most differ, and it is fast
                .anyMatch(one -> one.comparedWith(entry).equals(stored));
    }

    boolean isInVersion(long version) {
        return version >= fromVersion && version <= toVersion;
    }
}
