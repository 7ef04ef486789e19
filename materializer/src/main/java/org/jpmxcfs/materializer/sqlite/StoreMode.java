package org.jpmxcfs.materializer.sqlite;

import java.util.Optional;

/** What a {@link SqliteStore} may do with its file. */
sealed interface StoreMode {
    /** The file is read and written. */
    record Trusted() implements StoreMode {}

    /** The same, but the file replaces a failed one, and has had no checkpoint so far. */
    record Rebuilt() implements StoreMode {}

    /** The file must be replaced before the next write, if repairs are enabled. */
    record Failed(StoreException cause, boolean wasRebuilt) implements StoreMode {}

    /**
     * The disk was full or read-only at the opening, so the file is only read until a writer fits.
     *
     * @param reader provides the contents if the file has no log
     */
    record AwaitingSpace(Optional<DatabaseReader> reader, StoreMode next) implements StoreMode {}

    /**
     * A snapshot takes the name of the file.
     *
     * @param reader provides the contents, whatever the name leads to
     * @param next the mode if the installation of the snapshot fails
     */
    record Frozen(DatabaseReader reader, StoreMode next) implements StoreMode {}

    /** The file may belong to pmxcfs by now. */
    record Closed() implements StoreMode {}

    /** Why the file cannot be trusted; empty if it can. */
    default Optional<StoreException> fault() {
        return switch (this) {
            case Failed failed -> Optional.of(failed.cause());
            case AwaitingSpace waiting -> waiting.next().fault();
            case Frozen frozen -> frozen.next().fault();
            case Trusted _, Rebuilt _, Closed _ -> Optional.empty();
        };
    }

    /** Whether the file replaces a failed one, and has never held more than that one. */
    default boolean isRebuilt() {
        return switch (this) {
            case Rebuilt _ -> true;
            case Failed failed -> failed.wasRebuilt();
            case AwaitingSpace waiting -> waiting.next().isRebuilt();
            case Frozen frozen -> frozen.next().isRebuilt();
            case Trusted _, Closed _ -> false;
        };
    }

    /** Whether the name of the file is the store's, so that a rebuild may replace the file. */
    default boolean ownsName() {
        return switch (this) {
            case Trusted _, Rebuilt _, Failed _, AwaitingSpace _ -> true;
            case Frozen _, Closed _ -> false;
        };
    }

    /** The reader that provides the contents of a file which does not change in this mode. */
    default Optional<DatabaseReader> frozenReader() {
        return switch (this) {
            case AwaitingSpace waiting -> waiting.reader();
            case Frozen frozen -> Optional.of(frozen.reader());
            case Trusted _, Rebuilt _, Failed _, Closed _ -> Optional.empty();
        };
    }

    /** The mode after a write or a sync has failed. */
    default StoreMode after(StoreException failure) {
        return switch (this) {
            case Trusted _, Rebuilt _, Failed _ -> new Failed(failure, isRebuilt());
            case AwaitingSpace waiting ->
                    new AwaitingSpace(waiting.reader(), waiting.next().after(failure));
            case Frozen frozen -> new Frozen(frozen.reader(), frozen.next().after(failure));
            case Closed closed -> closed;
        };
    }
}
