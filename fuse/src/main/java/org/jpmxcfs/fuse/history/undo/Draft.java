package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jpmxcfs.fuse.data.files.GuestIds;
import org.jpmxcfs.fuse.history.RestorationPlan;
import org.jpmxcfs.fuse.history.RestorationTarget;
import org.jpmxcfs.fuse.proxmox.reversal.Versions;
import org.jpmxcfs.materializer.views.GuestPath;

/** The present tree as it would be after the changes that were taken back so far. */
final class Draft {
    private final RestorationTarget target;
    private final GuestIds guests;
    private final Map<String, Optional<byte[]>> read; // as first seen; shared by all copies
    private final SortedMap<String, Optional<byte[]>> files = new TreeMap<>();
    private final SortedMap<String, Boolean> directories = new TreeMap<>(); // whether it exists
    private final List<String> notes = new ArrayList<>();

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
        notes.addAll(other.notes);
    }

    Optional<byte[]> content(String path) throws IOException {
        if (!read.containsKey(path)) {
            read.put(path, target.files().readIfFile(path));
        }
        return files.getOrDefault(path, read.get(path));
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
        RestorationPlan plan = RestorationPlan.of(wanted, target, false);
        plan.addDirectories(directories);
        for (RestorationPlan.Action action : plan.actions()) {
            if (wanted.containsKey(action.path())) {
                RestorationPlan.requireUnchanged(
                        action.path(), read.get(action.path()), action.present());
            }
        }
        return plan;
    }
}
