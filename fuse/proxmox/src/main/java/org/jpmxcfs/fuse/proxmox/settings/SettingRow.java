package org.jpmxcfs.fuse.proxmox.settings;

import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What is known about one setting: a row of {@link SettingTable}.
 *
 * @param name as in the table, such as {@code scsi[n]}
 * @param defaultKey of a property string: the option that may be written without its key, or ""
 * @param attributes its words of the form {@code KEY=VALUE}
 */
public record SettingRow(
        Set<ObjectKind> kinds,
        String name,
        ValueForm form,
        String defaultKey,
        Audience audience,
        Set<Trait> traits,
        Map<String, String> attributes,
        Optional<Referent> referent) {

    /** Ends the name of a row for numbered settings. */
    public static final String NUMBER = "[n]";

    /** Ends the name of a row for all settings that begin alike. */
    static final String ANY = "*";

    private static final Set<String> ATTRIBUTES =
            Set.of("mask", "needs", "unless", "weak", "weak-option");

    /** In a list of weak values, stands for a setting or option that is absent. */
    private static final String UNSET = "unset";

    /** The default for settings that have no row. */
    static final SettingRow UNKNOWN = parse(Set.of(), List.of(ANY, "text", "shell"));

    /** Who may see a value. Each includes the audiences before it. */
    public enum Audience {
        /** Nobody. */
        SECRET,
        /** Commands on the node, where a mistake can be redacted. */
        SHELL,
        /** The users of the History tab who may read the object. */
        TAB,
        /** Also syslog, mail and the subjects of commits. Never for free text. */
        ALL
    }

    public enum Trait {
        /** Proxmox notes it for itself, so an old value is never written back. */
        STATE,
        /** Tasks change it as a side effect, which is no edit. */
        ROUTINE,
        /** Proxmox chooses the value when it creates or restores a guest. */
        GENERATED,
        /** A device of a guest that is no disk. */
        DEVICE,
        /** A device that holds a volume, the image of a CD or a path of the host. */
        DISK,
        /** Proxmox sorts the options of this device at each save, and not only at an edit. */
        SORTED,
        /** Its options are one policy, so two values are never merged. */
        INDIVISIBLE,
        /** Without an item in this set, the object is invalid or has a default. */
        NEVER_EMPTY,
        /** It is for people, so it neither refers nor matters to any object. */
        FREE_TEXT,
        /** It says where the object's data are, or what the object is connected to. */
        PLACE,
        /** It says whether, where or for what the object may be used. */
        AVAILABILITY,
        /** Of a storage: the API edits it, and its plugin then rewrites no secret. */
        ADJUSTABLE,
        /** Its value is a whole number, which {@code check} verifies. */
        INTEGER,
        /** The same with an optional fraction. */
        DECIMAL,
        /** In {@code user.cfg}, its value has percent escapes. */
        ESCAPED,
        /** The API accepts it from root@pam only. */
        ROOT_ONLY
    }

    /**
     * What a value names, in the words of the table.
     *
     * @param target such as {@code node} or {@code storage}
     * @param place {@code list} if the value is a name or a list of names
     */
    public record Referent(String target, String place, String ifGone) {}

    /** Reads the words of a row; throws {@link IllegalArgumentException} for an unknown one. */
    static SettingRow parse(Set<ObjectKind> kinds, List<String> words) {
        int arrow = words.indexOf("->");
        int end = arrow < 0 ? words.size() : arrow;
        if (end < 3) {
            throw new IllegalArgumentException("a row needs a name, a form and an audience");
        }
        Set<Trait> traits = EnumSet.noneOf(Trait.class);
        Map<String, String> attributes = new HashMap<>();
        for (String word : words.subList(3, end)) {
            int equals = word.indexOf('=');
            if (equals > 0 && ATTRIBUTES.contains(word.substring(0, equals))) {
                attributes.put(word.substring(0, equals), word.substring(equals + 1));
            } else {
                traits.add(Trait.valueOf(constantOf(word)));
            }
        }
        String[] form = words.get(1).split(":", 2);
        return new SettingRow(
                kinds,
                words.get(0),
                ValueForm.valueOf(constantOf(form[0])),
                form.length > 1 ? form[1] : "",
                Audience.valueOf(constantOf(words.get(2))),
                Set.copyOf(traits),
                Map.copyOf(attributes),
                arrow < 0
                        ? Optional.empty()
                        : Optional.of(referentIn(words.subList(arrow + 1, words.size()))));
    }

    private static Referent referentIn(List<String> words) {
        String place = "list";
        String ifGone = "keep";
        if (words.size() % 2 == 0) {
            throw new IllegalArgumentException("a word is missing behind the arrow");
        }
        for (int i = 1; i < words.size(); i += 2) {
            switch (words.get(i)) {
                case "in" -> place = words.get(i + 1);
                case "else" -> ifGone = words.get(i + 1);
                default -> throw new IllegalArgumentException("unknown word " + words.get(i));
            }
        }
        return new Referent(words.getFirst(), place, ifGone);
    }

    /** The name of the constant of an enum for which a word of the table stands. */
    public static String constantOf(String word) {
        return word.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    public boolean is(Trait trait) {
        return traits.contains(trait);
    }

    public boolean isShownTo(Audience reader) {
        return audience.compareTo(reader) >= 0;
    }

    /** Whether its value is a secret, or has a part that is one. */
    public boolean hasSecret() {
        return audience == Audience.SECRET || secretPart().isPresent();
    }

    /** Names the part of the value that is secret, if only a part is. */
    public Optional<String> secretPart() {
        return Optional.ofNullable(attributes.get("mask"));
    }

    /** The setting that a request to the API has to send along with this one. */
    public Optional<String> needs() {
        return Optional.ofNullable(attributes.get("needs"));
    }

    /** The option inside the value that {@link #isWeak} is about; empty for the whole value. */
    public Optional<String> protectiveOption() {
        return Optional.ofNullable(attributes.get("weak-option"));
    }

    /** Whether a value, or its absence, turns off the protection that this setting gives. */
    public boolean isWeak(Optional<String> value) {
        String weak = attributes.get("weak");
        return weak != null && List.of(weak.split(",", -1)).contains(value.orElse(UNSET));
    }

    /** The value of an absent boolean option; only that of the protective one is known. */
    public Optional<String> defaultOfOption(String option) {
        return protectiveOption().equals(Optional.of(option))
                ? Optional.of(isWeak(Optional.empty()) ? "0" : "1")
                : Optional.empty();
    }

    /** Whether the API accepts a value from root@pam only. */
    public boolean needsRoot(String value) {
        String unless = attributes.get("unless");
        List<String> exceptions = unless == null ? List.of() : List.of(unless.split(",", -1));
        return is(Trait.ROOT_ONLY)
                && Collections.disjoint(exceptions, List.of(value.split("[,=]", -1)));
    }

    /** Whether a key names the default option. Disks take both of Proxmox's words for it. */
    public boolean isDefaultKey(String key) {
        return key.isEmpty()
                || key.equals(defaultKey)
                || (is(Trait.DISK) && (key.equals("file") || key.equals("volume")));
    }
}
