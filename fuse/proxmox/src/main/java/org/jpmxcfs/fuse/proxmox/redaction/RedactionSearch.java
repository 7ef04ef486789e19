package org.jpmxcfs.fuse.proxmox.redaction;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.audit.Redaction;
import org.jpmxcfs.fuse.audit.Redaction.FileVersion;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.TrialPaths;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.AtomicWrites;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.ClusterLog;
import org.jpmxcfs.materializer.views.LogLine;

/**
 * Finds the past contents of a file that are to be removed: those that hold a text. A content that
 * was written in parts is found as a whole, because the text may be in two of them.
 *
 * <p>The same is done for copies: files beside it whose names contain its name, as editors and
 * interrupted programs leave them; any file that had all of the text; and the states that trials
 * have saved meanwhile. Requests and log lines are searched, too. So the search replays the whole
 * history.
 */
public final class RedactionSearch {
    static final int TEXT_CHARS_MIN = 4;

    private final Timeline timeline;
    private final String path;
    private final Set<String> names; // that the file had
    private final Pattern beside; // these, and names that contain them in the same directory
    private final Sought sought;
    private final List<Predicate<String>> tests; // of a content, one for each text
    private final TextSearch texts;
    private final Optional<TextPlaces> places; // only for a single text
    private final Set<FileVersion> requested = new HashSet<>(); // by another node
    private final List<LogLine> baseLines = new ArrayList<>();
    private final Set<String> namesWithText = new TreeSet<>();
    private final Map<Long, Content> contents = new HashMap<>(); // present ones, by inode
    private final List<Content> replaced = new ArrayList<>(); // those to remove
    private final List<String> holders = new ArrayList<>(); // other files that hold it now

    /**
     * What is to be removed.
     *
     * @param areLines whether only whole lines count: one may begin like another that stays
     * @param keptIndex contents that were replaced up to this entry stay
     */
    public record Sought(Set<String> texts, boolean areLines, long keptIndex) {
        /** A text such as a password, wherever it is. */
        public static Sought text(String text) throws UserException {
            if (text.length() < TEXT_CHARS_MIN) {
                throw new UserException(
                        "the text to remove needs %d characters, or it would be found everywhere"
                                .formatted(TEXT_CHARS_MIN));
            }
            return new Sought(Set.of(text), false, 0);
        }

        private Predicate<String> testOf(String text) {
            return areLines
                    ? content -> content.contains(text) && lines(content).contains(text)
                    : new EncodedText(text)::isIn;
        }
    }

    /**
     * What was found.
     *
     * @param firstIndex entry from which on the contents are removed
     * @param versionCount contents of the file that are removed
     * @param holders other files that still hold what was to be removed
     * @param names paths and users with the text in their names, which cannot be removed
     * @param entries those that wrote, moved or replaced a content that is removed
     */
    public record Found(
            long firstIndex,
            long lastIndex,
            int versionCount,
            List<String> copies,
            List<String> holders,
            Redaction redaction,
            List<Version> versions,
            List<Line> lines,
            List<String> names,
            List<Long> entries) {}

    /** A request or log line that loses its end: what stays of it, and its first entry. */
    public record Line(String kept, long index, long timeMillis) {}

    /** A content that is removed, and the entry that completed it. */
    public record Version(String path, long index, long timeMillis) {}

    /** A content of a file, from the entry that wrote it as a whole until its replacement. */
    private static final class Content {
        private final long firstIndex;
        private final long firstMillis;
        private final long firstVersion;
        private final List<Redaction.Write> writes = new ArrayList<>();
        private final List<FileVersion> files = new ArrayList<>();
        private final List<Long> entries = new ArrayList<>();
        private final Map<Author, Long> authors = new HashMap<>(); // with the time of a write
        private String path; // of the file, once it was found to hold a text; null before that
        private long lastIndex;
        private long endMillis;
        private long endVersion;

        Content(long index, long millis, Tree tree) {
            firstIndex = index;
            firstMillis = millis;
            firstVersion = tree.version();
            lastIndex = index;
        }
    }

    private RedactionSearch(Timeline timeline, String path, Set<String> names, Sought sought) {
        this.timeline = timeline;
        this.path = path;
        this.names = names;
        this.beside =
                Pattern.compile(
                        names.stream()
                                .map(RedactionSearch::patternBeside)
                                .collect(Collectors.joining("|")));
        this.sought = sought;
        this.tests = sought.texts.stream().map(sought::testOf).toList();
        this.texts = TextSearch.of(sought);
        this.places =
                sought.texts.stream()
                        .filter(text -> !sought.areLines)
                        .findAny()
                        .map(TextPlaces::new);
    }

