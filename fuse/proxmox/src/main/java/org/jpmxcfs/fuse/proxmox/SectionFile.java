package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/**
 * The reader and editor of files in sections, such as {@code storage.cfg}. Lines that are not
 * changed keep their form, with their ends. Text is in the form of {@link Names}.
 */
public final class SectionFile {
    public static final String BYTE_ORDER_MARK = "\u00ef\u00bb\u00bf";
    private static final Pattern HEADER =
            Pattern.compile("(?!\\S*:\\s*\\z)(?:([^\\s:#][^\\s:]*):\\s*)?([^\\s:#]\\S*)\\s*");
    private static final Pattern PROPERTY = Pattern.compile("\\s++([^\\s#]\\S*+)");

    private final List<String> preamble = new ArrayList<>(); // lines before the first section
    private final List<Section> sections = new ArrayList<>();
    private final Map<String, Section> firstById = new HashMap<>();
    private int unknownLine; // number of the first line that Proxmox does not understand, or 0

    /**
     * A section.
     *
     * @param type such as {@code dir}, in lower case; empty in files of one type, such as {@code
     *     mapping/pci.cfg}
     * @param lines its header, its properties, and what follows them up to the next header
     */
    public record Section(String type, String id, List<String> lines) {
        /** A copy, whose end changes when a section follows it. */
        public Section {
            lines = new ArrayList<>(lines);
        }

        /** Reads lines, of which the first is a header unless each line stands alone. */
        static Section of(List<String> lines) {
            Matcher header = HEADER.matcher(lines.get(0));
            String type = header.matches() && header.group(1) != null ? header.group(1) : "";
            String id = header.matches() ? header.group(2) : "";
            return new Section(type.toLowerCase(Locale.ROOT), id, lines);
        }

        /** The values of its properties; the empty text for one that is set without a value. */
        public Map<String, String> properties() {
            Map<String, String> values = new TreeMap<>();
            fields().forEach(field -> values.putIfAbsent(field.name(), field.value()));
            return values;
        }

        private Stream<Field> fields() {
            return lines.stream().skip(1).flatMap(line -> propertyIn(line).stream());
        }

        /** The value of a property; the empty text if it is set without one. */
        public Optional<String> property(String key) {
            return values(key).stream().findFirst();
        }

        /** The values of a property that may be there several times. */
        public List<String> values(String key) {
            return fields().filter(field -> field.name().equals(key)).map(Field::value).toList();
        }

        public boolean has(String key, String value) {
            return property(key).equals(Optional.of(value));
        }

        /** Whether a property with a list names an item; also if the property is missing. */
        public boolean allows(String key, String item) {
            return property(key).map(list -> items(list).contains(item)).orElse(true);
        }

        /** This section with another value of a property. */
        public Section with(String key, String value) {
            List<String> next = new ArrayList<>(lines);
            String end = lines.get(0).endsWith("\r\n") ? "\r\n" : "\n";
            String line = "\t" + key + " " + value + end;
            for (int i = 1; i < next.size(); i++) {
                if (propertyIn(next.get(i)).filter(field -> field.name().equals(key)).isPresent()) {
                    next.set(i, line);
                    return new Section(type, id, next);
                }
            }
            return plus(line);
        }

        public Section plus(String line) {
            List<String> next = new ArrayList<>(lines);
            int place = next.size();
            while (place > 1 && next.get(place - 1).isBlank()) {
                place--;
            }
            next.set(place - 1, terminated(next.get(place - 1)));
            next.add(place, terminated(line));
            return new Section(type, id, next);
        }

        /** This section with another id. */
        public Section named(String other) {
            List<String> next = new ArrayList<>(lines);
            String header = lines.get(0);
            int place = header.lastIndexOf(id);
            next.set(0, header.substring(0, place) + other + header.substring(place + id.length()));
            return new Section(type, other, next);
        }
    }

    private SectionFile() {}

    /** Reads a file; a missing one has no sections. */
    public static SectionFile of(String path, Optional<byte[]> content) {
        return of(path, Names.ofBytes(content.orElse(new byte[0])), Diagnostic.DISCARD);
    }

    /**
     * Reads the sections as they were meant, also where a diagnostic says that Proxmox does not.
     */
    public static SectionFile of(String path, String text, Consumer<Diagnostic> diagnostics) {
        SectionFile file = new SectionFile();
        SectionRules rules = new SectionRules(path, diagnostics);
        int number = 0;
        for (String line : file.linesOf(text)) {
            number++;
            Optional<Field> header = headerIn(path, line);
            if (header.isPresent()) {
                file.add(new Section(header.get().name(), header.get().value(), List.of(line)));
                rules.header(number, header.get().value());
                continue;
            }
            file.last().add(line);
            Optional<Field> property = propertyIn(line);
            if (property.isPresent()) {
                rules.property(number, property.get().name());
            } else if (line.isBlank()) {
                rules.blank(line.equals("\n"));
            } else if (!line.strip().startsWith("#")) {
                file.unknownLine = file.unknownLine == 0 ? number : file.unknownLine;
                diagnostics.accept(
                        Diagnostic.ignored(
                                number, "it is neither a section nor an indented property"));
            }
        }
        return file;
    }

