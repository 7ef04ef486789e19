package org.jpmxcfs.fuse.history.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.past.NotThereException;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.Polling;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.ContentRemoval;
import org.jpmxcfs.materializer.tree.Attributes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A history that is kept open answers as one that was opened just now. */
class HistoryCacheTest {
    private static final String FILE = "storage.cfg";

    @TempDir Path dataDir;
    private StoredNode node;
    private HistoryCache kept;
    private long first;
    private long unconfirmed; // entries at the end of the journal that are not final

    @BeforeEach
    void open() throws IOException {
        node = StoredNode.open(dataDir);
        kept = keptFor(Duration.ofDays(1));
        first = write("first");
    }

    private HistoryCache keptFor(Duration time) {
        HistoryCache past =
                new HistoryCache(
                        node.data(),
                        () -> node.lastIndex() - unconfirmed,
                        new HistoryCache.Limits(time, Duration.ofMinutes(1), 16L << 20));
        past.start();
        return past;
    }

    @AfterEach
    void close() throws IOException {
        kept.close();
        node.close();
    }

    @Test
    void shouldFollowTheJournalIntoNewSegments() throws IOException {
        OpenPast opened = opened();
        node.journal.endSegment();
        long second = write("second");

        assertEquals("second", textAt(second));
        assertEquals("first", textAt(first));
        assertEquals(second, (long) kept.read(past -> past.timeline().lastIndex()));
        assertSame(opened, opened());
    }

    @Test
    void shouldKnowNewSegmentsBeforeAQueryReadsThem() throws IOException {
        opened();
        node.journal.endSegment();
        long second = write("second");

        assertEquals(2, opened().journal().segmentsOf(first, second).size());
    }

    @Test
    void shouldNotShowEntriesThatAreNotFinal() throws IOException {
        long second = write("second");
        unconfirmed = second - first;

        assertEquals("first", textAt(first));
        assertThrows(UserException.class, () -> textAt(second));
    }

    @Test
    void shouldNotShowWhatWasRemovedFromTheJournal() throws IOException {
        node.journal.endSegment();
        write("second");
        assertEquals("first", textAt(first));

        assertTrue(node.journal.rewrite(0, RemovedContent::removeFrom, _ -> true));

        assertTrue(RemovedContent.isAll(contentAt(first)));
    }

    @Test
    void shouldNotShowWhatWasRemovedFromTheBase() throws IOException {
        write("second");
        advanceBase(first);
        Attributes file =
                kept.read(past -> {
                    try (PastState then = past.at(first, ProgressListener.NONE)) {
                        return then.tree().find(FILE);
                    }
                });
        assertEquals("first", textAt(first));

        assertTrue(
                ContentRemoval.run(
                        node.data().base(),
                        Map.of(file.inode(), Set.of(file.version())),
                        line -> line));

        assertTrue(RemovedContent.isAll(contentAt(first)));
    }

    @Test
    void shouldLetRetentionDeleteSegmentsAndThenRefuseTheirEntries() throws IOException {
        node.journal.endSegment();
        long second = write("second");
        unconfirmed = second - first; // so its reader stays in the older segment
        assertEquals("first", textAt(first));
        unconfirmed = 0;

        advanceBase(second);
        node.journal.dropBefore(second);

        assertTrue(node.journal.firstIndex() > first);
        assertEquals("second", textAt(second));
        assertThrows(UserException.class, () -> textAt(first));
    }

    @Test
    void shouldBeginAgainAfterASnapshot() throws IOException {
        OpenPast opened = opened();
        long second = write("second");
        advanceBase(second);
        node.journal.restartAt(second + 1);
        long third = write("third");

        assertEquals("second", textAt(second));
        assertEquals("third", textAt(third));
        assertNotSame(opened, opened());
    }

    @Test
    void shouldKeepNothingOfAQueryThatHasFailed() throws IOException {
        OpenPast opened = opened();

        assertThrows(UserException.class, () -> textAt(first + 1));

        assertNotSame(opened, opened());
    }

    @Test
    void shouldReadNoEntriesUntilAQueryNeedsThem() throws IOException {
        assertTrue(opened().timeline().historyIfRead().isEmpty());

        assertEquals("first", textAt(first));

        assertTrue(opened().timeline().historyIfRead().isPresent());
    }

    @Test
    void shouldStayOpenAfterAQueryForAMissingFile() throws IOException {
        OpenPast opened = opened();

        assertThrows(
                NotThereException.class,
                () ->
                        kept.read(_ -> {
                            throw PastState.notThere("missing", first);
                        }));

        assertSame(opened, opened());
    }

    @Test
    @Tag("slow")
    void shouldNotKeepManyContents() throws IOException {
        for (int i = 0; i < 20; i++) {
            node.write("large" + i, "x".repeat(1 << 20));
        }

        OpenPast opened = opened();

        textAt(node.lastIndex());

        assertNotSame(opened, opened());
    }

    @Test
    void shouldReleaseTheHistoryAfterItsTime() throws IOException {
        kept.close();
        kept = keptFor(Duration.ofMillis(1));
        OpenPast opened = opened();

        assertTrue(Polling.await(Duration.ofMinutes(1), () -> !opened().equals(opened)));
    }

    @Test
    void shouldRefuseAQueryThatWouldWaitTooLongAndAnswerTheNext() throws IOException {
        kept.close();
        // Not started: the thread that releases the history would compete for it.
        kept =
                new HistoryCache(
                        node.data(),
                        node::lastIndex,
                        new HistoryCache.Limits(Duration.ofDays(1), Duration.ZERO, 16L << 20));

        Throwable refusal =
                kept.read(_ ->
                        CompletableFuture.supplyAsync(() ->
                                        assertThrows(
                                                HistoryUnavailableException.class, this::opened))
                                .orTimeout(10, TimeUnit.MINUTES)
                                .join());

        assertEquals(
                "the history is busy with other requests; try again later", refusal.getMessage());
        assertEquals("first", textAt(first));
    }

    private long write(String text) {
        node.write(FILE, text);
        return node.lastIndex();
    }

    private void advanceBase(long index) throws IOException {
        Path base = node.data().base();
        DatabaseRebuild.run(
                base, base, node.journal, node.journal.id(), index, ProgressListener.NONE);
    }

    private OpenPast opened() throws IOException {
        return kept.read(past -> past);
    }

    private String textAt(long index) throws IOException {
        return new String(contentAt(index), StandardCharsets.UTF_8);
    }

    private byte[] contentAt(long index) throws IOException {
        return kept.read(past ->
                        new PastFiles(past.timeline(), ProgressListener.NONE).at(FILE, index))
                .flatMap(PathVersion::content)
                .orElseThrow();
    }
}
