package org.jpmxcfs.materializer.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import org.jpmxcfs.log.FuzzTarget;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.MutationCodec;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.materializer.sqlite.CommitReader.Commit;

/**
 * The write-ahead log of pmxcfs. An input is a byte that counts pages, a database, and its log. It
 * is accepted if the last transaction has the root's row.
 */
public final class WalTarget implements FuzzTarget {
    static final int PAGE_BYTES = 512; // the least, so that an input has many
    private static final int HEADER_BYTES = 32;
    static final int FRAME_HEADER_BYTES = 24;

    private final Path scratch;
    private final ByteBuffer encoded = ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX);

    public WalTarget(Path scratch) {
        this.scratch = scratch;
    }

    @Override
    public List<byte[]> seeds() throws IOException, SQLException {
        return List.of(seed("NONE", 1), seed("NONE", 6), seed("FULL", 5));
    }

    /** A table of so many files, and the log of a write with overflow pages, and of a deletion. */
    private byte[] seed(String autoVacuum, int files) throws IOException, SQLException {
        Path file = scratch.resolve("seed.db");
        DatabaseFiles.delete(file);
        PeerDatabase.edit(
                file,
                "PRAGMA page_size=" + PAGE_BYTES,
                "PRAGMA auto_vacuum=" + autoVacuum,
                "VACUUM");
        long inode = 0;
        try (PeerDatabase peer = new PeerDatabase(file, 1)) {
            for (int i = 0; i < files; i++) {
                inode = peer.create(0, "f".repeat(100) + i);
            }
        }
        try (PeerDatabase peer = new PeerDatabase(file, 1)) {
            peer.write(inode, 0, "large", new byte[2 * PAGE_BYTES]);
            peer.delete(inode);
            byte[] database = Files.readAllBytes(file);
            byte[] log = Files.readAllBytes(DatabaseFiles.beside(file, "-wal"));
            return ByteBuffer.allocate(1 + database.length + log.length)
                    .put((byte) (database.length / PAGE_BYTES))
                    .put(database)
                    .put(log)
                    .array();
        }
    }

    @Override
    public boolean accepts(byte[] input) throws IOException, MalformedException {
        int logAt = input.length == 0 ? 0 : 1 + Byte.toUnsignedInt(input[0]) * PAGE_BYTES;
        if (input.length < logAt + HEADER_BYTES) {
            return false;
        }
        Path file = Files.write(scratch.resolve("config.db"), Arrays.copyOfRange(input, 1, logAt));
        byte[] log = Arrays.copyOfRange(input, logAt, input.length);
        seal(ByteBuffer.wrap(log));
        Files.write(DatabaseFiles.beside(file, "-wal"), log);
        boolean hasRoot = false;
        try (CommitReader reader = new CommitReader(file)) {
            for (Commit commit = reader.next(); commit != null; commit = reader.next()) {
                readRows(commit);
                hasRoot = commit.row(0) != null;
            }
        }
        return hasRoot;
    }

    private void readRows(Commit commit) throws MalformedException {
        for (long inode : commit.inodes()) {
            long version = commit.version(inode);
            Transfer.Row row = commit.row(inode);
            if (row != null) {
                assertEquals(version, row.version());
                MutationCodec.encode(row, encoded.clear());
                assertEquals(row, MutationCodec.decode(encoded.flip()));
            }
        }
    }

    /** Gives the frames the salt of the header, and all their running checksum. */
    private static void seal(ByteBuffer log) {
        int[] sum = new int[2];
        add(sum, log, 0, 24);
        log.putInt(24, sum[0]).putInt(28, sum[1]);
        int pageBytes = log.getInt(8);
        int at = HEADER_BYTES;
        while (pageBytes >= 0 && pageBytes <= log.limit() - at - FRAME_HEADER_BYTES) {
            add(sum, log, at, 8);
            add(sum, log, at + FRAME_HEADER_BYTES, pageBytes);
            log.putLong(at + 8, log.getLong(16)).putInt(at + 16, sum[0]).putInt(at + 20, sum[1]);
            at += FRAME_HEADER_BYTES + pageBytes;
        }
    }

    private static void add(int[] sum, ByteBuffer log, int from, int count) {
        boolean isBigEndian = (log.getInt(0) & 1) == 1;
        ByteBuffer words = log.slice(from, count);
        words.order(isBigEndian ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        while (words.remaining() >= 2 * Integer.BYTES) {
            sum[0] += words.getInt() + sum[1];
            sum[1] += words.getInt() + sum[0];
        }
    }
}
