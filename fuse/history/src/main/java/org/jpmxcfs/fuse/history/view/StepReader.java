package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.HaRequest;
import org.jpmxcfs.fuse.history.change.UndoNote;
import org.jpmxcfs.fuse.history.view.FileStep.Version;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.log.EntrySource;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.RecordPosition;
import org.jpmxcfs.log.chronicle.ReadOnlyJournal;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.views.GuestPath;

/** Applies entries to a tree of its own, and tells what each did to the view. One at a time. */
final class StepReader {
    /**
     * An entry that changed files of the view, or replaced the whole tree.
     *
     * @param seconds its time as all nodes have it: that of the tree's root after it
     * @param version of the tree after it
     * @param parts one, unless it is a state transfer
     * @param sizeBytes of the contents that the parts keep
     * @param undo see {@link UndoNote#attribution}
     */
    record Step(
            Entry entry,
            ChangeName name,
            long seconds,
            long version,
            List<Part> parts,
            long sizeBytes,
            Optional<StateTransfer> transfer,
            SaveTrace trace,
            Function<Entry, Optional<UndoNote.Claim>> undo) {}

    /**
     * Why the tree was replaced, and where the history had got to.
     *
     * @param versionBefore see {@link Coverage.Gap}, as {@code fromMillis}
     * @param isReplacement whether the new tree does not descend from the old one, as when the
     *     database has gone back. An ordinary transfer only brings steps that this node has missed.
     */
    record StateTransfer(
            String reason,
            long versionBefore,
            long fromMillis,
            boolean isOfDamage,
            boolean isReplacement) {}

    /**
     * An entry that was applied.
     *
     * @param fingerprint of the tree after it
     */
    record Applied(long index, Optional<Step> step, Optional<LateAuthor> late, String fingerprint) {
        boolean isEmpty() {
            return step.isEmpty() && late.isEmpty();
        }
    }

    @FunctionalInterface
    interface Subscriber {
        void accept(Applied entry) throws IOException;
    }

    /**
     * Files that are parsed and recorded together, so that a whole tree is never in memory as
     * objects. It does not refer to the tree, so another thread may read it later.
     */
    @FunctionalInterface
    interface Part {
        List<FileStep> read(VersionParser parser);
    }

    @FunctionalInterface
    interface VersionParser {
        Version parse(String path, RawFile raw);
    }

    /** Where the journal has an entry. */
    private record Bookmark(long index, RecordPosition position) {}

    /** A path before it is read. Only files that the view reads have their content here. */
    record RawFile(PathState state, int size, Optional<Content> content) {
        static final RawFile NOTHING = new RawFile(PathState.NOTHING, 0, Optional.empty());
        static final RawFile MOVED_AWAY = new RawFile(PathState.MOVED_AWAY, 0, Optional.empty());
    }

    /** The fingerprint of all archived states: their entries are final and synced. */
    static final String ARCHIVED = "archived";

    private final Replayer replayer;
    private Tree tree; // that of the replayer
    private volatile Bookmark bookmark = new Bookmark(0, null);

    /** Begins after the entry that a replayer has reached. */
    StepReader(Replayer replayer) throws IOException {
        this.replayer = replayer;
        replayer.handOver();
        followReplayer();
    }

    /** Entries of the archive come from the replayer; each call of read brings the journal's. */
    private void followReplayer() throws IOException {
        replayer.leaveArchive();
        tree = replayer.tree();
        if (!replayer.isInArchive()) {
            replayer.close(); // only its reader
        }
    }

    /** Releases the archive, if it is still being read. */
    void close() {
        replayer.close();
    }

    Tree tree() {
        return tree;
    }

    /** Spares a journal the search for its end from the start of its segment. Any thread. */
    void guide(ReadOnlyJournal journal) throws IOException {
        Bookmark known = bookmark;
        if (known.position() != null) {
            journal.searchEndFrom(known.index(), known.position());
        }
    }

