package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.audit.AuditChain;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;

/** The redactions that this node has carried out, with the entries of its own journal. */
public final class RedactedEntries {
    private static final String FILE = "redacted.json";

    private final Path file;
    private final List<Redacted> all;

    /**
     * A {@link Redaction} that was carried out, with the entries that have no content any more.
     *
     * @param texts null if an older version has done it, which removes contents only
     */
    public record Redacted(
            String id,
            String path,
            String user,
            String node,
            long timeMillis,
            List<Long> indexes,
            List<TextRemoval.Text> texts) {
        public Redacted {
            indexes = indexes == null ? List.of() : List.copyOf(indexes);
        }
    }

    private record Stored(List<Redacted> redacted) {}

    private RedactedEntries(Path file, List<Redacted> all) {
        this.file = file;
        this.all = new ArrayList<>(all);
    }

    public static RedactedEntries of(DataDirectory data) throws IOException {
        Path file = AuditChain.directoryIn(data.journal()).resolve(FILE);
        // If it is damaged, the redactions are carried out again.
        Optional<Stored> stored =
                Files.exists(file) ? StatusJson.findIn(file, Stored.class) : Optional.empty();
        return new RedactedEntries(file, stored.map(Stored::redacted).orElse(List.of()));
    }

    public int count() {
        return all.size();
    }

    public List<String> ids() {
        return all.stream().map(Redacted::id).toList();
    }

    public boolean has(Redaction redaction) {
        return all.stream()
                .filter(redacted -> redacted.id().equals(redaction.id()))
                .anyMatch(redacted -> redacted.texts() != null || redaction.texts() == null);
    }

    /** The removal of the texts of all of them. */
    public TextRemoval texts() {
        return new TextRemoval(
                all.stream()
                        .filter(redacted -> redacted.texts() != null)
                        .flatMap(redacted -> redacted.texts().stream())
                        .toList());
    }

    /** By the index of each change that has lost its content, as a history lists it. */
    public Map<Long, Redacted> byChange(LiveHistory history) throws IOException {
        Map<Long, Redacted> found = new HashMap<>();
        for (Redacted redacted : all) {
            String path = Names.ofText(redacted.path());
            for (long entry : redacted.indexes()) {
                PathChange change = history.changeWith(path, entry);
                if (change != null) {
                    found.put(change.index(), redacted);
                }
            }
        }
        return found;
    }

    void add(Redaction redaction, Collection<Long> indexes, TextRemoval texts) throws IOException {
        all.add(
                new Redacted(
                        redaction.id(),
                        redaction.path(),
                        redaction.user(),
                        redaction.node(),
                        redaction.timeMillis(),
                        List.copyOf(indexes),
                        texts.texts()));
        DurableFiles.replace(file, StatusJson.bytes(new Stored(all)));
    }
}
