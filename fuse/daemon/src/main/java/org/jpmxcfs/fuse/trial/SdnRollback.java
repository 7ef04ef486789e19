package org.jpmxcfs.fuse.trial;

import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jpmxcfs.fuse.files.ClusterLock;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.PastState;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SdnAccess;
import org.jpmxcfs.fuse.proxmox.objects.SdnObjects;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.PathChange;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * Lets the {@linkplain SdnAccess permissions and pool entries} of SDN's objects follow the files
 * that a trial reverts. A trial does not save {@code user.cfg}, because members of earlier versions
 * would revert all of it. So the earlier entries come from the history; until that is read, entries
 * only follow their VNets to other zones.
 */
final class SdnRollback {
    private final SharedFiles files;
    private final Map<String, Optional<byte[]>> reverted = new HashMap<>(); // the saved contents
    private final Set<ObjectKey> deleted = new HashSet<>(); // by an apply during the trial
    private SdnObjects.Version start;

    SdnRollback(SharedFiles files, SavedFiles saved, List<String> revertedPaths)
            throws IOException {
        this.files = files;
        this.start = files::readIfFile;
        revertedPaths.stream()
                .filter(SdnObjects::areDefinedIn)
                .forEach(path -> reverted.put(path, Optional.empty()));
        saved.forEach((path, content) -> reverted.replace(path, Optional.of(content)));
    }

    /** Whether the revert of some files concerns those entries, and leaves their file. */
    static boolean isNeededFor(List<String> revertedPaths) {
        return revertedPaths.stream().anyMatch(SdnObjects::areDefinedIn)
                && !revertedPaths.contains(UserFile.PATH);
    }

    /** Reads the files as they were when the trial began, and each apply since. */
    void readHistory(OpenPast past) throws IOException {
        long startIndex =
                TrialEdits.startIn(past.history(ProgressListener.NONE), TrialFiles.Stage.UNDOING);
        Map<String, Optional<byte[]>> then = new HashMap<>();
        List<Long> applies =
                past.changesOf(SdnObjects.APPLIED).stream()
                        .map(PathChange::index)
                        .filter(index -> index > startIndex)
                        .sorted()
                        .toList();
        try (PastState state = past.at(startIndex, ProgressListener.NONE)) {
            SdnObjects.paths().forEach(path -> then.put(path, state.content(path)));
            then.put(UserFile.PATH, state.content(UserFile.PATH));
            SdnObjects first = SdnObjects.of(then::get);
            for (long index : applies) {
                state.replayer().to(index, ProgressListener.NONE);
                SdnObjects applied = SdnObjects.applied(state.content(SdnObjects.APPLIED));
                deleted.addAll(first.without(applied).keys());
            }
        }
        if (!reverted.keySet().stream().allMatch(it -> isSame(then.get(it), reverted.get(it)))) {
            throw new UserException("the history of this node lacks the beginning of the trial");
        }
        start = then::get;
    }

    /**
     * Edits {@code user.cfg}, and returns whether it had to. It can be repeated until the files of
     * SDN are reverted.
     */
    boolean write() throws IOException {
        if (edited().isEmpty()) {
            return false;
        }
        return ClusterLock.holdFor(
                files,
                List.of(UserFile.PATH),
                locked -> {
                    Optional<byte[]> content = edited();
                    if (content.isPresent()) {
                        locked.replace(UserFile.PATH, content.get());
                    }
                    return content.isPresent();
                });
    }

    /** The next content of {@code user.cfg}; empty if the file needs no change. */
    private Optional<byte[]> edited() throws IOException {
        SdnObjects.Version result =
                path -> reverted.containsKey(path) ? reverted.get(path) : files.readIfFile(path);
        SdnObjects before = SdnObjects.of(files::readIfFile);
        SdnObjects after = SdnObjects.of(result);
        Optional<byte[]> present = files.readIfFile(UserFile.PATH);
        Optional<byte[]> rest =
                SdnAccess.withoutEntriesOf(
                        before.without(after).keys(), SdnAccess.moved(present, before, after));
        Set<ObjectKey> returning = new HashSet<>(deleted);
        returning.retainAll(after.keys());
        Optional<byte[]> next = SdnAccess.withEntriesOf(returning, rest, start, after);
        return isSame(next, present) ? Optional.empty() : next;
    }

    private static boolean isSame(Optional<byte[]> one, Optional<byte[]> other) {
        return Arrays.equals(one.orElse(null), other.orElse(null));
    }
}