    /** Applies entries up to {@code last}; after the first, only until {@code shouldStop}. */
    void read(EntrySource entries, long last, Subscriber subscriber, BooleanSupplier shouldStop)
            throws IOException {
        if (replayer.isInArchive() && !readArchived(last, subscriber, shouldStop)) {
            return;
        }
        long index = tree.appliedIndex();
        if (index >= last) {
            return;
        }
        RecordPosition place = bookmark.position();
        boolean isNear = place != null && entries.holds(index, place);
        try (JournalReader reader = entries.reader(index + 1, isNear ? place : null)) {
            do {
                Entry entry = reader.next();
                if (entry == null) {
                    throw new UserException("the journal ends before entry " + last);
                }
                Optional<Step> step = apply(entry);
                subscriber.accept(
                        new Applied(entry.index(), step, LateAuthor.of(entry), fingerprint()));
            } while (tree.appliedIndex() < last && !shouldStop.getAsBoolean());
            bookmark = new Bookmark(tree.appliedIndex(), reader.position());
        }
        replayer.handOver();
    }

    /** Returns false if it was stopped. */
    private boolean readArchived(long last, Subscriber subscriber, BooleanSupplier shouldStop)
            throws IOException {
        boolean isStopped = false;
        while (replayer.isInArchive() && tree.appliedIndex() < last && !isStopped) {
            Entry entry = replayer.next(last);
            tree = replayer.tree(); // the journal takes over early from a damaged archive
            Optional<Step> step = apply(entry);
            followReplayer();
            subscriber.accept(
                    new Applied(entry.index(), step, LateAuthor.of(entry), fingerprint()));
            isStopped = shouldStop.getAsBoolean();
        }
        replayer.handOver();
        return !isStopped;
    }

    /** The checksum tells a transfer from the lost entries that had led to the same tree. */
    String fingerprint() {
        if (replayer.isInArchive()) {
            return ARCHIVED;
        }
        return tree.version()
                + " "
                + tree.root().mtime()
                + " "
                + tree.nodeCount()
                + " "
                + tree.totalBytes()
                + " "
                + tree.checksum();
    }

    /** All files of the present tree, as if they had just been created. */
    List<Part> everything() throws IOException {
        Map<String, RawFile> all = findAll();
        all.values().removeIf(file -> file.content().isEmpty());
        all.remove(HaQueue.PATH); // a request is an event, and no state
        return parts(all.keySet(), Map.of(), all);
    }

    /** A part for each guest, with both paths if it moved, and then one for each other path. */
    private static List<Part> parts(
            Collection<String> paths, Map<String, RawFile> before, Map<String, RawFile> after) {
        Map<Long, List<String>> ofGuests = new LinkedHashMap<>();
        List<List<String>> others = new ArrayList<>();
        for (String path : paths) {
            GuestPath guest = GuestPath.parse(path);
            if (guest == null) {
                others.add(List.of(path));
            } else {
                ofGuests.computeIfAbsent(guest.id(), _ -> new ArrayList<>()).add(path);
            }
        }
        BiFunction<VersionParser, String, FileStep> read =
                (parser, path) ->
                        between(
                                parser,
                                path,
                                before.getOrDefault(path, RawFile.NOTHING),
                                after.get(path));
        return Stream.concat(ofGuests.values().stream(), others.stream())
                .<Part>map(part ->
                        parser -> part.stream().map(path -> read.apply(parser, path)).toList())
                .toList();
    }

