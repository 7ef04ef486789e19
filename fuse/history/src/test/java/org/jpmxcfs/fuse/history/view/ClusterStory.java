package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.PlannedStop;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.past.ChangeBounds;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.JournalConfig;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.GuardedQuery;
import org.jpmxcfs.materializer.sqlite.SqliteStore;
import org.jpmxcfs.materializer.tree.TreeDifference;

/** Writes the journal of a node as Proxmox's programs and editors would fill it. */
public final class ClusterStory implements AutoCloseable {
    public static final Author VIM = new Author(0, 0, 4_711, "vim");

    private static final long START_MILLIS = 1_732_287_600_000L; // 2024-11-22 15:00 UTC

    public final DataDirectory data;
    final ChronicleJournal journal;

    private final Map<String, String> files = new HashMap<>();
    private final Set<String> directories = new HashSet<>();
    private long timeMillis = START_MILLIS;
    private Author by = VIM;
    private int origin; // 0 without a cluster
    private int nextPid = 10_000;
    private List<Mutation> unseen; // what happens while this node is cut off; otherwise null

    public ClusterStory(Path directory) throws IOException {
        data = new DataDirectory(directory);
        journal =
                ChronicleJournal.open(
                        JournalConfig.of(data.journal(), "boot"),
                        () -> Instant.ofEpochMilli(timeMillis));
        ChangeBounds.begin(data, lastIndex());
    }

    /** Gives the journal the empty base that a daemon would. Retention needs one. */
    public void makeBase() throws IOException {
        try (SqliteStore emptyTree = SqliteStore.open(data.base())) {
            emptyTree.setJournal(journal.id());
        }
    }

    public static String vm(String node, int id) {
        return "nodes/%s/qemu-server/%d.conf".formatted(node, id);
    }

    /** A worker of the API; the user is empty if it is unknown. */
    public static Author worker(String user, String request) {
        return new Author(0, Author.NO_LOGIN, 900, "pvedaemon worke", user, request);
    }

    public Author task(String user, String request) {
        return new Author(0, Author.NO_LOGIN, nextPid++, "task UPID:node1", user, request);
    }

    /** Somebody begins something, a minute later. */
    public ClusterStory later(Author author) {
        return after(60_000).by(author);
    }

    public ClusterStory by(Author author) {
        by = author;
        return this;
    }

    public ClusterStory after(long millis) {
        timeMillis += millis;
        return this;
    }

    /** Lets the story go on at a time. */
    public ClusterStory at(Instant time) {
        timeMillis = time.toEpochMilli();
        return this;
    }

    public long lastIndex() {
        return journal.lastIndex();
    }

    /** The present files with their texts. */
    public Map<String, String> files() {
        return Map.copyOf(files);
    }

    /** Replaces a file atomically, as Proxmox does. */
    public ClusterStory save(String path, String text) throws IOException {
        return saveAs(by.pid(), path, text);
    }

    /** The same by a process that the author may not show. */
    public ClusterStory saveAs(int pid, String path, String text) throws IOException {
        String temporary = path + ".tmp." + pid;
        return write(temporary, text).move(temporary, path);
    }

    /** Takes one of Proxmox's cluster locks. */
    public ClusterStory lock(String name) throws IOException {
        makeParents("priv/lock/" + name);
        return add(new Mutation.MakeDirectory(Location.of("priv/lock/" + name)));
    }

    public ClusterStory unlock(String name) throws IOException {
        return delete("priv/lock/" + name);
    }

