package org.jpmxcfs.fuse.history.change;

import java.time.ZoneId;
import java.util.Optional;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.author.LoginRehash;
import org.jpmxcfs.log.model.Author;

/**
 * When a change was made, and by whom.
 *
 * @param number its last entry in the journal of this node; it grows while a task goes on
 * @param name the same on every node; empty for files that the view leaves out, such as locks
 * @param firstIndex its first entry that changed a file, temporary ones apart
 * @param timeMillis of its last entry
 * @param node the name of the node that it came from, otherwise its id
 * @param by has a request only if that is a task, such as {@code qmdestroy 117}
 * @param takeover if it replaced the whole tree by that of another node or database: why
 * @param undone if it is an undo, and the names of its changes are known
 * @param client the address in pveproxy's log, only for those who may read that; empty if unknown
 * @param route its request without the values, such as {@code PUT /access/acl}; empty if unknown
 */
public record ChangeHead(
        long number,
        Optional<ChangeName> name,
        long firstIndex,
        long timeMillis,
        int origin,
        String node,
        Author by,
        ChangeOrigin madeBy,
        Optional<String> takeover,
        Optional<UndoneChanges> undone,
        String client,
        String route) {
    private static final AuthorText AUTHORS = new AuthorText();

    /** A change without a route. */
    public ChangeHead(
            long number,
            Optional<ChangeName> name,
            long firstIndex,
            long timeMillis,
            int origin,
            String node,
            Author by,
            ChangeOrigin madeBy,
            Optional<String> takeover,
            Optional<UndoneChanges> undone,
            String client) {
        this(
                number,
                name,
                firstIndex,
                timeMillis,
                origin,
                node,
                by,
                madeBy,
                takeover,
                undone,
                client,
                "");
    }

    /** What messages call it, and commands accept: its name, or its number if it has none. */
    public String label() {
        return name.map(ChangeName::toString).orElseGet(() -> Long.toString(number));
    }

    /** Its author as all interfaces print it; if that is unknown, the node that it came from. */
    public String author() {
        if (by.isKnown()) {
            return AUTHORS.forPeople(by);
        }
        return takeover.isPresent() ? "unknown" : node;
    }

    /**
     * Its author for a row without a column for the node. In a cluster, a local program gets its
     * node, as in {@code root (vim) on node2}, because all administrators may be root.
     */
    public String authorWithNode() {
        String author = author();
        return origin != 0 && AuthorText.programIn(author).isPresent()
                ? author + " on " + node
                : author;
    }

    /** Whether nothing but a login of this user has made it; see {@link LoginRehash}. */
    boolean isLoginOf(String user) {
        return route.equals(LoginRehash.ROUTE) && ProxmoxText.decode(by.apiUser()).equals(user);
    }

    /** Whether it is a task of this kind, as far as its author shows. */
    public boolean hasTask(TaskKind kind) {
        return kind.hasType(by.apiRequest().split(" ", 2)[0]);
    }

    /** The id in the title of its task, such as the source of a clone. */
    String taskId() {
        return by.apiRequest().substring(by.apiRequest().indexOf(' ') + 1);
    }

    /** The changes that it took back, if it is an undo or a restore. */
    public Optional<UndoRange> undo() {
        return UndoRange.of(by);
    }

    public boolean isRestore() {
        return undo().flatMap(UndoRange::restoredTo).isPresent();
    }

    /** The same for people, such as {@code undo of kqzmtwbr} or {@code restore to TIME}. */
    Optional<String> undoLabel() {
        return undo().map(this::labelOf);
    }

    private String labelOf(UndoRange range) {
        if (range.restoredTo().isPresent()) {
            long millis = range.restoredTo().get().toEpochMilli();
            return "restore to " + TimeText.local(millis, ZoneId.systemDefault());
        }
        return "undo of "
                + (range.isPartial() ? "part of " : "")
                + undone.map(UndoneChanges::toString).orElseGet(range::toString);
    }

    /**
     * Whether it is known to have only edited files. Proxmox also allocates and frees volumes,
     * takes snapshots and migrates guests; another program and an undo only name such things.
     */
    public boolean isEdit() {
        return originOfEffects() == ChangeOrigin.OTHER;
    }

    /** Its origin as far as data are concerned: an undo is an edit, and a takeover never is. */
    public ChangeOrigin originOfEffects() {
        if (undo().isPresent()) {
            return ChangeOrigin.OTHER;
        }
        return takeover.isPresent() && madeBy == ChangeOrigin.OTHER ? ChangeOrigin.UNKNOWN : madeBy;
    }

    /** Whether it is an edit that cannot have gone through Proxmox's API, as an undo may. */
    public boolean isDirectEdit() {
        return isEdit() && undo().isEmpty();
    }

    /** This change, on the assumption that another program than Proxmox made it. */
    public ChangeHead asEdit() {
        return new ChangeHead(
                number,
                name,
                firstIndex,
                timeMillis,
                origin,
                node,
                by,
                ChangeOrigin.OTHER,
                Optional.empty(),
                undone,
                client,
                route);
    }

    /** An operation if Proxmox made this change, otherwise the edit that looks like it. */
    Event eventOf(Event operation) {
        return madeBy == ChangeOrigin.PROXMOX ? operation : new Event.Lookalike(operation);
    }

    /** Whether a known program of Proxmox made it, so that its task, if any, is known too. */
    boolean isByProxmox() {
        return madeBy == ChangeOrigin.PROXMOX && by.isKnown() && undo().isEmpty();
    }
}
