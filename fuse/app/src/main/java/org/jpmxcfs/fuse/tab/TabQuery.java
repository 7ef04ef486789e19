package org.jpmxcfs.fuse.tab;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jpmxcfs.fuse.history.change.RowSearch;

/**
 * Selects the changes of one tab. 0 and the empty text stand for no limit.
 *
 * @param guest the id of a guest that exists
 * @param user a part of the name that the tab shows
 * @param setting a part of the name of a setting
 * @param since in seconds since 1970, as {@code until}
 * @param before only changes with a lower number
 * @param destroyed only the destructions of guests
 * @param limit how many changes
 * @param search the words of a {@link RowSearch}
 * @param kinds labels of kinds of objects
 * @param marked only rows with a mark
 */
public record TabQuery(
        long guest,
        String node,
        String user,
        String setting,
        long since,
        long until,
        long before,
        boolean destroyed,
        int limit,
        String search,
        List<String> kinds,
        boolean marked) {
    private static final int LIMIT_DEFAULT = 50;
    private static final int LIMIT_MAX = 200;

    public TabQuery {
        node = Objects.requireNonNullElse(node, "");
        user = Objects.requireNonNullElse(user, "");
        setting = Objects.requireNonNullElse(setting, "");
        limit = limit <= 0 ? LIMIT_DEFAULT : Math.min(limit, LIMIT_MAX);
        search = Objects.requireNonNullElse(search, "");
        kinds = Objects.requireNonNullElse(kinds, List.of());
    }

    /** Whether it selects by what a change has written. */
    boolean isByContent() {
        return !search.isBlank() || !setting.isEmpty() || !kinds.isEmpty() || marked;
    }

    boolean wantsKind(String label) {
        return kinds.isEmpty() || kinds.contains(label);
    }

    boolean wantsUser(String shown) {
        return contains(shown, user);
    }

    boolean wantsSetting(String name) {
        return contains(name, setting);
    }

    boolean wantsTime(long seconds) {
        return until == 0 || seconds <= until;
    }

    private static boolean contains(String text, String part) {
        return text.toLowerCase(Locale.ROOT).contains(part.toLowerCase(Locale.ROOT));
    }
}
