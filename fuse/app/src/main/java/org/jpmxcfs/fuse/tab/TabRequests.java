package org.jpmxcfs.fuse.tab;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.List;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.proxmox.check.ConfigCheck.Findings;

/** What the tab's package asks at the daemon's socket. The history process answers. */
public final class TabRequests {
    private TabRequests() {}

    /**
     * Asks for the changes that the History tab shows a user of Proxmox.
     *
     * @param elsewhere the periods of the other nodes that can be asked
     */
    @JsonTypeName("tab-changes")
    public record ListChanges(TabUser user, TabQuery query, List<Coverage.Period> elsewhere)
            implements Request<TabChanges> {}

    /** Asks who set each present setting of a guest. */
    @JsonTypeName("tab-blame")
    public record ListBlame(TabUser user, long guest) implements Request<TabBlame> {}

    /**
     * Asks how the History tab can undo a change of a guest.
     *
     * @param announces whether the user is about to send the requests, so that the history shows
     *     them as an undo
     */
    @JsonTypeName("tab-undo")
    public record PlanUndo(
            TabUser user, long guest, long change, List<String> only, boolean announces)
            implements Request<TabUndo> {}

    /**
     * Asks how the History tab can undo any other change.
     *
     * @param guest the id of the guest whose tab asks; 0 for other tabs
     */
    @JsonTypeName("tab-plan")
    public record PlanWholeUndo(TabUser user, long guest, long change, boolean announces)
            implements Request<TabPlan> {}

    /** Says that a user has sent all requests of an announced undo. */
    @JsonTypeName("tab-undo-end")
    public record EndUndo(String user) implements Request<Request.Done> {}

    /** Asks for the findings of {@code check}. */
    @JsonTypeName("tab-findings")
    public record ListFindings(TabUser user) implements Request<Findings> {}
}
