package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.SequencedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.legacy.EditGrouping;
import org.jpmxcfs.fuse.history.legacy.RecentSaves;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.author.AuthorText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.Secrets;
import org.jpmxcfs.log.JournalReader;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.history.Selection;
import org.jpmxcfs.materializer.history.Timeline;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * Writes a history as a stream for git-fast-import(1), with a commit for each change of {@link
 * EditGrouping}. The same journal always gives the same commits, even if it is exported in several
 * parts.
 */
public final class FastExport {
    /** Entries before the first exported one in which its change may have begun. */
    private static final long REACH_ENTRIES = 4 << 10;

    /** The host in the address of an author without a known machine. */
    private static final String HOST = "jpmxcfs";

    private final AuthorText authors = new AuthorText();
    private final Timeline timeline;
    private final ExportScope scope;
    private final GitStream out;
    private final Set<String> files = new TreeSet<>(); // in the repository
    private final Set<String> outdated = new TreeSet<>(); // to remove in the next commit
    private boolean isAtEnd; // from here on, changes may still continue
    private long exportedIndex;
    private long applied; // the number of the newest apply
    private long commitCount;

    public record Exported(long index, long commitCount) {}

    public FastExport(Timeline timeline, ExportScope scope, GitStream out) {
        this.timeline = timeline;
        this.scope = scope;
        this.out = out;
    }

    /** Whether a commit with this last entry and this date is of a history that is still held. */
    static boolean canContinue(OpenPast past, long index, long seconds) throws IOException {
        Timeline timeline = past.timeline();
        if (index < timeline.baseIndex() || index > timeline.lastIndex()) {
            return false;
        }
        Optional<Entry> next = firstEntryFrom(past, index);
        if (next.filter(entry -> entry.index() == index && entry.timeMillis() / 1_000 == seconds)
                .isPresent()) {
            return true;
        }
        try (Replayer replayer = timeline.at(index, ProgressListener.NONE)) {
            long stateSeconds = replayer.tree().find("").mtime(); // the date of a state
            // Of a state that the archive has omitted, only the changes around it are dated.
            boolean isOmitted = next.filter(entry -> entry.index() > index).isPresent();
            return stateSeconds == seconds
                    || (isOmitted
                            && stateSeconds <= seconds
                            && seconds <= next.get().timeMillis() / 1_000);
        }
    }

    /** The entry at an index, or the next one that the archive has kept. */
    private static Optional<Entry> firstEntryFrom(OpenPast past, long index) throws IOException {
        if (index >= past.journal().firstIndex()) {
            return Optional.of(past.journal().entry(index, null));
        }
        if (index == past.timeline().baseIndex()) {
            return Optional.empty();
        }
        try (JournalReader reader = past.timeline().entriesFrom(index)) {
            return Optional.ofNullable(reader.next());
        }
    }

