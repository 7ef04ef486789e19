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

    private record Edit(ChangeHead head, Map<Place, SettingChange> settings) {
        boolean isReversedBy(Edit later) {
            return settings.keySet().equals(later.settings.keySet())
                    && settings.keySet().stream()
                            .allMatch(
                                    place ->
                                            isReverse(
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
    public static Map<Long, ChangeHead> in(List<Change> changes) {
        Map<Long, ChangeHead> reversed = new HashMap<>();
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
                reversed.put(edit.head.number(), last.head);
                stacks.forEach(Deque::pop);
            } else {
                stacks.forEach(stack -> stack.push(edit));
            }
        }
        return reversed;
    }

    private static Edit editOf(Change change) {
        Map<Place, SettingChange> settings = new HashMap<>();
        for (ChangedFile file : change.files()) {
            Optional<Long> life = file.guest().map(ChangedFile.Owner::life);
            for (ObjectChange object : file.objects()) {
                for (SettingChange setting : object.settings()) {
                    settings.put(new Place(life, object.key(), setting.name()), setting);
                }
            }
        }
        return new Edit(change.head(), settings);
    }

    /** Two masked values are equal whatever the secrets were. */
    private static boolean isReverse(SettingChange first, SettingChange second) {
        return !first.before().equals(first.after())
                && first.before().equals(second.after())
                && first.after().equals(second.before());
    }
}
