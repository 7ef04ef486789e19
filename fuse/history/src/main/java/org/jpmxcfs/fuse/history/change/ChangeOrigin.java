package org.jpmxcfs.fuse.history.change;

import java.util.Locale;
import java.util.Set;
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
    /** There is no evidence, or the evidence is contradictory. */
    UNKNOWN;

    private static final Set<String> SERVICES =
            Set.of(
                    "pvestatd",
                    "pvescheduler",
                    "pveproxy",
                    "pve-firewall",
                    "qmeventd",
                    "qmrestore",
                    "vzdump");

    /** Programs that both Proxmox and administrators run. */
    private static final Set<String> SHARED_TOOLS = Set.of("perl", "openssl");

    /** What the program alone suggests. The view also weighs how the files were saved. */
    public static ChangeOrigin ofProgram(Author by) {
        if (Programs.isThisProgram(by)) {
            return OTHER;
        }
        if (Programs.isOfProxmox(by)
                || by.isHa()
                || SERVICES.contains(by.program().split(" ", 2)[0])) {
            return PROXMOX;
        }
        // A task runs both Proxmox's helpers and the administrator's hook scripts.
        boolean isChildOfTask = !by.apiRequest().isEmpty() && UndoRange.of(by).isEmpty();
        boolean mayBeEither =
                !by.isKnown()
                        || isChildOfTask
                        || Programs.isAnyOfProxmox(by)
                        || by.program().startsWith("lxc-pve")
                        || SHARED_TOOLS.contains(by.program());
        return mayBeEither ? UNKNOWN : OTHER;
    }

    /** As JSON has it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