    private Optional<Step> apply(Entry entry) throws IOException {
        if (entry.mutation() instanceof Transfer.Committed) {
            return applyTransfer(entry);
        }
        Map<String, RawFile> before = new HashMap<>();
        List<String> paths = Replayer.pathsOf(entry, tree);
        if (HaQueue.isFilledBy(entry.mutation(), paths, tree)) {
            return applyRequest(entry);
        }
        for (String path : paths) {
            if (ChangeFilter.isInView(path)) {
                before.put(path, find(path));
            }
        }
        if (before.isEmpty()) {
            replayer.apply(entry);
            return Optional.empty();
        }
        boolean isSavedAsItWas = paths.size() == 2 && haveOneContent(paths.get(0), paths.get(1));
        PathChange change = replayer.change(entry);
        if (change == null) {
            return Optional.empty();
        }
        String place = change.place();
        boolean isMoved = !place.equals(change.path()) && before.containsKey(change.path());
        boolean isUnchanged = isSavedAsItWas || change.kind() == PathChange.Kind.SET_MTIME;
        Optional<String> source = Optional.of(change.path()).filter(_ -> isMoved);
        RawFile after = find(place);
        Part part =
                parser -> {
                    List<FileStep> files = new ArrayList<>();
                    source.ifPresent(path ->
                            files.add(between(parser, path, before.get(path), RawFile.MOVED_AWAY)));
                    if (before.containsKey(place)) {
                        files.add(
                                new FileStep(
                                        place,
                                        parser.parse(place, before.get(place)),
                                        parser.parse(place, after),
                                        source,
                                        isUnchanged,
                                        before.get(place).size()));
                    }
                    return files;
                };
        return Optional.of(
                new Step(
                        entry,
                        ChangeName.ofStep(tree.root()),
                        tree.root().mtime(),
                        tree.version(),
                        List.of(part),
                        sizeOf(before.values()) + sizeOf(List.of(after)) + sizeOf(entry),
                        Optional.empty(),
                        SaveTrace.of(change.path(), place, tree),
                        UndoNote.attribution(
                                entry.timeMillis(),
                                place,
                                before.getOrDefault(place, RawFile.NOTHING).content(),
                                tree)));
    }

    private Optional<Step> applyRequest(Entry entry) throws IOException {
        RawFile before = find(HaQueue.PATH);
        replayer.apply(entry);
        byte[] after = bytesOf(find(HaQueue.PATH));
        byte[] lines = HaRequest.addedLines(bytesOf(before), after);
        if (lines.length == 0 || RemovedContent.isIn(after)) {
            return Optional.empty();
        }
        return Optional.of(
                new Step(
                        entry,
                        ChangeName.ofStep(tree.root()),
                        tree.root().mtime(),
                        tree.version(),
                        List.of(_ -> List.of(FileStep.ofRequests(before.state(), lines))),
                        lines.length,
                        Optional.empty(),
                        SaveTrace.NONE,
                        _ -> Optional.empty()));
    }

    private static byte[] bytesOf(RawFile file) {
        return file.content().map(Content::toBytes).orElseGet(() -> new byte[0]);
    }

    private static long sizeOf(Collection<RawFile> files) {
        return files.stream()
                .flatMap(file -> file.content().stream())
                .mapToLong(Content::size)
                .sum();
    }

    private static long sizeOf(Entry entry) {
        return entry.mutation() instanceof Mutation.Write write ? write.data().length : 0;
    }

    /** Proxmox saves files such as {@code vzdump.cron} also when it has changed nothing in them. */
    private boolean haveOneContent(String path, String other) throws IOException {
        Attributes one = tree.find(path);
        Attributes two = tree.find(other);
        if (one == null
                || two == null
                || one.isDirectory()
                || two.isDirectory()
                || one.size() != two.size()) {
            return false;
        }
        byte[] content = content(one).toBytes();
        return Arrays.equals(content, content(two).toBytes()) && !RemovedContent.isIn(content);
    }

