package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.Change;
import org.jpmxcfs.fuse.history.service.Meanings;
import org.jpmxcfs.fuse.history.service.MomentResolver;
import org.jpmxcfs.fuse.history.service.UncertainMomentException;
import org.jpmxcfs.fuse.history.undo.ModelTree.Place;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.Meaning;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.RefusedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goes back to random moments of random histories, which have a join, gaps, keys, deleted
 * directories and a name with two meanings. {@code -Dundo.histories=N} asks for more histories.
 *
 * <ul>
 *   <li>{@code undo --since} and {@code restore --at} both give the settings of that moment, apart
 *       from what their previews name.
 *   <li>Nothing from before the moment is reverted, and nothing irreplaceable is removed.
 *   <li>A filter adds no write.
 *   <li>What is done equals the preview.
 * </ul>
 */
@Tag("slow")
class GoingBackModelTest {
    private static final int HISTORIES = Integer.getInteger("undo.histories", 6);
    private static final int LATER_CHANGES = 16;
    private static final int MOMENTS = 5;
    private static final List<String> USERS = List.of("anna@pve", "ci@pve!tf");

    /** A storage has this name, and a guest may have it. */
    private static final String WORD = "nas";

    private static final String NAMESAKE = "nodes/b/qemu-server/200.conf";

    /** For each file that comes and goes, the format of a content with a number in it. */
    private static final List<Map.Entry<String, String>> OTHER_FILES =
            List.of(
                    Map.entry("firewall/cluster.fw", "[RULES]\n\nIN DROP -p udp -dport %d\n\n"),
                    Map.entry("nodes/a/host.fw", "[OPTIONS]\n\nnf_conntrack_max: %d0000\n\n"),
                    Map.entry("datacenter.cfg", "max_workers: %d\n"),
                    Map.entry("jobs.cfg", "vzdump: night\n\tschedule 0%d:00\n\tall 1\n"),
                    Map.entry(NAMESAKE, "cores: %d\nname: " + WORD + "\n"));

    private static final List<String> IRREPLACEABLE =
            List.of("ceph.conf", "hook.sh", "priv/ceph.mon.keyring", "priv/storage/nas.enc");

    private final Random random = TestSeed.random();
    private final Map<String, Integer> counts = new TreeMap<>(); // of the situations that occurred
    private final NavigableMap<Long, ModelTree> trees = new TreeMap<>(); // after each change
    private UndoBench bench;
    private ModelTree present;
    private int serial;

    @Test
    void shouldGoBackByOneSetOfRules(@TempDir Path directory) throws IOException {
        for (int i = 0; i < HISTORIES; i++) {
            try (UndoBench node = new UndoBench(directory.resolve("node" + i))) {
                bench = node;
                checkHistory();
                checkLastGap(i % 2 == 0);
            }
        }

        System.out.println(counts);
        assertTrue(counts.get("reverted") > HISTORIES * MOMENTS, counts::toString);
        assertTrue(
                counts.keySet()
                        .containsAll(
                                Set.of(
                                        "named",
                                        "kept file",
                                        "kept guest",
                                        "filtered write",
                                        "certain gap",
                                        "uncertain gap",
                                        "two meanings")),
                counts::toString);
    }

    private void checkHistory() throws IOException {
        trees.clear();
        long standalone = bench.save("datacenter.cfg", "max_workers: 1\n");
        long join = bench.join(GoingBackModelTest::makeDirectories);
        ModelHistory history = UndoModelTest.makeHistory(bench, new ModelCluster(), random);
        List<Long> moments = new ArrayList<>(history.numbers());
        bench.edit(pick(IRREPLACEABLE), "first version\n");
        for (int i = 0; i < LATER_CHANGES; i++) {
            changeAtRandom(pick(moments));
            moments.add(bench.lastIndex());
        }
        bench.save(NAMESAKE, "name: " + WORD + "\n");
        present = new ModelTree(bench.tree());
        // An undo takes a change back as a whole, and two quick edits by hand may be one change.
        for (Change change : bench.changes()) {
            trees.put(change.head().number(), new ModelTree(bench.treeAt(change.head().number())));
        }
        List<Long> ends = List.copyOf(trees.tailMap(join).keySet());

        assertThrows(UncertainMomentException.class, () -> resolve(timeOf(standalone)));
        checkMoment(standalone);
        for (int i = 0; i < MOMENTS; i++) {
            checkMoment(pick(ends));
        }
        checkWriting(pick(ends), pick(ends));
    }

