package org.jpmxcfs.materializer.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.log.EntryLookup;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.sqlite.StoreException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Changes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fills an empty database from a stored state and the entries after it.
 *
 * <p>A stored state has the attributes of its files, but not their contents. To avoid fetching
 * contents that the entries replace anyway, the replay runs first. The remaining contents are
 * fetched afterwards, from another database or from the entries that wrote them.
 *
 * <p>Every node of the stored state is in {@link #missing} until its row is in the database or an
 * entry has deleted it, so the database is complete only when {@link #to} has returned. Use an
 * instance once, on one thread.
 */
final class CheckpointReplay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointReplay.class);

    /** Fetched contents are stored in one transaction when they reach this size. */
    private static final long FETCHED_BYTES_MAX = 4 << 20;

    private final SqliteStore store;
    private final EntryLookup lookup;
    private final ContentSource journal;
    private final Replayer replayer;
    private final Tree tree;

    /** Other databases whose checksum matched the replay, so that their contents can be trusted. */
    private final List<DatabaseReader> databases = new ArrayList<>();

    /** The inodes of the stored state that have no row in the database yet. */
    private final Set<Long> missing = new HashSet<>();

    private final Map<Long, Changes.Row> fetched = new TreeMap<>(); // not stored yet, by inode
    private long fetchedBytes;

    CheckpointReplay(Timeline timeline, StateFile state, SqliteStore store) throws IOException {
        this.store = store;
        this.lookup = timeline.source().lookup();
        this.journal = new IndexedContents(timeline, lookup).of(state);
        TreeLoader loader = new TreeLoader();
        state.load(loader);
        this.tree = loader.load(this::read, new LockTable(() -> 0), 0);
        tree.entries().forEach(node -> missing.add(node.inode()));
        store.flush(withoutNodes(tree));
        this.replayer = new Replayer(tree, timeline.entriesAfter(state), this::store);
    }

    private static Changes withoutNodes(Tree tree) {
        return new Changes(
                tree.root(),
                tree.appliedIndex(),
                tree.checksum(),
                List.of(),
                List.of(),
                tree.clusterLog().newest(ClusterLog.LINES_MAX),
                tree.clusterLog().droppedThrough(),
                tree.ledger().rows(),
                0);
    }

    /**
     * Stores the state as of an entry. Its progress counts entries, then nodes. A content that
     * cannot be found causes an unchecked exception.
     */
    void to(long index, List<Path> otherDatabases, ProgressListener progress) throws IOException {
        long first = tree.appliedIndex();
        long all = index - first + missing.size();
        ProgressListener ofEntries = (_, _) -> progress.advance(tree.appliedIndex() - first, all);
        for (Candidate other : candidates(otherDatabases, first, index)) {
            replayer.to(other.position().appliedIndex(), ofEntries);
            if (other.position().checksum() == tree.checksum()) { // it has seen the same entries
                databases.add(DatabaseReader.openFrozen(other.file()));
            }
        }
        replayer.to(index, ofEntries);
        replayer.handOver();

        // Mostly the order of the journal, so that neighbours are read together.
        List<Attributes> rest =
                missing.stream()
                        .map(tree::get)
                        .sorted(Comparator.comparingLong(Attributes::inode))
                        .toList();
        long done = all - rest.size();
        for (Attributes node : rest) {
            fetch(node);
            progress.advance(++done, all);
        }
        storeFetched();
    }

    private record Candidate(Path file, DatabasePosition position) {}

    /** The databases of this journal whose position the replay passes, in that order. */
    private List<Candidate> candidates(List<Path> files, long first, long last) {
        List<Candidate> found = new ArrayList<>();
        for (Path file : files) {
            try (DatabaseReader database = DatabaseReader.openFrozen(file)) {
                DatabasePosition position = database.position();
                if (position.journalId().equals(store.position().journalId())
                        && position.appliedIndex() >= first
                        && position.appliedIndex() <= last) {
                    found.add(new Candidate(file, position));
                }
            } catch (StoreException | IllegalArgumentException unusable) {
                LOG.debug("{} provides no contents", file, unusable);
            }
        }
        found.sort(Comparator.comparingLong(other -> other.position().appliedIndex()));
        return found;
    }

    /** A content that an entry needs: for a partial write, or for the digest of a transfer. */
    private byte[] read(long inode) {
        try {
            return missing.contains(inode) ? fetch(tree.get(inode)).toBytes() : store.read(inode);
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Content fetch(Attributes node) throws StoreException {
        Changes.Row row = fetched.get(node.inode());
        if (row == null) {
            row = new Changes.Row(node, contentOf(node));
            fetched.put(node.inode(), row);
            fetchedBytes += node.size();
            if (fetchedBytes >= FETCHED_BYTES_MAX) {
                storeFetched();
            }
        }
        return row.content();
    }

    private Content contentOf(Attributes node) {
        if (node.size() == 0) {
            return Content.emptyOf(node);
        }
        for (DatabaseReader database : databases) {
            Optional<byte[]> content = database.readIfStoredWith(node);
            if (content.isPresent()) {
                return Content.of(content.get());
            }
        }
        return Content.of(journal.read(node.inode()));
    }

    private void storeFetched() throws StoreException {
        store.put(List.copyOf(fetched.values()), fetchedBytes);
        store.checkpoint();
        fetched.keySet().forEach(missing::remove);
        fetched.clear();
        fetchedBytes = 0;
    }

    /**
     * Stores the changes of the replay. If only the attributes of a missing row have changed, the
     * row stays missing, and is stored later with its newest attributes.
     */
    private void store(Changes changes) throws StoreException {
        storeFetched();
        store.flush(changes);
        changes.deleted().forEach(missing::remove);
        for (Changes.Row row : changes.rows()) {
            if (!row.isContentUnchanged()) {
                missing.remove(row.attributes().inode());
            }
        }
    }

    @Override
    public void close() throws StoreException {
        replayer.close();
        lookup.close();
        for (DatabaseReader database : databases) {
            database.close();
        }
    }
}
