package org.jpmxcfs.log.chronicle.plain;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.wire.BinaryWire;
import net.openhft.chronicle.wire.WireOut;
import net.openhft.chronicle.wire.Wires;

/**
 * The documents with which Chronicle begins a queue file: its header and an empty index. Only
 * Chronicle's own tools need them. Those tools find documents that are missing from the index by
 * scanning the file.
 */
final class QueueHeader {
    /** Where the index begins, right after the header. */
    private static final int INDEX_OFFSET = 200;

    private static final int DATA_FORMAT = 1;

    private QueueHeader() {}

    static byte[] of(RollCycle cycle) {
        return of(cycle, of(cycle, 0).length);
    }

    /**
     * Whether the first bytes of a file are two documents of the same sizes as those of a header.
     */
    static boolean hasLayoutOf(byte[] header, byte[] start) {
        return IntStream.of(0, INDEX_OFFSET)
                .allMatch(at ->
                        Arrays.equals(
                                header, at, at + Integer.BYTES, start, at, at + Integer.BYTES));
    }

    private static byte[] of(RollCycle cycle, long writePosition) {
        WireOut wire = new BinaryWire(Bytes.allocateElasticOnHeap());
        writeDocument(
                wire,
                out ->
                        out.writeEventName("header")
                                .typePrefix("SCQStore")
                                .marshallable(store -> writeStore(store, cycle, writePosition)));
        writeDocument(
                wire,
                out -> out.writeEventName("index2index").int64array(cycle.defaultIndexCount()));
        return wire.bytes().toByteArray();
    }

    private static void writeDocument(WireOut wire, Consumer<WireOut> content) {
        Bytes<?> bytes = wire.bytes();
        long start = bytes.writePosition();
        bytes.writeInt(0);
        content.accept(wire);
        int length = (int) (bytes.writePosition() - start) - Integer.BYTES;
        bytes.writeInt(start, Wires.META_DATA | length);
        bytes.write(new byte[-length & 3]);
    }

    /**
     * Writes the header's fields. The write position must not be 0, or Chronicle treats the file as
     * empty. The sequence number beside the position stays unset, so Chronicle counts the documents
     * itself.
     */
    private static void writeStore(WireOut out, RollCycle cycle, long writePosition) {
        out.write("writePosition").int64array(2);
        out.bytes().writeLong(out.bytes().writePosition() - 2 * Long.BYTES, writePosition);
        out.write("indexing")
                .typePrefix("SCQSIndexing")
                .marshallable(indexing -> writeIndexing(indexing, cycle));
        out.write("dataFormat").int32(DATA_FORMAT);
    }

    private static void writeIndexing(WireOut out, RollCycle cycle) {
        out.write("indexCount").int64(cycle.defaultIndexCount());
        out.write("indexSpacing").int64(cycle.defaultIndexSpacing());
        out.write("index2Index").int64forBinding(INDEX_OFFSET);
        out.write("lastIndex").int64forBinding(0);
    }
}
