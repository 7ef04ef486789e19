package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A data directory on a small file system that gets full, and has room again. */
class DiskFullIT {
    private static final long DISK_BYTES = 64 << 20;
    private static final long BTRFS_BYTES = 160 << 20; // about half is for metadata
    private static final int BIG = 1 << 20;
    private static final int SMALL = 10_000;
    private static final int FILES_MAX = 20_000;

    private final Random random = new Random(7);
    private final Map<String, byte[]> acknowledged = new LinkedHashMap<>();
    private Daemon daemon;
    private LoopDisk disk;

    @BeforeEach
    void prepare() throws IOException {
        daemon = Daemon.of(DiskFullIT.class);
    }

    @AfterEach
    void clear() throws IOException {
        daemon.close();
        if (disk != null) {
            disk.close();
        }
    }

    @ParameterizedTest
    @EnumSource(value = LoopDisk.Kind.class, names = "EXT4")
    @LongTest(Subject.STORAGE)
    void shouldRefuseWithoutLossWhenFilledThroughTheMount(LoopDisk.Kind kind) throws Exception {
        // given
        makeDisk(kind);
        Path reserve = daemon.data("reserve");
        Files.write(reserve, new byte[12 << 20]);
        daemon.startInForeground();
        // when
        writeUntilFull(BIG);
        // then
        requireAll();
        Files.delete(reserve);
        requireService();
        Files.delete(daemon.mount(acknowledged.keySet().iterator().next()));
        acknowledged.remove(acknowledged.keySet().iterator().next());
        requireAllAfterRestart();
    }

    @ParameterizedTest
    @EnumSource(LoopDisk.Kind.class)
    void shouldRefuseWithoutLossWhenFilledFromOutside(LoopDisk.Kind kind) throws Exception {
        // given: small segments, so that the journal needs a new file while the disk is full
        makeDisk(kind);
        daemon.startInForeground("--history=1d,1MiB");
        write("before", SMALL);
        disk.fill("ballast");
        // when
        writeUntilFull(SMALL);
        // then
        requireAll();
        Until.holds("flush fails", () -> !lastDatabaseError().isEmpty());
        Files.delete(daemon.data("ballast"));
        requireService();
        Until.holds("flushed again", () -> lastDatabaseError().isEmpty());
        requireAllAfterRestart();
    }

    @ParameterizedTest
    @EnumSource(
            value = LoopDisk.Kind.class,
            names = {"EXT4", "XFS"})
    void shouldStartOnAFullDisk(LoopDisk.Kind kind) throws Exception {
        // given
        makeDisk(kind);
        daemon.startInForeground();
        write("before", SMALL);
        daemon.umount();
        disk.fill("ballast");
        // when: the reserve is free for changes
        daemon.startInForeground();
        // then
        write("in-reserve", SMALL);
        requireAll();
        daemon.umount();
        // when: another program has taken the reserve, too
        Files.delete(daemon.data("journal/.queue/reserve"));
        disk.fill("more-ballast");
        daemon.startInForeground();
        // then
        requireAll();
        writeUntilFull(SMALL);
        requireAll();
        Files.delete(daemon.data("ballast"));
        requireService();
        Until.holds("flushed again", () -> lastDatabaseError().isEmpty());
        requireAllAfterRestart();
    }

    @ParameterizedTest
    @EnumSource(
            value = LoopDisk.Kind.class,
            names = {"XFS", "BTRFS"})
    void shouldLoseNothingWhenKilledOnAFullDisk(LoopDisk.Kind kind) throws Exception {
        // given
        makeDisk(kind);
        daemon.startInForeground();
        write("before", SMALL);
        disk.fill("ballast");
        writeUntilFull(SMALL);
        // when: another program takes the blocks that SQLite frees when it opens the database
        daemon.kill();
        CommandRun.of("truncate", "--no-create", "--size=0", daemon.data("config.db-shm") + "")
                .requireSuccess();
        disk.fillUp("ballast");
        daemon.startInForeground();
        // then
        requireAll();
        daemon.kill();
        daemon.startInForeground();
        requireAll();
        Files.delete(daemon.data("ballast"));
        requireService();
        Until.holds(
                "flushed again",
                () ->
                        daemon.status().database().flushedIndex()
                                == daemon.status().journal().lastIndex());
        requireAllAfterRestart();
    }

    @ParameterizedTest
    @EnumSource(
            value = LoopDisk.Kind.class,
            names = {"EXT4", "XFS"})
    @LongTest(Subject.STORAGE)
    void shouldRefuseNothingWhileThereIsHistoryToGiveUp(LoopDisk.Kind kind) throws Exception {
        // given
        makeDisk(kind);
        Files.write(daemon.data("spare"), new byte[8 << 20]);
        daemon.startInForeground();
        // when: the node's own history would fill the disk twice, and then another program does
        LargeSaves.Saver large = LargeSaves.to(daemon.mount("large"));
        LargeSaves.replace(large, 2 * DISK_BYTES);
        acknowledged.put("large", LargeSaves.replaceOnFilledDisk(large, disk));
        // then
        Files.delete(daemon.data("spare"));
        requireAllAfterRestart();
    }

