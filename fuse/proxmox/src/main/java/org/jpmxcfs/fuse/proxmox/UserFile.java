package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.log.model.Names;

/**
 * The reader of {@code user.cfg}, which has a line of fields for each user, token, group, pool,
 * role and grant. Text is in the form of {@link Names}.
 */
public final class UserFile {
    public static final String PATH = "user.cfg";

    private static final Pattern BUILT_IN_ROLE = Pattern.compile("Administrator|NoAccess|PVE\\w+");

    /** The user who exists without a line. */
    public static final String ROOT = "root@pam";

    /** The field that holds all that follows the known ones, with the colons between. */
    public static final String EXTRA_FIELDS = "extra-fields";

    private static final Pattern USER_ID = Pattern.compile("[^\\s:/]+@[A-Za-z][\\w.-]+");
    private static final Pattern EXPIRY = Pattern.compile("\\d*");
    private static final Pattern ACL_PATH = Pattern.compile("[\\w./-]+");
    private static final Map<String, EntryType> TYPES =
            Stream.of(EntryType.values()).collect(Collectors.toMap(EntryType::word, type -> type));

    private UserFile() {}

    /** The types of lines, in the order in which Proxmox must read them. */
    @SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
    public enum EntryType {
        USER("id enable expire firstname lastname email comment keys"),
        TOKEN("id expire privsep comment"),
        GROUP("id users comment"),
        POOL("id comment vms storage", "network"),
        ROLE("id privileges"),
        ACL("propagate path users roles");

        private final List<String> fieldNames;

        private final int commonCount; // of the fields that every version of Proxmox has

        EntryType(String common, String... newer) {
            List<String> names = new ArrayList<>(List.of(common.split(" ")));
            commonCount = names.size();
            names.addAll(List.of(newer));
            names.add(EXTRA_FIELDS);
            fieldNames = List.copyOf(names);
        }

        /** The word that its lines begin with. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** The names of the fields that follow the word. */
        public List<String> fieldNames() {
            return fieldNames;
        }

        /** A line with these values; missing ones are empty. */
        public String line(String... values) {
            return word()
                    + ":"
                    + String.join(":", values)
                    + ":".repeat(commonCount - values.length + 1);
        }
    }

    /** A line, with those of its type's fields that it has. */
    public record Entry(EntryType type, String line, List<Field> fields) {
        public String id() {
            return value("id");
        }

        /** The value of a field, with Proxmox's escapes; the empty text if it is missing. */
        public String value(String field) {
            int index = type.fieldNames.indexOf(field);
            return index >= 0 && index < fields.size() ? fields.get(index).value() : "";
        }

        public List<String> items(String field) {
            return SectionFile.items(value(field));
        }

        /** The line with another value in a field. */
        public String with(String field, String value) {
            int index = 1 + type.fieldNames.indexOf(field);
            int limit = field.equals(EXTRA_FIELDS) ? index : Integer.MAX_VALUE;
            List<String> parts =
                    new ArrayList<>(Stream.of(line.split(":", -1)).limit(limit).toList());
            while (parts.size() <= index + 1) {
                parts.add("");
            }
            parts.set(index, value);
            return String.join(":", parts);
        }

        /** Whether it has a value that Proxmox may drop when it saves the file. */
        public boolean hasExtraFields() {
            return !value(EXTRA_FIELDS).isEmpty();
        }

        /** The user of a token. */
        String owner() {
            return id().substring(0, Math.max(0, id().lastIndexOf('!')));
        }

        /** Whether Proxmox drops this entry, or a part of it, if the other one stands below it. */
        public boolean needs(Entry other) {
            return switch (other.type) {
                case USER -> type == EntryType.TOKEN && owner().equals(other.id());
                case TOKEN -> type == EntryType.ACL && items("users").contains(other.id());
                case ROLE -> type == EntryType.ACL && items("roles").contains(other.id());
                case GROUP, POOL, ACL -> false;
            };
        }

