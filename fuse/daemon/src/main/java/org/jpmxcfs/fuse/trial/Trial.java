package org.jpmxcfs.fuse.trial;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.log.util.Plural;

/**
 * A trial, as it is stored in the tree.
 *
 * @param person that user's id, unsigned 32 bit
 * @param startMillis clock of that node then, in milliseconds since 1970
 * @param seconds how long it lasts
 * @param directories those at, below and above its paths that existed when it began; null if an
 *     older version began it
 * @param outcome what became of it; null before that is decided
 */
public record Trial(
        int format,
        String id,
        String user,
        int person,
        String node,
        long startMillis,
        long seconds,
        List<String> paths,
        int parts,
        List<String> directories,
        Outcome outcome) {
    static final int FORMAT = 1;

    /**
     * What the end of a trial does. Members of all versions carry out {@code restored}.
     *
     * @param restored the files that get their earlier content again, or are deleted
     * @param kept the changed paths that stay as they are, each with its reason
     * @param restoredByAuthor those of {@code restored} that each author had edited
     * @param notes sentences about SDN
     */
    public record Outcome(
            long endMillis,
            List<String> restored,
            List<String> kept,
            Map<String, List<String>> restoredByAuthor,
            List<String> notes) {
        /** The record must fit into one file of the tree. */
        private static final int FILES_PER_AUTHOR_MAX = 200;

        public Outcome {
            restored = restored == null ? List.of() : List.copyOf(restored);
            kept = kept == null ? List.of() : List.copyOf(kept);
            restoredByAuthor =
                    restoredByAuthor == null ? Map.of() : new TreeMap<>(restoredByAuthor);
            notes = notes == null ? List.of() : List.copyOf(notes);
        }

        static Outcome of(long endMillis, List<TrialChange> files) {
            List<String> restored = new ArrayList<>();
            List<String> kept = new ArrayList<>();
            Map<String, List<String>> byAuthor = new TreeMap<>();
            for (TrialChange file : files) {
                if (!file.reverted()) {
                    kept.add(file.path() + ": " + file.reason());
                    continue;
                }
                restored.add(file.path());
                for (String author : file.changedBy()) {
                    List<String> paths = byAuthor.computeIfAbsent(author, any -> new ArrayList<>());
                    if (paths.size() < FILES_PER_AUTHOR_MAX) {
                        paths.add(file.path());
                    }
                }
            }
            boolean needsApply = restored.stream().anyMatch(SdnObjects::needsApply);
            List<String> notes = needsApply ? List.of(SdnObjects.APPLY_NOTE) : List.of();
            return new Outcome(endMillis, restored, kept, byAuthor, notes);
        }

        Outcome withNotes(List<String> all) {
            return new Outcome(endMillis, restored, kept, restoredByAuthor, all);
        }
    }

    public Trial {
        paths = paths == null ? List.of() : List.copyOf(paths);
    }

    Trial with(Outcome end) {
        return new Trial(
                format,
                id,
                user,
                person,
                node,
                startMillis,
                seconds,
                paths,
                parts,
                directories,
                end);
    }

    /** The outcome for people. Each line is also a line of the cluster log. */
    public List<String> outcomeLines() {
        List<String> lines = new ArrayList<>();
        String reverted =
                outcome.restored.isEmpty()
                        ? "no file was reverted"
                        : "it has reverted " + Plural.of(outcome.restored.size(), "file");
        lines.add("the trial of %s has ended without confirmation: %s".formatted(user, reverted));
        List<String> withoutAuthor = new ArrayList<>(outcome.restored);
        outcome.restoredByAuthor.forEach((author, files) -> {
            lines.add("reverted the edits of %s: %s".formatted(author, String.join(", ", files)));
            withoutAuthor.removeAll(files);
        });
        if (!withoutAuthor.isEmpty()) {
            lines.add("reverted: " + String.join(", ", withoutAuthor));
        }
        if (!outcome.kept.isEmpty()) {
            lines.add("not reverted: " + String.join("; ", outcome.kept));
        }
        lines.addAll(outcome.notes);
        if (!outcome.restored.isEmpty()) {
            lines.add(
                    "to bring back the edits of a file, run 'jpmxcfs undo ID FILE' with the ID of the revert from 'jpmxcfs history FILE'");
        }
        return lines.stream().map(Printable::line).toList();
    }
}
