package org.jpmxcfs.fuse.audit;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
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
        List<FileVersion> files) {
    public static final int FORMAT = 1;

    /** The clocks of nodes may differ by this. */
    private static final long CLOCKS_APART_MILLIS = TimeUnit.DAYS.toMillis(1);

    public Redaction {
        writes = writes == null ? List.of() : List.copyOf(writes);
        files = files == null ? List.of() : List.copyOf(files);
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
                    Names.toText(at.path()),
                    write.offset(),
                    write.data().length);
        }
    }

    /** A file as of one version of the tree; the same on all nodes. */
    public record FileVersion(long inode, long version) {}

    /**
     * The time from which on journals may have one of the contents. A clock may have been ahead
     * when it came in; then they are searched from their beginning.
     */
    long sinceMillis() {
        return fromMillis > Math.min(toMillis, timeMillis) ? 0 : fromMillis - CLOCKS_APART_MILLIS;
    }

    public boolean isIn(Entry entry) {
        if (entry.mutation() instanceof Mutation.Write write) {
            return writes.contains(Write.of(entry, write));
        }
        return entry.mutation() instanceof Transfer.Row row
                && files.contains(new FileVersion(row.inode(), row.version()));
    }

    boolean isInVersion(long version) {
        return version >= fromVersion && version <= toVersion;
    }
}
