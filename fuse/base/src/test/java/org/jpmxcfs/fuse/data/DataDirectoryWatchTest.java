package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jpmxcfs.fuse.testing.Until;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the state of a running node whose files somebody deletes. */
class DataDirectoryWatchTest {
    @TempDir Path parent;

    private final AtomicBoolean isEvicted = new AtomicBoolean();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm -r data/*",
                "find data -mindepth 1 -delete",
                "rm -r data",
                "mv data elsewhere",
                "rm -r data/journal",
                "rm data/journal/*.cq4",
                "rm -r data/journal data/config.db*",
                "rm data/config.db",
                "rm data/config.db*",
                "rm data/base.db",
                "rm data/.lockfile",
                "rm data/.pmxcfs.lockfile",
                "cp -a data copy && mv data elsewhere && mv copy data"
            })
    @Tag("slow")
    void shouldLoseNoChangeWhateverIsDeleted(String command) throws Exception {
        DataDirectory data = new DataDirectory(parent.resolve("data"));
        Path killed = parent.resolve("killed");
        String digest;
        DataDirLock lock = DataDirLock.take(data);
        try (lock;
                StoredNode node = StoredNode.open(data.path());
                DataDirectoryWatch watch = watch(data, lock, node).start()) {
            // given
            node.write("before", 10);
            node.materializer.flush();
            node.write("pending", 10);

            // when
            runUnwatched(command, watch);
            watch.task.attempt();
            node.write("after", 10);

            // then
            node.materializer.flush();
            node.write("unflushed", 1);
            node.journal.sync(node.lastIndex());
            assertTrue(lock.isInPlace());
            assertTrue(node.journal.isWhole());
            digest = node.digest();
            node.copyTo(killed);
        }
        assertServes(digest, killed);
        assertServes(digest, data.path());
        assertFalse(isEvicted.get());
    }

    @Test
    void shouldNoticeItByTheNextChange() throws Exception {
        DataDirectory data = new DataDirectory(parent.resolve("data"));
        DataDirLock lock = DataDirLock.take(data);
        try (lock;
                StoredNode node = StoredNode.open(data.path());
                DataDirectoryWatch watch = watch(data, lock, node).start()) {
            // given
            node.write("before", 1);
            node.journal.sync(node.lastIndex());

            // when
            runUnwatched("rm -r data/*", watch);
            node.write("after", 1);
            node.journal.sync(node.lastIndex());
            node.write("later", 1); // waits until the files are there

            // then
            assertTrue(node.journal.isWhole());
            assertTrue(Files.exists(data.database()));
            Until.holds("told", () -> watch.restored().contains("no change is lost"));
        }
    }

    @Test
    void shouldStoreAllWhenTheNodeStopsRightAfterTheDeletion() throws Exception {
        // given
        DataDirectory data = new DataDirectory(parent.resolve("data"));
        String digest;
        DataDirLock lock = DataDirLock.take(data);
        try (lock;
                StoredNode node = StoredNode.open(data.path());
                DataDirectoryWatch watch = watch(data, lock, node).start()) {
            node.write("f", 10);
            digest = node.digest();
            // when
            synchronized (watch) { // a late sync may wake it
                run("find data -mindepth 1 -delete");
                assertEquals("", watch.restored());
            }
        }
        // then
        assertServes(digest, data.path());
    }

    @Test
    void shouldWriteNothingWhereAnotherDaemonHasBegun() throws Exception {
        // given
        DataDirectory data = new DataDirectory(parent.resolve("data"));
        DataDirLock lock = DataDirLock.take(data);
        StoredNode node = StoredNode.open(data.path());
        // Not started, or it could take the directory before the other daemon.
        DataDirectoryWatch watch = watch(data, lock, node);
        node.write("ours", 1);
        node.materializer.flush(); // a later sync or flush would take the lock first
        run("rm -r data");
        String digest;
        DataDirLock otherLock = DataDirLock.take(data);
        try (otherLock;
                StoredNode other = StoredNode.open(data.path())) {
            other.write("theirs", 1);
            digest = other.digest();

            // when
            watch.task.attempt();

            // then
            assertTrue(isEvicted.get());
        }
        assertServes(digest, data.path());
    }

    // --- helpers --------------------------------------------------------------------------------

    private DataDirectoryWatch watch(DataDirectory data, DataDirLock lock, StoredNode node) {
        DataDirectoryWatch.Owner owner =
                new DataDirectoryWatch.Owner() {
                    @Override
                    public void restoreMembership() {}

                    @Override
                    public void restored() {}

                    @Override
                    public void evicted() {
                        isEvicted.set(true);
                    }
                };
        return new DataDirectoryWatch(
                data, lock, node.journal, node.materializer, InstantSource.system(), owner);
    }

    /** Holds the watch back: {@code rm} fails at a directory whose files come back meanwhile. */
    private void runUnwatched(String command, DataDirectoryWatch watch)
            throws IOException, InterruptedException {
        synchronized (watch) {
            run(command);
        }
    }

    private void run(String command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder("sh", "-c", command)
                        .directory(parent.toFile())
                        .inheritIO()
                        .start();
        assertEquals(0, process.waitFor(), command);
    }

    private static void assertServes(String digest, Path data) throws IOException {
        try (StoredNode node = StoredNode.open(data)) {
            assertEquals(digest, node.digest());
        }
    }
}
