package org.jpmxcfs.fuse.data;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jpmxcfs.log.RottenDisk;
import org.jpmxcfs.log.util.FileTree;

/** Harms a copy of a node's data directory up to three times, and records how. */
final class RandomDamage {
    enum Action {
        REMOVE,
        TRUNCATE,
        FLIP,
        /** A block cannot be read. A copy would fail, so each attempt does it to its own. */
        ROT,
        OVERLAY,
        REFRESH
    }

    /** The files that a harm may choose from, by their paths in the data directory. */
    enum Target {
        DATABASE("config\\.db"),
        WAL("config\\.db-wal"),
        BASE("base\\.db"),
        SEGMENT("journal/[^/]*\\.cq4(\\.gz)?"),
        WRITTEN("\\.written"),
        INDEX("journal/\\.history/.*"),
        REACHED("\\.reached/.*"),
        ALL_DATABASES("[^/]*\\.db"),
        JOURNAL("journal"),
        DIRECTORY(""),
        /** Identity and votes of a member, which nothing can replace. */
        MEMBERSHIP("cluster/.*|node\\.json"),
        OTHER(".*");

        private final Pattern paths;

        Target(String paths) {
            this.paths = Pattern.compile(paths);
        }

        List<String> in(Path directory) throws IOException {
            try (Stream<Path> files = Files.walk(directory)) {
                return files.map(file -> directory.relativize(file).toString())
                        .filter(paths.asMatchPredicate())
                        .sorted()
                        .toList();
            }
        }
    }

    /** One harm; {@code source} is the copy of an overlay or a refresh. */
    record Harm(Action action, Target target, String path, Optional<NodeLife.Backup> source) {}

    /** Gives the life of another node, which few seeds need. */
    @FunctionalInterface
    interface OtherNode {
        NodeLife get() throws IOException;
    }

    private static final List<Target> WEIGHTED_FILES =
            List.of(
                    Target.DATABASE,
                    Target.DATABASE,
                    Target.DATABASE,
                    Target.WAL,
                    Target.BASE,
                    Target.SEGMENT,
                    Target.SEGMENT,
                    Target.SEGMENT,
                    Target.SEGMENT,
                    Target.WRITTEN,
                    Target.INDEX);

    private final Path directory;
    private final NodeLife life;
    private final OtherNode other;
    private final Random random;
    private final List<Harm> harms = new ArrayList<>();
    private final Consumer<String> transcript;
    private long badOffset; // in the file that rots

    RandomDamage(
            Path directory,
            NodeLife life,
            OtherNode other,
            Random random,
            Consumer<String> transcript) {
        this.directory = directory;
        this.life = life;
        this.other = other;
        this.random = random;
        this.transcript = transcript;
    }

    List<Harm> harms() {
        return harms;
    }

    /** Whether there was exactly this harm. */
    boolean isOnly(Action action, Target target) {
        return harms.size() == 1 && has(action, target);
    }

    boolean has(Action action, Target target) {
        return harms.stream().anyMatch(harm -> harm.action() == action && harm.target() == target);
    }

    /** Whether no other files were harmed. */
    boolean isWithin(Target... targets) {
        return harms.stream().map(Harm::target).allMatch(List.of(targets)::contains);
    }

    /** Whether the directory has files of another moment or node. */
    boolean isMixed() {
        return harms.stream().anyMatch(harm -> harm.source().isPresent());
    }

    /** Half of the seeds get an accident for which more is promised than for any mixture. */
    void inflict() throws IOException {
        switch (random.nextInt(16)) {
            case 0 -> transcript.accept("no damage");
            case 1, 2 -> overlay(Target.DIRECTORY);
            case 3 -> refresh();
            case 4 -> removeAll(Target.ALL_DATABASES);
            case 5, 6 -> spoil(Action.FLIP, Target.SEGMENT);
            case 7 -> {
                removeAll(Target.DATABASE);
                List<String> segments = Target.SEGMENT.in(directory);
                spoil(Action.REMOVE, Target.SEGMENT, segments.getLast());
            }
            default -> {
                int count = random.nextInt(1, 4);
                while (harms.size() < count) {
                    inflictAny();
                }
            }
        }
    }

    /** Harms one file of any kind. Half of the seeds get a bad block. */
    void inflictOne() throws IOException {
        while (harms.isEmpty()) {
            String path = anyOf(Target.OTHER.in(directory));
            if (Files.isRegularFile(directory.resolve(path))) {
                Target target =
                        Stream.of(Target.values())
                                .filter(one -> one.paths.matcher(path).matches())
                                .findFirst()
                                .orElseThrow();
                Action other = anyOf(List.of(Action.FLIP, Action.TRUNCATE, Action.REMOVE));
                spoil(random.nextBoolean() ? Action.ROT : other, target, path);
            }
        }
    }

    /** Makes the bad blocks in a copy of the directory. */
    void rotIn(Path copy, RottenDisk disk) throws IOException {
        for (Harm harm : harms) {
            if (harm.action() == Action.ROT) {
                disk.rot(copy.resolve(harm.path()), badOffset);
            }
        }
    }

