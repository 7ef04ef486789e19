package org.jpmxcfs.fuse.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.DatabaseImport;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeDifference;

/**
 * A node on a simulated clock that misses some changes of its guests. It keeps its own record of
 * what was served, which owes nothing to the journal. Each action takes ten seconds.
 */
public final class InterruptedNode implements AutoCloseable {
    private static final long ACTION_MILLIS = 10_000;
    private static final Author ADMIN = new Author(0, 0, 4_711, "vim");

    /** Why the node misses changes, which decides how it catches up. */
    public enum Outage {
        STOPPED_OBSERVER,
        PMXCFS,
        COROSYNC_MERGE,
        RAFT_SNAPSHOT
    }

    /** A guest as it was served. No two versions have the same memory. */
    record Guest(String path, int memory) {
        String text() {
            return "memory: %d\n".formatted(memory);
        }
    }

    private final Path directory;
    private final DataDirectory data;
    private final InstantSource clock;
    private final Map<Integer, Guest> guests = new TreeMap<>();
    private final NavigableMap<Long, Map<Integer, Guest>> byMillis = new TreeMap<>();
    private final NavigableMap<Long, Map<Integer, Guest>> byIndex = new TreeMap<>();
    private final NavigableMap<Long, Boolean> endsOutageByMillis = new TreeMap<>(); // or is a write
    private final List<String> story = new ArrayList<>();
    private long nowMillis = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
    private long clockErrorMillis; // of the node that writes
    private int writer;
    private int lastMemory = 1_000;
    private StoredNode node;
    private StoredNode server; // gets the writes: the node, or another program during an outage
    private Optional<Outage> outage = Optional.empty();
    private boolean isStopped;

    public InterruptedNode(Path directory) throws IOException {
        this.directory = directory;
        this.data = new DataDirectory(directory.resolve("node"));
        this.clock = () -> Instant.ofEpochMilli(nowMillis);
        node = StoredNode.open(data.path(), clock);
        server = node;
        for (String path :
                List.of(
                        "ha",
                        "priv",
                        "nodes",
                        "nodes/n1",
                        "nodes/n1/qemu-server",
                        "nodes/n2",
                        "nodes/n2/qemu-server")) {
            append(server, new Mutation.MakeDirectory(Location.of(path)));
        }
        noteWrite("start");
    }

    public DataDirectory data() {
        return data;
    }

    public static String pathOf(int id) {
        return "nodes/n1/qemu-server/%d.conf".formatted(id);
    }

    // --- what happens ---------------------------------------------------------------------------

    /** Creates or edits a guest as Proxmox does, and returns its new memory. */
    public int save(int id) throws IOException {
        String path = guests.containsKey(id) ? guests.get(id).path() : pathOf(id);
        Guest guest = new Guest(path, ++lastMemory);
        replace(path, guest.text());
        guests.put(id, guest);
        noteWrite("save " + id + " with " + lastMemory);
        return lastMemory;
    }

    void destroy(int id) throws IOException {
        append(server, new Mutation.Delete(Location.of(guests.remove(id).path())));
        noteWrite("destroy " + id);
    }

    void delete(String path) throws IOException {
        append(server, new Mutation.Delete(Location.of(path)));
        noteWrite("delete " + path);
    }

    void migrate(int id) throws IOException {
        Guest guest = guests.get(id);
        String target =
                guest.path().equals(pathOf(id)) ? pathOf(id).replace("n1", "n2") : pathOf(id);
        append(server, new Mutation.Rename(Location.of(guest.path()), Location.of(target)));
        guests.put(id, new Guest(target, guest.memory()));
        noteWrite("migrate " + id);
    }

    /** Saves a file that is no guest. */
    public void write(String path) throws IOException {
        write(path, "at " + nowMillis + "\n");
    }

    public void write(String path, String text) throws IOException {
        replace(path, text);
        noteWrite("write " + path);
    }

    /** Adds a line to the node's cluster log, which an observer also does before it catches up. */
    void log() throws IOException {
        if (!isStopped) {
            append(node, new Mutation.LogMessage(6, 1, "n1", "root@pam", "pvedaemon", "a line"));
            pass("log");
        }
    }

    /** Lets a node make the next changes, whose clock is ahead by some seconds, or behind. */
    void writeOn(int nodeId, long errorSeconds) {
        story.add("node %d writes, with an error of %d s".formatted(nodeId, errorSeconds));
        writer = nodeId;
        clockErrorMillis = errorSeconds * 1_000;
    }

    void idle(long seconds) {
        nowMillis += seconds * 1_000;
    }

    boolean has(int id) {
        return guests.containsKey(id);
    }

    void endSegment() throws IOException {
        story.add("new segment");
        node.journal.endSegment();
    }

    /** Moves all entries from the journal to the archive, which omits those of HA. */
    void archive() throws IOException {
        story.add("archive");
        node.archiveAll();
        dropJournal();
    }

    private void dropJournal() throws IOException {
        node.journal.endSegment();
        append(node, new Mutation.TermOpened());
        node.journal.sync(node.lastIndex());
        node.dropJournalUpTo(node.lastIndex() - 1);
    }

    public void begin(Outage cause) throws IOException {
        story.add("BEGIN " + cause);
        outage = Optional.of(cause);
        if (cause == Outage.RAFT_SNAPSHOT) {
            node.archiveAll();
            return;
        }
        node.materializer.flush();
        Path other = Files.createTempDirectory(directory, "other");
        LiveDatabase.copyTree(data.database(), new DataDirectory(other).database());
        server = StoredNode.open(other, clock);
        if (cause == Outage.PMXCFS) {
            stop();
        }
    }

