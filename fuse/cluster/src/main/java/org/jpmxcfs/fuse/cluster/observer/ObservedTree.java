package org.jpmxcfs.fuse.cluster.observer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.cluster.observer.ChangeAuthors.Change;
import org.jpmxcfs.fuse.cluster.ordering.authors.AuthorExchange;
import org.jpmxcfs.fuse.cluster.ordering.authors.ClaimLedger;
import org.jpmxcfs.fuse.cluster.ordering.authors.Gap;
import org.jpmxcfs.fuse.cluster.ordering.authors.PartialTransfer;
import org.jpmxcfs.fuse.data.DatabaseImport;
import org.jpmxcfs.fuse.data.HiddenFiles;
import org.jpmxcfs.fuse.data.PlannedStop;
import org.jpmxcfs.fuse.proxmox.author.RequestUsers;
import org.jpmxcfs.log.FileIdentity;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.sqlite.CommitReader;
import org.jpmxcfs.materializer.sqlite.CommitReader.Commit;
import org.jpmxcfs.materializer.sqlite.DatabaseReader;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the database of pmxcfs: each of its transactions becomes an entry of this node's own
 * journal that has the same effect. If transactions are missing, or make more than one change as
 * when nodes merge, transfers take over what is different: one for each author whom another node
 * has reported, and one for the rest.
 */
