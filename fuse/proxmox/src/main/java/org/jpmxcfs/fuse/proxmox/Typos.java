package org.jpmxcfs.fuse.proxmox;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;

/** Distinguishes a misspelled keyword from one that a newer Proxmox may have introduced. */
public final class Typos {
    private static final Pattern WORD = Pattern.compile("[A-Za-z][\\w-]*+");

    private Typos() {}

    /** Whether it is a word that is more than one edit away from each known one, in any case. */
    static boolean isNew(String word, Collection<String> known) {
        String lower = word.toLowerCase(Locale.ROOT);
        return WORD.matcher(word).matches() && known.stream().noneMatch(it -> isNear(lower, it));
    }

    /** The known name from which an unknown one is one edit away, in any case. */
    static Optional<String> meantBy(String name, List<String> known) {
        String lower = name.toLowerCase(Locale.ROOT);
        return known.contains(name)
                ? Optional.empty()
                : known.stream()
                        .filter(it -> isNear(lower, it.toLowerCase(Locale.ROOT)))
                        .findFirst();
    }

    /** Whether a name is unknown, and one edit away from a known setting of this kind. */
    public static boolean isMisspelledSetting(ObjectKind kind, String name) {
        String number = name.replaceAll("\\D", "");
        return KnownSettings.find(kind, name).isEmpty()
                && KnownSettings.rows().stream()
                        .filter(row -> row.kinds().contains(kind))
                        .map(row -> row.name().replace(SettingRow.NUMBER, number))
                        .anyMatch(known -> isNear(name.toLowerCase(Locale.ROOT), known));
    }

    /** An edit adds, drops or replaces a character, or swaps two neighbours. */
    private static boolean isNear(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int start = 0;
        while (start < shorter && one.charAt(start) == other.charAt(start)) {
            start++;
        }
        int tail = 0;
        while (start + tail < shorter
                && one.charAt(one.length() - 1 - tail) == other.charAt(other.length() - 1 - tail)) {
            tail++;
        }
        String own = one.substring(start, one.length() - tail);
        String expected = other.substring(start, other.length() - tail);
        return (own.length() <= 1 && expected.length() <= 1)
                || (own.length() == 2
                        && new StringBuilder(own).reverse().toString().equals(expected));
    }
}
