package org.jpmxcfs.materializer.history;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.sqlite.Backups;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseRebuildTest {
    private static final int FILES = 40;
    private static final int FILE_BYTES = 1 << 20;

    @TempDir Path dir;

    @Test
    @Tag("slow")
    void shouldHoldNoContentsInMemoryThatAreStored() throws IOException {
        // given
        LargeFiles files = new LargeFiles();
        // when
        new DatabaseRebuild(files, UUID.randomUUID(), dir.resolve("none"))
                .exportTo(dir.resolve("config.db"), -1, ProgressListener.NONE);
        // then: a transaction has stored most of them before the end
        assertTrue(files.held > 0 && files.held < FILES / 2, files.held + " of " + FILES);
    }

    /** A write to a mapped file kills the process if the disk has just filled up. */
    @Test
    void shouldMapNoIndexIntoMemory() throws Exception {
        // given
        UUID journalId = UUID.randomUUID();
        Path base = dir.resolve("base.db");
        try (SqliteStore live = SqliteStore.open(dir.resolve("config.db"))) {
            live.setJournal(journalId);
            Backups.copyWhole(live.file(), base);
        }
        List<String> created = new ArrayList<>();

        // when
        try (WatchService watch = dir.getFileSystem().newWatchService()) {
            dir.register(watch, StandardWatchEventKinds.ENTRY_CREATE);
            DatabaseRebuild.run(base, base, new LargeFiles(), journalId, 6, ProgressListener.NONE);
            Files.createFile(dir.resolve("end"));
            while (!created.contains("end")) {
                WatchKey key = watch.take();
                key.pollEvents().forEach(event -> created.add(event.context().toString()));
                key.reset();
            }
        }

        // then
        assertTrue(created.contains("base.db.rebuilding-wal"), created::toString);
        assertTrue(created.stream().noneMatch(name -> name.endsWith("-shm")), created::toString);
    }

    /** Creates files, writes each, and truncates it to its size, for which it is read. */
    private static final class LargeFiles implements EntrySource {
        private final List<WeakReference<byte[]>> contents = new ArrayList<>();
        private long held; // contents in memory at the end

        @Override
        public long firstIndex() {
            return 1;
        }

        @Override
        public long lastIndex() {
            return 3 * FILES;
        }

        @Override
        public JournalReader reader(long fromIndex, RecordPosition near) {
            return new JournalReader() {
                private long next = fromIndex;

                @Override
                public Entry next() {
                    if (next == lastIndex()) {
                        System.gc();
                        held = contents.stream().filter(content -> content.get() != null).count();
                    }
                    return entry(next++);
                }

                @Override
                public void close() {}
            };
        }

        private Entry entry(long index) {
            Location at = Location.of("file" + (index - 1) / 3);
            Mutation mutation =
                    switch ((int) (index % 3)) {
                        case 1 -> new Mutation.Create(at);
                        case 2 -> new Mutation.Write(at, 0, content());
                        default -> new Mutation.Truncate(at, FILE_BYTES);
                    };
            return new Entry(index, 0, 1, index, 1_000 * index, Author.UNKNOWN, mutation);
        }

        private byte[] content() {
            byte[] content = new byte[FILE_BYTES];
            contents.add(new WeakReference<>(content));
            return content;
        }
    }
}
