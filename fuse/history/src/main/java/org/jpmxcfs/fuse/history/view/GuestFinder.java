package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.EntryFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.history.HaQueue;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds guests and other objects by what people call them, for all commands and routes. */
public final class GuestFinder {
    /** How closely a word must fit a name, the closest first. */
    public enum Match {
        EXACT,
        IGNORING_CASE,
        /** Also ignoring case, and only for users. */
        WITHOUT_REALM;

        private boolean fits(String word, String name) {
            return this == EXACT ? word.equals(name) : word.equalsIgnoreCase(name);
        }

        /** The same rule for SQLite. */
        private String collation() {
            return this == EXACT ? "BINARY" : "NOCASE";
        }

        private boolean fits(String word, ObjectKey key) {
            if (this == WITHOUT_REALM) {
                return key.kind() == ObjectKind.USER
                        && fits(word, key.name().replaceFirst("@[^@]*$", ""));
            }
            return fits(word, key.toString())
                    || fits(word, key.name())
                    || (key.kind() == ObjectKind.GROUP && fits(word, "@" + key.name()));
        }
    }

    /** An id alone, as HA or the history writes it, or as the name of the file on any node. */
    private static final Pattern ID =
            Pattern.compile(
                    "(?:(?i:vm|ct)[: ])?(?<id>[1-9]\\d{0,9})(?: (?<name>\\S+))?"
                            + "|(?:.*\\b(?:qemu-server|lxc)/)?(?<file>[1-9]\\d{0,9})\\.conf");

    private static final String LIVES =
            "SELECT id, path, guest_name FROM objects WHERE kind IN ('vm', 'ct') AND ";

    /**
     * A guest that has had the id, name or uid that was asked for.
     *
     * @param endIndex the entry since which it no longer has that
     * @param isCurrent whether that is its last name, or its uid at the moment that was asked for
     */
    private record Called(GuestLife guest, long endIndex, boolean isCurrent) {}

    /** A row of the table {@code objects}, and the entry since which a word no longer fits it. */
    private record Row(long id, ObjectKey key, String file, long endIndex) {}

    private final DerivedDatabase database;

    GuestFinder(DerivedDatabase database) {
        this.database = database;
    }

    /** The id that an argument gives, as {@code 100} and {@code vm:100} do; empty for a name. */
    public static OptionalLong idOf(String word) {
        Matcher id = ID.matcher(word);
        return id.matches()
                ? OptionalLong.of(Long.parseLong(id.group(id.group("id") == null ? "file" : "id")))
                : OptionalLong.empty();
    }

    /**
     * The guests and then the other objects, past and present, that a word fits.
     *
     * @param index as in {@link #find}
     */
    public List<Meaning> meanings(String word, Match match, OptionalLong index) throws IOException {
        List<Meaning> meanings = new ArrayList<>();
        for (Called one : called(word, match, index)) {
            GuestLife guest = one.guest();
            long id = guest.path().id();
            String spelling =
                    withId(id).size() == 1
                            ? guest.key().kind().label() + ":" + id
                            : guest.toString();
            meanings.add(
                    new Meaning(
                            new Subject.OfGuest(guest), Names.ofText(spelling), one.endIndex()));
        }
        meanings.addAll(objects(word, match));
        return meanings;
    }

    /** The guest whose configuration has a path, on whichever node; any other path as it is. */
    public Subject guestOrPath(String path, OptionalLong index) throws IOException {
        Optional<GuestLife> guest =
                GuestPath.parse(path) == null ? Optional.empty() : find(path, index);
        return guest.isPresent() ? new Subject.OfGuest(guest.get()) : new Subject.OfPath(path);
    }

