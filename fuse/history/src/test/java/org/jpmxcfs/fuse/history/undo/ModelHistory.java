package org.jpmxcfs.fuse.history.undo;

import static java.util.function.Predicate.not;
import static java.util.stream.Collectors.toSet;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.undo.ModelAdministrator.Operation;
import org.jpmxcfs.fuse.history.undo.ModelCluster.Fact;

/**
 * The operations on a model by the numbers of their changes, and what an undo of each must give.
 */
final class ModelHistory {
    private record Step(Operation operation, Map<Fact, String> before, Map<Fact, String> after) {
        Optional<String> valueBefore(Fact fact) {
            return Optional.ofNullable(before.get(fact));
        }

        Optional<String> valueAfter(Fact fact) {
            return Optional.ofNullable(after.get(fact));
        }

        boolean changes(Fact fact) {
            return !valueBefore(fact).equals(valueAfter(fact));
        }
    }

    private final ModelCluster model = new ModelCluster();
    private final NavigableMap<Long, Step> steps = new TreeMap<>();
    private final StringBuilder story = new StringBuilder();

    void add(long number, Operation operation) {
        Map<Fact, String> before = model.facts();
        List<String> oldLines = model.lines(before);
        operation.effect().accept(model);
        steps.put(number, new Step(operation, before, model.facts()));
        List<String> newLines = model.lines(model.facts());
        story.append(
                "%d %s: %s -> %s%n"
                        .formatted(
                                number,
                                operation.task(),
                                oldLines.stream().filter(not(newLines::contains)).toList(),
                                newLines.stream().filter(not(oldLines::contains)).toList()));
    }

    Set<Long> numbers() {
        return steps.keySet();
    }

    /**
     * The facts of the same history without some changes. Later edits that reverse each other count
     * as not made, so they do not keep the value of an omitted change.
     */
    Map<Fact, String> factsWithout(List<Long> omitted) {
        ModelCluster replay = new ModelCluster();
        NavigableMap<Long, Step> undone = new TreeMap<>(Comparator.reverseOrder());
        steps.forEach((number, step) -> {
            if (omitted.contains(number)) {
                step.operation.ifUndone().accept(replay);
                undone.put(number, new Step(step.operation, replay.facts(), step.after));
            } else {
                step.operation.effect().accept(replay);
            }
        });
        Map<Fact, String> facts = replay.facts();
        Set<String> owners = facts.keySet().stream().map(Fact::owner).collect(toSet());
        undone.forEach((number, step) ->
                Stream.concat(step.before.keySet().stream(), step.after.keySet().stream())
                        .filter(fact -> owners.contains(fact.owner()) && step.changes(fact))
                        .filter(fact -> isEditedBack(fact, number, omitted))
                        .forEach(fact -> facts.compute(fact, (_, _) -> step.before.get(fact))));
        return facts;
    }

    /** Whether a fact has later changes, and an edit has exactly reversed each of them. */
    private boolean isEditedBack(Fact fact, long since, List<Long> omitted) {
        List<Step> later =
                steps.tailMap(since + 1).keySet().stream()
                        .filter(not(omitted::contains))
                        .map(steps::get)
                        .filter(step -> step.changes(fact))
                        .toList();
        Deque<Step> standing = new ArrayDeque<>();
        for (Step step : later) {
            if (!standing.isEmpty()
                    && !step.operation.task().equals("qmrollback")
                    && standing.element().valueBefore(fact).equals(step.valueAfter(fact))) {
                standing.pop();
            } else {
                standing.push(step);
            }
        }
        return !later.isEmpty() && standing.isEmpty();
    }

    /** A line for each change, with its task and the facts that it changed. */
    @Override
    public String toString() {
        return story.toString();
    }
}
