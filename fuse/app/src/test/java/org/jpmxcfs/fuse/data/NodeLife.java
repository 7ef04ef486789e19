package org.jpmxcfs.fuse.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.cluster.membership.ClusterFiles;
import org.jpmxcfs.fuse.cluster.membership.ClusterIdentity;
import org.jpmxcfs.fuse.cluster.stopped.NewCluster;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Member;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.HistoryIndexer;
import org.jpmxcfs.materializer.history.SmallIndexer;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.transport.raft.node.MarkFile;
import org.jpmxcfs.transport.raft.node.MemberMarks;

/**
 * The random life of a node on a simulated clock. It leaves a data directory without a daemon,
 * copies of it, and the tree after each entry. No tree occurs twice, so a tree identifies its
 * entry.
 */
final class NodeLife {
    private static final Instant EPOCH = Instant.parse("2025-01-01T00:00:00Z");

    /** Each write begins with a unique word of at most this size, which no truncation cuts. */
    private static final int WORD_SIZE = 12;

    enum Role {
        SINGLE,
        OBSERVER,
        MEMBER
    }

    /** What a new node may begin with: a database as pmxcfs has it, and a member's identity. */
    record Origins(Path database, ClusterIdentity identity) {
        static Origins in(Path directory) throws IOException {
            try (StoredNode node = StoredNode.open(directory.resolve("pmxcfs"))) {
                node.write("inherited", 4);
            }
            DataDirectory founder =
                    new DataDirectory(Files.createDirectories(directory.resolve("founder")));
            NewCluster.ofStoppedNode(
                    founder, member(1), List.of(), Optional.empty(), false, "home", _ -> {});
            return new Origins(
                    directory.resolve("pmxcfs/config.db"), ClusterFiles.in(founder).load());
        }
    }

    /** A copy of the data directory, with the last entries of its database and its journal. */
    record Backup(NodeLife of, Path path, long databaseIndex, long lastIndex) {
        @Override
        public String toString() {
            return "%s of %s (database at %d, journal at %d)"
                    .formatted(path.getFileName(), of.name, databaseIndex, lastIndex);
        }
    }

    private final String name;
    private final Path directory;
    private final DataDirectory data;
    private final Role role;
    private final Random random;
    private final List<TreeImage> trees = new ArrayList<>(); // by entry
    private final List<Backup> backups = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();
    private final AtomicLong nowMillis = new AtomicLong();
    private final InstantSource clock = () -> Instant.ofEpochMilli(nowMillis.get());
    private OpenStorage node;
    private String newestFile = ""; // is not deleted, which could bring an earlier tree back
    private long writtenIndex;
    private long uncheckpointedIndex = -1; // of a commit that a kill has left in the log alone

    NodeLife(Path directory, Role role, Random random) throws IOException {
        this.name = directory.getFileName().toString();
        this.directory = directory;
        this.data = new DataDirectory(Files.createDirectories(directory.resolve("data")));
        this.role = role;
        this.random = random;
        // Two nodes may live at the same time, so that their segments have the same names.
        nowMillis.set(EPOCH.plus(Duration.ofDays(random.nextInt(3))).toEpochMilli());
    }

    Role role() {
        return role;
    }

    DataDirectory data() {
        return data;
    }

    /** The time at its end. */
    long nowMillis() {
        return nowMillis.get();
    }

    /** At least one. */
    List<Backup> backups() {
        return backups;
    }

    long lastIndex() {
        return trees.size() - 1L;
    }

    /** The last entry that the database held at a checkpoint or a stop. */
    long writtenIndex() {
        return writtenIndex;
    }

    TreeImage treeAt(long index) {
        return trees.get(Math.toIntExact(index));
    }

    /** The entry after which this was the tree; -1 if it never was. */
    long indexOf(TreeImage tree) {
        return trees.indexOf(tree);
    }

    /** An observer without a database copies that of pmxcfs, which has the newest tree. */
    void prepareStart(DataDirectory target) throws IOException {
        if (role == Role.OBSERVER && Files.notExists(target.database())) {
            DataDirectory pmxcfs = new DataDirectory(directory.resolve("pmxcfs"));
            if (Files.notExists(pmxcfs.path())) {
                DirectoryCopy.EXACT.copy(data.path(), pmxcfs.path());
                OpenStorage.of(pmxcfs, clock, _ -> {}).close();
            }
            LiveDatabase.copyTree(pmxcfs.database(), target.database());
        }
    }

