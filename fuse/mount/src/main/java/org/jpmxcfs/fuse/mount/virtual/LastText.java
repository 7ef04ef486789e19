package org.jpmxcfs.fuse.mount.virtual;

import java.util.Arrays;
import java.util.function.Supplier;

/**
 * The last rendered text, kept until its sources change, because clients read some files far more
 * often than they change. Any thread may use it.
 */
public final class LastText {
    private final Supplier<byte[]> render;
    private volatile Rendered last = new Rendered(new long[0], new byte[0]);

    private record Rendered(long[] versions, byte[] text) {}

    /**
     * Starts without a text.
     *
     * @param render creates the present text
     */
    public LastText(Supplier<byte[]> render) {
        this.render = render;
    }

    /**
     * The present text, which the caller must not change.
     *
     * @param versions of all sources of the text, at least one, read before this call. A version
     *     must change with its source. The text may be newer than the versions, but never older
     */
    public byte[] of(long... versions) {
        Rendered present = last;
        if (!Arrays.equals(present.versions, versions)) {
            present = new Rendered(versions, render.get());
            last = present;
        }
        return present.text;
    }
}
