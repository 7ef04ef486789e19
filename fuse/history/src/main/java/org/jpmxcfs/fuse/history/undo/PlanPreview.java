package org.jpmxcfs.fuse.history.undo;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Kind;
import org.jpmxcfs.fuse.history.undo.reversal.GuestUpdate;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.GuestDefinition;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SecretOwners;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.materializer.views.GuestPath;

/** Says what a plan would do, in the words of the history. It shows no secret. */
public final class PlanPreview {
    /** Each question to Proxmox starts a program, which takes a second or two. */
    private static final int GUESTS_ASKED_MAX = 3;

    /**
     * What would happen to one object or file.
     *
     * @param object such as {@code vm 103 db (running on node2)}
     * @param what such as {@code memory 512 -> 4096}
     * @param difference as {@code diff -u} has it, where settings do not say all
     */
    public record Item(String object, String what, List<String> difference) {
        Item(String object, String what) {
            this(Printable.line(object), Printable.line(what), List.of());
        }
    }

    private final RestorationPlan plan;
    private final List<Item> items = new ArrayList<>();
    private final boolean asksProxmox;

    private PlanPreview(RestorationPlan plan) {
        this.plan = plan;
        this.asksProxmox =
                plan.actions().stream()
                                .filter(action -> GuestPath.parse(action.path()) != null)
                                .count()
                        <= GUESTS_ASKED_MAX;
    }

    /** The items of all actions that have no obstacle. */
    public static List<Item> of(RestorationPlan plan) {
        PlanPreview preview = new PlanPreview(plan);
        plan.actions().stream()
                .filter(action -> RestorationPlan.obstacle(action).isEmpty())
                .forEach(preview::add);
        return List.copyOf(preview.items);
    }

    private void add(Action action) {
        Optional<ObjectFile> present = ObjectFile.read(action.path(), action.present());
        Optional<ObjectFile> planned =
                ObjectFile.read(action.path(), Optional.ofNullable(action.content()));
        int count = items.size();
        if (present.isPresent() && planned.isPresent()) {
            GuestPath guest = GuestPath.parse(action.path());
            List<ObjectChange> changes = present.get().changesTo(planned.get());
            if (guest == null) {
                changes.forEach(change -> add(change.key().toString(), change));
            } else {
                addGuest(guest, action, changes);
            }
            if (items.size() > count
                    && (action.kind() != Kind.REPLACE
                            || present.get().otherLines().equals(planned.get().otherLines()))) {
                return;
            }
        }
        if (!addSecrets(action)) {
            addFile(action);
        }
    }

    /** Names the owners of the secrets that a file gets or loses. Returns whether there are any. */
    private boolean addSecrets(Action action) {
        int count = items.size();
        SecretOwners.ofFile(action.path())
                .ifPresent(owner ->
                        addSecret(
                                owner,
                                "secret",
                                action.present().isPresent(),
                                action.wanted().isPresent()));
        Optional<EntryFile> file = EntryFile.at(action.path()).filter(EntryFile::hasSecrets);
        Optional<Map<String, String>> present = file.flatMap(it -> entries(it, action.present()));
        Optional<Map<String, String>> planned = file.flatMap(it -> entries(it, action.wanted()));
        if (present.isPresent() && planned.isPresent()) {
            Set<String> names = new TreeSet<>(present.get().keySet());
            names.addAll(planned.get().keySet());
            for (String name : names) {
                String now = present.get().get(name);
                String then = planned.get().get(name);
                if (!Objects.equals(now, then)) {
                    addSecret(
                            file.get().keyOf(name),
                            file.get().nounOf(name),
                            now != null,
                            then != null);
                }
            }
        }
        return items.size() > count;
    }

    private static Optional<Map<String, String>> entries(EntryFile file, Optional<byte[]> content) {
        return content.isPresent() ? file.entries(content.get()) : Optional.of(Map.of());
    }

