package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.GuestIds;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.undo.plan.KeepPolicy;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.undo.reversal.Versions;
import org.jpmxcfs.fuse.proxmox.check.ChangeCheck;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.materializer.views.GuestPath;

/** The present tree as it would be after the changes that were taken back so far. */
final class Draft {
    private final Draft base; // null unless this is a layer; the fields below hold only its edits
    private final RestorationTarget target;
    private final KeepPolicy policy;
    private final GuestIds guests;
    private final ChangeCheck check; // has the files as first seen; shared by all copies
    private final SortedMap<String, Optional<byte[]>> files = new TreeMap<>();
    private final SortedMap<String, Boolean> directories = new TreeMap<>(); // whether it exists
    private final Map<String, Optional<byte[]>> earlier = new HashMap<>();
    private final Map<Long, GuestPath> placed = new HashMap<>(); // the last path put, by guest
    private final Map<Long, Long> broughtBack = new TreeMap<>(); // lives by the ids of guests
    private final Map<String, Boolean> direct = new HashMap<>(); // see noteWay
    private final List<String> notes = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();

    Draft(RestorationTarget target, KeepPolicy policy) throws IOException {
        this.base = null;
        this.target = target;
        this.policy = policy;
        this.guests = GuestIds.of(target.files());
        this.check = new ChangeCheck(target.files());
    }

    /** A layer over a draft, which is discarded if one part of a change is refused. */
    Draft(Draft base) {
        this.base = base;
        target = base.target;
        policy = base.policy;
        guests = base.guests;
        check = base.check;
    }

    /** Takes over the edits of a layer, at a cost that does not depend on earlier edits. */
    void adopt(Draft layer) {
        for (Draft one : layer.layersAbove(this)) {
            files.putAll(one.files);
            directories.putAll(one.directories);
            earlier.putAll(one.earlier);
            placed.putAll(one.placed);
            broughtBack.putAll(one.broughtBack);
            direct.putAll(one.direct);
            notes.addAll(one.notes);
            findings.addAll(one.findings);
        }
    }

    /** Lowest first; all of them if {@code lower} is null. */
    private Deque<Draft> layersAbove(Draft lower) {
        Deque<Draft> layers = new ArrayDeque<>();
        for (Draft one = this; one != null && one != lower; one = one.base) {
            layers.addFirst(one);
        }
        return layers;
    }

    private <K, V> SortedMap<K, V> merged(Draft lower, Function<Draft, Map<K, V>> field) {
        SortedMap<K, V> all = new TreeMap<>();
        layersAbove(lower).forEach(one -> all.putAll(field.apply(one)));
        return all;
    }

