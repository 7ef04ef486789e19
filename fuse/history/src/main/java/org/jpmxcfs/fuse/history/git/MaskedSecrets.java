package org.jpmxcfs.fuse.history.git;

import static java.util.Comparator.comparingInt;
import static org.jpmxcfs.fuse.proxmox.SecretSettings.MASK;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.history.git.SecretPairing.Secret;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.SecretSettings.Place;
import org.jpmxcfs.fuse.proxmox.SecretSettings.ScannedLine;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;

/** Matches the {@link SecretSettings#MASK masks} in a file from git with secrets, by name. */
public final class MaskedSecrets {
    /** An option that was appended to a mask is read as a part of the secret. */
    private static final Pattern WHOLE_MASK =
            Pattern.compile(Pattern.quote(MASK) + "(?:[,;&\\s].*)?", Pattern.DOTALL);

    /** A mask that is no part of a longer row of stars. */
    private static final Pattern SINGLE_MASK =
            Pattern.compile("(?<!\\*)" + Pattern.quote(MASK) + "(?!\\*)");

    private MaskedSecrets() {}

    /** A content with masks; null for none. */
    static byte[] masked(byte[] content) {
        return content == null ? null : SecretSettings.masked(content);
    }

    static boolean hasSecret(byte[] content) {
        return !Arrays.equals(masked(content), content);
    }

    /** Whether another version may have other masks, which git would take for edits. */
    static boolean hasSecretOrMask(byte[] content) {
        return content != null && (Names.ofBytes(content).contains(MASK) || hasSecret(content));
    }

    /**
     * A content with the masks of a later version: without those secrets of an earlier version that
     * the later one does not show, and with the values that it shows because they are no secrets.
     */
    static byte[] maskedAsIn(byte[] later, byte[] earlier, byte[] content) {
        if (later == null || content == null) {
            return content;
        }
        String shown = Names.ofBytes(later);
        String text = withLookalikes(Names.ofBytes(content), shown);
        if (!hasSecret(earlier)) {
            return Names.toBytes(text);
        }
        Set<List<Object>> hidden = new HashSet<>();
        secretsIn(Names.ofBytes(earlier)).forEach(secret -> hidden.add(secret.withName()));
        secretsIn(shown).forEach(secret -> hidden.remove(secret.withName()));
        StringBuilder masked = new StringBuilder();
        int copied = 0;
        for (Secret secret : secretsIn(text)) {
            if (hidden.contains(secret.withName())) {
                masked.append(text, copied, secret.offset()).append(MASK);
                copied = secret.offset() + secret.text().length();
            }
        }
        return Names.toBytes(masked.append(text, copied, text.length()).toString());
    }

    /**
     * A content with the secrets of the same names in the present file. A mask stays where no
     * secret, or more than one, could be meant.
     */
    public static byte[] filled(byte[] content, byte[] present) {
        if (!Names.ofBytes(content).contains(MASK)) {
            return content;
        } else if (Arrays.equals(content, masked(present))) {
            return present;
        }
        String text = withLookalikes(Names.ofBytes(content), Names.ofBytes(present));
        Map<Secret, Secret> meant =
                pairs(SecretSettings.lines(text), SecretSettings.lines(Names.ofBytes(present)));
        return Names.toBytes(withValues(text, meant));
    }

    /** Fills the masks that an older commit has for values that are no secrets. */
    private static String withLookalikes(String text, String present) {
        if (!text.contains(MASK)) {
            return text;
        }
        Map<Secret, Secret> meant =
                pairs(
                        SecretSettings.linesWithLookalikes(text),
                        SecretSettings.linesWithLookalikes(SecretSettings.masked(present)));
        meant.values().removeIf(value -> value.text().startsWith(MASK));
        return withValues(text, meant);
    }

    private static Map<Secret, Secret> pairs(List<ScannedLine> edited, List<ScannedLine> present) {
        List<Secret> masks =
                placesIn(edited).stream()
                        .filter(one -> WHOLE_MASK.matcher(one.text()).matches())
                        .toList();
        return new SecretPairing(edited, present).pairs(masks, placesIn(present));
    }

    private static String withValues(String text, Map<Secret, Secret> meant) {
        StringBuilder filled = new StringBuilder();
        int copied = 0;
        for (Secret mask : meant.keySet().stream().sorted(comparingInt(Secret::offset)).toList()) {
            filled.append(text, copied, mask.offset()).append(meant.get(mask).text());
            copied = mask.offset() + MASK.length();
        }
        return filled.append(text, copied, text.length()).toString();
    }

    /**
     * The number of the first line that has a mask and is not in the present file.
     *
     * <p>Stars may decorate a comment or a script, but no setting of Proxmox, whatever its name.
     * Where the present file has secrets, an edit may have separated a mask from its label.
     */
    public static OptionalInt unfilledLine(String path, byte[] content, byte[] present) {
        String before = present == null ? "" : Names.ofBytes(present);
        Set<String> known = Set.copyOf(List.of(before.split("\n", -1)));
        boolean hasSecrets = !placesIn(SecretSettings.linesWithLookalikes(before)).isEmpty();
        boolean hasObjects = ObjectFile.hasObjects(path);
        int number = 1;
        for (ScannedLine line : SecretSettings.linesWithLookalikes(Names.ofBytes(content))) {
            String text = line.text();
            if (text.contains(MASK)
                    && !known.contains(text)
                    && ((hasObjects && !text.contains("#"))
                            || (hasSecrets && SINGLE_MASK.matcher(text).find())
                            || line.places().stream()
                                    .anyMatch(place -> valueAt(place, line).contains(MASK)))) {
                return OptionalInt.of(number);
            }
            number += (int) (text + line.end()).chars().filter(one -> one == '\n').count();
        }
        return OptionalInt.empty();
    }

    private static List<Secret> secretsIn(String text) {
        return placesIn(SecretSettings.lines(text));
    }

    private static List<Secret> placesIn(List<ScannedLine> lines) {
        List<Secret> found = new ArrayList<>();
        String bracketed = ""; // a snapshot, or a section of Ceph
        String header = "";
        int offset = 0;
        for (int index = 0; index < lines.size(); index++) {
            ScannedLine line = lines.get(index);
            String text = line.text();
            boolean isProperty = text.matches("(?s)#?\\s.*");
            if (!line.places().isEmpty()) {
                String masked = line.masked().intern();
                Map<String, Integer> counts = new HashMap<>();
                for (Place place : line.places()) {
                    List<String> name = List.of(bracketed, isProperty ? header : "", place.name());
                    int number = counts.merge(place.name(), 1, Integer::sum);
                    int start = offset + place.start();
                    found.add(new Secret(name, masked, number, index, start, valueAt(place, line)));
                }
            } else if (text.startsWith("[")) {
                bracketed = text.strip().intern();
                header = "";
            } else if (!isProperty && !text.isBlank() && !text.startsWith("#")) {
                header = text.replaceAll("\\s", "").intern();
            }
            offset += text.length() + line.end().length();
        }
        return found;
    }

    private static String valueAt(Place place, ScannedLine line) {
        return line.text().substring(place.start(), place.end());
    }
}