    // --- histories ------------------------------------------------------------------------------

    private static void makeDirectories(SharedFiles files) throws IOException {
        for (String path :
                List.of(
                        "nodes/a/qemu-server",
                        "nodes/b/qemu-server",
                        "firewall",
                        "priv/storage",
                        TreePaths.LOCKS)) {
            files.makeDirectoriesAbove(path + "/x");
        }
    }

    /** Edits a file that the model lacks, or goes back to an earlier moment. */
    private void changeAtRandom(long earlier) throws IOException {
        Map.Entry<String, String> file = pick(OTHER_FILES);
        String text = String.format(Locale.ROOT, file.getValue(), 1 + random.nextInt(9));
        bench.byHand(files -> files.makeDirectoriesAbove(file.getKey()));
        switch (random.nextInt(14)) {
            case 0 -> {
                if (undo(earlier).isPresent()) {
                    bench.undoAllAfter(earlier);
                }
            }
            case 1 -> bench.carryOut(bench.restoration(Subject.OfPath.EVERYTHING, earlier, false));
            case 2 -> bench.task("anna@pve", "remove", files -> files.delete(file.getKey()));
            case 3, 4 -> bench.edit(file.getKey(), text);
            case 5, 6 -> bench.edit(pick(IRREPLACEABLE), "version " + ++serial + "\n");
            case 7 -> bench.byHand(GoingBackModelTest::deleteFirewalls);
            case 8 -> bench.miss(files -> files.replace(file.getKey(), Names.toBytes(text)));
            default -> bench.save(pick(USERS), file.getKey(), text);
        }
    }

    private static void deleteFirewalls(SharedFiles files) throws IOException {
        for (String path : files.pathsFrom("firewall")) {
            files.delete(path);
        }
    }

    /** A gap of five seconds. One file is written before a time in it, and another may be later. */
    private void checkLastGap(boolean hasLaterWrite) throws IOException {
        Instant time = timeOf(bench.lastIndex()).plusSeconds(3);
        bench.miss(
                files -> {
                    write(files, "nodes/a/config", time.minusSeconds(2));
                    if (hasLaterWrite) {
                        write(files, "nodes/b/config", time.plusSeconds(1));
                    }
                },
                InstantSource.fixed(time.plusSeconds(2)));
        if (hasLaterWrite) {
            assertThrows(UncertainMomentException.class, () -> resolve(time));
        } else {
            assertEquals(bench.tree(), bench.treeAt(resolve(time)));
        }
        count(hasLaterWrite ? "uncertain gap" : "certain gap", 1);
    }

    private static void write(SharedFiles files, String path, Instant time) throws IOException {
        files.makeDirectoriesAbove(path);
        files.replace(path, Names.toBytes("wakeonlan: BC:24:11:00:00:01\n"));
        files.setLockTime(path, time.getEpochSecond());
    }

    private Instant timeOf(long index) throws IOException {
        return bench.read(history -> history.readPast(past -> past.timeOf(index)));
    }

    // --- the commands ---------------------------------------------------------------------------

    private long resolve(Instant time) throws IOException {
        return bench.read(history ->
                new MomentResolver(history, _ -> Subject.OfPath.EVERYTHING, Optional.empty(), false)
                        .resolve(Moment.at(time), MomentResolver.Use.STATE)
                        .index());
    }

    /** Empty if it names the restore in its place. */
    private Optional<UndoPlan> undo(long moment) throws IOException {
        return undo(wholeChanges(ChangeFilter.after(moment, _ -> true)));
    }

    private Optional<UndoPlan> undo(UndoSelection selection) throws IOException {
        try {
            return Optional.of(
                    bench.plan(
                            planner -> planner.ofAll(selection, SelectionPlan.Retry.NONE).plan()));
        } catch (RefusedException refused) {
            assertTrue(refused.remedy().contains("'jpmxcfs restore "), refused::getMessage);
            count("restore instead", 1);
            return Optional.empty();
        }
    }

    // --- the rules ------------------------------------------------------------------------------

