package org.jpmxcfs.materializer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jpmxcfs.log.SyncRule;
import org.jpmxcfs.log.SyncRule.SyncDelay;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.materializer.views.LogLine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which changes may delay the sync of the journal, as {@link Materializer#syncRule} decides. */
@Tag("slow")
class HotFilesTest {
    private static final int LONG_BEFORE_MILLIS = -1_000_000;
    private static final int TRIES = 20;

    @TempDir Path directory;

    private final ManualClock clock = new ManualClock();
    private Workbench bench;
    private long start; // index of the last entry before the script

    @BeforeEach
    void open() throws IOException {
        bench =
                new Workbench(
                        directory.resolve("config.db"),
                        new RecordingJournal(1),
                        Workbench.JOURNAL_ID,
                        Workbench.ON_DEMAND,
                        clock);
    }

    @AfterEach
    void close() throws IOException {
        bench.close();
    }

    /**
     * Each script is a list of steps, at a time in seconds: {@code +path} makes a file or lock,
     * {@code path} changes it, {@code -path} deletes it, {@code from>to} renames it, {@code .} logs
     * a message, {@code x} is a refused change, {@code ?} asks. The last answer is expected.
     */
    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource({
        "a first change,                           0 a ?,                                   NONE",
        "a second one of the same copy,            0 a ? 0.5 a ?,                           NONE",
        "one that pauses for almost a second,      0 a ? 0.99 a ?,                          NONE",
        "a change after a second,                  0 a ? 1 a ?,                             WINDOW",
        "a copy that takes seconds,                0 a ? 0.7 a ? 1.4 a ? 2.1 a ?,           NONE",
        "a rewrite that takes seconds,             0 a ? 5 a ? 5.7 a ? 6.4 a ?,             WINDOW",
        "a file rewritten within a minute,         0 a ? 5 a ?,                             WINDOW",
        "one that was quiet for almost a minute,   0 a ? 59.9 a ?,                          WINDOW",
        "one that was quiet for a minute,          0 a ? 60 a ?,                            NONE",
        "one that never pauses for a minute,       0 a ? 50 a ? 100 a ? 150 a ?,            WINDOW",
        "another file,                             0 a ? 5 b ?,                             NONE",
        "a rewritten and another,                  0 a ? 5 a b ?,                           NONE",
        "two rewritten,                            0 a b ? 5 a b ?,                         WINDOW",
        "nothing new,                              0 a ? 5 a ? 6 ?,                         KERNEL",
        "a temporary file over its target,         0 +a.tmp.1 a.tmp.1>a ? 5 +a.tmp.2 a.tmp.2>a ?, WINDOW",
        "one over a target that was quiet,         0 +a.tmp.1 a.tmp.1>a ? 5 +b.tmp.2 b.tmp.2>b ?, NONE",
        "one with a name of its own,               0 +t1 t1>a ? 5 +t2 t2>a ?,               NONE",
        "one that is judged before its rename,     0 +t1 t1 t1>a ? 5 +t2 t2 ?,              NONE",
        "the rename that follows,                  0 +t1 t1 t1>a ? 5 +t2 t2 ? 6.1 t2>a ?,   WINDOW",
        "a file of old moved over a rewritten one, 0 a ? 5 b>a ?,                           NONE",
        "a lock that is taken again,               0 +l ? 0.1 -l ? 5 +l ?,                  WINDOW",
        "a lock that is taken and freed,           0 +l -l ? 5 +l -l ?,                     WINDOW",
        "a removed file that was quiet,            0 a ? 70 -a ?,                           NONE",
        "a message,                                0 a ? 5 a . ?,                           NONE",
        "a refused change,                         0 a ? 5 a x ?,                           WINDOW",
        "one that is only named to be renamed,     0 a ? 5 +a.tmp.7 a.tmp.7 ?,              WINDOW",
        "one whose target was quiet,               0 +a.tmp.7 ? 2 a.tmp.7>a ?,              NONE",
        "a first lock,                             0 +priv/lock/x ?,                        NONE",
        "a lock that is renewed,                   0 priv/lock/x ? 5 priv/lock/x ?,         KERNEL",
        "a lock that is renewed and a guest,       0 priv/lock/x ? 5 priv/lock/x a ?,       NONE",
        "a lock and what else is rewritten,        0 a priv/lock/x ? 5 a priv/lock/x ?,     WINDOW",
        "the state of a service,                   0 ha/manager_status ? 5 ha/manager_status ?, KERNEL",
    })
    void shouldDelayOnlyRewrites(String what, String script, SyncDelay expected) {
        assertEquals(expected, run(script), what);
    }

    @ParameterizedTest(name = "synced up to {0}, last {1}: {2}")
    @CsvSource({
        "0, 3, NONE", // the new file is not on disk
        "2, 3, WINDOW", // it is, and was synced for another reason
        "2, 4, NONE", // the last entry is not applied yet
    })
    void shouldJudgeOnlyUnsyncedChanges(long synced, long last, SyncDelay expected) {
        // given
        run("0 a ?");

        // when
        setSecond(5);
        apply("+new");
        apply("a");

        // then
        assertEquals(expected, delay(start + synced, start + last, 5));
    }

    @Test
    void shouldWaitForAnEntryThatIsAboutToBeApplied() throws InterruptedException {
        // given
        run("0 a ?");
        setSecond(5);
        SyncRule rule = bench.materializer.syncRule();
        SyncDelay answer = SyncDelay.NONE;

        for (int i = 0; i < TRIES && answer == SyncDelay.NONE; i++) { // on a busy machine
            long last = lastIndex();
            Thread applying = new Thread(() -> apply("a"));

            // when
            synchronized (rule) { // which the thread needs at the end
                applying.start();
                assertTrue(
                        Polling.await(
                                Duration.ofMinutes(10),
                                () -> applying.getState() == Thread.State.BLOCKED));
                answer = rule.delay(last, last + 1);
            }
            applying.join();
        }

        // then
        assertEquals(SyncDelay.WINDOW, answer);
    }

    @Test
    void shouldRememberAWaitingRewriteWhenALockFollows() {
        // given
        run("0 a priv/lock/x ?");
        setSecond(5);
        apply("a");
        assertEquals(SyncDelay.WINDOW, delay(start + 2, start + 3, 5));

        // when
        apply("priv/lock/x");

        // then
        assertEquals(SyncDelay.WINDOW, delay(start + 2, start + 4, 6));
        assertEquals(SyncDelay.KERNEL, delay(start + 3, start + 4, 6));
    }

    @Test
    void shouldCountALogLineAsLastingOnlyIfItNamesAnAuthor() {
        run("0 a ?");
        long before = lastIndex();

        apply(".");
        assertFalse(bench.materializer.hasLastingChangeAfter(before));

        bench.apply(new Mutation.LogMessage(6, 1, "node", "bob", "pveproxy", "(entries 1 to 2)"));
        assertTrue(bench.materializer.hasLastingChangeAfter(before));
    }

    @Test
    void shouldCountARequestToHaAsLastingButNotTheEmptyingOfItsQueue() {
        run("0 ha/crm_commands ?");
        long before = lastIndex();

        bench.apply(new Mutation.Truncate(Location.of("ha/crm_commands"), 0));
        assertFalse(bench.materializer.hasLastingChangeAfter(before));

        bench.apply(new Mutation.Write(Location.of("ha/crm_commands"), 0, new byte[] {'x'}));
        assertTrue(bench.materializer.hasLastingChangeAfter(before));
    }

    @Test
    void shouldCountAGapOfTheLogAsLasting() {
        run("0 a ?");
        long before = lastIndex();

        bench.apply(LogLine.gap("node", "missing here"));

        assertTrue(bench.materializer.hasLastingChangeAfter(before));
    }

    private SyncDelay run(String script) {
        String[] steps = script.strip().split(" +");
        makeWhatWasThereBefore(steps);
        SyncDelay answer = null;
        double second = 0;
        long synced = start;
        for (String step : steps) {
            if (Character.isDigit(step.charAt(0))) {
                second = Double.parseDouble(step);
                setSecond(second);
            } else if (step.equals("?")) {
                answer = delay(synced, lastIndex(), second);
                synced = lastIndex();
            } else {
                apply(step);
            }
        }
        return answer;
    }

    private void makeWhatWasThereBefore(String[] steps) {
        clock.setMillis(LONG_BEFORE_MILLIS);
        for (String directory : new String[] {"priv", "priv/lock", "ha"}) {
            bench.apply(new Mutation.MakeDirectory(Location.of(directory)));
        }
        Set<String> made = new LinkedHashSet<>();
        for (String step : steps) {
            int arrow = step.indexOf('>');
            String path = arrow < 0 ? step : step.substring(0, arrow);
            if (path.startsWith("+")) {
                made.add(path.substring(1));
            } else if (path.matches("[a-z].*") && !path.equals("x") && made.add(path)) {
                apply("+" + path);
            }
        }
        bench.materializer.syncRule().delay(0, lastIndex());
        start = lastIndex();
    }

    private void apply(String step) {
        int arrow = step.indexOf('>');
        Location at = Location.of(step.replaceFirst("^[+-]|^\\.$", "").replaceFirst(">.*", ""));
        boolean isLock = at.path().startsWith("priv/lock/");
        Mutation mutation;
        if (arrow > 0) {
            mutation = new Mutation.Rename(at, Location.of(step.substring(arrow + 1)));
        } else if (step.equals(".")) {
            mutation = new Mutation.LogMessage(6, 1, "node", "root", "test", "text");
        } else if (step.equals("x")) {
            mutation = new Mutation.Delete(Location.of("missing"));
        } else if (step.startsWith("+")) {
            mutation = isLock ? new Mutation.MakeDirectory(at) : new Mutation.Create(at);
        } else if (step.startsWith("-")) {
            mutation = new Mutation.Delete(at);
        } else {
            mutation =
                    isLock
                            ? new Mutation.SetMtime(at, lastIndex() + 1)
                            : new Mutation.Write(at, 0, new byte[1]);
        }
        assertEquals(!step.equals("x"), bench.apply(mutation).isDone(), step);
    }

    private SyncDelay delay(long syncedIndex, long lastIndex, double second) {
        setSecond(second);
        return bench.materializer.syncRule().delay(syncedIndex, lastIndex);
    }

    private void setSecond(double second) {
        clock.setMillis((long) (second * 1_000));
    }

    private long lastIndex() {
        return bench.journal.lastIndex();
    }
}
