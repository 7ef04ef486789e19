package org.jpmxcfs.fuse.history.baseline;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.SecretSettings;
import org.jpmxcfs.log.model.Names;

/** Puts the secrets of the tree back where a file from git has {@link SecretSettings#MASK}. */
final class MaskedSecrets {
    /** What tells a setting from the others of its section; a user's line has the user, too. */
    private static final Pattern NAME = Pattern.compile("[#\\s]*(user:[^:]*|[\\w.-]*)");

    private MaskedSecrets() {}

    /**
     * A content with the secrets of the same settings in the present file. A mask stays where no
     * secret, or more than one, could be meant.
     */
    static byte[] filled(byte[] content, byte[] present) {
        if (!Names.ofBytes(content).contains(SecretSettings.MASK)) {
            return content;
        }
        List<String> lines = lines(content);
        List<String> known = lines(present);
        Map<List<String>, List<Integer>> places = secrets(known);
        secrets(lines)
                .forEach(
                        (setting, numbers) ->
                                fill(
                                        lines,
                                        numbers,
                                        known,
                                        places.getOrDefault(setting, List.of())));
        return Names.toBytes(String.join("\n", lines));
    }

    /** Fills the lines of one setting, which may be there several times, in their order. */
    private static void fill(
            List<String> lines, List<Integer> numbers, List<String> known, List<Integer> places) {
        List<Integer> masked = numbers.stream().filter(at -> isMasked(lines.get(at))).toList();
        List<Integer> matching = masked.size() == places.size() ? masked : numbers;
        if (matching.size() != places.size()) {
            return;
        }
        for (int i = 0; i < places.size(); i++) {
            String line = lines.get(matching.get(i));
            if (isMasked(line)) {
                int start = line.lastIndexOf(SecretSettings.MASK);
                String rest = line.substring(start + SecretSettings.MASK.length());
                String secret = secretIn(known.get(places.get(i)));
                lines.set(matching.get(i), line.substring(0, start) + secret + rest);
            }
        }
    }

    /** The number of a line that has a mask and is not in the present file; 0 if there is none. */
    static int unfilledLine(byte[] content, byte[] present) {
        List<String> lines = lines(content);
        List<String> known = present == null ? List.of() : lines(present);
        for (int i = 0; i < lines.size(); i++) {
            if (isMasked(lines.get(i)) && !known.contains(lines.get(i))) {
                return i + 1;
            }
        }
        return 0;
    }

    /** The indexes of the lines with secrets, by section and setting. */
    private static Map<List<String>, List<Integer>> secrets(List<String> lines) {
        Map<List<String>, List<Integer>> found = new LinkedHashMap<>();
        String snapshot = "";
        String header = "";
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            boolean isProperty = line.replaceFirst("^#", "").matches("(?s)\\s.*");
            if (isMasked(line) || !SecretSettings.maskedLine(line).equals(line)) {
                Matcher name = NAME.matcher(line);
                String setting = name.lookingAt() ? name.group(1) : "";
                List<String> place = List.of(isProperty ? header : snapshot, setting);
                found.computeIfAbsent(place, key -> new ArrayList<>()).add(i);
            } else if (line.startsWith("[")) {
                snapshot = line.strip();
            } else if (!isProperty && !line.isBlank() && !line.startsWith("#")) {
                header = line.replaceAll("\\s", "");
            }
        }
        return found;
    }

    private static boolean isMasked(String line) {
        // Another secret in the place of the mask shows whether the place is that of a secret.
        return line.contains(SecretSettings.MASK)
                && SecretSettings.maskedLine(line.replace(SecretSettings.MASK, "?")).equals(line);
    }

    private static String secretIn(String line) {
        String masked = SecretSettings.maskedLine(line);
        int start = masked.lastIndexOf(SecretSettings.MASK);
        int restLength = masked.length() - start - SecretSettings.MASK.length();
        return line.substring(start, line.length() - restLength);
    }

    private static List<String> lines(byte[] content) {
        return new ArrayList<>(List.of(Names.ofBytes(content).split("\n", -1)));
    }
}
