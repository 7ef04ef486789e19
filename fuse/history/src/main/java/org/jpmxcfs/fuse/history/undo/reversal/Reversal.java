package org.jpmxcfs.fuse.history.undo.reversal;

import java.util.List;
import java.util.Optional;

/**
 * The present file without a change.
 *
 * @param content empty if the file does not exist then
 * @param notes sentences about what does not come back
 * @param findings sentences about disks that an undo needs force for, or a restoration leaves
 */
public record Reversal(Optional<byte[]> content, List<String> notes, List<String> findings) {
    public Reversal(Optional<byte[]> content, List<String> notes) {
        this(content, notes, List.of());
    }

    static Reversal of(Optional<byte[]> content) {
        return new Reversal(content, List.of());
    }
}