    private List<Meaning> objects(String word, Match match) throws IOException {
        List<Row> similar =
                database.list(
                        """
                        SELECT id, kind, name, path, (SELECT max(until) FROM facts WHERE object = o.id)
                        FROM objects o WHERE kind NOT IN ('file', 'vm', 'ct')
                        AND (name = '' OR name LIKE ?)\
                        """,
                        row ->
                                new Row(
                                        row.number(1),
                                        new ObjectKey(
                                                ObjectKind.ofLabel(row.text(2)).orElseThrow(),
                                                row.text(3)),
                                        row.text(4),
                                        row.number(5)),
                        // LIKE ignores the case only of ASCII letters.
                        "%" + word.replaceFirst("^.* |^@", "").replaceAll("\\P{ASCII}", "_") + "%");
        Map<ObjectKey, List<Row>> byOwner =
                new TreeMap<>(Comparator.comparing(ObjectKey::kind).thenComparing(ObjectKey::name));
        for (Row row : similar) {
            Subject.OfObjects.ownersOf(row.key()).reversed().stream()
                    .filter(owner -> match.fits(word, owner))
                    .findFirst()
                    .ifPresent(owner ->
                            byOwner.computeIfAbsent(owner, _ -> new ArrayList<>()).add(row));
        }
        for (ObjectKey node : nodesWithRequests(word)) {
            if (match.fits(word, node)) {
                byOwner.computeIfAbsent(node, _ -> new ArrayList<>())
                        .add(new Row(0, node, GuestPath.NODES + node.name() + "/config", OPEN));
            }
        }
        for (Row row : withAlias(word, match)) {
            byOwner.computeIfAbsent(row.key(), _ -> new ArrayList<>()).add(row);
        }
        // Each node has the storage "local", also if storage.cfg does not define it.
        for (String name : ObjectKind.STORAGE.builtIn()) {
            ObjectKey key = new ObjectKey(ObjectKind.STORAGE, name);
            if (match.fits(word, key)) {
                String file = ObjectKind.STORAGE.sectionFile().orElseThrow();
                byOwner.computeIfAbsent(key, _ -> new ArrayList<>())
                        .add(new Row(0, key, file, OPEN));
            }
        }
        List<Meaning> meanings = new ArrayList<>();
        byOwner.forEach((owner, rows) -> {
            Subject subject =
                    new Subject.OfObjects(
                            owner,
                            rows.stream().map(Row::id).toList(),
                            new TreeSet<>(rows.stream().map(Row::file).toList()));
            long end = rows.stream().mapToLong(Row::endIndex).max().orElseThrow();
            meanings.add(new Meaning(subject, subject.path(), end));
        });
        return meanings;
    }

    /** The nodes that a word may fit, among those that HA was asked about. They need no options. */
    private List<ObjectKey> nodesWithRequests(String word) throws IOException {
        return database
                .list(
                        """
                        SELECT k.name FROM objects o CROSS JOIN keys k WHERE o.path = ? AND k.name LIKE ?
                            AND EXISTS (SELECT 1 FROM facts WHERE object = o.id AND key = k.id)\
                        """,
                        row -> EntryFile.HA_REQUESTS.keyOf(row.text(1)),
                        HaQueue.PATH,
                        "% " + word.replaceFirst("^.* ", "") + "%")
                .stream()
                .filter(key -> key.kind() == ObjectKind.NODE)
                .toList();
    }

    /** The multipath devices that have had an alias, which may follow the words of their rows. */
    private List<Row> withAlias(String word, Match match) throws IOException {
        List<Row> rows = new ArrayList<>();
        database.visit(
                """
                SELECT o.id, o.name, o.path, f.until, t.text FROM objects o CROSS JOIN keys k
                CROSS JOIN facts f ON f.object = o.id AND f.key = k.id
                CROSS JOIN texts t ON t.id = f.value
                WHERE o.path = ? AND k.section = '' AND k.name = 'alias' AND t.text IS NOT NULL\
                """,
                row -> {
                    ObjectKey key = new ObjectKey(ObjectKind.MULTIPATH, row.text(2));
                    String alias = row.text(5);
                    if (match.fits(word, new ObjectKey(key.kind(), alias))
                            || match.fits(word, key + " " + alias)) {
                        rows.add(new Row(row.number(1), key, row.text(3), row.number(4)));
                    }
                    return true;
                },
                ObjectKind.MULTIPATH.sectionFile().orElseThrow());
        return rows;
    }

    /**
     * What a guest has had beside its configuration from one entry to another, such as {@code
     * firewall and permissions}; empty if nothing.
     */
    public Optional<String> otherParts(GuestLife guest, long first, long last) throws IOException {
        List<String> parts =
                database.list(
                        """
                        SELECT DISTINCT CASE o.kind WHEN 'ha' THEN 'HA resource'
                            WHEN 'permission' THEN 'permissions' ELSE 'firewall' END
                        FROM objects o WHERE %s AND o.id != ? AND EXISTS (
                            SELECT 1 FROM facts WHERE object = o.id AND until > ? AND since <= ?)
                        ORDER BY o.kind\
                        """
                                .formatted(allParts(guest)),
                        row -> row.text(1),
                        guest.life(),
                        first,
                        last);
        return Optional.of(String.join(", ", parts).replaceFirst(", ([^,]+)$", " and $1"))
                .filter(text -> !text.isEmpty());
    }

    /**
     * The guest with an id, a name or a uid, which may be a former one. Of several, that which
     * exists comes first, then the newest.
     *
     * @param index a moment of the past; a guest that existed then comes before all others
     * @throws UserException if several guests have the name now
     */
    public Optional<GuestLife> find(String idOrName, OptionalLong index) throws IOException {
        List<Called> exact = called(idOrName, Match.EXACT, index);
        List<GuestLife> guests =
                (exact.isEmpty() ? called(idOrName, Match.IGNORING_CASE, index) : exact)
                        .stream().map(Called::guest).toList();
        if (guests.size() > 1) {
            throw new UserException(
                    "%s is the name of several guests: %s; give the id of one"
                            .formatted(
                                    Printable.line(idOrName),
                                    guests.stream()
                                            .map(guest -> guest.key().toString())
                                            .collect(Collectors.joining(", "))));
        }
        return guests.stream().findFirst();
    }

