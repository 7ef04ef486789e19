package org.jpmxcfs.fuse.cluster.ordering.authors;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.materializer.history.LateAuthor;

/** Passes encoded reports between ledgers, for tests that decide when that happens. */
public final class DirectExchange {
    private DirectExchange() {}

    /** Gives the news of a node to the other ledgers, which are given by their node's id. */
    public static void publish(int node, Map<Integer, ClaimLedger> ledgers)
            throws MalformedException {
        if (ledgers.get(node).hasNews()) {
            AuthorReport report = AuthorReport.decode(ledgers.get(node).takeReport(true).encode());
            ledgers.forEach((id, ledger) -> {
                if (id != node) {
                    ledger.receive(node, Optional.of(report));
                }
            });
        }
    }

    /** Passes on the authors that a ledger has learned. */
    public static void collect(ClaimLedger ledger, AuthorExchange.Sink journal) throws IOException {
        for (LateAuthor late : ledger.takeAuthors()) {
            journal.add(late);
        }
    }
}