    public ClusterStory append(String path, String text) throws IOException {
        int offset = files.get(path).length();
        files.merge(path, text, String::concat);
        return add(
                new Mutation.Write(
                        Location.of(path), offset, text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Saves a file with a part of its text replaced. */
    public ClusterStory edit(String path, String part, String replacement) throws IOException {
        if (!files.get(path).contains(part)) {
            throw new IllegalArgumentException(path + " lacks " + part);
        }
        return save(path, files.get(path).replace(part, replacement));
    }

    /** Empties a file and writes it again, as a shell does. */
    public ClusterStory write(String path, String text) throws IOException {
        makeParents(path);
        Location at = Location.of(path);
        add(files.containsKey(path) ? new Mutation.Truncate(at, 0) : new Mutation.Create(at));
        files.put(path, text);
        return add(new Mutation.Write(at, 0, text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Moves a file aside, writes a new one and deletes the old one, as vim does. */
    public ClusterStory rewrite(String path, String text) throws IOException {
        return move(path, path + "~").write(path, text).delete(path + "~");
    }

    public ClusterStory move(String from, String to) throws IOException {
        makeParents(to);
        files.put(to, files.remove(from));
        return add(new Mutation.Rename(Location.of(from), Location.of(to)));
    }

    public ClusterStory delete(String path) throws IOException {
        files.remove(path);
        return add(new Mutation.Delete(Location.of(path)));
    }

    private void makeParents(String path) throws IOException {
        for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
            if (directories.add(path.substring(0, end))) {
                add(new Mutation.MakeDirectory(Location.of(path.substring(0, end))));
            }
        }
    }

    /** The next entries come from the member of a cluster with this id. */
    ClusterStory onNode(int id) {
        origin = id;
        return this;
    }

    public ClusterStory add(Mutation mutation) throws IOException {
        if (unseen == null) {
            timeMillis++;
            journal.append(new Entry(lastIndex() + 1, 0, origin, 0, timeMillis, by, mutation));
        } else {
            unseen.add(mutation);
        }
        return this;
    }

    /** The log of pveproxy names the user of some entries of the worker. */
    public ClusterStory name(long first, long last, String user) throws IOException {
        return name(first, last, user, "");
    }

    /** The same with the client. */
    public ClusterStory name(long first, long last, String user, String client) throws IOException {
        Author named = worker(user, "PUT /request/" + last);
        return by(named).add(new LateAuthor(first, last, 0, named).from(client).message("node1"));
    }

    /** What follows happens on other nodes, until {@link #takeOver}. */
    public ClusterStory cutOff() {
        unseen = new ArrayList<>();
        return this;
    }

    public ClusterStory takeOver() throws IOException {
        return takeOver(lastIndex(), Transfer.Source.NODE, 2, "");
    }

    /** The same if what was missed has happened in a copy of the database as of an entry. */
    ClusterStory replaceDatabase(long index) throws IOException {
        return takeOver(index, Transfer.Source.DATABASE, 0, "the database was replaced");
    }

    /** The same as an observer does it after a reboot. */
    public ClusterStory takeOverAfterReboot(String... signs) throws IOException {
        return takeOver(
                lastIndex(), Transfer.Source.DATABASE, 0, PlannedStop.reasonWith(List.of(signs)));
    }

    private ClusterStory takeOver(long index, Transfer.Source source, int sender, String reason)
            throws IOException {
        List<Transfer> parts = new ArrayList<>();
        try (OpenPast past = OpenPast.of(data);
                PastState ours = past.at(lastIndex(), ProgressListener.NONE);
                PastState theirs = past.at(index, ProgressListener.NONE)) {
            for (Mutation mutation : unseen) {
                theirs.replayer()
                        .apply(new Entry(theirs.index() + 1, 0, 0, 0, timeMillis, mutation));
            }
            Transfer.Begun begun =
                    new Transfer.Begun(source, sender, theirs.tree().version(), reason);
            TreeDifference.of(ours.tree(), theirs.tree()).forEachPart(begun, parts::add);
        }
        unseen = null;
        by = Author.UNKNOWN;
        for (Transfer part : parts) {
            add(part);
        }
        return this;
    }

    /** Deletes all entries so far, as retention does. Returns the index of the new base. */
    public long dropHistory() throws IOException {
        long base = lastIndex();
        journal.endSegment();
        after(120_000).add(new Mutation.LogMessage(6, 1, "node1", "root", "test", "new segment"));
        DatabaseRebuild.run(
                data.base(), data.base(), journal, journal.id(), base, ProgressListener.NONE);
        journal.dropBefore(base + 1);
        return base;
    }

    /** The rows of a query as texts; {@code -} stands for NULL. */
    static List<List<String>> query(HistoryView view, String sql, OptionalLong index)
            throws IOException {
        List<List<String>> rows = new ArrayList<>();
        QueryViews.query(
                view,
                sql,
                index,
                Duration.ofMinutes(1),
                new GuardedQuery.Rows() {
                    @Override
                    public void begin(List<String> columns) {}

                    @Override
                    public boolean add(List<Optional<Object>> values) {
                        return rows.add(
                                values.stream()
                                        .map(value -> value.orElse("-").toString())
                                        .toList());
                    }
                });
        return rows;
    }

    public HistoryView view() throws IOException {
        return HistoryView.ofStopped(data, ProgressListener.NONE);
    }

    /** The changes that end after an entry, oldest first; at most the newest 100. */
    List<Change> changesAfter(long index) throws IOException {
        try (HistoryView view = view()) {
            return view
                    .newest(ChangeQuery.of(Subject.OfPath.EVERYTHING, ChangeFilter.ALL), 100)
                    .stream()
                    .filter(change -> change.head().number() > index)
                    .toList();
        }
    }

    /** The lines of those changes. */
    List<String> wordsAfter(long index) throws IOException {
        return changesAfter(index).stream()
                .flatMap(change -> ChangeWords.of(change).stream())
                .map(ChangeWords.Line::toString)
                .toList();
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }
}
