package org.jpmxcfs.fuse.http.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.http.RecordedEvents;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.WebResponse;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.http.access.Secret;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.Race;
import org.jpmxcfs.log.Racers;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.tree.FakeStore;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * A client gets each change after its start once, in order and without a gap, whenever it comes.
 */
final class FeedRaces {
    private static final DataDirectory DATA = new DataDirectory(Racers.newDirectory());
    private static final List<Tree> TREES = Racers.unchecked(FeedRaces::writeJournal); // by index

    private final AtomicInteger applied = new AtomicInteger();
    private final HistoryService.Resident history =
            HistoryService.resident(DATA, applied::get, _ -> false, Optional::empty);
    private final OpenSecrets<Author> codes = OpenSecrets.ofCodes();
    private final Authenticator authenticator =
            new Authenticator(codes, new AccessTokens(null, InstantSource.system()), false);
    private final ApiRequest request = logIn();
    private final ApiContext context =
            new ApiContext(
                    "node1",
                    DATA,
                    this::tree,
                    (_, _) -> tree().appliedIndex(),
                    _ -> true,
                    null,
                    _ -> List.of(),
                    null,
                    null,
                    null,
                    history,
                    null);
    private final Feed feed = new Feed(context, authenticator);

    /** The journal is ahead of the tree, as in a cluster. */
    private static List<Tree> writeJournal() throws IOException {
        List<Tree> trees = new ArrayList<>();
        try (StoredNode node = StoredNode.open(DATA.path())) {
            List.of("a", "b").forEach(node::makeDirectory);
            for (long index = 0; index <= node.lastIndex(); index++) {
                trees.add(replay(node.journal, index));
            }
        }
        return trees;
    }

    private static Tree replay(Journal journal, long toIndex) throws IOException {
        Tree tree = new FakeStore().load(Long.MAX_VALUE);
        try (JournalReader reader = journal.reader(1)) {
            while (tree.appliedIndex() < toIndex) {
                tree.apply(reader.next());
            }
        }
        return tree;
    }

    /** It may be outdated when it is used, as if the thread had been preempted. */
    private Tree tree() {
        Tree present = TREES.get(applied.get());
        LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
        return present;
    }

    private ApiRequest logIn() {
        codes.add(Secret.hash("code"), Author.UNKNOWN);
        Authenticator.Login login = authenticator.login(get(Map.of()), "code").orElseThrow();
        return new ApiRequest(
                get(Map.of("cookie", login.cookie())), login.session().caller(), path -> path);
    }

    private static WebRequest get(Map<String, String> headers) {
        return new WebRequest(
                "GET", "/", Map.of(), headers, new byte[0], InetAddress.getLoopbackAddress());
    }

    private void change() {
        applied.incrementAndGet();
    }

    private WebResponse watch() {
        return feed.watch(request, "", _ -> true, OptionalLong.empty());
    }

    private void assertChangesAfter(long start, RecordedEvents client) {
        List<String> expected =
                LongStream.rangeClosed(start + 1, applied.get())
                        .mapToObj(index -> "change " + index)
                        .toList();
        Polling.await(Duration.ofMillis(500), () -> client.events().size() >= expected.size());
        assertEquals(expected, client.events());
    }

    private void close() {
        feed.close();
        history.close();
    }

    /** It also wakes the feed, which has rested so far. */
    @Race(schedules = 15)
    void shouldSendWhatHappensBetweenTheHeadersAndTheStream() throws InterruptedException {
        WebResponse answer = watch();
        Thread writer = Racers.start("writer", this::change);
        RecordedEvents client = new RecordedEvents(answer);
        writer.join();

        assertChangesAfter(0, client);
        close();
    }

    @Race(schedules = 25)
    void shouldAddAClientWhileOthersAreServed() throws InterruptedException {
        RecordedEvents first = new RecordedEvents(watch());

        change();
        RecordedEvents second = new RecordedEvents(watch());
        change();

        assertChangesAfter(0, first);
        assertChangesAfter(1, second);
        close();
    }
}
