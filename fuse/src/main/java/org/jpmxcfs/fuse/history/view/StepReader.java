package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jpmxcfs.fuse.history.UndoNote;
import org.jpmxcfs.fuse.history.view.FileStep.Version;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.model.Transfer;
import org.jpmxcfs.log.util.WorkBudget;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.Replayer;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Content;
import org.jpmxcfs.materializer.tree.Tree;

/** Applies entries to a tree of its own, and tells what each did to the files of the view. */
final class StepReader {
    /**
     * An entry that changed files of the view, or replaced the whole tree.
     *
     * @param takeover says why the tree was replaced
     */
    record Step(Entry entry, List<FileStep> files, Optional<String> takeover) {}

    /** A path before it is read. Only files with objects have their content here. */
    private record Found(PathState state, Optional<Content> content) {
        static final Found NOTHING = new Found(PathState.NOTHING, Optional.empty());

        Version read(String path) {
            WorkBudget.check();
            return new Version(state, ObjectFile.read(path, content.map(Content::toBytes)));
        }
    }

    private final Replayer replayer;
    private final Tree tree;

    StepReader(Replayer replayer) {
        this.replayer = replayer;
        this.tree = replayer.tree();
    }

    /** All files of the present tree, as if they had just been created. */
    List<FileStep> everything() throws IOException {
        List<FileStep> files = new ArrayList<>();
        for (Map.Entry<String, Found> file : findAll().entrySet()) {
            if (file.getValue().content().isPresent()) {
                files.add(between(file.getKey(), Found.NOTHING, file.getValue()));
            }
        }
        return files;
    }

    Optional<Step> apply(Entry entry) throws IOException {
        if (entry.mutation() instanceof Transfer.Committed) {
            return applyTakeover(entry);
        }
        Map<String, Found> before = new HashMap<>();
        List<String> paths = Replayer.pathsOf(entry, tree);
        for (String path : paths) {
            if (HistoryView.covers(path)) {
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
        List<FileStep> files = new ArrayList<>();
        String place = change.place();
        boolean isMoved = !place.equals(change.path()) && before.containsKey(change.path());
        if (isMoved) {
            Found gone = new Found(PathState.MOVED_AWAY, Optional.empty());
            files.add(between(change.path(), before.get(change.path()), gone));
        }
        if (before.containsKey(place)) {
            files.add(
                    new FileStep(
                            place,
                            before.get(place).read(place),
                            find(place).read(place),
                            isMoved ? Optional.of(change.path()) : Optional.empty(),
                            isSavedAsItWas || change.kind() == PathChange.Kind.SET_MTIME));
        }
        Entry attributed = UndoNote.attribute(entry, place, tree);
        return Optional.of(new Step(attributed, files, Optional.empty()));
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

    private Optional<Step> applyTakeover(Entry entry) throws IOException {
        Map<String, Found> before = findAll();
        PathChange change = replayer.change(entry);
        if (change == null) {
            return Optional.empty();
        }
        List<FileStep> files = new ArrayList<>();
        for (String path : change.takeover().sizes().keySet()) {
            if (HistoryView.covers(path)) {
                Found old = before.getOrDefault(path, Found.NOTHING);
                Found now = find(path);
                if (old.state() != PathState.DIRECTORY || now.state() != PathState.DIRECTORY) {
                    files.add(between(path, old, now));
                }
            }
        }
        String text = change.takeover().text(NodeNames.of(tree));
        return Optional.of(new Step(entry, files, Optional.of(text)));
    }

    private static FileStep between(String path, Found before, Found after) {
        return new FileStep(path, before.read(path), after.read(path), Optional.empty(), false);
    }

    private Map<String, Found> findAll() throws IOException {
        Map<String, Found> all = new TreeMap<>();
        for (Attributes node : tree.entries()) {
            String path = tree.pathOf(node.inode());
            all.put(path, find(path));
        }
        return all;
    }

    private Found find(String path) throws IOException {
        WorkBudget.check();
        Attributes node = tree.find(path);
        if (node == null) {
            return Found.NOTHING;
        }
        if (node.isDirectory()) {
            return new Found(PathState.DIRECTORY, Optional.empty());
        }
        return new Found(
                PathState.FILE,
                ObjectFile.hasObjects(path) ? Optional.of(content(node)) : Optional.empty());
    }

    private Content content(Attributes file) throws IOException {
        try {
            return tree.content(file.inode());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
