package org.jpmxcfs.fuse.history.git;

import static org.jpmxcfs.fuse.history.git.GitCheckout.TREE;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jpmxcfs.fuse.history.git.CommitGraph.Commit;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;

/**
 * Lets one run of {@code git merge} see other files than the commits have, by git-replace(1).
 *
 * <p>The base is the state of the last pull with some files changed; it is grafted onto both sides
 * as a parent. The tree's side has the files that were merged here already. So git makes the merge
 * commit in one step, with its hooks and the true parents, and decides nothing about those files.
 */
final class PreparedMerge implements AutoCloseable {
    /** As the base of a file, it makes git stop at that file whatever the two sides have. */
    private static final byte[] CONFLICTING_BASE = Names.toBytes("a conflict\n");

    private final Git git;
    private final Optional<Commit> pulled;
    private final String references = "refs/jpmxcfs/merge-" + ProcessHandle.current().pid() + "/";

    /** The files that differ from the last pull; null for one that is not there. */
    private final Map<String, byte[]> base = new TreeMap<>();

    /** The same for the tree's newest commit. */
    private final Map<String, byte[]> theirs = new TreeMap<>();

    private final Map<String, EditMerge.Outcome> conflicts = new TreeMap<>();

    /** Merges the files that git would merge wrongly. Changes nothing yet. */
    PreparedMerge(Git git, GitCheckout checkout, EditMerge edits) throws IOException {
        this.git = git;
        this.pulled = checkout.pulled();
        if (git.ask("merge-base", "--is-ancestor", "HEAD", TREE).isSuccess()) {
            return;
        }
        for (String path : checkout.pathsBeyondPull()) {
            base.put(path, checkout.commonOfBranch(path));
        }
        Map<String, EditMerge.Outcome> outcomes =
                edits.of(
                        edited(checkout),
                        checkout::commonOfBranch,
                        checkout::committed,
                        path -> git.content(TREE, path));
        for (Map.Entry<String, EditMerge.Outcome> file : outcomes.entrySet()) {
            String path = file.getKey();
            EditMerge.Outcome outcome = file.getValue();
            if (outcome.merge().isClean()) {
                base.put(path, checkout.committed(path));
                theirs.put(path, outcome.merge().content());
            } else {
                base.put(path, CONFLICTING_BASE);
                theirs.put(path, outcome.theirs());
                conflicts.put(path, outcome);
            }
        }
    }

    /** Of the files that the branch may have changed, those with objects, secrets or masks. */
    private Set<String> edited(GitCheckout checkout) throws IOException {
        Set<String> changed = new TreeSet<>(base.keySet());
        changed.addAll(
                pulled.isEmpty()
                        ? git.files("HEAD")
                        : git.paths(
                                "diff",
                                "--name-only",
                                "--no-renames",
                                "-z",
                                pulled.get().id(),
                                "HEAD",
                                "--"));
        Set<String> edited = new TreeSet<>();
        for (String path : changed) {
            if (ObjectFile.hasObjects(path)
                    || MaskedSecrets.hasSecretOrMask(checkout.commonOfBranch(path))) {
                edited.add(path);
            }
        }
        return edited;
    }

    /** The files at which git will stop. */
    Map<String, EditMerge.Outcome> conflicts() {
        return conflicts;
    }

    /** Returns a git that sees the changed commits until this is closed. */
    Git install() throws IOException {
        if (base.isEmpty()) {
            return git;
        }
        long seconds = pulled.map(Commit::committedSeconds).orElse(0L);
        String common = commit("common", pulled.map(Commit::id), seconds, base);
        String changed = commit("theirs", git.commit(TREE), seconds, theirs);
        List<String> words = new ArrayList<>(List.of("commit-tree", "--no-gpg-sign", "-m", "Tree"));
        parentsWith(TREE, common).forEach(parent -> words.addAll(List.of("-p", parent)));
        words.add(changed + "^{tree}");
        String standIn = git.require(new byte[0], words).text();

        Git replacing = git.with("GIT_REPLACE_REF_BASE", references + "replace/");
        List<String> graft = new ArrayList<>(List.of("replace", "--force", "--graft", "HEAD"));
        graft.addAll(parentsWith("HEAD", common));
        replacing.require(new byte[0], graft);
        replacing.require("replace", "--force", TREE, standIn);
        return replacing;
    }

    private List<String> parentsWith(String commit, String further) throws IOException {
        return git.require("rev-parse", commit + "^@", further).text().lines().toList();
    }

    private String commit(
            String name, Optional<String> parent, long seconds, Map<String, byte[]> files)
            throws IOException {
        Set<String> removed = new TreeSet<>();
        Map<String, byte[]> changed = new TreeMap<>();
        files.forEach((path, content) -> {
            if (content == null) {
                removed.add(path);
            } else {
                changed.put(path, content);
            }
        });
        String reference = references + name;
        return git.importTo(
                reference,
                out -> {
                    parent.ifPresent(id -> out.after(id, true));
                    out.commit(1, "jpmxcfs", "localhost", seconds, name, removed, changed);
                    return reference;
                });
    }

    @Override
    public void close() throws IOException {
        byte[] deletions =
                git.require("for-each-ref", "--format=delete %(refname)", references).output();
        git.require(deletions, List.of("update-ref", "--stdin"));
    }
}
