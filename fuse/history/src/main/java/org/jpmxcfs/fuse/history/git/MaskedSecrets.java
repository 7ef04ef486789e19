package org.jpmxcfs.fuse.history.git;

import static java.util.stream.Collectors.groupingBy;
import static org.jpmxcfs.fuse.proxmox.SecretSettings.MASK;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.log.model.Names;

/** Matches the {@link SecretSettings#MASK masks} in a file from git with secrets, by name. */
public final class MaskedSecrets {
    /** An option that was appended to a mask is read as a part of the secret. */
    private static final Pattern WHOLE_MASK =
            Pattern.compile(Pattern.quote(MASK) + "(?:[,;&\\s].*)?", Pattern.DOTALL);

    /**
     * A secret or a mask in a file.
     *
     * @param name with that of its section
     * @param maskedLine the line that has it
     * @param offset its index in the file
     */
    private record Secret(String name, String maskedLine, int offset, String text) {
        String withName() {
            return name + '\n' + text;
        }
    }

    private MaskedSecrets() {}

    /** A content with masks; null for none. */
    static byte[] masked(byte[] content) {
        return content == null ? null : SecretSettings.masked(content);
    }

    static boolean hasSecret(byte[] content) {
        return !Arrays.equals(masked(content), content);
    }

    /** A content without those secrets of an earlier version that a later one does not show. */
    static byte[] maskedAsIn(byte[] later, byte[] earlier, byte[] content) {
        if (later == null || content == null || !hasSecret(earlier)) {
            return content;
        }
        Set<String> hidden = new HashSet<>();
        secretsIn(Names.ofBytes(earlier)).forEach(secret -> hidden.add(secret.withName()));
        secretsIn(Names.ofBytes(later)).forEach(secret -> hidden.remove(secret.withName()));
        StringBuilder text = new StringBuilder(Names.ofBytes(content));
        List<Secret> secrets = secretsIn(text.toString());
        for (int i = secrets.size() - 1; i >= 0; i--) {
            Secret secret = secrets.get(i);
            if (hidden.contains(secret.withName())) {
                text.replace(secret.offset, secret.offset + secret.text.length(), MASK);
            }
        }
        return Names.toBytes(text.toString());
    }

    /**
     * A content with the secrets of the same names in the present file. A mask stays where no
     * secret, or more than one, could be meant.
     */
    public static byte[] filled(byte[] content, byte[] present) {
        String text = Names.ofBytes(content);
        if (!text.contains(MASK)) {
            return content;
        } else if (Arrays.equals(content, masked(present))) {
            return present;
        }
        List<Secret> masks =
                secretsIn(text).stream()
                        .filter(secret -> WHOLE_MASK.matcher(secret.text).matches())
                        .toList();
        List<Secret> known = secretsIn(Names.ofBytes(present));
        Map<Secret, Secret> meant = new HashMap<>();
        // Lines that are all there and unedited stay as they are, also if they share a name.
        match(masks, known, one -> one.name + '\n' + one.maskedLine, Integer.MAX_VALUE, meant);
        match(masks, known, Secret::name, 1, meant);
        StringBuilder filled = new StringBuilder();
        int copied = 0;
        for (Secret mask : masks) {
            if (meant.containsKey(mask)) {
                filled.append(text, copied, mask.offset).append(meant.get(mask).text);
                copied = mask.offset + MASK.length();
            }
        }
        return Names.toBytes(filled.append(text, copied, text.length()).toString());
    }

    /** Pairs masks and secrets that have the same key, if both sides have equally many. */
    private static void match(
            List<Secret> masks,
            List<Secret> known,
            Function<Secret, String> key,
            int countMax,
            Map<Secret, Secret> meant) {
        Map<String, List<Secret>> secrets = known.stream().collect(groupingBy(key));
        for (List<Secret> group : masks.stream().collect(groupingBy(key)).values()) {
            List<Secret> same = secrets.getOrDefault(key.apply(group.getFirst()), List.of());
            if (same.size() == group.size() && same.size() <= countMax) {
                for (int i = 0; i < same.size(); i++) {
                    meant.put(group.get(i), same.get(i));
                }
            }
        }
    }

    /** The number of the first line that has a mask and is not in the present file. */
    public static OptionalInt unfilledLine(String path, byte[] content, byte[] present) {
        Set<String> known = present == null ? Set.of() : Set.copyOf(lines(present));
        List<String> lines = lines(content);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.contains(MASK) && !known.contains(line) && hasMask(path, line)) {
                return OptionalInt.of(i + 1);
            }
        }
        return OptionalInt.empty();
    }

    /** Stars may decorate a comment or a script, but no setting of Proxmox, whatever its name. */
    private static boolean hasMask(String path, String line) {
        return (ObjectFile.hasObjects(path) && !line.contains("#"))
                || secretsIn(line).stream().anyMatch(secret -> secret.text.contains(MASK));
    }

    private static List<Secret> secretsIn(String text) {
        List<Secret> found = new ArrayList<>();
        String bracketed = ""; // a snapshot, or a section of Ceph
        String header = "";
        int offset = 0;
        for (String ended : SecretSettings.lines(text)) {
            String line = SecretSettings.withoutEnd(ended);
            boolean isProperty = line.matches("(?s)#?\\s.*");
            List<SecretSettings.Place> places = SecretSettings.placesIn(line);
            if (!places.isEmpty()) {
                String section = bracketed + '\n' + (isProperty ? header : "") + '\n';
                String masked = SecretSettings.masked(line);
                for (SecretSettings.Place place : places) {
                    String secret = line.substring(place.start(), place.end());
                    found.add(
                            new Secret(
                                    section + place.name(),
                                    masked,
                                    offset + place.start(),
                                    secret));
                }
            } else if (line.startsWith("[")) {
                bracketed = line.strip();
                header = "";
            } else if (!isProperty && !line.isBlank() && !line.startsWith("#")) {
                header = line.replaceAll("\\s", "");
            }
            offset += ended.length();
        }
        return found;
    }

    private static List<String> lines(byte[] content) {
        return List.of(Names.ofBytes(content).split("\n", -1));
    }
}
