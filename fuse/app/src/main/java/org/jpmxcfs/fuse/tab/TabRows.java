package org.jpmxcfs.fuse.tab;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.ChangedObject;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.history.change.MarkRules;
import org.jpmxcfs.fuse.history.change.RowSearch;
import org.jpmxcfs.fuse.history.change.SettingWords;
import org.jpmxcfs.fuse.history.change.ValueText;
import org.jpmxcfs.fuse.history.undo.ChosenSettings;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.history.view.HistoryView;
import org.jpmxcfs.fuse.past.ChangeName;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.SettingChange;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.fuse.tab.TabChanges.Display;
import org.jpmxcfs.fuse.tab.TabChanges.Row;
import org.jpmxcfs.fuse.tab.TabChanges.Setting;

/**
 * Turns changes into the rows of a tab. The filters see only what the user may see: otherwise they
 * would tell what is hidden.
 */
record TabRows(TabUser user, AllowList allowed, HistoryView view, TabQuery query) {
    static final String CHANGED = "changed";
    private static final String CREATED = "created";
    private static final String UNREADABLE = " (content is redacted or unreadable)";

    /** The events that have a word of their own in the column "Action"; the first one counts. */
    private static final List<Map.Entry<Class<? extends Event>, String>> ACTIONS =
            List.of(
                    Map.entry(Event.Created.class, CREATED),
                    Map.entry(Event.GuestCreated.class, CREATED),
                    Map.entry(Event.Cloned.class, "cloned"),
                    Map.entry(Event.Restored.class, "restored"),
                    Map.entry(Event.Destroyed.class, "destroyed"),
                    Map.entry(Event.MovedAside.class, "moved aside"),
                    Map.entry(Event.Removed.class, "removed"),
                    Map.entry(Event.RolledBack.class, "rolled back"),
                    Map.entry(Event.SnapshotTaken.class, "snapshot taken"),
                    Map.entry(Event.SnapshotDeleted.class, "snapshot deleted"),
                    Map.entry(Event.Migrated.class, "migrated"));

    /** Of one change; a takeover may replace every guest. */
    private static final int ROWS_MAX = 100;

    private static final ValueText VALUES = new ValueText(2_000);

    /** Each row repeats them, and one that is missing is enough. */
    private static final int NEEDS_MAX = 20;

    /** The words of one row, with whole values, so that the search finds all of them. */
    private record Part(
            ChangedObject object,
            String action,
            String summary,
            String description,
            List<Setting> settings,
            Optional<ChangeMark> mark) {
        /** What the row prints, in the words of the files and in those of Proxmox's interface. */
        Stream<String> texts() {
            return Stream.concat(
                            Stream.of(
                                    object.label(),
                                    InterfaceWords.title(object),
                                    summary,
                                    description),
                            settings.stream()
                                    .flatMap(one ->
                                            Stream.of(
                                                    one.label(),
                                                    one.shownBefore(),
                                                    one.shownAfter())))
                    .filter(Objects::nonNull);
        }
    }

    /** The rows of a change; none if it is hidden or does not match. */
    List<Row> of(Change change) throws IOException {
        ChangeHead head = change.head();
        String author = allowed.author(head);
        if (!query.wantsUser(author) || !query.wantsTime(seconds(head))) {
            return List.of();
        }

        List<ChangedObject> visible = allowed.objectsOf(change);
        List<ChangedObject> objects = oneEach(visible);
        MarkRules marks = new MarkRules(change);
        RowSearch search = new RowSearch(query.search());
        RowSearch.Byline by = new RowSearch.Byline(head.label(), author, allowed.client(head));
        List<Part> found = new ArrayList<>();
        for (ChangedObject object : objects) {
            Optional<ChangeMark> mark = marks.of(object).stream().findFirst();
            if (query.wantsKind(kindOf(object))
                    && (!query.marked() || mark.isPresent())
                    && (!query.destroyed() || isLastOfGuest(head, object))) {
                Part part = part(head, object, mark);
                if ((query.setting().isEmpty() || !part.settings().isEmpty())
                        && search.finds(by, object, part.texts())) {
                    found.add(part);
                }
            }
        }
        return found.isEmpty() ? List.of() : rows(change, visible, found);
    }

