package org.jpmxcfs.fuse.history;

import com.github.difflib.DiffUtils;
import com.github.difflib.UnifiedDiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.ChangeDelta;
import com.github.difflib.patch.Chunk;
import com.github.difflib.patch.Patch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.SecretSettings.ScannedLine;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.RemovedContent;

/**
 * A file that differs between two moments.
 *
 * @param before its content at the earlier moment; null if it did not exist
 * @param after its content at the later moment; null if it did not exist
 */
public record FileDifference(String pathBefore, byte[] before, String pathAfter, byte[] after) {
    /** The unchanged lines that are shown on each side of a change. */
    public static final int CONTEXT_LINES = 3;

    private static final String NO_NEWLINE = "\n\\ No newline at end of file";
    private static final int EDITS_MAX = 5_000;
    private static final int COMPARISONS_MAX = 250_000_000;
    private static final String NOTHING = "/dev/null";
    private static final String CHANGED = " (changed)";

    /** Whether the file is a secret as a whole, in one of its versions. */
    public boolean isSecret() {
        return Secrets.isSecretFile(pathBefore, before) || Secrets.isSecretFile(pathAfter, after);
    }

    /** Whether one of the contents is not valid UTF-8 text, or was removed from the history. */
    public boolean isBinary() {
        return isBinary(before) || isBinary(after);
    }

    /** Whether one of the contents was removed from the history. */
    public boolean hasRemovedContent() {
        return isRemoved(before) || isRemoved(after);
    }

    private static boolean isBinary(byte[] content) {
        return content != null && !Names.isText(content) || isRemoved(content);
    }

    private static boolean isRemoved(byte[] content) {
        return content != null && RemovedContent.isIn(content);
    }

    /** The same difference without its {@link Secrets}. A secret that has changed says so. */
    public FileDifference masked() {
        if (isSecret()) {
            String mask = SecretSettings.MASK;
            boolean isChanged = before != null && !Arrays.equals(before, after);
            return new FileDifference(
                    pathBefore,
                    before == null ? null : Names.toBytes(mask + '\n'),
                    pathAfter,
                    after == null ? null : Names.toBytes(mask + (isChanged ? CHANGED : "") + '\n'));
        }
        List<ScannedLine> linesBefore = linesOf(before);
        Set<String> old = linesBefore.stream().map(ScannedLine::text).collect(Collectors.toSet());
        Set<String> oldMasked =
                linesBefore.stream().map(ScannedLine::masked).collect(Collectors.toSet());
        StringBuilder text = new StringBuilder();
        for (ScannedLine line : linesOf(after)) {
            String masked = line.masked();
            text.append(masked)
                    .append(!old.contains(line.text()) && oldMasked.contains(masked) ? CHANGED : "")
                    .append(line.end());
        }
        return new FileDifference(
                pathBefore,
                before == null ? null : SecretSettings.masked(before),
                pathAfter,
                after == null ? null : Names.toBytes(text.toString()));
    }

    private static List<ScannedLine> linesOf(byte[] content) {
        return content == null ? List.of() : SecretSettings.lines(Names.ofBytes(content));
    }

    /** The lines in the format of {@code diff -u}; empty if there is no difference. */
    public List<String> unified() {
        if (Arrays.equals(before, after)) {
            return List.of();
        }
        String from = before == null ? NOTHING : "a/" + Printable.name(pathBefore);
        String to = after == null ? NOTHING : "b/" + Printable.name(pathAfter);
        if (hasRemovedContent()) {
            return List.of(
                    "Files %s and %s differ; a content was removed from the history"
                            .formatted(from, to));
        }
        if (isBinary()) {
            return List.of("Binary files " + from + " and " + to + " differ");
        }
        List<String> old = patchLines(before);
        List<String> lines =
                UnifiedDiffUtils.generateUnifiedDiff(
                        from, to, old, patch(old, patchLines(after)), CONTEXT_LINES);
        // An empty range refers to the line before it; the library's number is one too high.
        lines.replaceAll(
                line -> line.startsWith("@@ ") ? line.replaceAll("([-+])1,0 ", "$10,0 ") : line);
        // An empty file that was created or deleted has no lines that differ.
        return lines.isEmpty() ? List.of("--- " + from, "+++ " + to) : lines;
    }

