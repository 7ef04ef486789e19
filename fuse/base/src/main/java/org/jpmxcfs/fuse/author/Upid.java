package org.jpmxcfs.fuse.author;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Limits;

/**
 * The identifier of a task of Proxmox: {@code UPID:NODE:PID:PSTART:TIME:TYPE:ID:USER:}.
 *
 * @param text the whole identifier
 * @param pid the process of the task
 * @param startTicks when that process started, as the kernel counts
 * @param type such as {@code qmstart}
 * @param id what the task works on, such as {@code 100}; may be empty
 * @param user user or token of the API, such as {@code alice@pve}
 */
public record Upid(
        String text, String node, int pid, long startTicks, String type, String id, String user) {
    private static final Pattern FORM =
            Pattern.compile(
                    "UPID:([^:\\s]+):([0-7][0-9A-F]{7}):([0-9A-F]{1,9}):[0-9A-F]+"
                            + ":([^:\\s/]+):([^:\\s/]*):([^:\\s/]+):");

    /** The identifier with which a text begins; empty if there is none. */
    public static Optional<Upid> atStartOf(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.lookingAt() || form.group(6).length() > Limits.API_TEXT_BYTES_MAX) {
            return Optional.empty();
        }
        return Optional.of(
                new Upid(
                        form.group(),
                        form.group(1),
                        Integer.parseInt(form.group(2), 16),
                        Long.parseLong(form.group(3), 16),
                        form.group(4),
                        form.group(5),
                        form.group(6)));
    }

    /** Type and id, such as {@code qmstart 100}. */
    public String request() {
        return (type + ' ' + id).strip();
    }
}
