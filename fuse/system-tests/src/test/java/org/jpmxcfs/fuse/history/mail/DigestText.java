package org.jpmxcfs.fuse.history.mail;

import java.io.IOException;
import java.time.ZoneOffset;
import java.util.List;
import org.jpmxcfs.fuse.history.service.HistoryService;
import org.jpmxcfs.materializer.history.ProgressListener;

/** The text of a mail, for tests of other packages. */
public final class DigestText {
    private DigestText() {}

    /** The lines of a mail about all changes so far. */
    public static List<String> of(HistoryService history) throws IOException {
        Digest digest =
                new Digest(
                        "node1",
                        false,
                        ZoneOffset.UTC,
                        new MailLedger.Reported(0, 0, List.of()),
                        System.currentTimeMillis(),
                        List.of());
        history.visit(ProgressListener.NONE, digest::read);
        return digest.lines();
    }
}
