package org.jpmxcfs.fuse.tab;

import java.util.List;
import org.jpmxcfs.fuse.history.change.ChangeMark;

/**
 * One page of a tab. Its fields are those of the routes below {@code /cluster/jpmxcfs}.
 *
 * @param source the node whose history it is; numbers mean nothing in that of another
 * @param changes the newest first
 * @param older the value of {@code before} for the next page; 0 at the end
 * @param notes sentences about missing changes, and about the nodes whose changes have no user
 * @param warning that the source does not record now, and why; empty while it records. The source
 *     then plans no undo. It is also among the notes, which are all that an older script shows.
 * @param hasUnsearched whether the filters cannot look into some changes, because their content is
 *     redacted or unreadable. Only the first page from each source says so.
 */
public record TabChanges(
        String source,
        List<Row> changes,
        long older,
        List<String> notes,
        String warning,
        boolean hasUnsearched) {
    /**
     * What a change did to one object.
     *
     * @param changeName the same on every node
     * @param time in seconds since 1970
     * @param user empty if it is unknown
     * @param kind of the object, such as {@code permission}
     * @param summary in the words of {@code jpmxcfs history}
     * @param guest the id of the guest if the change is an edit of its settings, otherwise 0
     * @param choices the settings to which that undo may be limited
     * @param client the address of the request, or {@code via NODE}; empty if it is unknown, or
     *     without Sys.Syslog
     * @param inGap whether it is the difference that a gap has left: its author is unknown, and its
     *     time only the latest possible one
     * @param gapEnd in the row of a gap, the time of its end; otherwise 0, also for the start of
     *     the history
     * @param request without its values, such as {@code PUT /access/acl}; empty if it is unknown or
     *     hidden
     * @param task null if the change is no task, or the user may not see that
     * @param needs what Proxmox requires for an undo in the tab
     */
    public record Row(
            long number,
            String changeName,
            long time,
            String user,
            String node,
            String object,
            String kind,
            String action,
            String summary,
            List<Setting> settings,
            long guest,
            List<String> choices,
            String client,
            boolean inGap,
            long gapEnd,
            String request,
            Task task,
            List<UndoNeed> needs,
            Display display) {}

    /**
     * A task of Proxmox, with the fields that its list of tasks has.
     *
     * @param pid of the process that wrote: the task's own, or a child's
     */
    public record Task(String type, String id, int pid) {}

    /**
     * How the tab shows a row. The texts are for people, and may change between releases.
     *
     * @param title the object in the words of Proxmox's web UI, as {@code description} the summary
     * @param emphasis the label of the row's first {@link ChangeMark}, or empty
     * @param link the id or name of the object; null if it is known to be gone. So it never names a
     *     later guest with the same id.
     * @param mentions the names of other changes in the description
     */
    public record Display(
            String title, String description, String emphasis, String link, List<String> mentions) {
        static Display plain(String title, String description) {
            return new Display(title, description, "", null, List.of());
        }
    }

    /**
     * A changed setting.
     *
     * @param before null if it was not set, as {@code after}
     * @param byItems whether the values are only the items of a list that went and came
     * @param label the name in Proxmox's web UI
     * @param shownBefore the value in Proxmox's web UI, or words for its default; null if it is the
     *     same, as {@code shownAfter}
     */
    public record Setting(
            String name,
            String before,
            String after,
            boolean byItems,
            String label,
            String shownBefore,
            String shownAfter) {
        static Setting plain(String name, String before, String after) {
            return new Setting(name, before, after, false, name, null, null);
        }
    }
}
