package org.jpmxcfs.fuse.history.undo;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.log.util.ShellWord;

/**
 * How an undo is planned.
 *
 * @param isForced whether a plan may add {@linkplain UndoPlan#findings findings}
 * @param authors what a refusal calls the author of a change that stands in the way
 * @param acceptsPendingUndo whether a change that is set back, pending a restart of its guest, gets
 *     an empty plan with notes; otherwise it is refused
 * @param settings the only ones of a single change that are taken back; empty for all
 * @param cascades whether the later changes that depend on a single change are taken back too
 */
public record UndoOptions(
        boolean isForced,
        Function<ChangeHead, String> authors,
        boolean acceptsPendingUndo,
        List<String> settings,
        boolean cascades) {
    /** For a reader who may know every author. */
    public UndoOptions(boolean isForced) {
        this(isForced, ChangeHead::author, false, List.of(), false);
    }

    public UndoOptions withSettings(List<String> only) {
        return new UndoOptions(isForced, authors, acceptsPendingUndo, only, cascades);
    }

    public UndoOptions withForce(boolean isWanted) {
        return new UndoOptions(isWanted, authors, acceptsPendingUndo, settings, cascades);
    }

    /** The command that undoes a change with these options, in quotes. */
    String commandFor(ChangeHead change, Optional<String> path) {
        StringBuilder command = new StringBuilder("'jpmxcfs undo ").append(change.label());
        path.ifPresent(named -> command.append(' ').append(new Subject.OfPath(named).argument()));
        settings.forEach(name -> command.append(" --setting=").append(ShellWord.of(name)));
        return command + (cascades ? " --cascade" : "") + (isForced ? " --force" : "") + "'";
    }

    public UndoOptions withCascade(boolean isWanted) {
        return new UndoOptions(isForced, authors, acceptsPendingUndo, settings, isWanted);
    }
}
