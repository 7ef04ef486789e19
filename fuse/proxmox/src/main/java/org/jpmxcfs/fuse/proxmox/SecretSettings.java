package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.settings.KnownSettings;
import org.jpmxcfs.fuse.proxmox.settings.SettingRow;
import org.jpmxcfs.log.model.Names;

/**
 * Finds and masks the secrets in files that are not secret as a whole.
 *
 * <p>The row of a setting in {@link KnownSettings} decides. Plugins and scripts choose their own
 * names, so any other setting, and an option inside a value, is secret if its name contains a word
 * such as "pass" or "key". The password in a URL and a private key are secret, too. All lines of a
 * private key count as one {@link #lines line}.
 *
 * <p>Lines are recognized by their form and not by the path of their file, because temporary files
 * and an administrator's copies hold the same secrets. The text of a file has one character for
 * each byte, see {@link Names}.
 */
public final class SecretSettings {
    /** What stands in the place of a secret. Proxmox's API shows the same. */
    public static final String MASK = "**********";

    private static final List<String> SECRET_WORDS =
            List.of(
                    "pass pwd secret token key psk credential header authorization community"
                            .split(" ", -1));

    /** Words that only look secret, and names of the place where a secret is kept. */
    private static final Pattern EXCEPTION =
            Pattern.compile(
                    "key(?:board|ring|stone)|(?:ssh|cert|pub|public[_-])key|passthr|bypass"
                            + "|^.*(?:file|path)$");

    private static final Pattern FLAG = Pattern.compile("0|1|on|off|yes|no|true|false");

    /** Corosync's settings named "token" are times. */
    private static final Pattern MILLIS = Pattern.compile("\\d{1,6}");

    /** The secret parts of values that rows name. A label identifies a repeated setting. */
    private static final Map<String, Pattern> PARTS =
            Map.of(
                    "variable", part("(?<label>[\\w.-]+=)?+(?<secret>.+)"),
                    // The marks "x" and "x!TYPE" only say that priv/tfa.cfg has a user's keys.
                    "keys", part("(?<label>)(?!x(?:!|$))(?<secret>.+)"),
                    "proxy-password", part("(?<label>)(?:\\w+://)?[^:/@]*:(?!//)(?<secret>.+)@"),
                    "url-path", part("(?<label>)(?:\\w+://[^/?]*+[/?]?)?+(?<secret>.+)"),
                    "header", part("(?<label>name=[^,]*,value=)?+(?<secret>.+)"));

    /** The options in which QEMU's arguments carry a secret object or a file for the guest. */
    private static final Pattern OF_QEMU = Pattern.compile("data|string");

    /** The beginnings of lines with a setting, also of those that were commented out. */
    private static final List<Pattern> SETTINGS =
            List.of(
                    // A guest, the datacenter, a script; user.cfg only declares its tokens.
                    Pattern.compile("[#\\s]*+(?!token:[^\\s:]+!)(?<name>[\\w.-]++)\\s*+[:=]\\s*+"),
                    // Ceph allows spaces in a name.
                    Pattern.compile("[#;\\s]*+(?<name>[\\w .-]++)(?<= )=\\s*+"),
                    // A property in a section.
                    Pattern.compile(
                            "(?:\\s++#?|#\\s++#?(?=[a-z]))(?<name>\\w[\\w.-]*+)\\s++(?!=\\s)"),
                    // A setting without its colon or its indentation. Sentences look similar.
                    Pattern.compile("(?<name>[\\w.-]++)(?<=password)\\s++(?![:=]\\s)"),
                    Pattern.compile(
                            "(?i)(?<name>[\\w.-]++)(?<=password|passwd|secret|token|\\bkey|_key|apikey)"
                                    + "\\s++(?=[^\\s:=]\\S*+\\s*+$)"));

    /** What names a line that is no setting, such as a device in {@code ha/fence.cfg}. */
    private static final Pattern FIRST_WORDS = Pattern.compile("\\w++ ++[\\w.-]++(?= )");

    /** A user with the keys of a second factor, as old versions of Proxmox kept them. */
    private static final Pattern USER =
            Pattern.compile(
                    "\\s*+(?<name>user:[^:]*):(?:[^:]*:){5}(?<comment>[^:]*):(?<keys>[^:]*)");

    /** {@code name=}, {@code name: }, {@code "name":} or {@code -name }; a note escapes colons. */
    private static final Pattern OPTION =
            Pattern.compile(
                    "(?<![\\w.-])(?=(?<name>[\\w.-]++))"
                            + "(?:[\\w.-]++(?:=|: |%3A |\":)\\s*+|--?[\\w.-]++ \\s*+(?!-))");

    /** A secret may contain commas and spaces, so it ends only where the next option begins. */
    private static final Pattern NEXT_OPTION =
            Pattern.compile("[,;&\\s](?:[\\w.-]++=|\\s?\"[\\w.-]++\":)|\\s--?[a-z]");

