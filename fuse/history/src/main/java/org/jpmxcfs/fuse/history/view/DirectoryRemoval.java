package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.TreePaths;

/**
 * Finds where the removal of a directory began. Each deleted file is a change of its own, and
 * several programs may take part, as in {@code rm firewall/*; rmdir firewall}.
 *
 * <p>The deletions that one person made without a pause belong together. Earlier deletions by hand
 * belong to the removal if they emptied a directory for it. Those in a directory from which its
 * last program still had to delete files do not.
 */
public final class DirectoryRemoval {
    private static final long PAUSE_MILLIS_MAX =
            TimeUnit.SECONDS.toMillis(HistoryView.PAUSE_SECONDS_MAX);

    /** The longest pause between the commands with which a person empties a directory. */
    private static final long TYPING_MILLIS_MAX = TimeUnit.MINUTES.toMillis(10);

    private final String path;
    private final ChangeHead last;

    /** The directories from which the last program has deleted files. */
    private final Set<String> swept = new HashSet<>();

    private ChangeHead first;
    private long indexBefore = Long.MAX_VALUE;
    private boolean hasFiles;

    private DirectoryRemoval(String path, Change last) {
        this.path = path;
        this.last = last.head();
        add(last);
    }

    /**
     * The entry after which the subject of a query was as its removal found it, with its empty
     * subdirectories. Empty unless the subject is a directory that the change deletes.
     */
    public static OptionalLong entryBefore(HistoryView view, ChangeQuery query, Change last)
            throws IOException {
        String path = query.subject().path();
        if (last.files().stream()
                .noneMatch(it ->
                        it.isDirectory() && it.path().equals(path) && it.pathAfter().isEmpty())) {
            return OptionalLong.empty();
        }
        ChangeFilter earlier =
                new ChangeFilter(
                        Optional.empty(),
                        Optional.of(Moment.after(last.head().number() - 1)),
                        Optional.empty(),
                        query.filter().path());
        DirectoryRemoval removal = new DirectoryRemoval(path, last);
        new ChangeSearch(view.database(), query.withFilter(earlier).includingQuiet())
                .forEach(true, removal::extendBy);
        return OptionalLong.of(removal.indexBefore);
    }

    /**
     * Adds the change before the first one, if it belongs to the removal. Returns whether it does.
     */
    private boolean extendBy(Change earlier) {
        boolean belongs = isBegunBy(earlier);
        if (belongs) {
            add(earlier);
        }
        return belongs;
    }

    private boolean isBegunBy(Change earlier) {
        ChangeHead head = earlier.head();
        if (!earlier.files().stream().allMatch(this::isTakenAway)
                || (head.madeBy() == ChangeOrigin.PROXMOX && !head.by().equals(last.by()))) {
            return false;
        }
        long pauseMillis = Math.abs(first.timeMillis() - head.timeMillis());
        boolean isSamePerson = head.by().person() == first.by().person();
        if (isSamePerson && pauseMillis <= PAUSE_MILLIS_MAX) {
            return true;
        }
        return Collections.disjoint(swept, directoriesOfFiles(earlier))
                && (!hasFiles || (isSamePerson && pauseMillis <= TYPING_MILLIS_MAX));
    }

    /** A guest that has moved to another node is not lost. */
    private boolean isTakenAway(ChangedFile file) {
        return file.pathAfter()
                .filter(it -> file.isOfGuest() || TreePaths.isWithin(it, path))
                .isEmpty();
    }

    private void add(Change change) {
        first = change.head();
        change.files().forEach(file -> indexBefore = Math.min(indexBefore, file.indexBefore()));
        Set<String> directories = directoriesOfFiles(change);
        hasFiles |= !directories.isEmpty();
        if (first.by().isKnown() && first.by().equals(last.by())) {
            swept.addAll(directories);
        }
    }

    private static Set<String> directoriesOfFiles(Change change) {
        return change.files().stream()
                .filter(file -> !file.isDirectory())
                .flatMap(file -> file.pathBefore().stream())
                .map(it -> it.substring(0, it.lastIndexOf('/') + 1))
                .collect(Collectors.toSet());
    }
}
