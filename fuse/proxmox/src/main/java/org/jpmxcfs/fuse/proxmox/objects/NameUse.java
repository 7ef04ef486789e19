package org.jpmxcfs.fuse.proxmox.objects;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.FirewallLine;
import org.jpmxcfs.fuse.proxmox.Subnet;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange.Effect;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow.Trait;
import org.jpmxcfs.fuse.proxmox.settings.ValueForm;

/**
 * A word that an edit adds or removes, and that may be the name of another object.
 *
 * <p>No table says which setting refers to what. Every word counts, except where it is known to be
 * no reference. So a setting of a newer Proxmox is covered, at the price of chance matches.
 *
 * @param user the object whose id or setting has the word
 * @param setting empty if the word is part of the id, as a user is in that of a permission
 * @param name in lower case for a firewall, which ignores case
 */
public record NameUse(ObjectKey user, String setting, String name, boolean isAdded) {
    /** A value, an item of a list, or with its equals sign the key of an option. */
    private static final Pattern WORD = Pattern.compile("[^\\s,;=+|]+=?");

    /** A firewall's name with its scope, or one of the IP sets that SDN derives from a VNet. */
    private static final Pattern SCOPED =
            Pattern.compile("!?((?:dc|guest)/.+)|!?sdn/([^-]+)-.+|!?(.*)");

    /** As in {@code joe@corp!ci}, and in the deepest pool. */
    private static final int PARTS_MAX = 3;

    /** The words that an edit adds and removes. Snapshots only repeat those of their guest. */
    public static List<NameUse> in(ObjectChange edit) {
        ObjectKey key = edit.key();
        List<NameUse> uses = new ArrayList<>();
        if (key.isSnapshot()) {
            return uses;
        }
        boolean grows = edit.effect() == Effect.ADDED;
        for (SettingChange setting : edit.settings()) {
            Set<String> added = wordsIn(key, setting.name(), setting.added());
            Set<String> removed = wordsIn(key, setting.name(), setting.removed());
            added.stream()
                    .filter(word -> !removed.contains(word) || key.kind() == ObjectKind.PERMISSION)
                    .forEach(word -> uses.add(new NameUse(key, setting.name(), word, true)));
            removed.stream()
                    .filter(word -> !added.contains(word))
                    .forEach(word -> uses.add(new NameUse(key, setting.name(), word, false)));
            grows |= key.isImplicit() && !setting.added().isEmpty();
        }
        for (String word : wordsInId(key)) {
            uses.add(new NameUse(key, "", word, grows));
        }
        return uses;
    }

    /** The edits of objects that have a name. Each alias of a firewall counts as an object. */
    public static List<ObjectChange> ofNamedObjects(List<ObjectChange> edits) {
        return edits.stream().flatMap(edit -> ofNamedObjects(edit).stream()).toList();
    }

    private static List<ObjectChange> ofNamedObjects(ObjectChange edit) {
        ObjectKey key = edit.key();
        if (!key.kind().isFirewall() || !key.section().equals(FirewallLine.ALIASES)) {
            boolean isPartOfGuest = key.kind().isGuest() && !key.section().isEmpty();
            return key.isImplicit() || isPartOfGuest ? List.of() : List.of(edit);
        }
        List<ObjectChange> aliases = new ArrayList<>();
        for (SettingChange alias : edit.settings()) {
            Effect effect = alias.after().isEmpty() ? Effect.REMOVED : Effect.CHANGED;
            aliases.add(
                    new ObjectChange(
                            key.withSection("alias " + alias.name().toLowerCase(Locale.ROOT)),
                            alias.before().isEmpty() ? Effect.ADDED : effect,
                            List.of(alias)));
        }
        return aliases;
    }

