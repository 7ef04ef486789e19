package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;

/** The present tree as it would be after the changes that were taken back so far. */
final class Draft {
    private final RestorationTarget target;
    private final GuestIds guests;
    private final Map<String, Optional<byte[]>> read; // as first seen; shared by all copies
    private final SortedMap<String, Optional<byte[]>> files = new TreeMap<>();
    private final SortedMap<String, Boolean> directories = new TreeMap<>(); // whether it exists
    private final Map<Long, Long> broughtBack = new TreeMap<>(); // lives by the ids of guests
    private final List<String> notes = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();

    Draft(RestorationTarget target) throws IOException {
        this.target = target;
        this.guests = GuestIds.of(target.files());
        this.read = new TreeMap<>();
    }

    /** A copy, which is discarded if one part of a change is refused. */
    Draft(Draft other) {
        target = other.target;
        guests = other.guests;
        read = other.read;
        files.putAll(other.files);
        directories.putAll(other.directories);
        broughtBack.putAll(other.broughtBack);
        notes.addAll(other.notes);
        findings.addAll(other.findings);
    }

    SharedFiles tree() {
        return target.files();
    }

    /** The content in the present tree, as it was first seen. */
    Optional<byte[]> present(String path) throws IOException {
        if (!read.containsKey(path)) {
            read.put(path, target.files().readIfFile(path));
        }
        return read.get(path);
    }

    Optional<byte[]> content(String path) throws IOException {
        return files.getOrDefault(path, present(path));
    }

    /**
     * The changed objects of each file that differs from the draft that this one was copied from.
     */
    SortedMap<String, List<ObjectChange>> editsSince(Draft original) throws IOException {
        SortedMap<String, List<ObjectChange>> edits = new TreeMap<>();
        for (String path : files.keySet()) {
            if (!files.get(path).equals(original.files.get(path))) {
                edits.put(path, ObjectFile.changes(path, original.content(path), content(path)));
            }
        }
        return edits;
    }

    /** The configurations of all guests. */
    List<GuestPath> guests() {
        return Stream.concat(guests.paths().stream(), files.keySet().stream().map(GuestPath::parse))
                .filter(Objects::nonNull)
                .distinct()
                .filter(
                        guest ->
                                !files.containsKey(guest.toString())
                                        || files.get(guest.toString()).isPresent())
                .toList();
    }

    /** Where the guest with an id is configured; empty if the id is free. */
    Optional<GuestPath> guest(long id) {
        for (Map.Entry<String, Optional<byte[]>> file : files.entrySet()) {
            GuestPath guest = GuestPath.parse(file.getKey());
            if (guest != null && guest.id() == id && file.getValue().isPresent()) {
                return Optional.of(guest);
            }
        }
        return guests.holder(id).filter(guest -> !files.containsKey(guest.toString()));
    }

    /** Notes which of the guests that have had an id is configured in this draft. */
    void bringBack(long id, long life) {
        broughtBack.put(id, life);
    }

    Optional<Long> broughtBack(long id) {
        return Optional.ofNullable(broughtBack.get(id));
    }

    /** Gives a file a content, or deletes it. */
    void put(String path, Optional<byte[]> content) throws IOException {
        if (!Versions.isSame(content(path), content)) {
            files.put(path, content);
        }
    }

    void putDirectory(String path, boolean exists) {
        directories.put(path, exists);
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    List<String> notes() {
        return List.copyOf(notes);
    }

    /** Adds a finding that only the history shows, and not the files. */
    void addFinding(String finding) {
        findings.add(finding);
    }

    List<String> findings() {
        return List.copyOf(findings);
    }

    /** Whether it has other files or directories than the draft that it was copied from. */
    boolean differsFrom(Draft original) {
        return !files.equals(original.files) || !directories.equals(original.directories);
    }

    /** The actions that make the tree so. Each expects its file as this draft has seen it. */
    RestorationPlan plan() throws IOException {
        SortedMap<String, byte[]> wanted = new TreeMap<>();
        files.forEach(
                (path, content) -> {
                    if (!Versions.isSame(content, read.get(path))) {
                        wanted.put(path, content.orElse(null));
                    }
                });
        RestorationPlan plan = RestorationPlan.of(wanted, directories, target);
        for (RestorationPlan.Action action : plan.actions()) {
            if (wanted.containsKey(action.path())) {
                RestorationPlan.requireUnchanged(
                        action.path(), read.get(action.path()), action.present());
            }
        }
        return plan;
    }
}
