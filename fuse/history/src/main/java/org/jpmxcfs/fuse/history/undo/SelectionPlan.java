package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.UndoRange;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Failure;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Rejection;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.util.RefusedException;

/**
 * The undo of several changes, which goes on if Proxmox rejects one of them.
 *
 * <p>It is written in {@linkplain PlanPart parts}. A part with a rejected request is set back, and
 * planned again without the changes that the request was for.
 *
 * @param undone the changes of the plan
 */
public record SelectionPlan(UndoPlan plan, List<Change> undone) {

    /**
     * What is settled when a selection is planned again.
     *
     * @param last the number of the newest change that was confirmed
     * @param finished the numbers of the changes that are undone
     * @param staying the others that are not tried again, by number
     */
    public record Retry(long last, Set<Long> finished, Map<Long, RefusedException> staying) {

        /** For the first plan. */
        public static final Retry NONE = new Retry(Long.MAX_VALUE, Set.of(), Map.of());

        boolean isOpen(ChangeHead change) {
            return staying.containsKey(change.number())
                    || (change.number() <= last && !finished.contains(change.number()));
        }
    }

    /** Plans the same selection again, from the present tree. */
    @FunctionalInterface
    public interface Planner {
        SelectionPlan plan(Retry retry) throws IOException;
    }

    /** As {@link UndoPlan#carryOut}. The result lists the rejected changes as staying. */
    public UndoReport carryOut(
            UndoReport preview, Author by, Optional<String> numberedBy, Planner again)
            throws IOException {
        long last = undone.stream().mapToLong(change -> change.head().number()).max().orElse(0);
        SortedMap<Long, ChangeHead> finished = new TreeMap<>(Comparator.reverseOrder());
        Map<Long, RefusedException> staying = new HashMap<>();
        List<Action> written = new ArrayList<>();
        List<String> remarks = new ArrayList<>();
        UndoRange range = plan.range(numberedBy, false); // of all rounds, which are one change
        SelectionPlan round = this;
        Optional<String> trouble = Optional.empty();
        while (true) {
            round.plan.skipped().forEach(it -> staying.put(it.change().number(), it.refusal()));
            int stayingCount = staying.size();
            for (PlanPart part : PlanPart.of(round.plan.files(), round.undone)) {
                SortedMap<Long, ChangeHead> with = new TreeMap<>(finished);
                part.changes().forEach(change -> with.put(change.head().number(), change.head()));
                Optional<Failure> failure =
                        round.plan.write(
                                part.actions(),
                                List.copyOf(with.values()),
                                by,
                                range,
                                written::add);
                if (failure.isEmpty()) {
                    finished.putAll(with);
                } else if (!isAttributed(failure.get().rejection(), part, staying)) {
                    trouble = Optional.of(failure.get().reason());
                    break;
                }
            }
            remarks.addAll(round.plan.files().remarks());
            if (trouble.isPresent() || staying.size() == stayingCount) {
                break;
            }
            round = again.plan(new Retry(last, Set.copyOf(finished.keySet()), Map.copyOf(staying)));
        }
        round.plan.changes().forEach(change -> finished.put(change.number(), change));
        return UndoReport.of(List.copyOf(finished.values()), round.plan, preview.preview())
                .with(written, remarks, trouble);
    }

    /** Marks the changes that Proxmox has rejected as staying. Returns whether there are any. */
    private static boolean isAttributed(
            Optional<Rejection> rejection, PlanPart part, Map<Long, RefusedException> staying) {
        List<Change> rejected = rejection.map(part::changesOf).orElse(List.of());
        for (Change change : rejected) {
            staying.put(
                    change.head().number(),
                    new RefusedException(rejection.orElseThrow().reason(), ""));
        }
        return !rejected.isEmpty();
    }
}
