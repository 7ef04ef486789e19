package org.jpmxcfs.fuse.history.findings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.check.ConfigFault;
import org.jpmxcfs.fuse.proxmox.check.IncrementalCheck;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.Sha256;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets {@link FaultOrigins} search only the changes since the last search. A fault that is older
 * than those has the origin that was found then, or still none.
 *
 * <p>The results are in a file, because a long search runs in a command's own process, and the
 * history process ends when it is idle. The file is only a cache: it is not synced, and is ignored
 * if it is damaged, or belongs to another version or another history.
 */
public final class RememberedOrigins {
    private static final Logger LOG = LoggerFactory.getLogger(RememberedOrigins.class);

    /**
     * The origins of faults.
     *
     * @param origins the change that brought each fault, as far as it is known
     * @param isLimited whether an origin is unknown because a limit has ended its search
     */
    public record Found(Map<ConfigFault, ChangeHead> origins, boolean isLimited) {}

    /** A change. Its ID tells it from one that has the same number in a replaced journal. */
    private record Mark(long number, String id) {
        static Mark of(ChangeHead change) {
            return new Mark(change.number(), change.label());
        }
    }

    /** The result for one fault; its origin is null if none was found. */
    private record Searched(Mark origin, boolean limited) {}

    /** The content of the file: the results by {@link #keyOf}, as of the newest change. */
    private record Searches(String version, Mark newest, Map<String, Searched> faults) {}

    private final Path file;
    private final HistoryView view;

    public RememberedOrigins(DataDirectory data, HistoryView view) {
        this.file = data.findingOrigins();
        this.view = view;
    }

    /** As {@link FaultOrigins#of}, and remembers the result. */
    public Found of(
            List<ConfigFault> faults,
            IncrementalCheck check,
            Timeline timeline,
            BooleanSupplier shouldStop,
            ProgressListener progress)
            throws IOException {
        List<ConfigFault> followed = faults.stream().limit(FaultOrigins.FAULTS_MAX).toList();
        Optional<Searches> last = read();
        Map<String, Searched> results = new HashMap<>();
        List<ConfigFault> open = followed;
        ChangeFilter unsearched = ChangeFilter.ALL;
        if (last.isPresent()) {
            long number = last.get().newest().number();
            ChangeFilter since = ChangeFilter.after(number, _ -> true);
            FaultOrigins.Result recent =
                    new FaultOrigins(view, timeline, check, since).of(open, shouldStop, progress);
            add(open, recent, results);
            Map<String, Searched> known = last.get().faults();
            recent.older().forEach(fault -> results.put(keyOf(fault), known.get(keyOf(fault))));
            open = recent.older().stream().filter(it -> !known.containsKey(keyOf(it))).toList();
            unsearched = upTo(number);
        }
        if (!open.isEmpty()) {
            add(
                    open,
                    new FaultOrigins(view, timeline, check, unsearched)
                            .of(open, shouldStop, progress),
                    results);
        }
        newestChange()
                .map(newest -> new Searches(ProgramVersion.current(), newest, results))
                .filter(searches -> !last.equals(Optional.of(searches)))
                .ifPresent(this::write);
        return new Found(
                originsOf(followed, results),
                followed.size() < faults.size()
                        || results.values().stream().anyMatch(Searched::limited));
    }

    private static ChangeFilter upTo(long number) {
        return new ChangeFilter(
                Optional.empty(), Optional.of(Moment.after(number)), Optional.empty(), _ -> true);
    }

    private static void add(
            List<ConfigFault> faults, FaultOrigins.Result found, Map<String, Searched> results) {
        for (ConfigFault fault : faults) {
            ChangeHead origin = found.origins().get(fault);
            results.put(
                    keyOf(fault),
                    origin == null
                            ? new Searched(null, found.isLimited())
                            : new Searched(Mark.of(origin), false));
        }
    }

    /** The identity of a fault may have a line with a password, so only its hash is stored. */
    private static String keyOf(ConfigFault fault) {
        return HexFormat.of()
                .formatHex(Sha256.of(fault.identity().getBytes(StandardCharsets.UTF_8)));
    }

    /** The changes come from the view, which may have learned their authors meanwhile. */
    private Map<ConfigFault, ChangeHead> originsOf(
            List<ConfigFault> faults, Map<String, Searched> results) throws IOException {
        Map<ConfigFault, ChangeHead> origins = new LinkedHashMap<>();
        for (ConfigFault fault : faults) {
            find(results.get(keyOf(fault)).origin()).ifPresent(head -> origins.put(fault, head));
        }
        return origins;
    }

    private Optional<ChangeHead> find(Mark mark) throws IOException {
        return mark == null
                ? Optional.empty()
                : view.change(mark.number())
                        .map(Change::head)
                        .filter(head -> head.label().equals(mark.id()));
    }

    private Optional<Mark> newestChange() throws IOException {
        ChangeQuery all = ChangeQuery.includingQuiet(Subject.OfPath.EVERYTHING, ChangeFilter.ALL);
        return view.newest(all, 1).stream().map(Change::head).map(Mark::of).findFirst();
    }

    private Optional<Searches> read() throws IOException {
        Optional<Searches> stored;
        try {
            stored = StatusJson.findIn(file, Searches.class);
        } catch (IOException missing) {
            return Optional.empty();
        }
        boolean isValid =
                stored.isPresent()
                        && ProgramVersion.current().equals(stored.get().version())
                        && stored.get().faults() != null
                        && find(stored.get().newest()).isPresent();
        return isValid ? stored : Optional.empty();
    }

    private void write(Searches searches) {
        try {
            Files.write(file, StatusJson.bytes(searches));
        } catch (IOException readOnlyOrFull) {
            LOG.debug("{} was not written", file, readOnlyOrFull);
        }
    }
}