    /** Matches a file, and such as {@code .FILE.swp} beside it. */
    private static String patternBeside(String file) {
        int start = file.lastIndexOf('/') + 1;
        return "%s([^/]*[^/\\p{Alnum}])?%s([^/\\p{Alnum}][^/]*)?"
                .formatted(
                        Pattern.quote(file.substring(0, start)),
                        Pattern.quote(file.substring(start)));
    }

    /**
     * Searches all past contents of a file and of all others.
     *
     * @throws UserException if the present file still holds one, or nothing in the history does
     */
    public static Found of(
            OpenPast past,
            String path,
            Sought sought,
            String user,
            String node,
            ProgressListener progress)
            throws IOException {
        Set<String> names = new HashSet<>(Set.of(path)); // all that the file had
        past.changesOf(path)
                .forEach(change -> Collections.addAll(names, change.path(), change.place()));
        RedactionSearch search = new RedactionSearch(past.timeline(), path, names, sought);
        search.replay(progress);
        for (String holder : search.holders) {
            search.requireOther(holder);
        }
        return search.found(user, node, progress);
    }

    /**
     * Adds to the request of another node what this node's history has beyond it: the writes behind
     * the versions that it names, and all that holds the text at its places.
     */
    public static Redaction complete(
            Redaction request, DataDirectory data, ProgressListener progress) throws IOException {
        try (StoredHistory stored = StoredHistory.open(data)) {
            Timeline timeline = stored.timeline(stored.finalEntries());
            Set<String> texts = new HashSet<>();
            if (!request.places().isEmpty()) {
                TextPlaces.read(request.places(), timeline, progress).ifPresent(texts::add);
            }
            if (texts.isEmpty() && request.files().isEmpty()) {
                return request;
            }
            String path = Names.ofText(request.path());
            RedactionSearch search =
                    new RedactionSearch(timeline, path, Set.of(path), new Sought(texts, false, 0));
            search.requested.addAll(request.files());
            search.replay(progress);
            search.selectTexts(/* withAllRequests= */ false, progress);
            Redaction found = search.redaction(request.user(), request.node());
            if (!texts.isEmpty()) {
                search.requireDistinct(found, progress);
            }
            return request.with(found);
        }
    }

    /** In the files of some editors, lines end with NUL. */
    public static Set<String> lines(String content) {
        return content.replace('\0', '\n')
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .collect(Collectors.toSet());
    }

    public static String text(byte[] content) {
        return content == null ? "" : new String(content, StandardCharsets.ISO_8859_1);
    }

    private void replay(ProgressListener progress) throws IOException {
        long base = timeline.baseIndex();
        try (Replayer replayer = timeline.at(base, ProgressListener.NONE)) {
            Tree tree = replayer.tree();
            for (Attributes file : tree.entries()) {
                look(tree, file, new Content(base, file.mtime() * 1_000, tree));
            }
            lookAtLog(tree);
            long last = timeline.lastIndex();
            while (tree.appliedIndex() < last) {
                Entry entry = replayer.next(last);
                if (replayer.tree()
                        != tree) { // the journal's base has the lines of a gap before it
                    tree = replayer.tree();
                    lookAtLog(tree);
                }
                apply(entry, replayer, tree);
                progress.advance(entry.index() - base, last - base);
            }
            lookAtLog(tree);
            for (Map.Entry<Long, Content> present : contents.entrySet()) {
                if (present.getValue().path != null && tree.get(present.getKey()) != null) {
                    holders.add(tree.pathOf(present.getKey()));
                }
            }
        }
    }

    private void lookAtLog(Tree tree) {
        List<LogLine> lines = new ArrayList<>(tree.clusterLog().newest(ClusterLog.LINES_MAX));
        Collections.reverse(lines);
        lines.forEach(texts::look);
        baseLines.addAll(lines);
    }

    /** Refuses to leave the content in a file that the user has to change first. */
    private void requireOther(String place) throws UserException {
        if (names.contains(place)) {
            throw new UserException(
                    "%s still holds this text, or was only changed in part since then; change the file first: rewrite it as a whole"
                            .formatted(Printable.path(place)));
        }
        if (TrialPaths.isSaved(place)) {
            throw new UserException(
                    "the pending trial has saved what is to be removed; end it with 'jpmxcfs confirm'"
                            + " or 'jpmxcfs try --cancel', then try again");
        }
    }

