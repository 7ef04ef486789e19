package org.jpmxcfs.log.chronicle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jpmxcfs.log.chronicle.CompressedSegment.Block;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation;

/**
 * Divides a segment into the blocks that are compressed.
 *
 * <p>Large blocks compress best, but a rebuild of the database inflates one for each file. So the
 * last save of each file in the segment gets a small block. A save is a write and the next rename
 * by the same node, as Proxmox makes them; a wrong guess only costs time.
 */
final class BlockLayout {
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int SMALL_BLOCK_BYTES = 16 << 10;

    /** Limits the memory if names are never used again. */
    private static final int FILES_MAX = 50_000;

    private final Map<Integer, Long> lastWrites = new HashMap<>(); // offsets, by origin
    private final Map<Location, Long> lastSaves = new HashMap<>(); // offsets of writes, by file

    private BlockLayout() {}

    /** Adds the blocks of a segment to an empty list. The first one ends with the first record. */
    static SegmentScan.Found find(Path file, List<Block> blocks) throws IOException {
        BlockLayout layout = new BlockLayout();
        SegmentScan.walk(file, layout::noteSave);
        NavigableSet<Long> saves = new TreeSet<>(layout.lastSaves.values());
        saves.add(Long.MAX_VALUE);
        return SegmentScan.walk(
                file,
                (offset, record) -> {
                    long index = RecordCodec.index(record);
                    long next = RecordCodec.isEntry(record) ? index : index + 1;
                    if (blocks.isEmpty()) {
                        blocks.add(new Block(0, next));
                    } else if (blocks.size() == 1
                            || endsAt(offset, blocks.get(blocks.size() - 1).offset(), saves)) {
                        blocks.add(new Block(offset, next));
                    }
                    return true;
                });
    }

    /** Once a block has reached a save, it continues only to a save that leaves it small. */
    private static boolean endsAt(long offset, long start, NavigableSet<Long> saves) {
        return saves.ceiling(start) <= offset
                ? saves.ceiling(offset) - start >= SMALL_BLOCK_BYTES
                : offset - start >= BLOCK_BYTES;
    }

    private boolean noteSave(long offset, ByteBuffer record) {
        if (!RecordCodec.isEntry(record) || RecordCodec.isNewer(record)) {
            return true;
        }
        try {
            Entry entry = RecordCodec.decodeEntry(record);
            if (entry.mutation() instanceof Mutation.Write) {
                lastWrites.put(entry.origin(), offset);
            } else if (entry.mutation() instanceof Mutation.Rename rename
                    && lastWrites.containsKey(entry.origin())) {
                lastSaves.put(rename.to(), lastWrites.remove(entry.origin()));
            }
            return lastSaves.size() < FILES_MAX;
        } catch (MalformedException unknown) {
            return true; // its bytes are compressed like any others
        }
    }
}
