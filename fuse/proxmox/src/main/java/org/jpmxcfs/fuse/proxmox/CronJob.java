package org.jpmxcfs.fuse.proxmox;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A line of {@code vzdump.cron}, which has the backup jobs of older versions of Proxmox.
 *
 * @param isEnabled false if a {@code #} stands before the command
 * @param options named as in {@code jobs.cfg}; the ids behind the command are {@code vmid}
 */
public record CronJob(boolean isEnabled, List<Field> options) {
    public static final String PATH = "vzdump.cron";

    /** Only a possessive quantifier repeats the ids without stack space for each. */
    private static final Pattern COMMAND =
            Pattern.compile("(?<=[\\s/#])vzdump(?!\\S)((?:\\s++\\d++(?!\\S))*+)");

    private static final Pattern OPTION =
            Pattern.compile("(?<=\\s)--?([\\w-]++)(?:[ =](?=[^-\\s])|(?!\\S))(\\S*+)");

    /** The job in a line; empty for a comment and for other lines. */
    public static Optional<CronJob> in(String line) {
        Matcher command = COMMAND.matcher(line);
        if (line.strip().startsWith("#") || !command.find()) {
            return Optional.empty();
        }
        List<Field> options = new ArrayList<>();
        options.add(Field.stripped("vmid", line, command.start(1), command.end(1)));
        Matcher option = OPTION.matcher(line).region(command.end(), line.length());
        while (option.find()) {
            options.add(new Field(option.group(1), option.group(2), option.start(2)));
        }
        return Optional.of(new CronJob(line.lastIndexOf('#', command.start()) < 0, options));
    }

    /** The index in a line at which an option begins, with the white space before it. */
    static int startOf(Field option, String line) {
        int start = line.lastIndexOf("-" + option.name(), option.start());
        if (start < 0) {
            return option.start(); // the ids have no name
        }
        while (start > 0 && " \t-".indexOf(line.charAt(start - 1)) >= 0) {
            start--;
        }
        return start;
    }
}
