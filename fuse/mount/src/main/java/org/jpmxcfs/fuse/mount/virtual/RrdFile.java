package org.jpmxcfs.fuse.mount.virtual;

import java.util.function.Supplier;

/** {@code .rrd}: the newest sample of each key, one {@code KEY:DATA} on each line. */
public record RrdFile(Supplier<byte[]> dump) implements VirtualFile {
    @Override
    public String name() {
        return ".rrd";
    }

    @Override
    public byte[] content() {
        return dump.get();
    }
}