    private List<Row> rows(Change change, List<ChangedObject> visible, List<Part> found)
            throws IOException {
        ChangeHead head = change.head();
        String request = allowed.showsRequestOf(change, visible) ? head.route() : "";
        List<UndoNeed> needs = needsOfWhole(change, visible);
        List<Row> rows = new ArrayList<>();
        for (Part part : found.subList(0, Math.min(found.size(), ROWS_MAX))) {
            rows.add(row(head, part, request, needs));
        }
        if (found.size() > ROWS_MAX) {
            rows.add(rowForMore(head, found.size() - ROWS_MAX));
        }
        return rows;
    }

    /** Joins what several files say of one object, such as a new user and its password. */
    private static List<ChangedObject> oneEach(List<ChangedObject> objects) {
        List<ChangedObject> joined = new ArrayList<>();
        Map<ObjectKey, Integer> places = new HashMap<>();
        for (ChangedObject object : objects) {
            if (object.isRoutine()) {
                continue;
            }
            // A state transfer may have two guests with one id.
            boolean isOfGuest = object.file().guest().isPresent();
            Integer place = isOfGuest ? null : places.putIfAbsent(object.key(), joined.size());
            if (place == null) {
                joined.add(object);
            } else if (object.sections().isEmpty()) {
                joined.set(place, joined(joined.get(place), object));
            } else {
                joined.set(place, joined(object, joined.get(place)));
            }
        }
        return joined;
    }

    private static ChangedObject joined(ChangedObject main, ChangedObject other) {
        return new ChangedObject(
                main.key(),
                main.file(),
                Stream.concat(main.sections().stream(), other.sections().stream()).toList(),
                Stream.concat(main.events().stream(), other.events().stream()).toList(),
                List.of(),
                false);
    }

    /** The tab undoes all objects of a change together, unless one is a guest. */
    private List<UndoNeed> needsOfWhole(Change change, List<ChangedObject> visible) {
        if (change.head().takeover().isPresent()
                || visible.stream().anyMatch(object -> object.key().kind().isGuest())) {
            return List.of();
        }
        return visible.stream()
                .filter(object -> !object.isRoutine() && !object.sections().isEmpty())
                .flatMap(object -> UndoNeed.of(object.key(), user).stream())
                .distinct()
                .limit(NEEDS_MAX)
                .toList();
    }

    /**
     * A guest that has come back since, as by an undo or with a lost database, is not destroyed.
     */
    private boolean isLastOfGuest(ChangeHead head, ChangedObject object) throws IOException {
        if (!object.mayHave(Event.Destroyed.class)) {
            return false;
        }
        // In a gap, the owner of the file may be the next guest with that id.
        return view.guests().withId(object.key().guest().orElse(0)).stream()
                .flatMapToLong(guest -> guest.endIndex().stream())
                .anyMatch(end -> head.firstIndex() <= end && end <= head.number());
    }

    /** Files of SDN without objects, such as the one that is applied, have a kind of their own. */
    private static String kindOf(ChangedObject object) {
        boolean isOfSdn =
                object.key().kind() == ObjectKind.FILE && object.file().path().startsWith("sdn/");
        return isOfSdn ? "sdn" : object.key().kind().label();
    }

    private Part part(ChangeHead head, ChangedObject object, Optional<ChangeMark> mark) {
        List<Setting> settings = new ArrayList<>();
        boolean isRemoved = object.file().effect() == Effect.REMOVED;
        object.sections().forEach(section -> settings.addAll(settingsOf(section, isRemoved)));
        settings.removeIf(setting -> !query.wantsSetting(setting.name()));
        String action = actionOf(object);
        if (object.key().kind().isGuest() && !action.equals(CHANGED)) {
            settings.removeIf(setting -> KnownSettings.ofGuest(setting.name()).is(Trait.GENERATED));
        }
        if (action.equals(CREATED) && head.takeover().isPresent()) {
            return new Part(object, "first seen", "first seen", "First seen", settings, mark);
        }
        return new Part(
                object,
                action,
                ChangeWords.of(head, object).what(),
                InterfaceWords.description(head, object),
                settings,
                mark);
    }

