package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.change.UndoNote.Intent;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.change.UndoneChanges;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.views.GuestPath;

/**
 * The {@linkplain UndoNote notes} in the tree that make some actions of an undo or a restore one
 * change in every history. Closing deletes them. One thread.
 */
final class Announcement implements AutoCloseable {
    private final SharedFiles files;
    private final Author by;
    private final Optional<UndoneChanges> names;
    private final List<Intent> intents;
    private final Deque<String> notes = new ArrayDeque<>(); // the newest first

    /**
     * Prepares the notes, and writes nothing.
     *
     * @param process the one that writes
     * @param names empty for a restore
     */
    Announcement(
            SharedFiles files,
            Author process,
            UndoRange range,
            Optional<UndoneChanges> names,
            List<Action> actions) {
        this.files = files;
        this.by = process.workingFor(Names.ofText(new AuthorText().user(process)), range.request());
        this.names = names;
        this.intents = intentsOf(actions);
    }

    static List<Intent> intentsOf(List<Action> actions) {
        List<Intent> intents = new ArrayList<>();
        for (Action action : actions) {
            intents.add(new Intent(action.path(), action.present(), action.wanted()));
            if (action.kind().displacesGuest()) {
                intents.add(new Intent(action.presentPath(), action.present(), Optional.empty()));
            }
        }
        return intents;
    }

    /** Writes the note that covers all direct writes. */
    void begin() throws IOException {
        write(intents, Optional.empty());
    }

    /**
     * Writes the note of a request or a rollback, in place of the last such one. It also has the
     * files that a request may change on its way, as that of the tokens.
     */
    void next(Action action) {
        if (notes.size() > 1) {
            discard(notes.pop());
        }
        List<Intent> touched = intentsOf(List.of(action));
        Intent next = touched.getFirst();
        if (GuestPath.parse(next.path()) == null) {
            intents.stream()
                    .filter(file -> GuestPath.parse(file.path()) == null)
                    .forEach(touched::add);
        }
        try {
            write(touched, Optional.of(next));
        } catch (IOException withoutQuorum) {
            // The step fails by itself, or becomes a change of its own. A rollback must go on.
        }
    }

    private void write(List<Intent> touched, Optional<Intent> requested) throws IOException {
        notes.push(
                UndoNote.of(by, names.orElse(null), touched, requested)
                        .write(files, System.currentTimeMillis()));
    }

    private void discard(String note) {
        try {
            files.delete(note);
        } catch (IOException withoutQuorum) {
            // It expires, and the next undo deletes it. The result of this one must not be hidden.
        }
    }

    @Override
    public void close() {
        notes.forEach(this::discard);
    }
}
