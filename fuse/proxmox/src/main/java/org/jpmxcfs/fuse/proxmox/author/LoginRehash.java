package org.jpmxcfs.fuse.proxmox.author;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jpmxcfs.log.model.Names;

/**
 * Since Proxmox VE 9.3, a login replaces its user's hash of an older kind by one of yescrypt. A
 * real change of such a password looks the same, so {@link RequestMatching} needs further evidence.
 * Only then does a save get {@link #ROUTE} as its request.
 */
public final class LoginRehash {
    /** The request of a login. */
    public static final String ROUTE = "POST /access/ticket";

    private static final Pattern ENTRY = Pattern.compile("([^\\s:]+):([^\\s:]+):");
    private static final String YESCRYPT = "$y$";

    private LoginRehash() {}

    /** The user whose login can explain the whole difference of two versions of the passwords. */
    static Optional<String> userBetween(byte[] before, byte[] after) {
        Set<String> earlier = lines(before);
        Set<String> later = lines(after);
        List<String> gone = earlier.stream().filter(line -> !later.contains(line)).toList();
        List<String> come = later.stream().filter(line -> !earlier.contains(line)).toList();
        if (gone.size() != 1 || come.size() != 1) {
            return Optional.empty();
        }
        Matcher old = ENTRY.matcher(gone.getFirst());
        Matcher now = ENTRY.matcher(come.getFirst());
        boolean isRehash =
                old.matches()
                        && now.matches()
                        && old.group(1).equals(now.group(1))
                        && !old.group(2).startsWith(YESCRYPT)
                        && now.group(2).startsWith(YESCRYPT);
        return isRehash ? Optional.of(now.group(1) + "@pve") : Optional.empty();
    }

    /** Proxmox shuffles the lines at each save, and drops those that it cannot read. */
    private static Set<String> lines(byte[] content) {
        return Names.ofBytes(content)
                .lines()
                .map(String::strip)
                .filter(line -> line.endsWith(":"))
                .collect(Collectors.toSet());
    }
}
