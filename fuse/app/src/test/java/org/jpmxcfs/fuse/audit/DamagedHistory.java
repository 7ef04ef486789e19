package org.jpmxcfs.fuse.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.jpmxcfs.fuse.archive.Archive;
import org.jpmxcfs.fuse.archive.CheckNote;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.LossNote;
import org.jpmxcfs.fuse.data.StoredNode;
import org.jpmxcfs.fuse.history.FileDifference;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.service.HistoryReader;
import org.jpmxcfs.fuse.history.undo.UndoOptions;
import org.jpmxcfs.fuse.history.undo.UndoPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.past.StoredHistory;
import org.jpmxcfs.fuse.retention.Retention;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.RottenDisk;
import org.jpmxcfs.log.chronicle.JournalStat.SegmentStat;
import org.jpmxcfs.log.model.RemovedContent;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.archive.WholeTree;
import org.jpmxcfs.materializer.history.HistoryIndex;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.jpmxcfs.materializer.sqlite.DerivedDatabase;

/**
 * A stopped node with some days in its archive, of which copies get one damaged file each. Damage
 * may cost the changes of that file up to the next whole tree, and nothing else.
 */
final class DamagedHistory {
    private static final int DAYS = 6;
    private static final int STEPS_A_DAY = 8;

    /** A change that began in a gap gets another ID, and ends so many entries later at most. */
    private static final int STEP_ENTRIES_MAX = 8;

    private static final Pattern LOST = Pattern.compile("entries (\\d+) to (\\d+)");
    private static final Pattern CHANGE = Pattern.compile("(?m)^ *(\\d+)  ([a-z]{8}) ");

    private static final Pattern REFUSAL =
            Pattern.compile("has a gap|removed from the history|journal verify");
    private static final String PLAIN_GUEST = "memory: \\d+\\nname: g\\d\\n";

    /** The tree and the newest segment have their own test. */
    private static final Pattern OF_THE_TREE =
            Pattern.compile("config\\.db.*|base\\.db|journal/[^/]*\\.cq4.*|.*/\\.queue/.*|.*-shm");

    private enum Harm {
        FLIP,
        TRUNCATE,
        REMOVE,
        ROT
    }

    private final Path directory;
    private final Optional<RottenDisk> disk;
    private final BusyCluster original;
    private final NavigableSet<Long> dayEnds = new TreeSet<>(); // entries
    private final NavigableMap<Long, String> changes; // IDs by number
    private final NavigableMap<Long, Map<String, String>> trees = new TreeMap<>();
    private final List<String> passwords = new ArrayList<>();

    DamagedHistory(Path directory, long seed, Optional<RottenDisk> disk) throws IOException {
        this.directory = directory;
        this.disk = disk;
        Instant start = BusyCluster.start().minus(Duration.ofDays(DAYS + 1L));
        original =
                new BusyCluster(
                        directory.resolve("original"), seed, start, /* hasOwnClock= */ true);
        try (original) {
            for (int day = 0; day < DAYS; day++) {
                live(day);
            }
            try (AuditTrail trail = original.trail()) {
                trail.advance();
            }
        }
        changes = changesIn(original.data());
        assertTrue(WholeTree.listIn(original.data().archive().trees()).size() >= DAYS - 2);
        try (OpenPast past = OpenPast.of(original.data())) {
            for (long end : dayEnds) {
                trees.put(end, ArchiveEqualityTest.lastingFiles(past, end));
            }
        }
    }

    private void live(int day) throws IOException {
        original.pause(Duration.ofHours(25));
        for (int i = 0; i < STEPS_A_DAY; i++) {
            original.step();
        }
        passwords.add(original.usePassword());
        original.editGuest();
        original.node().archiveAll();
        original.node().archive.protection().storeTrees(() -> false);
        ArchiveEqualityTest.index(original);
        if (day == DAYS - 2) {
            original.node().dropJournalUpTo(dayEnds.last());
        }
        dayEnds.add(original.node().lastIndex());
    }

