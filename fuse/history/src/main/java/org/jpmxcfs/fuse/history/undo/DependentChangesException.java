package org.jpmxcfs.fuse.history.undo;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.log.util.RefusedException;

/** The refusal of an undo because later changes depend on the change. */
public final class DependentChangesException extends RefusedException {
    private static final long serialVersionUID = 1L;

    private final transient List<ChangeHead> dependents;
    private final transient Optional<UndoPlan> cascade;

    DependentChangesException(
            String reason, String remedy, List<ChangeHead> dependents, Optional<UndoPlan> cascade) {
        super(reason, remedy);
        this.dependents = List.copyOf(dependents);
        this.cascade = cascade;
    }

    /** Says what the first of the dependents has done, and who made it. */
    static DependentChangesException of(
            String what,
            String remedy,
            List<ChangeHead> dependents,
            Function<ChangeHead, String> authors) {
        ChangeHead by = dependents.get(0);
        String user = by.by().isKnown() ? authors.apply(by) : by.node();
        return new DependentChangesException(
                "%s, by %s in change %s".formatted(what, user, by.label()),
                remedy,
                dependents,
                Optional.empty());
    }

    /** The later changes, newest first. */
    public List<ChangeHead> dependents() {
        return dependents;
    }

    /** The plan that takes them back together with the change; empty if that is refused too. */
    public Optional<UndoPlan> cascade() {
        return cascade;
    }
}
