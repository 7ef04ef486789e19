package org.jpmxcfs.fuse.history.view;

import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.PastState;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.Guest;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * One guest from its creation to its destruction, on whichever nodes and under whichever names. The
 * next guest with its id is another one.
 *
 * @param life tells it from all other guests of the same view; a view that is built again may give
 *     it another number
 * @param path its present configuration, or its last one
 * @param name its present or last name; empty if it never had one
 * @param firstIndex the entry that created it, or the oldest state that had it
 * @param endIndex the entry that destroyed it
 */
public record GuestLife(
        long life, GuestPath path, String name, long firstIndex, OptionalLong endIndex) {
    /** A section that the view adds to each guest, with the one setting {@link #NODE}. */
    public static final String LOCATION = "location";

    public static final String NODE = "node";

    public ObjectKey key() {
        return ObjectFile.keyOf(path);
    }

    public boolean isDestroyed() {
        return endIndex.isPresent();
    }

    /** Whether it was there after an entry. */
    public boolean existsAt(long index) {
        return firstIndex <= index && (endIndex.isEmpty() || index < endIndex.getAsLong());
    }

    /** The path of its configuration in a state of the tree; empty if it was not there. */
    public Optional<String> pathIn(Tree tree) {
        return tree.guests().list().stream()
                .map(Guest::path)
                .filter(other -> other.id() == path.id() && existsAt(tree.appliedIndex()))
                .map(GuestPath::toString)
                .findFirst();
    }

    /** What happened to its configuration between two states. */
    public FileDifference between(PastState earlier, PastState later) {
        Optional<String> from = pathIn(earlier.tree());
        Optional<String> to = pathIn(later.tree());
        return new FileDifference(
                from.orElse(path.toString()),
                from.flatMap(earlier::content).orElse(null),
                to.orElse(path.toString()),
                to.flatMap(later::content).orElse(null));
    }

    /** Such as {@code vm 103 db}. */
    @Override
    public String toString() {
        return key() + (name.isEmpty() ? "" : " " + name);
    }
}
