package org.jpmxcfs.fuse.proxmox.author;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.author.AccessLog.Ending;
import org.jpmxcfs.fuse.proxmox.author.AccessLog.Request;
import org.jpmxcfs.fuse.proxmox.author.ApiPaths.Subject;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers.Mark;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Limits;

/**
 * Finds the request behind each save of a worker of Proxmox's API. No clock, no I/O, one thread.
 *
 * <p>An <i>explanation</i> gives each save of one {@link Subject} a request that can have been open
 * then. The saves of a request are consecutive ones of one worker. The best explanations leave the
 * fewest saves without a request, and the fewest requests without a save; a request that has failed
 * needs none. A user is named only if all of them agree, and no other one's request may have ended
 * with the save.
 *
 * <p>Example: "save, ann's line, save, bob's line" has one best explanation. In "save, save, ann's
 * line, bob's line" either user can have made either save.
 *
 * <p>A login has no user in the access log, and counts as the request of a save only if nothing
 * else can: the save {@linkplain LoginRehash looks like a rehash}, its worker has logged a login of
 * that very user, and no request that may change a password was open, however it has ended.
 */
final class RequestMatching {
    /** After the request that fits, so much time is left for another one that would fit, too. */
    private static final long SETTLE_MILLIS = 1_500;

    /** A request that ends later than this after its save is not found. */
    private static final long REQUEST_SECONDS_MAX = 10;

    /** A worker may wait so long for its turn and for a lock, after the client has gone. */
    private static final long ABANDONED_SECONDS_MAX = 30;

    /** Saves that are further apart are not taken for those of one request. */
    private static final long JOINED_SECONDS_MAX = 2;

    /** The same if a request has ended between them, which is more likely that of the first. */
    private static final long JOINED_ACROSS_MILLIS_MAX = 250;

    /** An older save is not named, because the requests before it are forgotten. */
    static final long DECIDED_SECONDS_MAX = REQUEST_SECONDS_MAX + 5;

    /** Then a save or request has no bearing on any decision. */
    static final long KEPT_SECONDS = ABANDONED_SECONDS_MAX + DECIDED_SECONDS_MAX;

    private final List<Logged> requests = new ArrayList<>();
    private final List<Save> saves = new ArrayList<>();
    private long requestCount;

    /** Tells whether a worker has written a user's login to the cluster log between two times. */
    @FunctionalInterface
    interface Logins {
        boolean has(int worker, String user, long fromSeconds, long toSeconds);
    }

    /** The user of the entries of a worker between two indexes, and the address, if certain. */
    record Match(long firstIndex, long lastIndex, Author by, String client) {}

    /**
     * A change by a worker, which is one of the entries between two indexes.
     *
     * @param file that it changes, or will replace
     * @param continues whether the worker has created the temporary file before
     * @param before a moment that has certainly preceded it
     */
    record Step(
            Author by,
            String file,
            Subject subject,
            boolean continues,
            long firstIndex,
            long lastIndex,
            long seconds,
            Mark before,
            long reportedMillis) {}

    /** A line of the log; {@code number} lines came before it. */
    private static final class Logged {
        private final long number;
        private final Request request;
        private final long readMillis;

        Logged(long number, Request request, long readMillis) {
            this.number = number;
            this.request = request;
            this.readMillis = readMillis;
        }

        boolean isDone() {
            return request.ending() == Ending.DONE;
        }
    }

    /** The steps by which a worker changes one file. */
    private static final class Save {
        private final Step first;
        private Step last;
        private boolean isDecided;
        private String rehashed = ""; // the user whose login would have made the same difference
        private boolean hasLogin; // whether its worker has logged that login
        private List<Logged> settled; // its candidates when they became final; null before

        Save(Step first) {
            this.first = first;
            last = first;
        }

        int worker() {
            return first.by.pid();
        }

        /** Whether both are certainly of one request. The other one may be null. */
        boolean sharesRequestWith(Save other) {
            return other != null && settled.size() == 1 && settled.equals(other.settled);
        }

        boolean fitsFileOf(Logged line) {
            return ApiPaths.maySave(line.request, first.file);
        }

        boolean canBeOf(Logged line) {
            Request request = line.request;
            long laterSeconds = request.seconds() - last.seconds;
            boolean wasOpen =
                    request.ending() == Ending.ABANDONED
                            ? laterSeconds >= -ABANDONED_SECONDS_MAX
                            : laterSeconds >= 0 && line.number >= last.before.requestCount();
            return wasOpen
                    && laterSeconds <= REQUEST_SECONDS_MAX
                    && (first.by.awaitsUser() || first.by.apiUser().equals(request.user()));
        }
    }

    long requestCount() {
        return requestCount;
    }

    void add(Request request, long nowMillis) {
        requests.add(new Logged(requestCount++, request, nowMillis));
    }

