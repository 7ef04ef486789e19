package org.jpmxcfs.fuse.history.view;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeOrigin;
import org.jpmxcfs.fuse.history.change.Event;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.objects.Retired;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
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
    /** A row of the table {@code facts}, and the changes at its ends. */
    private record Fact(long value, long setBy, long openedBy, long closedBy) {}

    /** Whether it is of a snapshot, or one that Proxmox keeps for itself. */
    public boolean isInternal() {
        return key.isSnapshot() || key.section().startsWith("special:");
    }

    /** The name of the setting, after as much as tells it from the others of a subject. */
    public String label(Subject subject) {
        String section = key.section();
        boolean isObvious = List.of(GuestLife.LOCATION, "rules", "options").contains(section);
        String name = ((isObvious ? "" : section) + " " + setting).strip();
        if (key.kind() == ObjectKind.GUEST_FIREWALL && subject instanceof Subject.OfGuest) {
            return "firewall " + name;
        }
        boolean isOnlyOne =
                key.kind().isGuest()
                        || key.kind().isFirewall()
                        || key.kind() == ObjectKind.DATACENTER
                        || key.kind() == ObjectKind.NODE;
        return isOnlyOne ? name : key + " " + setting;
    }

    /** The settings of a guest and its firewall, or of all objects of a file, after an entry. */
    static List<Blame> of(DerivedDatabase database, Subject subject, long index)
            throws IOException {
        String objects = "o.path = ?1";
        Object which = subject.path();
        if (subject instanceof Subject.OfGuest of) {
            objects =
                    """
                    o.id IN (?1, (SELECT fw.id FROM objects guest JOIN objects fw USING (name)
                        WHERE guest.id = ?1 AND fw.kind = 'guest-firewall'))\
                    """;
            which = of.guest().life();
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
                WHERE %s AND f.since <= ?2 AND f.until > ?2 AND k.name != ?3 AND o.kind != 'file'
                ORDER BY o.kind NOT IN ('vm', 'ct'), o.id, k.section, k.name\
                """
                        .formatted(Texts.whole("t"), objects),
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
                                        writer.filter(head -> wasPending)));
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
                which,
                index,
                ViewSchema.EXISTS,
                ObjectKey.PENDING);
        return all;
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
                                dropped.settings().get(0).name()));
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
            open.computeIfAbsent(lines.get(i), line -> new ArrayDeque<>(1)).push(i);
        }
        long[] setBy = new long[lines.size()];
        Fact later = newestFirst.get(0);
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
