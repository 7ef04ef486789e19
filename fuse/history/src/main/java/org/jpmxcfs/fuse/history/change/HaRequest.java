package org.jpmxcfs.fuse.history.change;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.Names;
import tools.jackson.databind.JsonNode;

/**
 * A request in the queue of HA's manager, such as {@code migrate vm:100 node2}. It keeps only the
 * first plain words of its line, so that no option of a later Proxmox can disclose a secret.
 *
 * @param words the command and its arguments; not empty
 */
public record HaRequest(List<String> words) {
    /** The object of a request that names no guest and no node. */
    public static final ObjectKey WHOLE_HA = new ObjectKey(ObjectKind.HA_RESOURCE, "");

    private static final int WORDS_MAX = 4;
    private static final Pattern WORD = Pattern.compile("[\\w.:-]{1,64}");
    private static final Pattern GUEST = Pattern.compile("(vm|ct):([1-9][0-9]{0,9})");
    private static final String UNREADABLE = "unknown";

    public HaRequest {
        words = List.copyOf(words);
    }

    /** Reads a line of the queue, or the result of {@link #toString}. */
    public static HaRequest of(String line) {
        String text = line.strip();
        Stream<String> all =
                text.startsWith("{") ? fieldsOf(text) : Stream.of(text.split("\\s+", -1));
        List<String> plain = all.takeWhile(WORD.asMatchPredicate()).limit(WORDS_MAX).toList();
        return new HaRequest(plain.isEmpty() ? List.of(UNREADABLE) : plain);
    }

    /** A request with options is a JSON object. */
    private static Stream<String> fieldsOf(String text) {
        try {
            JsonNode request = StatusJson.parse(Names.toBytes(text));
            return Stream.of("task", "sid", "node")
                    .map(request::path)
                    .filter(JsonNode::isString)
                    .map(JsonNode::asString);
        } catch (IOException malformed) {
            return Stream.empty();
        }
    }

    /** The lines that a version of the queue has beyond the version before it. */
    public static byte[] addedLines(byte[] before, byte[] after) {
        List<String> lines = new ArrayList<>(Names.ofBytes(after).lines().toList());
        Names.ofBytes(before).lines().forEach(lines::remove);
        lines.removeIf(String::isBlank);
        return Names.toBytes(String.join("\n", lines));
    }

    /** The guest or node that it is about; otherwise {@link #WHOLE_HA}. */
    public ObjectKey object() {
        Optional<Matcher> guest =
                words.stream().map(GUEST::matcher).filter(Matcher::matches).findFirst();
        if (guest.isPresent()) {
            return new ObjectKey(
                    ObjectKind.ofLabel(guest.get().group(1)).orElseThrow(), guest.get().group(2));
        }
        return words.getFirst().contains("node") && words.size() > 1
                ? new ObjectKey(ObjectKind.NODE, words.get(1))
                : WHOLE_HA;
    }

    /** What it asks for its object, such as {@code migrate to node2}. */
    String action() {
        String command = words.getFirst();
        boolean isOfGuest = object().kind().isGuest() && words.size() == 3;
        String last = words.getLast();
        return switch (command) {
            case "enable-node-maintenance" -> "enable maintenance";
            case "disable-node-maintenance" -> "disable maintenance";
            case "migrate", "relocate" -> isOfGuest ? command + " to " + last : toString();
            case "stop" -> isOfGuest ? "stop (timeout " + last + " s)" : toString();
            case "arm-ha" -> "arm";
            case "disarm-ha" -> words.size() == 2 ? "disarm (" + last + ")" : toString();
            default -> toString();
        };
    }

    @Override
    public String toString() {
        return String.join(" ", words);
    }
}
