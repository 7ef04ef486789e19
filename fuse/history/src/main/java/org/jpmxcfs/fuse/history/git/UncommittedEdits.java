package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;

/**
 * The edits in the working directory that are set aside during a merge, and merged after it.
 *
 * <p>Git's own stash handles all others. Of these it would merge settings by line, store a typed
 * secret as an object, and take what was applied for an edit that the tree has not seen.
 */
final class UncommittedEdits {
    private final Git git;
    private final GitCheckout checkout;

    /** What each file has in common with the tree or the branch; null if it was not there. */
    private final Map<String, byte[]> bases = new TreeMap<>();

    /** Null for a deleted file. */
    private final Map<String, byte[]> contents = new TreeMap<>();

    /** New files that are in the index. */
    private final List<String> added;

    private Optional<String> stash = Optional.empty();

    UncommittedEdits(Git git, GitCheckout checkout) throws IOException {
        this.git = git;
        this.checkout = checkout;
        Set<String> paths =
                new TreeSet<>(git.paths("diff", "--name-only", "--no-renames", "-z", "HEAD", "--"));
        git.paths("ls-files", "--others", "--exclude-standard", "-z").stream()
                .filter(ObjectFile::hasObjects)
                .forEach(paths::add);
        for (String path : paths) {
            byte[] content = checkout.working(path);
            boolean isOtherKind =
                    content == null && Files.exists(checkout.file(path), LinkOption.NOFOLLOW_LINKS);
            if (!isOtherKind
                    && (ObjectFile.hasObjects(path) || MaskedSecrets.hasSecretOrMask(content))) {
                bases.put(path, checkout.committed(path));
                contents.put(path, content);
            }
        }
        for (String path : checkout.pathsBeyondPull()) {
            byte[] common = checkout.common(path);
            if (!Arrays.equals(common, checkout.commonOfBranch(path))) { // it was applied
                bases.put(path, common);
                contents.put(path, checkout.working(path));
            }
        }
        added =
                git.paths(
                        "diff", "--cached", "--name-only", "--no-renames", "-z", "--diff-filter=A");
    }

    /** Moves the edits to git's stash, with masks. There they are found if this is killed. */
    void setAside() throws IOException {
        if (contents.isEmpty()) {
            return;
        }
        git.requireFor(contents.keySet(), "reset", "--quiet");
        List<String> stashed = new ArrayList<>();
        for (Map.Entry<String, byte[]> file : contents.entrySet()) {
            String path = file.getKey();
            byte[] committed = checkout.committed(path);
            byte[] masked = MaskedSecrets.masked(file.getValue());
            if (!Arrays.equals(file.getValue(), committed)) {
                checkout.write(path, masked);
                if (!Arrays.equals(masked, committed)) {
                    stashed.add(path);
                }
            }
        }
        if (!stashed.isEmpty()) {
            Optional<String> before = git.commit("refs/stash");
            git.requireFor(stashed, "stash", "push", "--quiet", "--all");
            stash = git.commit("refs/stash").filter(top -> !before.equals(Optional.of(top)));
        }
    }

    /** The edits, merged with the files that the working directory has now. */
    SortedMap<String, EditMerge.Outcome> mergedBy(EditMerge merge) throws IOException {
        return merge.of(
                contents.keySet(), orCommitted(bases), orCommitted(contents), checkout::working);
    }

    private EditMerge.Side orCommitted(Map<String, byte[]> files) {
        return path -> files.containsKey(path) ? files.get(path) : checkout.committed(path);
    }

    /** Writes the edits as they were. */
    void putBack() throws IOException {
        for (Map.Entry<String, byte[]> file : contents.entrySet()) {
            checkout.write(file.getKey(), file.getValue());
        }
    }

    /** Drops the stash and stages the new files again, once the working directory has the edits. */
    void finish() throws IOException {
        List<String> unmerged = added.isEmpty() ? List.of() : git.unmerged();
        for (String path : added) {
            byte[] content = checkout.working(path);
            if (contents.containsKey(path)
                    && content != null
                    && !unmerged.contains(path)
                    && !MaskedSecrets.hasSecret(content)) {
                git.requireFor(List.of(path), "add", "--force");
            }
        }
        if (stash.isPresent()) {
            List<String> all = git.require("stash", "list", "--format=%H").text().lines().toList();
            git.require("stash", "drop", "--quiet", "stash@{" + all.indexOf(stash.get()) + "}");
        }
    }
}