    /** Damages one file of a copy, and checks all that is promised. */
    void check(long seed) throws IOException {
        Random random = new Random(seed);
        Path copy = directory.resolve("copy");
        FileTree.delete(copy);
        FileTree.copy(original.data().path(), copy);
        DataDirectory data = new DataDirectory(copy);
        if (seed % 3 == 0) {
            checkJournal(data, random, seed);
            return;
        }
        Path file = anyFileOf(data, random);
        String harm =
                "seed %d, %s of %s".formatted(seed, damage(file, random), copy.relativize(file));
        try (BusyCluster node = new BusyCluster(copy, original)) {
            boolean isOnlyCopy =
                    file.equals(data.archive().base())
                            || (file.getParent().equals(data.archive().records())
                                    && file.toString().contains(".cq4"));
            assertHistory(data, isOnlyCopy);
            node.open();
            maintain(node);
            assertNamed(node, file);
            assertHistory(data, isOnlyCopy);
            if (isOnlyCopy) {
                assertServed(data, 0, /* isWhole= */ false);
            }
            assertTrees(data, isOnlyCopy);
            boolean isRedactedFirst = random.nextBoolean();
            String password = passwords.get(DAYS - 1);
            if (isRedactedFirst) {
                redact(node, password);
            }
            node.restart(() -> {
                run(data, "journal", "repair", "--yes");
                run(data, "journal", "verify");
            });
            maintain(node);
            assertEquals("", node.node().archive.trouble());
            assertHistory(data, isOnlyCopy);
            if (!isRedactedFirst) {
                assertTrees(data, isOnlyCopy);
                redact(node, password);
            }
            node.carryOutRedactions();
            assertEquals(List.of(), holdersOf(password, data));
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(harm + ": " + e, e);
        }
    }

    /** A start does not read an old segment, so the running node must repair it. */
    private void checkJournal(DataDirectory data, Random random, long seed) throws IOException {
        boolean isArchived = random.nextBoolean();
        if (!isArchived) {
            FileTree.delete(data.archive().directory());
        }
        FileTree.delete(HistoryIndex.in(data.journal()));
        NavigableMap<Long, String> missing = changesIn(data);
        if (random.nextBoolean()) {
            DerivedDatabase.delete(data.view());
        }
        SegmentStat segment;
        try (StoredHistory stored = StoredHistory.open(data)) {
            segment = stored.journal().stat().segments().getFirst();
        }
        Path intact =
                Files.copy(
                        segment.file(),
                        directory.resolve("intact"),
                        StandardCopyOption.REPLACE_EXISTING);
        String harm = "seed %d, %s of %s".formatted(seed, damage(segment.file(), random), segment);
        try (BusyCluster node = new BusyCluster(data.path(), original)) {
            node.open();
            String password = node.usePassword();
            node.editGuest();
            node.node().journal.sync(node.node().lastIndex());
            CommandRun.on(data, "history", "--steps"); // may meet the damage
            try (Retention retention = node.node().retention()) {
                retention.repairJournal();
            }
            changesIn(data).forEach(missing::remove);
            Matcher named = LOST.matcher(LossNote.in(data).warning().orElse(""));
            if (named.find()) {
                long last = Long.parseLong(named.group(2));
                assertTrue(last <= dayEnds.last(), named.group());
                missing.subMap(Long.valueOf(named.group(1)), last + STEP_ENTRIES_MAX).clear();
            }
            assertEquals(Map.of(), missing);
            assertServed(data, segment.firstIndex(), isArchived);
            if (random.nextBoolean()) {
                node.restart(() -> putBack(intact, segment.file()));
                if (isAnswered(CommandRun.on(data, "history"), /* isWhole= */ false)) {
                    assertServed(data, segment.firstIndex(), isArchived);
                }
                node.restart(() -> run(data, "journal", "repair", "--yes"));

                assertServed(data, segment.firstIndex(), isArchived);
            }
            // No reader meets damage in Chronicle's header, so that waits for the administrator.
            CommandRun verified = CommandRun.on(data, "journal", "verify");
            assertTrue(
                    verified.status() == 0 || verified.err().contains("no entry is affected"),
                    verified::toString);
            redact(node, password);
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError(harm + ": " + e, e);
        }
    }

    // --- damage ---------------------------------------------------------------------------------

