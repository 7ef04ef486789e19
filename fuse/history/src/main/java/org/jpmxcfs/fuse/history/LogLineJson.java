package org.jpmxcfs.fuse.history;

import org.jpmxcfs.fuse.proxmox.author.LoggedAction;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.LateAuthor;
import org.jpmxcfs.materializer.views.LogLine;
import org.jpmxcfs.transport.ipc.LogText;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Formats a line of the cluster log as a JSON object with the keys of {@code .clusterlog}, and
 * {@code timeMillis}. A task, login or request about a guest also has its fields in {@code action}.
 */
public final class LogLineJson {
    private LogLineJson() {}

    /** Without the address of a client, for readers other than root. */
    public static ObjectNode withoutClient(LogLine line) {
        return of(line, maskedText(LateAuthor.withoutClient(line.text())));
    }

    /** A line with its message as the reader may see it. */
    public static ObjectNode of(LogLine line, String message) {
        ObjectNode json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("uid", line.uid())
                        .put("time", line.timeSeconds())
                        .put("timeMillis", line.timeSeconds() * 1_000)
                        .put("pri", line.priority())
                        .put("tag", Names.toText(line.tag()))
                        .put("pid", line.pid())
                        .put("node", Names.toText(line.node()))
                        .put("user", textOf(line.user()))
                        .put("msg", message);
        LoggedAction.of(line).ifPresent(action -> put(json.putObject("action"), action));
        return json;
    }

    /** The text of a stored message, with masks in the place of its secrets. */
    public static String maskedText(String stored) {
        return Disclosure.WITHOUT_SECRETS.ofLogLine(textOf(stored));
    }

    /** The text of a stored message or user, whose client may have escaped characters. */
    public static String textOf(String stored) {
        return LogText.decode(Names.toText(stored));
    }

    private static void put(ObjectNode fields, LoggedAction action) {
        fields.put("type", Names.toText(action.type())).put("user", textOf(action.user()));
        ArrayNode guests = fields.putArray("guests");
        action.guests().forEach(guests::add);
        if (action instanceof LoggedAction.Task task) {
            fields.put("result", task.result().word())
                    .put("upid", Names.toText(task.upid().text()));
        }
    }
}
