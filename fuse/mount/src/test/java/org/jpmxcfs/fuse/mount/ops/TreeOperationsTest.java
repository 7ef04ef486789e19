package org.jpmxcfs.fuse.mount.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.ComputedInodes;
import org.jpmxcfs.fuse.mount.virtual.RrdFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFile;
import org.jpmxcfs.fuse.mount.virtual.VirtualFiles;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.log.model.Refusal;
import org.jpmxcfs.materializer.tree.ContentSource;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.Sequencer;
import org.jpmxcfs.transport.WaitLimit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Operations on a tree whose sequencer has a quorum, or has none. */
class TreeOperationsTest {
    private static final int GROUP = 33;
    private static final Caller CALLER = new Caller(0, 4711, false);
    private static final Location FILE = Location.of("dir/file");
    private static final Location LOCK = Location.of("priv/lock/a");
    private static final int READ_ONLY = 0;
    private static final int WRITE_ONLY = 1;
    private static final int READ_WRITE = 2;

    private Tree tree = emptyTree();
    private final Order order = new Order();
    private TreeOperations operations = operations(TimeUnit.MINUTES.toNanos(1));

    private TreeOperations operations(long appendNanosMax) {
        return new TreeOperations(
                () -> tree,
                order,
                (uid, pid, path) -> new Author(uid, 1000, pid, "test"),
                new VirtualFiles(List.of(new RrdFile(() -> new byte[] {'r'}))),
                "node1",
                GROUP,
                ChmodPolicy.STRICT,
                appendNanosMax);
    }

    /** Orders mutations while there is a quorum. */
    private final class Order implements Sequencer {
        boolean quorate = true;
        Mutation instead; // what is ordered in the place of the next request, unless null
        final Queue<UnaryOperator<Mutation>> decisions = new ArrayDeque<>(); // one for each request
        int submitted;
        int synced;
        int madeDurable;

        @Override
        public Outcome submit(Mutation mutation, Author by) {
            if (!quorate) {
                return Outcome.refused(Refusal.NO_QUORUM);
            }
            submitted++;
            Mutation decided = instead == null ? mutation : instead;
            if (!decisions.isEmpty()) {
                decided = decisions.remove().apply(mutation);
            }
            return tree.apply(new Entry(tree.appliedIndex() + 1, 1, 1, 0, 5_000_000, decided));
        }

        @Override
        public Outcome sync(WaitLimit limit) {
            synced++;
            return Outcome.done();
        }

        @Override
        public Outcome makeDurable() {
            madeDurable++;
            return Outcome.done();
        }

        @Override
        public boolean isQuorate() {
            return quorate;
        }
    }

    @BeforeEach
    void makeFiles() {
        for (String path : List.of("dir", "dir/empty", "priv", "priv/lock", "priv/lock/a")) {
            assertEquals(0, operations.makeDirectory(CALLER, Location.of(path)));
        }
        assertEquals(0, operations.create(CALLER, FILE));
        assertEquals(5, operations.write(CALLER, FILE, 0, "hello".getBytes(), 0));
        order.submitted = 0;
    }

    @Test
    void shouldSyncBeforeTheAnswerWhenAFileWasOpenedForThat() {
        // when
        operations.admit(CALLER, FILE, 0, 1, () -> 1);
        int before = order.synced;
        operations.admit(CALLER, FILE, 010000, 1, () -> 1); // O_DSYNC

        // then
        assertEquals(0, before);
        assertEquals(1, order.synced);
    }