    private <V> Optional<V> topmost(Function<Draft, V> lookUp) {
        for (Draft one = this; one != null; one = one.base) {
            V value = lookUp.apply(one);
            if (value != null) {
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    /** Whether a file exists, given that it does at present or was put. */
    private boolean exists(GuestPath guest) {
        return topmost(one -> one.files.get(guest.toString()))
                .map(Optional::isPresent)
                .orElse(true);
    }

    SharedFiles tree() {
        return target.files();
    }

    ChangeCheck check() {
        return check;
    }

    /** The content in the present tree, as it was first seen. */
    Optional<byte[]> present(String path) throws IOException {
        return check.present(path);
    }

    Optional<byte[]> content(String path) throws IOException {
        return topmost(one -> one.files.get(path)).orElse(present(path));
    }

    /**
     * The changed objects of each file that differs from the draft that this one was copied from.
     */
    SortedMap<String, List<ObjectChange>> editsSince(Draft original) throws IOException {
        SortedMap<String, List<ObjectChange>> edits = new TreeMap<>();
        for (String path : merged(original, one -> one.files).keySet()) {
            edits.put(path, ObjectFile.changes(path, original.content(path), content(path)));
        }
        return edits;
    }

    /** The files that were written or deleted. */
    Set<String> paths() {
        return merged(null, one -> one.files).keySet();
    }

    /** The configurations of all guests. */
    List<GuestPath> guests() {
        return Stream.concat(
                        guests.paths().stream(), merged(null, one -> one.placed).values().stream())
                .distinct()
                .filter(this::exists)
                .toList();
    }

    /** Where the guest with an id is configured; empty if the id is free. */
    Optional<GuestPath> guest(long id) {
        return topmost(one -> one.placed.get(id))
                .filter(this::exists)
                .or(() -> guests.holder(id).filter(this::exists));
    }

    /** Where a file is in this draft: a guest may have moved to another node. */
    String locate(String path) {
        return Optional.ofNullable(GuestPath.parse(path))
                .flatMap(guest -> guest(guest.id()))
                .map(GuestPath::toString)
                .orElse(path);
    }

    /** Notes which of the guests that have had an id is configured in this draft. */
    void bringBack(long id, long life) {
        broughtBack.put(id, life);
    }

    Optional<Long> broughtBack(long id) {
        return topmost(one -> one.broughtBack.get(id));
    }

    /** Gives a file a content, or deletes it. */
    void put(String path, Optional<byte[]> content) throws IOException {
        if (!Versions.isSame(content(path), content)) {
            files.put(path, content);
            GuestPath guest = GuestPath.parse(path);
            if (guest != null && content.isPresent()) {
                placed.put(guest.id(), guest);
            }
        }
    }

    /** Notes the content that a file had before a change that is taken back. */
    void noteEarlier(String path, Optional<byte[]> content) {
        earlier.put(path, content);
    }

    /** Notes whether a file is written without the API. All notes on it must agree. */
    void noteWay(String path, boolean isDirect) {
        direct.put(path, isDirect && topmost(one -> one.direct.get(path)).orElse(true));
    }

    void putDirectory(String path, boolean exists) {
        directories.put(path, exists);
    }

    void note(String sentence) {
        notes.add(sentence);
    }

    List<String> notes() {
        return layersAbove(null).stream().flatMap(one -> one.notes.stream()).toList();
    }

    /** Adds a finding that only the history shows, and not the files. */
    void addFinding(String finding) {
        findings.add(finding);
    }

    List<String> findings() {
        return layersAbove(null).stream().flatMap(one -> one.findings.stream()).toList();
    }

    /** Whether it has other files or directories than the draft that it was copied from. */
    boolean differsFrom(Draft original) {
        return !merged(original, one -> one.files).isEmpty()
                || merged(original, one -> one.directories).entrySet().stream()
                        .anyMatch(it ->
                                !original.topmost(one -> one.directories.get(it.getKey()))
                                        .equals(Optional.of(it.getValue())));
    }

    /**
     * The actions that make the tree so, as far as the policy allows. Each expects its file as this
     * draft has seen it.
     */
    RestorationPlan plan() throws IOException {
        SortedMap<String, byte[]> wanted = new TreeMap<>();
        for (Map.Entry<String, Optional<byte[]>> file : merged(null, one -> one.files).entrySet()) {
            if (!Versions.isSame(file.getValue(), present(file.getKey()))) {
                wanted.put(file.getKey(), file.getValue().orElse(null));
            }
        }
        Map<String, Boolean> ways = merged(null, one -> one.direct);
        ways.values().removeIf(isDirect -> !isDirect);
        RestorationPlan plan =
                RestorationPlan.of(
                                wanted,
                                merged(null, one -> one.directories),
                                ways.keySet(),
                                merged(null, one -> one.broughtBack).keySet(),
                                target,
                                policy)
                        .returningTo(merged(null, one -> one.earlier));
        for (RestorationPlan.Action action : plan.actions()) {
            if (wanted.containsKey(action.path())) {
                RestorationPlan.requireUnchanged(
                        action.presentPath(), present(action.presentPath()), action.present());
            }
        }
        return plan;
    }
}
