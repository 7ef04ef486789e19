package org.jpmxcfs.transport.raft.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.log.model.SnapshotMetadata;
import org.jpmxcfs.transport.raft.core.LogOutline;

/** Writes a mark file as a running member does whose entries are all of one term. */
public final class MemberMarks {
    public static final long TERM = 1;

    private MemberMarks() {}

    public static void saveOutline(MarkFile marks, long committedIndex) throws IOException {
        SnapshotMetadata mark = marks.mark();
        List<LogOutline.TermStart> terms = new ArrayList<>();
        terms.add(new LogOutline.TermStart(mark.index(), mark.term()));
        if (mark.term() < TERM) {
            terms.add(new LogOutline.TermStart(mark.index() + 1, TERM));
        }
        marks.saveOutline(
                new LogOutline(
                        committedIndex,
                        terms,
                        List.of(new LogOutline.MembersSince(mark.index(), mark.members()))));
    }

    /** Moves the mark, so that retention may drop the entries before this one. */
    public static void releaseBefore(MarkFile marks, long index) {
        try {
            marks.moveTo(new SnapshotMetadata(index - 1, TERM, marks.mark().members()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Records that a snapshot is about to replace the tree; {@link MarkFile#settle} ends that. */
    public static void beginInstall(MarkFile marks, long index) throws IOException {
        marks.beginInstall(new SnapshotMetadata(index, TERM, marks.mark().members()));
    }
}
