package org.jpmxcfs.materializer.history;

import java.util.function.Supplier;

/** Receives the progress of a long operation. */
@FunctionalInterface
public interface ProgressListener {
    ProgressListener NONE = (done, all) -> {};

    /** {@code done} of {@code all} entries were read. Called for each entry, so it must be fast. */
    void advance(long done, long all);

    /** The operation waits for another one, which the text describes. Called repeatedly. */
    default void waitFor(Supplier<String> text) {}
}
