package org.jpmxcfs.fuse.proxmox.objects;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** The percent-encoding that Proxmox uses for descriptions and comments. */
public final class Escapes {
    private static final Pattern ESCAPE = Pattern.compile("%([0-9A-Fa-f]{2})");
    private static final Pattern UNSAFE = Pattern.compile("[^ -~]|[%:]");

    private Escapes() {}

    /** The text that a part of a line stands for. */
    public static String decode(String bytes) {
        return Names.toText(
                ESCAPE.matcher(bytes)
                        .replaceAll(
                                escape -> {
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
