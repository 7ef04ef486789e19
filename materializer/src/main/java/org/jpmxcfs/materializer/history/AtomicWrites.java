package org.jpmxcfs.materializer.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.log.util.BinarySearch;

/**
 * Combines the steps of each atomic write into one change of the file that it writes. A program
 * writes a file atomically by creating a temporary one beside it and renaming that over it. The
 * changes are processed from the newest to the oldest, because only the rename shows that a file
 * was temporary.
 */
public final class AtomicWrites {
    /** The longest time from the creation of a temporary file to its rename. */
    private static final long DURATION_MILLIS_MAX = 2_000;

    /** Proxmox's tools append this and their process to the name of a file that they write. */
    private static final String TEMPORARY = ".tmp.";

    @FunctionalInterface
    interface EarlierChanges {
        /** The newest change of a path before an entry; null if there is none. */
        PathChange before(String path, long entry);
    }

    private final EarlierChanges earlier;
    private final List<PathChange> combined = new ArrayList<>(); // newest first

    /** The index in {@link #combined} of the write that each temporary file belongs to. */
    private final Map<String, Integer> placeByTemporary = new HashMap<>();

    private AtomicWrites(EarlierChanges earlier) {
        this.earlier = earlier;
    }

    /**
     * Combines the atomic writes in a complete list of changes. Unrelated changes in between keep
     * their order. The changes of a temporary file that was not renamed yet are not combined.
     */
    public static List<PathChange> combine(List<PathChange> changes) {
        return combine(changes, (path, entry) -> newestBefore(changes, path, entry));
    }

    private static PathChange newestBefore(List<PathChange> changes, String path, long entry) {
        int end = BinarySearch.firstFrom(changes.size(), i -> changes.get(i).index() < entry);
        for (int i = end - 1; i >= 0; i--) {
            PathChange change = changes.get(i);
            if (change.path().equals(path) || path.equals(change.target())) {
                return change;
            }
        }
        return null;
    }

    /** Combines the atomic writes in a list that may lack changes of temporary files. */
    static List<PathChange> combine(List<PathChange> changes, EarlierChanges earlier) {
        AtomicWrites writes = new AtomicWrites(earlier);
        for (int i = changes.size() - 1; i >= 0; i--) {
            writes.add(changes.get(i));
        }
        Collections.reverse(writes.combined);
        return writes.combined;
    }

    /** Whether a file has the name of a temporary file of Proxmox's tools. */
    public static boolean isTemporary(String path) {
        return !targetOf(path).equals(path);
    }

    /**
     * The path that a file will have once it is complete: without the ending of a temporary file of
     * Proxmox's tools.
     */
    public static String targetOf(String path) {
        int end = path.length();
        while (end > 0 && Character.isDigit(path.charAt(end - 1))) {
            end--;
        }
        int start = end - TEMPORARY.length();
        boolean isTemporary = end < path.length() && start > 0 && path.startsWith(TEMPORARY, start);
        return isTemporary ? path.substring(0, start) : path;
    }

    private void add(PathChange change) {
        if (isStep(change)) {
            int place = placeByTemporary.get(change.path());
            combined.set(place, combined.get(place).from(change.index()));
            if (change.kind() == PathChange.Kind.CREATE) {
                placeByTemporary.remove(change.path());
            }
            return;
        }
        placeByTemporary.remove(change.path());
        if (change.kind() == PathChange.Kind.RENAME) {
            placeByTemporary.remove(change.target());
            if (completesWrite(change)) {
                placeByTemporary.put(change.path(), combined.size());
                combined.add(change.asWrite());
                return;
            }
        }
        combined.add(change);
    }

    private boolean isStep(PathChange change) {
        return placeByTemporary.containsKey(change.path())
                && switch (change.kind()) {
                    case CREATE, WRITE, TRUNCATE, SET_MTIME -> true;
                    default -> false;
                };
    }

    /**
     * Whether a rename completes an atomic write. Either the old name is that of a temporary file
     * of Proxmox's tools, or the process that renames the file has created it shortly before.
     */
    private boolean completesWrite(PathChange rename) {
        if (targetOf(rename.path()).equals(rename.target())) {
            return !rename.path().equals(rename.target());
        }
        if (rename.by().pid() == 0 || !isInOneDirectory(rename.path(), rename.target())) {
            return false;
        }
        PathChange step = earlier.before(rename.path(), rename.index());
        while (step != null && isByWriter(step, rename)) {
            if (step.kind() == PathChange.Kind.CREATE) {
                return true;
            }
            step = earlier.before(rename.path(), step.index());
        }
        return false;
    }

    private static boolean isByWriter(PathChange step, PathChange rename) {
        return step.path().equals(rename.path())
                && step.target() == null
                && step.origin() == rename.origin()
                && step.by().pid() == rename.by().pid()
                && rename.timeMillis() - step.timeMillis() <= DURATION_MILLIS_MAX;
    }

    /** Whether two paths differ in their last names only. */
    private static boolean isInOneDirectory(String path, String other) {
        int slash = path.lastIndexOf('/');
        return slash == other.lastIndexOf('/') && path.regionMatches(0, other, 0, slash + 1);
    }
}
