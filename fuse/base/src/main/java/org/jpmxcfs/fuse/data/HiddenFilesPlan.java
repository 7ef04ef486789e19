package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Limits;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.HiddenFilesCopy;
import org.jpmxcfs.materializer.sqlite.RowRepair.Move;
import org.jpmxcfs.materializer.sqlite.SkippedFile;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * Puts the hidden files that a node has kept into its tree, as ordinary changes. It changes no file
 * that the tree has: a file whose path or guest id is taken goes to {@link SkippedFile#LOST}. A
 * file that is there already is left out, so an interrupted repair can be repeated. Owned by one
 * thread.
 */
public final class HiddenFilesPlan {
    /** Leaves room for the ending of a temporary file, even if the path is one name. */
    private static final int PATH_BYTES_MAX = Limits.NAME_BYTES_MAX - 32;

    private final SharedFiles tree;
    private final Set<Long> guests = new HashSet<>();
    private final NavigableMap<String, byte[]> contents = new TreeMap<>();
    private final List<Move> moves = new ArrayList<>();

    /** Plans, and changes nothing. */
    public HiddenFilesPlan(List<HiddenFilesCopy> copies, SharedFiles tree) throws IOException {
        this.tree = tree;
        GuestIds.of(tree).paths().forEach(guest -> guests.add(guest.id()));
        for (HiddenFilesCopy copy : copies) {
            for (SkippedFile file : copy.files()) {
                add(file, copy.content(file));
            }
        }
    }

    public List<Move> moves() {
        return List.copyOf(moves);
    }

    private void add(SkippedFile file, byte[] content) throws IOException {
        if (content.length > Limits.FILE_BYTES_MAX) {
            int from = 0;
            for (String piece : file.pieces(content.length)) {
                int to = Math.min(from + Limits.FILE_BYTES_MAX, content.length);
                put(file, piece, Arrays.copyOfRange(content, from, to));
                from = to;
            }
            return;
        }
        String path = file.path();
        GuestPath guest = GuestPath.parse(path);
        boolean hasPlace =
                path.length() <= PATH_BYTES_MAX
                        && hasNoFileAbove(path)
                        && (holds(path, content)
                                || (isFree(path) && (guest == null || guests.add(guest.id()))));
        put(file, hasPlace ? path : file.spare(), content);
    }

    private void put(SkippedFile file, String wanted, byte[] content) throws IOException {
        String path = wanted;
        while (!holds(path, content) && !isFree(path)) {
            path += "+";
        }
        if (isFree(path)) {
            contents.put(path, content);
            moves.add(new Move(file.label(), path));
        }
    }

    private boolean holds(String path, byte[] content) throws IOException {
        Optional<byte[]> present =
                contents.containsKey(path)
                        ? Optional.of(contents.get(path))
                        : tree.readIfFile(path);
        return present.isPresent() && Arrays.equals(present.get(), content);
    }

    private boolean isFree(String path) throws IOException {
        String next = contents.ceilingKey(path + "/");
        return !contents.containsKey(path)
                && (next == null || !next.startsWith(path + "/"))
                && tree.kind(path) == SharedFiles.Kind.NOTHING;
    }

    private boolean hasNoFileAbove(String path) throws IOException {
        for (int end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1)) {
            String above = path.substring(0, end);
            if (contents.containsKey(above) || tree.kind(above) == SharedFiles.Kind.FILE) {
                return false;
            }
        }
        return true;
    }

    /** Writes the files. */
    public void carryOut() throws IOException {
        for (Move move : moves) {
            String path = move.to();
            tree.makeDirectoriesAbove(path);
            if (tree.kind(path) != SharedFiles.Kind.NOTHING) {
                throw new UserException(
                        Printable.name(path) + " was created meanwhile; run the repair again");
            }
            tree.replace(path, contents.get(path));
        }
    }
}
