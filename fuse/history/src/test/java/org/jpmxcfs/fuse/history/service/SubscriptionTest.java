package org.jpmxcfs.fuse.history.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.view.ClusterStory;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which changes a subscriber gets, and when. Time passes only when a test says so. */
@Tag("slow")
class SubscriptionTest {
    private static final String DB = ClusterStory.vm("node1", 103);
    private static final String CREATED = "vm 103 db: created on node1";

    @TempDir private Path directory;
    private ClusterStory story;
    private HistoryService history;
    private Subscription subscription;
    private Subscription.Position position = Subscription.Position.after(0);
    private long nanos;
    private Instant now = Instant.parse("2024-11-22T15:02:00Z");

    @BeforeEach
    void createGuest() throws IOException {
        story = new ClusterStory(directory);
        story.makeBase();
        history = HistoryService.ofCommand(story.data, Optional::empty, Optional::empty);
        restart();
        story.save(DB, "memory: 512\nname: db\n");
        assertEquals(List.of(CREATED), linesAfter(2));
    }

    @AfterEach
    void close() throws IOException {
        story.close();
    }

    @Test
    void shouldDeliverASaveOnceAfterItsPause() throws IOException {
        story.later(ClusterStory.VIM).write(DB, "");
        assertEquals(List.of(), linesAfter(1));
        story.write(DB, "memory: 2048\nname: db\n");

        assertEquals(List.of(), linesAfter(1));
        assertEquals(List.of("vm 103 db: memory 512 -> 2048"), linesAfter(1));
        assertEquals(List.of(), linesAfter(60));
        assertEquals(Subscription.Position.after(story.lastIndex()), position);
    }

    @Test
    void shouldHoldALongTaskOverARestartAndLetOtherChangesPass() throws IOException {
        Author task = story.task("alice@pve", "qmdestroy 103");
        story.later(task).save(DB, "lock: destroyed\n");
        story.later(ClusterStory.VIM).save("notes.txt", "text");
        assertEquals(List.of("file notes.txt: created"), linesAfter(60));

        restart();
        assertEquals(List.of(), linesAfter(60));
        story.later(task).delete(DB);

        assertEquals(List.of("vm 103 db: destroyed"), linesAfter(2));
        assertEquals(Subscription.Position.after(story.lastIndex()), position);
    }

    @Test
    void shouldDeliverAMigrationWhenAnotherProcessUnlocksTheGuest() throws IOException {
        String moved = ClusterStory.vm("node2", 103);
        story.later(story.task("alice@pve", "qmigrate 103"))
                .edit(DB, "memory", "lock: migrate\nmemory")
                .move(DB, moved);
        assertEquals(List.of(), linesAfter(5));

        story.later(new Author(0, Author.NO_LOGIN, 77, "qm")).edit(moved, "lock: migrate\n", "");

        assertEquals(List.of("vm 103 db: migrated node1 -> node2"), linesAfter(2));
    }

    @Test
    void shouldGiveUpOnATaskThatNeverEnds() throws IOException {
        story.later(story.task("alice@pve", "qmrollback 103"))
                .save(DB, "lock: rollback\nmemory: 1\nname: db\n");
        assertEquals(List.of(), linesAfter(5));

        assertEquals(List.of("vm 103 db: memory 512 -> 1"), linesAfter(600));
        assertEquals(List.of(), linesAfter(600));
    }

    @Test
    void shouldWaitForTheUserOfARequest() throws IOException {
        Author worker = ClusterStory.worker("", "");
        long first = story.lastIndex() + 1;
        long last = story.later(worker).edit(DB, "512", "1024").lastIndex();
        assertEquals(List.of(), authorsAfter(3));
        story.name(first, last, "alice@pve", "192.0.2.9");
        assertEquals(List.of("alice@pve"), authorsAfter(0));
    }

    @Test
    void shouldWaitForTheClientOfARequestWhoseUserIsKnown() throws IOException {
        story.later(ClusterStory.worker("alice@pve", "update VM 103")).edit(DB, "512", "1024");

        assertEquals(List.of(), authorsAfter(3));
        assertEquals(List.of("alice@pve"), authorsAfter(1));
    }

    @Test
    void shouldHoldOnlyTheChangeOfAFailedRequestUntilItsUserIsNamed() throws IOException {
        long first = story.lastIndex() + 1;
        long last = story.at(now).by(ClusterStory.worker("", "")).edit(DB, "512", "1").lastIndex();
        story.by(ClusterStory.VIM).save("notes.txt", "text");
        assertEquals(List.of("file notes.txt: created"), linesAfter(4));
        assertEquals(List.of(), linesAfter(7));

        story.name(first, last, "alice@pve", "192.0.2.9");

        assertEquals(List.of("alice@pve"), authorsAfter(2));
    }

    @Test
    void shouldReleaseAChangeOfTheApiWhenNoUserCanBeNamedAnyMore() throws IOException {
        story.at(now).by(ClusterStory.worker("", "")).edit(DB, "512", "1");

        assertEquals(List.of(), authorsAfter(14));
        assertEquals(List.of("API"), authorsAfter(2));
    }

    @Test
    void shouldDeliverABacklogInBatchesWithoutLoss() throws IOException {
        int count = Subscription.BATCH_CHANGES_MAX + 3;
        for (int i = 0; i < count; i++) {
            story.later(ClusterStory.VIM).save("notes.txt", "version " + i);
        }

        assertEquals(Subscription.BATCH_CHANGES_MAX, linesAfter(2).size());
        assertEquals(3, poll().deliveries().size());
    }

    @Test
    void shouldNameWhatRetentionDeletedBeforeASlowSubscriberCame() throws IOException {
        long reached = position.index();
        story.later(ClusterStory.VIM).edit(DB, "512", "1024");
        long base = story.dropHistory();
        story.later(ClusterStory.VIM).edit(DB, "1024", "2048");

        Subscription.Batch batch = batchAfter(2);

        assertEquals(
                Optional.of(
                        new Subscription.Gap(reached + 1, base, Subscription.Position.after(base))),
                batch.gap());
        assertEquals(1, batch.deliveries().size());
    }

    private void restart() {
        subscription = new Subscription(() -> nanos, () -> now);
    }

    private List<String> linesAfter(int seconds) throws IOException {
        return batchAfter(seconds).deliveries().stream()
                .flatMap(one -> ChangeWords.of(one.change()).stream())
                .map(ChangeWords.Line::toString)
                .toList();
    }

    private List<String> authorsAfter(int seconds) throws IOException {
        return batchAfter(seconds).deliveries().stream()
                .map(one -> one.change().head().author())
                .toList();
    }

    /** Lets the subscription see the journal's end, and polls again later. */
    private Subscription.Batch batchAfter(int seconds) throws IOException {
        history.visit(
                ProgressListener.NONE,
                reader -> subscription.poll(reader, position, story.lastIndex()));
        nanos += TimeUnit.SECONDS.toNanos(seconds);
        now = now.plusSeconds(seconds);
        return poll();
    }

    private Subscription.Batch poll() throws IOException {
        Subscription.Batch batch =
                history.read(
                        ProgressListener.NONE,
                        reader -> subscription.poll(reader, position, story.lastIndex()));
        position = batch.next();
        return batch;
    }
}
