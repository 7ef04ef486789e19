package org.jpmxcfs.materializer.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes of a file while a reader loads its old content must not be lost. */
class ContentCacheTest {
    private static final long CACHE_BYTES = 20;

    private final FakeStore store = new FakeStore();
    private Runnable duringRead = () -> {};
    private Tree tree;
    private long inode;

    /** A file {@code f} that is stored and no longer in memory. */
    @BeforeEach
    void makeTree() {
        tree = new TreeLoader().load(this::read, new LockTable(() -> 0), CACHE_BYTES);
        apply(new Mutation.Create(Location.of("f")));
        inode = tree.find("f").inode();
        write("f", "old!");
        flush();
        assertEquals(0, tree.cachedBytes());
    }

    private byte[] read(long wanted) {
        byte[] bytes = store.read(wanted);
        Runnable event = duringRead;
        duringRead = () -> {};
        event.run();
        return bytes;
    }

    private void apply(Mutation mutation) {
        tree.apply(new Entry(tree.appliedIndex() + 1, 0, 0, 0, 0, mutation));
    }

    private void write(String path, String text) {
        apply(new Mutation.Write(Location.of(path), 0, Names.toBytes(text)));
    }

    private void flush() {
        Changes changes = tree.drainChanges();
        store.store(changes);
        tree.flushed(changes);
    }

    private String text() {
        return Names.ofBytes(tree.content(inode).toBytes());
    }

    @Test
    void shouldShowTheNewContentWhenTheFileIsWrittenMeanwhile() {
        // given
        duringRead = () -> write("f", "new!");

        // when, then
        assertEquals("new!", text());
    }

    @Test
    void shouldNotBringBackTheOldContentWhenTheNewOneIsFlushedAndEvictedMeanwhile() {
        // given
        duringRead =
                () -> {
                    write("f", "new!");
                    flush();
                    assertEquals(0, tree.cachedBytes());
                };

        // when, then
        assertEquals("new!", text());
        assertEquals("new!", text());
    }

    @Test
    void shouldShowTheContentWhenTheFileIsRenamedMeanwhile() {
        // given
        duringRead = () -> apply(new Mutation.Rename(Location.of("f"), Location.of("g")));

        // when, then
        assertEquals("old!", text());
        assertEquals("g", tree.pathOf(inode));
    }

    @Test
    void shouldShowNothingWhenTheFileIsDeletedMeanwhile() {
        // given
        duringRead = () -> apply(new Mutation.Delete(Location.of("f")));

        // when, then
        assertNull(tree.content(inode));
        assertEquals(0, tree.cachedBytes());
    }

    @Test
    void shouldReadTheSourceOnceForManyReads() {
        // given
        Content first = tree.content(inode);
        long reads = store.reads();

        // when
        Content second = tree.content(inode);

        // then
        assertSame(first, second);
        assertEquals(reads, store.reads());
        assertEquals(4, tree.cachedBytes());
    }

    @Test
    void shouldKeepWhatIsReadAndNotWhatIsOnlyWritten() {
        // given
        apply(new Mutation.Create(Location.of("a")));
        write("a", "123");
        long read = tree.find("a").inode();
        tree.content(read);
        flush();

        // when
        apply(new Mutation.Create(Location.of("b")));
        write("b", "1234");
        flush();

        // then
        long reads = store.reads();
        tree.content(read);
        assertEquals(reads, store.reads());
        assertEquals(3, tree.cachedBytes());
    }

    @Test
    void shouldKeepWhatIsOnlyInMemory() {
        // given
        ContentSource none =
                inode -> {
                    throw new IllegalStateException("inode " + inode + " was evicted");
                };
        tree = new TreeLoader().load(none, new LockTable(() -> 0), Long.MAX_VALUE);
        apply(new Mutation.Create(Location.of("a")));
        write("a", "123");

        // when
        tree.flushed(tree.drainChanges());

        // then
        assertEquals("123", Names.ofBytes(tree.content(tree.find("a").inode()).toBytes()));
    }

    @Test
    void shouldReleaseTheContentOfARemovedFile() {
        // given
        tree.content(inode);
        assertEquals(4, tree.cachedBytes());

        // when
        apply(new Mutation.Delete(Location.of("f")));

        // then
        assertEquals(0, tree.cachedBytes());
    }

    @Test
    void shouldNotCacheAContentThatIsReadOnce() {
        // given
        apply(new Mutation.Create(Location.of("once")));
        write("once", "text");
        flush();

        // when
        byte[] once = tree.contentOnce(tree.find("once").inode()).toBytes();

        // then
        assertEquals("text", Names.ofBytes(once));
        assertEquals(0, tree.cachedBytes());
    }

    @Test
    void shouldNotCacheTheConfigurationsOfGuestsThatAreSearched() {
        // given
        for (String directory : List.of("nodes", "nodes/n1", "nodes/n1/lxc")) {
            apply(new Mutation.MakeDirectory(Location.of(directory)));
        }
        apply(new Mutation.Create(Location.of("nodes/n1/lxc/100.conf")));
        write("nodes/n1/lxc/100.conf", "a: 1");
        flush();

        // when
        byte[] config = tree.guestConfig(100).toBytes();

        // then
        assertEquals("a: 1", Names.ofBytes(config));
        assertEquals(0, tree.cachedBytes());
    }

    @Test
    void shouldShowTheNewFileWhenItIsRenamedOverThePathMeanwhile() {
        // given
        apply(new Mutation.Create(Location.of("f.tmp")));
        write("f.tmp", "new!");
        duringRead = () -> apply(new Mutation.Rename(Location.of("f.tmp"), Location.of("f")));

        // when, then
        assertEquals("new!", Names.ofBytes(tree.content(Location.of("f")).toBytes()));
    }

    @Test
    void shouldShowTheNewContentWhenATransferReplacesTheFileMeanwhile() {
        // given
        TreeDriver other = new TreeDriver();
        other.write("f", "theirs");
        Transfer.Begun begun = new Transfer.Begun(Transfer.Source.NODE, 2, 3, "joined");
        duringRead = () -> TreeDifference.of(tree, other.tree).forEachPart(begun, this::apply);

        // when, then
        assertEquals("theirs", text());
    }
}
