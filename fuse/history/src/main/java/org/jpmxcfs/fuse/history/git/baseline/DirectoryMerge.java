package org.jpmxcfs.fuse.history.git.baseline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.files.ProtectedPaths;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.git.FileMerge;
import org.jpmxcfs.fuse.history.git.GitCheckout;
import org.jpmxcfs.fuse.history.git.MaskedSecrets;
import org.jpmxcfs.fuse.proxmox.GuestIdentity;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.author.StateFiles;
import org.jpmxcfs.fuse.proxmox.objects.Irreplaceable;
import org.jpmxcfs.log.util.ShellWord;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.jpmxcfs.transport.corosync.conf.ConfigVersion;

/**
 * The merge of a directory into the tree, file by file. In a checkout of {@code pull}, what only
 * one side has changed wins. Any other directory wins everywhere.
 */
public final class DirectoryMerge {
    private final Path root;
    private final SharedFiles tree;
    private final BaselineScope scope;
    private final BaselineDirectory directory;
    private final Optional<GitCheckout> checkout;
    private final boolean isOverwriting;
    private final Consumer<String> notes;
    private final Drift drift;
    private final Map<String, Side> sides = new TreeMap<>();

    /** Where a file has changed since the last common state. */
    public enum Side {
        DIRECTORY,
        TREE,
        BOTH;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * Compares a directory with the tree.
     *
     * @param named the files and directories to compare; none for the whole tree
     * @param isOverwriting whether the directory wins also where the tree has changed
     * @param notes receives a line for each thing that is left out
     */
    public DirectoryMerge(
            Path root,
            List<String> named,
            SharedFiles tree,
            StateFiles states,
            boolean isOverwriting,
            Consumer<String> notes)
            throws IOException {
        this.root = root;
        this.tree = tree;
        this.isOverwriting = isOverwriting;
        this.notes = notes;
        scope = BaselineScope.of(root, named);
        directory = BaselineDirectory.read(root, scope::includes);
        checkout = GitCheckout.at(root, tree, !isOverwriting, notes);
        drift = Drift.between(tree, directory, scope, states);
        if (checkout.isPresent()) {
            for (FileDifference file : drift.files()) {
                String path = file.pathBefore();
                sides.put(path, side(path, file.before(), directory.files().get(path)));
            }
        }
        directory.skipped().forEach(notes);
        for (String path : drift.states()) {
            notes.accept(
                    Printable.path(path)
                            + " differs, and is left out: it is runtime state that Proxmox maintains; name it with --only");
        }
        noteUnknownNames();
        noteLeftOut();
    }

    /** All files that differ. */
    public Drift drift() {
        return drift;
    }

    /** Where a file that differs has changed; empty if the directory is no checkout. */
    public Optional<Side> sideOf(FileDifference file) {
        return Optional.ofNullable(sides.get(file.pathBefore()));
    }

    private Side side(String path, byte[] inTree, byte[] inDirectory) throws IOException {
        byte[] common = checkout.orElseThrow().common(path);
        if (isSame(path, inTree, common)) {
            return Side.DIRECTORY;
        }
        return isSame(path, inDirectory, common) ? Side.TREE : Side.BOTH;
    }

    /** Git has the common content with masks, or with secrets if someone has committed them. */
    private static boolean isSame(String path, byte[] content, byte[] common) {
        if (GuestPath.parse(path) != null && content != null && common != null) {
            // A first uid is no change, while another one means another guest.
            GuestIdentity known = GuestIdentity.in(common);
            Optional<String> uid = GuestIdentity.in(content).uid();
            if (known.uid().isEmpty() || uid.isEmpty() || uid.equals(known.uid())) {
                content = known.writtenInto(content);
            }
        }
        return ConfigVersion.isSameFile(path, content, common)
                || (content != null
                        && common != null
                        && Arrays.equals(MaskedSecrets.filled(common, content), content));
    }

    private void noteUnknownNames() throws IOException {
        for (String name : scope.named()) {
            if (!directory.holds(name)
                    && tree.kind(name) == SharedFiles.Kind.NOTHING
                    && !BaselineScope.isNeverWritten(name)) {
                notes.accept(
                        "--only=%s: neither the directory nor the tree has it"
                                .formatted(Printable.path(name)));
            }
        }
    }

    /** Names the files that were edited in the directory, and are not compared. */
    private void noteLeftOut() throws IOException {
        Set<String> paths = checkout.isPresent() ? checkout.get().touched() : filesOfDirectory();
        for (String path : paths) {
            if (scope.includes(path) || !scope.mayBeNamed(path)) {
                continue;
            }
            byte[] inTree = tree.kind(path) == SharedFiles.Kind.FILE ? contentInTree(path) : null;
            byte[] content = BaselineDirectory.contentOf(root, path);
            if (Arrays.equals(inTree, Drift.intended(path, content, inTree))
                    || (checkout.isPresent() && side(path, inTree, content) == Side.TREE)) {
                continue;
            }
            String line =
                    "%s is edited in the directory, and left out: %s"
                            .formatted(Printable.path(path), reasonToLeaveOut(path));
            if (scope.named().contains(path)) {
                throw new UserException(line);
            }
            notes.accept(line);
        }
    }

