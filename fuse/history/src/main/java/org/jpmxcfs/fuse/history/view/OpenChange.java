package org.jpmxcfs.fuse.history.view;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.views.GuestPath;

/** A recent change, which further steps may continue. */
final class OpenChange {
    private static final Pattern TASK = Pattern.compile("[a-z][\\w-]*(?: [^\\s/]+)?");

    /** A request in the access log, or the beginning of one in the cluster log. */
    private static final Pattern ROUTE =
            Pattern.compile("(?:POST|PUT|DELETE) /[^\\s?]*|update (?:VM|CT) \\d+");

    /** A setting of an object, by the ids of both in the view. */
    record Place(long object, long key) {}

    /** Its first entry. */
    final long id;

    final int origin;
    final boolean isTransfer;

    /** The time of its first step, by {@link StepReader.Step#seconds}. */
    final long firstSeconds;

    /** The paths that it touched, and at which there was nothing before it. */
    final Set<String> createdPaths = new HashSet<>();

    /** What it has left at each path that it touched; {@link #leave} adds to it. */
    final Map<String, PathState> paths = new HashMap<>();

    /** Where it has left each guest, by id. */
    private final Map<Long, String> guestPaths = new HashMap<>();

    /** The paths with a version that could not be read; their settings are not listed. */
    final Set<String> opaquePaths = new HashSet<>();

    /** The secrets that it replaced, to notice that a later step puts them back. Never stored. */
    final Map<Place, String> secrets = new HashMap<>();

    /** Its last entry so far. */
    long number;

    /** The time of its last step, by {@link StepReader.Step#seconds}. */
    long seconds;

    /** The time of its last entry. */
    long timeMillis;

    /** Its author, with a request only if that is a task. */
    Author by = Author.UNKNOWN;

    RequestId request = RequestId.NONE;

    /** Its request without the values; empty for a task, or if it is unknown. */
    String route = "";

    /** The address of its author; empty if it is unknown. */
    String client = "";

    /** The {@linkplain SaveTrace#pid process} that saved in its last step; 0 if none did. */
    long saver;

    /** The outermost lock that it has saved a file under, and held at its last step; or 0. */
    long lock;

    /** The version of the tree after its last step. */
    long version;

    /** What its steps show of their origin; see {@link SaveTrace#evidence}. */
    long traces;

    /** What it takes back, if the note of an undo says so. */
    Optional<UndoneChanges> undone = Optional.empty();

    OpenChange(long id, int origin, boolean isTransfer, long firstSeconds) {
        this.firstSeconds = firstSeconds;
        this.id = id;
        this.origin = origin;
        this.isTransfer = isTransfer;
    }

    void noteSave(SaveTrace trace, long versionAfter) {
        if (!trace.heldLocks().contains(lock) || (trace.ownLock() != 0 && trace.ownLock() < lock)) {
            lock = trace.ownLock();
        }
        saver = trace.pid();
        version = versionAfter;
    }

    /** Whether one process made its last step and this save while it held one lock. */
    boolean sharesLockWith(SaveTrace next) {
        boolean isOwnLockOlder = next.ownLock() != 0 && next.ownLock() < version;
        return saver != 0
                && saver == next.pid()
                && (isOwnLockOlder || next.heldLocks().contains(lock));
    }

    /** Notes what it has found at a path, and what it has left there. */
    void leave(String path, PathState before, PathState state) {
        if (paths.put(path, state) == null && !before.exists()) {
            createdPaths.add(path);
        }
        GuestPath guest = GuestPath.parse(path);
        if (guest == null) {
            return;
        }
        if (state == PathState.FILE) {
            guestPaths.put(guest.id(), path);
        } else {
            guestPaths.remove(guest.id(), path);
        }
    }

    /**
     * Whether it may go on with the guests at these paths: none is the successor of a guest that it
     * destroyed, and none was moved there by another change.
     */
    boolean mayContinueGuestsAt(Set<String> next) {
        for (String path : next) {
            GuestPath guest = GuestPath.parse(path);
            if (guest != null
                    && (paths.get(path) == PathState.NOTHING
                            || !next.contains(guestPaths.getOrDefault(guest.id(), path)))) {
                return false;
            }
        }
        return true;
    }

    void attributeTo(Author author, RequestId id) {
        by = author.workingFor(author.apiUser(), taskOf(author));
        request = id;
        route = routeOf(author);
    }

    /** The {@link #route} of the request that an author works for. */
    static String routeOf(Author author) {
        Matcher route = ROUTE.matcher(author.apiRequest());
        return route.lookingAt() ? route.group() : "";
    }

    /**
     * Type and id of the task that an author works for, such as {@code qmdestroy 117}; or empty.
     */
    static String taskOf(Author author) {
        return TASK.matcher(author.apiRequest()).matches() ? author.apiRequest() : "";
    }
}