    @Test
    void shouldKeepServiceAndHistoryWhenASnapshotHoldsAllSpace() throws Exception {
        // given: history in an ended segment, and a content that is only in the database
        makeDisk(LoopDisk.Kind.BTRFS);
        daemon.startInForeground();
        acknowledged.put(
                "large", LargeSaves.replace(LargeSaves.to(daemon.mount("large")), 6 * BIG));
        daemon.umount();
        daemon.startInForeground();
        // Stopped, so that it sees neither a disk that is only nearly full nor space of its own.
        String pid = Long.toString(daemon.process().pid());
        CommandRun.of("kill", "-STOP", pid).requireSuccess();
        disk.snapshot();
        disk.fillUp("ballast");
        CommandRun.of("kill", "-CONT", pid).requireSuccess();
        // when
        writeUntilFull(SMALL);
        // then
        requireAll();
        assertEquals(1, daemon.status().journal().firstIndex());
        // when
        daemon.terminate();
        daemon.startInForeground();
        // then
        requireAll();
        Files.delete(daemon.data("ballast"));
        requireService();
        requireAllAfterRestart();
    }

    @Test
    @LongTest(Subject.STORAGE)
    void shouldGiveUpHistoryOnBtrfsWhereThatFreesSpace() throws Exception {
        // given
        makeDisk(LoopDisk.Kind.BTRFS);
        daemon.startInForeground();
        Files.write(daemon.data("spare"), new byte[16 << 20]);
        // when: the node's own history would fill the disk
        for (long saved = 0; saved < BTRFS_BYTES; saved += BIG) {
            Until.holds("saved", () -> tryWrite("large", BIG) == null);
        }
        // then
        Files.delete(daemon.data("spare"));
        requireAllAfterRestart();
    }

    @Test
    @LongTest(Subject.STORAGE)
    void shouldAdviseFreeingSpaceWhenTheFirstStartFindsNone() throws Exception {
        // given
        makeDisk(LoopDisk.Kind.XFS);
        disk.fillUp("ballast");
        // when
        CommandRun start = daemon.tryStart();
        // then
        assertEquals(1, start.status(), start::toString);
        assertTrue(start.err().contains("free some"), start::err);
    }

    private void makeDisk(LoopDisk.Kind kind) throws IOException {
        long bytes = kind == LoopDisk.Kind.BTRFS ? BTRFS_BYTES : DISK_BYTES;
        disk = LoopDisk.make(kind, bytes, daemon.beside("disk.img"), daemon.data());
    }

    /** Writes new files until one does not fit; that one may be there empty or in part. */
    private void writeUntilFull(int bytes) throws IOException {
        for (int i = 0; i < FILES_MAX; i++) {
            String name = "f" + acknowledged.size();
            FileSystemException full = tryWrite(name, bytes);
            if (full != null) {
                assertEquals(
                        "No space left on device",
                        full.getReason(),
                        () -> full + "\n" + daemon.foregroundErr());
                return;
            }
        }
        throw new AssertionError("never full");
    }

    private FileSystemException tryWrite(String name, int bytes) throws IOException {
        try {
            write(name, bytes);
            return null;
        } catch (FileSystemException full) {
            return full;
        } catch (IOException full) {
            // A write, unlike an open, does not name the file.
            return new FileSystemException(name, null, full.getMessage());
        }
    }

    private void write(String name, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        try (FileChannel file =
                FileChannel.open(
                        daemon.mount(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            ByteBuffer left = ByteBuffer.wrap(content);
            // Of a large write the part that fits may be done; the next one then is refused.
            while (left.hasRemaining()) {
                assertTrue(file.write(left) > 0, "a write that writes nothing");
            }
        }
        acknowledged.put(name, content);
    }

    private void requireAll() throws IOException {
        for (Map.Entry<String, byte[]> file : acknowledged.entrySet()) {
            assertArrayEquals(
                    file.getValue(),
                    Files.readAllBytes(daemon.mount(file.getKey())),
                    file.getKey());
        }
    }

    private void requireService() {
        Until.holds("room again", () -> tryWrite("resumed", SMALL) == null);
    }

    private void requireAllAfterRestart() throws IOException {
        daemon.umount();
        daemon.requireIntact();
        daemon.startInForeground();
        requireAll();
        assertThrows(IOException.class, () -> Files.readAllBytes(daemon.mount("never-written")));
    }

    private String lastDatabaseError() throws IOException {
        return daemon.status().database().lastError();
    }
}
