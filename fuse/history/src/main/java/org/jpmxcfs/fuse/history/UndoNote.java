package org.jpmxcfs.fuse.history;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Says that the next changes of some files are an undo. It is a file of the tree for as long as the
 * undo writes, so that the history of every node and observer shows them as one change by one user,
 * also those that Proxmox's API makes on another node.
 *
 * @param task the request of the undo, with the changes that it takes back
 * @param paths in the form of {@link Names}
 */
public record UndoNote(
        int uid,
        int loginUid,
        int pid,
        String program,
        String user,
        String task,
        List<String> paths) {

    private static final String DIRECTORY = TreePaths.OWN + "/undo";
    private static final String API_TOOL = "pvesh";

    /** A killed undo leaves its note behind; it must not claim what others do later. */
    private static final Duration VALID = Duration.ofMinutes(10);

    /** Writes it, and returns its path. The caller deletes that when the undo has ended. */
    public String write(SharedFiles files, long nowMillis) throws IOException {
        for (String name : files.list(DIRECTORY)) {
            String written = name.substring(0, Math.max(0, name.indexOf('-')));
            if (written.matches("\\d{1,18}")
                    && nowMillis - Long.parseLong(written) > VALID.toMillis()) {
                files.delete(DIRECTORY + "/" + name);
            }
        }
        String path = DIRECTORY + "/" + nowMillis + "-" + UUID.randomUUID();
        files.makeDirectoriesAbove(path);
        files.replace(path, StatusJson.bytes(this));
        return path;
    }

    /**
     * Makes an entry a step of the undo that it belongs to, if any. That depends on its author, who
     * may become known later.
     *
     * @param tree the tree at that entry; the result does not use it
     * @param changed a path that the entry changes
     */
    public static UnaryOperator<Entry> attribution(long timeMillis, String changed, Tree tree) {
        Attributes directory = tree.find(DIRECTORY);
        if (directory == null || !directory.isDirectory()) {
            return UnaryOperator.identity();
        }
        Map<UndoNote, Integer> writers = new LinkedHashMap<>();
        for (Attributes file : tree.list(directory.inode())) {
            boolean isValid = Math.abs(timeMillis / 1_000 - file.mtime()) < VALID.toSeconds();
            if (isValid && !AtomicWrites.isTemporary(file.name())) {
                PastState.content(tree, DIRECTORY + "/" + file.name())
                        .flatMap(json -> StatusJson.find(json, UndoNote.class))
                        .filter(note -> note.author().isPresent())
                        .ifPresent(note -> writers.put(note, file.writer()));
            }
        }
        return entry ->
                writers.keySet().stream()
                        .filter(note -> note.covers(entry.by(), changed))
                        .findFirst()
                        .map(
                                note ->
                                        new Entry(
                                                entry.index(),
                                                entry.term(),
                                                writers.get(note),
                                                entry.requestId(),
                                                entry.timeMillis(),
                                                note.author().orElseThrow(),
                                                entry.mutation()))
                        .orElse(entry);
    }

    // Nodes of pmxcfs name no program.
    private boolean covers(Author by, String path) {
        return paths != null
                && paths.contains(path)
                && (by.pid() == pid || by.program().equals(API_TOOL) || by.program().isEmpty());
    }

    private Optional<Author> author() {
        if (program == null || user == null || task == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Author(uid, loginUid, pid, program, user, task));
        } catch (IllegalArgumentException notWrittenByThisProgram) {
            return Optional.empty();
        }
    }
}
