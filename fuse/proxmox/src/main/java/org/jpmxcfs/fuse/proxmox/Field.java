package org.jpmxcfs.fuse.proxmox;

import java.util.List;

/**
 * A named part of a line or of a value, as a reader has found it.
 *
 * @param start the index at which the value begins, so that an edit can replace it in place
 */
public record Field(String name, String value, int start) {
    /** The part of a line between two indexes, without the white space at its ends. */
    static Field stripped(String name, String line, int start, int end) {
        String tail = line.substring(start, end).stripLeading();
        return new Field(name, tail.stripTrailing(), end - tail.length());
    }

    int end() {
        return start + value.length();
    }

    /** A part of the value, between two indexes in it. */
    Field part(int from, int to) {
        return new Field(name, value.substring(from, to), start + from);
    }

    /** The options of the value, if it is a {@link PropertyString}. */
    List<Field> options() {
        return PropertyString.fields(value).stream()
                .map(option -> new Field(option.name, option.value, start + option.start))
                .toList();
    }
}
