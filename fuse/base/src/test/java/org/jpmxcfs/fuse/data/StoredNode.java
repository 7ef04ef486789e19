package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.retention.JournalPeers;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.chronicle.ChronicleJournal;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.Materializer;
import org.jpmxcfs.materializer.history.DatabaseRebuild;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DatabasePosition;
import org.jpmxcfs.materializer.sqlite.LiveDatabase;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.WholeDigest;
import org.jpmxcfs.transport.Durability;
import org.jpmxcfs.transport.local.LocalSequencer;

/** Journal and database of a node, opened as a start does, without a mount. */
public final class StoredNode implements AutoCloseable {
    /** Small segments, so that a few hundred entries fill several. */
    public static final StorageSettings SETTINGS =
            new StorageSettings(
                    Durability.BATCH,
                    new History(Duration.ofDays(1), 1 << 20),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(200),
                    WriteMethod.AUTO);

    private static final int FILE_BYTES = 600;

    /** What the start has told of. */
    public final List<String> repairs = new ArrayList<>();

    public final Path dataDir;
    public final ChronicleJournal journal;
    public final Materializer materializer;
    public final Archive archive;
    private final LocalSequencer sequencer;
    private final AutoCloseable afterwards;

    private StoredNode(Path dataDir, String bootId, StorageSettings settings, InstantSource clock)
            throws IOException {
        this.dataDir = dataDir;
        Recovery.Opened opened =
                new Recovery(
                                new DataDirectory(dataDir),
                                settings,
                                bootId,
                                clock,
                                repairs::add,
                                ProgressListener.NONE)
                        .open(Optional.empty());
        afterwards = opened.afterwards();
        journal = opened.journal();
        materializer = opened.materializer();
        archive = archiveOf(data(), journal, materializer);
        sequencer =
                new LocalSequencer(
                        journal, materializer::apply, Durability.BATCH, request -> request);
    }

    /** An archive that omits log lines with the tag {@code login}. */
    public static Archive archiveOf(
            DataDirectory data, ChronicleJournal journal, Materializer materializer) {
        return new Archive(
                        data.base(),
                        journal,
                        materializer,
                        line -> line.tag().equals("login"),
                        () -> RedactedEntries.of(data).ids())
                .reportingTo(text -> LossNote.report(data, text, Instant.now()));
    }

    public static StoredNode open(Path dataDir) throws IOException {
        return open(dataDir, "boot-1");
    }

    public static StoredNode open(Path dataDir, String bootId) throws IOException {
        return new StoredNode(
                Files.createDirectories(dataDir), bootId, SETTINGS, InstantSource.system());
    }

    /** Opens a node whose segments are dated by a clock. */
    public static StoredNode open(Path dataDir, InstantSource clock) throws IOException {
        return new StoredNode(Files.createDirectories(dataDir), "boot-1", SETTINGS, clock);
    }

    /** A node that does not write its database while changes go on. */
    public static StoredNode withoutTimedFlush(Path dataDir) throws IOException {
        return withoutTimedFlush(dataDir, SETTINGS.history());
    }

    /** The same with the segments of other limits. */
    public static StoredNode withoutTimedFlush(Path dataDir, History history) throws IOException {
        StorageSettings settings =
                new StorageSettings(
                        SETTINGS.durability(),
                        history,
                        SETTINGS.syncWindow(),
                        Duration.ofDays(1),
                        WriteMethod.AUTO);
        return new StoredNode(dataDir, "boot-1", settings, InstantSource.system());
    }

    /** Writes this many files, each by two entries. */
    public void write(String name, int files) {
        for (int i = 0; i < files; i++) {
            Location at = Location.of(name + "-" + i);
            submit(new Mutation.Create(at));
            byte[] content = (name + i).repeat(FILE_BYTES).getBytes(StandardCharsets.US_ASCII);
            submit(new Mutation.Write(at, 0, java.util.Arrays.copyOf(content, FILE_BYTES)));
        }
    }

    public void create(String path) {
        submit(new Mutation.Create(Location.of(path)));
    }

    public void makeDirectory(String path) {
        submit(new Mutation.MakeDirectory(Location.of(path)));
    }

    /** Makes a file with this content, or gives it to one that is there. */
    public void write(String path, String text) {
        Location at = Location.of(path);
        if (materializer.tree().find(at) == null) {
            submit(new Mutation.Create(at));
        }
        submit(new Mutation.Truncate(at, 0));
        submit(new Mutation.Write(at, 0, text.getBytes(StandardCharsets.US_ASCII)));
    }

    public void delete(String path) {
        submit(new Mutation.Delete(Location.of(path)));
    }

    /** Its files, as a part of the daemon reaches them. */
    public SharedFiles files() {
        return new SequencedFiles(materializer::tree, sequencer);
    }

    /** The same for a process with this author. */
    public SharedFiles filesBy(Author by) {
        return new SequencedFiles(materializer::tree, sequencer).by(by);
    }

