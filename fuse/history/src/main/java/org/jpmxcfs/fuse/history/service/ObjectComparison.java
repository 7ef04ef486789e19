package org.jpmxcfs.fuse.history.service;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.history.Comparison;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.materializer.history.PastFiles;
import org.jpmxcfs.materializer.history.PathVersion;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * Compares the four parts of a guest, or another object, between two entries. The earlier side of a
 * shared file is its later version with the subject's objects of before, so the reversed patch
 * applies to the later version and leaves other objects alone.
 */
record ObjectComparison(OpenPast past, ProgressListener progress) {

    Comparison of(Subject.OfObjects subject, long first, long last) throws IOException {
        List<FileDifference> files = new ArrayList<>();
        for (String path : subject.files()) {
            files.add(ofShared(path, subject::owns, first, last));
        }
        return differing(first, last, files);
    }

    Comparison of(HistoryView view, Subject.OfGuest subject, long first, long last)
            throws IOException {
        GuestLife guest = subject.guest();
        List<FileDifference> files = new ArrayList<>();
        files.add(guest.between(past, first, last, progress));
        List<GuestLife.Period> periods =
                guest.periods().stream()
                        .filter(period -> period.firstIndex() <= last)
                        .filter(period -> period.endIndex().orElse(Long.MAX_VALUE) > first)
                        .toList();
        if (!periods.isEmpty()) {
            // Before its creation and after its destruction, the id may be another guest's.
            long created = periods.getFirst().firstIndex();
            long destroyed = periods.getLast().endIndex().orElse(Long.MAX_VALUE);
            long start = view.head(created).map(ChangeHead::firstIndex).orElse(created) - 1;
            long end = view.head(destroyed).map(ChangeHead::number).orElse(destroyed);
            long from = Math.max(first, start);
            long to = Math.min(last, end);
            String firewall = subject.firewall();
            files.add(difference(firewall, content(firewall, from), content(firewall, to)));
            for (String path : Subject.OfGuest.SHARED_FILES) {
                files.add(ofShared(path, subject::owns, from, to));
            }
        }
        return differing(first, last, files);
    }

    private FileDifference ofShared(String path, Predicate<ObjectKey> isOwn, long from, long to)
            throws IOException {
        Optional<byte[]> after = content(path, to);
        return difference(path, withOwnOf(path, isOwn, content(path, from), after), after);
    }

    private static Comparison differing(long first, long last, List<FileDifference> files) {
        files.removeIf(file -> Arrays.equals(file.before(), file.after()));
        return new Comparison(first, last, files, List.of());
    }

    private Optional<byte[]> content(String path, long index) throws IOException {
        return new PastFiles(past.timeline(), progress)
                .at(path, index)
                .flatMap(PathVersion::content);
    }

    private static FileDifference difference(
            String path, Optional<byte[]> before, Optional<byte[]> after) {
        return new FileDifference(path, before.orElse(null), path, after.orElse(null));
    }

    /**
     * The later content with the subject's earlier objects; all of the earlier one if that fails.
     */
    private static Optional<byte[]> withOwnOf(
            String path,
            Predicate<ObjectKey> isOwn,
            Optional<byte[]> before,
            Optional<byte[]> after) {
        Optional<ObjectFile> earlier = ObjectFile.read(path, before);
        Optional<ObjectFile> later = ObjectFile.read(path, after);
        if (earlier.isEmpty() || later.isEmpty()) {
            return before;
        }
        List<ObjectChange> all = earlier.get().changesTo(later.get());
        List<ObjectChange> own = all.stream().filter(it -> isOwn.test(it.key())).toList();
        if (own.isEmpty()) {
            return after;
        } else if (own.equals(all)) {
            return before;
        }
        ObjectFile mixed = later.get().spelledLike(earlier.get());
        try {
            for (ObjectChange change : own) {
                Optional<ConfigObject> old = earlier.get().find(change.key());
                mixed = old.isPresent() ? mixed.with(old.get()) : mixed.without(change.key());
            }
            return mixed.content();
        } catch (IllegalArgumentException cannotHold) {
            return before;
        }
    }
}