    void live(Origins origins, int stepCount) throws IOException {
        begin(origins);
        int backupStep = random.nextInt(stepCount);
        for (int i = 0; i < stepCount; i++) {
            change();
            step();
            if (i == backupStep && backups.isEmpty()) {
                backUp(node.materializer().flushedIndex());
            }
        }
        if (random.nextBoolean()) {
            change();
        }
        end();
    }

    private void begin(Origins origins) throws IOException {
        if (role == Role.OBSERVER || random.nextInt(4) == 0) {
            steps.add("takes the database of pmxcfs");
            LiveDatabase.copyTree(origins.database(), data.database());
        }
        DiskLimits.setObserver(data, role == Role.OBSERVER);
        if (role == Role.MEMBER) {
            List<Member> members =
                    IntStream.rangeClosed(1, random.nextInt(4) == 0 ? 2 : 3)
                            .mapToObj(NodeLife::member)
                            .toList();
            steps.add("is one of " + members.size());
            ClusterFiles.in(data)
                    .create(
                            origins.identity(),
                            file -> MarkFile.found(file, new SnapshotMetadata(0, 0, members)),
                            Optional.empty());
        }
        node = OpenStorage.of(data, clock, _ -> {});
        trees.add(TreeImage.of(node.tree()));
        submit(new Mutation.MakeDirectory(Location.of(name)));
    }

    private static Member member(int id) {
        return new Member(id, "node" + id, "127.0.0." + id, 5405, true);
    }

    private void step() throws IOException {
        switch (random.nextInt(12)) {
            case 0, 1 -> flush();
            case 2, 3 -> compress();
            case 4, 5, 6 -> extendIndex();
            case 7 -> retain();
            case 8 -> backUp(node.materializer().flushedIndex());
            case 9 -> saveOutline();
            default -> restart();
        }
    }

    private void change() throws IOException {
        nowMillis.addAndGet(random.nextLong(Duration.ofMinutes(3).toMillis()));
        if (random.nextBoolean()) {
            steps.add("new segment");
            node.journal().endSegment();
        }
        long first = lastIndex() + 1;
        for (int left = random.nextInt(1, 16); left > 0; left--) {
            submit(nextMutation());
        }
        node.journal().sync(lastIndex());
        steps.add("entries " + first + "-" + lastIndex());
        if (role == Role.MEMBER && random.nextInt(4) > 0) {
            steps.add("commit mark");
            node.saveCommitted();
        }
    }

    private Mutation nextMutation() {
        TreeImage tree = treeAt(lastIndex());
        List<String> files = tree.files();
        String word = name + "/" + (lastIndex() + 1);
        int choice = random.nextInt(10);
        if (files.isEmpty() || choice < 2) {
            newestFile = word;
            return new Mutation.Create(Location.of(word));
        }
        String file = files.get(random.nextInt(files.size()));
        int size = tree.contents().get(file).length();
        if (choice == 2 && !file.equals(newestFile)) {
            return new Mutation.Delete(Location.of(file));
        }
        if (choice == 3 && size > WORD_SIZE) {
            return new Mutation.Truncate(Location.of(file), random.nextInt(WORD_SIZE, size));
        }
        if (choice == 4) {
            newestFile = word;
            return new Mutation.Rename(Location.of(file), Location.of(word));
        }
        newestFile = file;
        String text = (word + "\n").repeat(random.nextInt(1, 100));
        return new Mutation.Write(Location.of(file), 0, text.getBytes(StandardCharsets.US_ASCII));
    }

    private void submit(Mutation mutation) throws IOException {
        long index = lastIndex() + 1;
        long timeMillis = nowMillis.addAndGet(100);
        Entry entry =
                role == Role.MEMBER
                        ? new Entry(index, MemberMarks.TERM, 1, index, timeMillis, mutation)
                        : new Entry(index, 0, 0, 0, timeMillis, mutation);
        node.journal().append(entry);
        assertTrue(node.materializer().apply(entry).isDone(), entry::toString);
        TreeImage tree = TreeImage.of(node.tree());
        assertEquals(-1, indexOf(tree), "an entry with the same tree");
        trees.add(tree);
    }

