package org.jpmxcfs.fuse.history.change;

import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Says that the next changes of some files are an undo or a restore. It is a file of the tree for
 * as long as the undo writes, so that the history of every node and observer shows them as one
 * change by one user, also those that Proxmox's API makes on another node.
 *
 * <p>A killed undo leaves it behind. So it claims only the steps of its own process, and those that
 * do what it expects.
 *
 * <p>The History tab undoes by ordinary requests of its user, and anybody who sees a change can
 * announce its undo. So a note of the tab names no author. It claims only steps that its user is
 * known to have made, and that touch nothing but the planned objects.
 *
 * @param task the request of the undo, with the changes that it takes back
 * @param paths in the form of {@link Names}
 * @param contents for each path, the checksum of the wanted content; null from an earlier release
 * @param edits checksums of the values that {@code pvesh} is about to set; empty if it does not run
 * @param undone null for a restore, and from an earlier release
 */
public record UndoNote(
        int uid,
        int loginUid,
        int pid,
        String program,
        String user,
        String task,
        List<String> paths,
        List<Integer> contents,
        List<Integer> edits,
        UndoneChanges undone) {

    public static final String DIRECTORY = TreePaths.OWN + "/undo";

    /** Earlier releases would take the user of such a note for an author. */
    private static final String TAB_DIRECTORY = DIRECTORY + "/tab";

    private static final String TAB = "jpmxcfs-tab";
    private static final String API_TOOL = "pvesh";

    private static final Duration VALID = Duration.ofMinutes(10);

    /** A file that an undo is going to change. A content is empty where there is no file. */
    public record Intent(String path, Optional<byte[]> present, Optional<byte[]> wanted) {}

    /**
     * The checksums of a step: of its result, and if the file has settings, of its edits and their
     * objects.
     */
    private record Save(
            String path,
            int content,
            Optional<Set<Integer>> edits,
            Optional<Set<Integer>> objects) {}

    /**
     * A step as a part of an undo.
     *
     * @param entry with the undo as its author
     * @param tabNote the inode of the note, if the tab has announced the undo
     */
    public record Claim(Entry entry, Optional<UndoneChanges> undone, OptionalLong tabNote) {}

    /**
     * The note of an undo.
     *
     * @param by its process, with its user and task
     * @param requested the file for which it is about to run {@code pvesh}, if any
     */
    public static UndoNote of(
            Author by, UndoneChanges undone, List<Intent> files, Optional<Intent> requested) {
        return withEdits(
                by, undone, files, requested.map(EditChecksums::expectedEdits).orElse(List.of()));
    }

    /** The note of an undo that a user of the tab is about to send. */
    public static UndoNote ofTab(
            String user, UndoRange range, UndoneChanges undone, List<Intent> files) {
        Set<Integer> edits = new TreeSet<>();
        for (Intent file : files) {
            edits.addAll(EditChecksums.expectedEdits(file));
            EditChecksums.changes(file.path, file.present, file.wanted)
                    .map(EditChecksums::objects)
                    .ifPresent(edits::addAll);
        }
        return withEdits(
                new Author(0, Author.NO_LOGIN, 0, TAB).workingFor(user, range.request()),
                undone,
                files,
                List.copyOf(edits));
    }

    private static UndoNote withEdits(
            Author by, UndoneChanges undone, List<Intent> files, List<Integer> edits) {
        return new UndoNote(
                by.uid(),
                by.loginUid(),
                by.pid(),
                by.program(),
                by.apiUser(),
                by.apiRequest(),
                files.stream().map(Intent::path).toList(),
                files.stream().map(file -> checksum(file.wanted)).toList(),
                edits,
                undone);
    }

    /** Writes it, and returns its path. The caller deletes that when the undo has ended. */
    public String write(SharedFiles files, long nowMillis) throws IOException {
        for (String name : files.list(DIRECTORY)) {
            String written = name.substring(0, Math.max(0, name.indexOf('-')));
            if (written.matches("\\d{1,18}")
                    && nowMillis - Long.parseLong(written) > VALID.toMillis()) {
                files.delete(DIRECTORY + "/" + name);
            }
        }
        String path =
                program.equals(TAB)
                        ? pathForTab(user)
                        : DIRECTORY + "/" + nowMillis + "-" + UUID.randomUUID();
        files.makeDirectoriesAbove(path);
        files.replace(path, StatusJson.bytes(this));
        return path;
    }

    /** Where the note of a user of the tab is. Each has one, so nobody can fill the tree. */
    public static String pathForTab(String user) {
        return TAB_DIRECTORY + "/" + UUID.nameUUIDFromBytes(Names.toBytes(user));
    }

    /**
     * Makes an entry a step of the undo that it belongs to, if any. That depends on its author, who
     * may become known later.
     *
     * @param tree the tree at that entry; the result does not use it
     * @param changed a path that the entry changes
     * @param before its content before that, if it has settings
     */
    public static Function<Entry, Optional<Claim>> attribution(
            long timeMillis, String changed, Optional<Content> before, Tree tree) {
        Map<UndoNote, Attributes> notes = new LinkedHashMap<>();
        for (String directory : List.of(DIRECTORY, TAB_DIRECTORY)) {
            for (Attributes file : validNotes(tree, directory, timeMillis)) {
                PastState.content(tree, directory + "/" + file.name())
                        .flatMap(json -> StatusJson.find(json, UndoNote.class))
                        .filter(note -> note.author().isPresent())
                        .filter(note -> note.paths != null && note.paths.contains(changed))
                        .ifPresent(note -> notes.put(note, file));
            }
        }
        if (notes.isEmpty()) {
            return _ -> Optional.empty();
        }
        Optional<byte[]> after = PastState.content(tree, changed);
        Optional<List<ObjectChange>> changes =
                EditChecksums.changes(changed, before.map(Content::toBytes), after);
        Save save =
                new Save(
                        changed,
                        checksum(after),
                        changes.map(EditChecksums::checksums),
                        changes.map(EditChecksums::objects));
        return entry ->
                notes.keySet().stream()
                        .filter(note -> note.covers(entry, notes.get(note).writer(), save))
                        .findFirst()
                        .map(note -> note.claim(entry, notes.get(note)));
    }

    private static List<Attributes> validNotes(Tree tree, String path, long timeMillis) {
        Attributes directory = tree.find(path);
        if (directory == null || !directory.isDirectory()) {
            return List.of();
        }
        return tree.list(directory.inode()).stream()
                .filter(file -> !file.isDirectory() && !AtomicWrites.isTemporary(file.name()))
                .filter(file -> Math.abs(timeMillis / 1_000 - file.mtime()) < VALID.toSeconds())
                .toList();
    }

    private Claim claim(Entry step, Attributes file) {
        boolean isOfTab = program.equals(TAB);
        return new Claim(
                new Entry(
                        step.index(),
                        step.term(),
                        isOfTab ? step.origin() : file.writer(),
                        step.requestId(),
                        step.timeMillis(),
                        isOfTab ? step.by().workingFor(user, task) : author().orElseThrow(),
                        step.mutation()),
                Optional.ofNullable(undone),
                isOfTab ? OptionalLong.of(file.inode()) : OptionalLong.empty());
    }

    private boolean covers(Entry step, int node, Save save) {
        Author by = step.by();
        boolean isUnknown = by.program().isEmpty(); // nodes of pmxcfs name no program
        boolean mayBeRequest = isUnknown || by.program().equals(API_TOOL);
        if (contents == null || edits == null || contents.size() != paths.size()) {
            return by.pid() == pid || mayBeRequest;
        }
        boolean isWanted = contents.get(paths.indexOf(save.path)) == save.content;
        // Proxmox saves a guest several times for one request, and adds edits of its own.
        boolean isExpected =
                save.edits
                        .filter(all -> all.isEmpty() || edits.stream().anyMatch(all::contains))
                        .isPresent();
        if (program.equals(TAB)) {
            return Programs.isOfProxmox(by)
                    && by.apiUser().equals(user)
                    && isExpected
                    && save.objects.filter(edits::containsAll).isPresent();
        }
        if (step.origin() == node && (by.pid() == pid || (isUnknown && isWanted))) {
            return true;
        }
        return mayBeRequest && !edits.isEmpty() && (isWanted || isExpected);
    }

    /** So short that it does not give a secret away. */
    private static int checksum(Optional<byte[]> content) {
        CRC32C checksum = new CRC32C();
        content.ifPresent(checksum::update);
        return content.isEmpty() ? -1 : (int) checksum.getValue() & 0xFFFF;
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