    void add(Step step) {
        for (int i = saves.size() - 1; i >= 0 && step.continues; i--) {
            Save save = saves.get(i);
            if (!save.isDecided
                    && save.worker() == step.by.pid()
                    && save.first.file.equals(step.file)) {
                save.last = step;
                return;
            }
        }
        saves.add(new Save(step));
    }

    /** Notes whose login would have made the newest save of a worker; empty for nobody's. */
    void looksLikeRehash(int worker, String user) {
        saves.reversed().stream()
                .filter(save -> save.worker() == worker)
                .findFirst()
                .ifPresent(save -> save.rehashed = user);
    }

    /** Looks for the logins of the saves that look like a rehash. */
    void findLogins(Logins logins) {
        for (Save save : saves) {
            if (!save.rehashed.isEmpty() && !save.hasLogin && !save.isDecided) {
                long seconds = save.last.seconds;
                save.hasLogin =
                        logins.has(
                                save.worker(),
                                save.rehashed,
                                seconds,
                                seconds + REQUEST_SECONDS_MAX);
            }
        }
    }

    void clear() {
        requests.clear();
        saves.clear();
    }

    /**
     * The users that have become certain. Saves share a match only if one request alone can have
     * made them, because the history shows a match as one change.
     *
     * @param knownMillis all saves before this time have been added
     */
    List<Match> decide(long nowMillis, long knownMillis) {
        Map<Subject, Explanations> explained = new HashMap<>();
        Map<Integer, Save> named = new HashMap<>(); // by worker: its last save, if that is named
        List<Match> matches = new ArrayList<>();
        for (Save save : List.copyOf(saves)) {
            save.isDecided |= nowMillis / 1000 - save.last.seconds > DECIDED_SECONDS_MAX;
            Save previous = named.remove(save.worker());
            if (save.isDecided || (!save.rehashed.isEmpty() && !isOver(save, knownMillis))) {
                continue;
            }
            if (save.hasLogin) {
                save.isDecided = true;
                matchOfLogin(save).ifPresent(matches::add);
                continue;
            }
            settle(save, explained, knownMillis);
            if (save.settled == null) {
                continue;
            }
            String user = common(save.settled, Request::user);
            String client = common(save.settled, Request::client);
            boolean isNews = save.first.by.awaitsUser() || !client.isEmpty();
            if (isNews && !user.isEmpty() && user.length() <= Limits.API_TEXT_BYTES_MAX) {
                Author by = save.first.by.workingFor(user, common(save.settled, Request::text));
                long firstIndex = save.first.firstIndex;
                Match last = save.sharesRequestWith(previous) ? matches.getLast() : null;
                if (last != null && last.by.equals(by) && last.client.equals(client)) {
                    firstIndex = matches.removeLast().firstIndex;
                }
                matches.add(new Match(firstIndex, save.last.lastIndex, by, client));
                named.put(save.worker(), save);
            }
        }
        // A clock may have been set back.
        saves.removeIf(save -> Math.abs(nowMillis / 1000 - save.last.seconds) > KEPT_SECONDS);
        requests.removeIf(
                line -> Math.abs(nowMillis / 1000 - line.request.seconds()) > KEPT_SECONDS);
        return matches;
    }

    /** Whether no further request can be that of a save. */
    private static boolean isOver(Save save, long knownMillis) {
        return knownMillis / 1000 - save.last.seconds > REQUEST_SECONDS_MAX;
    }

    private Optional<Match> matchOfLogin(Save save) {
        List<Logged> open = requests.stream().filter(save::canBeOf).toList();
        List<Logged> logins =
                open.stream()
                        .filter(line -> line.request.text().equals(LoginRehash.ROUTE))
                        .toList();
        if (logins.isEmpty()
                || open.stream().anyMatch(save::fitsFileOf)
                || save.rehashed.length() > Limits.API_TEXT_BYTES_MAX) {
            return Optional.empty();
        }
        return Optional.of(
                new Match(
                        save.first.firstIndex,
                        save.last.lastIndex,
                        save.first.by.workingFor(save.rehashed, LoginRehash.ROUTE),
                        common(logins, Request::client)));
    }

    /** A request that has failed or was abandoned counts only when no other one can come. */
    private void settle(Save save, Map<Subject, Explanations> explained, long knownMillis) {
        boolean isOver = isOver(save, knownMillis);
        Predicate<Logged> isOldEnough =
                line -> line.isDone() && knownMillis - line.readMillis >= SETTLE_MILLIS;
        if (!isOver && requests.stream().noneMatch(isOldEnough.and(save::canBeOf))) {
            return;
        }
        Explanations explanations =
                explained.computeIfAbsent(save.first.subject, Explanations::new);
        Optional<List<Logged>> candidates = explanations.candidates(save);
        if (candidates.isPresent() && (isOver || candidates.get().stream().anyMatch(isOldEnough))) {
            save.isDecided = true;
            save.settled = candidates.get();
        } else if (isOver) {
            // Kept, it would displace the request of each later save by the next one.
            saves.remove(save);
            // A login that fails after its password was verified has no line, and is no sign of a
            // loss.
            boolean isOfFailedLogin =
                    !save.rehashed.isEmpty() && explanations.possible.get(save).isEmpty();
            if (!isOfFailedLogin && !explanations.next.containsKey(save)) {
                explanations.possible.keySet().forEach(overlapping -> overlapping.isDecided = true);
            }
        }
    }