    private void flush() throws IOException {
        steps.add("flush");
        node.materializer().flush();
    }

    private void compress() throws IOException {
        int count = 0;
        while (node.journal().compressNext(_ -> true)) {
            count++;
        }
        steps.add("compress " + count);
    }

    private void extendIndex() throws IOException {
        node.saveCommitted();
        HistoryIndexer indexer = SmallIndexer.of(data.journal(), data.base());
        while (indexer.advance(node.journal().snapshot(lastIndex()), node.journal().id())) {
            steps.add("index");
        }
    }

    private void saveOutline() throws IOException {
        if (node.marks().isPresent()) {
            steps.add("outline");
            node.saveCommitted();
            MemberMarks.saveOutline(node.marks().get(), lastIndex());
        }
    }

    private void retain() throws IOException {
        node.saveCommitted();
        flush();
        History limits = new History(Duration.ofMinutes(random.nextInt(1, 6)), 1 << 30);
        try (Archive archive = StoredNode.archiveOf(data, node.journal(), node.materializer());
                Retention retention = node.retention(limits, archive, clock, node.peers())) {
            nowMillis.addAndGet(limits.steadyTime().toMillis());
            retention.drop();
        }
        steps.add("retain from " + node.journal().firstIndex());
    }

    private void backUp(long databaseIndex) throws IOException {
        String copy = "copy" + backups.size();
        steps.add(copy);
        backups.add(
                new Backup(
                        this,
                        DirectoryCopy.EXACT.copy(data.path(), directory.resolve(copy)),
                        databaseIndex,
                        lastIndex()));
    }

    private void restart() throws IOException {
        long databaseIndex = end();
        if (random.nextBoolean()) {
            backUp(databaseIndex);
        }
        steps.add("start");
        node = OpenStorage.of(data, clock, steps::add);
        node.catchUp();
        assertEquals(lastIndex(), indexOf(TreeImage.of(node.tree())), "the entry after a restart");
    }

    /** Ends the daemon; returns the last entry of the database with its write-ahead log. */
    private long end() throws IOException {
        long flushedIndex = node.materializer().flushedIndex();
        // A start after a kill makes no checkpoint before its first flush.
        if (flushedIndex != uncheckpointedIndex) {
            writtenIndex = flushedIndex;
        }
        boolean isLagging = flushedIndex < lastIndex();
        int choice = random.nextInt(7);
        if (choice < 2) {
            steps.add("kill");
            freeze();
            returnToFrozen();
        } else if (choice == 2 && isLagging) {
            steps.add("kill between commit and checkpoint");
            node.materializer().onFlush(_ -> freeze());
            returnToFrozen();
            uncheckpointedIndex = lastIndex();
            return lastIndex();
        } else if (choice == 3 && isLagging) {
            steps.add("stop without writing the database");
            node.saveCommitted();
            stopWithoutWriting();
        } else {
            steps.add("stop");
            node.saveCommitted();
            node.close();
            writtenIndex = lastIndex();
            return writtenIndex;
        }
        return flushedIndex;
    }

    /** The last flush fails, as on a full disk; all else stops in order. */
    private void stopWithoutWriting() throws IOException {
        node.materializer().store().close();
        Path aside = Files.move(data.database(), directory.resolve("aside.db"));
        Files.createDirectory(data.database());
        assertThrows(IOException.class, node.materializer()::close);
        Files.move(aside, data.database(), StandardCopyOption.REPLACE_EXISTING);
        node.journal().close();
        node.opened().afterwards().close();
    }

    /** Keeps what the death of the process at this moment would leave. */
    private void freeze() {
        try {
            DirectoryCopy.EXACT.copy(data.path(), directory.resolve("frozen"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void returnToFrozen() throws IOException {
        node.close();
        FileTree.delete(data.path());
        Files.move(directory.resolve("frozen"), data.path());
    }

    @Override
    public String toString() {
        return "%s (%s): %s".formatted(name, role, String.join(", ", steps));
    }
}
