package org.jpmxcfs.fuse.tab;

import java.util.List;

/** The requests of the tab, with the usual values for what most tests do not vary. */
final class TabAsks {
    private TabAsks() {}

    /** A query without a search, for all kinds. */
    static TabQuery plainQuery(
            long guest,
            String node,
            String user,
            String setting,
            long since,
            long until,
            long before,
            boolean destroyed,
            int limit) {
        return new TabQuery(
                guest, node, user, setting, since, until, before, destroyed, limit, "", List.of(),
                false);
    }

    /** For this node's history alone. */
    static TabRequests.ListChanges listing(TabUser user, TabQuery query) {
        return new TabRequests.ListChanges(user, query, List.of());
    }

    /** For a plan that is not announced. */
    static TabRequests.PlanUndo guestUndo(
            TabUser user, long guest, long change, List<String> only) {
        return new TabRequests.PlanUndo(user, guest, change, only, false);
    }

    /** For a plan that is not announced. */
    static TabRequests.PlanWholeUndo wholeUndo(TabUser user, long change) {
        return new TabRequests.PlanWholeUndo(user, 0, change, false);
    }
}