    /** The words by which others refer to one of {@link #ofNamedObjects}. */
    public static List<String> namesOf(ObjectKey key) {
        String whole =
                key.kind().isFirewall() ? key.section().toLowerCase(Locale.ROOT) : key.name();
        String id = whole.substring(whole.lastIndexOf(' ') + 1);
        return switch (key.kind()) {
            case CLUSTER_FIREWALL -> List.of(id, "dc/" + id);
            case GUEST_FIREWALL -> List.of(id, "guest/" + id);
            case HA_RESOURCE -> List.of("vm:" + id, "ct:" + id);
            case CPU_MODEL -> List.of("custom-" + id);
            default -> List.of(id);
        };
    }

    /** Whether an object of this name is visible to the user, and is not the user itself. */
    public boolean mayMean(ObjectKey object) {
        boolean isOwn = object.kind() == user.kind() && object.name().equals(user.name());
        if (object.kind() == ObjectKind.CLUSTER_FIREWALL) {
            return user.kind().isFirewall();
        }
        return object.kind().isFirewall() == isOwn;
    }

    /** Whether a version of the user's file has the word in this place. */
    public boolean isIn(ObjectFile file) {
        return setting.isEmpty()
                ? file.find(user).isPresent()
                : file.find(user)
                        .flatMap(object -> object.setting(setting))
                        .map(ValueForm.of(user.kind(), setting)::items)
                        .filter(items -> wordsIn(user, setting, items).contains(name))
                        .isPresent();
    }

    private static Set<String> wordsInId(ObjectKey key) {
        Set<String> words = new LinkedHashSet<>();
        if (key.kind().isGuest() || key.kind() == ObjectKind.FILE) {
            return words;
        }
        addWords(key.name(), words);
        words.remove(key.name());
        words.removeIf(NameUse::isNumber);
        key.guest().ifPresent(id -> words.add(Long.toString(id)));
        if (key.kind() == ObjectKind.SUBNET) {
            Subnet.of(key.name()).ifPresent(subnet -> addWords(subnet.zone(), words));
        } else if (key.kind() == ObjectKind.VNET_FIREWALL) {
            words.add(key.name());
        }
        return words;
    }

    private static Set<String> wordsIn(ObjectKey key, String setting, List<String> items) {
        ObjectKind kind = key.kind();
        Set<String> words = new LinkedHashSet<>();
        if (items.isEmpty() || KnownSettings.of(kind, setting).is(Trait.FREE_TEXT)) {
            return words;
        }
        for (String item : items) {
            addWords(
                    kind.isFirewall() ? item.split("#", 2)[0].toLowerCase(Locale.ROOT) : item,
                    words);
        }
        if (kind == ObjectKind.PERMISSION) {
            addWords(setting, words); // the role
        }
        // Sizes, ports and tags look like the ids of guests.
        if (kind.isGuest()
                || kind.isFirewall()
                || KnownSettings.find(kind, setting)
                        .filter(row -> row.referent().isEmpty() && !row.form().isSet())
                        .isPresent()) {
            words.removeIf(NameUse::isNumber);
        }
        return words;
    }

    private static void addWords(String text, Set<String> words) {
        Matcher word = WORD.matcher(text);
        while (word.find()) {
            Matcher scoped = SCOPED.matcher(word.group());
            if (word.group().endsWith("=") || !scoped.matches()) {
                continue;
            }
            if (scoped.group(1) != null) {
                words.add(scoped.group(1));
            } else {
                addParts(scoped.group(scoped.group(2) != null ? 2 : 3), words);
            }
        }
    }

    /** Of {@code /pool/a/b} these are among others a, a/b and b. A user needs its realm. */
    private static void addParts(String word, Set<String> words) {
        for (int start = 0; start < word.length(); start++) {
            if (start > 0 && ":/@".indexOf(word.charAt(start - 1)) < 0) {
                continue;
            }
            int count = 0;
            for (int end = start + 1; end <= word.length() && count < PARTS_MAX; end++) {
                if (end == word.length() || ":/!".indexOf(word.charAt(end)) >= 0) {
                    words.add(word.substring(start, end));
                    count++;
                }
            }
        }
    }

    private static boolean isNumber(String word) {
        return word.chars().allMatch(Character::isDigit);
    }
}