    private Row row(ChangeHead head, Part part, String request, List<UndoNeed> needsOfWhole)
            throws IOException {
        ChangedObject object = part.object();
        ObjectKey key = object.key();
        boolean isEditOfGuest =
                key.kind().isGuest()
                        && part.action().equals(CHANGED)
                        && !object.sections().isEmpty();
        // Unused disks follow from the others.
        List<String> choices =
                ChosenSettings.namesIn(isEditOfGuest ? object.sections() : List.of()).stream()
                        .filter(name -> !Disk.isUnused(name))
                        .toList();
        return new Row(
                head.number(),
                head.label(),
                seconds(head),
                allowed.author(head),
                allowed.node(head),
                object.label(),
                kindOf(object),
                part.action(),
                part.summary(),
                part.settings().stream().map(TabRows::shortened).toList(),
                isEditOfGuest ? key.guest().orElse(0) : 0,
                choices,
                allowed.client(head),
                Coverage.isUnexplained(head),
                0,
                request,
                allowed.task(head).orElse(null),
                isEditOfGuest
                        ? choices.stream().map(name -> UndoNeed.ofGuest(key, name)).toList()
                        : needsOfWhole,
                new Display(
                        InterfaceWords.title(object),
                        shortened(part.description())
                                + (isUnreadable(view, head, object) ? UNREADABLE : ""),
                        part.mark().map(ChangeMark::label).orElse(""),
                        isGone(object) ? null : key.name(),
                        mentions(head, object)));
    }

    private Row rowForMore(ChangeHead head, int count) {
        String more = "and %d more".formatted(count);
        return new Row(
                head.number(),
                head.label(),
                seconds(head),
                allowed.author(head),
                allowed.node(head),
                more,
                "",
                CHANGED,
                CHANGED,
                List.of(),
                0,
                List.of(),
                allowed.client(head),
                Coverage.isUnexplained(head),
                0,
                "",
                null,
                List.of(),
                Display.plain(more, "Changed"));
    }

    /** Whether the row lacks the settings that a change of this file usually has. */
    static boolean isUnreadable(HistoryView view, ChangeHead head, ChangedObject object)
            throws IOException {
        String path = object.file().path();
        return object.sections().isEmpty()
                && ObjectFile.hasObjects(path)
                && view.isOpaque(head, path);
    }

    private boolean isGone(ChangedObject object) throws IOException {
        Optional<ChangedFile.Owner> guest = object.file().guest();
        return guest.isPresent()
                ? view.guests().of(guest.get()).isDestroyed()
                : object.effect() == Effect.REMOVED;
    }

    private static List<String> mentions(ChangeHead head, ChangedObject object) {
        Stream<ChangeName> undone = head.undone().stream().flatMap(it -> it.names().stream());
        Stream<ChangeName> causes =
                object.events().stream()
                        .filter(Event.CleanedUp.class::isInstance)
                        .flatMap(event -> ((Event.CleanedUp) event).cause().stream());
        return Stream.concat(undone, causes).map(ChangeName::toString).distinct().toList();
    }

