package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.log.FileIdentity;

/**
 * Identifies the past of a journal. Appending leaves it equal; retention, a snapshot and a
 * redaction change it. Whatever was derived from another revision must not be served.
 *
 * @param base the file of the oldest state
 * @param redactionCount the redactions that this node has carried out
 */
public record PastRevision(FileIdentity base, int redactionCount) {
    public static PastRevision of(DataDirectory data) throws IOException {
        return new PastRevision(FileIdentity.of(data.base()), RedactedEntries.of(data).count());
    }
}
