package org.jpmxcfs.fuse.proxmox.author;

import static java.util.Map.entry;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.author.Upid;

/** Words a message of the cluster log for people, such as {@code task started: stop VM 100}. */
public final class LogWords {
    /** The types of most tasks of a guest are its kind and a verb. */
    private static final Pattern OF_GUEST =
            Pattern.compile(
                    "(qm|vz)(clone|create|destroy|migrate|pause|reboot|reset|restore|resume"
                            + "|shutdown|snapshot|start|stop|suspend|rollback)");

    /** The id of the task follows these words. A type that is not listed is printed as it is. */
    private static final Map<String, String> OTHERS =
            Map.ofEntries(
                    entry("qmigrate", "migrate VM"),
                    entry("qmconfig", "configure VM"),
                    entry("qmmove", "move a disk of VM"),
                    entry("qmdelsnapshot", "delete a snapshot of VM"),
                    entry("vzdelsnapshot", "delete a snapshot of CT"),
                    entry("qmtemplate", "make a template of VM"),
                    entry("vztemplate", "make a template of CT"),
                    entry("move_volume", "move a volume of CT"),
                    entry("resize", "resize a disk of guest"),
                    entry("vzdump", "backup"),
                    entry("vncproxy", "console of guest"),
                    entry("spiceproxy", "SPICE console of guest"),
                    entry("vncshell", "shell"),
                    entry("hastart", "HA start of guest"),
                    entry("hastop", "HA stop of guest"),
                    entry("hamigrate", "HA migration of guest"),
                    entry("startall", "bulk start of guests"),
                    entry("stopall", "bulk shutdown of guests"),
                    entry("migrateall", "bulk migration of guests"),
                    entry("imgcopy", "copy an image"),
                    entry("imgdel", "delete an image"),
                    entry("aptupdate", "update the package lists"),
                    entry("srvstart", "start service"),
                    entry("srvstop", "stop service"),
                    entry("srvreload", "reload service"),
                    entry("srvrestart", "restart service"));

    private LogWords() {}

    /**
     * The words for the start or end of a task; any other message as it is.
     *
     * @param lineUser the user field of the line; the task's user is named only if it is another
     */
    public static String of(String lineUser, String message) {
        if (!(LoggedAction.parse(lineUser, message).orElse(null)
                instanceof LoggedAction.Task task)) {
            return message;
        }
        Upid upid = task.upid();
        String status =
                message.substring(message.indexOf(upid.text()) + upid.text().length()).strip();
        String event =
                switch (task.result()) {
                    case STARTED -> "started";
                    case ERROR -> "failed";
                    case OK, WARNING, UNKNOWN -> "ended";
                };
        return "task %s: %s%s%s"
                .formatted(
                        event,
                        (action(upid.type()) + " " + upid.id()).strip(),
                        upid.user().equals(lineUser) ? "" : ", by " + upid.user(),
                        status.isEmpty() ? "" : ": " + status);
    }

    private static String action(String type) {
        Matcher guest = OF_GUEST.matcher(type);
        return guest.matches()
                ? guest.group(2) + (guest.group(1).equals("qm") ? " VM" : " CT")
                : OTHERS.getOrDefault(type, type);
    }
}
