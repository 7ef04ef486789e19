package org.jpmxcfs.fuse.past;

import java.io.IOException;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.Optional;
import org.jpmxcfs.fuse.files.ClusterIdFile;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;

/**
 * The state transfer that gave this node the tree of another installation: it joined a cluster, or
 * its database was replaced. The earlier states were never those of today's cluster.
 */
public record TreeReplacement(long index, long timeMillis) {
    /** Empty if the state after an entry is of today's tree. A CA that is renewed replaces none. */
    static Optional<TreeReplacement> after(Timeline timeline, long index) throws IOException {
        Optional<PathChange> last =
                timeline.history(ProgressListener.NONE).transfers().stream()
                        .filter(transfer -> transfer.index() > index && writesIdentity(transfer))
                        .reduce((_, later) -> later);
        return last.isEmpty() || hasSameIdentity(timeline, index, last.get().index())
                ? Optional.empty()
                : Optional.of(new TreeReplacement(last.get().index(), last.get().timeMillis()));
    }

    private static boolean writesIdentity(PathChange transfer) {
        return !transfer.takeover().isOfDamage()
                && ClusterIdFile.IDENTIFYING.stream()
                        .anyMatch(transfer.takeover().sizes()::containsKey);
    }

    /** The first file that both states have decides. */
    private static boolean hasSameIdentity(Timeline timeline, long earlier, long later)
            throws IOException {
        PastFiles files = new PastFiles(timeline, ProgressListener.NONE);
        for (String path : ClusterIdFile.IDENTIFYING) {
            Optional<byte[]> before = known(files.at(path, earlier));
            Optional<byte[]> after = known(files.at(path, later));
            if (before.isPresent() && after.isPresent()) {
                return Arrays.equals(before.get(), after.get());
            }
        }
        return false;
    }

    private static Optional<byte[]> known(Optional<PathVersion> file) {
        return file.flatMap(PathVersion::content).filter(content -> !RemovedContent.isIn(content));
    }

    /** What it means for an earlier time. */
    public String words(ZoneId zone) {
        return "the given time is before this node joined its cluster or got another database (%s), so it had another tree then"
                .formatted(TimeText.withZone(timeMillis, zone));
    }
}