    static String actionOf(ChangedObject object) {
        return ACTIONS.stream()
                .filter(entry -> object.has(entry.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElseGet(() -> plainAction(object));
    }

    private static String plainAction(ChangedObject object) {
        Effect effect =
                object.has(Event.FileChanged.class) ? object.file().effect() : object.effect();
        return switch (effect) {
            case ADDED -> CREATED;
            case REMOVED -> "removed";
            case CHANGED -> CHANGED;
        };
    }

    static long seconds(ChangeHead head) {
        return head.timeMillis() / 1_000;
    }

    private static List<Setting> settingsOf(ObjectChange change, boolean isFileRemoved) {
        ObjectKey key = change.key();
        String section = key.section();
        if (key.isSnapshot() && change.effect() != Effect.CHANGED) {
            // It repeats all settings of its guest, and changes none.
            String name = section.substring(ObjectKey.SNAPSHOT.length());
            boolean isAdded = change.effect() == Effect.ADDED;
            Optional<String> value = Optional.of(name);
            Optional<String> none = Optional.empty();
            return List.of(
                    whole(
                            key.withSection(""),
                            "",
                            new SettingChange(
                                    "snapshot",
                                    ValueForm.TEXT,
                                    isAdded ? none : value,
                                    isAdded ? value : none),
                            false));
        }
        boolean isPlain = List.of("", "options", "rules", GuestLife.LOCATION).contains(section);
        // An old value may also be absent because it is hidden, so only a new one gets a default.
        boolean remains = change.effect() == Effect.CHANGED && !isFileRemoved;
        return change.settings().stream()
                .filter(setting -> !isBookkeeping(key, setting.name()))
                .map(setting ->
                        whole(
                                key,
                                isPlain ? "" : section + ": ",
                                setting,
                                remains && setting.after().isEmpty()))
                .toList();
    }

    static boolean isBookkeeping(ObjectKey key, String name) {
        return key.kind().isGuest()
                && GuestSettings.isState(name)
                && !name.equals(GuestSettings.DELETE);
    }

    /**
     * A setting of an object or section, whose values are masked already.
     *
     * @param showsDefault whether an absent value means the default, since the object exists then
     */
    static Setting setting(ObjectKey key, SettingChange change, boolean showsDefault) {
        return shortened(whole(key, "", change, showsDefault));
    }

    private static Setting whole(
            ObjectKey key, String prefix, SettingChange change, boolean showsDefault) {
        Optional<String> ifAbsent =
                showsDefault ? InterfaceWords.defaultOf(key, change) : Optional.empty();
        SettingChange written = byItems(change).orElse(change);
        SettingChange asList = InterfaceWords.withKeysAsList(key, change);
        Optional<SettingChange> items =
                SettingWords.isByItems(asList, ifAbsent) ? byItems(asList) : Optional.empty();
        SettingChange shown = items.orElse(asList);
        UnaryOperator<String> words = value -> InterfaceWords.value(key, shown, value);
        Optional<String> before = change.before().isEmpty() ? ifAbsent : shown.before().map(words);
        Optional<String> after = change.after().isEmpty() ? ifAbsent : shown.after().map(words);
        if (before.equals(after)) {
            // The words of the web UI may leave out what differs, such as the hour of an expiry.
            before = written.before();
            after = written.after();
        }
        return new Setting(
                prefix + change.name(),
                written.before().orElse(null),
                written.after().orElse(null),
                items.isPresent(),
                prefix + InterfaceWords.label(key, change),
                before.equals(written.before()) ? null : before.orElse(""),
                after.equals(written.after()) ? null : after.orElse(""));
    }

    /** Only the items that went and came; empty for no list, or one that was only reordered. */
    private static Optional<SettingChange> byItems(SettingChange change) {
        ValueForm form = change.form();
        if (!form.hasItems()) {
            return Optional.empty();
        }
        return Optional.of(
                        new SettingChange(
                                change.name(),
                                form,
                                joined(form, change.removed()),
                                joined(form, change.added())))
                .filter(items -> items.before().isPresent() || items.after().isPresent());
    }

    private static Optional<String> joined(ValueForm form, List<String> items) {
        return items.isEmpty() ? Optional.empty() : Optional.of(form.join(items));
    }

    private static Setting shortened(Setting whole) {
        ValueText.Pair written = shortened(whole.before(), whole.after());
        // Where the web UI has no words of its own, it shows the written value.
        ValueText.Pair shown =
                shortened(
                        whole.shownBefore() == null ? whole.before() : whole.shownBefore(),
                        whole.shownAfter() == null ? whole.after() : whole.shownAfter());
        return new Setting(
                whole.name(),
                written.before(),
                written.after(),
                whole.byItems(),
                whole.label(),
                Objects.equals(shown.before(), written.before()) ? null : shown.before(),
                Objects.equals(shown.after(), written.after()) ? null : shown.after());
    }

    /** An absent value is null. */
    private static ValueText.Pair shortened(String before, String after) {
        return before != null && after != null
                ? VALUES.cut(before, after)
                : new ValueText.Pair(
                        before == null ? null : shortened(before),
                        after == null ? null : shortened(after));
    }

    static String shortened(String text) {
        return VALUES.cut(text);
    }
}
