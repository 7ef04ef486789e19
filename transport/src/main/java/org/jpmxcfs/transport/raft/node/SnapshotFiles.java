package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestOutputStream;
import java.util.Arrays;
import java.util.Set;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.transport.raft.wire.Message;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files of the snapshot that this node offers, and of the one that it receives. The loop thread
 * offers one, which any thread may read. The incoming one belongs to the replica's writes, and to a
 * worker from its last part until it is installed or discarded.
 */
final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSequencer.class);

    record Taken(FileChannel content, long index, long totalBytes, byte[] digest) {}

    private final Path fresh;
    private final Path incoming;
    private volatile Taken offered; // null before the first
    private FileChannel incomingChannel; // null if there is none
    private Message.SnapshotChunk lastChunk; // of the incoming one
    private IOException failure; // why the incoming one is not whole; null while it is

    SnapshotFiles(Path directory) {
        fresh = directory.resolve("fresh.snapshot");
        incoming = directory.resolve("incoming.snapshot");
    }

    /** Copies the state, while entries go on being applied. */
    Taken capture(ReplicatedState state) throws IOException {
        Files.deleteIfExists(fresh);
        try {
            long index = state.copyTo(fresh);
            byte[] digest = digest(fresh);
            FileChannel content = FileChannel.open(fresh, StandardOpenOption.READ);
            return new Taken(content, index, content.size(), digest);
        } finally {
            // It stays readable while it is open, and no old copy of the tree remains.
            delete(fresh);
        }
    }

    /** Returns the snapshot that was offered before, for {@link #discard}. */
    Taken offer(Taken taken) {
        Taken before = offered;
        offered = taken;
        return before;
    }

    /** Frees the space of a snapshot; null for none. */
    static void discard(Taken taken) {
        if (taken != null) {
            close(taken.content());
        }
    }

    /**
     * Bytes of the snapshot that is offered.
     *
     * @throws UncheckedIOException when they cannot be read, or it is not at this mark
     */
    byte[] read(SnapshotMetadata mark, long offset, int count) {
        Taken present = offered;
        try {
            if (present == null || present.index() != mark.index()) {
                throw new IOException(
                        "this node has no snapshot of the tree as of entry " + mark.index());
            }
            ByteBuffer bytes = ByteBuffer.allocate(count);
            while (bytes.hasRemaining()) {
                if (present.content().read(bytes, offset + bytes.position()) < 0) {
                    throw new IOException(
                            "another node requested data beyond the end of the snapshot, which has "
                                    + present.totalBytes()
                                    + " bytes");
                }
            }
            return bytes.array();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Stores a part. {@link #complete} reports a failure: the replica counts received bytes, and
     * starts over if the whole is not usable.
     */
    void store(Message.SnapshotChunk chunk) {
        lastChunk = chunk;
        try {
            if (chunk.offset() == 0) {
                begin();
            } else if (failure != null) {
                return;
            }
            if (incomingChannel == null || incomingChannel.position() != chunk.offset()) {
                throw new IOException(
                        "received a part of a snapshot at byte "
                                + chunk.offset()
                                + " without the preceding parts");
            }
            ByteBuffer bytes = ByteBuffer.wrap(chunk.bytes());
            while (bytes.hasRemaining()) {
                incomingChannel.write(bytes);
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    private void begin() throws IOException {
        discardIncoming();
        Files.createFile(incoming, FileTree.OWNER_FILE);
        incomingChannel = FileChannel.open(incoming, Set.of(StandardOpenOption.WRITE));
    }

    /**
     * Checks and syncs the received snapshot, and returns its file.
     *
     * @throws IOException if its size or digest is wrong, or it could not be stored
     */
    Path complete() throws IOException {
        if (failure != null) {
            throw failure;
        }
        incomingChannel.force(true);
        long size = incomingChannel.size();
        if (size != lastChunk.totalBytes()) {
            throw new IOException(
                    "the received snapshot has %d bytes instead of %d"
                            .formatted(size, lastChunk.totalBytes()));
        }
        if (!Arrays.equals(digest(incoming), lastChunk.digest())) {
            throw new IOException("the received snapshot has a wrong checksum");
        }
        return incoming;
    }

    /** How much of the incoming snapshot could not be stored. */
    long missingBytes() {
        return lastChunk.totalBytes() - incoming.toFile().length();
    }

    void discardIncoming() {
        close(incomingChannel);
        incomingChannel = null;
        failure = null;
        delete(incoming);
    }

    /** Forgets both, and what an earlier process may have left. */
    void clear() {
        discardIncoming();
        discard(offer(null));
        delete(fresh);
        delete(fresh.resolveSibling("offered.snapshot")); // of earlier versions
    }

    private static byte[] digest(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file);
                DigestOutputStream sink =
                        new DigestOutputStream(OutputStream.nullOutputStream(), Sha256.begin())) {
            bytes.transferTo(sink);
            return sink.getMessageDigest().digest();
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("cannot delete the obsolete snapshot file {}", file, e);
        }
    }

    private static void close(FileChannel channel) {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("cannot close the file of a Raft snapshot", e);
        }
    }
}
