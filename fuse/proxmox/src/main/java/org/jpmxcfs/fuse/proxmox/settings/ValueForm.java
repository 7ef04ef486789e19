package org.jpmxcfs.fuse.proxmox.settings;

import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** How the value of a setting consists of items. The items of a set are sorted. */
public enum ValueForm {
    /** One item. */
    TEXT("\n"),
    /** One item that Proxmox accepts in several spellings, such as {@code 1} and {@code yes}. */
    BOOLEAN("\n"),
    /** One item that is a property string, such as {@code local:vm-100-disk-0,size=32G}. */
    OPTIONS("\n"),
    /** Items without an order, which Proxmox may shuffle at each save; between commas. */
    SET(","),
    /** A set between semicolons. */
    TAGS(";"),
    /** A set with a line for each item, such as the members of an IP set. */
    LINE_SET("\n"),
    /** A line for each item, in an order that matters, such as the rules of a firewall. */
    LINES("\n");

    private static final Pattern SEPARATORS = Pattern.compile("[,;\\s]+");

    private final String separator;

    ValueForm(String separator) {
        this.separator = separator;
    }

    public static ValueForm of(ObjectKind kind, String setting) {
        return KnownSettings.of(kind, setting).form();
    }

    /** Whether a value may have several items. */
    public boolean hasItems() {
        return isSet() || this == LINES;
    }

    /** Whether it has items whose order does not count. */
    public boolean isSet() {
        return this == SET || this == TAGS || this == LINE_SET;
    }

    /** Whether each item is a line of the file. */
    public boolean hasLines() {
        return this == LINES || this == LINE_SET;
    }

    public List<String> items(String value) {
        return switch (this) {
            case TEXT, BOOLEAN, OPTIONS -> List.of(value);
            case SET, TAGS ->
                    SEPARATORS.splitAsStream(value).filter(item -> !item.isEmpty()).toList();
            case LINES, LINE_SET -> List.of(value.split("\n", -1));
        };
    }

    /** The items of a value; none if it is absent. */
    public List<String> itemsOf(Optional<String> value) {
        return value.map(this::items).orElse(List.of());
    }

    /** The value that consists of these items. */
    public String join(List<String> items) {
        return String.join(separator, isSet() ? new TreeSet<>(items) : items);
    }
}
