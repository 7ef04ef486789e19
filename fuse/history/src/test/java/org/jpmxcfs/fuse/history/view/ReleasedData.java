package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.jpmxcfs.fuse.data.DataDirectory;

/** The recorded data directories of released versions. */
public final class ReleasedData {
    private ReleasedData() {}

    /** Unpacks the data directory of a release into an empty directory. */
    public static DataDirectory unpack(String release, Path directory) throws IOException {
        String name = "/released/data-" + release + ".zip";
        try (ZipInputStream files =
                new ZipInputStream(ReleasedData.class.getResourceAsStream(name))) {
            for (ZipEntry file = files.getNextEntry(); file != null; file = files.getNextEntry()) {
                if (file.isDirectory()) {
                    Files.createDirectories(directory.resolve(file.getName()));
                } else {
                    Files.copy(files, directory.resolve(file.getName()));
                }
            }
        }
        return new DataDirectory(directory);
    }
}
