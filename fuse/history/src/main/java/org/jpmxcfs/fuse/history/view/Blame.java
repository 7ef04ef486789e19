package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * A value of a setting, and the change that set it. A setting of {@linkplain ValueForm#LINES
 * lines}, such as the rules of a firewall, has one for each line.
 *
 * @param value with its secret masked
 * @param setBy empty if the value is older than the history, or came with a version of its file
 *     that cannot be read
 * @param appliedBy the later change that put it into effect, if it was pending
 */
public record Blame(
        ObjectKey key,
        String setting,
        String value,
        Optional<ChangeHead> setBy,
        Optional<ChangeHead> appliedBy) {
    /** The parts of a guest come in a fixed order, and an object before its settings. */
    private static final String ORDER =
            """
            o.kind NOT IN ('vm', 'ct'), o.kind != 'guest-firewall', o.kind = 'permission', o.id,
            k.section, k.name\
            """;

    /**
     * For the edit {@code e} that removes the setting {@code k}: NULL unless the removal was
     * pending, else the first change that listed the setting as to be deleted.
     */
    private static final String PENDING_REMOVAL =
            """
            (SELECT max(asked.change) FROM keys pending
            CROSS JOIN edits applied ON applied.change = e.change AND applied.object = e.object
                AND applied.key = pending.id
            CROSS JOIN edits asked ON asked.key = pending.id AND asked.object = e.object
            WHERE k.section = '' AND pending.section = 'pending' AND pending.name = 'delete'
            AND asked.change < e.change AND %s AND %s AND NOT %s)\
            """
                    .formatted(lists("applied.old"), lists("asked.new"), lists("asked.old"));

    /** A row of the table {@code facts}, and the changes at its ends. */
    private record Fact(long value, long setBy, long openedBy, long closedBy) {}

    /** Whether it is of a snapshot, or one that Proxmox keeps for itself. */
    public boolean isInternal() {
        return key.isSnapshot() || key.section().startsWith("special:");
    }

    /** Whether it stands for an object or section as a whole, and has no value. */
    public boolean isWhole() {
        return setting.equals(ViewSchema.EXISTS);
    }

    /** Whether it has the uid of a guest. */
    public boolean isUid() {
        return key.kind().isGuest() && key.section().equals(GuestLife.IDENTITY);
    }

    /** The name of the setting, after as much as tells it from the others of a subject. */
    public String label(Subject subject) {
        String section = key.section();
        boolean isObvious =
                List.of(GuestLife.LOCATION, GuestLife.IDENTITY, "rules", "options")
                        .contains(section);
        String name = ((isObvious ? "" : section) + " " + setting).strip();
        if (key.kind() == ObjectKind.GUEST_FIREWALL && subject instanceof Subject.OfGuest) {
            return "firewall " + name;
        }
        if (subject instanceof Subject.OfGuest && !key.kind().isGuest()) {
            String holder = key.name().replaceFirst("^\\S+", ""); // without the guest's id
            return (key.kind().label() + holder + " " + setting).strip();
        }
        boolean isOnlyOne =
                key.kind().isGuest()
                        || key.kind().isFirewall()
                        || key.kind() == ObjectKind.DATACENTER
                        || key.kind() == ObjectKind.NODE;
        return isOnlyOne && !name.isEmpty() ? name : (key + " " + setting).strip();
    }

    /**
     * The settings of a subject after an entry. An object that is asked for by its name may have
     * none, so it also has a line {@linkplain #isWhole for itself}.
     */
    static List<Blame> of(DerivedDatabase database, Subject subject, long index)
            throws IOException {
        if (subject instanceof Subject.OfGuest of && !of.guest().existsAt(index)) {
            return List.of();
        }
        ChangeReader changes = new ChangeReader(database);
        List<Blame> all = new ArrayList<>();
        database.visit(
                """
                SELECT o.kind, o.name, k.section, k.name, %s, f.set_by, f.object, f.key,
                    (SELECT e.old_set_by FROM keys pending JOIN edits e ON e.key = pending.id
                    WHERE k.section = '' AND pending.section = ?4 AND pending.name = k.name
                    AND e.change = f.set_by AND e.object = f.object AND e.old = f.value AND e.new = 0)
                FROM objects o CROSS JOIN facts f ON f.object = o.id
                JOIN keys k ON k.id = f.key JOIN texts t ON t.id = f.value
                WHERE %s AND f.since <= ?2 AND f.until > ?2 AND (?3 OR k.name != '') AND o.kind != 'file'
                ORDER BY %s\
                """
                        .formatted(Texts.whole("t"), objectsOf(subject), ORDER),
                row -> {
                    ObjectKind kind = ObjectKind.ofLabel(row.text(1)).orElseThrow();
                    ObjectKey key = new ObjectKey(kind, row.text(2), row.text(3));
                    String setting = row.text(4);
                    ValueForm form = ValueForm.of(kind, setting);
                    if (!form.hasLines()) {
                        boolean wasPending = row.text(9) != null;
                        Optional<ChangeHead> writer = changes.head(row.number(6));
                        if (writer.isPresent() && Retired.mayChange(kind, setting)) {
                            writer = chooser(database, writer.get(), key, setting, row.number(7));
                        }
                        return all.add(
                                new Blame(
                                        key,
                                        setting,
                                        row.text(5),
                                        wasPending ? changes.head(row.number(9)) : writer,
                                        writer.filter(_ -> wasPending)));
                    }
                    List<String> lines = form.items(row.text(5));
                    long[] setBy =
                            changesOfLines(database, row.number(7), row.number(8), index, lines);
                    Map<Long, Optional<ChangeHead>> heads = new HashMap<>();
                    for (int i = 0; i < lines.size(); i++) {
                        if (!heads.containsKey(setBy[i])) {
                            heads.put(setBy[i], changes.head(setBy[i]));
                        }
                        all.add(
                                new Blame(
                                        key,
                                        setting,
                                        lines.get(i),
                                        heads.get(setBy[i]),
                                        Optional.empty()));
                    }
                    return true;
                },
                subject.path(),
                index,
                subject instanceof Subject.OfObjects ? 1 : 0,
                ObjectKey.PENDING);
        if (subject instanceof Subject.OfGuest of) {
            int place = (int) all.stream().filter(it -> it.key.equals(of.guest().key())).count();
            ofUid(database, of.guest(), index).ifPresent(uid -> all.add(place, uid));
        }
        return List.copyOf(all);
    }

    private static Optional<Blame> ofUid(DerivedDatabase database, GuestLife guest, long index)
            throws IOException {
        return database.first(
                """
                SELECT u.uid, s.change FROM uids u LEFT JOIN steps s ON s.entry = u.since
                WHERE u.object = ?1 AND u.until > ?2 AND u.since <= ?2\
                """,
                row ->
                        new Blame(
                                guest.key().withSection(GuestLife.IDENTITY),
                                "uid",
                                row.text(1),
                                new ChangeReader(database).head(row.number(2)),
                                Optional.empty()),
                guest.life(),
                index);
    }

    /**
     * The settings that a subject has lost by an entry, each with its last value and with the
     * change that removed it as {@link #setBy}. An object or section that is gone has only one line
     * {@linkplain #isWhole for itself}. What Proxmox keeps or drops by itself is left out.
     */
    static List<Blame> ofRemoved(DerivedDatabase database, Subject subject, long index)
            throws IOException {
        LongPredicate isOwn =
                subject instanceof Subject.OfGuest of ? of.guest()::existsAt : _ -> true;
        if (!isOwn.test(index)) {
            return List.of();
        }
        ChangeReader changes = new ChangeReader(database);
        Map<Long, List<Event.CleanedUp>> cleanups = new HashMap<>(); // by change
        Set<ObjectKey> gone = new HashSet<>();
        List<Blame> all = new ArrayList<>();
        database.visit(
                """
                SELECT o.kind, o.name, k.section, k.name, %s, e.change, %s
                FROM objects o CROSS JOIN facts f ON f.object = o.id CROSS JOIN keys k ON k.id = f.key
                CROSS JOIN edits e ON e.key = f.key AND e.object = f.object AND e.change = (
                    SELECT max(change) FROM edits WHERE key = f.key AND object = f.object AND change <= ?2)
                CROSS JOIN texts t ON t.id = e.old
                WHERE %s AND o.kind != 'file' AND e.new = 0 AND f.until <= ?2 AND NOT EXISTS (
                    SELECT 1 FROM facts later WHERE later.object = f.object AND later.key = f.key
                    AND later.until > f.until AND later.since <= ?2)
                ORDER BY %s\
                """
                        .formatted(Texts.whole("t"), PENDING_REMOVAL, objectsOf(subject), ORDER),
                row -> {
                    ObjectKind kind = ObjectKind.ofLabel(row.text(1)).orElseThrow();
                    ObjectKey key = new ObjectKey(kind, row.text(2), row.text(3));
                    String setting = row.text(4);
                    boolean wentWithObject =
                            gone.contains(key) || gone.contains(key.withSection(""));
                    if (setting.equals(ViewSchema.EXISTS)) {
                        gone.add(key);
                    }
                    Optional<ChangeHead> writer = changes.head(row.number(6));
                    if (wentWithObject
                            || (kind.isGuest() && !key.section().isEmpty())
                            || KnownSettings.of(kind, setting).is(SettingRow.Trait.STATE)
                            || writer.filter(head -> isOwn.test(head.number())).isEmpty()
                            || isDropped(changes, writer.get(), key, setting, cleanups)) {
                        return true;
                    }
                    boolean wasPending = row.text(7) != null;
                    Optional<ChangeHead> remover =
                            wasPending ? changes.head(row.number(7)) : writer;
                    ValueForm form = ValueForm.of(kind, setting);
                    for (String value :
                            form.hasLines() ? form.items(row.text(5)) : List.of(row.text(5))) {
                        all.add(
                                new Blame(
                                        key,
                                        setting,
                                        value,
                                        remover,
                                        writer.filter(_ -> wasPending)));
                    }
                    return true;
                },
                subject.path(),
                index);
        return List.copyOf(all);
    }

    private static boolean isDropped(
            ChangeReader changes,
            ChangeHead writer,
            ObjectKey key,
            String setting,
            Map<Long, List<Event.CleanedUp>> known)
            throws IOException {
        if (writer.madeBy() != ChangeOrigin.PROXMOX) {
            return false;
        }
        if (!known.containsKey(writer.number())) {
            known.put(writer.number(), changes.change(writer).cleanups());
        }
        return known.get(writer.number()).stream()
                .map(Event.CleanedUp::dropped)
                .filter(dropped -> dropped.key().equals(key))
                .anyMatch(dropped ->
                        dropped.effect() == ObjectChange.Effect.REMOVED
                                || dropped.setting(setting).isPresent());
    }

    /** Whether the text with an id lists the setting {@code k}. An exclamation mark forces it. */
    private static String lists(String id) {
        return "EXISTS (SELECT 1 FROM texts WHERE id = %s AND ',' || text || ',' GLOB '*[,;! ]' || k.name || '[,; ]*')"
                .formatted(id);
    }

    /** The condition on the table {@code objects o}; ?1 is the subject's path. */
    private static String objectsOf(Subject subject) {
        if (subject instanceof Subject.OfGuest of) {
            return GuestFinder.allParts(of.guest());
        }
        return subject instanceof Subject.OfObjects of
                ? "o.id IN (SELECT value FROM json_each('%s'))".formatted(of.ids())
                : "o.path = ?1";
    }

    /** The change that chose a value: the one that wrote it, unless Proxmox did that by itself. */
    private static Optional<ChangeHead> chooser(
            DerivedDatabase database, ChangeHead writer, ObjectKey key, String setting, long object)
            throws IOException {
        if (writer.madeBy() != ChangeOrigin.PROXMOX) {
            return Optional.of(writer); // without reading a change that may have the whole tree
        }
        ChangeReader changes = new ChangeReader(database);
        for (Event.CleanedUp cleanup : changes.change(writer).cleanupsOf(key)) {
            ObjectChange dropped = cleanup.dropped();
            if (dropped.setting(setting).isPresent()) {
                return changes.head(
                        database.number(
                                """
                                SELECT max(e.old_set_by) FROM edits e JOIN keys k ON k.id = e.key
                                WHERE e.change = ? AND e.object = ? AND k.name = ?\
                                """,
                                writer.firstIndex(),
                                object,
                                dropped.settings().getFirst().name()));
            }
        }
        return Optional.of(writer);
    }

    /**
     * For each line the last change that added it. Compares two versions at a time, newest first.
     */
    private static long[] changesOfLines(
            DerivedDatabase database, long object, long key, long index, List<String> lines)
            throws IOException {
        List<Fact> newestFirst =
                database.list(
                        """
                        SELECT f.value, f.set_by, opened.change, closed.change FROM facts f
                        LEFT JOIN steps opened ON opened.entry = f.since
                        LEFT JOIN steps closed ON closed.entry = f.until
                        WHERE f.object = ? AND f.key = ? AND f.since <= ? ORDER BY f.until DESC\
                        """,
                        row -> new Fact(row.number(1), row.number(2), row.number(3), row.number(4)),
                        object,
                        key,
                        index);
        Map<String, Deque<Integer>> open =
                new HashMap<>(); // positions of the lines without a change
        for (int i = 0; i < lines.size(); i++) {
            open.computeIfAbsent(lines.get(i), _ -> new ArrayDeque<>(1)).push(i);
        }
        long[] setBy = new long[lines.size()];
        Fact later = newestFirst.getFirst();
        for (Fact fact : newestFirst.subList(1, newestFirst.size())) {
            if (open.isEmpty()
                    || (later.openedBy() != fact.closedBy() && later.setBy() != fact.setBy())) {
                break; // nothing is left, or the setting was gone in between
            }
            if (fact.openedBy() == fact.closedBy() && fact.openedBy() != 0) {
                continue; // a half-written file
            }
            for (String line :
                    Texts.change(database, "", ValueForm.LINES, fact.value(), later.value(), true)
                            .added()) {
                Deque<Integer> positions = open.get(line);
                if (positions != null) {
                    setBy[positions.pop()] = later.setBy();
                    if (positions.isEmpty()) {
                        open.remove(line);
                    }
                }
            }
            later = fact;
        }
        long oldest = later.setBy();
        open.values().forEach(positions -> positions.forEach(i -> setBy[i] = oldest));
        return setBy;
    }
}