    /** The guest that {@link #find} describes, or all that have the name at that moment. */
    private List<Called> called(String word, Match match, OptionalLong index) throws IOException {
        Matcher id = ID.matcher(word);
        List<Called> all = new ArrayList<>();
        long moment = index.orElse(OPEN - 1);
        if (id.matches()) {
            for (GuestLife guest : withId(idOf(word).orElseThrow())) {
                if (id.group("name") == null || match.fits(id.group("name"), guest.name())) {
                    all.add(
                            new Called(
                                    guest,
                                    guest.endIndex().orElse(OPEN),
                                    match.fits(word, guest.name())));
                }
            }
        } else {
            all.addAll(everNamed(word, match));
            if (all.isEmpty()) {
                all.addAll(withUid(word, match, moment));
            }
        }
        List<Called> existing = all.stream().filter(it -> it.guest().existsAt(moment)).toList();
        List<Called> named = existing.stream().filter(Called::isCurrent).toList();
        List<Called> earlier =
                all.stream().filter(it -> it.guest().firstIndex() <= moment).toList();
        return !named.isEmpty()
                ? named
                : Stream.of(existing, earlier, all)
                        .filter(guests -> !guests.isEmpty())
                        .map(List::getLast)
                        .limit(1)
                        .toList();
    }

    /** The guest that has an id now, if it also had it after an entry. */
    public Optional<GuestLife> presentSince(long id, long index) throws IOException {
        return withId(id).stream()
                .filter(guest -> !guest.isDestroyed() && guest.existsAt(index))
                .findFirst();
    }

    /** All guests that have had an id, the one that ended first at the beginning. */
    public List<GuestLife> withId(long id) throws IOException {
        return database.list(LIVES + "name = ? ORDER BY until, id", this::read, Long.toString(id));
    }

    /** The guest that a changed file belongs to. */
    public GuestLife of(ChangedFile.Owner owner) throws IOException {
        return database.first(LIVES + "id = ?", this::read, owner.life()).orElseThrow();
    }

    /** The condition on the table {@code objects o} for a guest's HA resource and permissions. */
    static String sharedParts(GuestLife guest) {
        return """
        o.id IN (
            SELECT id FROM objects WHERE name = '%1$s' AND kind = 'ha' UNION ALL
            SELECT id FROM objects WHERE name > '/vms/%1$s ' AND name < '/vms/%1$s!')\
        """
                .formatted(guest.path().id());
    }

    /** The same for all four parts. */
    static String allParts(GuestLife guest) {
        return "(o.id = %s OR (o.name = '%s' AND o.kind = 'guest-firewall') OR %s)"
                .formatted(guest.life(), guest.path().id(), sharedParts(guest));
    }

    private List<Called> everNamed(String name, Match match) throws IOException {
        return database.list(
                """
                SELECT o.id, o.path, o.guest_name, max(f.until) FROM objects o CROSS JOIN keys k
                CROSS JOIN facts f ON f.object = o.id AND f.key = k.id
                CROSS JOIN texts t ON t.id = f.value
                WHERE o.kind IN ('vm', 'ct') AND k.section = '' AND k.name IN ('name', 'hostname')
                AND t.text = ? COLLATE %s GROUP BY o.id ORDER BY o.until, o.id\
                """
                        .formatted(match.collation()),
                row -> new Called(read(row), row.number(4), match.fits(name, row.text(3))),
                name);
    }

    private List<Called> withUid(String uid, Match match, long moment) throws IOException {
        return database.list(
                """
                SELECT o.id, o.path, o.guest_name, min(max(u.until), o.until) AS ended,
                    max(u.since <= ?2 AND u.until > ?2)
                FROM uids u CROSS JOIN objects o ON o.id = u.object
                WHERE u.uid = ?1 COLLATE %s GROUP BY o.id ORDER BY ended, o.id\
                """
                        .formatted(match.collation()),
                row -> new Called(read(row), row.number(4), row.flag(5)),
                uid,
                moment);
    }

    private GuestLife read(DerivedDatabase.Row row) throws IOException {
        List<GuestLife.Period> periods =
                database.list(
                        """
                        SELECT f.since, f.until FROM keys k CROSS JOIN facts f ON f.key = k.id
                        WHERE k.section = '' AND k.name = ? AND f.object = ? ORDER BY f.until\
                        """,
                        fact ->
                                new GuestLife.Period(
                                        fact.number(1),
                                        fact.number(2) == OPEN
                                                ? OptionalLong.empty()
                                                : OptionalLong.of(fact.number(2))),
                        ViewSchema.EXISTS,
                        row.number(1));
        return new GuestLife(row.number(1), GuestPath.parse(row.text(2)), row.text(3), periods);
    }
}
