package org.jpmxcfs.fuse.proxmox.author;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.author.AccessLog.Request;
import org.jpmxcfs.fuse.proxmox.author.ApiPaths.Subject;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;

/**
 * Finds the request behind each save of a worker of Proxmox's API. No clock, no I/O, one thread.
 *
 * <p>A request is logged after its saves. So saves and the requests that fit them are counted in
 * their order, like opening and closing brackets: a save belongs to one of the requests up to the
 * point where none is open. A request too many has changed nothing, or has ended late; then it can
 * be any up to that one. The user is named only if all of these requests have the same. If they
 * have not, the count is repeated without the requests that failed. The files of one {@link
 * Subject} are counted together, so a request for one of them is no request too many for another.
 */
final class RequestMatching {
    /** After the request that fits, so much time is left for another one that would fit, too. */
    private static final long SETTLE_MILLIS = 1_500;

    /** A request that ends later than this after its save is not found. */
    private static final long REQUEST_SECONDS_MAX = 10;

    /** Earlier saves may still wait for their requests. */
    private static final long EARLIER_SECONDS = 2;

    /** Then a save or request has no bearing on any decision. */
    static final long KEPT_SECONDS = REQUEST_SECONDS_MAX + EARLIER_SECONDS + 2;

    private final List<Logged> requests = new ArrayList<>();
    private final List<Save> saves = new ArrayList<>();
    private long requestCount;

    /** The user of the entries of a worker between two indexes. */
    record Match(long firstIndex, long lastIndex, Author by) {}

    private sealed interface Event {
        /** Requests have odd places, and the saves between two of them the even one there. */
        long place();

        long seconds();
    }

    private record Logged(long place, Request request, long readMillis) implements Event {
        @Override
        public long seconds() {
            return request.seconds();
        }
    }

    /** The steps by which a worker changes one file. */
    private static final class Save implements Event {
        private final Step first;
        private long lastIndex;
        private boolean isDecided;

        Save(Step first) {
            this.first = first;
            lastIndex = first.lastIndex;
            isDecided = !first.by.awaitsUser(); // its request is logged all the same
        }

        boolean isOfSameWorkerAndFile(Step step) {
            return first.by.pid() == step.by.pid() && first.file.equals(step.file);
        }

        @Override
        public long place() {
            return 2 * first.requestCount;
        }

        @Override
        public long seconds() {
            return first.seconds;
        }
    }

    /**
     * A change by a worker, which is one of the entries between two indexes.
     *
     * @param file that it changes, or will replace
     * @param continues whether the worker has created the temporary file before
     * @param requestCount how many requests were logged before it
     */
    record Step(
            Author by,
            String file,
            Subject subject,
            boolean continues,
            long firstIndex,
            long lastIndex,
            long seconds,
            long requestCount) {}

    long requestCount() {
        return requestCount;
    }

    /** The count without the newest requests, which may have been logged after this time. */
    long requestCountBefore(long millis) {
        return requestCount
                - requests.stream()
                        .filter(
                                line ->
                                        line.readMillis >= millis
                                                && line.seconds() >= millis / 1000)
                        .count();
    }

    void add(Request request, long nowMillis) {
        requests.add(new Logged(2 * requestCount++ + 1, request, nowMillis));
    }

    void add(Step step) {
        for (int i = saves.size() - 1; i >= 0 && step.continues; i--) {
            Save save = saves.get(i);
            if (save.isOfSameWorkerAndFile(step)) {
                save.lastIndex = step.lastIndex;
                return;
            }
        }
        saves.add(new Save(step));
    }

    /** The users that have become certain, one for all files of a request. */
    List<Match> decide(long nowMillis) {
        List<Match> matches = new ArrayList<>();
        Logged last = null; // of the last match
        for (Save save : saves) {
            save.isDecided |= nowMillis / 1000 - save.seconds() > REQUEST_SECONDS_MAX;
            List<Logged> possible = save.isDecided ? List.of() : likelyFor(save);
            boolean isSettled =
                    !possible.isEmpty() && nowMillis - possible.get(0).readMillis >= SETTLE_MILLIS;
            save.isDecided |= isSettled;
            Optional<Author> by = isSettled ? author(save, possible) : Optional.empty();
            if (by.isPresent()) {
                long first = save.first.firstIndex;
                Logged request = possible.get(0);
                if (request.equals(last) && matches.get(matches.size() - 1).by.equals(by.get())) {
                    first = matches.remove(matches.size() - 1).firstIndex;
                }
                matches.add(new Match(first, save.lastIndex, by.get()));
                last = request;
            }
        }
        // A clock may have been set back.
        saves.removeIf(save -> Math.abs(nowMillis / 1000 - save.seconds()) > KEPT_SECONDS);
        requests.removeIf(line -> Math.abs(nowMillis / 1000 - line.seconds()) > KEPT_SECONDS);
        return matches;
    }

    private static Optional<Author> author(Save save, List<Logged> possible) {
        Request one = possible.get(0).request;
        if (one.user().isEmpty()
                || one.user().length() > Limits.API_TEXT_BYTES_MAX
                || possible.stream().anyMatch(other -> !other.request.user().equals(one.user()))) {
            return Optional.empty();
        }
        boolean isOneText =
                possible.stream().allMatch(other -> other.request.text().equals(one.text()));
        return Optional.of(save.first.by.workingFor(one.user(), isOneText ? one.text() : ""));
    }

    private List<Logged> likelyFor(Save save) {
        List<Event> events = eventsAround(save);
        List<Logged> all = possibleFor(save, events);
        if (all.isEmpty() || author(save, all).isPresent()) {
            return all;
        }
        events.removeIf(event -> event instanceof Logged logged && logged.request.hasFailed());
        List<Logged> succeeded = possibleFor(save, events);
        return succeeded.isEmpty() ? all : succeeded;
    }

    /** The requests that may have made a save; none while one of them may still be logged. */
    private static List<Logged> possibleFor(Save save, List<Event> events) {
        List<Logged> possible = new ArrayList<>();
        List<Logged> pending = new ArrayList<>(); // since the last point where none was open
        int openCount = 0; // negative after a request too many
        boolean isReached = false;
        boolean isClosed = false;
        Event previous = null;
        for (Event event : events) {
            if (event instanceof Logged logged) {
                pending.add(logged);
                openCount--;
            } else if (previous instanceof Save before
                    && event instanceof Save next
                    && before.first.by.pid() == next.first.by.pid()) {
                isReached |= next.equals(save); // one request may make several saves
            } else {
                if (openCount < 0 && previous.seconds() < event.seconds()) {
                    openCount = 0; // otherwise it may be of this save, which was noticed late
                }
                if (openCount == 0 && !isReached) {
                    pending.clear();
                }
                isReached |= event.equals(save);
                openCount++;
            }
            if (isReached && (openCount < 0 || (openCount == 0 && !isClosed))) {
                isClosed = true;
                possible.addAll(pending);
                pending.clear();
            }
            previous = event;
        }
        possible.removeIf(logged -> logged.seconds() < save.seconds());
        return possible;
    }

    private List<Event> eventsAround(Save save) {
        Subject subject = save.first.subject;
        List<Event> events = new ArrayList<>();
        saves.stream().filter(other -> other.first.subject.equals(subject)).forEach(events::add);
        requests.stream().filter(logged -> subject.fits(logged.request)).forEach(events::add);
        events.removeIf(event -> event.seconds() < save.seconds() - EARLIER_SECONDS);
        events.sort(Comparator.comparingLong(Event::place));
        return events;
    }
}
