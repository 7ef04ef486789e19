package org.jpmxcfs.materializer.history;

import java.util.List;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;

/**
 * The queue of HA's manager. A request appends a line to it, and the manager saves it empty in each
 * round. The file is {@linkplain BackgroundPaths#isEphemeral ephemeral}, but the entry that brings
 * a request is a lasting change.
 */
public final class HaQueue {
    public static final String PATH = "ha/crm_commands";

    private HaQueue() {}

    /**
     * Whether a mutation brings a request, unless it is refused.
     *
     * @param paths see {@link Replayer#pathsOf}
     * @param tree as it is before the mutation
     */
    public static boolean isFilledBy(Mutation mutation, List<String> paths, Tree tree) {
        if (paths.isEmpty() || !paths.getLast().equals(PATH)) {
            return false;
        }
        return mutation instanceof Mutation.Rename
                ? AtomicWrites.targetOf(paths.getFirst()).equals(PATH)
                        && hasContent(tree.find(paths.getFirst()))
                : mutation instanceof Mutation.Write;
    }

    /** Whether a path is that of the queue, and a request is waiting there. */
    public static boolean isFilledAt(String path, Tree tree) {
        return path.equals(PATH) && hasContent(tree.find(PATH));
    }

    private static boolean hasContent(Attributes file) {
        return file != null && !file.isDirectory() && file.size() > 0;
    }
}