    private Found found(String user, String node, ProgressListener progress) throws IOException {
        // Without a place, each node masks the requests of all the writes.
        selectTexts(places.map(TextPlaces::all).orElse(List.of()).isEmpty(), progress);
        baseLines.forEach(texts::list);
        if (!texts.texts().isEmpty()) {
            forEachEntry(texts::list, progress);
        }
        if (replaced.isEmpty() && texts.lines().isEmpty()) {
            throw nothingFound();
        }
        LongSummaryStatistics indexes =
                (replaced.isEmpty()
                                ? texts.lines().stream().mapToLong(Line::index)
                                : replaced.stream()
                                        .flatMapToLong(
                                                c -> LongStream.of(c.firstIndex, c.lastIndex)))
                        .summaryStatistics();
        List<String> files =
                replaced.stream().map(content -> AtomicWrites.targetOf(content.path)).toList();
        Redaction redaction = redaction(user, node);
        requireDistinct(redaction, progress);
        return new Found(
                indexes.getMin(),
                indexes.getMax(),
                (int) files.stream().filter(names::contains).count(),
                files.stream().filter(file -> !names.contains(file)).distinct().toList(),
                holders,
                redaction,
                replaced.stream()
                        .map(c ->
                                new Version(
                                        AtomicWrites.targetOf(c.path), c.lastIndex, c.firstMillis))
                        .sorted(Comparator.comparingLong(Version::index))
                        .toList(),
                texts.lines(),
                List.copyOf(namesWithText),
                replaced.stream().flatMap(c -> c.entries.stream()).distinct().toList());
    }

    private Redaction redaction(String user, String node) {
        return new Redaction(
                Redaction.FORMAT,
                UUID.randomUUID().toString(),
                Redaction.storedPath(path),
                user,
                node,
                System.currentTimeMillis(),
                replaced.stream().mapToLong(c -> c.firstMillis).min().orElse(0),
                replaced.stream().mapToLong(c -> c.endMillis).max().orElse(0),
                replaced.stream().mapToLong(c -> c.firstVersion).min().orElse(-1),
                replaced.stream().mapToLong(c -> c.endVersion).max().orElse(-1),
                replaced.stream().flatMap(c -> c.writes.stream()).toList(),
                replaced.stream().flatMap(c -> c.files.stream()).toList(),
                texts.texts(),
                places.map(TextPlaces::all).orElse(List.of()));
    }

    /** The values of lines may be common, so they count only near a version that is removed. */
    private void selectTexts(boolean withAllRequests, ProgressListener progress)
            throws IOException {
        NavigableSet<Long> written = new TreeSet<>();
        for (Content content : replaced) {
            written.add(content.firstMillis);
            content.writes.forEach(write -> written.add(write.timeMillis()));
            content.authors.forEach((by, millis) -> {
                if (withAllRequests || TextSearch.isCutOff(by.apiRequest())) {
                    texts.selectRequest(by, millis);
                }
            });
        }
        texts.select(millis -> !sought.areLines || TextSearch.isNear(millis, written));
        if (!sought.areLines && !texts.texts().isEmpty()) {
            baseLines.forEach(texts::spare);
            forEachEntry(texts::spare, progress);
        }
    }

    private void forEachEntry(Consumer<Entry> receiver, ProgressListener progress)
            throws IOException {
        long base = timeline.baseIndex();
        long last = timeline.lastIndex();
        try (JournalReader entries = timeline.entries()) {
            for (Entry entry = entries.next(); entry != null; entry = entries.next()) {
                receiver.accept(entry);
                progress.advance(entry.index() - base, last - base);
            }
        }
    }

    private UserException nothingFound() {
        List<String> left = Stream.concat(holders.stream(), namesWithText.stream()).toList();
        return new UserException(
                Printable.path(path)
                        + ": no past version of a file, request or log line in this node's history holds this text"
                        + (left.isEmpty()
                                ? ""
                                : "; it is in the present content or the name of "
                                        + left.stream()
                                                .map(Printable::path)
                                                .collect(Collectors.joining(", "))));
    }

    // --- replay ---------------------------------------------------------------------------------

