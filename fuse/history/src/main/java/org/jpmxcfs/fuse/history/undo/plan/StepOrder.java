package org.jpmxcfs.fuse.history.undo.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Step;
import org.jpmxcfs.fuse.history.undo.reversal.ApiUpdate;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds the requests of planned actions, and the order in which Proxmox accepts them. */
final class StepOrder {
    private StepOrder() {}

    /**
     * The actions with their requests, in the order to carry them out.
     *
     * @param direct the paths that get no requests
     */
    static List<Step> of(List<Action> actions, Set<String> direct, RestorationTarget target) {
        List<Step> steps = new ArrayList<>();
        for (Action action : actions) {
            Optional<ApiUpdate> update =
                    target.api()
                            .filter(_ ->
                                    !action.kind().displacesGuest()
                                            && !direct.contains(action.path()))
                            .flatMap(_ ->
                                    ApiUpdate.of(action.path(), action.present(), action.wanted()));
            steps.add(new Step(action, update));
        }
        boolean mayNameGuests =
                steps.stream().anyMatch(step -> step.update().isPresent() && !isOfGuest(step));
        Set<String> prerequisites = new HashSet<>();
        steps.forEach(
                step -> step.update().ifPresent(it -> prerequisites.addAll(it.prerequisites())));
        boolean writesSdn = actions.stream().map(Action::path).anyMatch(SdnObjects::areDefinedIn);
        steps.sort(
                Comparator.comparing(step ->
                        writesSdn && isDirectWriteOfUsers(step)
                                ? Phase.ACCESS
                                : phase(step, mayNameGuests, prerequisites)));
        return steps;
    }

    /** Proxmox may refuse, so requests come before all writes that they do not depend on. */
    private enum Phase {
        /** If the plan is interrupted, no object of SDN is back without its permissions. */
        ACCESS,
        /** A pool, a job or HA accepts only guests that exist, and a subnet only such a VNet. */
        PREREQUISITE_FILES,
        PREREQUISITE_REQUESTS,
        /** A guest accepts only storages that exist. */
        CLUSTER_REQUESTS,
        GUEST_REQUESTS,
        FILES
    }

    private static Phase phase(Step step, boolean mayNameGuests, Set<String> prerequisites) {
        if (prerequisites.contains(step.action().path())) {
            return step.update().isPresent()
                    ? Phase.PREREQUISITE_REQUESTS
                    : Phase.PREREQUISITE_FILES;
        } else if (step.update().isPresent()) {
            return isOfGuest(step) ? Phase.GUEST_REQUESTS : Phase.CLUSTER_REQUESTS;
        }
        Action action = step.action();
        boolean isNeeded =
                (action.kind() == Kind.CREATE && isOfGuest(step))
                        || action.kind().displacesGuest()
                        || action.kind() == Kind.MAKE_DIRECTORY;
        return mayNameGuests && isNeeded ? Phase.PREREQUISITE_FILES : Phase.FILES;
    }

    private static boolean isDirectWriteOfUsers(Step step) {
        return step.action().path().equals(UserFile.PATH) && step.update().isEmpty();
    }

    private static boolean isOfGuest(Step step) {
        return GuestPath.parse(step.action().path()) != null;
    }
}
