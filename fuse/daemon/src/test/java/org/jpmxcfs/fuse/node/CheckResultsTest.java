package org.jpmxcfs.fuse.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jpmxcfs.fuse.control.Handlers;
import org.jpmxcfs.fuse.control.LinkRequests;
import org.jpmxcfs.fuse.control.LinkRequests.Checked;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the starts of a history process that is a script. */
class CheckResultsTest {
    private static final Duration NEVER = Duration.ofDays(1);
    private static final Duration MOMENT = Duration.ofMillis(20);
    private static final Duration A_WHILE = Duration.ofMillis(500);

    /** It is kept while the file "busy" exists, and fails to check while "broken" does. */
    private static final String PROCESS =
            """
            $| = 1;
            while (read STDIN, $head, 12) {
                ($id, $size) = unpack 'q>N', $head;
                read STDIN, $request, $size;
                $view = -e 'busy' ? 'it is behind' : '';
                $reply = $request !~ /("changeCount":\\d+)/
                    ? qq({"result":{"viewTrouble":"$view","tabTrouble":"","defectCount":2}})
                    : -e 'broken' ? '{"refusal":{"reason":"no heap","remedy":""}}'
                    : qq({"result":{"count":7,"json":"{}",$1}});
                print pack 'q>N/a', -$id, $reply;
            }\
            """;

    private final AtomicInteger startCount = new AtomicInteger();
    private final AtomicInteger lookCount = new AtomicInteger();

    @TempDir private Path directory;
    @AutoClose private HistorySupervisor supervisor;
    private CheckResults checks;

    @BeforeEach
    void checkOnce() throws IOException {
        Files.createFile(directory.resolve("busy"));
        supervisor =
                new HistorySupervisor(
                        this::start,
                        _ -> lookCount.incrementAndGet() < 0,
                        HistorySupervisor.Urgency.NONE,
                        new HistorySupervisor.Times(
                                NEVER, NEVER, NEVER, NEVER, NEVER, MOMENT, MOMENT, A_WHILE));
        supervisor.startAfter(Duration.ZERO);
        checks = new CheckResults(supervisor);
        awaitChecked(1);
    }

    @Test
    void shouldNeitherKeepNorStartTheProcessUntilTheNextLastingChange() throws IOException {
        Files.delete(directory.resolve("busy"));
        Until.holds("its end", () -> isChecked(1) && supervisor.retired().isPresent());

        int before = lookCount.get();
        Until.holds(
                "further looks",
                () -> {
                    assertEquals(Optional.of(new Checked(7, "{}", 1, null)), checks.awaitCheck(1));
                    assertTrue(checks.lastFindings(1).isPresent());
                    return lookCount.get() >= before + 5;
                });
        assertEquals(1, startCount.get());
        assertEquals(2, supervisor.retired().orElseThrow().defectCount());

        Files.createFile(directory.resolve("busy"));
        awaitChecked(2);
        assertEquals(2, startCount.get());
    }

    @Test
    void shouldNotPassAnEarlierResultOffAsThatOfAFailedCheck() throws IOException {
        Files.createFile(directory.resolve("broken"));

        Until.holds("a failure", () -> !isChecked(2) && checks.trouble().isPresent());

        assertEquals(1, checks.awaitCheck(2).orElseThrow().changeCount());
    }

    private void awaitChecked(long changeCount) {
        Until.holds("a check", () -> isChecked(changeCount));
    }

    private boolean isChecked(long changeCount) {
        return checks.awaitCheck(changeCount)
                .filter(it -> it.changeCount() == changeCount)
                .isPresent();
    }

    private HistoryChild start(Runnable changed) throws IOException {
        startCount.incrementAndGet();
        LinkRequests.Options options =
                new LinkRequests.Options("", 0, "", "", "", List.of(), List.of());
        LinkRequests.Begin begin =
                new LinkRequests.Begin(
                        "node1", "/data", "/mnt", LinkRequests.Role.NODE, 0, false, false, options);
        ProcessBuilder builder =
                new ProcessBuilder("perl", "-e", PROCESS).directory(directory.toFile());
        return HistoryChild.start(builder, begin, new Handlers(), changed);
    }
}
