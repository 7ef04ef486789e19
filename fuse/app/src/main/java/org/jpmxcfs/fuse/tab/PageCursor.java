package org.jpmxcfs.fuse.tab;

import java.util.Optional;

/**
 * Where a list continues. The routes carry it as one number, in {@code older} and {@code before}.
 */
sealed interface PageCursor {
    /** Added to a version; no change has such a number. The routes and the script know it, too. */
    long VERSION_MARK = 1L << 52;

    /** The same node continues with the changes below a number. */
    record BelowChange(long number) implements PageCursor {
        @Override
        public long encoded() {
            return number;
        }
    }

    /** Another node continues with the changes up to a version of the tree. */
    record AtVersion(long version) implements PageCursor {
        @Override
        public long encoded() {
            return VERSION_MARK + version;
        }
    }

    /** The number in the routes; never 0. */
    long encoded();

    /** Empty for 0, which asks for the first page. */
    static Optional<PageCursor> parse(long encoded) {
        if (encoded <= 0) {
            return Optional.empty();
        }
        return Optional.of(
                encoded < VERSION_MARK
                        ? new BelowChange(encoded)
                        : new AtVersion(encoded - VERSION_MARK));
    }
}
