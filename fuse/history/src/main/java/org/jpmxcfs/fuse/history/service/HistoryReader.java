package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.RedactedEntries;
import org.jpmxcfs.fuse.audit.RemovedVersions;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.Comparison;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.LetterCase;
import org.jpmxcfs.fuse.history.LogFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.undo.Restoration;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlanner;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Blame;
import org.jpmxcfs.fuse.history.view.ChangeContents;
import org.jpmxcfs.fuse.history.view.ChangeQuery;
import org.jpmxcfs.fuse.history.view.CompleteListing;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.DirectoryRemoval;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.QueryViews;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastMoment;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.past.RecordingCheck;
import org.jpmxcfs.fuse.past.UnrecordedPeriod;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.sqlite.GuardedQuery;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.views.LogLine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The questions to the history, for one query of a {@link HistoryService}. The view and the journal
 * are opened when a question first needs them. One thread.
 */
public final class HistoryReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryReader.class);
    private static final int SUGGESTIONS_MAX = 5;
    private static final Duration COUNT_LIMIT = Duration.ofSeconds(5);

    private final HistoryService service;
    private final ProgressListener progress;
    private HistoryView view; // null until it is needed
    private OpenPast ownPast; // null until it is needed, and always if the service has a cache
    private boolean hasStreamed;

    /** Reads the newest changes of some query, oldest first. */
    @FunctionalInterface
    private interface NewestChanges {
        List<Change> read(int count) throws IOException;
    }

    /** Chooses what to undo. */
    @FunctionalInterface
    public interface UndoChoice<T> {
        T plan(UndoPlanner undo) throws IOException;
    }

    /**
     * What was at a path after an entry.
     *
     * @param children the contents of a directory; empty for a file
     * @param warnings see {@link PastMoment}
     */
    public record PastFile(
            long index, PathVersion version, List<Attributes> children, List<String> warnings) {}

    /**
     * The oldest state of the tree that the history has.
     *
     * @param timeMillis empty for a history that began with an empty tree
     */
    public record Start(long index, OptionalLong timeMillis) {}

    HistoryReader(HistoryService service, ProgressListener progress) {
        this.service = service;
        this.progress = progress;
    }

    public RecordingCheck recording() {
        return service.recording();
    }

    /** The periods that this history has not recorded, the oldest first. */
    public List<Coverage.Gap> gaps() throws IOException {
        return view().coverage().gaps();
    }

    /** Where the history begins: with the tree that the node found, or that retention has left. */
    public Start start() throws IOException {
        Optional<Coverage.Gap> before = gaps().stream().filter(Coverage.Gap::isStart).findFirst();
        long base = readPast(past -> past.timeline().baseIndex());
        return before.isEmpty()
                ? new Start(base, OptionalLong.empty())
                : new Start(
                        Math.max(base, before.get().indexBefore()),
                        OptionalLong.of(before.get().toMillis()));
    }

    /** What the journal has of a gap; empty if that part was deleted or cannot be read. */
    public Optional<UnrecordedPeriod> periodOf(Coverage.Gap gap) throws IOException {
        long after = gap.indexBefore();
        try {
            return readPast(past -> UnrecordedPeriod.ofTransfersAfter(past.timeline(), after));
        } catch (HistoryUnavailableException later) {
            throw later;
        } catch (IOException | RuntimeException unreadable) { // must block no mail
            LOG.warn("the gap after entry {} cannot be examined", after, unreadable);
            return Optional.empty();
        }
    }

    /** The labels of the objects in some files that differ after a gap, over all its takeovers. */
    public Set<String> objectsChangedIn(Coverage.Gap gap, Predicate<String> files)
            throws IOException {
        ChangeFilter within =
                new ChangeFilter(
                        Optional.of(Moment.after(gap.indexBefore())),
                        Optional.of(Moment.after(gap.lastIndex())),
                        Optional.empty(),
                        files);
        ChangeQuery query = ChangeQuery.of(Subject.OfPath.EVERYTHING, within);
        Set<String> labels = new LinkedHashSet<>();
        for (Change takeover : view().newest(query, Integer.MAX_VALUE)) {
            takeover.objects().stream()
                    .filter(object -> !object.isRoutine())
                    .forEach(object -> labels.add(object.label()));
        }
        return labels;
    }

    // --- moments and subjects -------------------------------------------------------------------

    /** See {@link OpenPast#locate}. */
    public PastMoment locate(Moment moment) throws IOException {
        Moment resolved = resolve(moment);
        return readPast(past -> past.locate(resolved, recording()));
    }

    public Optional<PastMoment> locate(Optional<Moment> moment) throws IOException {
        return moment.isEmpty() ? Optional.empty() : Optional.of(locate(moment.get()));
    }

    /** Why a subject may have been different at a moment. */
    public List<String> warnings(Subject subject, PastMoment moment, Predicate<String> maySee) {
        return subject instanceof Subject.OfPath
                ? moment.warnings(subject.path(), maySee)
                : moment.warningsOfFiles(subject::includes, maySee);
    }

    /** The same for both ends of a comparison. */
    public List<String> warnings(
            Subject subject,
            Optional<PastMoment> from,
            Optional<PastMoment> to,
            Predicate<String> maySee) {
        Set<String> warnings = new LinkedHashSet<>();
        for (PastMoment end : Stream.of(from, to).flatMap(Optional::stream).toList()) {
            warnings.addAll(warnings(subject, end, maySee));
        }

        return List.copyOf(warnings);
    }

    /**
     * The same for settings from the view, which keeps the last known ones of a file while its
     * content is lost or redacted.
     */
    public List<String> warningsOfSettings(
            Subject subject, Optional<PastMoment> at, Predicate<String> maySee) throws IOException {
        if (at.isEmpty()) {
            return List.of();
        }
        PastMoment moment = at.get();
        List<String> warnings = new ArrayList<>(warnings(subject, moment, maySee));
        for (String path : view().opaquePathsAt(moment.index())) {
            if (subject.includes(path) && maySee.test(path) && isRemoved(path, moment.index())) {
                warnings.add(
                        "%s: its content at that moment was removed from the history, so its last known settings are used"
                                .formatted(Printable.path(path)));
            }
        }
        return List.copyOf(warnings);
    }

    private boolean isRemoved(String path, long index) throws IOException {
        return readPast(past -> new PastFiles(past.timeline(), progress).at(path, index))
                .flatMap(PathVersion::content)
                .filter(RemovedContent::isIn)
                .isPresent();
    }

    /** The same moment, with the number of a change in place of its name. */
    public Moment resolve(Moment moment) throws IOException {
        return moment.asName().isPresent()
                ? Moment.after(view().numberOf(moment.asName().get()))
                : moment;
    }

    /** The same for an end of a period. Lists compare times, so {@code now} becomes an entry. */
    public Optional<Moment> resolve(Optional<Moment> moment) throws IOException {
        if (moment.filter(Moment::isNow).isPresent()) {
            return Optional.of(readPast(past -> Moment.after(past.timeline().lastIndex())));
        }
        return moment.isPresent() ? Optional.of(resolve(moment.get())) : moment;
    }

    /**
     * As {@link #resolve}, for a moment that cannot mean "no limit". A number beyond the journal is
     * refused: it is mostly meant as a time, and would select nothing or everything.
     */
    public Optional<Moment> bound(Optional<Moment> moment) throws IOException {
        long number = moment.map(Moment::asIndex).orElse(OptionalLong.empty()).orElse(0);
        if (number > (view == null ? 0 : view.lastIndex())) {
            long last = readPast(past -> past.timeline().lastIndex());
            if (number > last) {
                throw new BeyondHistoryException(number, last);
            }
        }
        return resolve(moment);
    }

    /** The number of a change that {@link Moment#parseChange} has read. */
    public long numberOf(Moment change) throws IOException {
        return resolve(change).asIndex().orElseThrow();
    }

    /** See {@link Meanings#of}. */
    public Meanings meanings(String word, String path, OptionalLong index) throws IOException {
        return Meanings.of(this, word, path, index);
    }

    /** The name of an author, in the letter case that the history has if only one fits. */
    public Optional<String> author(Optional<String> name) throws IOException {
        List<String> matches =
                name.isEmpty() ? List.of() : LetterCase.matches(name.get(), view().authorNames());
        return matches.size() == 1 ? Optional.of(matches.getFirst()) : name;
    }

    /** Whether a word names the author of a change that a filter without an author selects. */
    public boolean isAuthor(String word, ChangeFilter filter) throws IOException {
        ChangeQuery query =
                ChangeQuery.of(Subject.OfPath.EVERYTHING, filter.ofAuthor(word))
                        .includingRequests();
        return filter.by().isEmpty() && !view().newest(query, 1).isEmpty();
    }

    /**
     * Selects the lines of the cluster log about the guest with a name. Its tasks begin before its
     * file exists and end after it, so only the times of other guests with its id are left out.
     */
    public Predicate<LogLine> logLinesOf(String guestName) throws IOException {
        Optional<GuestLife> named = view().guests().find(guestName, OptionalLong.empty());
        if (named.isEmpty()) {
            throw new UserException(
                    "the history has no guest named %s; give its id, or search texts with --grep"
                            .formatted(Printable.line(guestName)));
        }
        long id = named.get().path().id();
        List<GuestLife> others =
                view().guests().withId(id).stream()
                        .filter(other -> other.life() != named.get().life())
                        .toList();
        return LogFilter.ofGuestId(id)
                .and(line -> others.stream().noneMatch(other -> other.existsAt(line.index())));
    }

    /** See {@link GuestFinder#withId}. */
    public List<GuestLife> guestsWithId(long id) throws IOException {
        return view().guests().withId(id);
    }

    /** In words, the parts that a guest had beside its configuration; empty if it had none. */
    public Optional<String> otherPartsOf(Subject.OfGuest subject, long index) throws IOException {
        return view().guests().otherParts(subject.guest(), index, index);
    }

    /** Whether a subject is an object, or a path that has changed or is older than the history. */
    public boolean knows(Subject subject) throws IOException {
        String path = subject.path();
        return !(subject instanceof Subject.OfPath)
                || path.isEmpty()
                || (view != null && view.hasPath(path))
                || readSteps(steps -> steps.knows(path))
                || readPast(past -> {
                    Timeline timeline = past.timeline();
                    long oldest =
                            timeline.isKept(path, timeline.baseIndex())
                                    ? timeline.baseIndex()
                                    : timeline.journalBaseIndex();
                    return new PastFiles(timeline, progress).underAnyName(path, oldest).isPresent();
                });
    }

    /** The change that a word names; empty if it has not the form of a name. */
    public Optional<Change> changeNamed(String word) throws IOException {
        Optional<ChangeName> name = ChangeName.parse(word);
        return name.isEmpty() ? Optional.empty() : view().unabridged(view().numberOf(name.get()));
    }

    /** Fails with a suggestion if nothing has changed a path, and longer paths end with it. */
    public void suggestLongerPaths(Subject subject) throws IOException {
        String path = subject.path();
        if (subject instanceof Subject.OfObjects
                || path.isEmpty()
                || readSteps(steps -> steps.knows(path))) {
            return;
        }
        List<String> longer = view().pathsEndingWith(path, SUGGESTIONS_MAX);
        if (!longer.isEmpty()) {
            throw new LongerPathsException(path, longer);
        }
    }

    // --- changes and blame ----------------------------------------------------------------------

    /** See {@link HistoryView#countChangesAt}. */
    public long countChangesAt(List<Long> entries) throws IOException {
        return view().countChangesAt(entries);
    }

    /** See {@link HistoryView#changeAt}. */
    public OptionalLong changeAt(Optional<Moment> moment) throws IOException {
        return view().changeAt(moment);
    }

    /** What a restore has understood. The restore of a file does not wait for a late view. */
    public String understood(CertainMoment moment, Subject subject) {
        ChangeQuery query = ChangeQuery.of(subject, ChangeFilter.after(moment.index(), _ -> true));
        HistoryService.Query<List<ChangeHead>> listing =
                history -> {
                    List<ChangeHead> heads = new ArrayList<>();
                    history.view().forEach(query, change -> heads.add(change.head()));
                    return heads;
                };
        try {
            return moment.understood(
                    view == null ? service.read(COUNT_LIMIT, listing) : listing.of(this));
        } catch (IOException withoutView) {
            return "back to " + moment.words();
        }
    }

    /** The changes of a query that had begun at an entry, and end after it. */
    public List<Change> changesAcross(long index, ChangeQuery query) throws IOException {
        List<Change> found = new ArrayList<>();
        for (long number : view().numbersAcross(index)) {
            found.addAll(view().newest(query.onlyChange(number), 1));
        }
        return found;
    }

    /** The change of a query that has written its files last. Another may have ended later. */
    public Optional<Change> lastWriter(ChangeQuery query) throws IOException {
        return lastWriter(count -> newestChanges(query, count));
    }

    /**
     * The last entry that has changed the files of a query; 0 if there is none. A change without a
     * row counts too, such as that of a guest's lock.
     */
    public long lastEntryOf(ChangeQuery query) throws IOException {
        return Stream.of(
                        lastWriter(query),
                        lastWriter(count -> view().newest(query.includingQuiet(), count)))
                .flatMap(Optional::stream)
                .mapToLong(Change::lastWrite)
                .max()
                .orElse(0);
    }

    /** See {@link DirectoryRemoval#entryBefore}. */
    public OptionalLong entryBeforeRemoval(ChangeQuery query, Change last) throws IOException {
        return DirectoryRemoval.entryBefore(view(), query, last);
    }

    private static Optional<Change> lastWriter(NewestChanges source) throws IOException {
        for (int count = 1; ; count *= 4) {
            List<Change> newest = source.read(count);
            Optional<Change> last =
                    newest.stream().max(Comparator.comparingLong(Change::lastWrite));
            if (newest.size() < count
                    || newest.getFirst().head().number() <= last.orElseThrow().lastWrite()) {
                return last;
            }
        }
    }

    /** The newest changes, oldest first. */
    public List<Change> newestChanges(ChangeQuery query, int count) throws IOException {
        HistoryView changes = view();
        return !CompleteListing.isNeeded(changes, query)
                ? changes.newest(query, count)
                : readPast(past ->
                        new CompleteListing(changes, past.history(progress), query).newest(count));
    }

    /** Passes changes to a consumer, oldest first, until that returns false. */
    public void forEachChange(ChangeQuery query, Predicate<Change> consumer) throws IOException {
        HistoryView changes = view();
        Predicate<Change> out =
                change -> {
                    hasStreamed = true;
                    return consumer.test(change);
                };
        if (!CompleteListing.isNeeded(changes, query)) {
            changes.forEach(query, out);
            return;
        }
        readPast(past -> {
            new CompleteListing(changes, past.history(progress), query).forEach(out);
            return query;
        });
    }

    /** Runs a user's SQL; see {@link QueryViews#query}. */
    public void query(String sql, OptionalLong index, Duration timeout, GuardedQuery.Rows rows)
            throws IOException {
        HistoryView tables = view();
        hasStreamed = true;
        QueryViews.query(tables, sql, index, timeout, rows);
    }

    /** The settings of a subject after an entry; without one, the present or last ones. */
    public List<Blame> blame(Subject subject, OptionalLong index) throws IOException {
        return index.isPresent() ? view().blame(subject, index.getAsLong()) : view().blame(subject);
    }

    /** The changes whose content a redaction has removed. */
    public RemovedVersions removedVersions() throws IOException {
        RedactedEntries redacted = RedactedEntries.of(service.data());
        return redacted.count() == 0
                ? RemovedVersions.none()
                : readPast(past -> RemovedVersions.of(redacted, past.history(progress)));
    }

    // --- contents -------------------------------------------------------------------------------

    /** What was at a path after an entry, also under another name; empty if nothing was. */
    public Optional<PathVersion> versionAt(String path, long index) throws IOException {
        return readPast(past -> new PastFiles(past.timeline(), progress).underAnyName(path, index));
    }

    /** A guest's configuration, a file or a directory at a moment; fails if it was not there. */
    public PastFile fileAt(Subject subject, PastMoment moment) throws IOException {
        long index = moment.index();
        return readAbout(
                subject,
                past -> {
                    PathVersion version = moment.read(() -> subject.at(past, index, progress));
                    String path = version.path();
                    if (!version.isDirectory()) {
                        return new PastFile(index, version, List.of(), moment.warnings(path));
                    }
                    try (PastState then = past.at(index, progress)) {
                        return new PastFile(
                                index, version, then.list(path), moment.warningsOfDirectory(path));
                    }
                });
    }

    /**
     * The differences of a guest, of another object, or of the files at or below a path.
     *
     * @param from by default, the moment before the newest change
     * @param to by default, now
     * @param isWanted selects the files below a path
     * @param bytesMax the most contents to load
     */
    public Comparison compare(
            Subject subject,
            Optional<PastMoment> from,
            Optional<PastMoment> to,
            Predicate<String> isWanted,
            long bytesMax)
            throws IOException {
        long last =
                to.isPresent() ? to.get().index() : readPast(past -> past.timeline().lastIndex());
        long first =
                from.isPresent() ? from.get().index() : beforeNewestChange(subject, isWanted, last);
        if (first > last) {
            throw new UserException(
                    "--from is entry %s, which is after --to, entry %s; swap the two"
                            .formatted(first, last));
        }
        if (subject instanceof Subject.OfObjects objects) {
            return readPast(past -> new ObjectComparison(past, progress).of(objects, first, last));
        }
        if (!(subject instanceof Subject.OfGuest guest)) {
            return readAbout(
                    subject,
                    past ->
                            Comparison.of(
                                    past,
                                    subject.path(),
                                    first,
                                    last,
                                    isWanted,
                                    bytesMax,
                                    progress));
        }
        HistoryView changes = view();
        return readPast(
                past -> new ObjectComparison(past, progress).of(changes, guest, first, last));
    }

    /** What one change did to each of its files, without the steps of others in between. */
    public List<FileDifference> differencesOf(Change change) throws IOException {
        return readPast(past -> {
            past.timeline().requireKnown(change.head().number());
            List<FileDifference> files = new ArrayList<>();
            ChangeContents.forEach(
                    past.timeline(), List.of(change), progress, (_, file) -> files.add(file));
            files.removeIf(file ->
                    Arrays.equals(file.before(), file.after())
                            && file.pathBefore().equals(file.pathAfter()));
            return files;
        });
    }

    /** The entry before the newest change up to {@code last}; {@code last} if there is none. */
    private long beforeNewestChange(Subject subject, Predicate<String> isWanted, long last)
            throws IOException {
        ChangeFilter filter =
                new ChangeFilter(
                        Optional.empty(),
                        Optional.of(Moment.after(last)),
                        Optional.empty(),
                        isWanted);
        ChangeQuery query = ChangeQuery.of(subject, filter);
        List<Change> newest = newestChanges(query, 1);
        if (newest.isEmpty()) {
            return last;
        }
        Change change = newest.getFirst();
        return entryBeforeRemoval(query, change)
                .orElse(
                        change.files().stream()
                                .mapToLong(ChangedFile::indexBefore)
                                .min()
                                .orElse(last));
    }

    // --- plans ----------------------------------------------------------------------------------

    /** Plans an undo, such as {@code undo -> undo.of(number)}. */
    public <T> T planUndo(RestorationTarget target, UndoOptions options, UndoChoice<T> choice)
            throws IOException {
        HistoryView changes = view();
        OpenPast.Query<T> planning =
                past -> choice.plan(new UndoPlanner(changes, past, target, progress, options));
        return target.api().isPresent() ? readApart(planning) : readPast(planning);
    }

    /**
     * Plans to restore a guest or a path; see {@link RestorationPlan#of}.
     *
     * @param time what the history shows as the time of that state
     */
    public Restoration planRestore(
            Subject subject, long index, Instant time, RestorationTarget target, boolean isExact)
            throws IOException {
        OpenPast.Query<Restoration> planning =
                past -> {
                    RestorationPlan files =
                            RestorationPlan.of(
                                    past,
                                    subject,
                                    Moment.after(index),
                                    target,
                                    isExact,
                                    this::view,
                                    progress);
                    return Restoration.of(files, past.timeline(), index, time);
                };
        return withSuggestion(new Subject.OfPath(subject.path()), () -> readApart(planning));
    }

    // --- the two sources ------------------------------------------------------------------------

    /** The view, which stays as it is until the query ends. The caller does not close it. */
    public HistoryView view() throws IOException {
        if (view == null) {
            view = service.openView(progress);
        }
        return view;
    }

    /**
     * Answers from the journal, which has at least the entries of a view that was opened before.
     * The query must not close the journal, keep it, or read it again by this reader. Others wait
     * for it, so it must run no program.
     */
    public <T> T readPast(OpenPast.Query<T> query) throws IOException {
        Optional<HistoryCache> cache = service.cache();
        if (cache.isPresent()) {
            return cache.get().read(query);
        }
        if (ownPast != null && view != null && ownPast.timeline().lastIndex() < view.lastIndex()) {
            closeOwnPast();
        }
        if (ownPast == null) {
            ownPast = OpenPast.of(service.data());
        }
        return query.of(ownPast);
    }

    /** As {@link #readPast}, for a query that fails if its subject does not exist. */
    private <T> T readAbout(Subject subject, OpenPast.Query<T> query) throws IOException {
        return withSuggestion(subject, () -> readPast(query));
    }

    /** If the reading fails, {@linkplain #suggestLongerPaths suggests} what may have been meant. */
    private <T> T withSuggestion(Subject subject, PastMoment.Reading<T> reading)
            throws IOException {
        try {
            return reading.run();
        } catch (UserException failed) {
            suggestLongerPaths(subject);
            throw failed;
        }
    }

    /** As {@link #readPast}, for a query that may wait for Proxmox or for the view. */
    private <T> T readApart(OpenPast.Query<T> query) throws IOException {
        Optional<HistoryCache> cache = service.cache();
        return cache.isPresent() ? cache.get().readApart(query) : readPast(query);
    }

    /** As {@link #readPast}, with the steps of all files: for released JSON and {@code --steps}. */
    public <T> T readSteps(StepQuery<T> query) throws IOException {
        return readPast(past -> query.of(past.history(progress)));
    }

    /** A question about the steps of files. */
    @FunctionalInterface
    public interface StepQuery<T> {
        T of(LiveHistory steps) throws IOException;
    }

    public ProgressListener progress() {
        return progress;
    }

    boolean isViewDamaged() {
        return view != null && view.isDamaged();
    }

    boolean hasStreamed() {
        return hasStreamed;
    }

    private void closeOwnPast() throws IOException {
        OpenPast open = ownPast;
        ownPast = null;
        if (open != null) {
            open.close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeOwnPast();
        } finally {
            if (view != null) {
                view.close();
            }
        }
    }
}
