package org.jpmxcfs.fuse.it.page;

import static org.jpmxcfs.fuse.it.page.VisitedNode.escaped;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.it.page.VisitedNode.Listed;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.jpmxcfs.log.TestSeed;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * For random files and moments of a random history, the page shows the bytes that {@code show}
 * prints, and the rows that {@code history} lists.
 */
@LongTest(Subject.WEB)
class RandomPageIT {
    /** So that each list fits into the page's first rows. */
    private static final int STEPS = 120;

    private final Random random = TestSeed.random();
    private final List<String> disagreements = new ArrayList<>();

    /** The comparisons in which the file existed and had rows. */
    private int existingCount;

    @AutoClose private VisitedNode node;

    @BeforeEach
    void logIn() throws IOException {
        node = new VisitedNode(RandomPageIT.class);
        node.logIn();
    }

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void shouldAgreeWithTheCommandsAtRandomMoments() throws IOException {
        int momentCount = Integer.getInteger("page.moments", 300);

        // given
        node.load("node");
        long start = node.lastIndex();
        RandomFileHistory history = new RandomFileHistory(node, random);
        for (int i = 0; i < STEPS; i++) {
            history.step();
        }
        List<Listed> all = node.history();
        assertFalse(all.isEmpty());

        for (int i = 0; i < momentCount; i++) {
            // when
            boolean isDirectory = i % 10 == 9;
            String path = history.pick(isDirectory ? history.directories() : history.files());
            List<Listed> own = rowsOf(path, "now");
            Listed change = history.pick(own.isEmpty() || random.nextInt(4) == 0 ? all : own);
            String moment =
                    switch (i % 7) {
                        case 0 -> "" + change.number();
                        case 1 -> change.id();
                        case 2 -> "" + random.nextLong(change.firstIndex(), change.number() + 1);
                        case 3 -> "" + Math.max(start, change.firstIndex() - 1);
                        case 4 -> change.time().toString();
                        case 5 -> "" + random.nextLong(start, node.lastIndex() + 1);
                        default ->
                                "" + history.pick(history.times()).truncatedTo(ChronoUnit.MILLIS);
                    };
            compare(path, isDirectory, moment);
        }

        // then
        assertEquals("", String.join("\n", disagreements), "seed " + TestSeed.get());
        assertTrue(existingCount > 0);
        node.requireNoErrors();
    }

    private void compare(String path, boolean isDirectory, String moment) {
        String what = "%s at %s: ".formatted(path, moment);
        List<String> rows = VisitedNode.rows(rowsOf(path, moment));

        node.go("files/%s?show=content&at=%s".formatted(escaped(path), escaped(moment)));
        node.awaitAnswers();
        expect(what + "the time line", rows, node.rowsOfTimeLine());
        if (!isDirectory) {
            CommandRun show = node.command("show", path, "--at=" + moment);
            List<String> content = show.status() == 0 ? List.of(show.out()) : List.of();
            existingCount += content.isEmpty() || rows.isEmpty() ? 0 : 1;
            expect(what + "Whole file " + show.err().strip(), content, node.wholeFile());
            String said = node.browser().texts("article .empty").toString();
            boolean isMissing = said.contains("does not exist") || said.contains("no version");
            expect(what + "whether it is missing " + said, content.isEmpty(), isMissing);
        }

        node.go("changes?about=%s&until=%s".formatted(escaped(path), escaped(moment)));
        node.awaitAnswers();
        expect(what + "Changes", rows, node.rowsOfChanges());
    }

    private List<Listed> rowsOf(String path, String until) {
        return node.history(path, "--until=" + until);
    }

    private void expect(String what, Object ofCommand, Object ofPage) {
        if (!ofCommand.equals(ofPage)) {
            disagreements.add(
                    "%s%n  command: %s%n  page:    %s".formatted(what, ofCommand, ofPage));
        }
    }
}
