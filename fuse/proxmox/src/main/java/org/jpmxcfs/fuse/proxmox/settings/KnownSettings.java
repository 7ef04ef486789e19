package org.jpmxcfs.fuse.proxmox.settings;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringTokenizer;
import java.util.concurrent.ConcurrentHashMap;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;

/**
 * Looks up the rows of {@link SettingTable}. Each command parses the table at startup, so this
 * works without regular expressions, lambdas and I/O.
 */
public final class KnownSettings {
    private static final List<SettingRow> ROWS = parse(SettingTable.ROWS);
    private static final Set<String> BOOLEAN_OPTIONS =
            Set.copyOf(wordsOf(SettingTable.BOOLEAN_OPTIONS));
    private static final Set<String> WITH_DEFAULT = Set.copyOf(wordsOf(SettingTable.WITH_DEFAULT));
    private static final Map<String, List<SettingRow>> BY_NAME = new HashMap<>();

    /** The rows whose names end in a star, the longer of two that overlap first. */
    private static final List<SettingRow> OPEN_ENDED = new ArrayList<>();

    /** Each line of each file asks several times. Files choose the names, so there are limits. */
    private static final Map<String, List<SettingRow>> FOUND = new ConcurrentHashMap<>();

    private static final int FOUND_MAX = 2_048;
    private static final int FOUND_CHARS_MAX = 64;

    static {
        for (SettingRow row : ROWS) {
            if (row.name().endsWith(SettingRow.ANY)) {
                int index = 0;
                while (index < OPEN_ENDED.size()
                        && OPEN_ENDED.get(index).name().length() > row.name().length()) {
                    index++;
                }
                OPEN_ENDED.add(index, row);
            } else {
                BY_NAME.putIfAbsent(row.name(), new ArrayList<>());
                BY_NAME.get(row.name()).add(row);
            }
        }
    }

    private KnownSettings() {}

    /** Identifies the table, so that what was derived with another one can be made again. */
    public static String digest() {
        return Integer.toHexString(Objects.hash(SettingTable.ROWS, SettingTable.BOOLEAN_OPTIONS));
    }

    /** All rows, in the order of the table. */
    public static List<SettingRow> rows() {
        return ROWS;
    }

    /** The row of a setting such as {@code scsi0}; empty if the table has none. */
    public static Optional<SettingRow> find(ObjectKind kind, String setting) {
        for (SettingRow row : rowsFor(setting)) {
            if (row.kinds().contains(kind)) {
                return Optional.of(row);
            }
        }
        return Optional.empty();
    }

    /** The row of a setting, or the default row if the setting is unknown. */
    public static SettingRow of(ObjectKind kind, String setting) {
        return find(kind, setting).orElse(SettingRow.UNKNOWN);
    }

    /** The same for a setting of a guest, be it a VM or a container. */
    public static SettingRow ofGuest(String setting) {
        for (SettingRow row : rowsFor(setting)) {
            if (row.kinds().contains(ObjectKind.VM) || row.kinds().contains(ObjectKind.CONTAINER)) {
                return row;
            }
        }
        return SettingRow.UNKNOWN;
    }

    /**
     * The row that says whether a setting is secret, where its kind is not known. Of several rows
     * it is one with a secret; a row with a star never declares a name harmless.
     */
    public static Optional<SettingRow> ofAnyKind(String setting) {
        Optional<SettingRow> harmless = Optional.empty();
        for (SettingRow row : rowsFor(setting)) {
            if (row.hasSecret()) {
                return Optional.of(row);
            } else if (!row.name().endsWith(SettingRow.ANY)) {
                harmless = Optional.of(row);
            }
        }
        return harmless;
    }

    /** Whether an edit of a setting can take its object from those that use it. */
    public static boolean mayAffectUsers(ObjectKind kind, String setting) {
        SettingRow row = of(kind, setting);
        return row.equals(SettingRow.UNKNOWN) || row.is(Trait.PLACE) || row.is(Trait.AVAILABILITY);
    }

