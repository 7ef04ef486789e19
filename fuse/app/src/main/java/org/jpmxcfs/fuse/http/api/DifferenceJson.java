package org.jpmxcfs.fuse.http.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.function.UnaryOperator;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;

/** The differences of files for one answer, whose total size is limited. */
final class DifferenceJson {
    /** The largest size of both contents for a comparison by line, per file and in total. */
    private static final int FILE_BYTES_MAX = 512 << 10;

    private static final int BYTES_MAX = 2 << 20;

    private final boolean showsPrivate;
    private final UnaryOperator<FileDifference> mask;
    private int bytes;

    /**
     * Private files stay hidden unless the requested path is private itself.
     *
     * @param mask is applied only to the files that are shown, since it reads all of their text
     */
    DifferenceJson(String askedFor, UnaryOperator<FileDifference> mask) {
        this.mask = mask;
        showsPrivate = TreePaths.isSecret(askedFor);
    }

    ObjectNode of(FileDifference whole) {
        boolean isHidden = isHidden(whole);
        FileDifference file = isHidden ? whole : mask.apply(whole);
        boolean isBinary = file.isBinary();
        ObjectNode json =
                ApiJson.object()
                        .put("pathBefore", Names.toText(file.pathBefore()))
                        .put("pathAfter", Names.toText(file.pathAfter()))
                        .put("bytesBefore", size(file.before()))
                        .put("bytesAfter", size(file.after()))
                        .put("binary", isBinary)
                        .put("hidden", isHidden)
                        .put("unified", isHidden ? "" : String.join("\n", file.unified()) + "\n");
        ArrayNode lines = json.putArray("lines");
        if (!isHidden && !isBinary) {
            file.lines().forEach(line -> add(lines, line));
        }
        return json;
    }

    private boolean isHidden(FileDifference file) {
        boolean isPrivate =
                TreePaths.isSecret(file.pathBefore()) || TreePaths.isSecret(file.pathAfter());
        int size =
                (file.before() == null ? 0 : file.before().length)
                        + (file.after() == null ? 0 : file.after().length);
        boolean isLong = size > FILE_BYTES_MAX || bytes + size > BYTES_MAX;
        if (isPrivate && !showsPrivate || isLong) {
            return true;
        }
        bytes += size;
        return false;
    }

    private static void add(ArrayNode lines, FileDifference.Line line) {
        ObjectNode json =
                lines.addObject()
                        .put("kind", line.kind().name().toLowerCase(Locale.ROOT))
                        .put("text", line.text());
        if (line.before() > 0) {
            json.put("before", line.before());
        }
        if (line.after() > 0) {
            json.put("after", line.after());
        }
    }

    static Integer size(byte[] content) {
        return content == null ? null : (Integer) content.length;
    }
}
