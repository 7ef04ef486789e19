package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.NoRequestException;
import org.jpmxcfs.fuse.history.undo.reversal.RequestPlanner;
import org.jpmxcfs.fuse.history.undo.reversal.RequestPlanner.Call;
import org.jpmxcfs.fuse.history.view.GuestFinder;
import org.jpmxcfs.fuse.proxmox.FirewallFile;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.KeyedItems;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * The plan to undo any change but the edit of a guest, which has a {@link TabUndo}. The browser
 * sends its requests to Proxmox, which checks the user's privileges for each.
 *
 * @param objects what the steps change
 * @param steps in the order to send them
 * @param command does the undo in a root shell; it is the only way if there are no steps
 * @param undone whether nothing is left to set back
 * @param reason why the tab cannot undo the change; empty if it has steps, or is undone
 * @param notes sentences about the effect of the steps
 */
public record TabPlan(
        String source,
        List<Edit> objects,
        List<Step> steps,
        String command,
        boolean undone,
        String reason,
        List<String> notes) {
    private static final String OTHER_OBJECT =
            "the undo would also edit an object that is not part of this change";
    private static final String HIDDEN =
            "the undo would edit an object that you have no permission to see";

    /** The fields are as in {@link TabChanges.Row}. */
    public record Edit(
            String object, String title, String kind, String action, List<Setting> settings) {}

    /** A {@link RequestPlanner.Step}, with its change in words and its digest as a parameter. */
    public record Step(String text, Call call, List<Call> back) {
        static Step of(RequestPlanner.Step step) {
            Call call =
                    step.digest()
                            .map(digest -> new Call(step.call().request().with("digest", digest)))
                            .orElse(step.call());
            return new Step(wordsFor(step.change()), call, step.back());
        }
    }

    static TabPlan forShell(String source, Change change, String reason) {
        return new TabPlan(
                source, List.of(), List.of(), commandFor(change), false, reason, List.of());
    }

    static TabPlan undone(String source, Change change) {
        return new TabPlan(source, List.of(), List.of(), commandFor(change), true, "", List.of());
    }

    static String commandFor(Change change) {
        return "jpmxcfs undo " + change.head().label();
    }

    /** The planned files as requests, unless one has no safe way or a value that is hidden. */
    static TabPlan of(
            String source, Change change, UndoPlan plan, AllowList allowed, GuestFinder guests)
            throws IOException {
        if (!plan.remaining().isEmpty()) {
            return forShell(
                    source, change, "the undo would not repair everything that the change broke");
        }
        List<ObjectKey> shown = allowed.objectsOf(change).stream().map(ChangedObject::key).toList();
        List<Edit> edits = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (Action action : plan.files().actions()) {
            if (action.present().isEmpty() && action.wanted().isEmpty()) {
                continue; // a directory
            }
            List<RequestPlanner.Step> own;
            try {
                own =
                        RequestPlanner.forTab(
                                action.path(),
                                action.present(),
                                action.wanted(),
                                plan.files().target().files().readIfFile(FirewallFile.OF_CLUSTER),
                                guestRoute(action.path(), change, guests));
            } catch (NoRequestException noWay) {
                boolean isShown =
                        change.files().stream().anyMatch(file -> file.path().equals(action.path()));
                return forShell(source, change, isShown ? noWay.getMessage() : OTHER_OBJECT);
            }
            for (RequestPlanner.Step step : own) {
                if (!shown.contains(step.change().key().withSection(""))
                        && !allowed.mayRead(step.change().key())) {
                    return forShell(source, change, HIDDEN);
                }
                steps.add(Step.of(step));
            }
            for (ObjectChange object :
                    ObjectFile.changes(action.path(), action.present(), action.wanted())) {
                if (object.key().isBuiltIn() && object.effect() == Effect.REMOVED) {
                    continue;
                } else if (!shown.contains(object.key().withSection(""))) {
                    return forShell(source, change, OTHER_OBJECT);
                }
                Optional<String> masked = UndoObstacle.maskedValueIn(object);
                if (masked.isPresent()) {
                    return forShell(source, change, masked.get());
                }
                ObjectKey key = object.key();
                boolean isEdit = object.effect() == Effect.CHANGED;
                edits.add(
                        new Edit(
                                key.toString(),
                                (InterfaceWords.title(key) + " " + key.section()).strip(),
                                key.kind().label(),
                                object.effect().verb(),
                                object.settings().stream()
                                        .map(it -> TabRows.setting(key, it, isEdit))
                                        .toList()));
            }
        }
        // The other notes of an undo may name objects that the user may not see.
        return new TabPlan(
                source,
                edits,
                steps,
                commandFor(change),
                steps.isEmpty(),
                "",
                plan.files().notes());
    }

    /**
     * Whether all that a change has touched is as it was before, whatever else came later. What is
     * retired may live on in another form.
     */
    static boolean isOutOfEffect(Change change, SharedFiles tree) throws IOException {
        for (ChangedFile file : change.files()) {
            Optional<ObjectFile> present =
                    ObjectFile.read(file.path(), tree.readIfFile(file.path()));
            List<ObjectChange> edits = new ArrayList<>(file.objects());
            change.cleanups().forEach(cleanup -> edits.remove(cleanup.dropped()));
            for (ObjectChange edit : edits) {
                if (present.isEmpty()
                        || !isAsBefore(edit, present.get().find(edit.key()))
                        || !Retired.lostIn(edit.reversed()).isEmpty()) {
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
                .allMatch(it ->
                        isAsBefore(edit.key(), it, Optional.ofNullable(values.get(it.name()))));
    }

    private static boolean isAsBefore(ObjectKey key, SettingChange change, Optional<String> now) {
        if (change.before().equals(now)) {
            return true;
        }
        if (change.form() != ValueForm.LINES) {
            KeyedItems items = new KeyedItems(key.kind(), change.name());
            return items.touchedBy(change, now).equals(items.touchedBy(change, change.before()));
        }
        SettingChange since = change.with(change.before(), now);
        if (!Collections.disjoint(since.added(), change.added())
                || !Collections.disjoint(since.removed(), change.removed())) {
            return false;
        }
        // A line that is back must be in its place. If none came or went, the change moved some.
        List<String> earlier = new ArrayList<>(ValueForm.LINES.itemsOf(change.before()));
        List<String> later = new ArrayList<>(ValueForm.LINES.itemsOf(now));
        since.removed().forEach(earlier::remove);
        since.added().forEach(later::remove);
        Set<String> placed =
                Set.copyOf(
                        change.added().isEmpty() && change.removed().isEmpty()
                                ? earlier
                                : change.removed());
        return IntStream.range(0, earlier.size())
                .allMatch(i ->
                        !placed.contains(earlier.get(i)) || earlier.get(i).equals(later.get(i)));
    }

    /** The route of the guest that owns a file. A destroyed one has none: its id may be reused. */
    private static Optional<String> guestRoute(String path, Change change, GuestFinder guests)
            throws IOException {
        for (ChangedFile file : change.files()) {
            if (file.path().equals(path) && file.guest().isPresent()) {
                GuestLife guest = guests.of(file.guest().get());
                if (!guest.isDestroyed() && !AllowList.isFromBefore(file, guest)) {
                    return Optional.of(ProxmoxApi.route(guest.path()));
                }
            }
        }
        return Optional.empty();
    }

    private static String wordsFor(ObjectChange change) {
        String settings =
                change.settings().stream()
                        .map(setting -> SettingWords.inFull(change.key(), setting))
                        .collect(Collectors.joining(", "));
        return change.key()
                + ": "
                + (change.effect() == Effect.CHANGED ? settings : change.effect().verb());
    }
}
