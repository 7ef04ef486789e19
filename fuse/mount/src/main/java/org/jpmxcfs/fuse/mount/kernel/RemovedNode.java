package org.jpmxcfs.fuse.mount.kernel;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.mount.ops.Errnos;
import org.jpmxcfs.fuse.mount.ops.FileModes;
import org.jpmxcfs.fuse.mount.ops.FileStatus;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.materializer.tree.ByteSink;
import org.jpmxcfs.materializer.tree.Content;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file or directory that was removed while it was in use. Clients that have it open can continue
 * to read and write it, as POSIX requires; it disappears with the last of them. It exists only on
 * this node.
 */
final class RemovedNode {
    private static final int FILE_MODE = FileModes.FILE | 0640;
    private static final int DIRECTORY_MODE = FileModes.DIRECTORY | 0750;

    private static final Logger LOG = LoggerFactory.getLogger(RemovedNode.class);

    @JsonProperty private final long inode;
    @JsonProperty private final boolean isDirectory;
    @JsonProperty private volatile long mtime;
    private byte[] content; // guarded by this; null if it could not be read, or was discarded

    @JsonCreator
    RemovedNode(
            @JsonProperty("inode") long inode,
            @JsonProperty("isDirectory") boolean isDirectory,
            @JsonProperty("mtime") long mtime,
            @JsonProperty("content") byte[] content) {
        this.inode = inode;
        this.isDirectory = isDirectory;
        this.mtime = mtime;
        this.content = content;
    }

    /**
     * Keeps the last state of a node. If the content cannot be read, clients get {@code EIO}: they
     * would take an empty one for true, and might save it.
     *
     * @param content of a file; not asked for that of a directory
     */
    static RemovedNode of(long inode, boolean isDirectory, long mtime, Supplier<Content> content) {
        byte[] bytes = null;
        try {
            bytes = isDirectory ? new byte[0] : content.get().toBytes();
        } catch (RuntimeException e) {
            LOG.warn(
                    "inode {}: clients that have it open lose its content if it is removed, as it cannot be read: {}",
                    inode,
                    e.toString());
        }
        return new RemovedNode(inode, isDirectory, mtime, bytes);
    }

    long inode() {
        return inode;
    }

    @JsonProperty
    synchronized byte[] content() {
        return content == null ? null : content.clone();
    }

    synchronized int size() {
        return content == null ? 0 : content.length;
    }

    /** Frees the content; clients get {@code EIO} from now on. */
    synchronized void discard() {
        content = null;
    }

    synchronized void status(FileStatus into) {
        int mode = isDirectory ? DIRECTORY_MODE : FILE_MODE;
        into.set(inode, mode, 0, size(), 0, mtime);
    }

    boolean isDirectory() {
        return isDirectory;
    }

    void setMtime(long seconds) {
        mtime = seconds & Limits.U32_MAX;
    }

    synchronized int read(long offset, int length, ByteSink sink) {
        if (content == null) {
            return -Errnos.EIO;
        }
        int count = (int) Math.max(0, Math.min(length, content.length - offset));
        if (count > 0) {
            sink.put(content, (int) offset, count);
        }
        return count;
    }

    synchronized int append(byte[] data) {
        return write(size(), data);
    }

    synchronized int write(long offset, byte[] data) {
        if (content == null) {
            return -Errnos.EIO;
        }
        if (offset > Limits.FILE_BYTES_MAX - data.length) {
            return -Errnos.EFBIG;
        }
        int end = (int) offset + data.length;
        if (end > content.length) {
            content = Arrays.copyOf(content, end);
        }
        System.arraycopy(data, 0, content, (int) offset, data.length);
        return data.length;
    }

    synchronized int truncate(long size) {
        if (content == null) {
            return -Errnos.EIO;
        }
        if (size < 0 || size > Limits.FILE_BYTES_MAX) {
            return -Errnos.EFBIG;
        }
        content = Arrays.copyOf(content, (int) size);
        return 0;
    }
}
