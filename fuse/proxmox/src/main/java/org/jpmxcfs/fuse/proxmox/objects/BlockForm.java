package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;
import org.jpmxcfs.log.model.Names;

/** A file in which each object is a block: a header, and below it lines with settings. */
abstract class BlockForm implements FileForm {
    /** A setting as one line has it. */
    record Setting(String name, String value) {}

    /** The lines from {@code start}, which is the header if there is one, to before {@code end}. */
    private record Block(ObjectKey key, int start, int body, int end) {}

    /** The object that the lines before the first header belong to. */
    abstract Optional<ObjectKey> headless();

    /** The object that a line begins, with the settings in that line. */
    abstract Optional<ConfigObject> readHeader(String line);

    abstract String writeHeader(ConfigObject object);

    abstract boolean isInHeader(ObjectKey key, String setting);

    abstract Optional<Setting> readSetting(ObjectKey key, String line);

    /** The line for a setting, or for one line of its value. */
    abstract String writeSetting(ObjectKey key, Setting setting);

    /** Whether a further line of a setting continues its value, or else replaces it. */
    abstract boolean isContinued(ObjectKey key, String setting);

    /** Whether Proxmox writes one setting before another; by default a new one comes last. */
    boolean isBefore(String setting, String other) {
        return false;
    }

    /** Whether Proxmox must read one block before another; by default a new one comes last. */
    boolean isBefore(ObjectKey key, ObjectKey other) {
        return false;
    }

    @Override
    public ParsedLines read(List<String> lines) {
        ParsedLines parsed = new ParsedLines();
        ObjectKey key = headless().orElse(null);
        Map<String, String> settings = key == null ? null : parsed.define(key);
        // An IP set may have tens of thousands of lines, which are joined once.
        Map<ObjectKey, Map<String, List<String>>> continued = new HashMap<>();
        for (String line : lines) {
            if (line.isBlank()) {
                continue;
            }
            Optional<ConfigObject> header = readHeader(line);
            if (header.isPresent()) {
                key = header.get().key();
                settings = parsed.define(key);
                settings.putAll(header.get().settings());
                continue;
            }
            Setting setting = key == null ? null : readSetting(key, line).orElse(null);
            if (setting == null || isInHeader(key, setting.name())) {
                parsed.otherLines.add(line);
            } else if (isContinued(key, setting.name())) {
                settings.putIfAbsent(setting.name(), ""); // for its place in the order
                continued
                        .computeIfAbsent(key, _ -> new HashMap<>())
                        .computeIfAbsent(setting.name(), _ -> new ArrayList<>())
                        .add(setting.value());
            } else {
                settings.put(setting.name(), setting.value());
            }
        }
        continued.forEach((object, values) ->
                values.forEach((name, parts) ->
                        parsed.objects.get(object).put(name, ValueForm.LINES.join(parts))));
        return parsed;
    }

    @Override
    public void set(
            List<String> lines,
            List<String> model,
            ObjectKey key,
            String setting,
            Optional<String> value) {
        if (blocks(lines, key).isEmpty()) {
            add(lines, model, new ConfigObject(key, Map.of()));
        }
        List<Block> blocks = blocks(lines, key);
        if (blocks.isEmpty()) {
            throw FileForm.cannotHold(key);
        }
        Block last = blocks.getLast();
        if (isInHeader(key, setting)) {
            Map<String, String> inHeader =
                    value.map(text -> Map.of(setting, text)).orElse(Map.of());
            String header = writeHeader(new ConfigObject(key, inHeader));
            lines.set(last.start(), encodedLike(header, List.of(lines.get(last.start()))));
            return;
        }
        List<Integer> present = placesOf(lines, key, setting);
        Map<String, String> kept = spellings(lines, key, setting);
        Map<String, String> spellings = spellings(model, key, setting);
        spellings.putAll(kept);
        List<String> parts = ValueForm.LINES.itemsOf(value);
        if (ValueForm.of(key.kind(), setting) == ValueForm.LINE_SET) {
            parts = inPresentOrder(parts, kept.keySet());
        }
        List<String> earlier =
                Stream.concat(kept.values().stream(), spellings.values().stream()).toList();
        List<String> written = new ArrayList<>();
        for (String part : parts) {
            written.add(
                    spellings.computeIfAbsent(
                            part,
                            next ->
                                    encodedLike(
                                            writeSetting(key, new Setting(setting, next)),
                                            earlier)));
        }
        if (present.isEmpty()) {
            lines.addAll(placeOf(lines, last, setting), written);
        } else {
            replace(lines, present, written);
        }
        if (value.isEmpty() && key.isImplicit()) {
            removeIfBare(lines, key);
        }
    }

    /**
     * A new line in UTF-8, or in Latin-1 if the first of its earlier forms with such characters was
     * read so. Its other items then keep their bytes.
     */
    private static String encodedLike(String line, List<String> earlier) {
        String text = ProxmoxText.decode(line);
        boolean isLatin1 =
                earlier.stream()
                        .filter(StoredItems::hasOtherThanAscii)
                        .findFirst()
                        .filter(bytes -> !Names.isUtf8(bytes))
                        .isPresent();
        return isLatin1 && text.chars().allMatch(character -> character <= 0xff) ? text : line;
    }

