package org.jpmxcfs.fuse.proxmox;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/**
 * The only list of settings that hold secrets in files that are not secret as a whole.
 *
 * <p>Lines are recognized by their form and not by the path of their file, because temporary files
 * and an administrator's copies hold the same secrets. All texts have one character for each byte,
 * see {@link Names}.
 */
public final class SecretSettings {
    /** What stands in the place of a secret. Proxmox's API shows the same. */
    public static final String MASK = "**********";

    private static final Pattern WHOLE = Pattern.compile("(.+)", Pattern.DOTALL);

    /** For each setting, the secret part of its value as the first group. */
    private static final Map<String, Pattern> SECRET_PARTS =
            Map.of(
                    "cipassword", WHOLE,
                    "lxc.environment", WHOLE,
                    "lxc.environment.runtime", WHOLE,
                    "client-key", WHOLE,
                    "password", WHOLE,
                    "token", WHOLE,
                    "key", WHOLE,
                    // The marks "x" and "x!TYPE" only say that priv/tfa.cfg has a user's keys.
                    "keys", Pattern.compile("^(?!x(?:!|$))(.+)", Pattern.DOTALL),
                    "tfa", Pattern.compile("(?:^|,)key=([^,]+)"),
                    "http_proxy",
                            Pattern.compile("^(?:\\w+://)?[^:/@]*:(?!//)(.+)@", Pattern.DOTALL));

    /** The forms of lines, with the groups "name" and "value". */
    private static final List<Pattern> LINES =
            List.of(
                    // A guest or the datacenter; also a line that was commented out.
                    line(
                            "[#\\s]*(?<name>cipassword|lxc\\.environment(?:\\.runtime)?|http_proxy)"
                                    + "\\s*[:=]\\s*(?<value>.*?)\\s*"),
                    // A property in a section.
                    line(
                            "#?\\s+#?(?<name>client-key|password|token|key|tfa)"
                                    + "\\s+(?<value>.*?)\\s*"));

    /** The keys of a user's second factor, as old versions of Proxmox kept them. */
    private static final Pattern USER = line("\\s*user:(?:[^:]*:){7}(?<value>[^:]*).*");

    /** The swap file of an editor separates lines by zeros. */
    private static final Pattern LINE = Pattern.compile("[^\\n\\x00]+");

    private SecretSettings() {}

    private static Pattern line(String form) {
        return Pattern.compile(form, Pattern.DOTALL);
    }

    /** Whether this value of the setting {@code name} is or contains a secret. */
    public static boolean isSecret(String name, String value) {
        Pattern part = SECRET_PARTS.get(name);
        return part != null && part.matcher(value).find();
    }

    /** The value of the setting {@code name}, with {@link #MASK} in the place of its secret. */
    public static String maskedValue(String name, String value) {
        Pattern part = SECRET_PARTS.get(name);
        if (part == null) {
            return value;
        }
        Matcher secret = part.matcher(value);
        return secret.find()
                ? value.substring(0, secret.start(1)) + MASK + value.substring(secret.end(1))
                : value;
    }

    /** One line of a file, with {@link #MASK} in the place of its secret. */
    public static String maskedLine(String line) {
        for (Pattern form : LINES) {
            Matcher setting = form.matcher(line);
            if (setting.matches()) {
                return withMaskedValue(line, setting, setting.group("name"));
            }
        }
        Matcher user = USER.matcher(line);
        return user.matches() ? withMaskedValue(line, user, "keys") : line;
    }

    private static String withMaskedValue(String line, Matcher setting, String name) {
        return line.substring(0, setting.start("value"))
                + maskedValue(name, setting.group("value"))
                + line.substring(setting.end("value"));
    }

    /** The text of a file, with {@link #MASK} in the place of each secret. */
    public static String masked(String text) {
        return LINE.matcher(text)
                .replaceAll(line -> Matcher.quoteReplacement(maskedLine(line.group())));
    }

    /** The content of a file, with {@link #MASK} in the place of each secret. */
    public static byte[] masked(byte[] content) {
        return Names.toBytes(masked(Names.ofBytes(content)));
    }
}
