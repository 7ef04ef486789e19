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
    private static final ThreadLocal<Deque<Parsed>> NEWEST_FIRST =
            ThreadLocal.withInitial(ArrayDeque::new);

    private record Parsed(String path, WeakReference<ObjectFile> file) {}

    private RecentFiles() {}

    /** The file with this path and text. It is parsed unless it is among the recent ones. */
    static ObjectFile find(String path, Optional<String> text, Supplier<ObjectFile> parser) {
        Deque<Parsed> recent = NEWEST_FIRST.get();
        for (Parsed parsed : recent) {
            ObjectFile known = parsed.path().equals(path) ? parsed.file().get() : null;
            if (known != null && known.text().equals(text)) {
                return known;
            }
        }
        ObjectFile file = parser.get();
        recent.addFirst(new Parsed(path, new WeakReference<>(file)));
        if (recent.size() > COUNT_MAX) {
            recent.removeLast();
        }
        return file;
    }
}
