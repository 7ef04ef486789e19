package org.jpmxcfs.fuse.history.undo;

import java.util.function.Function;
import org.jpmxcfs.fuse.history.change.ChangeHead;

/**
 * How an undo is planned.
 *
 * @param isForced whether a plan may add {@linkplain UndoPlan#findings findings}
 * @param authors what a refusal calls the author of a change that stands in the way
 * @param acceptsPendingUndo whether a change that is set back, pending a restart of its guest, gets
 *     an empty plan with notes; otherwise it is refused
 */
public record UndoOptions(
        boolean isForced, Function<ChangeHead, String> authors, boolean acceptsPendingUndo) {
    /** For a reader who may know every author. */
    public UndoOptions(boolean isForced) {
        this(isForced, ChangeHead::author, false);
    }
}