    @Test
    void shouldRefuseEveryChangeOfTheClusterIdByNameAndByInode() {
        Location id = Location.of("cluster-id");
        assertEquals(-Errnos.EACCES, operations.create(CALLER, id));
        assertEquals(-Errnos.EACCES, operations.makeDirectory(CALLER, id));
        order.submit(new Mutation.Create(id));

        for (Location at : List.of(id, Location.of(tree.find(id).inode()))) {
            assertEquals(0, operations.open(CALLER, at, READ_ONLY));
            assertEquals(-Errnos.EACCES, operations.open(CALLER, at, WRITE_ONLY));
            assertEquals(-Errnos.EACCES, operations.write(CALLER, at, 0, new byte[1], 0));
            assertEquals(
                    -Errnos.EACCES,
                    operations.write(CALLER, at, 0, new byte[1], TreeOperations.O_APPEND));
            assertEquals(-Errnos.EACCES, operations.truncate(CALLER, at, 0));
            assertEquals(-Errnos.EACCES, operations.setMtime(CALLER, at, 9));
            assertEquals(-Errnos.EACCES, operations.remove(CALLER, at));
            assertEquals(-Errnos.EACCES, operations.rename(CALLER, at, FILE));
            assertEquals(-Errnos.EACCES, operations.rename(CALLER, FILE, at));
        }
        assertEquals(1, order.submitted);
    }

    @Test
    void shouldAllowOnlyTheRemovalOfTheClusterIdInLocalMode() {
        Location id = Location.of("cluster-id");
        Location aside = Location.of("former-id");
        operations.allowRemovalOfClusterId();
        order.submit(new Mutation.Create(id));

        assertEquals(-Errnos.EACCES, operations.open(CALLER, id, WRITE_ONLY));
        assertEquals(-Errnos.EACCES, operations.truncate(CALLER, id, 0));
        assertEquals(0, operations.rename(CALLER, id, aside));
        assertEquals(-Errnos.EACCES, operations.rename(CALLER, aside, id));
        assertEquals(-Errnos.EACCES, operations.create(CALLER, id));
        order.submit(new Mutation.Create(id));
        assertEquals(0, operations.remove(CALLER, id));
    }

    @Test
    void shouldProtectNeitherADirectoryInPlaceOfTheClusterIdNorItsNameElsewhere() {
        order.submit(new Mutation.MakeDirectory(Location.of("cluster-id")));
        Location elsewhere = new Location(tree.find("dir").inode(), "cluster-id");

        assertEquals(0, operations.remove(CALLER, Location.of("cluster-id")));
        assertEquals(0, operations.create(CALLER, elsewhere));
        assertEquals(0, operations.truncate(CALLER, Location.of(tree.find(elsewhere).inode()), 1));
    }

    private int append(String text) {
        byte[] data = text.getBytes(StandardCharsets.UTF_8);
        return operations.write(CALLER, FILE, 1, data, TreeOperations.O_APPEND);
    }

