package org.jpmxcfs.fuse.cli.text;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.status.Measured;
import org.jpmxcfs.fuse.status.Quantity;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.fuse.status.Unit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Prints the answer of a command, which is a record: as JSON for programs, and as text for people.
 * They get an aligned line for each value, and then a section for each object, table or list of
 * sentences in it. A number is shown in its unit if its component is {@link Measured}.
 */
public final class Facts {
    private static final String[] SIZES = {"B", "KiB", "MiB", "GiB", "TiB"};

    /** A SHA-256; its first digits are enough to compare two in a table. */
    private static final Pattern HASH = Pattern.compile("([0-9a-f]{12})[0-9a-f]{52}");

    private static final DateTimeFormatter JSON_TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX").withZone(ZoneOffset.UTC);

    private Facts() {}

    /**
     * Prints facts. In JSON, points in time in seconds become text, with the milliseconds beside
     * it.
     */
    public static void print(Record facts, boolean asJson, PrintWriter out) {
        print(StatusJson.tree(facts), asJson, out);
    }

    /** The same of an object that was put together from several records. */
    public static void print(JsonNode object, boolean asJson, PrintWriter out) {
        if (asJson) {
            StatusJson.addMillis(object);
            writeTimes(object);
            printJson(object, out);
        } else {
            print(object, out);
        }
    }

    public static void printJson(JsonNode json, PrintWriter out) {
        json.toPrettyString().lines().forEach(out::println);
    }

    /**
     * Prints a table for people, with a line for each record; nothing without records.
     *
     * @param columns the fields to show; those that no record has are left out
     */
    public static void printTable(List<? extends Record> rows, PrintWriter out, String... columns) {
        if (!rows.isEmpty()) {
            table(rows.stream().map(StatusJson::tree).toList(), List.of(columns)).print(out);
        }
    }

    private static TextTable table(List<ObjectNode> rows, List<String> columns) {
        List<String> known = new ArrayList<>();
        List<String> headings = new ArrayList<>();
        for (String name : columns) {
            Optional<ObjectNode> example =
                    rows.stream().filter(row -> row.hasNonNull(name)).findFirst();
            if (example.isPresent()) {
                known.add(name);
                headings.add(label(name, example.get().get(name)).toUpperCase(Locale.ROOT));
            }
        }
        TextTable table = new TextTable(headings.toArray(String[]::new));
        for (ObjectNode row : rows) {
            table.add(
                    known.stream()
                            .map(name -> text(row.path(name)))
                            .map(cell -> HASH.matcher(cell).replaceFirst("$1"))
                            .toList());
        }
        return table;
    }

    private static void writeTimes(JsonNode json) {
        if (json instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> field : object.properties()) {
                JsonNode value = field.getValue();
                if (Quantity.is(Unit.EPOCH_SECONDS, value)) {
                    field.setValue(
                            StringNode.valueOf(jsonTime(Instant.ofEpochSecond(value.asLong()))));
                }
            }
        }
        json.forEach(Facts::writeTimes);
    }

    /** A point in time for JSON: as in RFC 3339, in UTC, with milliseconds. */
    public static String jsonTime(Instant time) {
        return JSON_TIME.format(time);
    }

    public static String time(Instant time) {
        return TimeText.local(time.toEpochMilli(), ZoneId.systemDefault());
    }

    public static String timeOfMillis(long millis) {
        return time(Instant.ofEpochMilli(millis));
    }

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    /** Prints the values of an object, then its sections. */
    public static void print(JsonNode object, PrintWriter out) {
        int width = widestLabel(object);
        printValues(object, out, "", width);
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (isSection(field.getValue())) {
                out.println();
                out.println(words(field.getKey()));
                printSection(field.getValue(), out, width);
            }
        }
    }

    private static void printSection(JsonNode section, PrintWriter out, int width) {
        if (section.isObject()) {
            printValues(section, out, "  ", width);
        } else if (section.get(0).isObject()) {
            List<ObjectNode> rows = new ArrayList<>();
            section.forEach(row -> rows.add((ObjectNode) row));
            List<String> columns = List.copyOf(rows.get(0).propertyNames());
            table(rows, columns).print(out);
        } else {
            section.forEach(line -> out.println("  " + line.asString("")));
        }
    }

    /** Whether a value is shown below those of one line: an object, objects, or sentences. */
    private static boolean isSection(JsonNode value) {
        return value.isObject()
                || value.path(0).isObject()
                || value.isArray() && value.toString().contains(" ");
    }

    private static void printValues(JsonNode object, PrintWriter out, String indent, int width) {
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (!(isSection(field.getValue()) && indent.isEmpty())) {
                String label = indent + label(field.getKey(), field.getValue());
                out.println(
                        label + " ".repeat(width + 2 - label.length()) + text(field.getValue()));
            }
        }
    }

    private static int widestLabel(JsonNode object) {
        int width = 0;
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            if (field.getValue().isObject()) {
                width = Math.max(width, 2 + widestLabel(field.getValue()));
            } else if (!isSection(field.getValue())) {
                width = Math.max(width, label(field.getKey(), field.getValue()).length());
            }
        }
        return width;
    }

    private static String text(JsonNode value) {
        if (value.isArray() || value.isObject()) {
            List<String> parts = new ArrayList<>();
            value.forEach(part -> parts.add(part.isValueNode() ? plain(part) : part.toString()));
            return parts.isEmpty() ? "-" : String.join(", ", parts);
        }
        return Quantity.unitOf(value)
                .map(unit -> text(value.asLong(), unit))
                .orElseGet(() -> plain(value));
    }

    private static String text(long number, Unit unit) {
        return switch (unit) {
            case BYTES -> size(number);
            case MICROS -> micros(number);
            case MILLIS -> number + " ms";
            case SECONDS -> DurationText.format(number);
            case EPOCH_SECONDS -> time(Instant.ofEpochSecond(number));
            case EPOCH_MILLIS -> timeOfMillis(number);
        };
    }

    /** A measured time with two or three digits; 0 means that there is no measurement. */
    private static String micros(long micros) {
        if (micros < 1_000) {
            return micros == 0 ? "-" : micros + " µs";
        }
        return String.format(Locale.ROOT, micros < 9_950 ? "%.1f ms" : "%.0f ms", micros / 1e3);
    }

    private static String plain(JsonNode value) {
        if (value.isBoolean()) {
            return value.asBoolean() ? "yes" : "no";
        }
        return value.asString("").isEmpty() ? "-" : value.asString();
    }

    /** A number of bytes as people read it: {@code 1.5 MiB}. */
    public static String size(long bytes) {
        double value = bytes;
        int step = 0;
        while (value >= 1024 && step < SIZES.length - 1) {
            value /= 1024;
            step++;
        }
        return step == 0 ? bytes + " B" : String.format(Locale.ROOT, "%.1f %s", value, SIZES[step]);
    }

    /** A name for people, who see the unit beside the number. */
    private static String label(String name, JsonNode value) {
        String suffix = Quantity.unitOf(value).map(Unit::suffix).orElse("");
        return words(
                name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name);
    }

    /** {@code appliedIndex} as {@code applied index}. */
    private static String words(String name) {
        StringJoiner words = new StringJoiner(" ");
        for (String word : name.split("(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])")) {
            words.add(word.toLowerCase(Locale.ROOT));
        }
        return words.toString();
    }
}
