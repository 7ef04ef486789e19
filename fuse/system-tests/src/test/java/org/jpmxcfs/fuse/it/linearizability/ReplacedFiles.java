package org.jpmxcfs.fuse.it.linearizability;

import java.util.List;

/**
 * What libfuse 2 says of a file while a client of the same mount replaces it: now and then that
 * nothing is there, with pmxcfs, too. The kernel asks for the attributes of the file that it has
 * just been told of, and libfuse no longer knows that by a name.
 */
public final class ReplacedFiles {
    private ReplacedFiles() {}

    /** The history without looks that missed a file in just that moment: they tell nothing. */
    public static List<Call> withoutMisses(List<Call> history) {
        return history.stream()
                .filter(call -> history.stream().noneMatch(other -> isMissed(call, other)))
                .toList();
    }

    private static boolean isMissed(Call call, Call other) {
        return call.action() instanceof Action.Look look
                && look.seen() == Sizes.ABSENT
                && other.action() instanceof Action.Rename rename
                && rename.to().equals(look.path())
                && other.node() == call.node()
                && other.beginNanos() <= call.endNanos()
                && call.beginNanos() <= other.endNanos();
    }
}
