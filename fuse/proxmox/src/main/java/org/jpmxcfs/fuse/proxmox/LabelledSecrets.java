package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.SecretSettings.Place;

/**
 * Finds the secrets that a label such as "Password" announces in Markdown or HTML. A text may be
 * decoded, or as Proxmox stores a note: behind {@code #}, and with {@code %3A} for a colon.
 *
 * <p>A secret follows its label in the same line or the next table cell, stands below it in a
 * column, or is the only word of the next line. An instance reads the lines of one text in order,
 * in one thread. Each pattern also finds a mask in the place of its secret.
 */
final class LabelledSecrets {
    private static final String PASSWORD = "(?:passw(?:or[dt]|d)|passphrase|pwd)";

    /** Prose has more words than settings have names, so a label must end with the secret word. */
    private static final String LABEL =
            "(?:(?<password>"
                    + PASSWORD
                    + ")s?|(?:secret|token|psk|credential|authorization|snmp community|apikey"
                    + "|(?<![a-z])pass|(?<![a-z]|public[ _-]|ssh[ _-]|authorized_)key)s?)(?![a-z\\d])";

    private static final String COLON = "(?::|%3A)";
    private static final String BLANK = "(?:\\s|%09|%0D|&nbsp;)";
    private static final String TAG =
            "</?(?:[abipu]|br|code|d[dlt]|div|em|font|h\\d|kbd|li|mark|pre|small|span|strong|t[dhrt])"
                    + "(?:[ /][^<>]{0,200}+)?>";
    private static final String EMPHASIS = "[*_`~]{1,4}+(?!\\*)";
    private static final String MARKUP = "(?:" + EMPHASIS + "|" + TAG + ")";
    private static final String FILLER = "(?:" + MARKUP + "|" + BLANK + ")";

    /** Whose password it is, as in "Password (root)" or "Password for the shop". */
    private static final String OWNER =
            "(?: \\([^():|]{1,40}+\\)| (?:for|of)(?: [\\w.@-]{1,30}+){1,3}+)";

    /** Stars that touch the secret count as a part of it, because they would lengthen its mask. */
    private static final String CLOSING =
            "(?:" + EMPHASIS + "(?=" + BLANK + "|" + TAG + "|$)|" + BLANK + "*+" + TAG + "){0,12}+";

    private static final Pattern IN_LINE =
            pattern(
                    LABEL,
                    "(?<before>" + OWNER + "?+" + FILLER + "{0,12}?)",
                    "(?<separator>" + COLON + "(?!:)|=|</(?:t[dh]|dt)>\\s*+(?=<[td]d))",
                    "(?<after>" + CLOSING + ")(?<blank>" + BLANK + "*+)");

    private static final Pattern AS_CODE =
            pattern(PASSWORD, MARKUP, "{0,4}+ (?:is )?`(?<secret>[^`]++)`");

    /** The beginning of a line up to a label: a list's bullet, markup, and at most one word. */
    private static final String START =
            "(?:[#>*_`+.\\s\\d-]|" + TAG + "){0,40}+(?:[\\w.@-]{1,30}+ )?[\\w-]{0,30}?";

    private static final Pattern EMPHASIZED =
            pattern(START, PASSWORD, MARKUP, "{1,4}+\\s++(?<secret>\\S++)\\s*+");

    private static final Pattern ALONE =
            pattern(START, PASSWORD, OWNER, "?+(?<end>(?:", FILLER, "|", COLON, "){0,12}+)");

    /**
     * What may stand between such a label and its secret: nothing, or the fence of a code block.
     */
    private static final Pattern GAP = pattern("#?(?:```\\w*+|~~~|", BLANK, "|", TAG, ")*+");

    private static final Pattern ONE_WORD =
            pattern(
                    "#?+(?:(?:[>*-]|" + COLON + ") |\\s*+(?=<[td]d))?",
                    "(?!\\[|<th)(?<secret>\\S++)(?<!:|%3A)\\s*+");

    /** "Key" alone heads the names in a table of names and values. */
    private static final Pattern LABEL_CELL =
            pattern(
                    "#?" + FILLER + "{0,80}+(?!keys?\\b)",
                    "(?<words>(?:[\\w.@/-]{1,30}+ ){0,3}?)[\\w/-]{0,30}?",
                    LABEL + OWNER + "?+(?:" + FILLER + "|" + COLON + ")*+");

    private static final Pattern BELOW_HEADER = pattern("#?(?=.*--)(?:[|:>\\s-]|%3A|%0D)++");
    private static final Pattern ROW_END = pattern("\\|", BLANK, "*+$");
    private static final Pattern CELL_END = pattern("(?<!\\\\)\\||\\z");

    /** Stands for no value: a dash in a cell, a rule, or the end of a prompt in a script. */
    private static final Pattern NO_VALUE = pattern("(?:[=_-]|%0D)*+|n/a|[\"'](?:[\\s;)].*)?");

    /** Begins a line of {@code user.cfg}, where each unescaped colon ends a field. */
    private static final Pattern FIELDS =
            Pattern.compile("(?:acl|group|pool|role|token|user):[^\\s:]{1,200}+:");

    /** What precedes the name of a host in a URL, or that of a storage in a guest's disk. */
    private static final Pattern BEFORE_NAME =
            pattern(
                    "(?://|(?:^| -)(?:(?:efidisk|ide|mp|sata|scsi|tpmstate|unused|virtio)\\d++|rootfs)",
                    ":? (?:file=|volume=)?)[\\w.-]*+$");

