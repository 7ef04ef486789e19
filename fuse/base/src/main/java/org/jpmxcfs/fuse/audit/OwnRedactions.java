package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jpmxcfs.fuse.audit.Redaction.Place;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.util.FailureText;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.StoreException;

/**
 * Resolves requests against this node's history, which may reach further than that of the node that
 * was asked. The result is stored before anything is removed, since the text can then no longer be
 * read. One thread.
 */
public final class OwnRedactions {
    /** Adds to a request what a history has beyond it. */
    @FunctionalInterface
    public interface Search {
        Redaction complete(Redaction request, DataDirectory data, ProgressListener progress)
                throws IOException;
    }

    private final DataDirectory data;
    private final Search search;
    private final Map<String, Redaction> pending = new HashMap<>(); // by ID

    OwnRedactions(DataDirectory data, Search search) {
        this.data = data;
        this.search = search;
    }

    /** Searches once for each time that a request becomes due. */
    Redaction of(Redaction request, ProgressListener progress) throws IOException {
        if (!pending.containsKey(request.id())) {
            Path file = fileOf(request);
            Optional<Redaction> stored =
                    Files.exists(file)
                            ? StatusJson.findIn(file, Redaction.class)
                            : Optional.empty();
            // A search that has read the text in a log line may have found another text.
            Redaction known =
                    stored.filter(found -> found.places().stream().allMatch(Place::isInFile))
                            .orElse(request);
            Redaction own = complete(known, progress);
            if (!own.equals(known)) {
                DurableFiles.replace(file, StatusJson.bytes(own), FileTree.OWNER_FILE);
            }
            pending.put(request.id(), own);
        }
        return pending.get(request.id());
    }

    /**
     * Damage in the journal is repaired soon. Without a base, what the request names must still go.
     */
    private Redaction complete(Redaction known, ProgressListener progress) throws IOException {
        try {
            return search.complete(known, data, progress);
        } catch (StoreException | UserException e) {
            LossNote.report(
                    data,
                    "the redaction of %s has removed only what %s found, as the search of this node's history has failed: %s"
                            .formatted(known.path(), known.node(), FailureText.of(e)),
                    Instant.now());
            return known;
        }
    }

    /** Anybody with root may have written the ID, so it is no part of a path. */
    private Path fileOf(Redaction request) {
        UUID name = UUID.nameUUIDFromBytes(request.id().getBytes(StandardCharsets.UTF_8));
        return AuditChain.directoryIn(data.journal()).resolve("redaction-" + name);
    }

    void finish(Redaction request) {
        pending.remove(request.id());
    }
}
