package org.jpmxcfs.fuse.proxmox.objects;

import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.model.Names;

/** The percent-encoding that Proxmox uses for descriptions and comments. */
public final class Escapes {
    private static final Pattern ESCAPE = Pattern.compile("%([0-9A-Fa-f]{2})");
    private static final Pattern UNSAFE = Pattern.compile("[^ -~]|[%:]");

    /** The sections whose comment stays encoded in their settings, as their file has it. */
    private static final Set<ObjectKind> WITH_ENCODED_COMMENT =
            Set.of(ObjectKind.JOB, ObjectKind.HA_RULE, ObjectKind.REPLICATION, ObjectKind.REALM);

    private Escapes() {}

    /** The value of a setting as its user has typed it. */
    public static String readable(ObjectKind kind, String setting, String value) {
        return setting.equals("comment") && WITH_ENCODED_COMMENT.contains(kind)
                ? decode(Names.ofText(value))
                : value;
    }

    /** The text that a part of a line stands for. */
    public static String decode(String bytes) {
        return ProxmoxText.decode(
                ESCAPE.matcher(bytes)
                        .replaceAll(escape -> {
                            char one = (char) HexFormat.fromHexDigits(escape.group(1));
                            return Matcher.quoteReplacement(String.valueOf(one));
                        }));
    }

    public static String encode(String text) {
        HexFormat hex = HexFormat.of().withUpperCase();
        return UNSAFE.matcher(Names.ofText(text))
                .replaceAll(unsafe -> "%" + hex.toHexDigits((byte) unsafe.group().charAt(0)));
    }
}