    /**
     * Writes all changes after an entry.
     *
     * @param since last entry of the previous export; empty for a new repository
     * @param nowMillis milliseconds since 1970; changes of the last two seconds are left for the
     *     next export
     */
    public Exported write(OptionalLong since, long nowMillis, ProgressListener progress)
            throws IOException {
        if (since.isPresent()) {
            timeline.requireHeld(since.getAsLong());
        }
        exportedIndex = since.orElse(timeline.baseIndex());
        try (LiveHistory history =
                        LiveHistory.open(timeline, timeline.lastIndex(), ProgressListener.NONE);
                Replayer replayer =
                        timeline.at(
                                Math.max(timeline.baseIndex(), exportedIndex - REACH_ENTRIES),
                                progress)) {
            RecentSaves saves = new RecentSaves(replayer);
            saves.applyUpTo(exportedIndex);
            findFiles(replayer.tree());
            if (since.isEmpty()) {
                out.begin();
                if (files.stream().anyMatch(path -> isExported(replayer.tree(), path))) {
                    commitState(replayer.tree());
                }
            } else {
                out.continueBranch();
                // Earlier versions exported private keys, and what services write.
                files.stream()
                        .filter(path -> !isExported(replayer.tree(), path))
                        .filter(path ->
                                BackgroundPaths.isAny(path)
                                        || Secrets.isSecretFile(
                                                path, content(replayer.tree(), path)))
                        .forEach(outdated::add);
            }
            files.removeIf(path -> !isExported(replayer.tree(), path));
            long first = exportedIndex;
            EditGrouping changes =
                    new EditGrouping(change -> add(change, replayer, saves, nowMillis));
            history.forEach(
                    "",
                    first - REACH_ENTRIES,
                    Long.MAX_VALUE,
                    new Selection(
                            by -> true, path -> !isExcluded(path) || AppliedCommit.isAt(path)),
                    step -> {
                        changes.add(step);
                        progress.advance(step.index() - first, timeline.lastIndex() - first);
                        return true;
                    });
            changes.finish();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        out.end();
        return new Exported(isAtEnd ? exportedIndex : timeline.lastIndex(), commitCount);
    }

    /** Writes one commit with the whole present tree. */
    Exported writeState(ProgressListener progress) throws IOException {
        exportedIndex = timeline.lastIndex();
        out.begin();
        try (Replayer replayer = timeline.at(exportedIndex, progress)) {
            findFiles(replayer.tree());
            commitState(replayer.tree());
        }
        out.end();
        return new Exported(exportedIndex, commitCount);
    }

    private void add(PathChange change, Replayer replayer, RecentSaves saves, long nowMillis) {
        // A change that is dated in the future is over, too.
        isAtEnd |= EditGrouping.isTogether(change.timeMillis(), nowMillis);
        if (!isAtEnd
                && change.index() > exportedIndex
                && change.kind() != PathChange.Kind.SET_MTIME) {
            try {
                commit(change, replayer, saves);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void findFiles(Tree tree) throws IOException {
        applied =
                AppliedCommit.lastNumber(AppliedCommit.allIn(new SequencedFiles(() -> tree, null)));
        tree.entries().stream()
                .filter(file -> !file.isDirectory())
                .forEach(file -> files.add(tree.pathOf(file.inode())));
    }

    private void commitState(Tree tree) throws IOException {
        TreeMap<String, byte[]> contents = new TreeMap<>();
        files.stream()
                .filter(path -> isExported(tree, path))
                .forEach(path -> putContent(tree, path, contents));
        Attributes root = tree.find("");
        String node = NodeNames.of(tree).of(root.writer());
        String message = "State as of entry " + exportedIndex + "\n" + trailers().text();
        out.commit(exportedIndex, node, HOST, root.mtime(), message, Set.of(), contents);
        commitCount++;
    }

    private void commit(PathChange change, Replayer replayer, RecentSaves saves)
            throws IOException {
        saves.applyUpTo(change.index());
        exportedIndex = change.index();
        Tree tree = replayer.tree();
        SortedMap<String, byte[]> changed = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        Set<String> paths =
                change.takeover() != null
                        ? change.takeover().sizes().keySet()
                        : new TreeSet<>(List.of(change.path(), change.place()));
        for (String path : paths) {
            Attributes now = tree.find(path);
            if (isExcluded(path)) {
                continue;
            }
            if (now != null && !now.isDirectory() && isExported(tree, path)) {
                putContent(tree, path, changed);
                files.add(path);
            } else if (files.remove(path)) {
                removed.add(path);
            }
        }
        Optional<AppliedCommit> apply = newApply(paths, tree);
        if (changed.isEmpty() && removed.isEmpty() && apply.isEmpty()) {
            return;
        }
        applied = apply.map(AppliedCommit::number).orElse(applied);
        String summary;
        if (apply.isPresent() && change.takeover() == null) {
            summary = summary(apply.get());
        } else if (change.takeover() != null || paths.stream().anyMatch(this::isWithheld)) {
            summary = subject(changed.keySet(), removed);
        } else {
            summary =
                    ChangeWords.inOneLine(
                            saves.take(change, NodeNames.of(tree)).withHarmlessValues());
        }
        String message = message(summary, change);
        removed.addAll(outdated);
        outdated.clear();
        Author by = change.by();
        String node = NodeNames.of(tree).of(change.origin());
        out.commit(
                change.index(),
                by.isKnown() ? authors.user(by) : node,
                by.isKnown() ? node : HOST,
                change.timeMillis() / 1_000,
                message,
                removed,
                changed);
        commitCount++;
    }

    /** The newest apply that these files record, unless an earlier commit has it. */
    private Optional<AppliedCommit> newApply(Set<String> paths, Tree tree) {
        SequencedFiles records = new SequencedFiles(() -> tree, null);
        return paths.stream()
                .filter(AppliedCommit::isAt)
                .flatMap(path -> records.read(path).flatMap(AppliedCommit::of).stream())
                .filter(apply -> apply.number() > applied)
                .max(Comparator.comparingLong(AppliedCommit::number));
    }

    private boolean isExcluded(String path) {
        return scope.excludes(path);
    }

    /** Whether a file that exists in a tree goes into git. */
    private boolean isExported(Tree tree, String path) {
        return !isExcluded(path) && !scope.withholds(path, content(tree, path));
    }

    private static byte[] content(Tree tree, String path) {
        return tree.content(tree.find(path).inode()).toBytes();
    }

    /** Whether the words of a change could name a file that is not exported. */
    private boolean isWithheld(String path) {
        return isExcluded(path) && ChangeFilter.isInView(path);
    }

    private TreeTrailers trailers() {
        return new TreeTrailers(exportedIndex, applied, scope.remembered());
    }

    /** Adds the content of a file, unless it was removed from the history. */
    private void putContent(Tree tree, String path, Map<String, byte[]> contents) {
        byte[] content = content(tree, path);
        if (!RemovedContent.isIn(content)) {
            contents.put(path, scope.exported(content));
        }
    }

    private String message(String summary, PathChange change) {
        StringBuilder text = new StringBuilder(summary).append("\n");
        Author by = change.by();
        if (by.isKnown()) {
            text.append("\nProgram: ").append(text(by.program()));
            if (!by.apiRequest().isEmpty()) {
                text.append("\nRequest: ")
                        .append(text(Disclosure.HARMLESS.ofRequest(by.apiRequest())));
            }
        }
        return text.append(trailers().textFrom(change.firstIndex())).toString();
    }

    private static String summary(AppliedCommit apply) {
        StringBuilder text =
                new StringBuilder("Merge commit " + apply.commit() + " into the tree\n");
        new TreeMap<>(apply.files())
                .forEach((path, blob) ->
                        text.append("\n  ")
                                .append(text(path))
                                .append(blob.uncommitted() ? " (uncommitted)" : ""));
        return text.toString();
    }

    private static String subject(Set<String> changed, Set<String> removed) {
        if (changed.size() > 1 || removed.size() > 1) {
            return "Take over " + (changed.size() + removed.size()) + " files";
        }
        String now = changed.stream().map(FastExport::text).collect(Collectors.joining());
        String before = removed.stream().map(FastExport::text).collect(Collectors.joining());
        return before.isEmpty()
                ? "Change " + now
                : now.isEmpty() ? "Remove " + before : "Move %s to %s".formatted(before, now);
    }

    private static String text(String path) {
        return Printable.CONTROL.matcher(ProxmoxText.decode(path)).replaceAll("?");
    }
}
