package org.jpmxcfs.fuse.history.change;

import java.util.Locale;
import org.jpmxcfs.fuse.proxmox.author.Programs;
import org.jpmxcfs.log.model.Author;

/**
 * What kind of program made a change. Only Proxmox has effects outside the tree, so this decides
 * whether a difference of two files is an operation on data or an edit.
 */
public enum ChangeOrigin {
    /** A request, task, command or service of Proxmox. */
    PROXMOX,
    /** Another program, such as an editor, a script or jpmxcfs. */
    OTHER,
    UNKNOWN;

    /**
     * Decides by the author, and by the traces if that is unknown or may be either.
     *
     * @param traced what the way of writing shows
     */
    public static ChangeOrigin of(Author by, ChangeOrigin traced) {
        if (Programs.isThisProgram(by)) {
            return OTHER;
        }
        boolean isChildOfTask = !by.apiRequest().isEmpty() && UndoRange.of(by).isEmpty();
        if (Programs.isOfProxmox(by) || Programs.isServiceOfProxmox(by) || isChildOfTask) {
            return PROXMOX;
        }
        return !by.isKnown() || Programs.mayRunProxmox(by) ? traced : OTHER;
    }

    /** As JSON has it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