    private List<Integer> placesOf(List<String> lines, ObjectKey key, String setting) {
        return blocks(lines, key).stream()
                .flatMap(block -> IntStream.range(block.body(), block.end()).boxed())
                .filter(i -> nameIn(key, lines.get(i)).equals(Optional.of(setting)))
                .toList();
    }

    /** The lines of a setting in their order, by the canonical spelling of their values. */
    private Map<String, String> spellings(List<String> lines, ObjectKey key, String setting) {
        Map<String, String> spellings = new LinkedHashMap<>();
        for (int place : placesOf(lines, key, setting)) {
            String value = readSetting(key, lines.get(place)).orElseThrow().value();
            spellings.putIfAbsent(Spelling.ofLines(key, setting, value), lines.get(place));
        }
        return spellings;
    }

    /** The items of a set: those that stay in the order of the file, and then the new ones. */
    private static List<String> inPresentOrder(List<String> items, Set<String> present) {
        Set<String> ordered = new LinkedHashSet<>(present);
        ordered.retainAll(new HashSet<>(items));
        ordered.addAll(items);
        return List.copyOf(ordered);
    }

    /** Puts lines in the places of others, so that comments between them stay where they are. */
    private static void replace(List<String> lines, List<Integer> places, List<String> written) {
        int common = Math.min(places.size(), written.size());
        lines.addAll(places.getLast() + 1, written.subList(common, written.size()));
        for (int i = places.size() - 1; i >= 0; i--) {
            int place = places.get(i);
            if (i < common) {
                lines.set(place, written.get(i));
            } else {
                lines.remove(place);
            }
        }
    }

    private int placeOf(List<String> lines, Block block, String setting) {
        int place = block.body();
        for (int i = block.body(); i < block.end(); i++) {
            Optional<String> other = nameIn(block.key(), lines.get(i));
            if (other.isPresent()) {
                if (isBefore(setting, other.get())) {
                    return i;
                }
                place = i + 1;
            }
        }
        return place;
    }

    private Optional<String> nameIn(ObjectKey key, String line) {
        return line.isBlank() ? Optional.empty() : readSetting(key, line).map(Setting::name);
    }

    private void removeIfBare(List<String> lines, ObjectKey key) {
        boolean isBare =
                blocks(lines, key).stream()
                        .flatMap(block -> lines.subList(block.body(), block.end()).stream())
                        .allMatch(String::isBlank);
        if (isBare && !headless().equals(Optional.of(key))) {
            remove(lines, key);
        }
    }

    @Override
    public void add(List<String> lines, List<String> model, ConfigObject object) {
        if (headless().equals(Optional.of(object.key()))) {
            return;
        }
        int place = placeOf(lines, object.key());
        if (place < lines.size()) {
            lines.add(place, "");
        }
        List<String> earlier =
                blocks(model, object.key()).stream()
                        .map(block -> model.get(block.start()))
                        .toList();
        lines.add(place, encodedLike(writeHeader(object), earlier));
        if (place > 0 && !lines.get(place - 1).isBlank()) {
            lines.add(place, "");
        }
    }

    /** Above the first block that must follow a new one, and above the comments on that block. */
    private int placeOf(List<String> lines, ObjectKey key) {
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank()
                    && readHeader(lines.get(i)).filter(it -> isBefore(key, it.key())).isPresent()) {
                int place = i;
                while (place > 0 && lines.get(place - 1).strip().startsWith("#")) {
                    place--;
                }
                return place;
            }
        }
        return lines.size();
    }

    @Override
    public void remove(List<String> lines, ObjectKey key) {
        List<Block> blocks = blocks(lines, key);
        for (int i = blocks.size() - 1; i >= 0; i--) {
            Block block = blocks.get(i);
            int end = Math.min(block.end(), lines.size()); // the next block may have taken a line
            List<String> kept = new ArrayList<>(); // comments, which may be about the next block
            for (String line : lines.subList(block.body(), end)) {
                if (line.isBlank() ? !kept.isEmpty() : nameIn(key, line).isEmpty()) {
                    kept.add(line);
                }
            }
            // The last block takes the blank line before it along, unless it has its own.
            int start = block.start();
            boolean isLast = end == lines.size() && !lines.get(end - 1).isBlank();
            if (isLast && kept.isEmpty() && start > 0 && lines.get(start - 1).isBlank()) {
                start--;
            }
            lines.subList(start, end).clear();
            lines.addAll(start, kept);
        }
    }

    private List<Block> blocks(List<String> lines, ObjectKey key) {
        List<Block> blocks = new ArrayList<>();
        Optional<ObjectKey> open = headless();
        int start = 0;
        int body = 0;
        for (int i = 0; i <= lines.size(); i++) {
            Optional<ObjectKey> next =
                    i == lines.size() || lines.get(i).isBlank()
                            ? Optional.empty()
                            : readHeader(lines.get(i)).map(ConfigObject::key);
            if (next.isPresent() || i == lines.size()) {
                if (open.equals(Optional.of(key))) {
                    blocks.add(new Block(key, start, body, i));
                }
                open = next;
                start = i;
                body = i + 1;
            }
        }
        return blocks;
    }
}
