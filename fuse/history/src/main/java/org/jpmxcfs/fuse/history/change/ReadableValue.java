package org.jpmxcfs.fuse.history.change;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import org.jpmxcfs.fuse.proxmox.objects.Escapes;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;

/** The value of a setting as its user has entered it, where the file has it in another form. */
public final class ReadableValue {
    private ReadableValue() {}

    /** An expiry is a day in the local time zone, so two values may give the same text. */
    public static String of(ObjectKind kind, String setting, String value) {
        boolean isExpiry =
                (kind == ObjectKind.USER || kind == ObjectKind.TOKEN) && setting.equals("expire");
        if (!isExpiry || !value.matches("\\d{1,12}")) {
            return Escapes.readable(kind, setting, value);
        }
        long seconds = Long.parseLong(value);
        return seconds == 0
                ? "never"
                : LocalDate.ofInstant(Instant.ofEpochSecond(seconds), ZoneId.systemDefault())
                        .toString();
    }
}