    /** What tells an option from others of its name, as in {@code secret,id=sec0,data=...}. */
    private static final Pattern ID = Pattern.compile("\\b(?:id|name)=[^,\\s]++(?=\\S*+$)");

    private static final int ID_DISTANCE_MAX = 100;

    /** libiscsi separates the password by a percent sign. */
    private static final Pattern URL_PASSWORD =
            Pattern.compile("//[^:%/@\\s]*+(?::|%3A|%)(?<secret>[^/\\s]+)@");

    private static final String KEY_START = "-----BEGIN";

    /**
     * A private key in PEM, also in a note or a JSON string. The secret is its mask, or ends with
     * the closing line, or is what remains of a key that was cut off.
     */
    private static final Pattern PRIVATE_KEY =
            Pattern.compile(
                    KEY_START
                            + "[\\w ]{1,30}PRIVATE KEY(?: BLOCK)?-----(?<secret>"
                            + Pattern.quote(MASK)
                            + "|(?s:(?!-----BEGIN).)*?-----END[\\w ]*+-----"
                            + "|(?:[#\\s]*+[\\w+/=%\\\\]{20,}+)++)");

    /**
     * The place of a secret in a line.
     *
     * @param name tells it from the other secrets of its section, as far as names can
     * @param end the index after its last character
     */
    public record Place(String name, int start, int end) {}

    private SecretSettings() {}

    private static Pattern part(String form) {
        return Pattern.compile(form, Pattern.DOTALL);
    }

    /** Whether this value of the setting {@code name} is or contains a secret. */
    public static boolean isSecret(String name, String value) {
        return !maskedValue(name, value).equals(value);
    }

    /** The value of the setting {@code name}, with {@link #MASK} in the place of each secret. */
    public static String maskedValue(String name, String value) {
        return withMasks(value, line -> inValue(name, line));
    }

    /** The text of a file, with {@link #MASK} in the place of each secret. */
    public static String masked(String text) {
        return withMasks(text, SecretSettings::placesIn);
    }

    /** The content of a file, with {@link #MASK} in the place of each secret. */
    public static byte[] masked(byte[] content) {
        return Names.toBytes(masked(Names.ofBytes(content)));
    }

    /** Whether a text holds a private key. A certificate and a public key are no secrets. */
    public static boolean hasPrivateKey(String text) {
        return text.contains(KEY_START) && PRIVATE_KEY.matcher(text).find();
    }

    /** Whether a line of a file has a secret. */
    public static boolean hasSecret(String line) {
        return !placesIn(line).isEmpty();
    }

    /**
     * The lines of a text, each with its end. The swap file of an editor ends lines with zeros. A
     * line goes on to the end of a private key that begins in it.
     */
    public static List<String> lines(String text) {
        List<String> lines = new ArrayList<>();
        Matcher key = PRIVATE_KEY.matcher(text);
        boolean hasKey = text.contains(KEY_START) && key.find();
        for (int start = 0, end; start < text.length(); start = end) {
            end = endOfLine(text, start);
            for (; hasKey && key.start() < end; hasKey = key.find()) {
                end = endOfLine(text, key.end());
            }
            end = Math.min(end + 1, text.length());
            lines.add(text.substring(start, end));
        }
        return lines;
    }

    /** One of {@link #lines} without its end. */
    public static String withoutEnd(String line) {
        return line.endsWith("\n") || line.endsWith("\0")
                ? line.substring(0, line.length() - 1)
                : line;
    }

    /** The secrets in one line of a file, from left to right. A mask counts as a secret. */
    public static List<Place> placesIn(String line) {
        Matcher user = USER.matcher(line);
        if (user.lookingAt()) {
            return Stream.of("comment", "keys").flatMap(field -> inField(user, field)).toList();
        }
        List<Place> places = new ArrayList<>();
        Matcher words = FIRST_WORDS.matcher(line);
        String name = words.lookingAt() ? words.group() : "";
        for (Pattern form : SETTINGS) {
            Matcher setting = form.matcher(line);
            if (setting.lookingAt()) {
                name = setting.group("name").strip();
                addSetting(name, line, setting.end(), places);
            }
        }
        addOptions(name, line, places);
        return disjoint(places);
    }

    private static Stream<Place> inField(Matcher user, String field) {
        String name = user.group("name") + " ";
        int offset = user.start(field);
        return inValue(field, user.group(field)).stream()
                .map(place ->
                        new Place(name + place.name, offset + place.start, offset + place.end));
    }

    private static List<Place> inValue(String name, String value) {
        List<Place> places = new ArrayList<>();
        addSetting(name, value, 0, places);
        addOptions(name, value, places);
        return disjoint(places);
    }

