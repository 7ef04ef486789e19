package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the contents for a tree that is replayed from a stored state and then loaded into memory
 * completely. Reading a content from the journal inflates a whole block, so {@link #loadAll} tries
 * the node's database first.
 *
 * <p>The tree asks only for files that no entry has changed since the stored state. Any database of
 * the same journal whose position lies between that state and the tree therefore has the right
 * contents. The database is not used during the replay, when the tree may still be older than it.
 *
 * <p>This class is not thread-safe. The thread that replays the tree also loads it and closes this
 * source.
 */
final class StoredContents implements ContentSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredContents.class);

    private final ContentSource journal;
    private Optional<DatabaseReader> database = Optional.empty();

    /** The tree that {@link #loadAll} loads; empty during the replay. */
    private Optional<Tree> loading = Optional.empty();

    StoredContents(ContentSource journal) {
        this.journal = journal;
    }

    /**
     * Uses a database if it belongs to this journal and its position is from {@code first} to
     * {@code last}.
     */
    void use(Path file, UUID journalId, long first, long last) {
        try {
            database = Optional.of(DatabaseReader.open(file));
            database.get().pin();
            DatabasePosition position = database.get().position();
            long reached = position.appliedIndex();
            if (!position.follows(journalId) || reached < first || reached > last) {
                close();
            }
        } catch (StoreException unusable) {
            LOG.debug("contents are read from the journal", unusable);
            close();
        }
    }

    /** Loads the contents of a tree whose replay has ended. */
    void loadAll(Tree tree) {
        loading = Optional.of(tree);
        // In the order of the journal, which keeps its pages in the cache.
        tree.entries().stream()
                .sorted(Comparator.comparingLong(Attributes::version))
                .forEach(node -> tree.content(node.inode()));
    }

    @Override
    public byte[] read(long inode) {
        if (loading.isPresent() && database.isPresent()) {
            try {
                byte[] content = database.get().read(inode);
                if (content.length == loading.get().get(inode).size()) { // else its row is gone
                    return content;
                }
            } catch (UncheckedIOException damaged) {
                LOG.debug("a content is read from the journal", damaged);
            }
        }
        return journal.read(inode);
    }

    @Override
    public void close() {
        try {
            if (database.isPresent()) {
                database.get().close();
            }
        } catch (IOException e) {
            LOG.debug("the database was not closed", e);
        }
        database = Optional.empty();
    }
}
