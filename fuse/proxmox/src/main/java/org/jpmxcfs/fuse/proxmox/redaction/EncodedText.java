package org.jpmxcfs.fuse.proxmox.redaction;

import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.model.Names;

/**
 * Finds a text in the forms in which it is stored: as it is, URL-encoded as in notes and comments,
 * escaped as in JSON and the cluster log, or in Base64. All texts are in the form of {@link Names}.
 */
final class EncodedText {
    /** The Base64 of a shorter text would be found by chance. */
    private static final int BASE64_BYTES_MIN = 6;

    private static final Pattern PERCENT = Pattern.compile("%(\\p{XDigit}{2})");

    private final String text;
    private final String plainPart; // is in every form but Base64, and faster to find
    private final Pattern escaped;
    private final List<String> base64 = new ArrayList<>();

    EncodedText(String text) {
        this.text = text;
        plainPart =
                Stream.of(text.split("[^A-Za-z0-9]", -1))
                        .max(Comparator.comparingInt(String::length))
                        .orElse("");
        String forms =
                ProxmoxText.decode(text)
                        .codePoints()
                        .mapToObj(EncodedText::formsOf)
                        .collect(Collectors.joining());
        escaped = Pattern.compile(forms);
        // The text may begin at each of the three bytes of a group, whose digits it then shares.
        for (int shift = 0; shift < 3 && text.length() >= BASE64_BYTES_MIN; shift++) {
            String bytes = "\0".repeat(shift) + text;
            String digits = Base64.getEncoder().encodeToString(Names.toBytes(bytes));
            base64.add(digits.substring((shift * 8 + 5) / 6, bytes.length() * 8 / 6));
        }
    }

    private static String formsOf(int codePoint) {
        String character = Character.toString(codePoint);
        if (codePoint < 0x80 && Character.isLetterOrDigit(codePoint)) {
            return character;
        }
        Set<String> forms = new LinkedHashSet<>();
        String utf8 = Names.ofText(character);
        // Perl writes a character as Latin-1, or takes UTF-8 for that and encodes it again.
        for (String bytes : List.of(utf8, character, Names.ofText(utf8))) {
            forms.add("\\\\*" + Pattern.quote(bytes));
            forms.add(each(bytes, "(?i:%%(?:25)?%02x)"));
            forms.add(each(bytes, "\\\\+(?i:u%04x)"));
            forms.add(each(bytes, "\\\\+(?i:x%02x)"));
        }
        forms.add("#%03d".formatted(codePoint));
        if (codePoint == ' ') {
            forms.add("\\+");
        } else if (codePoint == '\t') {
            forms.add("\\\\+t");
        }
        return "(?:" + String.join("|", forms) + ")";
    }

    private static String each(String characters, String format) {
        return characters.chars().mapToObj(format::formatted).collect(Collectors.joining());
    }

    /** Where its first occurrence begins; -1 if there is none. */
    int indexIn(String content) {
        int first = -1;
        if (content.contains(plainPart)) {
            Matcher found = escaped.matcher(content);
            first = found.find() ? found.start() : -1;
        }
        for (String digits : base64) {
            int at = content.indexOf(digits);
            if (at >= 0 && (first < 0 || at < first)) {
                first = at;
            }
        }
        return first;
    }

    /** The first part of a content that is this text once it is {@link #urlDecoded}. */
    Optional<MatchResult> urlEncodedIn(String content) {
        return content.contains(plainPart)
                ? escaped.matcher(content)
                        .results()
                        .filter(part -> urlDecoded(part.group()).equals(text))
                        .findFirst()
                : Optional.empty();
    }

    static String urlDecoded(String encoded) {
        return PERCENT.matcher(encoded)
                .replaceAll(code ->
                        Matcher.quoteReplacement(
                                Character.toString(Integer.parseInt(code.group(1), 16))));
    }

    boolean isIn(String content) {
        return indexIn(content) >= 0;
    }
}