    private void addSecret(ObjectKey owner, String noun, boolean isPresent, boolean isPlanned) {
        String what =
                isPresent && isPlanned
                        ? "gets its earlier " + noun
                        : noun + (isPlanned ? " comes back" : " is removed");
        items.add(new Item(owner.toString(), what));
    }

    private void addGuest(GuestPath guest, Action action, List<ObjectChange> changes) {
        ObjectKey key = ObjectFile.keyOf(guest);
        String name = GuestDefinition.of(action.present().orElseGet(action::content)).name();
        String label =
                (key + " " + ProxmoxText.decode(name)).strip()
                        + " ("
                        + place(GuestPath.parse(action.presentPath()), action)
                        + ")";
        Optional<GuestUpdate> update = GuestUpdate.of(guest, action.present(), action.wanted());
        if (action.kind() == Kind.EXCHANGE) {
            String earlier =
                    key + " " + ProxmoxText.decode(GuestDefinition.of(action.content()).name());
            items.add(new Item(label, "is removed"));
            items.add(new Item(earlier.strip() + " (on " + guest.node() + ")", "comes back"));
            return;
        } else if (action.kind() == Kind.MOVE) {
            items.add(new Item(label, "moves back to " + guest.node()));
        }
        if (update.isEmpty()) {
            items.add(new Item(label, action.kind() == Kind.DELETE ? "is removed" : "comes back"));
            return;
        }
        // An unused disk only ever goes because it is attached again; "removed" would alarm.
        List<SettingChange> settings =
                update.get().changes().stream()
                        .filter(setting ->
                                !Disk.isUnused(setting.name()) || setting.after().isPresent())
                        .toList();
        addSettings(
                label,
                new ObjectChange(key, ObjectChange.Effect.CHANGED, settings),
                update.get()::isPending);
        changes.stream()
                .filter(change -> change.key().isSnapshot())
                .forEach(change -> add(change.key().toString(), change));
    }

    private String place(GuestPath guest, Action action) {
        Optional<Boolean> isRunning =
                plan.target()
                        .api()
                        .filter(_ -> asksProxmox && action.present().isPresent())
                        .flatMap(api -> api.isRunning(guest));
        return isRunning.map(runs -> runs ? "running " : "stopped ").orElse("")
                + "on "
                + guest.node();
    }

    private void add(String label, ObjectChange change) {
        if (change.effect() != ObjectChange.Effect.CHANGED) {
            boolean isAdded = change.effect() == ObjectChange.Effect.ADDED;
            items.add(new Item(label, isAdded ? "comes back" : "is removed"));
            return;
        }
        addSettings(label, change, _ -> false);
    }

    private void addSettings(String label, ObjectChange change, Predicate<String> isPending) {
        for (SettingChange setting : Disclosure.WITHOUT_SECRETS.of(change).settings()) {
            String words = SettingWords.inFull(change.key(), setting);
            items.add(
                    new Item(label, words + (isPending.test(setting.name()) ? " (pending)" : "")));
        }
    }

    private void addFile(Action action) {
        boolean isDirectory = action.content() == null && action.present().isEmpty();
        String what =
                switch (action.kind()) {
                    case DELETE -> "is removed";
                    case MAKE_DIRECTORY, CREATE -> "comes back";
                    case REPLACE, EXCHANGE ->
                            action.difference().isSecret()
                                    ? "gets an earlier content, which is secret"
                                    : "changes";
                    case MOVE -> "moves back from " + Printable.path(action.presentPath());
                };
        boolean isShown = action.kind() == Kind.REPLACE && !action.difference().isSecret();
        items.add(
                new Item(
                        (isDirectory ? "directory " : "file ") + Printable.path(action.path()),
                        what,
                        isShown
                                ? action.difference().masked().unified().stream()
                                        .flatMap(String::lines)
                                        .toList()
                                : List.of()));
    }
}