    /** Whether a default takes the place of a setting that is absent, unlike that of a device. */
    public static boolean hasDefault(ObjectKind kind, String setting) {
        SettingRow row = of(kind, setting);
        boolean isNumber = row.is(Trait.INTEGER) || row.is(Trait.DECIMAL);
        return row.form() == ValueForm.BOOLEAN
                || (isNumber && !row.is(Trait.PLACE))
                || WITH_DEFAULT.contains(row.name())
                || defaultOf(kind, setting).isPresent();
    }

    /** The value of that default; empty unless it is certain. */
    public static Optional<String> defaultOf(ObjectKind kind, String setting) {
        return Optional.ofNullable(SettingTable.DEFAULTS.get(kind.label() + " " + setting));
    }

    /** Whether an option inside the value of a setting is a boolean. */
    public static boolean isBooleanOption(SettingRow row, String key) {
        return BOOLEAN_OPTIONS.contains(key)
                || BOOLEAN_OPTIONS.contains(row.name().concat(",").concat(key));
    }

    /** The options of a disk that describe its volume, and that nobody chooses. */
    public static List<String> measuredOptions() {
        return wordsOf(SettingTable.MEASURED_OPTIONS);
    }

    /** For each option inside a value that only fits another one, that other one. */
    public static Map<String, String> coupledOptions() {
        return SettingTable.COUPLED_OPTIONS;
    }

    /** The rows of all kinds that fit a name, the most specific first. */
    private static List<SettingRow> rowsFor(String setting) {
        List<SettingRow> rows = FOUND.get(setting);
        if (rows == null) {
            rows = search(setting);
            if (FOUND.size() < FOUND_MAX && setting.length() <= FOUND_CHARS_MAX) {
                FOUND.put(setting, rows);
            }
        }
        return rows;
    }

    private static List<SettingRow> search(String setting) {
        List<SettingRow> rows = new ArrayList<>();
        if (!setting.endsWith(SettingRow.NUMBER)) {
            rows.addAll(BY_NAME.getOrDefault(setting, List.of()));
        }
        int end = setting.length();
        while (end > 0 && setting.charAt(end - 1) >= '0' && setting.charAt(end - 1) <= '9') {
            end--;
        }
        if (end < setting.length()) {
            String numbered = setting.substring(0, end).concat(SettingRow.NUMBER);
            rows.addAll(BY_NAME.getOrDefault(numbered, List.of()));
        }
        for (SettingRow row : OPEN_ENDED) {
            if (setting.regionMatches(0, row.name(), 0, row.name().length() - 1)) {
                rows.add(row);
            }
        }
        return rows;
    }

    /** Reads a table; throws {@link IllegalArgumentException} with the line that is faulty. */
    static List<SettingRow> parse(String table) {
        List<SettingRow> rows = new ArrayList<>();
        Set<ObjectKind> kinds = Set.of();
        for (StringTokenizer lines = new StringTokenizer(table, "\n"); lines.hasMoreTokens(); ) {
            String line = lines.nextToken();
            try {
                if (line.startsWith("[")) {
                    kinds = kindsOf(wordsOf(line.substring(1, line.length() - 1)));
                } else {
                    rows.add(SettingRow.parse(kinds, wordsOf(line)));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(e.getMessage() + ", in the row: " + line, e);
            }
        }
        return List.copyOf(rows);
    }

    private static Set<ObjectKind> kindsOf(List<String> labels) {
        Set<ObjectKind> kinds = EnumSet.noneOf(ObjectKind.class);
        boolean isOfSections = labels.equals(List.of("sections"));
        for (ObjectKind kind : ObjectKind.values()) {
            if (isOfSections ? kind.isSection() : labels.contains(kind.label())) {
                kinds.add(kind);
            }
        }
        if (kinds.size() < labels.size()) {
            throw new IllegalArgumentException("unknown kind");
        }
        return Collections.unmodifiableSet(kinds);
    }

    private static List<String> wordsOf(String text) {
        List<String> words = new ArrayList<>();
        for (StringTokenizer next = new StringTokenizer(text); next.hasMoreTokens(); ) {
            words.add(next.nextToken());
        }
        return words;
    }
}
