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
 * Loads all contents of a tree that was replayed from a stored state. The journal decompresses a
 * block for each file, so the node's database is asked first.
 *
 * <p>The tree asks only for files that no entry since the state has changed. So any database whose
 * position lies between the state and the tree has the right contents.
 */
final class StoredContents implements ContentSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoredContents.class);

    private final ContentSource journal;
    private Optional<DatabaseReader> database = Optional.empty();
    private Optional<Tree> loading = Optional.empty(); // empty during the replay

    StoredContents(ContentSource journal) {
        this.journal = journal;
    }

    /** Uses a database if it is of this journal, and has a position within these entries. */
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