    private void checkMoment(long moment) throws IOException {
        RestorationPlan restore = bench.restoration("", moment, false);
        checkLimits(moment, restore, "restore");
        checkResult(
                moment, restore, namedBy(restore), "restore " + restore.kept() + restore.notes());
        Optional<UndoPlan> undo = undo(moment);
        if (undo.isEmpty()) {
            return;
        }
        UndoPlan plain = undo.get();
        Predicate<Place> isNamed = namedBy(plain, bench);
        checkLimits(moment, plain.files(), "undo");
        checkResult(moment, plain.files(), isNamed, "undo " + reasonsOf(plain));
        for (UndoSelection filter : filtersSince(moment)) {
            for (UndoPlan narrowed : undo(filter).stream().toList()) {
                checkLimits(
                        moment,
                        narrowed.files(),
                        "undo of " + filter.subject() + " " + filter.filter().by());
                checkNarrowing(moment, plain, narrowed, filter);
            }
        }
    }

    private List<UndoSelection> filtersSince(long moment) throws IOException {
        Optional<Moment> since = Optional.of(Moment.after(moment));
        ChangeFilter period = ChangeFilter.after(moment, _ -> true);
        List<UndoSelection> filters = new ArrayList<>();
        filters.add(
                wholeChanges(
                        new ChangeFilter(
                                since, Optional.empty(), Optional.of(pick(USERS)), _ -> true)));
        filters.add(
                new UndoSelection(
                        period,
                        new Subject.OfPath(pick(List.of("firewall", "priv", "nodes"))),
                        Set.of()));
        meaningOfWord(moment).ifPresent(it -> filters.add(new UndoSelection(period, it, Set.of())));
        return filters;
    }

    /** The word is refused while a guest has it, too; each spelling then has one meaning. */
    private Optional<Subject> meaningOfWord(long moment) throws IOException {
        Meanings meanings = bench.read(it -> it.meanings(WORD, WORD, OptionalLong.empty()));
        if (present.files().containsKey(NAMESAKE)
                && has(present, new ObjectKey(ObjectKind.STORAGE, WORD))) {
            assertThrows(
                    RefusedException.class,
                    () -> meanings.only(moment, Meaning::argument),
                    meanings + bench.story());
            count("two meanings", 1);
        }
        if (meanings.found().isEmpty()) {
            return Optional.empty();
        }
        Meaning chosen = pick(meanings.found());
        String word = chosen.spelling();
        Subject spelled =
                bench.read(it ->
                        it.meanings(word, word, OptionalLong.empty())
                                .only(moment, Meaning::argument));
        assertEquals(chosen.subject().file(), spelled.file());
        return Optional.of(spelled);
    }

    private void checkResult(
            long moment, RestorationPlan plan, Predicate<Place> isNamed, String what)
            throws IOException {
        Set<Place> missed = present.after(plan).differences(trees.get(moment));
        count("reverted", present.differences(present.after(plan)).size());
        count("named", missed.size());
        missed.removeIf(isNamed);
        assertNone(missed, "not as then, and not named", moment, what);
    }

    private void checkLimits(long moment, RestorationPlan plan, String what) throws IOException {
        ModelTree result = present.after(plan);
        Set<Place> older = present.differences(result);
        trees.tailMap(moment).values().forEach(tree -> older.removeAll(tree.differences(present)));
        assertNone(older, "not changed since, but written", moment, what);

        Set<String> files = new HashSet<>(IRREPLACEABLE);
        files.retainAll(present.files().keySet());
        count("kept file", (int) files.stream().filter(it -> plan.kept().containsKey(it)).count());
        files.removeIf(result.files()::containsKey);
        assertNone(files, "removed", moment, what);

        Set<ObjectKey> guests = new HashSet<>(present.guestsWithDisks());
        count(
                "kept guest",
                (int) guests.stream().filter(it -> !has(trees.get(moment), it)).count());
        guests.removeIf(guest -> has(result, guest));
        assertNone(guests, "removed with disks", moment, what);
    }

    /**
     * A filter writes only what the whole undo writes too, or what is as it was only because other
     * changes have set it back. It may also reach what a skipped change of several objects blocks,
     * but no new guest with disks.
     */
    private void checkNarrowing(
            long moment, UndoPlan plain, UndoPlan narrowed, UndoSelection filter)
            throws IOException {
        Set<Place> added = present.differences(present.after(narrowed.files()));
        count("filtered write", added.size());
        added.removeAll(present.differences(present.after(plain.files())));
        added.retainAll(present.differences(trees.get(moment)));
        for (UndoPlan.Skipped skipped : plain.skipped()) {
            Change whole = bench.change(skipped.change().number());
            if (whole.objects().size() > 1) {
                added.removeIf(
                        setBy(whole)
                                .and(it ->
                                        !present.guestsWithDisks().contains(it.key())
                                                || has(trees.get(moment), it.key())));
            }
        }
        assertNone(
                added,
                "written only with the filter",
                moment,
                filter.subject() + " " + filter.filter().by() + reasonsOf(plain));
    }

