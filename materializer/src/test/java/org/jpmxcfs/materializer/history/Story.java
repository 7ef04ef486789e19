package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jpmxcfs.log.InMemoryJournal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;

/** A journal that a test writes; entry n was asked for at second 1000 + n by node 1. */
public final class Story {
    public static final UUID JOURNAL_ID = UUID.fromString("00000000-0000-4000-8000-000000000001");

    public final InMemoryJournal journal = new InMemoryJournal();
    private long aheadMillis;
    private Author by = Author.UNKNOWN;

    public long add(Mutation mutation) {
        long index = journal.lastIndex() + 1;
        long millis = (1000 + index) * 1000 + aheadMillis;
        journal.append(new Entry(index, 0, 1, 0, millis, by, mutation));
        return index;
    }

    /** Puts the clock ahead by this from the next entry on. */
    Story clockAhead(long millis) {
        aheadMillis = millis;
        return this;
    }

    /** Names the author of the entries from the next one on. */
    Story by(Author author) {
        by = author;
        return this;
    }

    public Story directories(String... paths) {
        for (String path : paths) {
            add(new Mutation.MakeDirectory(Location.of(path)));
        }
        return this;
    }

    public Story create(String path, String text) {
        add(new Mutation.Create(Location.of(path)));
        return write(path, text);
    }

    public Story write(String path, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        add(new Mutation.Write(Location.of(path), 0, bytes));
        return this;
    }

    public Story rename(String from, String to) {
        add(new Mutation.Rename(Location.of(from), Location.of(to)));
        return this;
    }

    public Story delete(String path) {
        add(new Mutation.Delete(Location.of(path)));
        return this;
    }

    /** As Proxmox's tools write: another file, renamed over the old one. */
    public Story replace(String path, String text) {
        return create(path + ".tmp.7", text).rename(path + ".tmp.7", path);
    }

    Timeline past() throws IOException {
        return Timeline.open(journal, JOURNAL_ID, Path.of("/nonexistent/base.db"), null);
    }

    /** The history of a path, each change as {@code index kind path->target before->after}. */
    List<String> history(String path) throws IOException {
        try (Timeline past = past()) {
            return changes(past, path).stream().map(Story::text).toList();
        }
    }

    static List<PathChange> changes(Timeline past, String path) throws IOException {
        return newest(past, path, Integer.MAX_VALUE);
    }

    static List<PathChange> newest(Timeline past, String path, int count) throws IOException {
        try (LiveHistory history =
                LiveHistory.open(past, past.lastIndex(), ProgressListener.NONE)) {
            return history.changesOf(path, Long.MAX_VALUE, count);
        }
    }

    static String text(PathChange step) {
        return "%d %s %s%s %d->%d"
                .formatted(
                        step.index(),
                        step.kind().word(),
                        step.path(),
                        step.target() == null ? "" : "->" + step.target(),
                        step.sizeBefore(),
                        step.sizeAfter());
    }
}