    private String fileText() {
        return new String(tree.content(FILE).toBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void shouldRepeatAnAppendThatTheLeaderRefuses() {
        // given
        order.decisions.add(append -> new Mutation.SetMtime(Location.of(""), 1));
        order.decisions.add(
                append -> new Mutation.Write(FILE, 5, ((Mutation.Write) append).data()));

        // when, then
        assertEquals(1, append("!"));
        assertEquals("hello!", fileText());
    }

    @Test
    void shouldGiveUpAnAppendThatTheLeaderKeepsRefusing() {
        operations = operations(TimeUnit.MILLISECONDS.toNanos(100));
        order.instead = new Mutation.SetMtime(Location.of(""), 1);

        assertEquals(-Errnos.EBUSY, append("!"));

        assertEquals("hello", fileText());
    }

    @Test
    void shouldRepeatAnAppendToAFileThatTheLeaderDidNotKnowYet() {
        // given another node that appends before the repetition is ordered
        order.decisions.add(append -> append);
        order.decisions.add(append -> {
            Mutation other = new Mutation.Write(FILE, 5, new byte[] {',', ' '});
            tree.apply(new Entry(tree.appliedIndex() + 1, 1, 2, 0, 5_000_000, other));
            Mutation.Write write = (Mutation.Write) append;
            return write.isAppend() ? new Mutation.Write(FILE, 7, write.data()) : write;
        });

        // when, then
        assertEquals(5, append("world"));
        assertEquals("hello, world", fileText());
    }

    @Test
    void shouldRefuseAnAppendBeyondTheLimitOfAFile() {
        int size = Limits.FILE_BYTES_MAX - 1;
        operations.truncate(CALLER, FILE, size);
        order.instead = new Mutation.Write(FILE, size, new byte[2]);

        assertEquals(-Errnos.EFBIG, append("!!"));
    }

    @Test
    void shouldNotCallAnAppendToARemovedFileTooLarge() {
        operations.remove(CALLER, FILE);

        assertEquals(-Errnos.ENOENT, append("!"));
    }

    @Test
    void shouldOnlyConfirmWhatAKilledDaemonHasChanged() {
        Caller again = new Caller(0, 4711, true);

        assertEquals(0, operations.create(again, FILE));
        assertEquals(2, operations.write(again, FILE, 0, new byte[2], TreeOperations.O_APPEND));

        assertEquals(0, order.submitted);
        assertEquals(2, order.madeDurable);
        assertEquals(0, order.synced);
    }

    @Test
    void shouldFailToReadAComputedFileWhoseContentIsGone() {
        // given
        Location computed = Location.of(".rrd");
        long handle = operations.open(CALLER, computed, READ_ONLY);
        operations.release(handle);

        // when, then
        assertEquals(
                -Errnos.ESTALE, operations.read(computed, handle, 0, 1, (bytes, from, n) -> {}));
    }

    /** A named call. */
    record Call(String name, ToIntFunction<TreeOperations> run) {
        @Override
        public String toString() {
            return name;
        }
    }

    static List<Call> changes() {
        Location fresh = Location.of("dir/new");
        return List.of(
                new Call("create", o -> o.create(CALLER, fresh)),
                new Call("mkdir", o -> o.makeDirectory(CALLER, fresh)),
                new Call("write", o -> o.write(CALLER, FILE, 0, new byte[1], 0)),
                new Call("append", o -> o.write(CALLER, FILE, 5, new byte[1], 0)),
                new Call(
                        "write synced",
                        o ->
                                o.admit(
                                        CALLER,
                                        FILE,
                                        010000,
                                        1,
                                        () -> o.write(CALLER, FILE, 0, new byte[1], 010000))),
                new Call("truncate", o -> o.truncate(CALLER, FILE, 0)),
                new Call("unlink", o -> o.remove(CALLER, FILE)),
                new Call("rmdir", o -> o.remove(CALLER, Location.of("dir/empty"))),
                new Call("rename", o -> o.rename(CALLER, FILE, fresh)),
                new Call("utime", o -> o.setMtime(CALLER, FILE, 9)),
                new Call("renew a lock", o -> o.setMtime(CALLER, LOCK, 9_000)),
                new Call("open to write", o -> (int) o.open(CALLER, FILE, WRITE_ONLY)),
                new Call("open to read and write", o -> (int) o.open(CALLER, FILE, READ_WRITE)));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void shouldRefuseEveryChangeWithoutQuorumAndChangeNothing(Call call) {
        // given
        long checksum = tree.checksum();
        order.quorate = false;

        // when, then
        assertEquals(-Errnos.EACCES, call.run.applyAsInt(operations));
        assertEquals(0, order.submitted);
        assertEquals(checksum, tree.checksum());

        // and with quorum it works
        order.quorate = true;
        assertTrue(call.run.applyAsInt(operations) >= 0);
    }

    @ParameterizedTest
    @CsvSource({"1048571, 10", "1048576, 1", "9223372036854775807, 1"})
    void shouldWriteAllBytesOrNone(long offset, int length) {
        assertEquals(-Errnos.EFBIG, operations.write(CALLER, FILE, offset, new byte[length], 0));

        assertEquals("hello", text(FILE));
        assertEquals(0, order.submitted);
        assertEquals(5, operations.write(CALLER, FILE, 1_048_571, new byte[5], 0));
    }

    @Test
    void shouldGoOnReadingWithoutQuorum() {
        // given
        order.quorate = false;

        // when, then
        assertEquals(0, operations.open(CALLER, FILE, READ_ONLY));
        assertEquals("hello", text(FILE));
        int directory = FileModes.DIRECTORY;
        Map<String, Integer> listed =
                Map.of(".", directory, "..", directory, "empty", directory, "file", FileModes.FILE);
        assertEquals(listed, list("dir"));
        assertEquals("nodes/node1", operations.linkTarget(Location.of("local")));
        assertTrue(operations.open(CALLER, Location.of(".rrd"), READ_ONLY) > 0);
        assertTrue(operations.usage().blocksFree() < operations.usage().blocks());
        assertEquals(0, operations.syncs().ofFile(CALLER, () -> false));
    }

    @Test
    void shouldShowNoWriteBitsWithoutQuorum() {
        // given
        List<String> paths = List.of("", "dir", "dir/file", "priv", "priv/lock/a", "local", ".rrd");
        List<String> with = paths.stream().map(this::mode).toList();

        // when
        order.quorate = false;

        // then
        assertEquals(List.of("755", "755", "640", "700", "700", "755", "440"), with);
        assertEquals(
                List.of("555", "555", "440", "500", "500", "555", "440"),
                paths.stream().map(this::mode).toList());
    }

    @Test
    void shouldReportThatAnUnlockedLockIsGone() {
        // given a request that the order makes an unlock of
        order.instead = new Mutation.Delete(LOCK);

        // when, then: as pmxcfs answers
        assertEquals(-Errnos.ENOENT, operations.setMtime(CALLER, LOCK, 0));
        assertNull(tree.find(LOCK));
    }

    @Test
    void shouldRefuseAnUnlockOfALockThatIsHeld() {
        assertEquals(-Errnos.EACCES, operations.setMtime(CALLER, LOCK, 0));
        assertNotNull(tree.find(LOCK));
        assertEquals(0, operations.setMtime(CALLER, FILE, 0));
    }

    @Test
    void shouldRenewALockAlthoughTheClockOfTheKernelLags() {
        // given a lock that was renewed just now
        long now = System.currentTimeMillis() / 1000;
        assertEquals(0, operations.setMtime(CALLER, LOCK, now));

        // when, then
        assertEquals(0, operations.setMtime(CALLER, LOCK, now - 1));
        assertEquals(now, tree.find(LOCK).mtime());
        assertEquals(-Errnos.EACCES, operations.setMtime(CALLER, LOCK, now - 2));

        // and an older time stays refused for a lock of another time
        assertEquals(0, operations.setMtime(CALLER, LOCK, now + 1000));
        assertEquals(-Errnos.EACCES, operations.setMtime(CALLER, LOCK, now + 999));
    }

    @Test
    void shouldServeAnotherTreeFromTheNextCallOn() {
        // given
        assertEquals("hello", text(FILE));

        // when
        tree = emptyTree();

        // then
        assertEquals(-Errnos.ENOENT, operations.status(FILE, new FileStatus()));
        assertEquals(0, operations.create(CALLER, Location.of("file")));
        assertEquals("", text(Location.of("file")));
    }

    @Test
    void shouldLetOthersBeServedWhileACommandIsCarriedOut() {
        // given
        List<String> steps = new ArrayList<>();
        VirtualFile commands =
                new VirtualFile() {
                    @Override
                    public String name() {
                        return ".commands";
                    }

                    @Override
                    public byte[] content() {
                        return new byte[0];
                    }

                    @Override
                    public boolean isWritable() {
                        return true;
                    }

                    @Override
                    public int write(byte[] bytes, Author by) {
                        steps.add("command");
                        return bytes.length;
                    }
                };
        TreeOperations served =
                new TreeOperations(
                        () -> tree,
                        order,
                        Authors.NONE,
                        new VirtualFiles(List.of(commands)),
                        "node1",
                        GROUP,
                        ChmodPolicy.STRICT);
        served.onWait(() -> steps.add("wait"));

        // when
        int written = served.write(CALLER, Location.of(".commands"), 0, new byte[1], 0);

        // then
        assertEquals(1, written);
        assertEquals(List.of("wait", "command"), steps);
    }

    /** Clients may know it from the daemon of another version, or with other options. */
    @Test
    void shouldDeriveTheInodeOfAComputedFileFromItsNameAlone() {
        Location file = Location.of(".rrd");
        FileStatus status = new FileStatus();

        operations.status(file, status);

        assertEquals(ComputedInodes.FIRST + 1_483_574, status.inode);
        assertEquals(file, operations.at(status.inode));
    }

    @Test
    void shouldReportALockAsGivenBackOnlyOnceItIsGone() {
        // given
        List<String> steps = new ArrayList<>();
        Authors authors =
                new Authors() {
                    @Override
                    public Author of(int uid, int pid, Supplier<String> path) {
                        return Author.UNKNOWN;
                    }

                    @Override
                    public void unlocked(int pid, String path) {
                        steps.add(path);
                    }
                };
        TreeOperations served =
                new TreeOperations(
                        () -> tree,
                        order,
                        authors,
                        new VirtualFiles(List.of()),
                        "node1",
                        GROUP,
                        ChmodPolicy.STRICT);

        // when, then
        order.quorate = false;
        assertEquals(-Errnos.EACCES, served.remove(CALLER, LOCK));
        assertEquals(List.of(), steps);
        order.quorate = true;
        assertEquals(0, served.remove(CALLER, LOCK));
        assertEquals(List.of(LOCK.path()), steps);
    }

    @Test
    void shouldLetOthersBeServedWhileAContentIsReadFromTheDatabase() {
        // given
        List<String> steps = new ArrayList<>();
        ContentSource database =
                inode -> {
                    steps.add("read");
                    return "hello".getBytes();
                };
        tree = new TreeLoader().load(database, new LockTable(() -> 0), 0);
        makeFiles();
        tree.flushed(tree.drainChanges());
        operations.onWait(() -> steps.add("wait"));

        // when
        String text = text(FILE);
        int appended = operations.write(CALLER, FILE, 5, new byte[1], 0);

        // then
        assertEquals("hello", text);
        assertEquals(1, appended);
        assertEquals(List.of("wait", "read", "wait", "read"), steps);
    }

    @ParameterizedTest
    @CsvSource({"priv, 600", "public, 640"})
    void shouldShowAFileWithTheModeOfItsPlace(String directory, String mode) {
        Location file = Location.of(directory + "/file");
        order.submit(new Mutation.MakeDirectory(Location.of(directory)), Author.UNKNOWN);
        order.submit(new Mutation.Create(file), Author.UNKNOWN);
        FileStatus status = new FileStatus();

        assertEquals(0, operations.status(file, status));

        assertEquals(mode, Integer.toOctalString(status.mode & 0777));
    }

    @Test
    void shouldLetOthersBeServedWhileASlowFileIsComputed() {
        // given
        List<String> steps = new ArrayList<>();
        VirtualFile slow =
                new VirtualFile() {
                    @Override
                    public String name() {
                        return ".slow";
                    }

                    @Override
                    public boolean isSlow() {
                        return true;
                    }

                    @Override
                    public byte[] content() {
                        steps.add("compute");
                        return new byte[0];
                    }
                };
        TreeOperations served =
                new TreeOperations(
                        () -> tree,
                        order,
                        Authors.NONE,
                        new VirtualFiles(List.of(slow)),
                        "node1",
                        GROUP,
                        ChmodPolicy.STRICT);
        served.onWait(() -> steps.add("wait"));

        // when
        served.status(Location.of(".slow"), new FileStatus());
        served.release(served.open(CALLER, Location.of(".slow"), READ_ONLY));

        // then
        assertEquals(List.of("wait", "compute", "wait", "compute"), steps);
    }

    private static Tree emptyTree() {
        return new TreeLoader().load(inode -> new byte[0], new LockTable(() -> 0), 1 << 20);
    }

    private String text(Location at) {
        StringBuilder text = new StringBuilder();
        operations.read(
                at,
                0,
                0,
                100,
                (array, start, length) ->
                        text.append(new String(array, start, length, StandardCharsets.US_ASCII)));
        return text.toString();
    }

    private Map<String, Integer> list(String path) {
        List<DirectoryEntry> entries = new ArrayList<>();
        operations.list(Location.of(path), entries);
        return entries.stream()
                .collect(Collectors.toMap(DirectoryEntry::name, DirectoryEntry::mode));
    }

    private String mode(String path) {
        FileStatus status = new FileStatus();
        operations.status(Location.of(path), status);
        return Integer.toOctalString(status.mode & 0777);
    }
}
