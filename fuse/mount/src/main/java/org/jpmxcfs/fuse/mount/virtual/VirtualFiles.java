package org.jpmxcfs.fuse.mount.virtual;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jpmxcfs.log.util.BoundedCache;

/**
 * The virtual files of a mount, and the content of each open one as of its open. Opens with equal
 * contents share one handle. Beyond a limit in bytes, the least recently used content is evicted,
 * so that no open has to fail. Root has a limit of its own, which other users cannot use up.
 */
public final class VirtualFiles {
    static final int OPEN_BYTES_MAX = 16 << 20;

    private final Map<String, VirtualFile> byName;
    private final OpenContents ofRoot = new OpenContents(2); // even handles
    private final OpenContents ofOthers = new OpenContents(1);

    private static final class Shared {
        final byte[] content;
        long openCount = 1;

        Shared(byte[] content) {
            this.content = content;
        }
    }

    private static final class OpenContents {
        final BoundedCache<Long, Shared> byHandle = new BoundedCache<>(OPEN_BYTES_MAX);
        private final Map<String, Long> newestHandles = new HashMap<>(); // by file name
        private long nextHandle;

        OpenContents(long firstHandle) {
            nextHandle = firstHandle;
        }

        synchronized long open(String name, byte[] content) {
            long handle = newestHandles.getOrDefault(name, 0L);
            Shared newest = byHandle.get(handle);
            if (newest != null && Arrays.equals(newest.content, content)) {
                newest.openCount++;
                return handle;
            }
            handle = nextHandle;
            nextHandle += 2;
            newestHandles.put(name, handle);
            byHandle.put(handle, new Shared(content), content.length);
            return handle;
        }

        synchronized void release(long handle) {
            Shared shared = byHandle.get(handle);
            if (shared != null && --shared.openCount == 0) {
                byHandle.remove(handle);
            }
        }
    }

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
    public long open(VirtualFile file, boolean isRoot) {
        return (isRoot ? ofRoot : ofOthers).open(file.name(), file.content());
    }

    /** The content as of {@link #open}; null if it was evicted; the present one for handle 0. */
    public byte[] content(VirtualFile file, long handle) {
        if (handle == 0) {
            return file.content();
        }
        Shared shared = ownerOf(handle).byHandle.get(handle);
        return shared == null ? null : shared.content;
    }

    /** Releases a handle, and with the last one its content. */
    public void release(long handle) {
        ownerOf(handle).release(handle);
    }

    private OpenContents ownerOf(long handle) {
        return handle % 2 == 0 ? ofRoot : ofOthers;
    }
}
