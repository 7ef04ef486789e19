package org.jpmxcfs.fuse.history.undo;

import org.jpmxcfs.log.util.RefusedException;

/**
 * An entry of the {@link UndoTable}: what an undo does about one event.
 *
 * @param text the note, or the reason of the refusal; empty if there is nothing to say
 * @param remedy what to do instead, if anything; {@link SingleUndo} adds the commands of undo
 */
record Verdict(Treatment treatment, String text, String remedy) {
    static final Verdict REVERSED = new Verdict(Treatment.REVERSED, "", "");

    enum Treatment {
        REVERSED,
        /** The settings are reversed, which is safe, and a note says what stays. */
        PARTLY_REVERSED,
        /** It is reversed, and a note names the secret. {@link SelectionUndo} may leave it out. */
        RETURNS_SECRET,
        /** It is Proxmox's own state. It stays, and does not hold up the rest of its change. */
        LEFT,
        /** The whole change is refused. */
        REFUSED
    }

    static Verdict refused(String reason, String remedy) {
        return new Verdict(Treatment.REFUSED, reason, remedy);
    }

    RefusedException refusal() {
        return new RefusedException(text, remedy);
    }
}