    /**
     * The differing lines. Myers' algorithm takes memory by the square of the edits, and at worst
     * time by the edits times the lines. Beyond a limit of either, all from the first to the last
     * differing line is one difference.
     */
    private static Patch<String> patch(List<String> old, List<String> now) {
        int shorter = Math.min(old.size(), now.size());
        int start = 0;
        while (start < shorter && old.get(start).equals(now.get(start))) {
            start++;
        }
        int end = 0;
        while (end < shorter - start
                && old.get(old.size() - 1 - end).equals(now.get(now.size() - 1 - end))) {
            end++;
        }
        List<String> removed = old.subList(start, old.size() - end);
        List<String> added = now.subList(start, now.size() - end);
        int editsMax =
                Math.min(EDITS_MAX, COMPARISONS_MAX / Math.max(1, removed.size() + added.size()));
        if (Math.abs(removed.size() - added.size()) <= editsMax) {
            try {
                return DiffUtils.diff(old, now, new EditLimit(editsMax));
            } catch (CancellationException tooManyEdits) {
                // The coarse difference below is correct, too.
            }
        }
        Patch<String> patch = new Patch<>();
        patch.addDelta(new ChangeDelta<>(new Chunk<>(start, removed), new Chunk<>(start, added)));
        return patch;
    }

    /** Cancels a comparison, which takes one step for each edit. */
    private record EditLimit(int editsMax) implements DiffAlgorithmListener {
        @Override
        public void diffStart() {}

        @Override
        public void diffStep(int edits, int max) {
            if (edits > editsMax) {
                throw new CancellationException();
            }
        }

        @Override
        public void diffEnd() {}
    }

    // A last line without a line feed differs from the same line with one, and is marked.
    private static List<String> patchLines(byte[] content) {
        if (content == null || content.length == 0) {
            return List.of();
        }
        String text = new String(content, StandardCharsets.UTF_8);
        List<String> lines = new ArrayList<>(List.of(text.split("\n", -1)));
        String last = lines.remove(lines.size() - 1);
        if (!last.isEmpty()) {
            lines.add(last + NO_NEWLINE);
        }
        return lines;
    }

    public enum LineKind {
        SAME,
        REMOVED,
        ADDED
    }

    public enum LineEnding {
        LF(""),
        CRLF("\r"),
        NONE(NO_NEWLINE);

        private final String inPatch;

        LineEnding(String inPatch) {
            this.inPatch = inPatch;
        }
    }

    /**
     * A line with its numbers in both versions, from 1; 0 where it is not there.
     *
     * @param ending present if the other version has this text with another ending in its place
     */
    public record Line(
            LineKind kind, int before, int after, String text, Optional<LineEnding> ending) {}

    /** All lines of both versions in order, for display side by side. They match the patch. */
    public List<Line> lines() {
        List<String> old = patchLines(before);
        List<Line> lines = new ArrayList<>();
        int oldCount = 0; // lines of each version that are in the list
        int newCount = 0;
        for (AbstractDelta<String> delta : patch(old, patchLines(after)).getDeltas()) {
            while (oldCount < delta.getSource().getPosition()) {
                String line = old.get(oldCount);
                lines.add(line(LineKind.SAME, ++oldCount, ++newCount, line, Set.of()));
            }
            Set<String> removed = new HashSet<>(delta.getSource().getLines());
            Set<String> added = new HashSet<>(delta.getTarget().getLines());
            for (String line : delta.getSource().getLines()) {
                lines.add(line(LineKind.REMOVED, ++oldCount, 0, line, added));
            }
            for (String line : delta.getTarget().getLines()) {
                lines.add(line(LineKind.ADDED, 0, ++newCount, line, removed));
            }
        }
        while (oldCount < old.size()) {
            String line = old.get(oldCount);
            lines.add(line(LineKind.SAME, ++oldCount, ++newCount, line, Set.of()));
        }
        return lines;
    }

    /** Splits a line of a patch. The other version has the lines {@code others} in its place. */
    private static Line line(
            LineKind kind, int before, int after, String ended, Set<String> others) {
        LineEnding ending =
                ended.endsWith(NO_NEWLINE)
                        ? LineEnding.NONE
                        : ended.endsWith("\r") ? LineEnding.CRLF : LineEnding.LF;
        String text = ended.substring(0, ended.length() - ending.inPatch.length());
        boolean differs =
                !others.isEmpty()
                        && Stream.of(LineEnding.values())
                                .anyMatch(it -> it != ending && others.contains(text + it.inPatch));
        return new Line(
                kind, before, after, text, differs ? Optional.of(ending) : Optional.empty());
    }
}
