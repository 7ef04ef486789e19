package org.jpmxcfs.fuse.archive;

import java.util.function.BooleanSupplier;
import org.jpmxcfs.materializer.history.ProgressListener;

/** Ends long work on the history that has to give way to other work. */
public final class StoppedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** A listener that asks after each entry whether to throw this. */
    public static ProgressListener when(BooleanSupplier shouldStop) {
        return (_, _) -> {
            if (shouldStop.getAsBoolean()) {
                throw new StoppedException();
            }
        };
    }
}
