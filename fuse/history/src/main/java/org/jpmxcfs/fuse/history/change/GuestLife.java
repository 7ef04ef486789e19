package org.jpmxcfs.fuse.history.change;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * One guest from its creation to its destruction, on whichever nodes and under whichever names. The
 * next guest with its id is another one, unless it is this one, brought back.
 *
 * @param life tells it from all other guests of the same view; a view that is built again may give
 *     it another number
 * @param path its present configuration, or its last one
 * @param name its present or last name; empty if it never had one
 * @param periods when it existed, oldest first; several if it was brought back
 */
public record GuestLife(long life, GuestPath path, String name, List<Period> periods) {
    /**
     * A time in which a guest existed.
     *
     * @param firstIndex the entry that created it, or the oldest state that had it
     * @param endIndex the entry that destroyed it
     */
    public record Period(long firstIndex, OptionalLong endIndex) {
        boolean contains(long index) {
            return firstIndex <= index && index < endIndex.orElse(Long.MAX_VALUE);
        }
    }

    /** A section that the view adds to each guest, with the one setting {@link #NODE}. */
    public static final String LOCATION = "location";

    public static final String NODE = "node";

    /** The section under which {@code blame} lists a guest's uid, which is no setting. */
    public static final String IDENTITY = "identity";

    public GuestLife {
        periods = List.copyOf(periods);
    }

    public long firstIndex() {
        return periods.getFirst().firstIndex();
    }

    /** The entry that destroyed it; empty while it exists. */
    public OptionalLong endIndex() {
        return periods.getLast().endIndex();
    }

    public ObjectKey key() {
        return ObjectFile.keyOf(path);
    }

    public boolean isDestroyed() {
        return endIndex().isPresent();
    }

    /** Whether it was there after an entry. */
    public boolean existsAt(long index) {
        return periods.stream().anyMatch(period -> period.contains(index));
    }

    /** Its configuration after an entry; empty if it was not there. */
    public Optional<PathVersion> fileAt(OpenPast past, long index, ProgressListener progress)
            throws IOException {
        if (!existsAt(index)) {
            return Optional.empty();
        }
        Optional<PathVersion> followed =
                new PastFiles(past.timeline(), progress)
                        .underAnyName(path.toString(), index)
                        .filter(this::isConfiguration);
        if (followed.isPresent()) {
            return followed;
        }
        // It has come to its node by other means than a rename, such as a transfer.
        try (PastState then = past.at(index, progress)) {
            return Optional.ofNullable(then.guests().get(path.id()))
                    .map(GuestPath::toString)
                    .map(name -> new PathVersion(name, then.content(name)));
        }
    }

    private boolean isConfiguration(PathVersion node) {
        GuestPath other = GuestPath.parse(node.path());
        return other != null && other.id() == path.id() && !node.isDirectory();
    }

    /** What happened to its configuration from one entry to another. */
    public FileDifference between(OpenPast past, long first, long last, ProgressListener progress)
            throws IOException {
        Optional<PathVersion> from = fileAt(past, first, progress);
        Optional<PathVersion> to = fileAt(past, last, progress);
        return new FileDifference(
                from.map(PathVersion::path).orElse(path.toString()),
                from.flatMap(PathVersion::content).orElse(null),
                to.map(PathVersion::path).orElse(path.toString()),
                to.flatMap(PathVersion::content).orElse(null));
    }

    /** Such as {@code vm 103 db}. */
    @Override
    public String toString() {
        return key() + (name.isEmpty() ? "" : " " + name);
    }
}