    private static final int NAME_CHARS_MAX = 80;

    /** The beginning of a volume's name, which follows its storage and a colon. */
    private static final Pattern VOLUME =
            Pattern.compile(
                    "(?:\\d++/)?(?:vm|base|subvol|basevol)-\\d++-|[\\d.]++scsi-"
                            + "|(?:backup|import|iso|snippets|vztmpl)/");

    /** The headers of the present table that are labels, by their columns. */
    private final Map<Integer, String> secretColumns = new HashMap<>();

    private boolean isInTable;

    /** Whether the last line with text was only a label. */
    private boolean isAnnounced;

    private static Pattern pattern(String... parts) {
        return Pattern.compile(String.join("", parts), Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    /** Adds the secrets that follow their labels within a line. */
    static void addInLine(String line, List<Place> places) {
        for (Matcher code = AS_CODE.matcher(line); code.find(); ) {
            add("code", line, code.start("secret"), code.end("secret"), places);
        }
        Matcher emphasized = EMPHASIZED.matcher(line);
        if (emphasized.matches()) {
            add("label", line, emphasized.start("secret"), emphasized.end("secret"), places);
        }
        for (Matcher label = IN_LINE.matcher(line); label.find(); ) {
            if (isLabel(label, line)) {
                add("label", line, label.end(), line.length(), places);
                return;
            }
        }
    }

    /** A plain {@code name: value} or {@code name=value} is an option, which may end earlier. */
    private static boolean isLabel(Matcher label, String line) {
        String separator = label.group("separator");
        String before = label.group("before");
        if (separator.equals(":") && FIELDS.matcher(line).lookingAt()) {
            return false;
        } else if (separator.equals("=")) {
            return !before.isBlank() || !label.group("after").isEmpty();
        } else if (separator.startsWith("<") || !before.isEmpty()) {
            return true;
        } else if (line.startsWith(" ", label.end("separator"))) {
            return false;
        }
        int name = Math.max(0, label.start() - NAME_CHARS_MAX);
        if (BEFORE_NAME.matcher(line).region(name, label.start()).find()) {
            return false;
        }
        // An unescaped colon also follows the name of a storage, which may well be "secret".
        return !separator.equals(":")
                || !label.group("after").isEmpty()
                || line.startsWith("*", label.end())
                || (label.group("password") != null
                        && !VOLUME.matcher(line).region(label.end(), line.length()).lookingAt());
    }

    /**
     * Adds the secrets of the text's next line that a table or an earlier line announces.
     *
     * @param following the line after it; empty at the end
     */
    void addAnnounced(String line, String following, List<Place> places) {
        if (line.indexOf('|') >= 0) {
            addCells(line, following, places);
        } else {
            isInTable = false;
        }
        if (isAnnounced) {
            if (GAP.matcher(line).matches()) {
                return;
            }
            Matcher word = ONE_WORD.matcher(line);
            if (word.matches()) {
                add("below", line, word.start("secret"), word.end("secret"), places);
            }
        }
        isAnnounced = SecretSettings.hasSecretWord(line) && isOnlyLabel(line);
    }

    /** A comment in a script may end with the word too, so a label needs a colon or markup. */
    private static boolean isOnlyLabel(String line) {
        Matcher label = ALONE.matcher(line);
        return label.matches() && (line.startsWith("##") || !label.group("end").isBlank());
    }

    private void addCells(String line, String following, List<Place> places) {
        boolean isHeader = following.contains("|") && BELOW_HEADER.matcher(following).matches();
        if (isHeader) {
            isInTable = true;
            secretColumns.clear();
        } else if (BELOW_HEADER.matcher(line).matches()) {
            return;
        }
        // Anything else with bars is more likely a pipeline of commands.
        boolean isRow = isInTable || ROW_END.matcher(line).find();
        List<Integer> ends = new ArrayList<>();
        CELL_END.matcher(line).results().forEach(end -> ends.add(end.start()));
        int firstColumn = GAP.matcher(line).region(0, ends.getFirst()).matches() ? 1 : 0;
        Matcher label = LABEL_CELL.matcher(line);
        boolean isAfterLabel = false;
        int start = line.startsWith("#") ? 1 : 0;
        for (int column = 0; column < ends.size(); column++) {
            int end = ends.get(column);
            String header = isInTable ? secretColumns.get(column) : null;
            if (isAfterLabel || header != null) {
                add(header == null ? "column " + column : header, line, start, end, places);
                isAfterLabel = false;
            } else if (label.region(start, end).matches()) {
                if (isHeader) {
                    secretColumns.put(column, "below " + line.substring(start, end).strip());
                }
                // A table of names and values may have its first pair as the header.
                isAfterLabel =
                        isHeader
                                ? column == firstColumn
                                : (isRow || (column > 0 && label.group("words").isEmpty()));
            }
            start = end + 1;
        }
    }

    private static void add(String name, String line, int from, int limit, List<Place> places) {
        int colon = FIELDS.matcher(line).lookingAt() ? line.indexOf(':', from, limit) : -1;
        int end = SecretSettings.withoutBlanks(line, from, colon < 0 ? limit : colon);
        int start = from;
        while (start < end && line.charAt(start) <= ' ') {
            start++;
        }
        String value = line.substring(start, end);
        if (!SecretSettings.isPlain(name, value) && !NO_VALUE.matcher(value).matches()) {
            places.add(new Place(name, start, end));
        }
    }
}
