package org.jpmxcfs.bench.jmh;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jpmxcfs.log.model.Entry;
import org.jpmxcfs.log.model.EntryCodec;
import org.jpmxcfs.log.model.Limits;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;

/** Encoding a write into its binary form. */
public class EncodeBenchmark extends WritePath {
    private final ByteBuffer target =
            ByteBuffer.allocate(Limits.ENTRY_BYTES_MAX).order(ByteOrder.LITTLE_ENDIAN);
    private Entry entry;
    private long encodedCount;

    @Setup
    public void setUp() {
        entry = Workload.entry(1, Workload.overwrites(payloadBytes)[0]);
    }

    /** One entry. */
    @Benchmark
    public int encode() {
        encodedCount++;
        target.clear();
        EntryCodec.encode(entry, target);
        return target.position();
    }

    @Override
    Counts counts() {
        return new Counts(encodedCount);
    }
}