    private static void putBack(Path intact, Path file) {
        try {
            Files.copy(intact, file, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Half of the seeds hit the archive's records. */
    private static Path anyFileOf(DataDirectory data, Random random) throws IOException {
        boolean isOfRecords = random.nextBoolean();
        try (Stream<Path> all = Files.walk(data.path())) {
            List<Path> files =
                    all.filter(Files::isRegularFile)
                            .filter(file -> file.toFile().length() > 0)
                            .filter(file ->
                                    !OF_THE_TREE
                                            .matcher(data.path().relativize(file).toString())
                                            .matches())
                            .filter(file -> isOfRecords == file.toString().contains(".cq4"))
                            .sorted()
                            .toList();
            return files.get(random.nextInt(files.size()));
        }
    }

    private String damage(Path file, Random random) throws IOException {
        Harm harm =
                disk.isPresent() && random.nextBoolean()
                        ? Harm.ROT
                        : List.of(Harm.FLIP, Harm.TRUNCATE, Harm.REMOVE).get(random.nextInt(3));
        byte[] bytes = Files.readAllBytes(file);
        int at = random.nextInt(bytes.length);
        // SQLite has no checksums, and unlike a base these have none of ours.
        if (harm == Harm.FLIP && file.toString().matches(".*(objects|bounds)\\.db")) {
            at = random.nextInt("SQLite format 3".length());
        }
        switch (harm) {
            case FLIP -> {
                bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
                Files.write(file, bytes);
            }
            case TRUNCATE -> Files.write(file, Arrays.copyOf(bytes, at));
            case REMOVE -> Files.delete(file);
            case ROT -> disk.orElseThrow().rot(file, at);
        }
        return "%s at byte %d of %d".formatted(harm, at, bytes.length);
    }

    // --- the daemon -----------------------------------------------------------------------------

    /** Does what the daemon does within a week. */
    private static void maintain(BusyCluster node) throws IOException {
        Archive archive = node.node().archive;
        archive.load();
        archive.protection().check(Instant.now().plus(Duration.ofDays(8)), () -> false);
        node.runHa();
        node.node().archiveAll();
        archive.protection().storeTrees(() -> false);
        node.trail().advance();
    }

    private static void redact(BusyCluster node, String password) throws IOException {
        node.requestRedaction(password);
        node.carryOutRedactions();
        assertEquals(List.of(), holdersOf(password, node.data()));
    }

    // --- what is promised -----------------------------------------------------------------------

    /** A missing file is named by the next one. */
    private static void assertNamed(BusyCluster node, Path file) throws IOException {
        String health =
                node.node().archive.trouble() + LossNote.in(node.data()).warning().orElse("");
        if (CommandRun.on(node.data(), "journal", "verify").status() != 0) {
            assertTrue(health.contains(file.toString()) || health.contains(".cq4"), health);
        }
    }

    private void assertHistory(DataDirectory data, boolean isOnlyCopy) {
        NavigableMap<Long, String> missing = new TreeMap<>(changes);
        changesIn(data).forEach(missing::remove);
        assertTrue(missing.isEmpty() || isOnlyCopy, () -> "missing: " + missing);
        assertWithinTwoDays(missing.navigableKeySet());
        String newest = changes.lastEntry().getValue();
        assertTrue(
                run(data, "show", BusyCluster.STORAGES, "--at=" + newest)
                        .out()
                        .contains("/var/lib/vz"));
    }

    /**
     * Compares the answers about each listed change from an entry on with what the node has served.
     *
     * @param isWhole whether no command may refuse
     */
    private void assertServed(DataDirectory data, long first, boolean isWhole) throws IOException {
        Map<Long, String> listed = changesIn(data).subMap(first, true, dayEnds.last(), true);
        assertFalse(listed.isEmpty());
        FileTree.delete(directory.resolve("present"));
        long before = first - 1;
        for (Map.Entry<Long, String> change : listed.entrySet()) {
            Map<String, String> earlier = original.servedAt(before);
            Map<String, String> guests = original.servedAt(change.getKey());
            String id = change.getValue();
            for (String path : guests.keySet()) {
                if (!guests.get(path).equals(earlier.get(path))) {
                    assertShown(data, id, path, guests.get(path), isWhole);
                    try (StoredNode present = StoredNode.open(directory.resolve("present"))) {
                        assertPlanned(data, id, present, isWhole);
                    }
                }
            }
            before = change.getKey();
        }
    }

    private void assertShown(
            DataDirectory data, String id, String path, String served, boolean isWhole)
            throws IOException {
        CommandRun shown = CommandRun.on(data, "show", path, "--at=" + id);
        if (isAnswered(shown, isWhole)) {
            assertEquals(served, shown.out(), () -> "show %s --at=%s".formatted(path, id));
        }
        Path into = directory.resolve("replayed");
        FileTree.delete(into);
        if (isAnswered(CommandRun.on(data, "replay", "--to=" + id, "--into=" + into), isWhole)) {
            assertEquals(served, Files.readString(into.resolve(path)), () -> "replay --to=" + id);
        }
    }

    private static boolean isAnswered(CommandRun run, boolean isWhole) {
        assertTrue(
                run.status() == 0 || (!isWhole && REFUSAL.matcher(run.err()).find()),
                run::toString);
        return run.status() == 0;
    }

    /** Checks what diff says of a change, and what restore and undo would write. */
    private void assertPlanned(DataDirectory data, String id, StoredNode present, boolean isWhole)
            throws IOException {
        try {
            NodeHistory.of(data)
                    .read(
                            ProgressListener.NONE,
                            history -> {
                                Change change = history.changeNamed(id).orElseThrow();
                                for (ChangedFile file : change.files()) {
                                    assertPlanned(history, change, file, present);
                                }
                                return change;
                            });
        } catch (UserException | JournalException refusal) {
            assertTrue(
                    !isWhole && REFUSAL.matcher(refusal.getMessage()).find(), refusal::getMessage);
        }
    }

    private void assertPlanned(
            HistoryReader history, Change change, ChangedFile file, StoredNode present)
            throws IOException {
        String path = file.pathAfter().orElse("");
        String before = original.servedAt(file.indexBefore()).getOrDefault(path, "");
        String after = original.servedAt(file.indexAfter()).getOrDefault(path, "");
        if (before.equals(after) || !before.matches(PLAIN_GUEST) || !after.matches(PLAIN_GUEST)) {
            return;
        }
        FileDifference diff =
                history.differencesOf(change).stream()
                        .filter(one -> one.pathAfter().equals(path))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("diff lacks " + path));
        if (RemovedContent.isIn(diff.before()) || RemovedContent.isIn(diff.after())) {
            throw new UserException(path + " was removed from the history");
        }
        assertEquals(before + after, text(diff.before()) + text(diff.after()), "diff");
        RestorationTarget target =
                new RestorationTarget(present.files(), Optional.empty(), Optional.empty(), false);
        present.files().makeDirectoriesAbove(path);
        present.write(path, before);
        assertEquals(
                after,
                written(
                        history.planRestore(
                                        new Subject.OfPath(path),
                                        file.indexAfter(),
                                        Instant.EPOCH,
                                        target,
                                        false)
                                .files()),
                "restore");
        present.write(path, after);
        try {
            UndoPlan undo =
                    history.planUndo(
                            target,
                            new UndoOptions(true),
                            planner -> planner.of(change.head().number()));
            assertEquals(before, written(undo.files()), "undo");
        } catch (RefusedException dependent) {
            // Later changes may be in the way.
        } finally {
            present.delete(path);
        }
    }

    private static String written(RestorationPlan plan) {
        return plan.actions().stream()
                .flatMap(action -> action.wanted().stream())
                .map(DamagedHistory::text)
                .collect(Collectors.joining());
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    private void assertTrees(DataDirectory data, boolean isOnlyCopy) throws IOException {
        NavigableSet<Long> differing = new TreeSet<>();
        try (OpenPast past = OpenPast.of(data)) {
            for (Map.Entry<Long, Map<String, String>> tree : trees.entrySet()) {
                long index = tree.getKey();
                if (index < past.timeline().baseIndex()
                        || !ArchiveEqualityTest.lastingFiles(past, index).equals(tree.getValue())) {
                    differing.add(index);
                }
            }
            assertFalse(past.changesOf("").isEmpty());
        }
        assertTrue(differing.size() <= (isOnlyCopy ? 1 : 0), () -> "differing: " + differing);
        assertWithinTwoDays(differing);
    }

    /** The damaged day, and the change that the next tree interrupts. The journal loses nothing. */
    private void assertWithinTwoDays(NavigableSet<Long> lost) {
        if (!lost.isEmpty()) {
            String text = lost + " with days up to " + dayEnds;
            assertTrue(dayEnds.subSet(lost.first(), lost.last()).size() <= 1, text);
            assertTrue(dayEnds.tailSet(lost.last()).size() > 1, text);
        }
    }

    private static NavigableMap<Long, String> changesIn(DataDirectory data) {
        NavigableMap<Long, String> found = new TreeMap<>();
        CHANGE.matcher(run(data, "history", "-n", "9999").out())
                .results()
                .forEach(change -> found.put(Long.parseLong(change.group(1)), change.group(2)));
        assertTrue(found.size() > DAYS, found::toString);
        return found;
    }

    /** The files with a text, except those that the command names as out of its reach. */
    static List<Path> holdersOf(String text, DataDirectory data) throws IOException {
        List<Path> named = new ArrayList<>(data.keptCopies());
        named.addAll(new CheckNote(data.archive()).damagedFiles());
        List<Path> holders = new ArrayList<>();
        try (Stream<Path> all = Files.walk(data.journal())) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (named.stream().noneMatch(file::startsWith) && textOf(file).contains(text)) {
                    holders.add(file);
                }
            }
        }
        return holders;
    }

    private static String textOf(Path file) {
        try (InputStream stored = Files.newInputStream(file);
                InputStream in =
                        file.toString().endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }

    private static CommandRun run(DataDirectory data, String... words) {
        CommandRun run = CommandRun.on(data, words);
        assertEquals(0, run.status(), run::toString);
        return run;
    }
}