        /** Why the line is malformed. {@link UserRules} has the further rules of Proxmox. */
        private Optional<String> fault() {
            if (type == EntryType.ACL) {
                return ACL_PATH.matcher(value("path")).matches()
                        ? Optional.empty()
                        : Optional.of("an acl has one path, such as /vms/100");
            }
            if (type == EntryType.USER
                    && !(USER_ID.matcher(id()).matches()
                            && EXPIRY.matcher(value("expire")).matches())) {
                return Optional.of("a user is user:NAME@REALM:ENABLED:EXPIRY:");
            }
            return id().isEmpty() ? Optional.of("it has no name") : Optional.empty();
        }
    }

    /** The entry in a line; empty for a comment and for a malformed line. */
    public static Optional<Entry> entryIn(String line) {
        return split(line).filter(entry -> entry.fault().isEmpty());
    }

    /** The type and the rest of a line whose type may be one of a newer Proxmox. */
    public static Optional<Field> newLineIn(String line) {
        int end = endOfField(line, 0);
        String type = line.substring(0, end).strip();
        return end < line.length() && Typos.isNew(type, TYPES.keySet())
                ? Optional.of(Field.stripped(type, line, end + 1, line.length()))
                : Optional.empty();
    }

    private static Optional<Entry> split(String line) {
        int end = endOfField(line, 0);
        EntryType type = TYPES.get(line.substring(0, end).strip());
        if (type == null) {
            return Optional.empty();
        }
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < type.fieldNames.size() && end < line.length(); i++) {
            int start = end + 1;
            String name = type.fieldNames.get(i);
            end = name.equals(EXTRA_FIELDS) ? endOfValues(line, start) : endOfField(line, start);
            fields.add(Field.stripped(name, line, start, end));
        }
        return Optional.of(new Entry(type, line, fields));
    }

    private static int endOfField(String line, int start) {
        int colon = line.indexOf(':', start);
        return colon < 0 ? line.length() : colon;
    }

    /** The end of the last field that is not empty. */
    private static int endOfValues(String line, int start) {
        int end = line.length();
        while (end > start && ": \t\r".indexOf(line.charAt(end - 1)) >= 0) {
            end--;
        }
        return end;
    }

    /** The entries of a file, in its order. */
    public static List<Entry> read(String text) {
        return Stream.of(text.split("\n", -1)).flatMap(line -> entryIn(line).stream()).toList();
    }

    /** The same, with the diagnostics in the order of their lines. */
    public static List<Entry> read(String text, Consumer<Diagnostic> diagnostics) {
        String[] lines = text.split("\n", -1);
        Map<Integer, Entry> entries = new LinkedHashMap<>(); // by the number of the line
        for (int number = 1; number <= lines.length; number++) {
            Optional<Entry> entry = entryIn(lines[number - 1]);
            if (entry.isPresent()) {
                entries.put(number, entry.get());
            }
        }
        UserRules rules = new UserRules(entries, diagnostics);
        for (int number = 1; number <= lines.length; number++) {
            String line = lines[number - 1];
            if (entries.containsKey(number)) {
                rules.check(number, entries.get(number));
            } else if (!line.isBlank()
                    && !line.strip().startsWith("#")
                    && newLineIn(line).isEmpty()) {
                String fault =
                        split(line)
                                .flatMap(Entry::fault)
                                .orElse("it is no user, token, group, pool, role or acl");
                diagnostics.accept(Diagnostic.ignored(number, fault));
            }
        }
        return List.copyOf(entries.values());
    }

    /** Whether a name is one typo away from that of a built-in role. */
    public static boolean isMisspelledRole(String name) {
        return UserRules.roleMeantBy(name).isPresent();
    }

    /** Whether a role may exist without a line in the file, also in a later Proxmox. */
    public static boolean isBuiltInRole(String name) {
        return BUILT_IN_ROLE.matcher(name).matches();
    }
}