    /** Takes the tree of a cluster without guests, which has its own file of this name. */
    void join(String identity) throws IOException {
        story.add("JOIN");
        outage = Optional.of(Outage.STOPPED_OBSERVER);
        server = StoredNode.open(Files.createTempDirectory(directory, "cluster"), clock);
        guests.clear();
        write(identity);
        catchUp();
    }

    public void catchUp() throws IOException {
        Tree wanted = server.materializer.tree();
        switch (outage.orElseThrow()) {
            case STOPPED_OBSERVER ->
                    new DatabaseImport(node.journal, node.materializer, clock)
                            .importTree(wanted, 0, "");
            case COROSYNC_MERGE -> {
                Transfer.Begun begun =
                        new Transfer.Begun(Transfer.Source.NODE, 2, wanted.version(), "");
                List<Transfer> parts = new ArrayList<>();
                TreeDifference.of(node.materializer.tree(), wanted).forEachPart(begun, parts::add);
                for (Transfer part : parts) {
                    append(node, part);
                }
            }
            case PMXCFS -> {
                leaveDatabaseOfPmxcfs();
                node = StoredNode.open(data.path(), clock);
                isStopped = false;
            }
            case RAFT_SNAPSHOT -> {
                dropJournal();
                node.archiveAll();
            }
        }
        if (outage.orElseThrow() != Outage.RAFT_SNAPSHOT) {
            server.close();
        }
        server = node;
        outage = Optional.empty();
        byIndex.put(node.lastIndex(), Map.copyOf(guests));
        endsOutageByMillis.put(nowMillis, true);
        pass("END");
    }

    /** Gives the stopped node the database that was served meanwhile. */
    void leaveDatabaseOfPmxcfs() throws IOException {
        server.materializer.flush();
        Files.delete(data.database());
        LiveDatabase.copyTree(server.data().database(), data.database());
    }

    /**
     * Stops the node, damages the entry that has saved a memory, and repairs the journal. Returns
     * false if no ended segment has that entry.
     */
    boolean lose(int memory) throws IOException {
        List<SegmentStat> segments = node.journal.stat().segments();
        stop();
        String saved = "memory: %d\n".formatted(memory);
        for (SegmentStat segment : segments.subList(0, segments.size() - 1)) {
            String bytes = Files.readString(segment.file(), StandardCharsets.ISO_8859_1);
            if (bytes.contains(saved)) {
                String damaged = bytes.replace(saved, saved.replace('m', 'x'));
                Files.writeString(segment.file(), damaged, StandardCharsets.ISO_8859_1);
                CommandRun repair = CommandRun.on(data, "journal", "repair", "--yes");
                assertEquals(0, repair.status(), repair::toString);
                story.add("lose " + memory + ": " + repair.out());
                return true;
            }
        }
        return false;
    }

    private void replace(String path, String text) throws IOException {
        Location temporary = Location.of(path + ".tmp." + ADMIN.pid());
        append(server, new Mutation.Create(temporary));
        append(server, new Mutation.Write(temporary, 0, text.getBytes(StandardCharsets.US_ASCII)));
        append(server, new Mutation.Rename(temporary, Location.of(path)));
    }

    private void append(StoredNode target, Mutation mutation) throws IOException {
        Author by = mutation instanceof Transfer ? Author.UNKNOWN : ADMIN;
        Entry entry =
                new Entry(
                        target.lastIndex() + 1,
                        0,
                        writer,
                        0,
                        nowMillis + clockErrorMillis,
                        by,
                        mutation);
        target.journal.append(entry);
        assertTrue(target.materializer.apply(entry).isDone(), entry::toString);
    }

    private void noteWrite(String action) {
        byMillis.put(nowMillis, Map.copyOf(guests));
        if (outage.isEmpty()) {
            endsOutageByMillis.put(nowMillis, false);
        }
        if (outage.isEmpty() || outage.get() == Outage.RAFT_SNAPSHOT) {
            byIndex.put(node.lastIndex(), Map.copyOf(guests));
        }
        pass(action);
    }

    private void pass(String action) {
        story.add(
                "%s, entry %d: %s"
                        .formatted(Instant.ofEpochMilli(nowMillis), node.lastIndex(), action));
        nowMillis += ACTION_MILLIS;
    }

    // --- the record -----------------------------------------------------------------------------

    /** A time between the last action and the next. */
    public Instant now() {
        return Instant.ofEpochMilli(nowMillis - ACTION_MILLIS / 2);
    }

    long lastIndex() {
        return node.lastIndex();
    }

    Map<Integer, Guest> servedAt(Instant time) {
        return byMillis.floorEntry(time.toEpochMilli()).getValue();
    }

    Map<Integer, Guest> servedAfter(long index) {
        return Optional.ofNullable(byIndex.floorEntry(index))
                .map(Map.Entry::getValue)
                .orElse(Map.of());
    }

    /** Whether an outage has ended after a time, and before the node has recorded another write. */
    boolean precedesCatchUp(Instant time) {
        return Optional.ofNullable(endsOutageByMillis.higherEntry(time.toEpochMilli()))
                .map(Map.Entry::getValue)
                .orElse(false);
    }

    public void stop() throws IOException {
        if (!isStopped) {
            isStopped = true;
            node.close();
        }
    }

    @Override
    public void close() throws IOException {
        if (outage.filter(cause -> cause != Outage.RAFT_SNAPSHOT).isPresent()) {
            server.close();
        }
        stop();
    }

    @Override
    public String toString() {
        return String.join("\n", story);
    }
}
