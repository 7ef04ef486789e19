package org.jpmxcfs.fuse.history.syslog;

import java.time.Instant;
import java.util.Map;
import org.jpmxcfs.fuse.files.Printable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The header and the structured data of a message of RFC 5424.
 *
 * @param pid process id of the sender
 * @param isForJournal whether systemd's journal reads the messages. It does not know the header of
 *     RFC 5424, so it gets that of syslog(3) before the structured data.
 */
record SyslogFormat(String nodeName, long pid, boolean isForJournal) {
    static final int WARNING = 4;
    static final int NOTICE = 5;

    private static final int FACILITY_AUTHPRIV = 10 << 3;
    private static final String PROGRAM = "jpmxcfs";

    /** The enterprise number for examples, see RFC 5612; this project has none. */
    private static final String ENTERPRISE = "@32473";

    /** The most of a value. A datagram has a limit, while directories may be nested without end. */
    private static final int VALUE_LENGTH_MAX = 5_000;

    /** A message with one element of structured data, which is named like the message ID. */
    String message(int severity, long timeMillis, String id, ObjectNode fields, String text) {
        return header(severity, timeMillis, id) + element(id, fields) + " " + text;
    }

    /**
     * The message about entries that the journal lost before they were reported.
     *
     * @param what the content that is missing, such as {@code changes}
     */
    String gap(String what, long firstIndex, long lastIndex) {
        return message(
                WARNING,
                System.currentTimeMillis(),
                "gap",
                fields().put("firstIndex", firstIndex).put("lastIndex", lastIndex),
                "%s of entries %d to %d were not reported: the journal no longer has them"
                        .formatted(what, firstIndex, lastIndex));
    }

    static ObjectNode fields() {
        return JsonNodeFactory.instance.objectNode();
    }

    String header(int severity, long timeMillis, String id) {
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
                                id);
    }

    static String element(String name, ObjectNode fields) {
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
                String value = Printable.line(shortened(field.getValue().asString("")));
                element.append(value.replaceAll("[\"\\\\\\]]", "\\\\$0")).append('"');
            }
        }
    }

    static String shortened(String value) {
        return value.length() <= VALUE_LENGTH_MAX
                ? value
                : value.substring(0, VALUE_LENGTH_MAX) + "...";
    }
}
