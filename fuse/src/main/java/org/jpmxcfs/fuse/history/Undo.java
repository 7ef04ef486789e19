package org.jpmxcfs.fuse.history;

import com.github.difflib.DiffUtils;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Chunk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.data.files.Printable;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Undoes one change of the history and keeps later ones. */
public final class Undo {
    private static final int CONFLICTS_NAMED = 3;

    private final OpenPast past;
    private final SharedFiles now;
    private final PathChange change;
    private final String present; // where the file is now, as far as known

    private Undo(OpenPast past, SharedFiles now, PathChange change, String given)
            throws IOException {
        this.past = past;
        this.now = now;
        this.change = change;
        this.present = now.kind(given) == SharedFiles.Kind.FILE ? given : change.place();
    }

    /**
     * Plans it for the change that an entry is part of. The path may be that of a directory above.
     */
    public static RestorationPlan plan(OpenPast past, String path, long index, SharedFiles now)
            throws IOException {
        past.timeline().requireHeld(index);
        try (LiveHistory history = past.live(ProgressListener.NONE)) {
            PathChange change = new EditSearch(history, path).with(index).orElse(null);
            if (change == null || change.takeover() != null) {
                throw new UserException(
                        "%s has no change %d; 'jpmxcfs history PATH' lists them"
                                .formatted(Printable.path(path), index));
            }
            return new Undo(past, now, change, path).plan();
        }
    }

    private RestorationPlan plan() throws IOException {
        long before = Math.max(past.timeline().baseIndex(), change.firstIndex() - 1);
        try (PastState then = past.at(before, ProgressListener.NONE);
                PastState done = past.at(change.index(), ProgressListener.NONE)) {
            String path = change.place();
            if (change.kind() == PathChange.Kind.DELETE) {
                require(now.kind(path) == SharedFiles.Kind.NOTHING, "exists again");
                return RestorationPlan.of(then, path, now, false, false);
            }
            SortedMap<String, byte[]> wanted = new TreeMap<>();
            if (change.target() != null) {
                require(now.kind(path) == SharedFiles.Kind.FILE, "is no longer there");
                require(now.kind(change.path()) == SharedFiles.Kind.NOTHING, "has a successor");
                wanted.put(change.path(), now.read(path).orElseThrow());
                wanted.put(path, then.content(path).orElse(null));
                return RestorationPlan.of(wanted, now, false);
            }
            byte[] written = done.content(path).orElse(null);
            byte[] current = now.read(present).orElse(null);
            if (change.sizeBefore() == PathChange.ABSENT) {
                require(Arrays.equals(written, current), "was changed since it was created");
                wanted.put(present, null);
                return RestorationPlan.of(wanted, now, false);
            }
            require(current != null && written != null, "is no longer there");
            wanted.put(present, merged(written, current, then.content(path).orElseThrow()));
            return RestorationPlan.of(wanted, now, false);
        }
    }

    private void require(boolean isSo, String otherwise) throws UserException {
        if (!isSo) {
            throw new UserException(
                    "change %d cannot be taken back: %s %s; 'jpmxcfs restore PATH --at' brings back a whole version"
                            .formatted(change.index(), Printable.path(change.place()), otherwise));
        }
    }

    private byte[] merged(byte[] written, byte[] current, byte[] before) throws UserException {
        if (Arrays.equals(written, current)) {
            return before;
        }
        require(Names.isText(current) && Names.isText(before), "is no text and was changed since");
        TextMerge merge = TextMerge.of(written, current, before);
        String lines =
                merge.conflicts().stream()
                        .limit(CONFLICTS_NAMED)
                        .collect(Collectors.joining(" | "));
        require(
                merge.conflicts().isEmpty(),
                "was changed again in the same lines (%s)".formatted(Printable.line(lines)));
        return merge.text();
    }

    /**
     * Two versions of a text, merged by lines as git does.
     *
     * @param text has what each version changed; null if they changed the same lines
     * @param conflicts the lines of the first version that both changed, in different ways
     */
    private record TextMerge(byte[] text, List<String> conflicts) {
        public static TextMerge of(byte[] base, byte[] ours, byte[] theirs) {
            List<String> lines = lines(base);
            List<AbstractDelta<String>> mine = DiffUtils.diff(lines, lines(ours)).getDeltas();
            List<AbstractDelta<String>> others = DiffUtils.diff(lines, lines(theirs)).getDeltas();
            List<String> conflicts =
                    mine.stream()
                            .filter(one -> others.stream().anyMatch(its -> isConflict(one, its)))
                            .flatMap(one -> linesOf(one).stream())
                            .toList();
            if (!conflicts.isEmpty()) {
                return new TextMerge(null, conflicts);
            }
            Set<AbstractDelta<String>> all = new LinkedHashSet<>(mine);
            all.addAll(others);
            List<AbstractDelta<String>> inOrder = new ArrayList<>(all);
            inOrder.sort(Comparator.comparingInt(delta -> delta.getSource().getPosition()));
            List<String> merged = new ArrayList<>();
            int taken = 0;
            for (AbstractDelta<String> delta : inOrder) {
                merged.addAll(lines.subList(taken, delta.getSource().getPosition()));
                merged.addAll(delta.getTarget().getLines());
                taken = end(delta);
            }
            merged.addAll(lines.subList(taken, lines.size()));
            String text = String.join("", merged);
            return new TextMerge(text.getBytes(StandardCharsets.ISO_8859_1), List.of());
        }

        /** Whether no unchanged line lies between two changes that are not the same. */
        private static boolean isConflict(AbstractDelta<String> one, AbstractDelta<String> other) {
            return one.getSource().getPosition() <= end(other)
                    && other.getSource().getPosition() <= end(one)
                    && !one.equals(other);
        }

        private static int end(AbstractDelta<String> delta) {
            return delta.getSource().getPosition() + delta.getSource().size();
        }

        private static List<String> linesOf(AbstractDelta<String> delta) {
            Chunk<String> now = delta.getTarget();
            return (now.size() == 0 ? delta.getSource() : now)
                    .getLines().stream().map(String::strip).toList();
        }

        // Any byte may be in a text, and the last line may have no end.
        private static List<String> lines(byte[] text) {
            String all = new String(text, StandardCharsets.ISO_8859_1);
            return all.isEmpty() ? List.of() : List.of(all.split("(?<=\n)"));
        }
    }
}
