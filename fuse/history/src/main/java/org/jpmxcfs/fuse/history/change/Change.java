package org.jpmxcfs.fuse.history.change;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;

/**
 * What one task, request or save did. {@link #objects} has its events, and {@link ChangeWords} its
 * text.
 *
 * @param reassignment the one event that spans two files; a part of the change keeps it
 * @param cleanups what Proxmox dropped by itself, unless another program made the change; a part
 *     keeps them, too
 */
public record Change(
        ChangeHead head,
        List<ChangedFile> files,
        Optional<Event.DiskReassigned> reassignment,
        List<Event.CleanedUp> cleanups) {
    public Change {
        files = List.copyOf(files);
        cleanups = List.copyOf(cleanups);
    }

    /** A whole change. */
    public Change(ChangeHead head, List<ChangedFile> files, List<Event.CleanedUp> cleanups) {
        this(head, files, DiskEvents.reassignment(head, files), cleanups);
    }

    /** The same without cleanups. */
    public Change(ChangeHead head, List<ChangedFile> files) {
        this(head, files, List.of());
    }

    /** The cleanups of one object, if it is certain that Proxmox made this change. */
    public List<Event.CleanedUp> cleanupsOf(ObjectKey key) {
        return cleanups.isEmpty() || head.madeBy() != ChangeOrigin.PROXMOX
                ? List.of()
                : cleanups.stream().filter(it -> it.dropped().key().equals(key)).toList();
    }

    /** The last entry that changed one of its files. A task may continue in others afterwards. */
    public long lastWrite() {
        return files.stream().mapToLong(ChangedFile::indexAfter).max().orElse(head.number());
    }

    /** This change with parts of its files in their place. */
    public Change withFiles(List<ChangedFile> parts) {
        return new Change(head, parts, reassignment, cleanups);
    }

    /** This change, in which some cleanups count as ordinary edits. */
    public Change withCleanupsAsEdits(Predicate<Event.CleanedUp> isEdit) {
        return new Change(
                head, files, reassignment, cleanups.stream().filter(isEdit.negate()).toList());
    }

    /** This change for what leaves the node and cannot be redacted, such as a mail. */
    public Change withHarmlessValues() {
        return withFiles(files.stream().map(ChangedFile::withHarmlessValues).toList());
    }

    /** A part of this change: each file is replaced by a part of it, or left out. */
    public Change narrowed(Function<ChangedFile, Optional<ChangedFile>> part) {
        return withFiles(files.stream().flatMap(file -> part.apply(file).stream()).toList());
    }

    /** The objects with their events, in the order of the files. Each call computes them. */
    public List<ChangedObject> objects() {
        return new ChangeEvents(this).objects();
    }
}
