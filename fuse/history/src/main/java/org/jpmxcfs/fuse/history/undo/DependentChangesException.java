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
    private final boolean onlyUseObject;
    private final transient Optional<UndoPlan> offer;

    /**
     * Says what the first of the dependents has done, and who made it.
     *
     * @param onlyUseObject whether they only use an object that stays
     */
    DependentChangesException(
            String what,
            String remedy,
            List<ChangeHead> dependents,
            boolean onlyUseObject,
            Function<ChangeHead, String> authors) {
        super(withAuthor(what, dependents.getFirst(), authors), remedy);
        this.dependents = List.copyOf(dependents);
        this.onlyUseObject = onlyUseObject;
        this.offer = Optional.empty();
    }

    /** A refusal with all dependents, and with the plan to offer in its place. */
    DependentChangesException(
            String reason, String remedy, List<ChangeHead> dependents, Optional<UndoPlan> offer) {
        super(reason, remedy);
        this.dependents = List.copyOf(dependents);
        this.onlyUseObject = false;
        this.offer = offer;
    }

    private static String withAuthor(
            String what, ChangeHead by, Function<ChangeHead, String> authors) {
        String user = by.by().isKnown() ? authors.apply(by) : by.author();
        // After other words, "by" would seem to belong to the last of them.
        boolean isPassive = what.endsWith(" was removed") || what.endsWith(" was created again");
        return "%s%s by %s in change %s".formatted(what, isPassive ? "" : ",", user, by.label());
    }

    boolean onlyUseObject() {
        return onlyUseObject;
    }

    /** The later changes, newest first. */
    public List<ChangeHead> dependents() {
        return dependents;
    }

    /** The smallest plan that undoes the change and breaks no reference, if there is one. */
    public Optional<UndoPlan> offer() {
        return offer;
    }
}