    private Optional<Step> applyTransfer(Entry entry) throws IOException {
        Map<String, RawFile> before = findAll();
        Attributes rootBefore = tree.root();
        Map<String, Long> versionsBefore = versions();
        boolean isStart = tree.nodeCount() <= 1;
        byte[] authority = authority();
        Set<Long> guestsBefore =
                before.keySet().stream()
                        .map(GuestPath::parse)
                        .filter(Objects::nonNull)
                        .map(GuestPath::id)
                        .collect(Collectors.toSet());
        PathChange change = replayer.change(entry);
        if (change == null) {
            return Optional.empty();
        }
        Map<String, RawFile> after = new LinkedHashMap<>();
        for (String path : change.takeover().sizes().keySet()) {
            if (ChangeFilter.isInView(path)) {
                RawFile old = before.getOrDefault(path, RawFile.NOTHING);
                RawFile now = find(path);
                if (old.state() != PathState.DIRECTORY || now.state() != PathState.DIRECTORY) {
                    after.put(path, now);
                }
                // A repair does not prove that a placeholder stands for a file, so none is created.
                GuestPath guest = GuestPath.parse(path);
                boolean isMoved = guest != null && guestsBefore.contains(guest.id());
                if (change.takeover().isOfDamage() && !isMoved && isPlaceholder(path)) {
                    before.putIfAbsent(path, now);
                }
            }
        }
        boolean isOtherCluster =
                authority.length > 0
                        && !Arrays.equals(authority, authority())
                        && !RemovedContent.isIn(authority)
                        && !RemovedContent.isIn(authority());
        StateTransfer transfer =
                new StateTransfer(
                        change.takeover().cause(NodeNames.of(tree)),
                        isStart || isOtherCluster ? 0 : rootBefore.version(),
                        isStart ? 0 : rootBefore.mtime() * 1_000,
                        change.takeover().isOfDamage(),
                        // A repair only infers its versions.
                        !change.takeover().isOfDamage()
                                && (isOtherCluster || hasGoneBackFrom(versionsBefore)));
        return Optional.of(
                new Step(
                        entry,
                        ChangeName.ofTakeover(rootBefore, tree.root()),
                        tree.root().mtime(),
                        tree.version(),
                        parts(after.keySet(), before, after),
                        sizeOf(before.values()) + sizeOf(after.values()),
                        Optional.of(transfer),
                        SaveTrace.NONE,
                        _ -> Optional.empty()));
    }

    /** The version of each path, and of the root. */
    private Map<String, Long> versions() {
        Map<String, Long> versions = new HashMap<>(Map.of("", tree.version()));
        tree.entries().forEach(node -> versions.put(tree.pathOf(node.inode()), node.version()));
        return versions;
    }

    /** The root alone would not do: it may have passed its old version while nobody recorded. */
    private boolean hasGoneBackFrom(Map<String, Long> earlier) {
        return versions().entrySet().stream()
                .anyMatch(now -> now.getValue() < earlier.getOrDefault(now.getKey(), 0L));
    }

    private boolean isPlaceholder(String path) throws IOException {
        Attributes file = tree.find(path);
        return file != null && !file.isDirectory() && RemovedContent.isIn(content(file).toBytes());
    }

    /** The certificate of the cluster's authority, which a node replaces when it joins one. */
    private byte[] authority() throws IOException {
        Attributes file = tree.find("pve-root-ca.pem");
        return file == null || file.isDirectory() ? new byte[0] : content(file).toBytes();
    }

    private static FileStep between(
            VersionParser parser, String path, RawFile before, RawFile after) {
        return new FileStep(
                path,
                parser.parse(path, before),
                parser.parse(path, after),
                Optional.empty(),
                false,
                before.size());
    }

    private Map<String, RawFile> findAll() throws IOException {
        Map<String, RawFile> all = new TreeMap<>();
        for (Attributes node : tree.entries()) {
            String path = tree.pathOf(node.inode());
            all.put(path, find(path));
        }
        return all;
    }

    private RawFile find(String path) throws IOException {
        Attributes node = tree.find(path);
        if (node == null) {
            return RawFile.NOTHING;
        }
        if (node.isDirectory()) {
            return new RawFile(PathState.DIRECTORY, 0, Optional.empty());
        }
        return new RawFile(
                PathState.FILE,
                node.size(),
                FileStep.isRead(path) ? Optional.of(content(node)) : Optional.empty());
    }

    private Content content(Attributes file) throws IOException {
        try {
            return tree.content(file.inode());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
