package org.jpmxcfs.fuse.mount.kernel;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Looks at the files of the coherence stress through one mount. One is stale when it shows less
 * than was published before it began.
 */
final class CoherenceLooks {
    private static final int BYTES_MAX = 1 << 16;
    private static final int LOOKS_HELD = 2000;
    private static final int NAMES_TRIED_MAX = 200;
    private static final int UNDER_WAY = 3; // versions that may be there and not be published yet
    private static final ThreadLocal<ByteBuffer> BUFFER =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BYTES_MAX));

    private final Path mount;
    private final Board board;
    private final Board others;
    private final int share;
    private final CoherenceCounts counts;

    /**
     * Reads through {@code mount}.
     *
     * @param board the versions that every client of this mount must see
     * @param others the newest versions of files outside this share
     */
    CoherenceLooks(Path mount, Board board, Board others, int share, CoherenceCounts counts) {
        this.mount = mount;
        this.board = board;
        this.others = others;
        this.share = share;
        this.counts = counts;
    }

    /** A file to read, and the oldest version that is still right. */
    private record Target(CoherencePlan plan, int file, long least) {
        int slot() {
            return plan.slot(file);
        }

        String path() {
            return plan.path(file, least);
        }

        @Override
        public String toString() {
            return path() + ", where " + least + " was done";
        }
    }

    /** Null where nothing is there yet. */
    private Target target(CoherencePlan plan, Random random) {
        int file = random.nextInt(CoherencePlan.FILES);
        long least = board.published(plan.slot(file));
        return least == 0 ? null : new Target(plan, file, least);
    }

    private static CoherencePlan anyContent(Random random) {
        return CoherencePlan.values()[random.nextInt(CoherencePlan.NAMED.ordinal())];
    }

    /** The present version of the same file; null if another file has replaced it. */
    private Target again(Target target) {
        long least = board.published(target.slot());
        Target next = new Target(target.plan, target.file, least);
        return next.path().equals(target.path()) ? next : null;
    }

    private long newest(Target target) {
        Board told = CoherencePlan.share(target.file) == share ? board : others;
        return told.published(target.slot());
    }

    /** Opens a file, reads it and closes it. */
    void readFresh(Random random) throws IOException {
        Target target = target(anyContent(random), random);
        if (target == null) {
            return;
        }
        ByteBuffer bytes = BUFFER.get().clear();
        try (FileChannel channel = FileChannel.open(mount.resolve(target.path()))) {
            check(target, bytes, channel.read(bytes, 0), "stale content");
        }
    }

    private void check(Target target, ByteBuffer bytes, int count, String stale) {
        counts.of("checks").increment();
        long number = VersionedText.version(bytes, count, target.plan.isSized());
        if (number >= 0 && target.plan.newest(number) < target.least) {
            counts.add(stale, target + ": " + number);
        } else if (number < 0) {
            long first = count == 0 ? -1 : VersionedText.number(bytes, 0);
            String own = CoherencePlan.share(target.file) == share ? "own " : "others' ";
            counts.add("torn", own + target + ": " + count + " bytes, from " + first);
        }
    }

    /** Repeatedly reads an open file. */
    void readHeld(Random random) throws IOException {
        Target target = target(CoherencePlan.SAME, random);
        if (target == null) {
            return;
        }
        ByteBuffer bytes = BUFFER.get().clear();
        try (FileChannel channel = FileChannel.open(mount.resolve(target.path()))) {
            for (int i = 0; i < LOOKS_HELD && !board.isEnded() && target != null; i++) {
                bytes.clear();
                check(target, bytes, channel.read(bytes, 0), "stale held");
                target = again(target);
            }
        }
    }

    /** Repeatedly reads a mapped file. */
    void readMapped(Random random) throws IOException {
        Target target = target(CoherencePlan.SAME, random);
        if (target == null) {
            return;
        }
        try (FileChannel channel = FileChannel.open(mount.resolve(target.path()))) {
            MappedByteBuffer bytes = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            for (int i = 0; i < LOOKS_HELD && !board.isEnded() && target != null; i++) {
                long version = VersionedText.number(bytes, 0);
                counts.of("checks").increment();
                // A mapping can change between two of its bytes, and then does again or not.
                if (version < target.least && VersionedText.number(bytes, 0) < target.least) {
                    counts.add("stale mapped", target + ": " + version);
                }
                target = again(target);
            }
        }
    }

    /** Asks for the size. */
    void status(Random random) throws IOException {
        CoherencePlan plan = anyContent(random);
        Target target = plan.isSized() ? target(plan, random) : null;
        if (target == null) {
            return;
        }
        long size = Files.size(mount.resolve(target.path()));
        long newest = newest(target);
        counts.of("checks").increment();
        for (long version = target.least; version <= newest + UNDER_WAY; version++) {
            if (plan.size(version) == size) {
                return;
            }
        }
        counts.add("stale status", target + ": " + size + " bytes");
    }

    /** Lists a directory whose names change, and checks the names that appeared and disappeared. */
    void names(Random random) throws IOException {
        Target target = target(CoherencePlan.NAMED, random);
        if (target == null) {
            return;
        }
        if (isNamed(target, target.least - 1)) {
            counts.add("stale name", target + ": the one before is there still");
        }
        String prefix = target.file + "-";
        long newest = -1;
        try (Stream<Path> listed = Files.list(mount.resolve(target.plan.directory()))) {
            for (Path path : (Iterable<Path>) listed::iterator) {
                String name = path.getFileName().toString();
                if (name.startsWith(prefix)) {
                    newest = Math.max(newest, Long.parseLong(name.substring(prefix.length())));
                }
            }
        }
        counts.of("checks").increment();
        if (newest < target.least) {
            counts.add("stale name", target + ": listed " + newest);
        }
        awaitNext(target);
    }

    // The name to come is missing, and kept as that, until it is there.
    private void awaitNext(Target target) {
        for (int i = 0; i < NAMES_TRIED_MAX && !board.isEnded(); i++) {
            long least = board.published(target.slot());
            long newest = newest(target);
            boolean isThere = newest - least > NAMES_TRIED_MAX;
            // Versions of a name only increase, so checking them in order misses none.
            for (long version = least; !isThere && version <= newest + 1; version++) {
                isThere = isNamed(target, version);
            }
            counts.of("checks").increment();
            // It may have gone on twice, but not without telling of the first time.
            if (!isThere && newest(target) == newest) {
                counts.add("stale name", target + ": not there yet, " + newest);
            }
        }
    }

    private boolean isNamed(Target target, long version) {
        return Files.exists(mount.resolve(target.plan.path(target.file, version)));
    }
}
