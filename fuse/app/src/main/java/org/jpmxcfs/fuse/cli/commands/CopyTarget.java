package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cluster.stopped.ReplayCheck;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * The directory or database to which {@code --into} writes a past version.
 *
 * @param treePath the path in the tree that is copied; empty for the whole tree
 */
record CopyTarget(Path location, String treePath, boolean isDatabase) {
    /** Checks the location. Only the whole tree can become a database. */
    static CopyTarget of(Path into, String treePath) throws IOException {
        boolean isDatabase =
                treePath.isEmpty() && into.toString().endsWith(".db") && !Files.isDirectory(into);
        Path location = isDatabase ? OutputFile.ofDatabase(into) : OutputFile.ofDirectory(into);
        return new CopyTarget(location, treePath, isDatabase);
    }

    /**
     * Writes the copy.
     *
     * @param notes receives what the copy lacks although it has succeeded
     */
    OpenPast.Copied write(
            DataDirectory data,
            OpenPast past,
            Moment moment,
            ProgressListener progress,
            Consumer<String> notes)
            throws IOException {
        OpenPast.Copied copied =
                isDatabase
                        ? new OpenPast.Copied(past.writeTo(location, moment, progress), List.of())
                        : past.exportTo(location, treePath, moment, progress);
        if (Files.isDirectory(location.resolve(Names.toText(treePath))) || isDatabase) {
            past.caveatAt(copied.index()).ifPresent(notes);
        }
        if (treePath.isEmpty()) {
            ReplayCheck.RECENT.difference(data, progress).ifPresent(notes);
        }
        return copied;
    }
}
