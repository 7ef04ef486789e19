package org.jpmxcfs.transport.corosync.conf;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.Names;

/** The number {@code config_version}, by which nodes recognise a newer {@code corosync.conf}. */
public final class ConfigVersion {
    private static final Pattern SETTING =
            Pattern.compile("(?m)^([ \\t]*config_version[ \\t]*:[ \\t]*)(\\d{1,15})(?=\\s*$)");

    private ConfigVersion() {}

    /** Whether two files are the same apart from their numbers. */
    public static boolean isSameBesides(byte[] one, byte[] other) {
        return Arrays.equals(withNumber(one, 0), withNumber(other, 0));
    }

    /**
     * A content that nodes take in the place of the present one. All nodes compute the same.
     *
     * @param content its number is raised above that of {@code present} unless it is higher already
     * @return {@code present} if only the numbers differ
     */
    public static byte[] successor(byte[] content, byte[] present) {
        if (isSameBesides(content, present)) {
            return present;
        }
        long version = of(present);
        return of(content) > version ? content : withNumber(content, version + 1);
    }

    private static long of(byte[] content) {
        Matcher setting = SETTING.matcher(Names.ofBytes(content));
        return setting.find() ? Long.parseLong(setting.group(2)) : 0;
    }

    private static byte[] withNumber(byte[] content, long number) {
        Matcher setting = SETTING.matcher(Names.ofBytes(content));
        return Names.toBytes(setting.replaceAll(found -> found.group(1) + number));
    }

    /**
     * Whether two contents of the file at a path are the same, apart from the number of a
     * corosync.conf. Null stands for no file.
     */
    public static boolean isSameFile(String path, byte[] one, byte[] other) {
        return path.equals(CorosyncConf.PATH) && one != null && other != null
                ? isSameBesides(one, other)
                : Arrays.equals(one, other);
    }
}
