package org.jpmxcfs.fuse.proxmox.check;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;

/**
 * Where a fault is: in a file or directory, which need not exist, or with some guests.
 *
 * @param text as it is printed
 */
public record FaultPlace(String text, Optional<String> path, List<Long> guests) {
    public static FaultPlace of(String path) {
        return new FaultPlace(Printable.path(path), Optional.of(path), List.of());
    }

    /** A part of a file, such as a section or a line, in printable words. */
    public static FaultPlace of(String path, String part) {
        return new FaultPlace(Printable.path(path) + ", " + part, Optional.of(path), List.of());
    }

    static FaultPlace ofGuests(Collection<String> ids) {
        return new FaultPlace(
                (ids.size() == 1 ? "guest " : "guests ") + String.join(", ", ids),
                Optional.empty(),
                ids.stream().map(Long::valueOf).toList());
    }
}
