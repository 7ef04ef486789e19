package org.jpmxcfs.fuse.mount.virtual;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The virtual files of a mount, and the content of each open one as of its open. */
public final class VirtualFiles {
    private final Map<String, VirtualFile> byName;
    private final Map<Long, byte[]> opened = new ConcurrentHashMap<>();
    private final AtomicLong lastHandle = new AtomicLong();

    /** Creates a set of files with different names. */
    public VirtualFiles(List<VirtualFile> files) {
        byName =
                files.stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        VirtualFile::name, Function.identity()));
    }

    /** The file with this path, or null. Only paths at the root that start with a dot can match. */
    public VirtualFile find(String path) {
        return path.length() > 1 && path.charAt(0) == '.' ? byName.get(path) : null;
    }

    /** All files, in no particular order. */
    public Collection<VirtualFile> all() {
        return byName.values();
    }

    /**
     * Computes the content and keeps it for reads until {@link #release}. Returns a handle greater
     * than 0.
     */
    public long open(VirtualFile file) {
        long handle = lastHandle.incrementAndGet();
        opened.put(handle, file.content());
        return handle;
    }

    /** The content as of {@link #open}; the present one if the handle is unknown. */
    public byte[] content(VirtualFile file, long handle) {
        byte[] content = opened.get(handle);
        return content == null ? file.content() : content;
    }

    /** Releases a handle and its content. */
    public void release(long handle) {
        opened.remove(handle);
    }
}
