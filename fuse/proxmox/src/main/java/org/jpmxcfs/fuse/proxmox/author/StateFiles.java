package org.jpmxcfs.fuse.proxmox.author;

import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.settings.FileFamily;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.tree.WatchedFiles;

/**
 * Distinguishes state from configuration. State is written back only if the user names its file.
 *
 * <p>A file is state if {@link BackgroundPaths} lists it, or if it is unknown and the journal shows
 * that one of Proxmox's programs has written it. So the files of a newer Proxmox are safe.
 */
public record StateFiles(Journal journal) {
    /** How many of a file's newest changes are searched for one by Proxmox. */
    private static final int CHANGES_MAX = 64;

    /** Runs a query on the journal. It is called only if a file is unknown. */
    @FunctionalInterface
    public interface Journal {
        Set<String> read(OpenPast.Query<Set<String>> query) throws IOException;
    }

    public static StateFiles in(OpenPast past) {
        return new StateFiles(query -> query.of(past));
    }

    /** Whether no list says what a file is, so that its writers decide. */
    public static boolean isUnknown(String path) {
        return !BackgroundPaths.isState(path)
                && CredentialFile.at(path).isEmpty()
                && !ObjectFile.hasObjects(path)
                && !WatchedFiles.paths().contains(path)
                && !FileFamily.UNWATCHED.has(path);
    }

    /** Whether a file is state, judged by the changes after an entry. */
    public boolean isState(String path, long afterIndex) throws IOException {
        return !among(List.of(path), afterIndex).isEmpty();
    }

    /** The files that are state, judged by the changes after an entry. */
    public Set<String> among(Collection<String> paths, long afterIndex) throws IOException {
        Set<String> states = new TreeSet<>();
        paths.stream().filter(BackgroundPaths::isState).forEach(states::add);
        List<String> unknown = paths.stream().filter(StateFiles::isUnknown).toList();
        if (!unknown.isEmpty()) {
            states.addAll(journal.read(past -> writtenByProxmox(unknown, afterIndex, past)));
        }
        return states;
    }

    private static Set<String> writtenByProxmox(List<String> paths, long afterIndex, OpenPast past)
            throws IOException {
        LiveHistory history = past.history(ProgressListener.NONE);
        Set<String> written = new TreeSet<>();
        for (String path : paths) {
            if (history.changesOf(path, Long.MAX_VALUE, CHANGES_MAX).stream()
                    .filter(change -> change.index() > afterIndex && change.place().equals(path))
                    .anyMatch(StateFiles::isByProxmox)) {
                written.add(path);
            }
        }
        return written;
    }

    /**
     * A change from a node of pmxcfs has no author. It counts if it took several entries: there
     * only a save through {@code NAME.tmp.PID}, which is Proxmox's way, is combined into one.
     */
    private static boolean isByProxmox(PathChange change) {
        Author by = change.by();
        return by.isKnown() ? Programs.isAnyOfProxmox(by) : change.firstIndex() < change.index();
    }
}
