package org.jpmxcfs.fuse.proxmox;

import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.log.model.Names;

/**
 * Proxmox's list of the ids that guests have had, with an id or a range in each line. It keeps a
 * new guest from getting the id, and so the backups, of a former one. Lines are only appended:
 * Proxmox sorts and merges them at its next save.
 */
public final class UsedGuestIds {
    public static final String PATH = "virtual-guest/used-guest-ids";

    private static final Pattern LINE = Pattern.compile("(?md)^(\\d{1,18})(?:-(\\d{1,18}))?$");

    private UsedGuestIds() {}

    /** Whether Proxmox gives a new guest only an id that is not on the list. */
    public static boolean areAvoided(SharedFiles tree) throws IOException {
        Optional<byte[]> options = tree.readIfFile(OptionsFile.OF_DATACENTER);
        return PropertyString.has(OptionsFile.HOST.valueOf("next-id", options), "unique", true);
    }

    /**
     * The edit that must precede the removal of guests; empty if their ids are on the list, or the
     * cluster keeps none.
     */
    public static Optional<FileEdit> recording(SharedFiles tree, Collection<Long> ids)
            throws IOException {
        if (ids.isEmpty() || (tree.kind(PATH) != SharedFiles.Kind.FILE && !areAvoided(tree))) {
            return Optional.empty();
        }
        FileEdit edit =
                FileEdit.of(
                        PATH,
                        "records the ids of the removed guests",
                        present -> with(present.orElse(new byte[0]), ids));
        return edit.isNeeded(tree) ? Optional.of(edit) : Optional.empty();
    }

    /** A list with further ids. */
    public static byte[] with(byte[] list, Collection<Long> ids) {
        String lines = ids.stream().map(id -> id + "\n").collect(Collectors.joining());
        return union(list, Names.toBytes(lines));
    }

    /** A list, followed by the lines of another one that have further ids. */
    public static byte[] union(byte[] list, byte[] other) {
        String text = Names.ofBytes(list);
        NavigableMap<Long, Long> reach = reachOf(text);
        StringBuilder added = new StringBuilder();
        for (Matcher line = LINE.matcher(Names.ofBytes(other)); line.find(); ) {
            Map.Entry<Long, Long> below = reach.floorEntry(first(line));
            if (below == null || below.getValue() < last(line)) {
                added.append(line.group()).append('\n');
            }
        }
        boolean isOpen = !added.isEmpty() && !text.isEmpty() && !text.endsWith("\n");
        return Names.toBytes(text + (isOpen ? "\n" : "") + added);
    }

    /** For the first id of each line, the highest id of the lines that begin at or below it. */
    private static NavigableMap<Long, Long> reachOf(String text) {
        NavigableMap<Long, Long> reach = new TreeMap<>();
        for (Matcher line = LINE.matcher(text); line.find(); ) {
            reach.merge(first(line), last(line), Math::max);
        }
        long highest = 0;
        for (Map.Entry<Long, Long> range : reach.entrySet()) {
            highest = Math.max(highest, range.getValue());
            range.setValue(highest);
        }
        return reach;
    }

    private static long first(Matcher line) {
        return Long.parseLong(line.group(1));
    }

    private static long last(Matcher line) {
        return line.group(2) == null ? first(line) : Long.parseLong(line.group(2));
    }
}
