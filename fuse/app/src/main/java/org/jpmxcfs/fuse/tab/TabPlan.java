package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.ReversibleRequests;
import org.jpmxcfs.fuse.history.undo.reversal.ReversibleRequests.Call;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * The plan to undo any change but the edit of a guest, which has a {@link TabUndo}. The browser
 * sends its requests to Proxmox, which checks the user's privileges for each.
 *
 * @param objects what the steps change
 * @param steps in the order to send them
 * @param command does the undo in a root shell; it is the only way if there are no steps
 * @param undone whether nothing is left to set back
 */
public record TabPlan(
        String source, List<Edit> objects, List<Step> steps, String command, boolean undone) {

    /** The fields are as in {@link TabChanges.Row}. */
    public record Edit(String object, String kind, String action, List<Setting> settings) {}

    /** A {@link ReversibleRequests.Step}, with its change in words. */
    public record Step(String text, Call call, List<Call> back) {}

    static TabPlan forShell(String source, Change change) {
        return new TabPlan(source, List.of(), List.of(), commandFor(change), false);
    }

    static String commandFor(Change change) {
        return "jpmxcfs undo " + change.head().label();
    }

    /** The planned files as requests, unless one has no safe way or a value that is hidden. */
    static TabPlan of(
            String source, Change change, UndoPlan plan, AllowList allowed, GuestFinder guests)
            throws IOException {
        Map<ObjectKey, String> guestRoutes = guestRoutes(change, guests);
        List<ObjectKey> shown = allowed.objectsOf(change).stream().map(ChangedObject::key).toList();
        List<Edit> edits = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (Action action : plan.files().actions()) {
            if (action.present().isEmpty() && action.wanted().isEmpty()) {
                continue; // a directory
            }
            Optional<List<ReversibleRequests.Step>> own =
                    ReversibleRequests.of(
                            action.path(),
                            action.present(),
                            action.wanted(),
                            plan.files().target().files().readIfFile(FirewallFile.OF_CLUSTER),
                            key -> Optional.ofNullable(guestRoutes.get(key)));
            if (own.isEmpty()) {
                return forShell(source, change);
            }
            for (ReversibleRequests.Step step : own.get()) {
                if (!shown.contains(step.change().key().withSection(""))
                        && !allowed.mayRead(step.change().key())) {
                    return forShell(source, change);
                }
                steps.add(new Step(wordsFor(step.change()), step.call(), step.back()));
            }
            for (ObjectChange object :
                    ObjectFile.changes(action.path(), action.present(), action.wanted())) {
                if (object.key().isBuiltIn() && object.effect() == Effect.REMOVED) {
                    continue;
                } else if (!shown.contains(object.key().withSection(""))
                        || !AllowList.showsValues(object)) {
                    return forShell(source, change);
                }
                ObjectKey key = object.key();
                edits.add(
                        new Edit(
                                key.toString(),
                                key.kind().label(),
                                verb(object),
                                object.settings().stream()
                                        .map(it -> TabRows.setting("", it))
                                        .toList()));
            }
        }
        return new TabPlan(source, edits, steps, commandFor(change), steps.isEmpty());
    }

    /** Whether all objects of a change are as they were before it. */
    static boolean isOutOfEffect(Change change, SharedFiles tree) throws IOException {
        for (ChangedFile file : change.files()) {
            Optional<ObjectFile> present =
                    ObjectFile.read(file.path(), tree.readIfFile(file.path()));
            for (ObjectChange edit : file.objects()) {
                if (present.isEmpty() || !isAsBefore(edit, present.get().find(edit.key()))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean isAsBefore(ObjectChange edit, Optional<ConfigObject> object) {
        if (edit.effect() != Effect.CHANGED
                && object.isPresent() == (edit.effect() == Effect.ADDED)) {
            return false;
        }
        Map<String, String> values = object.map(ConfigObject::settings).orElse(Map.of());
        return edit.settings().stream()
                .allMatch(it -> it.before().equals(Optional.ofNullable(values.get(it.name()))));
    }

    /** By the sections of their firewalls. A destroyed guest has none: its id may be reused. */
    private static Map<ObjectKey, String> guestRoutes(Change change, GuestFinder guests)
            throws IOException {
        Map<ObjectKey, String> routes = new HashMap<>();
        for (ChangedFile file : change.files()) {
            if (file.guest().isPresent()) {
                GuestLife guest = guests.of(file.guest().get());
                if (!guest.isDestroyed() && !AllowList.isFromBefore(file, guest)) {
                    file.objects()
                            .forEach(it -> routes.put(it.key(), ProxmoxApi.route(guest.path())));
                }
            }
        }
        return routes;
    }

    private static String wordsFor(ObjectChange change) {
        String settings =
                change.settings().stream()
                        .map(setting -> SettingWords.of(change.key().kind(), setting))
                        .collect(Collectors.joining(", "));
        return change.key() + ": " + (change.effect() == Effect.CHANGED ? settings : verb(change));
    }

    private static String verb(ObjectChange change) {
        return switch (change.effect()) {
            case ADDED -> "created";
            case REMOVED -> "removed";
            case CHANGED -> "changed";
        };
    }
}