    private void checkWriting(long first, long second) throws IOException {
        for (UndoPlan undo : undo(first).stream().toList()) {
            UndoReport report = bench.undoAllAfter(first);
            assertEquals(UndoReport.of(undo).preview(), report.preview());
            assertEquals(present.after(undo.files()), new ModelTree(bench.tree()));
        }
        ModelTree before = new ModelTree(bench.tree());
        Restoration restore = bench.restoration(Subject.OfPath.EVERYTHING, second, false);
        bench.carryOut(restore);
        assertEquals(before.after(restore.files()), new ModelTree(bench.tree()));
    }

    private static String reasonsOf(UndoPlan undo) {
        return undo.notes()
                + undo.skipped().stream()
                        .map(it -> it.change().number() + ": " + it.reason())
                        .collect(Collectors.joining("\n", "\n", ""));
    }

    private static boolean has(ModelTree tree, ObjectKey object) {
        return tree.settings().containsKey(new Place(object, ""));
    }

    private void assertNone(Set<?> found, String fault, long moment, String what)
            throws IOException {
        if (!found.isEmpty()) {
            fail(
                    "%s: %s, on the way to %d by the %s%n%s"
                            .formatted(found, fault, moment, what, bench.story()));
        }
    }

    private void count(String situation, int count) {
        if (count > 0) {
            counts.merge(situation, count, Integer::sum);
        }
    }

    // --- what a preview names -------------------------------------------------------------------

    /** What a skipped change has set, and all of a guest that it has created or destroyed. */
    private static Predicate<Place> namedBy(UndoPlan undo, UndoBench bench) throws IOException {
        Predicate<Place> isNamed = namedBy(undo.files()).or(namedIn(undo.notes()));
        for (UndoPlan.Skipped skipped : undo.skipped()) {
            isNamed = isNamed.or(setBy(bench.change(skipped.change().number())));
        }
        return isNamed;
    }

    private static Predicate<Place> setBy(Change change) {
        return place ->
                change.files().stream()
                        .anyMatch(file ->
                                file.paths().contains(place.key().name())
                                        || file.objects().stream()
                                                .anyMatch(edit -> isSetBy(edit, place)));
    }

    private static boolean isSetBy(ObjectChange edit, Place place) {
        boolean isOwn = GuestSettings.isOwnSection(edit.key());
        if (!place.key().equals(isOwn ? edit.key().withSection("") : edit.key())) {
            return false;
        }
        return (edit.effect() != ObjectChange.Effect.CHANGED && !edit.key().isImplicit())
                || edit.settings().stream()
                        .flatMap(it -> isOwn ? GuestSettings.namesIn(it) : Stream.of(it.name()))
                        .anyMatch(place.setting()::equals);
    }

    /** All of a file that is kept or refused. If only a disk is refused, a note names that. */
    private static Predicate<Place> namedBy(RestorationPlan restore) {
        Set<String> files = new HashSet<>(restore.kept().keySet());
        restore.actions().stream()
                .filter(action ->
                        action.refusal()
                                .filter(why -> !why.startsWith("a disk or snapshot"))
                                .isPresent())
                .forEach(action -> files.add(action.path()));
        return namedIn(restore.notes())
                .or(place ->
                        restore.notes().stream()
                                .anyMatch(note -> note.startsWith(place.key() + " is left")))
                .or(place -> files.stream().anyMatch(file -> isInFile(place.key(), file)));
    }

    private static boolean isInFile(ObjectKey key, String file) {
        if (key.kind() == ObjectKind.FILE) {
            return key.name().equals(file);
        }
        return key.kind().isGuest()
                ? file.endsWith("/" + key.name() + ".conf")
                : key.kind() == ObjectKind.GUEST_FIREWALL
                        && file.endsWith("/" + key.name() + ".fw");
    }

    private static Predicate<Place> namedIn(List<String> notes) {
        return place ->
                notes.stream()
                        .anyMatch(note ->
                                place.key().kind() == ObjectKind.FILE
                                        ? note.startsWith(place.key().name() + " is ")
                                        : !place.setting().isEmpty()
                                                && note.contains(place.key().toString())
                                                && note.contains(place.setting()));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