    private static void addSetting(String name, String line, int start, List<Place> places) {
        int end = withoutBlanks(line, start, line.length());
        Optional<SettingRow> row = KnownSettings.ofAnyKind(name);
        Optional<Pattern> part = row.flatMap(SettingRow::secretPart).map(PARTS::get);
        if (part.isPresent()) {
            Matcher value = part.get().matcher(line).region(start, end);
            if (value.lookingAt()) {
                String label = value.group("label") == null ? "" : value.group("label");
                places.add(
                        new Place(name + " " + label, value.start("secret"), value.end("secret")));
            }
        } else if (row.map(SettingRow::hasSecret).orElseGet(() -> isSecretName(name))
                && !isPlain(name, line.substring(start, end))) {
            places.add(new Place(name, start, end));
        }
    }

    private static void addOptions(String setting, String line, List<Place> places) {
        // The search for options is slow, and few lines need it.
        boolean mayHaveSecret = setting.equals("args") || hasSecretWord(line);
        Matcher option = OPTION.matcher(line);
        for (int from = 0; mayHaveSecret && option.find(from); ) {
            String name = option.group("name");
            int start = option.end();
            from = start;
            if (isSecretName(name) || (setting.equals("args") && OF_QEMU.matcher(name).matches())) {
                Place place = optionValue(idBefore(line, option.start()) + name, line, start);
                if (!isPlain(name, line.substring(place.start, place.end))) {
                    places.add(new Place(setting + " " + place.name, place.start, place.end));
                    from = place.end;
                }
            }
        }
        Matcher key = PRIVATE_KEY.matcher(line);
        for (boolean mayHaveKey = line.contains(KEY_START); mayHaveKey && key.find(); ) {
            places.add(new Place("private key", key.start("secret"), key.end("secret")));
        }
        Matcher url = URL_PASSWORD.matcher(line);
        int slashes = line.indexOf("//");
        for (boolean isFound = slashes >= 0 && url.find(slashes); isFound; isFound = url.find()) {
            places.add(new Place(setting + " //", url.start("secret"), url.end("secret")));
        }
    }

    private static Place optionValue(String name, String line, int start) {
        if (line.startsWith("\"", start) || line.startsWith("'", start)) {
            int end = start + 1;
            while (end < line.length() && line.charAt(end) != line.charAt(start)) {
                end += line.charAt(end) == '\\' ? 2 : 1;
            }
            return new Place(name, start + 1, Math.min(end, line.length()));
        }
        Matcher next = NEXT_OPTION.matcher(line);
        int limit = next.find(start) ? next.start() : line.length();
        return new Place(name, start, withoutBlanks(line, start, limit));
    }

    private static String idBefore(String line, int option) {
        Matcher id = ID.matcher(line).region(Math.max(0, option - ID_DISTANCE_MAX), option);
        return id.find() ? id.group() + " " : "";
    }

    private static boolean isSecretName(String name) {
        return hasSecretWord(name)
                && hasSecretWord(EXCEPTION.matcher(name.toLowerCase(Locale.ROOT)).replaceAll(" "))
                && KnownSettings.ofAnyKind(name).map(SettingRow::hasSecret).orElse(true);
    }

    private static boolean hasSecretWord(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        for (String word : SECRET_WORDS) {
            if (lower.contains(word)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a value is no secret although its name suggests one. */
    private static boolean isPlain(String name, String value) {
        return value.isEmpty()
                || value.equals("=") // the padding of Base64, as at the end of a certificate
                || FLAG.matcher(value).matches()
                || (name.startsWith("token") && MILLIS.matcher(value).matches());
    }

    private static int withoutBlanks(String line, int start, int limit) {
        int end = limit;
        while (end > start && line.charAt(end - 1) <= ' ') {
            end--;
        }
        return end;
    }

    /** Joins places that overlap, because a line can be read in several ways. */
    private static List<Place> disjoint(List<Place> places) {
        if (places.size() < 2) {
            return places;
        }
        List<Place> joined = new ArrayList<>();
        for (Place place : places.stream().sorted(Comparator.comparingInt(Place::start)).toList()) {
            Place last = joined.isEmpty() ? null : joined.getLast();
            if (last == null || last.end < place.start) {
                joined.add(place);
            } else if (last.end < place.end) {
                joined.set(joined.size() - 1, new Place(last.name, last.start, place.end));
            }
        }
        return joined;
    }

    private static String withMasks(String text, Function<String, List<Place>> secretsOfLine) {
        StringBuilder masked = new StringBuilder();
        for (String line : lines(text)) {
            int copied = 0;
            for (Place place : secretsOfLine.apply(withoutEnd(line))) {
                masked.append(line, copied, place.start).append(MASK);
                copied = place.end;
            }
            masked.append(line, copied, line.length());
        }
        return masked.toString();
    }

    private static int endOfLine(String text, int start) {
        int end = start;
        while (end < text.length() && text.charAt(end) != '\n' && text.charAt(end) != 0) {
            end++;
        }
        return end;
    }
}