final class ObservedTree implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ObservedTree.class);
    private static final long COMPARISON_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final int AHEAD_MAX = 2_000; // each takes some pages of memory
    private static final int HURRY_FROM = 50; // changes that wait, in the smallest clusters

    /** What HA writes on a node during the longest wait for an author, which is 10 s. */
    private static final int HURRY_PER_NODE = 16;

    private static final String MERGE = "pmxcfs wrote several changes at once";

    private static final long TERM = 0;
    private static final long NEVER_RETRIED = 0;

    private final Path database;
    private final Path copy;
    private final Journal journal;
    private final Materializer materializer;
    private final ChangeAuthors authors;
    private final ClaimLedger ledger;
    private final AuthorExchange exchange;
    private final InstantSource clock;
    private final CommitReader reader;
    private FileIdentity identity; // of the database
    private long comparedNanos = System.nanoTime();
    private long drainedNanos = System.nanoTime(); // all transactions before it are read
    private final Deque<Pending> ahead = new ArrayDeque<>(); // read before they could be applied
    private String gap; // why the tree may differ from the database; null while it does not

    private MissedWrites missed; // non-null from a planned stop to the next ordinary change

    private record Pending(Commit commit, Arrival arrival) {}

    /** A tree that follows nothing yet; {@code copy} is where copies of the database are made. */
    ObservedTree(
            Path database,
            Path copy,
            Journal journal,
            Materializer materializer,
            ChangeAuthors authors,
            ClaimLedger ledger,
            AuthorExchange exchange,
            InstantSource clock,
            String gap) {
        this.database = database;
        this.copy = copy;
        this.journal = journal;
        this.materializer = materializer;
        this.authors = authors;
        this.ledger = ledger;
        this.exchange = exchange;
        this.clock = clock;
        this.gap = gap;
        this.reader = new CommitReader(database);
        this.identity = FileIdentity.of(database);
    }

    private Tree tree() {
        return materializer.tree();
    }

    /** Applies all transactions that were made before this call. Later ones may stay waiting. */
    synchronized void follow() throws IOException {
        if (!Files.exists(database)) {
            return; // pmxcfs is about to make another one, as when its node joins a cluster
        }
        if (!identity.isInPlace()) {
            identity = FileIdentity.of(database);
            gap = "the database of pmxcfs was replaced";
        }
        RequestUsers.Mark start = authors.requests().mark();
        long startNanos = System.nanoTime();
        if (gap != null) {
            compare(gap);
        }
        applyUpTo(startNanos);
        if (reader.wasInterrupted()) {
            applyWaiting(); // they come before what is missing
            compare(unlessResuming("edited by another program, or while pmxcfs restarted"));
        } else if (System.nanoTime() - comparedNanos > COMPARISON_NANOS) {
            compare("found by the hourly comparison");
        }
        applyUpTo(startNanos);
        authors.writers().forgetBefore(ahead.isEmpty() ? drainedNanos : nextAfterNanos());
        authors.requests().caughtUp(start);
    }

    /** Without a limit, a steady writer whose changes wait for their authors would never end it. */
    private void applyUpTo(long nanos) throws IOException {
        for (readAhead(); !ahead.isEmpty() && nextAfterNanos() - nanos <= 0; readAhead()) {
            applyNext();
            if (gap != null) {
                compare(gap);
            }
        }
    }

    /** When the first waiting transaction was not there yet. */
    private long nextAfterNanos() {
        return ahead.element().arrival.afterNanos();
    }

    /** Applies the transactions that are there now, up to the first gap. It copies no database. */
    synchronized void applyWaiting() throws IOException {
        if (gap == null) {
            readAhead();
        }
        for (int left = ahead.size(); left > 0 && gap == null; left--) {
            applyNext();
        }
    }

    private void applyNext() throws IOException {
        gap = unlessResuming(MERGE); // unless this one is applied
        if (apply(ahead.remove())) {
            gap = null;
            missed = null;
        }
    }

    private String unlessResuming(String reason) {
        return missed != null ? PlannedStop.REASON : reason;
    }

    /**
     * The first gap is a planned one. It includes the merge by which pmxcfs rejoins its cluster.
     */
    synchronized void resumeAfterPlannedStop() {
        gap = PlannedStop.REASON;
        missed = new MissedWrites();
    }

    /** Changes from here on may not be seen. */
    synchronized void miss(String reason) {
        gap = reason;
    }

    /** Adds an entry that pmxcfs does not have, such as a line of the cluster log. */
    synchronized Outcome append(long timeMillis, Mutation mutation, Author by) throws IOException {
        return append(0, timeMillis, by, mutation);
    }

    /** Adds the line that names the user of earlier changes of this node. */
    synchronized void name(Mutation.LogMessage line, Author by) throws IOException {
        append(authors.ownId(), clock.millis(), by, line);
    }

    /** Adds the line that names the author of earlier changes of another node. */
    synchronized void name(LateAuthor late, String nodeName) throws IOException {
        append(late.origin(), clock.millis(), late.by(), late.message(nodeName));
    }

    /** Reads what there is, since pmxcfs overwrites its log. */
    private void readAhead() throws IOException {
        while (ahead.size() < AHEAD_MAX && readOne()) {
            // It is in the queue.
        }
    }

    private boolean readOne() throws IOException {
        long nanos = System.nanoTime();
        Commit commit = reader.next();
        if (commit == null) {
            drainedNanos = nanos;
            return false;
        }
        if (missed != null) {
            missed.add(commit, tree());
        }
        return ahead.add(new Pending(commit, new Arrival(drainedNanos, System.nanoTime())));
    }

    /**
     * Makes the tree equal to a copy of the database. Unless there is a gap, the transactions that
     * lead to the copy are applied first, so that only what has none is taken over.
     */
    private void compare(String reason) throws IOException {
        comparedNanos = System.nanoTime();
        if (gap != null) {
            reader.findLog();
            do {
                ahead.clear(); // the copy has their changes
            } while (readOne());
        }
        reader.wasInterrupted();
        try {
            LiveDatabase.copy(database, copy);
            takeOver(reason);
        } catch (IOException | RuntimeException e) {
            gap = reason;
            throw e;
        } finally {
            Files.deleteIfExists(copy);
        }
        gap = null;
        authors.writers().watchDirectories();
    }

    private void takeOver(String reason) throws IOException {
        try (DatabaseReader now = DatabaseReader.openEdited(copy)) {
            List<String> leftOut = new ArrayList<>();
            Tree wanted = now.loadEdited(leftOut);
            leftOut.forEach(line -> LOG.warn("{}: {}", database, line));
            materializer.setHiddenFiles(leftOut.isEmpty() ? List.of() : HiddenFiles.in(copy, true));
            while (readOne()) {
                // Some may have come before the copy was made.
            }
            for (int i = countUpTo(wanted); i > 0; i--) {
                if (gap == null) {
                    applyNext();
                } else {
                    ahead.remove();
                }
            }
            // A merge that has come just before the copy explains the difference.
            String cause = Objects.requireNonNullElse(gap, reason);
            if (missed != null && cause.equals(PlannedStop.REASON)) {
                cause = PlannedStop.reasonWith(signsOfHiddenChanges(wanted));
            }
            takeOverClaimed(wanted, cause);
            DatabaseImport rest = new DatabaseImport(journal, materializer, clock);
            if (!rest.importTree(wanted, 0, cause).difference().isEmpty()) {
                ledger.treeReplaced();
            }
        }
    }

    /** The files, programs or tasks that reveal a change in a gap whose trees show none. */
    private List<String> signsOfHiddenChanges(Tree wanted) throws IOException {
        if (wanted.version() == tree().version() || MissedWrites.areShownBy(tree(), wanted)) {
            return List.of();
        }
        List<String> signs = new ArrayList<>(missed.pathsBetween(tree(), wanted));
        if (signs.isEmpty() && !missed.isCompleteFor(wanted)) {
            signs.addAll(exchange.editorsBetween(tree(), wanted, this::readAhead));
            signs.addAll(authors.destructionsAfter(tree().root().mtime()));
        }
        return signs.stream().distinct().toList();
    }

    /** Takes over the files whose authors are known. The last transfer has all that is left. */
    private void takeOverClaimed(Tree wanted, String reason) throws IOException {
        for (Gap.Part part : exchange.explain(tree(), wanted, this::readAhead)) {
            Gap.Step last = part.last();
            for (Transfer next : PartialTransfer.of(part, tree(), wanted, reason)) {
                append(last.node(), last.claim().seconds() * 1000, part.by(), next);
            }
        }
    }

    /** How many of the waiting transactions a tree has. */
    private int countUpTo(Tree wanted) {
        int count = 0;
        int seen = 0;
        for (Pending pending : ahead) {
            seen++;
            count = isOf(wanted, pending.commit.row(0)) ? seen : count;
        }
        return count;
    }

    /** Whether this is the root of a tree. A merge of nodes can return to an earlier version. */
    private static boolean isOf(Tree tree, Transfer.Row root) {
        Attributes known = tree.get(0);
        return root != null
                && root.version() == tree.version()
                && root.mtime() == known.mtime()
                && root.writer() == known.writer();
    }

    /** Whether a transaction is one change, and the tree has it now. */
    private boolean apply(Pending pending) throws IOException {
        Commit commit = pending.commit;
        Transfer.Row root = commit.row(0);
        if (root == null || root.version() != tree().version() + 1) {
            return false;
        }
        Transfer.Row changed = null;
        for (long inode : commit.inodes()) {
            Attributes known = tree().get(inode);
            long version = commit.version(inode);
            if (inode != 0 && version == root.version() && changed == null) {
                changed = commit.row(inode);
                if (changed == null) {
                    return false;
                }
            } else if (inode != 0 && (known == null || known.version() != version)) {
                return false;
            }
        }
        Mutation mutation = changed == null ? deletion(commit) : changeTo(changed);
        if (mutation == null) {
            return false;
        }
        long now = clock.millis();
        boolean isNow = now / 1000 == root.mtime() || mutation instanceof Mutation.SetMtime;
        String path = Objects.toString(tree().pathOf(changedBy(mutation)), "");
        Change change = new Change(root.writer(), root.mtime(), path, mutation, pending.arrival);
        int hurryFrom = hurryFrom(ledger.nodes().count());
        while (ahead.size() < hurryFrom && authors.isAwaited(change)) {
            readAhead();
        }
        long time = isNow ? now : root.mtime() * 1000;
        Author writer = authors.of(change);
        if (!append(root.writer(), time, writer, mutation).isDone()) {
            return false;
        }
        authors.applied(change, writer);
        if (mutation instanceof Mutation.Rename && changed.directory()) {
            authors.writers().watchDirectories();
        }
        return changed == null || isEqual(changed, tree().get(changed.inode()));
    }

    /** How many waiting changes end the wait for an author. The queue keeps room for a burst. */
    static int hurryFrom(int nodeCount) {
        return Math.min(Math.max(HURRY_FROM, HURRY_PER_NODE * nodeCount), AHEAD_MAX / 2);
    }

    /** The file or directory that a mutation changes; null if it does not change any. */
    static Location changedBy(Mutation mutation) {
        return mutation instanceof Mutation.Rename rename ? rename.from() : mutation.at();
    }

    private Mutation deletion(Commit commit) {
        return commit.removed().size() == 1
                ? new Mutation.Delete(place(commit.removed().iterator().next()))
                : null;
    }

    /** The change that leads to this row; null if no single one does. */
    private Mutation changeTo(Transfer.Row row) {
        Attributes before = tree().get(row.inode());
        if (before == null) {
            boolean isEmpty = row.inode() == row.version() && row.data().length == 0;
            Location at = place(row.parent(), row.name());
            Mutation made =
                    row.directory() ? new Mutation.MakeDirectory(at) : new Mutation.Create(at);
            return isEmpty ? made : null;
        }
        if (before.parent() != row.parent() || !before.name().equals(row.name())) {
            return new Mutation.Rename(place(row.inode()), place(row.parent(), row.name()));
        }
        Location at = place(row.inode());
        return row.directory() ? new Mutation.SetMtime(at, row.mtime()) : rewriting(at, row);
    }

    private Mutation rewriting(Location at, Transfer.Row row) {
        byte[] now = row.data();
        byte[] before = tree().content(row.inode()).toBytes();
        int start = Arrays.mismatch(before, now);
        if (start < 0) {
            return new Mutation.SetMtime(at, row.mtime());
        }
        if (now.length < before.length) {
            return start == now.length ? new Mutation.Truncate(at, start) : null;
        }
        int end = now.length;
        while (now.length == before.length && now[end - 1] == before[end - 1]) {
            end--;
        }
        return new Mutation.Write(at, start, Arrays.copyOfRange(now, start, end));
    }

    private static boolean isEqual(Transfer.Row row, Attributes now) {
        return now != null
                && now.version() == row.version()
                && now.parent() == row.parent()
                && now.name().equals(row.name())
                && now.mtime() == row.mtime()
                && now.writer() == row.writer()
                && now.size() == row.data().length;
    }

    /** By its path, so that the history shows it. */
    private Location place(long inode) {
        String path = tree().pathOf(inode);
        return path != null && Location.isNormal(path) ? Location.of(path) : Location.of(inode);
    }

    private Location place(long parent, String name) {
        Location directory = place(parent);
        String path = directory.path().isEmpty() ? name : directory.path() + '/' + name;
        return Location.isNormal(path)
                ? new Location(directory.base(), path)
                : new Location(parent, name);
    }

    private Outcome append(int node, long timeMillis, Author by, Mutation mutation)
            throws IOException {
        long index = journal.lastIndex() + 1;
        Entry entry = new Entry(index, TERM, node, NEVER_RETRIED, timeMillis, by, mutation);
        journal.append(entry);
        return ledger.apply(entry);
    }

    @Override
    public synchronized void close() throws IOException {
        reader.close();
    }
}
