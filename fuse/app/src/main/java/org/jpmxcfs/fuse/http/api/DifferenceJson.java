package org.jpmxcfs.fuse.http.api;

import java.util.Arrays;
import java.util.Locale;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.log.model.Names;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The differences of files for one answer, whose total size is limited. */
final class DifferenceJson {
    /** The largest size of both contents for a comparison by line, per file and in total. */
    private static final int FILE_BYTES_MAX = 512 << 10;

    private static final int BYTES_MAX = 2 << 20;

    private final boolean withSecrets;
    private int bytes;

    DifferenceJson(boolean withSecrets) {
        this.withSecrets = withSecrets;
    }

    ObjectNode of(FileDifference whole) {
        boolean isWithheld = !withSecrets && whole.isSecret();
        boolean isHidden = isWithheld || !fits(whole);
        // Masking reads all of the text, so it is left to the files that are shown.
        FileDifference file = isHidden || withSecrets ? whole : whole.masked();
        boolean isMasked =
                !Arrays.equals(file.before(), whole.before())
                        || !Arrays.equals(file.after(), whole.after());
        boolean isBinary = file.isBinary();
        ObjectNode json =
                ApiJson.object()
                        .put("pathBefore", Names.toText(file.pathBefore()))
                        .put("pathAfter", Names.toText(file.pathAfter()))
                        .put("bytesBefore", size(file.before()))
                        .put("bytesAfter", size(file.after()))
                        .put("binary", isBinary)
                        .put("hidden", isHidden)
                        .put("masked", isWithheld || isMasked)
                        .put("unified", isHidden ? "" : String.join("\n", file.unified()) + "\n");
        ArrayNode lines = json.putArray("lines");
        if (!isHidden && !isBinary) {
            file.lines().forEach(line -> add(lines, line));
        }
        return json;
    }

    /** Whether the answer has room for a file, which then takes that room. */
    private boolean fits(FileDifference file) {
        int size =
                (file.before() == null ? 0 : file.before().length)
                        + (file.after() == null ? 0 : file.after().length);
        if (size > FILE_BYTES_MAX || bytes + size > BYTES_MAX) {
            return false;
        }
        bytes += size;
        return true;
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
