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
 * such as "pass" or "key". The password in a URL, the hash of a password, a private key, and {@link
 * LabelledSecrets what a label in a note announces} are secret, too.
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

    /**
     * The name of an object inside a dotted name, as in {@code traefik.http.routers.keycloak.rule},
     * if each secret word in it only begins a longer word.
     */
    private static final Pattern OBJECT_IN_NAME =
            Pattern.compile(
                    "(?<=(?<![^.])(?:routers|services|middlewares)\\.)"
                            + "(?![^.]*?(?i:passw|passphrase|(?:%s)s?+(?!(?-i:[a-z]))))[^.]++(?=\\.)"
                                    .formatted(String.join("|", SECRET_WORDS)));

    /** The settings of a route map. */
    private static final Pattern OF_ROUTE_MAP = Pattern.compile("match|set|exit-action");

    /** Their option that says what is matched or set. Any other value may be a secret. */
    private static final String ROUTE_MAP_KEY =
            "key=(?:ip6?-(?:address|next-hop)-prefix-list"
                    + "|ip6?-next-hop(?:-address|-peer-address|-prefer-global|-unchanged)?"
                    + "|local-preference|metric|peer|route-type|src|tag|vni|weight"
                    + "|continue|on-match-goto|on-match-next)";

    private static final Pattern ROUTE_MAP_OPTION =
            Pattern.compile(ROUTE_MAP_KEY + "(?:,value=|\\s*+$)");

    /** The same as a string of JSON, in the running configuration of SDN. */
    private static final Pattern ROUTE_MAP_STRING =
            Pattern.compile(
                    "(?<=(?:^|[\\[,:])\\s{0,40}\")"
                            + ROUTE_MAP_KEY
                            + "(?:,value=|\"\\s*+(?:[,\\]}]|$))");

    private static final Pattern FLAG = Pattern.compile("0|1|on|off|yes|no|true|false");

    /** Corosync's settings named "token" are times. */
    private static final Pattern MILLIS = Pattern.compile("\\d{1,6}");

    /** The secret parts of values that rows name. A label identifies a repeated setting. */
    private static final Map<String, Pattern> PARTS =
            Map.of(
                    "variable", part("(?<label>[\\w.-]+=)?+(?<secret>.+)"),
                    // The marks "x" and "x!TYPE" only say that priv/tfa.cfg has a user's keys.
                    "keys", part("(?<label>)(?!x(?:!|$))(?<secret>.+)"),
                    "no-path", part("(?<label>)(?![=\"]?[/$~]|1$|\\S*\\.keyring$)(?<secret>.+)"),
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
                            + "(?:[\\w.-]++(?:=|: |%3A |[\"'](?::|%3A))\\s*+|--?[\\w.-]++ \\s*+(?!-))");

    /** A secret may contain commas and spaces, so it ends only where the next option begins. */
    private static final Pattern NEXT_OPTION =
            Pattern.compile("[,;&\\s](?:[\\w.-]++=|\\s?\"[\\w.-]++\":)|\\s--?[a-z]");

    /** What tells an option from others of its name, as in {@code secret,id=sec0,data=...}. */
    private static final Pattern ID = Pattern.compile("\\b(?:id|name)=[^,\\s]++(?=\\S*+$)");

    private static final int ID_DISTANCE_MAX = 100;

    /** libiscsi separates the password by a percent sign. */
    private static final Pattern URL_PASSWORD =
            Pattern.compile("//[^:%/@\\s]*+(?::|%3A|%)(?<secret>[^/\\s]+)@");

    /** A name only tells secrets apart, and a line may repeat it for each of its options. */
    private static final int NAME_CHARS_MAX = 200;

    /** A hash as crypt(3) and htpasswd write it. Its method stays, so that its mask is found. */
    private static final Pattern HASH =
            Pattern.compile(
                    "\\$(?:[1567y]|2[abxy]|gy|apr1|argon2(?:id|i|d))\\${1,2}+(?<secret>"
                            + Pattern.quote(MASK)
                            + "|(?:[A-Za-z\\d./+=,]{1,90}+\\${1,2}+){1,3}+[A-Za-z\\d./+]{22,}+)");

    private static final String PEM_START = "-----BEGIN";
    private static final String PUTTY_START = "Private-Lines";

    /**
     * A private key in PEM or PuTTY's format, also in a note or a JSON string. The secret is its
     * mask, or ends with the closing line, or is what remains of a key that was cut off.
     */
    private static final Pattern PRIVATE_KEY =
            Pattern.compile(
                    "(?:-----BEGIN[\\w ]{1,30}PRIVATE KEY(?: BLOCK)?-----|Private-Lines(?::|%3A) \\d++)"
                            + "(?<secret>"
                            + Pattern.quote(MASK)
                            + "|(?s:(?!-----BEGIN|Private-Lines).)*?"
                            + "(?:-----END[\\w ]*+-----|Private-MAC(?::|%3A) \\w++)"
                            + "|(?:[#\\s]*+[\\w+/=%\\\\]{20,}+)++)");

    /** A key file of Proxmox Backup Server is JSON with this field, even without a passphrase. */
    private static final String BACKUP_KEY_FIELD = "\"kdf\"";

    private static final Pattern BACKUP_KEY =
            Pattern.compile(
                    "\"data\"\\s*+(?::|%3A)\\s*+\"(?<secret>"
                            + Pattern.quote(MASK)
                            + "|[\\w+/=\\\\]{40,}+)");

    /** What each {@link #hasKey key} contains, for a quick search. */
    public static final List<String> KEY_WORDS =
            List.of("PRIVATE KEY", PUTTY_START, BACKUP_KEY_FIELD);

    /**
     * The place of a secret in a line.
     *
     * @param name tells it from the other secrets of its section, as far as names can
     * @param end the index after its last character
     */
    public record Place(String name, int start, int end) {}

    /**
     * A line of a text. It goes on to the end of a private key that begins in it.
     *
     * @param end a line feed, the zero of an editor's swap file, or nothing
     * @param places its secrets, from left to right; a mask counts as a secret
     */
    public record ScannedLine(String text, String end, List<Place> places) {
        /** The text, with {@link #MASK} in the place of each secret. */
        public String masked() {
            if (places.isEmpty()) {
                return text;
            }
            StringBuilder masked = new StringBuilder();
            int copied = 0;
            for (Place place : places) {
                masked.append(text, copied, place.start).append(MASK);
                copied = place.end;
            }
            return masked.append(text, copied, text.length()).toString();
        }
    }

    private static final SecretSettings EXACT = new SecretSettings(false);
    private static final SecretSettings WIDE = new SecretSettings(true);

    /** Whether the keys of route maps, and dotted names with any secret word, count as secret. */
    private final boolean isWide;

    private SecretSettings(boolean isWide) {
        this.isWide = isWide;
    }

    private static Pattern part(String form) {
        return Pattern.compile(form, Pattern.DOTALL);
    }

    /** Whether this value of the setting {@code name} is or contains a secret. */
    public static boolean isSecret(String name, String value) {
        return !maskedValue(name, value).equals(value);
    }

    /** The value of the setting {@code name}, with {@link #MASK} in the place of each secret. */
    public static String maskedValue(String name, String value) {
        // A description has the lines that were commented out.
        return name.equals("description")
                ? masked(value)
                : withMasks(read(value, line -> EXACT.inValue(name, line)));
    }

    /** The text of a file, with {@link #MASK} in the place of each secret. */
    public static String masked(String text) {
        return withMasks(lines(text));
    }

    /** The content of a file, with {@link #MASK} in the place of each secret. */
    public static byte[] masked(byte[] content) {
        return Names.toBytes(masked(Names.ofBytes(content)));
    }

    /** Whether a text holds a key of any format. A certificate and a public key are no secrets. */
    public static boolean hasKey(String text) {
        return hasKeyOfLines(text)
                || (text.contains(BACKUP_KEY_FIELD) && BACKUP_KEY.matcher(text).find());
    }

    /** Whether a text holds a private key in a format whose lines have no names. */
    public static boolean hasKeyOfLines(String text) {
        return mayHaveKeyOfLines(text) && PRIVATE_KEY.matcher(text).find();
    }

    private static boolean mayHaveKeyOfLines(String text) {
        return text.contains(PEM_START) || text.contains(PUTTY_START);
    }

    /** Whether a line of a file has a secret, whatever stands around it. */
    public static boolean hasSecret(String line) {
        return !EXACT.inLine(line).isEmpty();
    }

    /** The lines of a file. */
    public static List<ScannedLine> lines(String text) {
        return read(text, EXACT::inLine);
    }

    /** The same with further places, which are no secrets but have masks in older commits. */
    public static List<ScannedLine> linesWithLookalikes(String text) {
        return read(text, WIDE::inLine);
    }

    private static List<ScannedLine> read(
            String text, Function<String, List<Place>> secretsOfLine) {
        List<ScannedLine> lines = new ArrayList<>();
        LabelledSecrets labelled = new LabelledSecrets();
        boolean mayHaveBackupKey = text.contains(BACKUP_KEY_FIELD);
        Matcher key = PRIVATE_KEY.matcher(text);
        boolean hasKey = mayHaveKeyOfLines(text) && key.find();
        for (int start = 0, next; start < text.length(); start = next) {
            int end = endOfLine(text, start);
            for (; hasKey && key.start() < end; hasKey = key.find()) {
                end = key.end() > end ? endOfLine(text, key.end()) : end;
            }
            next = Math.min(end + 1, text.length());
            String line = text.substring(start, end);
            List<Place> places = secretsOfLine.apply(line);
            labelled.addAnnounced(line, text.substring(next, endOfLine(text, next)), places);
            if (mayHaveBackupKey) {
                addMatches("backup key", BACKUP_KEY, line, places);
            }
            lines.add(new ScannedLine(line, text.substring(end, next), disjoint(places)));
        }
        return lines;
    }

    /** The secrets that a line of a file has by itself. They may overlap. */
    private List<Place> inLine(String line) {
        List<Place> places = new ArrayList<>();
        Matcher user = USER.matcher(line);
        if (user.lookingAt()) {
            Stream.of("comment", "keys")
                    .flatMap(field -> inField(user, field))
                    .forEach(places::add);
            return places;
        }
        Matcher words = FIRST_WORDS.matcher(line);
        String name = words.lookingAt() ? words.group() : "";
        for (Pattern form : SETTINGS) {
            Matcher setting = form.matcher(line);
            if (setting.lookingAt()) {
                name = setting.group("name").strip();
                addSetting(name, line, setting.end(), places);
            }
        }
        addOptions(shortened(name), line, places);
        return places;
    }

    private Stream<Place> inField(Matcher user, String field) {
        String name = shortened(user.group("name")) + " ";
        int offset = user.start(field);
        return inValue(field, user.group(field)).stream()
                .map(place ->
                        new Place(name + place.name, offset + place.start, offset + place.end));
    }

    private List<Place> inValue(String name, String value) {
        List<Place> places = new ArrayList<>();
        addSetting(name, value, 0, places);
        addOptions(shortened(name), value, places);
        return places;
    }

    private static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), NAME_CHARS_MAX));
    }

    private void addSetting(String name, String line, int start, List<Place> places) {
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

    private void addOptions(String setting, String line, List<Place> places) {
        // The search for options is slow, and few lines need it.
        boolean mayHaveSecret = setting.equals("args") || hasSecretWord(line);
        Matcher option = OPTION.matcher(line);
        for (int from = 0; mayHaveSecret && option.find(from); ) {
            String name = option.group("name");
            int start = option.end();
            from = start;
            if ((isSecretName(name) && !isOfRouteMap(setting, line, option))
                    || (setting.equals("args") && OF_QEMU.matcher(name).matches())) {
                Place place = optionValue(idBefore(line, option.start()) + name, line, start);
                if (!isPlain(name, line.substring(place.start, place.end))) {
                    places.add(new Place(setting + " " + place.name, place.start, place.end));
                    from = place.end;
                }
            }
        }
        if (mayHaveKeyOfLines(line)) {
            addMatches("private key", PRIVATE_KEY, line, places);
        }
        if (line.contains("//")) {
            addMatches(setting + " //", URL_PASSWORD, line, places);
        }
        if (line.contains("$")) {
            addMatches(setting + " $", HASH, line, places);
        }
        if (mayHaveSecret) {
            LabelledSecrets.addInLine(line, places);
        }
    }

    private static void addMatches(String name, Pattern form, String line, List<Place> places) {
        for (Matcher found = form.matcher(line); found.find(); ) {
            places.add(new Place(name, found.start("secret"), found.end("secret")));
        }
    }

    private boolean isOfRouteMap(String setting, String line, Matcher option) {
        if (isWide || !option.group().equals("key=")) {
            return false;
        }
        return (OF_ROUTE_MAP.matcher(setting).matches() ? ROUTE_MAP_OPTION : ROUTE_MAP_STRING)
                .matcher(line)
                .region(option.start(), line.length())
                .useTransparentBounds(true)
                .useAnchoringBounds(false)
                .lookingAt();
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

    private boolean isSecretName(String name) {
        if (!hasSecretWord(name)) {
            return false;
        }
        String words = isWide ? name : OBJECT_IN_NAME.matcher(name).replaceAll("");
        return hasSecretWord(EXCEPTION.matcher(words.toLowerCase(Locale.ROOT)).replaceAll(" "))
                && KnownSettings.ofAnyKind(name).map(SettingRow::hasSecret).orElse(true);
    }

    static boolean hasSecretWord(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        for (String word : SECRET_WORDS) {
            if (lower.contains(word)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a value is no secret although its name suggests one. */
    static boolean isPlain(String name, String value) {
        return value.isEmpty()
                || value.equals("=") // the padding of Base64, as at the end of a certificate
                || FLAG.matcher(value).matches()
                || (name.startsWith("token") && MILLIS.matcher(value).matches());
    }

    static int withoutBlanks(String line, int start, int limit) {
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

    private static String withMasks(List<ScannedLine> lines) {
        StringBuilder masked = new StringBuilder();
        lines.forEach(line -> masked.append(line.masked()).append(line.end));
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
