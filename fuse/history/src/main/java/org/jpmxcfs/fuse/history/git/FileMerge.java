package org.jpmxcfs.fuse.history.git;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.history.undo.reversal.SettingMerge;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;

/**
 * The three-way merge of one file: by setting if it has objects, otherwise by line. A content is
 * null where there is no file.
 *
 * @param content with conflict markers if there is a conflict and both sides have the file
 * @param conflict the reason, if there is one
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record FileMerge(byte[] content, Optional<String> conflict) {
    private static final Pattern MARKER = Pattern.compile("(?md)^(<{7}|>{7})( |\r?$)");
    private static final String BOTH = "both sides have changed ";

    public static boolean hasMarkers(byte[] content) {
        return MARKER.matcher(Names.ofBytes(content)).find();
    }

    static FileMerge of(Git git, String path, byte[] base, byte[] ours, byte[] theirs)
            throws IOException {
        // What they have masked or unmasked since the base is no change of theirs.
        byte[] common = MaskedSecrets.maskedAsIn(theirs, base, base);
        byte[] own = MaskedSecrets.maskedAsIn(theirs, base, ours);
        if (Arrays.equals(common, own) || Arrays.equals(own, theirs)) {
            return clean(theirs);
        } else if (Arrays.equals(common, theirs)) {
            return clean(own);
        } else if (own == null || theirs == null) {
            return conflict(own, theirs, "one side has deleted it, and the other has changed it");
        }
        Git.Merged byLine = git.merge(common, own, theirs);
        if (!ObjectFile.hasObjects(path)) {
            return new FileMerge(
                    byLine.content(),
                    byLine.isClean() ? Optional.empty() : Optional.of(BOTH + "the same lines"));
        } else if (common == null) {
            return isEquivalent(path, own, theirs)
                    ? clean(theirs)
                    : conflict(own, theirs, "both sides have created it");
        }
        Optional<ObjectFile> before = read(path, common);
        Optional<ObjectFile> one = read(path, own);
        Optional<ObjectFile> other = read(path, theirs);
        if (before.isEmpty() || one.isEmpty() || other.isEmpty()) {
            return conflict(own, theirs, BOTH + "it, and a version cannot be read as settings");
        }
        Optional<ObjectFile> spelling =
                byLine.isClean() ? read(path, byLine.content()) : Optional.empty();
        return bySetting(before.get(), one.get(), other.get(), spelling);
    }

    /**
     * Merges files with objects.
     *
     * @param byLine the merge by line, which keeps the order and the comments of both sides. It is
     *     taken only if it has the right settings.
     */
    private static FileMerge bySetting(
            ObjectFile base, ObjectFile ours, ObjectFile theirs, Optional<ObjectFile> byLine) {
        boolean hasOwnLines = !ours.otherLines().equals(base.otherLines());
        SettingMerge merge =
                hasOwnLines
                        ? SettingMerge.of(base, theirs, ours)
                        : SettingMerge.of(base, ours, theirs);
        byte[] withOurs = contentOf(hasOwnLines ? merge.withTheirs() : merge.withOurs());
        byte[] withTheirs = contentOf(hasOwnLines ? merge.withOurs() : merge.withTheirs());
        if (!merge.conflicts().isEmpty()) {
            return conflict(withOurs, withTheirs, BOTH + String.join(", ", merge.conflicts()));
        } else if (byLine.isPresent()
                && byLine.get().objects().equals(merge.withOurs().objects())) {
            return clean(contentOf(byLine.get()));
        } else if (hasOwnLines
                && !theirs.otherLines().equals(base.otherLines())
                && !theirs.otherLines().equals(ours.otherLines())) {
            byte[] withTheirLines = contentOf(SettingMerge.of(base, ours, theirs).withTheirs());
            return conflict(withOurs, withTheirLines, BOTH + "lines that are no settings");
        }
        return clean(withOurs);
    }

    /** The merged content in which their side wins each conflict. */
    static byte[] preferringTheirs(Git git, String path, byte[] base, byte[] ours, byte[] theirs)
            throws IOException {
        if (!ObjectFile.hasObjects(path)) {
            Git.Merged merged = git.merge(base, ours, theirs, "--theirs");
            return merged.isClean() ? merged.content() : theirs;
        }
        FileMerge merge = of(git, path, base, ours, theirs);
        if (merge.isClean()) {
            return merge.content();
        }
        Optional<ObjectFile> before = read(path, base);
        Optional<ObjectFile> one = read(path, ours);
        Optional<ObjectFile> other = read(path, theirs);
        return before.isEmpty() || one.isEmpty() || other.isEmpty()
                ? theirs
                : contentOf(SettingMerge.of(before.get(), one.get(), other.get()).withTheirs());
    }

    /** Whether two contents differ at most in how they spell and order the same settings. */
    static boolean isEquivalent(String path, byte[] one, byte[] other) {
        Optional<ObjectFile> first = read(path, one);
        Optional<ObjectFile> second = read(path, other);
        if (first.isEmpty() || second.isEmpty()) {
            return Arrays.equals(one, other);
        }
        return first.get().objects().equals(second.get().objects())
                && first.get().otherLines().equals(second.get().otherLines());
    }

    static FileMerge clean(byte[] content) {
        return new FileMerge(content, Optional.empty());
    }

    /** A conflict about all that differs between two contents. */
    static FileMerge conflict(byte[] ours, byte[] theirs, String reason) {
        byte[] content = ours == null ? theirs : theirs == null ? ours : marked(ours, theirs);
        return new FileMerge(content, Optional.of(reason));
    }

    boolean isClean() {
        return conflict.isEmpty();
    }

    private static byte[] marked(byte[] ours, byte[] theirs) {
        List<String> own = lines(ours);
        List<String> marked = new ArrayList<>();
        int copied = 0;
        for (AbstractDelta<String> delta : DiffUtils.diff(own, lines(theirs)).getDeltas()) {
            marked.addAll(own.subList(copied, delta.getSource().getPosition()));
            marked.add("<<<<<<< checkout");
            marked.addAll(delta.getSource().getLines());
            marked.add("=======");
            marked.addAll(delta.getTarget().getLines());
            marked.add(">>>>>>> tree");
            copied = delta.getSource().getPosition() + delta.getSource().size();
        }
        marked.addAll(own.subList(copied, own.size()));
        return Names.toBytes(String.join("\n", marked) + "\n");
    }

    private static List<String> lines(byte[] content) {
        return List.of(Names.ofBytes(content).split("\n", 0));
    }

    /** Empty if there is no file, or it has no settings to go by. */
    private static Optional<ObjectFile> read(String path, byte[] content) {
        return content == null || hasMarkers(content)
                ? Optional.empty()
                : ObjectFile.read(path, Optional.of(content));
    }

    private static byte[] contentOf(ObjectFile file) {
        return file.content().orElse(null);
    }
}
