package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads values that consist of options, such as {@code local:vm-100-disk-0,size=32G}. */
public final class PropertyString {
    private PropertyString() {}

    /** The options of a value in their order. The one without a key has the empty key. */
    public static Map<String, String> options(String value) {
        Map<String, String> options = new LinkedHashMap<>();
        for (Field option : fields(value)) {
            options.merge(option.name(), option.value(), (earlier, next) -> earlier + "," + next);
        }
        return options;
    }

    /** The options of a value with their positions in it, also those that repeat a key. */
    public static List<Field> fields(String value) {
        List<Field> fields = new ArrayList<>();
        int start = 0;
        for (String option : value.split(",", -1)) {
            int equals = option.indexOf('=');
            String key = option.substring(0, Math.max(0, equals));
            fields.add(new Field(key, option.substring(equals + 1), start + equals + 1));
            start += option.length() + 1;
        }
        return fields;
    }

    /** Whether a value has a boolean option with this state. */
    public static boolean has(String value, String key, boolean state) {
        return booleanOf(options(value).getOrDefault(key, "")).equals(Optional.of(state));
    }

    /** The boolean that a word spells for Proxmox; empty for any other word. */
    public static Optional<Boolean> booleanOf(String word) {
        return switch (word.toLowerCase(Locale.ROOT)) {
            case "1", "on", "yes", "true" -> Optional.of(true);
            case "0", "off", "no", "false" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