    private void inflictAny() throws IOException {
        switch (random.nextInt(18)) {
            case 0 -> removeAll(Target.ALL_DATABASES);
            case 1 -> removeAll(Target.REACHED);
            case 2 -> refresh();
            case 3 -> overlay(Target.DIRECTORY);
            case 4 -> overlay(Target.JOURNAL);
            case 5, 6, 7 -> overlay(anyOf(WEIGHTED_FILES));
            case 8, 9, 10, 11 -> spoil(Action.REMOVE, anyOf(WEIGHTED_FILES));
            case 12, 13 -> spoil(Action.TRUNCATE, anyOf(WEIGHTED_FILES));
            default -> spoil(Action.FLIP, anyOf(WEIGHTED_FILES));
        }
    }

    private void removeAll(Target target) throws IOException {
        List<String> paths = target.in(directory);
        for (String path : paths) {
            Files.delete(directory.resolve(path));
        }
        note(new Harm(Action.REMOVE, target, String.join(" ", paths), Optional.empty()), "");
    }

    private void spoil(Action action, Target target) throws IOException {
        List<String> paths = target.in(directory);
        if (!paths.isEmpty()) {
            spoil(action, target, anyOf(paths));
        }
    }

    /** Keeps the time of the file, as a failing disk does. */
    private void spoil(Action action, Target target, String path) throws IOException {
        Path file = directory.resolve(path);
        Harm harm = new Harm(action, target, path, Optional.empty());
        if (action == Action.REMOVE) {
            Files.delete(file);
            note(harm, "");
            return;
        }
        FileTime time = Files.getLastModifiedTime(file);
        byte[] bytes = Files.readAllBytes(file);
        // A small segment consists mostly of zeros that nothing reads.
        int[] used = IntStream.range(0, bytes.length).filter(i -> bytes[i] != 0).toArray();
        if (used.length == 0) {
            return;
        }
        int at = Math.max(0, used[(int) (random.nextDouble() * used.length)] - random.nextInt(4));
        if (action == Action.ROT) {
            badOffset = at;
            note(harm, "at byte %d of %d".formatted(at, used[used.length - 1] + 1));
            return;
        }
        if (action == Action.FLIP) {
            bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
        }
        Files.write(file, action == Action.FLIP ? bytes : Arrays.copyOf(bytes, at));
        Files.setLastModifiedTime(file, time);
        note(harm, "at byte %d of %d".formatted(at, used[used.length - 1] + 1));
    }

    private void overlay(Target target) throws IOException {
        NodeLife.Backup backup = anyOf((random.nextInt(3) == 0 ? other.get() : life).backups());
        List<String> paths = target.in(backup.path());
        if (!paths.isEmpty()) {
            String path = anyOf(paths);
            DirectoryCopy how = random.nextBoolean() ? DirectoryCopy.TAR : DirectoryCopy.EXACT;
            how.copy(backup.path().resolve(path), directory.resolve(path));
            note(
                    new Harm(Action.OVERLAY, target, path, Optional.of(backup)),
                    "by " + how + " from " + backup);
        }
    }

    /** Copies the directory over its oldest backup, which then takes its place. */
    private void refresh() throws IOException {
        NodeLife.Backup backup = life.backups().getFirst();
        Path refreshed =
                DirectoryCopy.CP.copy(backup.path(), directory.resolveSibling("refreshed"));
        DirectoryCopy.CP.copy(directory, refreshed);
        FileTree.delete(directory);
        Files.move(refreshed, directory);
        note(new Harm(Action.REFRESH, Target.DIRECTORY, "", Optional.of(backup)), "over " + backup);
    }

    /** Flips a bit in one segment, or truncates it. */
    void spoilSegment(String path) throws IOException {
        spoil(random.nextInt(4) == 0 ? Action.TRUNCATE : Action.FLIP, Target.SEGMENT, path);
    }

    /**
     * Replaces the directory by what rsync makes of a running node: it lists the files, and reads
     * the later ones at a later moment, when some are gone.
     */
    void copySlowly() throws IOException {
        NodeLife.Backup begun = anyOf(life.backups());
        List<String> paths = Target.OTHER.in(begun.path());
        int earlyCount = random.nextInt(paths.size());
        FileTree.delete(directory);
        for (int i = 0; i < paths.size(); i++) {
            Path source =
                    (i < earlyCount ? begun.path() : life.data().path()).resolve(paths.get(i));
            if (Files.isRegularFile(source)) {
                DirectoryCopy.EXACT.copy(source, directory.resolve(paths.get(i)));
            }
        }
        Files.createDirectories(directory);
        note(
                new Harm(Action.OVERLAY, Target.DIRECTORY, "", Optional.of(begun)),
                "by rsync, before %s from %s".formatted(paths.get(earlyCount), begun));
    }

    private void note(Harm harm, String detail) {
        harms.add(harm);
        transcript.accept(
                "damage: %s %s %s"
                        .formatted(
                                harm.action(),
                                harm.path().isEmpty() ? harm.target() : harm.path(),
                                detail));
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
