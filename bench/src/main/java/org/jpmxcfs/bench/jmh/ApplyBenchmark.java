package org.jpmxcfs.bench.jmh;

import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Outcome;
import org.jpmxcfs.materializer.tree.LockTable;
import org.jpmxcfs.materializer.tree.Tree;
import org.jpmxcfs.materializer.tree.TreeLoader;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;

/** Applying a write to a tree of 1,000 files. */
public class ApplyBenchmark extends WritePath {
    private Mutation.Write[] writes;
    private Tree tree;
    private long index;

    @Setup
    public void setUp() {
        writes = Workload.overwrites(payloadBytes);
        tree =
                new TreeLoader()
                        .load(
                                inode -> new byte[0],
                                new LockTable(() -> 0),
                                Tree.CACHE_BYTES_DEFAULT);
        for (Mutation mutation : Workload.setUp()) {
            tree.apply(Workload.entry(++index, mutation));
        }
    }

    /** One entry, each time of the next file. */
    @Benchmark
    public Outcome apply() {
        index++;
        return tree.apply(Workload.entry(index, writes[(int) (index % writes.length)]));
    }

    @Override
    Counts counts() {
        return new Counts(index);
    }
}
