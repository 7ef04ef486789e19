package org.jpmxcfs.fuse.proxmox.author;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.jpmxcfs.fuse.proxmox.author.AccessLog.Ending;
import org.jpmxcfs.fuse.proxmox.author.AccessLog.Request;
import org.jpmxcfs.fuse.proxmox.author.RequestMatching.Match;
import org.jpmxcfs.fuse.proxmox.author.RequestMatching.Step;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers.Mark;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Author;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Simulates four users who edit one file through three workers. Requests wait for the file's lock,
 * save up to twice, fail before or after a save, or succeed without one. Clients hang up, lines are
 * late, and an observer stalls.
 *
 * <p>As in Proxmox, a request keeps the lock between its saves. No request that succeeds is logged
 * more than a second after its save: what can happen otherwise is in the manual.
 */
@Tag("slow")
class RequestMatchingTest {
    private static final int ROUNDS = Integer.getInteger("authors.rounds", 1);
    private static final long LOOK_MILLIS = 100;
    private static final ApiPaths.Subject USERS = ApiPaths.of("user.cfg", false).orElseThrow();

    private record Save(int index, long millis, int worker, String user) {}

    private record Line(long millis, Request request) {}

    private final Random random = TestSeed.random();
    private final List<Save> saves = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private final long[] workerFreeMillis = new long[3];
    private long lockFreeMillis;

    @ParameterizedTest
    @CsvSource({
        // requests, mean pause, percent of each mishap, observer, percent named
        "1000, 60000, 1, true, 97",
        "200, 3000, 0, false, 85",
        "1000, 3000, 10, false, 15",
        "1000, 3000, 10, true, 15",
        "100, 500, 0, true, 5",
        "100, 500, 3, false, 0"
    })
    void shouldNameMostUsersAndHardlyEverAWrongOne(
            int requestCount,
            int pauseMillis,
            int mishapPercent,
            boolean isObserver,
            int namedPercentMin) {
        // given
        long millis = 0;
        for (int i = 0; i < requestCount * ROUNDS; i++) {
            millis += (long) (-pauseMillis * Math.log(1 - random.nextDouble()));
            serve("user" + random.nextInt(4), millis, mishapPercent);
        }
        lines.sort(Comparator.comparingLong(Line::millis));

        // when
        List<Match> matches = match(isObserver);

        // then
        int namedCount = 0;
        List<String> wronglyNamed = new ArrayList<>();
        for (Match match : matches) {
            for (Save save : saves.subList((int) match.firstIndex(), (int) match.lastIndex() + 1)) {
                if (save.worker == match.by().pid()) {
                    if (!save.user.equals(match.by().apiUser())) {
                        wronglyNamed.add(around(save));
                    }
                    namedCount++;
                }
            }
        }
        // Mishaps that coincide can leave the same evidence as another user's request. At the
        // highest rate of mishaps, that is the case for 1 of 4,000 names.
        int wrongCountMax = mishapPercent == 0 ? 0 : 3 + namedCount / 1_000;
        assertTrue(wronglyNamed.size() <= wrongCountMax, wronglyNamed::toString);
        assertTrue(
                100 * namedCount >= namedPercentMin * saves.size(),
                namedCount + " of " + saves.size());
    }

    private void serve(String user, long sentMillis, int mishapPercent) {
        int worker = random.nextInt(workerFreeMillis.length);
        boolean fails = random.nextInt(100) < 2 * mishapPercent;
        boolean hangsUp = random.nextInt(200) < mishapPercent;
        boolean savesNothing = random.nextInt(100) < (fails ? 80 : mishapPercent);
        long millis = Math.max(sentMillis, Math.max(workerFreeMillis[worker], lockFreeMillis));
        millis += hangsUp && millis == sentMillis ? random.nextInt(9_000) : 5; // the lock is busy
        long hangUpMillis = sentMillis + random.nextInt((int) (millis - sentMillis) + 50);
        for (int left = savesNothing ? 0 : 1 + random.nextInt(5) / 4; left > 0; left--) {
            millis += 5 + random.nextInt(40);
            saves.add(new Save(saves.size(), millis, worker, user));
        }
        lockFreeMillis = millis + 1;
        workerFreeMillis[worker] = millis + 5;
        millis += 2 + random.nextInt(random.nextInt(20) == 0 ? 600 : 20);
        Ending ending = hangsUp ? Ending.ABANDONED : fails ? Ending.FAILED : Ending.DONE;
        long loggedMillis = hangsUp ? hangUpMillis : millis;
        lines.add(
                new Line(
                        loggedMillis,
                        new Request("", user, "PUT", "/access/acl", loggedMillis / 1000, ending)));
    }

    private List<Match> match(boolean isObserver) {
        RequestMatching matching = new RequestMatching();
        Deque<Line> unread = new ArrayDeque<>(lines);
        Deque<Save> unseen = new ArrayDeque<>(saves);
        List<Match> matches = new ArrayList<>();
        long knownMillis = 0;
        long knownCount = 0;
        long stallEndMillis = 0;
        long lastSaveMillis = 0;
        for (long now = 0; now < lockFreeMillis + 20_000; now += LOOK_MILLIS) {
            int unseenCount = unseen.size();
            boolean isStalled = now < stallEndMillis;
            while (!isStalled && !unseen.isEmpty() && unseen.peek().millis <= now) {
                Save save = unseen.remove();
                read(unread, save.millis, matching);
                matching.add(
                        isObserver
                                ? stepOf(save, new Mark(knownCount, knownMillis), now)
                                : stepOf(
                                        save,
                                        new Mark(matching.requestCount(), save.millis),
                                        save.millis));
            }
            read(unread, now, matching);
            if (!isStalled) {
                knownMillis = now;
                knownCount = matching.requestCount();
                stallEndMillis =
                        isObserver && random.nextInt(100) == 0 ? now + random.nextInt(3_000) : 0;
            }
            matches.addAll(matching.decide(now, knownMillis));
            lastSaveMillis = unseenCount == unseen.size() ? lastSaveMillis : now;
            boolean isNamed =
                    !matches.isEmpty()
                            && matches.getLast().lastIndex() == saves.size() - unseen.size() - 1;
            if ((isNamed || now - lastSaveMillis > 15_000) && !unseen.isEmpty()) { // skip the pause
                now += Math.max(0, unseen.peek().millis - now - 1_000) / LOOK_MILLIS * LOOK_MILLIS;
            }
        }
        return matches;
    }

    private static void read(Deque<Line> unread, long millis, RequestMatching matching) {
        while (!unread.isEmpty() && unread.peek().millis <= millis) {
            matching.add(unread.remove().request, millis);
        }
    }

    private static Step stepOf(Save save, Mark before, long reportedMillis) {
        Author worker = new Author(0, Author.NO_LOGIN, save.worker, "pvedaemon worke");
        return new Step(
                worker,
                "user.cfg",
                USERS,
                false,
                save.index,
                save.index,
                save.millis / 1000,
                before,
                reportedMillis);
    }

    private String around(Save save) {
        return "%s among %s and %s"
                .formatted(
                        save,
                        saves.stream()
                                .filter(other -> Math.abs(other.millis - save.millis) < 3_000)
                                .toList(),
                        lines.stream()
                                .filter(line -> Math.abs(line.millis - save.millis) < 3_000)
                                .toList());
    }
}
