package org.jpmxcfs.fuse.proxmox.objects;

import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The versions of files that this thread has parsed last. Each rule of an undo reads the same two
 * or three versions by itself, which would otherwise parse them a dozen times.
 *
 * <p>The references are weak, so that neither large files nor secrets stay in memory.
 */
final class RecentFiles {
    private static final int COUNT_MAX = 8;
    private static final ThreadLocal<Deque<WeakReference<Parsed>>> NEWEST_FIRST =
            ThreadLocal.withInitial(ArrayDeque::new);

    private record Parsed(String path, Optional<String> text, ObjectFile file) {}

    private RecentFiles() {}

    /** The file with this path and text. It is parsed unless it is among the recent ones. */
    static ObjectFile find(String path, Optional<String> text, Supplier<ObjectFile> parser) {
        Deque<WeakReference<Parsed>> recent = NEWEST_FIRST.get();
        for (WeakReference<Parsed> reference : recent) {
            Parsed known = reference.get();
            if (known != null && known.path().equals(path) && known.text().equals(text)) {
                return known.file();
            }
        }
        ObjectFile file = parser.get();
        recent.addFirst(new WeakReference<>(new Parsed(path, text, file)));
        if (recent.size() > COUNT_MAX) {
            recent.removeLast();
        }
        return file;
    }
}
