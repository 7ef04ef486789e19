package org.jpmxcfs.fuse.history.syslog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.PathChangeJson;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.change.ChangeWords;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.view.Coverage;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.materializer.history.LiveHistory;
import org.jpmxcfs.materializer.history.NodeNames;
import org.jpmxcfs.materializer.history.PathChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Formats changes as messages of RFC 5424. Their structured data has the fields of {@code watch
 * --json}: the author, and the kind and sizes of each file. Their text has the words of the
 * history, with harmless values only. Digests are left out, because a short password could be
 * guessed from one.
 *
 * @param pid process id of the sender
 * @param isForJournal whether systemd's journal reads the messages. It does not know the header of
 *     RFC 5424, so it gets that of syslog(3) before the structured data.
 * @param gaps those of the history, each of which is named with its last takeover
 */
record ChangeMessage(String nodeName, long pid, boolean isForJournal, List<Coverage.Gap> gaps) {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeMessage.class);

    private static final int FACILITY_AUTHPRIV = 10 << 3;
    private static final int SEVERITY_WARNING = 4;
    private static final int SEVERITY_NOTICE = 5;
    private static final String PROGRAM = "jpmxcfs";

    /** The enterprise number for examples, see RFC 5612; this project has none. */
    private static final String ENTERPRISE = "@32473";

    /** The most of a value. A datagram has a limit, while directories may be nested without end. */
    private static final int VALUE_LENGTH_MAX = 5_000;

    /** Of one message. Log servers truncate at 8 KiB by default. */
    private static final int FILES_MAX = 8;

    private static final List<String> FILE_FIELDS =
            List.of("kind", "path", "to", "replaces", "bytesBefore", "bytesAfter");

    /** The messages of a change: one, unless it has very many files. */
    List<String> of(Change change, LiveHistory steps) throws IOException {
        try {
            return describe(change, steps);
        } catch (RuntimeException | StackOverflowError defect) {
            LOG.warn(
                    "change {} cannot be described; please report it",
                    change.head().number(),
                    defect);
            return List.of(undescribed(change.head()));
        }
    }

    private List<String> describe(Change change, LiveHistory steps) throws IOException {
        ChangeHead head = change.head();
        NodeNames nodes = steps.nodes();
        if (head.takeover().isPresent()) {
            return List.of(of(change, List.of(ChangeSteps.ofTransfer(head, steps)), nodes));
        }
        List<ChangedFile> files = mainFileFirst(change);
        List<String> messages = new ArrayList<>();
        for (int first = 0; first < files.size(); first += FILES_MAX) {
            List<ChangedFile> part =
                    files.subList(first, Math.min(files.size(), first + FILES_MAX));
            List<PathChange> saves = new ArrayList<>();
            for (ChangedFile file : part) {
                saves.add(ChangeSteps.ofFile(head, file, steps));
            }
            messages.add(of(change.withFiles(part), saves, nodes));
        }
        return messages;
    }

    /** Of a guest's destruction, its configuration comes before its firewall and permissions. */
    private static List<ChangedFile> mainFileFirst(Change change) {
        List<ChangedFile> files = new ArrayList<>(change.files());
        change.objects().stream()
                .filter(object -> !object.isRoutine())
                .findFirst()
                .ifPresent(
                        main ->
                                Collections.rotate(
                                        files.subList(0, files.indexOf(main.file()) + 1), 1));
        return files;
    }

    /** The first file is in the element {@code change}, the others in {@code file2} and so on. */
    String of(Change change, List<PathChange> saves, NodeNames nodes) {
        ChangeHead head = change.head();
        ObjectNode first = PathChangeJson.of(saves.get(0), nodes);
        if (first.get("by") instanceof ObjectNode author && author.has("apiRequest")) {
            String request = author.get("apiRequest").asText();
            author.put("apiRequest", Disclosure.HARMLESS.ofRequest(request));
        }
        head.name().ifPresent(name -> first.put("changeName", name.toString()));
        if (!head.client().isEmpty()) {
            first.put("client", head.client());
        }
        StringBuilder data = new StringBuilder(element("change", first));
        for (int i = 1; i < saves.size(); i++) {
            data.append(
                    element(
                            "file" + (i + 1),
                            PathChangeJson.of(saves.get(i), nodes).retain(FILE_FIELDS)));
        }
        String unknown = Coverage.isUnexplained(head) ? " (time and author unknown)" : "";
        String by = head.by().isKnown() ? " by " + head.author() : unknown;
        String text = shortened(words(change.withHarmlessValues())) + by;
        return header(SEVERITY_NOTICE, head.timeMillis(), "change") + data + " " + text;
    }

    /** As in {@code history}, a takeover that has changed nothing visible is only its gap. */
    private String words(Change change) {
        String words = ChangeWords.inOneLine(change);
        for (Coverage.Gap gap : gaps) {
            if (gap.lastIndex() == change.head().number()) {
                return new ChangeWords.Line(Coverage.Gap.OBJECT, gap.words(ZoneId.systemDefault()))
                        + (ChangeWords.of(change).isEmpty() ? "" : "; " + words);
            }
        }
        return words;
    }

    /** The message about entries that the journal lost before their changes were sent. */
    String gap(long firstIndex, long lastIndex) {
        ObjectNode fields =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("firstIndex", firstIndex)
                        .put("lastIndex", lastIndex);
        return header(SEVERITY_WARNING, System.currentTimeMillis(), "gap")
                + element("gap", fields)
                + " changes of entries %d to %d were not reported: the journal no longer has them"
                        .formatted(firstIndex, lastIndex);
    }

    /** The message about a change on which the code has failed. */
    private String undescribed(ChangeHead head) {
        ObjectNode fields =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("index", head.number())
                        .put("firstIndex", head.firstIndex());
        return header(SEVERITY_WARNING, head.timeMillis(), "change")
                + element("change", fields)
                + " change %d by %s cannot be described; see 'jpmxcfs history --steps'"
                        .formatted(head.number(), head.author());
    }

    private String header(int severity, long timeMillis, String kind) {
        int priority = FACILITY_AUTHPRIV | severity;
        return isForJournal
                ? "<%d>%s[%d]: ".formatted(priority, PROGRAM, pid)
                : "<%d>1 %s %s %s %d %s "
                        .formatted(
                                priority,
                                Instant.ofEpochMilli(timeMillis),
                                nodeName,
                                PROGRAM,
                                pid,
                                kind);
    }

    private static String element(String name, ObjectNode fields) {
        StringBuilder element = new StringBuilder("[").append(name).append(ENTERPRISE);
        putAll(fields, element);
        return element.append(']').toString();
    }

    /** Adds the fields of an object, and those of its objects like its own. */
    private static void putAll(ObjectNode fields, StringBuilder element) {
        for (Map.Entry<String, JsonNode> field : fields.properties()) {
            if (field.getValue() instanceof ObjectNode inner) {
                putAll(inner, element);
            } else if (!field.getValue().isNull()) {
                element.append(' ').append(field.getKey()).append("=\"");
                String value = Printable.line(shortened(field.getValue().asText()));
                element.append(value.replaceAll("[\"\\\\\\]]", "\\\\$0")).append('"');
            }
        }
    }

    private static String shortened(String value) {
        return value.length() <= VALUE_LENGTH_MAX
                ? value
                : value.substring(0, VALUE_LENGTH_MAX) + "...";
    }
}
