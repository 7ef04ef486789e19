package org.jpmxcfs.fuse.audit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The removals from the history that all nodes carry out: a file of the tree for each. */
public final class Redactions {
    private static final String DIRECTORY = TreePaths.OWN + "/redacted";
    private static final String RECORD = "redaction-";

    private static final Logger LOG = LoggerFactory.getLogger(Redactions.class);

    private final SharedFiles files;
    private final Set<String> unreadable = new HashSet<>(); // names that were logged

    public Redactions(SharedFiles files) {
        this.files = files;
    }

    static boolean isRecord(String name) {
        return name.startsWith(RECORD);
    }

    /** Whether a redaction was recorded after this version of the tree. */
    public static boolean isRecordedAfter(Tree tree, long version) {
        Attributes directory = tree.find(DIRECTORY);
        return directory != null
                && tree.list(directory.inode()).stream()
                        .anyMatch(file -> isRecord(file.name()) && file.version() > version);
    }

    /** All removals, oldest first. Unreadable ones and those of newer versions are left out. */
    List<Redaction> all() throws IOException {
        List<Redaction> found = new ArrayList<>();
        for (String name : files.list(DIRECTORY)) {
            if (isRecord(name) && name.indexOf('.') < 0) {
                read(DIRECTORY + '/' + name).ifPresent(found::add);
            }
        }
        found.sort(Comparator.comparingLong(Redaction::timeMillis));
        return found;
    }

    private Optional<Redaction> read(String path) {
        try {
            Optional<byte[]> record = files.read(path);
            if (record.isEmpty()) {
                return Optional.empty(); // deleted meanwhile
            }
            Redaction redaction = StatusJson.read(record.get(), Redaction.class);
            if (redaction.format() != Redaction.FORMAT) {
                return Optional.empty();
            }
            if (redaction.id() == null
                    || redaction.path() == null
                    || redaction.user() == null
                    || redaction.node() == null) {
                throw new IOException("a part of it is missing");
            }
            return Optional.of(redaction);
        } catch (IOException e) {
            if (unreadable.add(path)) {
                LOG.warn(
                        "{} cannot be read, so what it names stays in the history: {}; delete it,"
                                + " and run 'jpmxcfs history redact' again",
                        path,
                        e.getMessage());
            }
            return Optional.empty();
        }
    }

    public void add(Redaction redaction) throws IOException {
        String path = DIRECTORY + '/' + RECORD + redaction.id();
        files.makeDirectoriesAbove(path);
        files.replace(path, StatusJson.bytes(redaction));
    }
}
