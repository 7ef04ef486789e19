package org.jpmxcfs.fuse.proxmox.objects;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.Field;
import org.jpmxcfs.fuse.proxmox.LineCache;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.fuse.proxmox.UserFile.Entry;
import org.jpmxcfs.fuse.proxmox.UserFile.EntryType;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * A {@link UserFile}: each user, token, group, pool and role is an object. A line {@code acl} holds
 * many permissions, which Proxmox regroups at each save.
 */
final class AccessForm implements FileForm {
    static final String NOT_PROPAGATED = "no-propagate";

    private static final Map<EntryType, ObjectKind> KINDS =
            Map.of(
                    EntryType.USER, ObjectKind.USER,
                    EntryType.TOKEN, ObjectKind.TOKEN,
                    EntryType.GROUP, ObjectKind.GROUP,
                    EntryType.POOL, ObjectKind.POOL,
                    EntryType.ROLE, ObjectKind.ROLE,
                    EntryType.ACL, ObjectKind.PERMISSION);

    private static final ObjectKey NEW_LINES = new ObjectKey(ObjectKind.ACCESS, "");

    private static final int GRANTS_PER_LINE_MAX = 10_000;

    private static final LineCache<Optional<Definitions>> DEFINITIONS =
            new LineCache<>(line -> UserFile.entryIn(line).map(Definitions::of));

    /** The objects of one line; none if it has too many grants. */
    private record Definitions(List<ConfigObject> objects, long grantCount) {
        static Definitions of(Entry entry) {
            if (entry.type() != EntryType.ACL) {
                return new Definitions(
                        List.of(ObjectFile.normalized(keyOf(entry), settingsOf(entry))), 0);
            }
            Grants grants = Grants.of(entry);
            return new Definitions(
                    grants.count() > GRANTS_PER_LINE_MAX ? List.of() : grants.permissions(),
                    grants.count());
        }
    }

    @Override
    public ParsedLines read(List<String> lines) {
        ParsedLines parsed = new ParsedLines();
        long grantCount = 0;
        Map<String, StringJoiner> newLines = new LinkedHashMap<>(); // by type
        for (String text : lines) {
            Optional<Definitions> definitions = DEFINITIONS.get(text);
            if (definitions.isEmpty()) {
                Optional<Field> line = UserFile.newLineIn(text);
                if (line.isPresent()) {
                    newLines.computeIfAbsent(line.get().name(), _ -> new StringJoiner("\n"))
                            .add(StoredItems.decode(line.get().value()));
                } else if (!text.isBlank()) {
                    parsed.otherLines.add(text);
                }
                continue;
            }
            definitions.get().objects().forEach(parsed::add);
            long count = definitions.get().grantCount();
            grantCount += count;
            parsed.isTooLarge |= count > GRANTS_PER_LINE_MAX || grantCount > SETTINGS_MAX;
            if (parsed.isTooLarge) {
                break;
            }
        }
        newLines.forEach((type, all) -> parsed.define(NEW_LINES).put(type, all.toString()));
        return parsed;
    }

    /**
     * A line {@code acl}, which grants each of its roles to each of its users. Its parts have the
     * bytes of the file.
     *
     * @param terms whether it propagates, and after a colon its extra fields if it has any
     */
    private record Grants(String terms, String path, List<String> users, List<String> roles) {
        static Grants of(Entry acl) {
            boolean isPropagated = !Set.of("", "0").contains(acl.value("propagate"));
            String extra = acl.value(UserFile.EXTRA_FIELDS);
            return new Grants(
                    (isPropagated ? ConfigObject.PROPAGATED : NOT_PROPAGATED)
                            + (extra.isEmpty() ? "" : ":" + extra),
                    normalized(acl.value("path")),
                    acl.items("users"),
                    acl.items("roles"));
        }

        /** The path with one slash before each of its parts, as Proxmox writes it. */
        private static String normalized(String path) {
            return Stream.of(path.split("/", -1))
                    .filter(part -> !part.isEmpty())
                    .collect(Collectors.joining("/", "/", ""));
        }

        long count() {
            return (long) users.size() * roles.size();
        }

        List<ConfigObject> permissions() {
            Map<String, String> settings = new LinkedHashMap<>();
            roles.forEach(
                    role -> settings.put(StoredItems.decode(role), StoredItems.decode(terms)));
            return users.stream()
                    .filter(_ -> !roles.isEmpty())
                    .map(user ->
                            new ObjectKey(
                                    ObjectKind.PERMISSION, path + " " + StoredItems.decode(user)))
                    .map(key -> ObjectFile.normalized(key, settings))
                    .toList();
        }

        /** Lines that grant the same, but for one role of one user. */
        List<String> without(String user, String role) {
            return Stream.of(
                            new Grants(terms, path, except(users, user), roles),
                            new Grants(terms, path, only(users, user), except(roles, role)))
                    .filter(rest -> rest.count() > 0)
                    .map(Grants::line)
                    .toList();
        }

        private static List<String> except(List<String> items, String text) {
            return items.stream().filter(other -> !StoredItems.decode(other).equals(text)).toList();
        }

        private static List<String> only(List<String> items, String text) {
            return items.stream().filter(item -> StoredItems.decode(item).equals(text)).toList();
        }

        boolean grants(String user, String role) {
            return !only(users, user).isEmpty() && !only(roles, role).isEmpty();
        }