    /** Reads a file in which each line stands alone, as a section with its number. */
    static SectionFile ofLines(String text) {
        SectionFile file = new SectionFile();
        for (String line : file.linesOf(text)) {
            file.add(new Section("", "line " + (file.sections.size() + 1), List.of(line)));
        }
        return file;
    }

    /** The lines of a text with their ends. A byte-order mark goes to the preamble. */
    private List<String> linesOf(String text) {
        int start = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0;
        preamble.add(text.substring(0, start));
        List<String> lines = new ArrayList<>();
        while (start < text.length()) {
            int feed = text.indexOf('\n', start);
            int end = feed < 0 ? text.length() : feed + 1;
            lines.add(text.substring(start, end));
            start = end;
        }
        return lines;
    }

    int unknownLine() {
        return unknownLine;
    }

    private static String terminated(String line) {
        return line.endsWith("\n") ? line : line + "\n";
    }

    /** Headers have no type in the files of mappings, and must have one in all others. */
    public static boolean hasTypes(String path) {
        return !path.startsWith("mapping/");
    }

    /**
     * The type, in lower case, and the id of the section that a line begins. Ids are shown, so none
     * is secret.
     */
    public static Optional<Field> headerIn(String path, String line) {
        Matcher header = HEADER.matcher(line);
        if (!header.matches()
                || (header.group(1) == null) == hasTypes(path)
                || SecretSettings.hasSecret(line)) {
            return Optional.empty();
        }
        String type = header.group(1) == null ? "" : header.group(1).toLowerCase(Locale.ROOT);
        return Optional.of(new Field(type, header.group(2), header.start(2)));
    }

    /**
     * The name and the value in a line, if it is a property. Names are shown, so none is secret.
     */
    public static Optional<Field> propertyIn(String line) {
        Matcher name = PROPERTY.matcher(line);
        return name.lookingAt() && !hasSecretIn(name.group(1))
                ? Optional.of(Field.stripped(name.group(1), line, name.end(), line.length()))
                : Optional.empty();
    }

    /** Whether the first word of a line is a mistyped setting such as {@code password=SECRET}. */
    private static boolean hasSecretIn(String word) {
        return (word.contains("=") || word.contains(":")) && SecretSettings.hasSecret(word);
    }

    /** The items of a list in a property. Proxmox accepts several separators. */
    public static List<String> items(String list) {
        return ValueForm.SET.items(list);
    }

    public List<Section> sections() {
        return List.copyOf(sections);
    }

    public Optional<Section> find(String id) {
        return Optional.ofNullable(firstById.get(id));
    }

    private void add(Section section) {
        sections.add(section);
        firstById.putIfAbsent(section.id(), section);
    }

    /**
     * The id under which a section is there, or can be added: its own id, unless another section
     * has that. Otherwise the suffix follows it, and a number if needed.
     */
    public String placeOf(String id, String suffix, Predicate<Section> isSame) {
        String place = id;
        for (int i = 1; find(place).filter(isSame.negate()).isPresent(); i++) {
            place = id + "-" + suffix + (i == 1 ? "" : "-" + i);
        }
        return place;
    }

    /** Replaces the section with the same id, or appends it. */
    public void put(Section section) {
        Section own = new Section(section.type(), section.id(), section.lines());
        if (find(own.id()).isPresent()) {
            sections.replaceAll(old -> old.id().equals(own.id()) ? own : old);
            firstById.put(own.id(), own);
            return;
        }
        List<String> before = last();
        int last = before.size() - 1;
        if (!List.of("", BYTE_ORDER_MARK, "\n", "\r\n").contains(before.get(last))) {
            before.set(last, terminated(before.get(last)));
            before.add("\n");
        }
        add(own);
    }

    /** The lines that the next one follows. */
    private List<String> last() {
        return sections.isEmpty() ? preamble : sections.get(sections.size() - 1).lines();
    }

    /** Changes the sections, each alone; one without a next form is removed. */
    void change(Function<Section, Optional<Section>> change) {
        List<Section> next =
                sections.stream().flatMap(section -> change.apply(section).stream()).toList();
        sections.clear();
        firstById.clear();
        next.forEach(this::add);
    }

    public byte[] toBytes() {
        return Names.toBytes(toString());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        preamble.forEach(text::append);
        sections.forEach(section -> section.lines().forEach(text::append));
        return text.toString();
    }
}
