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
 * Divides a segment into the blocks that are compressed separately.
 *
 * <p>Large blocks compress best, but a rebuild of the database must inflate a whole block for each
 * file that it reads. The last save of each file in the segment therefore gets a small block. A
 * <em>save</em> is a write followed by a rename from the same node, which is how Proxmox replaces a
 * file. A wrong guess costs only time: a block always begins at a record, so every layout can be
 * read.
 *
 * <p>An instance exists only during one call of {@link #find}, on the caller's thread.
 */
final class BlockLayout {
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int SMALL_BLOCK_BYTES = 16 << 10;

    /** The most files whose saves are tracked. This bounds the memory if names never repeat. */
    private static final int FILES_MAX = 50_000;

    /** By origin node, the offset of its last write that no rename has followed yet. */
    private final Map<Integer, Long> lastWrites = new HashMap<>();

    /** By the target of a rename, the offset of the write that began the file's last save. */
    private final Map<Location, Long> lastSaves = new HashMap<>();

    private BlockLayout() {}

    /**
     * Adds the blocks of a segment to an empty list. The first block ends after the first record.
     */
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
                            || endsAt(offset, blocks.getLast().offset(), saves)) {
                        blocks.add(new Block(offset, next));
                    }
                    return true;
                });
    }

    /**
     * Whether the block that began at {@code start} ends before the record at {@code offset}. A
     * block without a save grows to the full size. A block with a save continues only if the next
     * save is near enough to keep the block small.
     */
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
