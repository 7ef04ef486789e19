package org.jpmxcfs.fuse.cli.commands.history;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.RemovedVersions;
import org.jpmxcfs.fuse.cli.text.ChangeOutput;
import org.jpmxcfs.fuse.cli.text.HistoryOutput;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cli.text.Terminal;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.legacy.StepListing;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.Coverage.Gap;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * Prints the changes that {@code history} has selected.
 *
 * @param progress cleared before anything is printed
 * @param count only so many of the newest; all if empty
 */
public record ChangeListing(
        HistoryReader history, ProgressLine progress, PrintWriter out, OptionalInt count) {
    /** How often to check that the output is still read, in steps. */
    private static final int FLUSH_EVERY_STEPS = 1 << 10;

    /** Prints a row for each object, or JSON for each change. Returns whether there was any. */
    public boolean printChanges(ChangeQuery query, boolean isJson) throws IOException {
        HistoryOutput output =
                new HistoryOutput(out, isJson, query::words, history.removedVersions());
        if (isJson) {
            forEachExpanded(query, output::add); // released scripts expect no gaps
            return output.finish();
        }
        List<Gap> untold = forEachWithGaps(query, output::add);
        boolean hasPrinted = output.finish();
        if (hasPrinted) {
            printGaps(untold, query);
        }
        return hasPrinted;
    }

    private void forEachExpanded(ChangeQuery query, Predicate<Change> action) throws IOException {
        HistoryView.Expander expander = history.view().expander(query);
        try {
            forEachWithGaps(
                    query,
                    (change, _) -> {
                        try {
                            return action.test(expander.expand(change));
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** The closing lines for the gaps that have left no difference in a listing. */
    private void printGaps(List<Gap> gaps, ChangeQuery query) {
        for (List<Gap> group : Coverage.folded(gaps)) {
            boolean areListed = group.size() > 2 && !query.withQuiet();
            out.println(
                    "Changes were "
                            + Coverage.words(group, ZoneId.systemDefault())
                            + (areListed ? "; 'jpmxcfs history --all' lists each gap." : "."));
        }
    }

    /** Prints a heading and the difference of each file. Returns whether there was any. */
    public boolean printPatches(ChangeQuery query, PatchText patch) throws IOException {
        List<Change> found = new ArrayList<>();
        Terminal terminal = Terminal.ofOutput();
        Map<Long, Gap> toTell = new HashMap<>(); // by the number of the change that follows
        List<Gap> untold =
                forEachWithGaps(
                        query,
                        (change, gap) -> {
                            gap.ifPresent(one -> toTell.put(change.head().number(), one));
                            return found.add(change);
                        });
        if (found.isEmpty()) {
            return false;
        }
        BiConsumer<Change, FileDifference> print =
                (change, file) -> {
                    Gap gap = toTell.remove(change.head().number());
                    if (gap != null) {
                        out.println(terminal.yellow(gap.words(ZoneId.systemDefault())));
                        out.println();
                    }
                    out.println(terminal.yellow(HistoryOutput.heading(change)));
                    patch.linesOf(file).stream().map(terminal::diffLine).forEach(out::println);
                    out.println();
                };
        history.readPast(past -> {
            ChangeContents.forEach(past.timeline(), found, ProgressListener.NONE, print);
            return found;
        });
        // A state transfer without files has no heading.
        printGaps(
                Stream.concat(untold.stream(), toTell.values().stream())
                        .sorted(Comparator.comparingLong(Gap::firstIndex))
                        .toList(),
                query);
        return true;
    }

    /**
     * Passes on each change, with its gap if it is the first one of that. Returns the other gaps.
     * If the count cuts the list, it also cuts the gaps.
     */
    private List<Gap> forEachWithGaps(ChangeQuery query, BiPredicate<Change, Optional<Gap>> action)
            throws IOException {
        List<Gap> gaps = new ArrayList<>(history.view().coverage().gaps(query));
        Predicate<Change> print =
                change -> {
                    progress.clear();
                    ChangeHead head = change.head();
                    Optional<Gap> own =
                            head.takeover().isEmpty()
                                    ? Optional.empty()
                                    : gaps.stream()
                                            .filter(gap -> gap.has(head.number()))
                                            .findFirst();
                    own.ifPresent(gaps::remove);
                    return action.test(change, own);
                };
        if (count.isEmpty()) {
            history.forEachChange(query, print);
        } else {
            List<Change> newest = history.newestChanges(query, count.getAsInt());
            if (!newest.isEmpty() && newest.size() == count.getAsInt()) {
                gaps.removeIf(gap -> gap.lastIndex() < newest.getFirst().head().number());
            }
            printAll(newest, print);
        }
        progress.clear();
        return gaps;
    }

    /**
     * Prints the steps of files, or their saves as the released JSON has them. Returns whether
     * there was any.
     */
    public boolean printSteps(
            Subject subject, ChangeFilter filter, ChangeOutput.Form form, boolean isBySteps)
            throws IOException {
        RemovedVersions removed = history.removedVersions();
        ChangeOutput output = new ChangeOutput(out, form);
        AtomicLong printed = new AtomicLong();
        return history.readSteps(steps -> {
            progress.clear();
            NodeNames nodes = steps.nodes();
            Predicate<PathChange> print =
                    step -> {
                        Optional<String> removal =
                                removed.in(step.place(), step.firstIndex(), step.index())
                                        .map(HistoryOutput::removal);
                        output.add(step, nodes, removal.orElse(""));
                        // The output is closed by "| head".
                        return printed.incrementAndGet() % FLUSH_EVERY_STEPS != 0
                                || !out.checkError();
                    };
            StepListing listing =
                    new StepListing(
                            steps,
                            subject.path(),
                            filter,
                            step -> subject.mayHave(step.index()),
                            isBySteps);
            if (count.isEmpty()) {
                listing.forEach(print);
            } else {
                printAll(listing.newest(count.getAsInt()), print);
            }
            output.print();
            return printed.get() > 0;
        });
    }

    private static <T> void printAll(List<T> items, Predicate<T> print) {
        for (T item : items) {
            if (!print.test(item)) {
                return;
            }
        }
    }
}
