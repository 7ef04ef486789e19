package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.util.List;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.status.Measured;
import org.jpmxcfs.fuse.status.Unit;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.OverwrittenChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.Attributes;

/** What the state of a leader has taken away. If that was a removal, the last four are null. */
public record SupersededChange(
        long at,
        @Measured(Unit.EPOCH_MILLIS) long timeMillis,
        String leader,
        String path,
        boolean removed,
        String node,
        @Measured(Unit.EPOCH_MILLIS) Long changedMillis,
        Boolean directory,
        Integer bytes) {

    /** All of them at or below a path. */
    public static List<SupersededChange> in(OpenPast past, String path, ProgressListener progress)
            throws IOException {
        OverwrittenChange.Found found = OverwrittenChange.in(past.timeline(), progress);
        return found.changes().stream()
                .filter(overwritten -> overwritten.change().isIn(path))
                .map(overwritten -> of(overwritten, found.nodes()))
                .toList();
    }

    private static SupersededChange of(OverwrittenChange.Logged overwritten, NodeNames nodes) {
        Attributes changed = overwritten.change().changed().orElse(null);
        return new SupersededChange(
                overwritten.index(),
                overwritten.timeMillis(),
                nodes.of(overwritten.leader()),
                Names.toText(overwritten.change().path()),
                changed == null,
                changed == null ? null : nodes.of(changed.writer()),
                changed == null ? null : (Long) (changed.mtime() * 1_000),
                changed == null ? null : (Boolean) changed.isDirectory(),
                changed == null ? null : (Integer) changed.size());
    }
}
