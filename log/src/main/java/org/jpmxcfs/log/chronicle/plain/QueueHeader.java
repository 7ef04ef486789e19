package org.jpmxcfs.log.chronicle.plain;

import java.util.function.Consumer;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.queue.RollCycle;
import net.openhft.chronicle.wire.BinaryWire;
import net.openhft.chronicle.wire.WireOut;
import net.openhft.chronicle.wire.Wires;

/**
 * The documents with which Chronicle begins a queue file: its header and an empty index. Only
 * Chronicle's own tools need them. They find documents that the index lacks by reading on.
 */
final class QueueHeader {
    /** Where the index begins, right after the header. */
    private static final long INDEX_OFFSET = 200;

    private static final int DATA_FORMAT = 1;

    private QueueHeader() {}

    static byte[] of(RollCycle cycle) {
        WireOut wire = new BinaryWire(Bytes.allocateElasticOnHeap());
        writeDocument(
                wire,
                out ->
                        out.writeEventName("header")
                                .typePrefix("SCQStore")
                                .marshallable(store -> writeStore(store, cycle)));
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

    private static void writeStore(WireOut out, RollCycle cycle) {
        out.write("writePosition").int64array(2);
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
