package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.TreePaths;

/**
 * The record that the tree has merged files of a commit. It is a file in the tree, so that every
 * clone on every node finds it.
 *
 * @param number orders the records: the time in milliseconds, or more than the last one
 * @param committedSeconds the date of the commit; what replaces it in a rebase is not older
 * @param ancestors the newest ones that no earlier record has, for clones that lack the commit
 * @param files what the checkout had, by path
 */
record AppliedCommit(
        long number,
        String commit,
        long committedSeconds,
        List<String> ancestors,
        Map<String, Blob> files) {
    static final String DIRECTORY = TreePaths.OWN + "/applied";

    /** Older records are kept only while they are the newest one of a file. */
    private static final int KEPT_MIN = 100;

    private static final Pattern PATH = Pattern.compile(Pattern.quote(DIRECTORY) + "/\\d{1,18}");
    private static final Pattern ID = Pattern.compile("[0-9a-f]{40,64}");

    /**
     * The content of a file.
     *
     * @param id git's name for it; empty if the file was deleted
     * @param maskedId the same with masked secrets, as it is stored if it is uncommitted
     * @param uncommitted whether it was only in the working directory
     */
    record Blob(String id, String maskedId, boolean uncommitted) {
        static Blob of(Git git, byte[] content, boolean isUncommitted) throws IOException {
            return content == null
                    ? new Blob("", "", isUncommitted)
                    : new Blob(
                            git.idOf(content),
                            git.store(SecretSettings.masked(content)),
                            isUncommitted);
        }

        private boolean isWellFormed() {
            return ("".equals(id) && "".equals(maskedId)) || (isId(id) && isId(maskedId));
        }
    }

    static boolean isAt(String path) {
        return PATH.matcher(path).matches();
    }

    /** Reads a record; empty if it is damaged. */
    static Optional<AppliedCommit> of(byte[] json) {
        return StatusJson.find(json, AppliedCommit.class).filter(AppliedCommit::isWellFormed);
    }

    // Ids become arguments of git.
    private boolean isWellFormed() {
        return isId(commit)
                && ancestors != null
                && files != null
                && files.values().stream().allMatch(blob -> blob != null && blob.isWellFormed());
    }

    private static boolean isId(String text) {
        return text != null && ID.matcher(text).matches();
    }

    /** The records in a tree, oldest first. */
    static List<AppliedCommit> allIn(SharedFiles tree) throws IOException {
        List<AppliedCommit> all = new ArrayList<>();
        for (String name : tree.list(DIRECTORY)) {
            String path = DIRECTORY + '/' + name;
            if (isAt(path)) {
                tree.read(path).flatMap(AppliedCommit::of).ifPresent(all::add);
            }
        }
        all.sort(Comparator.comparingLong(AppliedCommit::number));
        return all;
    }

    /** The number of the newest of some records; 0 if there are none. */
    static long lastNumber(List<AppliedCommit> applies) {
        return applies.stream().mapToLong(AppliedCommit::number).max().orElse(0);
    }

    /** Adds this record to a tree, and removes those that are no longer needed. */
    void addTo(SharedFiles tree) throws IOException {
        tree.makeDirectoriesAbove(path());
        tree.replace(path(), StatusJson.bytes(this));
        List<AppliedCommit> all = allIn(tree);
        Set<String> covered = new HashSet<>();
        for (int i = all.size() - 1; i >= 0; i--) {
            boolean isNewestOfAFile = covered.addAll(all.get(i).files.keySet());
            if (!isNewestOfAFile && i < all.size() - KEPT_MIN) {
                tree.delete(all.get(i).path());
            }
        }
    }

    private String path() {
        return DIRECTORY + '/' + number;
    }
}