    /** A text that all candidates of a save have in common; empty if they differ. */
    private static String common(List<Logged> candidates, Function<Request, String> part) {
        List<String> texts =
                candidates.stream().map(line -> line.request).map(part).distinct().toList();
        return texts.size() == 1 ? texts.getFirst() : "";
    }

    /** The best explanations of the saves of one subject. */
    private final class Explanations {
        private final Map<Save, List<Logged>> possible = new LinkedHashMap<>();
        private final Map<Save, Save> next = new HashMap<>(); // if it may be of the same request
        private final Map<Save, Optional<List<Logged>>> found = new HashMap<>();
        private final Assignment<Save, Logged> lastSaves;
        private final Assignment<Logged, Save> bySaves;

        /** The same if a worker's saves without a line in between count as one, as is usual. */
        private final Assignment<Logged, Save> byRuns;

        Explanations(Subject subject) {
            Predicate<Request> fits = subject.requestTest();
            List<Logged> lines = requests.stream().filter(line -> fits.test(line.request)).toList();
            Map<Integer, Save> newest = new HashMap<>(); // by worker
            Set<Save> withinRuns = new HashSet<>();
            for (Save save :
                    saves.stream()
                            .filter(it -> it.first.subject.equals(subject) && !it.hasLogin)
                            .toList()) {
                possible.put(
                        save,
                        save.settled != null
                                ? save.settled
                                : lines.stream()
                                        .filter(save::canBeOf)
                                        .filter(save::fitsFileOf)
                                        .toList());
                Save before = newest.put(save.worker(), save);
                if (before == null
                        || save.last.seconds - before.last.seconds > REQUEST_SECONDS_MAX) {
                    continue;
                }
                if (lines.stream()
                        .noneMatch(line -> line.isDone() && isBetween(before, line, save))) {
                    withinRuns.add(before);
                }
                long pauseMillis = save.first.before.millis() - before.last.reportedMillis;
                if (withinRuns.contains(before) || pauseMillis <= JOINED_ACROSS_MILLIS_MAX) {
                    next.put(before, save);
                }
            }
            Map<Save, List<Logged>> last = new LinkedHashMap<>(possible);
            last.keySet().removeAll(next.keySet());
            lastSaves = new Assignment<>(last);
            bySaves = savesOfRequests(Set.of());
            byRuns = savesOfRequests(withinRuns);
        }

        private static boolean isBetween(Save before, Logged line, Save after) {
            return line.number >= before.last.before.requestCount()
                    && line.number < after.last.before.requestCount();
        }

        private static boolean isClose(Save before, Save after) {
            return after.first.seconds - before.last.seconds <= JOINED_SECONDS_MAX;
        }

        private Assignment<Logged, Save> savesOfRequests(Set<Save> leftOut) {
            Map<Logged, List<Save>> choices = new LinkedHashMap<>();
            possible.forEach((save, lines) -> {
                for (Logged line : lines) {
                    if (line.request.ending() != Ending.FAILED && !leftOut.contains(save)) {
                        choices.computeIfAbsent(line, _ -> new ArrayList<>()).add(save);
                    }
                }
            });
            return new Assignment<>(choices);
        }

        /** The requests that may have made a save, in order; empty if an unknown one may have. */
        Optional<List<Logged>> candidates(Save save) {
            if (!found.containsKey(save)) {
                found.put(save, search(save));
            }
            return found.get(save);
        }

        private Optional<List<Logged>> search(Save save) {
            Set<Logged> lines = new TreeSet<>(Comparator.comparingLong(line -> line.number));
            if (allows(save, null)) {
                Optional<List<Logged>> shared =
                        Optional.ofNullable(next.get(save))
                                .filter(later -> isClose(save, later))
                                .flatMap(this::candidates)
                                .filter(those -> those.stream().allMatch(save::fitsFileOf));
                if (shared.isEmpty()) {
                    return shared;
                }
                lines.addAll(shared.get());
            }
            // The lines that follow it at once stay: a later request may have changed nothing.
            boolean isNext = true;
            for (Logged line : possible.get(save)) {
                if (isNext ? lastSaves.allows(save, line) : allows(save, line)) {
                    lines.add(line);
                    isNext &= !line.isDone();
                }
            }
            return Optional.of(List.copyOf(lines));
        }

        /** Whether a best explanation has a save as the last of a request; for null, of none. */
        private boolean allows(Save save, Logged line) {
            return lastSaves.allows(save, line)
                    && (bySaves.allows(line, save) || byRuns.allows(line, save));
        }
    }
}
