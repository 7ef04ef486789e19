package org.jpmxcfs.fuse.tab;

import java.util.List;

/**
 * One page of a tab. Its fields are those of the routes below {@code /cluster/jpmxcfs}.
 *
 * @param source the node whose history it is; numbers mean nothing in that of another
 * @param changes the newest first
 * @param older the value of {@code before} for the next page; 0 at the end
 * @param notes sentences about the nodes whose changes have no user
 */
public record TabChanges(String source, List<Row> changes, long older, List<String> notes) {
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
            boolean inGap) {}

    /**
     * A changed setting. Of a list, only the items that went and came are given.
     *
     * @param before null if it was not set, as {@code after}
     */
    public record Setting(String name, String before, String after) {}
}
