package org.jpmxcfs.fuse.trial;

import java.util.List;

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
     * Files that got their earlier content again or were deleted, and those that were left, with
     * reasons.
     */
    public record Outcome(long endMillis, List<String> restored, List<String> kept) {
        public Outcome {
            restored = restored == null ? List.of() : List.copyOf(restored);
            kept = kept == null ? List.of() : List.copyOf(kept);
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

    public String outcomeText() {
        return "the changes of %s were undone: %s%s"
                .formatted(
                        user,
                        outcome.restored.isEmpty()
                                ? "there were none"
                                : String.join(", ", outcome.restored),
                        outcome.kept.isEmpty()
                                ? ""
                                : "; left as they are: " + String.join(", ", outcome.kept));
    }
}
