package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.backup.BackupTarget;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cluster.stopped.ReplayCheck;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.log.util.DiskNames;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.Backups;

/**
 * The directory or database to which {@code --into} writes a past version.
 *
 * @param treePath the path in the tree that is copied; empty for the whole tree
 */
record CopyTarget(Path location, String treePath, boolean isDatabase) {
    /** Checks the location. Only the whole tree can become a database. */
    static CopyTarget of(Path into, String treePath, DataDirectory source) throws IOException {
        boolean isDatabase =
                treePath.isEmpty() && into.toString().endsWith(".db") && !Files.isDirectory(into);
        Path location =
                isDatabase ? OutputFile.ofDatabase(into, source) : OutputFile.ofDirectory(into);
        return new CopyTarget(location, treePath, isDatabase);
    }

    /**
     * A copy that was written.
     *
     * @param warnings what the copy may lack although it has succeeded, and where a former file is
     *     kept
     */
    record Written(Path path, OpenPast.Copied copied, List<String> warnings) {}

    Written write(RecordingCheck recording, OpenPast past, Moment wanted, ProgressListener progress)
            throws IOException {
        PastMoment moment = past.locate(wanted, recording);
        Moment entry = Moment.after(moment.index());
        List<String> warnings = new ArrayList<>();
        OpenPast.Copied copied;
        if (isDatabase) {
            BackupTarget.Outcome<Long> outcome =
                    new BackupTarget(location, BackupTarget.Format.EXPORT)
                            .write(copy -> writeDatabase(past, copy, entry, progress));
            outcome.notice().ifPresent(warnings::add);
            copied = new OpenPast.Copied(outcome.result(), List.of());
        } else {
            copied = moment.read(() -> past.exportTo(location, treePath, entry, progress));
        }
        Path path = location.resolve(DiskNames.toPath(treePath));
        warnings.addAll(
                isDatabase || Files.isDirectory(path)
                        ? moment.warningsOfDirectory(treePath)
                        : moment.warnings(treePath));
        if (treePath.isEmpty()) {
            ReplayCheck.RECENT.difference(recording.data(), progress).ifPresent(warnings::add);
        }
        return new Written(path, copied, warnings);
    }

    /**
     * A change ends before Proxmox releases its lock. No holder of a past lock will release it, so
     * it would block writers for two minutes after the start from this database.
     */
    private static long writeDatabase(
            OpenPast past, Path database, Moment entry, ProgressListener progress)
            throws IOException {
        long index = past.writeTo(database, entry, progress);
        Backups.removeLocks(database);
        return index;
    }
}
