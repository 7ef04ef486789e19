package org.jpmxcfs.fuse.trial;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.UserException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes that follow one tree. */
@Tag("slow")
class TrialWatchTest {
    private static final Author ANNA = new Author(0, 54_321, 8, "vim");
    private static final String OLD = "totem {\n  config_version: 4\n  token: 1\n}\n";
    private static final String NEW = "totem {\n  config_version: 5\n  token: 2\n}\n";
    private static final String BACK = OLD.replace("4", "6");

    @TempDir Path dataDir;
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<String> configs = new CopyOnWriteArrayList<>();
    private volatile boolean isQuorate = true;
    private volatile long aheadNanos;
    private StoredNode node;
    private Trials trials;
    private TrialWatch first;
    private TrialWatch second;

    @BeforeEach
    void start() throws IOException {
        node = StoredNode.open(dataDir);
        node.write("storage.cfg", "old");
        node.write("corosync.conf", OLD);
        trials = new Trials(node.files(), this::history, InstantSource.system());
        first = watch(Clock.systemUTC());
        second = watch(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)));
    }

    @AfterEach
    void stop() throws IOException {
        first.close();
        second.close();
        node.close();
    }

    private OpenPast history() throws IOException {
        return OpenPast.upTo(node.data(), node.lastIndex());
    }

    private TrialWatch watch(InstantSource clock) {
        TrialWatch watch = unstarted(clock);
        node.materializer.tree().listeners().add(watch);
        watch.start();
        return watch;
    }

    private TrialWatch unstarted(InstantSource clock) {
        TrialWatch.Cluster cluster =
                new TrialWatch.Cluster() {
                    @Override
                    public boolean isQuorate() {
                        return isQuorate;
                    }

                    @Override
                    public void useConfig(byte[] corosyncConf) {
                        configs.add(new String(corosyncConf, StandardCharsets.UTF_8));
                    }

                    @Override
                    public boolean usesOtherConfig() {
                        return !configs.isEmpty();
                    }

                    @Override
                    public void warn(String line) {
                        lines.add(line);
                    }
                };
        return new TrialWatch(
                cluster,
                (SequencedFiles) node.files(),
                this::history,
                clock,
                () -> System.nanoTime() + aheadNanos);
    }

    @Test
    void shouldMissTheSavedFilesOnlyOfATrialThatIsStillPending() throws IOException {
        // given a watch that reads its clock between the record and the saved files
        InstantSource confirming =
                () -> {
                    assertDoesNotThrow(trials::confirm);
                    return Instant.now();
                };
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());

        // then
        assertEquals(0, unstarted(confirming).look());

        // and when
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());
        trials.records().deleteSaved();

        // then
        assertThrows(UserException.class, unstarted(Clock.systemUTC())::look);
    }

    @Test
    void shouldWarnOnceAndUndoOnceWhateverTheClocksSay() throws IOException {
        // given
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());
        Until.holds(
                "both follow", () -> first.pending().isPresent() && second.pending().isPresent());
        node.write("storage.cfg", "new");
        assertEquals(List.of("storage.cfg"), second.pending().get().changed());
        assertTrue(second.pending().get().left().toMinutes() >= 9);

        // when
        pass(Duration.ofMinutes(9));

        // then
        Until.holds("a warning", () -> lines.size() == 1);
        assertTrue(lines.get(0).startsWith("the trial of 54321 ends in "), lines::toString);
        assertEquals("new", text("storage.cfg"));

        // and when
        pass(Duration.ofMinutes(1));

        // then
        Until.holds("it is undone", () -> lines.size() == 4);
        assertEquals("reverted the edits of an unknown user: storage.cfg", lines.get(2));
        assertEquals("old", text("storage.cfg"));
        Until.holds("both know", () -> first.pending().isEmpty() && second.pending().isEmpty());
    }

    @Test
    void shouldReturnToThePreviousConfigWithoutQuorum() throws IOException {
        // given
        useNewConfigWithoutQuorum();

        // when they reach each other
        isQuorate = true;

        // then
        Until.holds("the tree has it, too", () -> text("corosync.conf").equals(BACK));
        Until.holds("it is over", () -> first.pending().isEmpty() && second.pending().isEmpty());
        assertEquals(List.of(BACK, BACK), configs);
    }

    @Test
    void shouldFollowTheOthersWhereTheyHaveConfirmedTheNewConfig() throws IOException {
        // given
        useNewConfigWithoutQuorum();

        // when
        trials.confirm();

        // then
        Until.holds("both follow", () -> configs.size() == 4);
        assertEquals(List.of(BACK, BACK, NEW, NEW), configs);
        assertEquals(NEW, text("corosync.conf"));
    }

    @Test
    void shouldFollowTheOthersWhereTheyHaveBegunAnotherTrial() throws IOException {
        // given
        useNewConfigWithoutQuorum();

        // when
        trials.confirm();
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());

        // then
        Until.holds("both follow", () -> configs.size() == 4);
        assertEquals(List.of(BACK, BACK, NEW, NEW), configs);
    }

    /** Changes corosync.conf on trial; returns when both nodes use the previous one. */
    private void useNewConfigWithoutQuorum() throws IOException {
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());
        Until.holds(
                "both follow", () -> first.pending().isPresent() && second.pending().isPresent());
        node.write("corosync.conf", NEW);
        isQuorate = false;
        pass(Duration.ofMinutes(10));
        awaitRetry();
        assertEquals(List.of(), configs);
        pass(Duration.ofSeconds(15));
        Until.holds("both are back", () -> configs.size() == 2);
        assertEquals(List.of(BACK, BACK), configs);
    }

    @Test
    void shouldGoByTheClockAfterAStart() throws IOException {
        // given
        second.close();
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());
        Until.holds("it follows", () -> first.pending().isPresent());
        node.write("storage.cfg", "new");
        first.close();

        // when nobody else has seen the beginning
        second = watch(Clock.offset(Clock.systemUTC(), Duration.ofMinutes(11)));
        Until.holds("it follows", () -> second.pending().isPresent());
        assertEquals("new", text("storage.cfg"));
        pass(Duration.ofMinutes(1));

        // then
        Until.holds("it is undone", () -> text("storage.cfg").equals("old"));
    }

    @Test
    void shouldUndoNothingIfTheClockIsCorrectedSoonAfterAStart() throws IOException {
        // given
        second.close();
        trials.begin(ANNA, "a", Duration.ofMinutes(10), trials.usualPaths());
        Until.holds("it follows", () -> first.pending().isPresent());
        node.write("storage.cfg", "new");
        first.close();
        AtomicReference<Clock> clock =
                new AtomicReference<>(Clock.offset(Clock.systemUTC(), Duration.ofHours(1)));
        second = watch(() -> clock.get().instant());
        Until.holds("it follows", () -> second.pending().isPresent());

        // when
        clock.set(Clock.systemUTC());
        pass(Duration.ofMinutes(1));
        Until.holds("it knows", () -> second.pending().orElseThrow().left().toMinutes() >= 8);

        // then
        assertEquals("new", text("storage.cfg"));
    }

    /** Lets the nodes look again, as they do after the time of a retry. */
    private void awaitRetry() {
        long start = System.nanoTime();
        Until.holds("a retry", () -> System.nanoTime() - start > TimeUnit.SECONDS.toNanos(3));
    }

    /** Lets time pass, and the nodes look at the trial. */
    private void pass(Duration time) {
        aheadNanos += time.toNanos();
        first.replaced();
        second.replaced();
    }

    private String text(String path) throws IOException {
        return new String(node.files().read(path).orElseThrow(), StandardCharsets.UTF_8);
    }
}
