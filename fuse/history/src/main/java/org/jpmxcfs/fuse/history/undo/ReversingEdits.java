package org.jpmxcfs.fuse.history.undo;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;

/**
 * Recognises edits that exactly reverse the last standing change of their settings. The History tab
 * undoes by ordinary requests, so only this shows that they are undos.
 */
public final class ReversingEdits {
    private record Place(Optional<Long> guestLife, ObjectKey key, String setting) {}

    /** What an edit reverses: a change, or some of its settings. */
    public record Reversed(ChangeHead change, boolean isPartial) {
        /** Such as {@code kqzmtwbr} or {@code part of kqzmtwbr}. */
        public String label() {
            return (isPartial ? "part of " : "") + change.label();
        }
    }

    /**
     * A change by its settings.
     *
     * @param isDivisible false if it created or removed an object, which has no partial undo
     */
    private record Edit(ChangeHead head, Map<Place, SettingChange> settings, boolean isDivisible) {
        boolean isReversedBy(Edit later) {
            return (isDivisible || settings.size() == later.settings.size())
                    && later.settings.keySet().stream()
                            .allMatch(
                                    place ->
                                            settings.containsKey(place)
                                                    && isReverse(
                                                            settings.get(place),
                                                            later.settings.get(place)));
        }
    }

    private ReversingEdits() {}

    /**
     * For the number of each reversing change, the change that it reverses.
     *
     * @param changes consecutive ones of a guest or of the tree, oldest first
     */
    public static Map<Long, Reversed> in(List<Change> changes) {
        Map<Long, Reversed> reversed = new HashMap<>();
        Map<Place, Deque<Edit>> standing = new HashMap<>();
        for (Change change : changes) {
            Edit edit = editOf(change);
            List<Deque<Edit>> stacks = new ArrayList<>();
            for (Place place : edit.settings.keySet()) {
                stacks.add(standing.computeIfAbsent(place, first -> new ArrayDeque<>()));
            }
            Edit last = stacks.isEmpty() ? null : stacks.get(0).peek();
            if (last != null
                    && last.isReversedBy(edit)
                    && stacks.stream().allMatch(stack -> last.equals(stack.peek()))) {
                boolean isPartial = edit.settings.size() < last.settings.size();
                reversed.put(edit.head.number(), new Reversed(last.head, isPartial));
                stacks.forEach(Deque::pop);
            } else {
                stacks.forEach(stack -> stack.push(edit));
            }
        }
        return reversed;
    }

    private static Edit editOf(Change change) {
        Map<Place, SettingChange> settings = new HashMap<>();
        boolean isDivisible = true;
        for (ChangedFile file : change.files()) {
            Optional<Long> life = file.guest().map(ChangedFile.Owner::life);
            for (ObjectChange object : file.objects()) {
                isDivisible &= object.effect() == ObjectChange.Effect.CHANGED;
                for (SettingChange setting : object.settings()) {
                    settings.put(new Place(life, object.key(), setting.name()), setting);
                }
            }
        }
        return new Edit(change.head(), settings, isDivisible);
    }

    /** Two masked values are equal whatever the secrets were. */
    private static boolean isReverse(SettingChange first, SettingChange second) {
        return !first.before().equals(first.after())
                && first.before().equals(second.after())
                && first.after().equals(second.before());
    }
}
