package org.jpmxcfs.fuse.history.view;

import static org.jpmxcfs.fuse.history.view.ViewSchema.OPEN;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.change.GuestLife;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds guests and other objects by what people call them, for all commands and routes. */
public final class GuestFinder {
    /** An id alone, as HA writes it, or as the name of the file on whichever node. */
    private static final Pattern ID =
            Pattern.compile(
                    "(?:vm:|ct:)?([1-9]\\d{0,9})|(?:.*\\b(?:qemu-server|lxc)/)?([1-9]\\d{0,9})\\.conf");

    private static final String LIVES =
            "SELECT id, path, guest_name FROM objects WHERE kind IN ('vm', 'ct') AND ";

    private final DerivedDatabase database;

    GuestFinder(DerivedDatabase database) {
        this.database = database;
    }

    /** Whether an argument can name a guest at all. Otherwise there is no need to open the view. */
    public static boolean mayName(String word) {
        return ID.matcher(word).matches() || word.matches("(?!.*\\.cfg$)[A-Za-z0-9][\\w.-]*");
    }

    /** The id that an argument gives, as {@code 100} and {@code vm:100} do; empty for a name. */
    public static OptionalLong idOf(String word) {
        Matcher id = ID.matcher(word);
        return id.matches()
                ? OptionalLong.of(Long.parseLong(id.group(id.group(1) == null ? 2 : 1)))
                : OptionalLong.empty();
    }

    /**
     * What an argument of a command stands for: its path if the history has that, else a guest,
     * else the path after all.
     *
     * @param word the argument as it was given
     * @param path the argument as a path in the tree
     * @param index as in {@link #find}
     */
    public Subject subject(String word, String path, OptionalLong index) throws IOException {
        boolean isKnown =
                database.number("SELECT count(*) FROM paths WHERE path = ?", path) > 0
                        || database.number(
                                        "SELECT 1 FROM paths WHERE path > ?1 || '/' AND path < ?1 || '0'",
                                        path)
                                > 0;
        Optional<GuestLife> guest =
                isKnown || !mayName(word) ? Optional.empty() : find(word, index);
        return guest.isPresent() ? new Subject.OfGuest(guest.get()) : new Subject.OfPath(path);
    }

    /** As {@link #subject}, but the path of a guest's configuration stands for that guest. */
    public Subject guestOrPath(String word, String path, OptionalLong index) throws IOException {
        Optional<GuestLife> guest =
                GuestPath.parse(path) == null ? Optional.empty() : find(path, index);
        return guest.isPresent() ? new Subject.OfGuest(guest.get()) : subject(word, path, index);
    }

    /** The past and present objects with a name, for a word that is no guest and no path. */
    public Optional<Subject> objects(String word) throws IOException {
        record Found(long id, ObjectKey key, String file) {}
        List<Found> similar =
                database.list(
                        "SELECT id, kind, name, path FROM objects WHERE kind != 'file' AND instr(kind || ' ' || name, ?)",
                        row ->
                                new Found(
                                        row.number(1),
                                        new ObjectKey(
                                                ObjectKind.ofLabel(row.text(2)).orElseThrow(),
                                                row.text(3)),
                                        row.text(4)),
                        word);
        List<Found> called =
                similar.stream().filter(it -> Subject.OfObjects.isCalled(it.key, word)).toList();
        return called.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new Subject.OfObjects(
                                word,
                                called.stream().map(Found::id).toList(),
                                called.stream().map(Found::file).collect(Collectors.toSet())));
    }

    /**
     * The same for the name of a user without its realm.
     *
     * @throws UserException if several realms have such a user
     */
    public Optional<Subject> user(String word) throws IOException {
        List<String> users =
                database.list(
                        "SELECT name FROM objects WHERE kind = 'user' AND name > ?1 || '@' AND name < ?1 || 'A' ORDER BY name",
                        row -> row.text(1),
                        word);
        if (users.size() > 1) {
            throw new UserException(
                    Printable.line(
                            "%s is the name of several users: %s; give one with its realm"
                                    .formatted(word, String.join(", ", users))));
        }
        return users.isEmpty() ? Optional.empty() : objects(users.getFirst());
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
     * The guest with an id or a name, which may be a former one. Of several, that which exists
     * comes first, then the newest.
     *
     * @param index a moment of the past; a guest that existed then comes before all others
     * @throws UserException if several guests have the name now
     */
    public Optional<GuestLife> find(String idOrName, OptionalLong index) throws IOException {
        OptionalLong id = idOf(idOrName);
        List<GuestLife> all = id.isPresent() ? withId(id.getAsLong()) : everNamed(idOrName);
        long moment = index.orElse(OPEN - 1);
        List<GuestLife> existing = all.stream().filter(guest -> guest.existsAt(moment)).toList();
        List<GuestLife> named =
                existing.stream().filter(guest -> guest.name().equals(idOrName)).toList();
        if (named.size() > 1) {
            throw new UserException(
                    "%s is the name of several guests: %s; give the id of one"
                            .formatted(
                                    Printable.line(idOrName),
                                    named.stream()
                                            .map(guest -> guest.key().toString())
                                            .collect(Collectors.joining(", "))));
        }
        List<GuestLife> earlier =
                all.stream().filter(guest -> guest.firstIndex() <= moment).toList();
        return List.of(named, existing, earlier, all).stream()
                .filter(guests -> !guests.isEmpty())
                .findFirst()
                .map(guests -> guests.getLast());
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

    private List<GuestLife> everNamed(String name) throws IOException {
        return database.list(
                LIVES
                        + """
                        id IN (
                            SELECT f.object FROM texts t CROSS JOIN facts f ON f.value = t.id
                            CROSS JOIN keys k ON k.id = f.key
                            WHERE t.hash = ? AND t.text = ? AND k.section = ''
                            AND k.name IN ('name', 'hostname'))
                        ORDER BY until, id\
                        """,
                this::read,
                name.hashCode(),
                name);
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