    /** Index of the newest entry. */
    public long lastIndex() {
        return journal.lastIndex();
    }

    /** Its data directory. */
    public DataDirectory data() {
        return new DataDirectory(dataDir);
    }

    public void submit(Mutation mutation) {
        submit(mutation, Author.UNKNOWN);
    }

    public void submit(Mutation mutation, Author by) {
        Outcome outcome = sequencer.submit(mutation, by);
        if (!outcome.isDone()) {
            throw new AssertionError(mutation + " was refused: " + outcome);
        }
    }

    public Outcome trySubmit(Mutation mutation) {
        return sequencer.submit(mutation, Author.UNKNOWN);
    }

    /** Its retention, whose thread is not started. */
    public Retention retention() {
        return retention(JournalPeers.NONE);
    }

    public Retention retention(JournalPeers peers) {
        return new Retention(
                SETTINGS.history(),
                journal,
                materializer,
                archive,
                data(),
                InstantSource.system(),
                System::nanoTime,
                peers);
    }

    /** What happens to a tree. */
    @FunctionalInterface
    public interface Work {
        void on(SharedFiles files) throws IOException;
    }

    /** Leaves a gap: the work is done on a copy, whose tree is then taken over. */
    public void miss(Work unrecorded, InstantSource end) throws IOException {
        Path other = Files.createTempDirectory(dataDir, "missed");
        materializer.flush();
        LiveDatabase.copyTree(data().database(), new DataDirectory(other).database());
        takeOver(other, unrecorded, end);
    }

    /** Joins a cluster: takes over a new tree, which has its own CA and what the work writes. */
    public void join(Work ofCluster) throws IOException {
        takeOver(
                Files.createTempDirectory(dataDir, "cluster"),
                files -> {
                    files.replace("pve-root-ca.pem", Names.toBytes("CA " + lastIndex()));
                    ofCluster.on(files);
                },
                InstantSource.system());
    }

    private void takeOver(Path otherDataDir, Work work, InstantSource clock) throws IOException {
        try (StoredNode other = open(otherDataDir)) {
            work.on(other.files());
            new DatabaseImport(journal, materializer, clock)
                    .importTree(other.materializer.tree(), 0, "");
        }
    }

    /** Archives all entries. */
    public void archiveAll() throws IOException {
        journal.sync(lastIndex());
        while (archive.advance(() -> false)) {
            // Each call ends with a segment of the archive.
        }
        if (archive.lastIndex() != lastIndex()) {
            throw new AssertionError("the archive has failed: " + archive.trouble());
        }
    }

    /** Advances the journal's base to an entry, and deletes the segments before it. */
    public void dropJournalUpTo(long index) throws IOException {
        Path base = data().base();
        DatabaseRebuild.run(base, base, journal, journal.id(), index, ProgressListener.NONE);
        journal.dropBefore(DatabasePosition.indexOf(base) + 1);
    }

    /** What the tree holds, as one word. */
    public String digest() {
        return HexFormat.of().formatHex(WholeDigest.of(materializer.tree()));
    }

    /** The text of a file. */
    public String read(String path) {
        return read(materializer.tree(), path);
    }

    static String read(Tree tree, String path) {
        byte[] bytes = tree.content(tree.find(path).inode()).toBytes();
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** What the death of the process at this moment would leave on the disk. */
    public void copyTo(Path target) throws IOException {
        Path markers = target.resolve(dataDir.relativize(data().reached()).toString());
        Files.createDirectories(markers);
        try (Stream<Path> files = Files.list(data().reached())) {
            for (Path marker : files.toList()) {
                Files.write(markers.resolve(marker.getFileName()), new byte[0]);
            }
        }
        for (Path file : stablePaths(dataDir)) {
            Path copy = target.resolve(dataDir.relativize(file).toString());
            if (Files.isDirectory(file)) {
                Files.createDirectories(copy);
            } else if (!file.toString().endsWith("-shm")) {
                Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /**
     * The files and directories of a running node, parents first. It omits the empty marker in
     * {@link DataDirectory#reached}, which a checkpoint may rename at any time.
     */
    public static List<Path> stablePaths(Path dataDir) throws IOException {
        Path markers = new DataDirectory(dataDir).reached();
        List<Path> paths = new ArrayList<>();
        try (Stream<Path> children = Files.list(dataDir)) {
            for (Path child : children.filter(path -> !path.equals(markers)).toList()) {
                try (Stream<Path> below = Files.walk(child)) {
                    below.forEach(paths::add);
                }
            }
        }
        return paths;
    }

    /** Runs a statement on a database, as an administrator may do. */
    public static void sql(Path database, String statement) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                Statement run = connection.createStatement()) {
            run.execute(statement);
        }
    }

    @Override
    public void close() throws IOException {
        sequencer.close();
        archive.close();
        try (journal) {
            materializer.close();
        }
        try {
            afterwards.close();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