        String line() {
            String[] parts = terms.split(":", 2);
            String flag = parts[0].equals(NOT_PROPAGATED) ? "0" : "1";
            String line =
                    EntryType.ACL.line(
                            flag, path, String.join(",", users), String.join(",", roles));
            return parts.length == 1 ? line : line + parts[1] + ":";
        }
    }

    private static boolean isEscaped(EntryType type, String field) {
        return KnownSettings.of(KINDS.get(type), field).is(Trait.ESCAPED);
    }

    private static ObjectKey keyOf(Entry entry) {
        return new ObjectKey(KINDS.get(entry.type()), StoredItems.decode(entry.id()));
    }

    private static EntryType typeOf(ObjectKey key) {
        return Stream.of(EntryType.values())
                .filter(type -> KINDS.get(type) == key.kind())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("user.cfg has no " + key));
    }

    private static Map<String, String> settingsOf(Entry entry) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (Field field : entry.fields().subList(1, entry.fields().size())) {
            String value = field.value();
            if (!value.isEmpty()) {
                settings.put(
                        field.name(),
                        isEscaped(entry.type(), field.name())
                                ? Escapes.decode(value)
                                : StoredItems.decode(value));
            }
        }
        return settings;
    }

    @Override
    public void set(
            List<String> lines,
            List<String> model,
            ObjectKey key,
            String setting,
            Optional<String> value) {
        StoredItems items = new StoredItems(lines, model);
        if (key.equals(NEW_LINES)) {
            setNewLines(lines, setting, value, items);
            return;
        }
        EntryType type = typeOf(key);
        if (type == EntryType.ACL) {
            setRole(lines, key, setting, value, items);
            return;
        }
        if (type.fieldNames().indexOf(setting) < 1) {
            throw new IllegalArgumentException(key + " cannot have the setting " + setting);
        }
        int place = placeOf(lines, key);
        String text = value.orElse("");
        String written = isEscaped(type, setting) ? Escapes.encode(text) : items.encode(text);
        lines.set(place, UserFile.entryIn(lines.get(place)).orElseThrow().with(setting, written));
    }

    /**
     * They stand below the definitions that they may name, and above the grants that may name them.
     */
    private static void setNewLines(
            List<String> lines, String type, Optional<String> value, StoredItems items) {
        lines.removeIf(
                line -> UserFile.newLineIn(line).filter(it -> it.name().equals(type)).isPresent());
        lines.addAll(
                endOf(EntryType.ROLE, lines),
                ValueForm.LINES.itemsOf(value).stream()
                        .map(rest -> items.encode(type + ":" + rest))
                        .toList());
    }

    private static void setRole(
            List<String> lines,
            ObjectKey key,
            String role,
            Optional<String> value,
            StoredItems items) {
        int blank = key.name().indexOf(' ');
        String path = key.name().substring(0, Math.max(blank, 0));
        String user = key.name().substring(blank + 1);
        for (int i = lines.size() - 1; i >= 0; i--) {
            Optional<Grants> granting =
                    UserFile.entryIn(lines.get(i))
                            .filter(entry -> entry.type() == EntryType.ACL)
                            .map(Grants::of)
                            .filter(it -> it.path.equals(path) && it.grants(user, role));
            if (granting.isPresent()) {
                lines.remove(i);
                lines.addAll(i, granting.get().without(user, role));
            }
        }
        if (value.isPresent()) {
            lines.add(
                    endOf(EntryType.ACL, lines),
                    new Grants(
                                    items.encode(value.get()),
                                    path,
                                    List.of(items.encode(user)),
                                    List.of(items.encode(role)))
                            .line());
        }
    }

    @Override
    public void add(List<String> lines, List<String> model, ConfigObject object) {
        EntryType type = typeOf(object.key());
        String id = new StoredItems(lines, model).encode(object.key().name());
        int place = endOf(type, lines);
        lines.add(place, type.line(id));
        raise(lines, place);
    }

    /**
     * Moves a definition above the first line that needs it, and then what it needs itself. Such a
     * line may have outlasted the definition, and a file that was edited by hand has any order.
     */
    private static void raise(List<String> lines, int place) {
        Optional<Entry> defined = UserFile.entryIn(lines.get(place));
        if (defined.isEmpty()) {
            return;
        }
        int first = find(lines, 0, other -> other.needs(defined.get())).orElse(place);
        if (first < place) {
            lines.add(first, lines.remove(place));
            find(lines, first, defined.get()::needs).ifPresent(needed -> raise(lines, needed));
        }
    }

    private static OptionalInt find(List<String> lines, int from, Predicate<Entry> isSought) {
        return IntStream.range(from, lines.size())
                .filter(i -> UserFile.entryIn(lines.get(i)).filter(isSought).isPresent())
                .findFirst();
    }

    /** The place below the last line of this type, or of one that Proxmox writes before it. */
    private static int endOf(EntryType type, List<String> lines) {
        int place = lines.size();
        while (place > 0
                && UserFile.entryIn(lines.get(place - 1))
                        .filter(entry -> entry.type().compareTo(type) <= 0)
                        .isEmpty()) {
            place--;
        }
        return place;
    }

    @Override
    public void remove(List<String> lines, ObjectKey key) {
        lines.remove(placeOf(lines, key));
    }

    private static int placeOf(List<String> lines, ObjectKey key) {
        return find(lines, 0, entry -> keyOf(entry).equals(key))
                .orElseThrow(() -> FileForm.cannotHold(key));
    }
}
