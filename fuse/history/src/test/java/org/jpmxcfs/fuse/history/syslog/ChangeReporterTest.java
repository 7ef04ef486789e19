package org.jpmxcfs.fuse.history.syslog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.fuse.history.service.SentPosition;
import org.jpmxcfs.fuse.history.service.Subscription;
import org.jpmxcfs.fuse.machine.ReportPosition;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ChangeReporterTest {
    private static final Pattern PATH = Pattern.compile(" path=\"([^\"]*)\"");
    private static final String MEMBERS =
            "nodelist {\nnode {\nname: node1\nnodeid: 1\n}\nnode {\nname: node2\nnodeid: 2\n}\n}\n";

    private final AtomicLong skippedNanos = new AtomicLong();

    @TempDir private Path directory;
    private Path socket;
    private StoredNode node;
    private HistoryService.Resident history;
    private ChangeReporter reporter;
    private boolean isForAllNodes;
    private Set<ActionKind> actionKinds = Set.of();
    private final AtomicInteger readingCount = new AtomicInteger();
    private final AtomicInteger lookCount = new AtomicInteger();

    @BeforeEach
    void open() throws IOException {
        socket = directory.resolve("log");
        node = StoredNode.open(directory.resolve("data"));
        node.makeDirectory("before");
    }

    @AfterEach
    void close() throws IOException {
        stop();
        node.close();
    }

    @Test
    void shouldReportEachChangeOnceWhateverStops() throws IOException {
        start();
        try (LogServer server = LogServer.at(socket)) {
            node.makeDirectory("served");
            awaitPaths(server, "served");

            stop();
            node.makeDirectory("without-reporter");
            start();
            awaitPaths(server, "served", "without-reporter");
        }
        node.makeDirectory("without-server");
        stop();
        start();
        node.makeDirectory("also-without");
        Until.holds("in trouble", () -> !reporter.status().trouble().isEmpty());
        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "without-server", "also-without");
            Until.holds("well", () -> reporter.status().trouble().isEmpty());
            Until.holds("all sent", () -> reporter.status().index() == node.lastIndex());
        }
    }

    @Test
    void shouldReportChangesThatReuseTheIndexesOfLostEntries() throws IOException {
        long lost = node.lastIndex() + 10;
        Files.write(
                node.data().syslogPosition(),
                new ReportPosition(node.journal.id().toString(), lost, List.of(lost), 0).toBytes());

        ReportPosition.rewind(node.data().syslogPosition(), node.lastIndex());
        node.makeDirectory("before-the-reporter");
        start();

        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "before-the-reporter");
        }
    }

    @Test
    void shouldReportWhatCameBeforeItStops() throws IOException {
        try (LogServer server = LogServer.at(socket)) {
            start();
            node.makeDirectory("first");
            awaitPaths(server, "first");
            node.makeDirectory("last");
            stop();
            awaitPaths(server, "first", "last");
        }
    }

    @Test
    void shouldReportASaveOnceAndNoStatesOfServices() throws IOException {
        // given
        start();

        // when
        node.makeDirectory("ha");
        node.write("ha/manager_status", "{}");
        save("storage.cfg", "");
        save("storage.cfg", "dir: b\n");
        node.write("ha/manager_status", "{ }");

        // then
        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "ha", "storage.cfg");
        }
    }

    @Test
    void shouldTellSettingsAndMaskSecrets() throws IOException {
        // given
        save("storage.cfg", "cifs: nas\n\tpassword hunter2\n\tlogin hunter4\n\tshare a\n");
        start();

        // when
        save("user.cfg", "pool:lab::::\n");
        save("storage.cfg", "cifs: nas\n\tpassword hunter3\n\tlogin hunter5\n\tshare b\n");

        // then
        try (LogServer server = LogServer.at(socket)) {
            Until.holds("both are sent", () -> count(server) == 2);
            String all = String.join("\n", server.messages());
            assertTrue(all.contains("] pool lab: created"), all);
            assertTrue(all.contains("] storage nas: "), all);
            assertFalse(all.contains("hunter"), all);
        }
    }

    @Test
    void shouldNameTheMarksOfAChange() throws IOException {
        start();

        node.write("user.cfg", "acl:1:/:bob@pve:Administrator:\n");

        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "user.cfg");
            assertTrue(
                    server.messages().get(0).contains(" marks=\"grant\"]"),
                    server.messages()::toString);
        }
    }

    @Test
    void shouldReportTasksOnlyOnRequestAndOnceOverARestart() throws IOException {
        try (LogServer server = LogServer.at(socket)) {
            start();
            logTask("qmstart");
            node.makeDirectory("first");
            awaitPaths(server, "first");
            stop();

            actionKinds = Set.of(ActionKind.TASKS);
            start();
            logTask("qmstop");
            awaitPaths(server, "first", "");
            stop();
            logTask("qmreboot");
            start();

            awaitPaths(server, "first", "", "");
            assertTrue(server.messages().get(1).contains(" task qmstop 100 by "));
            assertTrue(server.messages().get(2).contains(" task qmreboot 100 by "));
        }
    }

    private void logTask(String type) throws IOException {
        String text = "starting task UPID:node1:00000001:00000002:00000003:%s:100:bob@pve:";
        apply(
                0,
                new Mutation.LogMessage(
                        6, 1, "node1", "bob@pve", "pvedaemon", text.formatted(type)));
    }

    @Test
    void shouldLeaveChangesOfOtherNodesToThem() throws IOException {
        // given
        node.write("corosync.conf", MEMBERS);
        start();

        // when
        apply(2, Location.of("by-another"));
        apply(1, Location.of("by-this-one"));
        apply(3, Location.of("by-an-unknown-one"));

        // then
        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "by-this-one", "by-an-unknown-one");
        }
    }

    @Test
    void shouldReportChangesOfNodesThatDoNotReportThemselves() throws IOException {
        // given
        isForAllNodes = true;
        node.write("corosync.conf", MEMBERS);
        start();

        // when
        apply(2, Location.of("by-another"));
        apply(1, Location.of("by-this-one"));

        // then
        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "by-another", "by-this-one");
        }
    }

    @Test
    void shouldSayWhichEntriesTheJournalHasLost() throws IOException {
        // given
        start();
        stop();
        long sent = node.lastIndex();
        node.makeDirectory("lost");
        long lost = node.materializer.copyTo(node.data().base());

        // when
        start();
        node.makeDirectory("held");

        // then
        try (LogServer server = LogServer.at(socket)) {
            Until.holds(() -> "two messages " + server.messages(), () -> count(server) == 2);
            String gap = server.messages().get(0);
            String fields = "[gap@32473 firstIndex=\"%d\" lastIndex=\"%d\"]";
            assertTrue(gap.contains(fields.formatted(sent + 1, lost)), gap);
            assertEquals(List.of("held"), paths(server).subList(1, 2));
        }
    }

    @Test
    @LongTest(Subject.HISTORY)
    void shouldShortenAPathThatIsTooLongForAMessage() throws IOException {
        // given a directory whose path has 150 KB
        String name = "d".repeat(250);
        long inode = 0;
        for (int i = 0; i < 600; i++) {
            Location next = new Location(inode, name);
            apply(0, next);
            inode = node.materializer.tree().find(next).inode();
        }
        start();

        // when
        apply(0, new Location(inode, "deep"));
        apply(0, Location.of("later"));

        // then
        try (LogServer server = LogServer.at(socket)) {
            Until.holds(() -> "two messages " + server.messages(), () -> count(server) == 2);
            assertTrue(server.messages().get(0).contains("ddd...\""), server.messages()::toString);
            assertEquals("later", paths(server).get(1));
        }
    }

    @Test
    void shouldBeginWithNewChangesIfItsFileIsDamaged() throws IOException {
        Files.writeString(node.data().syslogPosition(), "\0\0\0");
        start();
        node.makeDirectory("after");
        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "after");
        }
    }

    @Test
    void shouldContinueFromTheFileOfTheLastRelease() throws IOException {
        String released = "%s                   1\n".formatted(node.journal.id());
        Files.writeString(node.data().syslogPosition(), released);
        node.makeDirectory("unsent");

        start();

        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "unsent");
        }
    }

    @Test
    void shouldLeaveTheHistoryUnreadWhileOnlyHaWrites() throws IOException {
        node.makeDirectory("ha");
        start();
        Until.holds("a look", () -> lookCount.get() > 0);

        node.write("ha/manager_status", "{}");
        int before = lookCount.get();
        Until.holds("further looks", () -> lookCount.get() > before + 1);

        assertEquals(1, readingCount.get());
        node.makeDirectory("lasting");
        try (LogServer server = LogServer.at(socket)) {
            awaitPaths(server, "lasting");
        }
    }

    @Test
    void shouldKeepHeldChangesOverARestart() throws IOException {
        Subscription.Position position = new Subscription.Position(1, List.of(1L));
        Path file = node.data().syslogPosition();

        new SentPosition(node.data(), file, 0).advance(position);

        assertEquals(position, new SentPosition(node.data(), file, 0).get());
    }

    private void start() throws IOException {
        LongSupplier applied = () -> node.materializer.tree().appliedIndex();
        history = HistoryService.resident(node.data(), applied, index -> true, Optional::empty);
        history.start();
        Subscription subscription =
                new Subscription(
                        () -> System.nanoTime() + skippedNanos.get(), InstantSource.system());
        reporter =
                new ChangeReporter(
                        "node1",
                        isForAllNodes,
                        socket,
                        actionKinds,
                        history,
                        () -> {
                            readingCount.incrementAndGet();
                            return applied.getAsLong();
                        },
                        index -> {
                            lookCount.incrementAndGet();
                            return node.materializer.hasLastingChangeAfter(index);
                        },
                        applied.getAsLong(),
                        subscription);
        reporter.start();
    }

    private void stop() throws IOException {
        if (reporter != null) {
            reporter.close();
            history.close();
            reporter = null;
        }
    }

    /** Writes a file by entries of one time, as a pause between them would end the change. */
    private void save(String path, String text) throws IOException {
        Location at = Location.of(path);
        if (node.materializer.tree().find(at) == null) {
            apply(0, new Mutation.Create(at));
        }
        apply(0, new Mutation.Truncate(at, 0));
        apply(0, new Mutation.Write(at, 0, Names.toBytes(text)));
    }

    /** Applies a change that a node of the cluster has made. */
    private void apply(int origin, Location at) throws IOException {
        apply(origin, new Mutation.MakeDirectory(at));
    }

    private void apply(int origin, Mutation made) throws IOException {
        Entry entry = new Entry(node.lastIndex() + 1, 0, origin, 0, 1_000, made);
        node.journal.append(entry);
        assertTrue(node.materializer.apply(entry).isDone());
    }

    private void awaitPaths(LogServer server, String... expected) {
        Until.holds(
                () -> List.of(expected) + " in " + server.messages(),
                () -> count(server) >= expected.length);
        assertEquals(List.of(expected), paths(server));
    }

    /** Also skips time, so that a test which waits for messages need not wait for their pause. */
    private int count(LogServer server) {
        skippedNanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        return server.messages().size();
    }

    private static List<String> paths(LogServer server) {
        return server.messages().stream()
                .map(message -> {
                    Matcher path = PATH.matcher(message);
                    return path.find() ? path.group(1) : "";
                })
                .toList();
    }
}
