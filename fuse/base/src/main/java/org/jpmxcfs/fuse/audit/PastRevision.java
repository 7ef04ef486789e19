package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.FileIdentity;

/**
 * Identifies the past of a journal. Appending leaves it equal; retention, a snapshot and a
 * redaction change it. Whatever was derived from another revision must not be served.
 *
 * @param files those of the oldest states of journal and archive, and of the archive's newest gap
 * @param redactionCount the redactions that this node has carried out
 */
public record PastRevision(List<FileIdentity> files, int redactionCount) {
    public static PastRevision of(DataDirectory data) throws IOException {
        List<FileIdentity> files =
                Stream.of(data.base(), data.archive().base(), data.archive().gapNote())
                        .map(FileIdentity::of)
                        .toList();
        return new PastRevision(files, RedactedEntries.of(data).count());
    }
}
