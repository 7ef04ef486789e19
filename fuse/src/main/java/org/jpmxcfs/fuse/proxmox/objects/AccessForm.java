package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.log.model.Names;

/**
 * {@code user.cfg}: a line of fields for each user, token, group, pool and role. A line {@code acl}
 * holds many permissions, which Proxmox groups anew at each save.
 */
final class AccessForm implements FileForm {
    /** The value of a role that also applies below the path of its permission. */
    static final String PROPAGATED = "propagate";

    static final String NOT_PROPAGATED = "no-propagate";

    /** The types of lines, in the order in which Proxmox must read them. */
    private enum Type {
        USER("user", ObjectKind.USER, "enable expire firstname lastname email comment keys"),
        TOKEN("token", ObjectKind.TOKEN, "expire privsep comment"),
        GROUP("group", ObjectKind.GROUP, "users comment"),
        POOL("pool", ObjectKind.POOL, "comment vms storage"),
        ROLE("role", ObjectKind.ROLE, "privileges"),
        ACL("acl", ObjectKind.PERMISSION, "paths users roles");

        private final String word;
        private final ObjectKind kind;
        private final String fields; // those after the word and the name

        Type(String word, ObjectKind kind, String fields) {
            this.word = word;
            this.kind = kind;
            this.fields = fields;
        }

        List<String> fields() {
            return List.of(fields.split(" "));
        }

        static Type of(ObjectKey key) {
            return Stream.of(values())
                    .filter(type -> type.kind == key.kind())
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("user.cfg has no " + key));
        }
    }

    private static final Set<String> ESCAPED = Set.of("firstname", "lastname", "comment");
    private static final int FIRST_FIELD = 2;

    /** A line: its type, a name or the flag of an ACL, and further fields. */
    private record Line(Type type, List<String> parts) {
        static Optional<Line> of(String text) {
            List<String> parts = List.of(text.split(":", -1));
            return Stream.of(Type.values())
                    .filter(type -> type.word.equals(parts.get(0).strip()))
                    .findFirst()
                    .map(type -> new Line(type, parts))
                    .filter(line -> !line.part(1).isEmpty());
        }

        String part(int index) {
            return index < parts.size() ? parts.get(index).strip() : "";
        }

        List<String> items(String field) {
            return SectionFile.items(
                    Names.toText(part(FIRST_FIELD + type.fields().indexOf(field))));
        }

        ObjectKey key() {
            return new ObjectKey(type.kind, Names.toText(part(1)));
        }
    }

    @Override
    public Found read(List<String> lines) {
        Found found = new Found();
        for (String text : lines) {
            Line line = Line.of(text).orElse(null);
            if (line == null) {
                if (!text.isBlank()) {
                    found.otherLines.add(text);
                }
            } else if (line.type() == Type.ACL) {
                readPermissions(line, found);
            } else {
                readFields(line, found.define(line.key()));
            }
        }
        return found;
    }

    private static void readFields(Line line, Map<String, String> settings) {
        int index = FIRST_FIELD;
        for (String field : line.type().fields()) {
            String value = line.part(index++);
            if (!value.isEmpty()) {
                settings.put(
                        field,
                        ESCAPED.contains(field) ? Escapes.decode(value) : Names.toText(value));
            }
        }
    }

    private static void readPermissions(Line line, Found found) {
        String value = line.part(1).equals("0") ? NOT_PROPAGATED : PROPAGATED;
        List<String> roles = line.items("roles");
        for (String path : line.items("paths")) {
            for (String user : line.items("users")) {
                Map<String, String> settings =
                        found.define(new ObjectKey(ObjectKind.PERMISSION, path + " " + user));
                roles.forEach(role -> settings.put(role, value));
            }
        }
    }

    @Override
    public void set(List<String> lines, ObjectKey key, String setting, Optional<String> value) {
        Type type = Type.of(key);
        if (type == Type.ACL) {
            setRole(lines, key, setting, value);
            return;
        }
        if (!type.fields().contains(setting)) {
            throw new IllegalArgumentException(key + " cannot have the setting " + setting);
        }
        int place = placeOf(lines, key);
        int index = FIRST_FIELD + type.fields().indexOf(setting);
        List<String> parts = new ArrayList<>(List.of(lines.get(place).split(":", -1)));
        while (parts.size() <= index + 1) {
            parts.add("");
        }
        String text = value.orElse("");
        parts.set(index, ESCAPED.contains(setting) ? Escapes.encode(text) : Names.ofText(text));
        lines.set(place, String.join(":", parts));
    }

    private static void setRole(
            List<String> lines, ObjectKey key, String role, Optional<String> value) {
        int blank = key.name().indexOf(' ');
        String path = key.name().substring(0, Math.max(blank, 0));
        String user = key.name().substring(blank + 1);
        for (int i = lines.size() - 1; i >= 0; i--) {
            Line line = Line.of(lines.get(i)).filter(one -> one.type() == Type.ACL).orElse(null);
            if (line != null
                    && line.items("paths").contains(path)
                    && line.items("users").contains(user)
                    && line.items("roles").contains(role)) {
                lines.remove(i);
                lines.addAll(i, without(line, path, user, role));
            }
        }
        if (value.isPresent()) {
            String flag = value.get().equals(NOT_PROPAGATED) ? "0" : "1";
            insert(lines, Type.ACL, acl(flag, List.of(path), List.of(user), List.of(role)).get(0));
        }
    }

    /** Lines that grant all that one line does, but for one role of one user on one path. */
    private static List<String> without(Line line, String path, String user, String role) {
        String flag = line.part(1);
        List<String> users = line.items("users");
        List<String> roles = line.items("roles");
        List<String> rest = new ArrayList<>();
        rest.addAll(acl(flag, except(line.items("paths"), path), users, roles));
        rest.addAll(acl(flag, List.of(path), except(users, user), roles));
        rest.addAll(acl(flag, List.of(path), List.of(user), except(roles, role)));
        return rest;
    }

    private static List<String> except(List<String> items, String item) {
        return items.stream().filter(other -> !other.equals(item)).toList();
    }

    /** One line, or none if it would grant nothing. */
    private static List<String> acl(
            String flag, List<String> paths, List<String> users, List<String> roles) {
        if (paths.isEmpty() || users.isEmpty() || roles.isEmpty()) {
            return List.of();
        }
        String lists =
                String.join(
                        ":",
                        String.join(",", paths),
                        String.join(",", users),
                        String.join(",", roles));
        return List.of("acl:" + flag + ":" + Names.ofText(lists) + ":");
    }

    @Override
    public void add(List<String> lines, ConfigObject object) {
        Type type = Type.of(object.key());
        String name = Names.ofText(object.key().name());
        insert(lines, type, type.word + ":" + name + ":".repeat(type.fields().size() + 1));
    }

    /** Proxmox ignores a line that names a user, group or role which is defined below it. */
    private static void insert(List<String> lines, Type type, String text) {
        int place = lines.size();
        while (place > 0
                && Line.of(lines.get(place - 1))
                        .filter(line -> line.type().compareTo(type) <= 0)
                        .isEmpty()) {
            place--;
        }
        lines.add(place, text);
    }

    @Override
    public void remove(List<String> lines, ObjectKey key) {
        lines.remove(placeOf(lines, key));
    }

    private static int placeOf(List<String> lines, ObjectKey key) {
        return IntStream.range(0, lines.size())
                .filter(i -> Line.of(lines.get(i)).map(Line::key).equals(Optional.of(key)))
                .findFirst()
                .orElseThrow(() -> FileForm.cannotHold(key));
    }
}