    private void apply(Entry entry, Replayer replayer, Tree tree) throws IOException {
        texts.look(entry);
        lookAtName(entry.by().apiUser());
        if (entry.mutation() instanceof Mutation.LogMessage line) {
            lookAtName(line.user());
            lookAtName(line.tag());
        }
        List<String> paths = Replayer.pathsOf(entry, tree);
        paths.forEach(this::lookAtName);
        if (!paths.isEmpty() && BackgroundPaths.isEphemeral(paths.get(paths.size() - 1))) {
            replayer.apply(entry); // nearly all entries are of such files
            return;
        }
        Set<Long> touched = new HashSet<>();
        for (String name : paths) {
            Attributes file = tree.find(name);
            if (file != null) {
                touched.add(file.inode());
            }
        }
        long version = tree.version();
        replayer.apply(entry);
        if (entry.mutation() instanceof Mutation.Write write && tree.version() == version) {
            addUnapplied(entry, write, tree);
            return;
        }
        if (entry.mutation() instanceof Transfer.Committed) {
            touched.addAll(contents.keySet());
            tree.entries().forEach(file -> touched.add(file.inode()));
        }
        touched.forEach(inode -> update(inode, entry, tree));
    }

    private void lookAtName(String name) {
        if (places.isPresent() && tests.get(0).test(name)) {
            namesWithText.add(AtomicWrites.targetOf(name));
        }
    }

    private void update(long inode, Entry entry, Tree tree) {
        Attributes file = tree.get(inode);
        Content known = contents.get(inode);
        if (known != null
                && file != null
                && known.files.get(known.files.size() - 1).version() == file.version()) {
            return;
        }
        Mutation.Write write = entry.mutation() instanceof Mutation.Write w ? w : null;
        boolean isWhole =
                file == null
                        || file.size() == 0
                        || entry.mutation() instanceof Transfer
                        || write != null
                                && write.offset() == 0
                                && write.data().length == file.size();
        if (isWhole) {
            end(contents.remove(inode), entry, tree);
        }
        if (file != null) {
            Content content =
                    isWhole || known == null
                            ? new Content(entry.index(), entry.timeMillis(), tree)
                            : known;
            if (write != null) {
                add(entry, write, content);
            }
            content.entries.add(entry.index());
            look(tree, file, content);
        }
    }

    /** Notes a version of a file, and whether it holds what is to be removed. */
    private void look(Tree tree, Attributes file, Content content) {
        if (file.isDirectory()) {
            return;
        }
        contents.put(file.inode(), content);
        FileVersion version = new FileVersion(file.inode(), file.version());
        content.files.add(version);
        String place = tree.pathOf(file.inode());
        lookAtName(place);
        String bytes = text(tree.contentOnce(file.inode()).toBytes());
        if (content.path != null || requested.contains(version) || isHeldBy(place, bytes)) {
            content.path = place;
            places.ifPresent(all -> all.add(file, bytes));
        }
    }

    private void add(Entry entry, Mutation.Write write, Content content) {
        content.writes.add(Redaction.Write.of(entry, write));
        content.authors.put(entry.by(), entry.timeMillis());
        content.lastIndex = entry.index();
    }

    /** A write that was refused, or that a node has sent again, is in the journal all the same. */
    private void addUnapplied(Entry entry, Mutation.Write write, Tree tree) {
        String name = tree.pathOf(write.at());
        Content content = new Content(entry.index(), entry.timeMillis(), tree);
        content.path = name == null ? "" : name;
        if (isHeldBy(content.path, text(write.data()))) {
            add(entry, write, content);
            end(content, entry, tree);
        }
    }

    /** Of an unrelated file all texts are needed, because a single line may be common. */
    private boolean isHeldBy(String place, String content) {
        if (TrialPaths.isSaved(place)) { // which is compressed
            return contents.values().stream().anyMatch(present -> present.path != null);
        }
        return beside.matcher(place).matches()
                ? tests.stream().anyMatch(test -> test.test(content))
                : !tests.isEmpty() && tests.stream().allMatch(test -> test.test(content));
    }

    private void end(Content content, Entry entry, Tree tree) {
        if (content != null && content.path != null && entry.index() > sought.keptIndex) {
            content.entries.add(entry.index());
            content.endMillis = entry.timeMillis();
            content.endVersion = tree.version();
            replaced.add(content);
        }
    }

    /** A {@link Redaction} must not name writes that stay. */
    private void requireDistinct(Redaction redaction, ProgressListener progress)
            throws IOException {
        List<Redaction.Write> left = new ArrayList<>(redaction.writes());
        List<Redaction.Write> others = new ArrayList<>();
        forEachEntry(
                entry -> {
                    if (entry.mutation() instanceof Mutation.Write write && redaction.isIn(entry)) {
                        Redaction.Write stored = Redaction.Write.of(entry, write);
                        if (!left.remove(stored)) {
                            others.add(stored);
                        }
                    }
                },
                progress);
        if (!others.isEmpty()) {
            throw new UserException(
                    "%s was written again within the same second, with as many bytes; the two cannot be told apart on other nodes, so neither was removed"
                            .formatted(others.get(0).path()));
        }
    }
}
