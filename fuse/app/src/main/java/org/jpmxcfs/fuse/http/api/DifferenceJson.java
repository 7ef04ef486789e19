package org.jpmxcfs.fuse.http.api;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.FileDifference.Line;
import org.jpmxcfs.fuse.history.FileDifference.LineEnding;
import org.jpmxcfs.fuse.history.FileDifference.LineKind;
import org.jpmxcfs.log.model.Names;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The differences of files for one answer, whose size and time are limited. A file has all its
 * lines while there is room for them, and otherwise an excerpt: the lines near those that differ.
 */
final class DifferenceJson {
    /** The largest size of both contents for a list of all lines, per file and in total. */
    private static final int WHOLE_FILE_BYTES_MAX = 512 << 10;

    private static final int WHOLE_BYTES_MAX = 2 << 20;

    /** The total size of the contents that are compared for excerpts: two of the largest files. */
    private static final int EXCERPT_BYTES_MAX = 4 << 20;

    private static final int EXCERPT_LINES_MAX = 10_000;

    private static final String SECRET = "The file is secret in at least one of these versions.";
    private static final String TOO_MUCH =
            "Too much differs to show it all here; 'jpmxcfs diff' shows the lines of this file.";

    private final boolean withSecrets;
    private int wholeBytes;
    private int excerptBytes;
    private int excerptLines;

    DifferenceJson(boolean withSecrets) {
        this.withSecrets = withSecrets;
    }

    ObjectNode of(FileDifference whole) {
        if (!withSecrets && whole.isSecret()) {
            return hidden(whole, true, SECRET);
        }
        int size =
                (whole.before() == null ? 0 : whole.before().length)
                        + (whole.after() == null ? 0 : whole.after().length);
        boolean isExcerpt = size > WHOLE_FILE_BYTES_MAX || wholeBytes + size > WHOLE_BYTES_MAX;
        if (!isExcerpt) {
            wholeBytes += size;
        } else if (excerptBytes + size <= EXCERPT_BYTES_MAX) {
            excerptBytes += size;
        } else {
            return hidden(whole, false, TOO_MUCH);
        }
        // Masking reads all of the text, so it is left to the files that have room.
        FileDifference file = withSecrets ? whole : whole.masked();
        List<Line> lines = file.isBinary() ? List.of() : file.lines();
        BitSet shown = shown(lines, isExcerpt);
        if (isExcerpt) {
            if (excerptLines + shown.cardinality() > EXCERPT_LINES_MAX) {
                return hidden(whole, false, TOO_MUCH);
            }
            excerptLines += shown.cardinality();
        }
        boolean isMasked =
                !Arrays.equals(file.before(), whole.before())
                        || !Arrays.equals(file.after(), whole.after());
        ObjectNode json =
                head(file, false, isMasked)
                        .put("unified", String.join("\n", file.unified()) + "\n");
        addAll(json.putArray("lines"), lines, shown);
        whyNoLines(file).ifPresent(why -> json.put("whyHidden", why));
        return json;
    }

    private static Optional<String> whyNoLines(FileDifference file) {
        if (file.hasRemovedContent()) {
            return Optional.of(
                    "The content of one of these versions was removed from the history.");
        }
        return file.isBinary()
                ? Optional.of("The file is not text in at least one of these versions.")
                : Optional.empty();
    }

    private static ObjectNode hidden(FileDifference file, boolean isMasked, String why) {
        ObjectNode json = head(file, true, isMasked).put("unified", "");
        json.putArray("lines");
        return json.put("whyHidden", why);
    }

    private static ObjectNode head(FileDifference file, boolean isHidden, boolean isMasked) {
        return ApiJson.object()
                .put("pathBefore", Names.toText(file.pathBefore()))
                .put("pathAfter", Names.toText(file.pathAfter()))
                .put("bytesBefore", size(file.before()))
                .put("bytesAfter", size(file.after()))
                .put("binary", file.isBinary())
                .put("hidden", isHidden)
                .put("masked", isMasked);
    }

    /** The indexes of the lines that the answer has. */
    private static BitSet shown(List<Line> lines, boolean isExcerpt) {
        BitSet shown = new BitSet();
        for (int i = 0; i < lines.size(); i++) {
            if (!isExcerpt || lines.get(i).kind() != LineKind.SAME) {
                shown.set(
                        Math.max(0, i - FileDifference.CONTEXT_LINES),
                        Math.min(lines.size(), i + 1 + FileDifference.CONTEXT_LINES));
            }
        }
        return shown;
    }

    private static void addAll(ArrayNode out, List<Line> lines, BitSet shown) {
        int skipped = 0;
        for (int i = 0; i < lines.size(); i++) {
            if (shown.get(i)) {
                add(out, lines.get(i));
            } else if (shown.get(i + 1) || i + 1 == lines.size()) {
                out.addObject().put("kind", "skipped").put("count", skipped + 1);
                skipped = 0;
            } else {
                skipped++;
            }
        }
    }

    private static void add(ArrayNode lines, Line line) {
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
        line.ending()
                .filter(ending -> ending != LineEnding.LF)
                .ifPresent(
                        ending -> json.put("ending", ending == LineEnding.CRLF ? "CRLF" : "none"));
    }

    static Integer size(byte[] content) {
        return content == null ? null : (Integer) content.length;
    }
}