    /** Of a plain directory, only the files that {@code --only} does not rule out. */
    private Set<String> filesOfDirectory() throws IOException {
        Set<String> paths = new TreeSet<>();
        BaselineDirectory.read(
                root,
                path -> {
                    if (scope.isWithinNamed(path)) {
                        paths.add(path);
                    }
                    return false;
                });
        return paths;
    }

    private static String reasonToLeaveOut(String path) {
        if (BaselineScope.isNeverWritten(path)) {
            return "keys, locks and what services write are never applied";
        }
        return ProtectedPaths.isOfGuests(path)
                ? "name a guest's configuration with --only to apply it"
                : "--only does not name it";
    }

    private byte[] contentInTree(String path) throws IOException {
        return tree.read(path).orElse(null);
    }

    /**
     * The differences that the directory wins.
     *
     * @throws UserException if both sides have changed a file, or one is not fit to be written
     */
    public Drift toWrite() throws IOException {
        List<FileDifference> wanted = new ArrayList<>();
        List<String> both = new ArrayList<>();
        for (FileDifference file : drift.files()) {
            String path = file.pathBefore();
            switch (isOverwriting ? Side.DIRECTORY : sides.getOrDefault(path, Side.DIRECTORY)) {
                case DIRECTORY -> wanted.add(file);
                case BOTH -> both.add(path);
                case TREE ->
                        notes.accept(
                                Printable.path(path) + " has changed in the tree only, and stays");
            }
        }
        if (!both.isEmpty()) {
            throw new UserException(
                    "nothing was written, as both the tree and the directory have changed %s: merge them with 'jpmxcfs pull %s', or write the directory's with --overwrite"
                            .formatted(listed(both), ShellWord.of(root)));
        }
        requireRightMerges();
        for (FileDifference file : wanted) {
            if (file.after() != null) {
                requireFinished(file);
            }
        }
        // Whoever removes an unknown file from a checkout has named it, and git still has it.
        Set<String> named = new HashSet<>(drift.named());
        sides.forEach((path, side) -> {
            if (side == Side.DIRECTORY
                    && Irreplaceable.of(path).equals(Optional.of(Irreplaceable.UNKNOWN))) {
                named.add(path);
            }
        });
        return new Drift(wanted, drift.states(), named);
    }

    private void requireRightMerges() throws IOException {
        if (checkout.isEmpty() || isOverwriting) {
            return;
        }
        List<String> wrong =
                checkout.get().corrections().keySet().stream().filter(scope::includes).toList();
        if (!wrong.isEmpty()) {
            throw new UserException(
                    "nothing was written, as a merge by git has revived a change of %s that was taken back: 'jpmxcfs pull %s' corrects that"
                            .formatted(listed(wrong), ShellWord.of(root)));
        }
    }

    private static void requireFinished(FileDifference file) throws UserException {
        String path = Printable.path(file.pathAfter());
        if (FileMerge.hasMarkers(file.after())) {
            throw new UserException(
                    "nothing was written, as %s has git's conflict markers: resolve the conflict"
                            .formatted(path));
        }
        OptionalInt line =
                MaskedSecrets.unfilledLine(file.pathAfter(), file.after(), file.before());
        if (line.isPresent()) {
            throw new UserException(
                    "nothing was written, as the tree has no secret for the %s in %s, line %d: set it with Proxmox, or write it there without committing it"
                            .formatted(SecretSettings.MASK, path, line.getAsInt()));
        }
    }

    private static String listed(List<String> paths) {
        return paths.stream().map(Printable::path).collect(Collectors.joining(", "));
    }

    /**
     * Records the merge in the tree, for each file of which the tree now has the checkout's
     * changes. That includes changes that it had already.
     *
     * @param written the files of {@link #toWrite} that were written or deleted
     */
    public void record(Set<String> written, long nowMillis) throws IOException {
        if (checkout.isEmpty()) {
            return;
        }
        Set<String> committed = checkout.get().newlyCommitted();
        Set<String> paths = new TreeSet<>(checkout.get().touched());
        paths.addAll(committed);
        paths.addAll(written);
        Map<String, byte[]> taken = new TreeMap<>();
        for (String path : paths) {
            byte[] content = directory.files().get(path);
            boolean isMerged = sides.getOrDefault(path, Side.TREE) == Side.TREE;
            if (written.contains(path)
                    || (isMerged
                            && scope.includes(path)
                            && !drift.states().contains(path)
                            && directory.isComparable(path)
                            && (committed.contains(path)
                                    || !isSame(path, content, checkout.get().common(path))))) {
                taken.put(path, content);
            }
        }
        checkout.get().recordApply(taken, tree, nowMillis);
    }
}
