package org.jpmxcfs.materializer.sqlite;

import java.util.List;
import java.util.stream.IntStream;
import org.jpmxcfs.log.model.Limits;

/**
 * A file that a database holds and its tree lacks. All strings have the form of {@link
 * org.jpmxcfs.log.model.Names}.
 *
 * @param label what messages call it: its path, or its name and inode if it has no path
 * @param path where a repair puts it
 * @param spare where a repair puts it if that path or its guest's id is taken
 */
public record SkippedFile(long inode, String label, String path, String spare) {
    /** The directory for files without a place. It is private, because they may be secrets. */
    public static final String LOST = "priv/lost+found";

    /** The paths of the pieces into which a file above the maximum size is split. */
    public List<String> pieces(int size) {
        return IntStream.rangeClosed(1, Math.ceilDiv(size, Limits.FILE_BYTES_MAX))
                .mapToObj(number -> "%s.part%03d".formatted(spare, number))
                .toList();
    }

    SkippedFile atSpare() {
        return new SkippedFile(inode, label, spare, spare);
    }
}
