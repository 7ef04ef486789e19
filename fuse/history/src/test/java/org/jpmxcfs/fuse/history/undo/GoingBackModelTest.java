package org.jpmxcfs.fuse.history.undo;

import static org.jpmxcfs.fuse.history.undo.UndoBench.wholeChanges;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.history.ChangeFilter;
import org.jpmxcfs.fuse.history.change.ChangedFile;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.proxmox.Disk;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectChange;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.materializer.history.BackgroundPaths;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * For a random history and a random moment, {@code undo --since} and {@code restore --at} both give
 * the settings of that moment, and so the same ones, apart from what their previews name. {@code
 * -Dundo.histories=N} asks for more histories.
 */
@Tag("slow")
class GoingBackModelTest {
    private static final int HISTORIES = Integer.getInteger("undo.histories", 10);
    private static final int LATER_CHANGES = 12;
    private static final int MOMENTS = 6;

    /** For each file that comes and goes, the format of a content with a number in it. */
    private static final List<Map.Entry<String, String>> OTHER_FILES =
            List.of(
                    Map.entry("firewall/cluster.fw", "[RULES]\n\nIN DROP -p udp -dport %d\n\n"),
                    Map.entry("nodes/a/host.fw", "[OPTIONS]\n\nnf_conntrack_max: %d0000\n\n"),
                    Map.entry("datacenter.cfg", "max_workers: %d\n"),
                    Map.entry("jobs.cfg", "vzdump: night\n\tschedule 0%d:00\n\tall 1\n"),
                    Map.entry("nodes/b/qemu-server/200.conf", "cores: %d\n"));

    /** A setting, or with an empty name the existence of its object. */
    private record Place(ObjectKey key, String setting) {}

    private final Random random = TestSeed.random();
    private int revertedCount;
    private int namedCount;

    @Test
    void shouldGoBackToTheSameSettingsBothWays(@TempDir Path directory) throws IOException {
        for (int i = 0; i < HISTORIES; i++) {
            try (UndoBench bench = new UndoBench(directory.resolve("node" + i))) {
                checkHistory(bench);
            }
        }

        System.out.printf(
                "%d settings were reverted, and %d named as kept%n", revertedCount, namedCount);
        assertTrue(revertedCount > HISTORIES * MOMENTS, "only " + revertedCount);
        assertTrue(namedCount > 0);
    }

    private void checkHistory(UndoBench bench) throws IOException {
        ModelHistory history = UndoModelTest.makeHistory(bench, new ModelCluster(), random);
        List<Long> moments = new ArrayList<>(history.numbers());
        for (int i = 0; i < LATER_CHANGES; i++) {
            changeAtRandom(bench, pick(moments));
            moments.add(bench.lastIndex());
        }
        Map<String, String> present = bench.tree();
        // An undo takes a change back as a whole, and two quick edits by hand may be one change.
        List<Long> ends = bench.changes().stream().map(change -> change.head().number()).toList();
        for (int i = 0; i < MOMENTS; i++) {
            long moment = pick(ends);
            UndoSelection since = wholeChanges(ChangeFilter.after(moment, _ -> true));
            UndoPlan undo =
                    bench.plan(planner -> planner.ofAll(since, SelectionPlan.Retry.NONE).plan());
            RestorationPlan restore = bench.restoration("", moment, false);
            Map<String, String> filesThen = bench.treeAt(moment);
            filesThen.keySet().removeIf(BackgroundPaths::isOfServices); // the note of an undo
            Map<Place, String> then = settingsIn(filesThen);
            String story = " to %d after%n%s%n".formatted(moment, bench.story());

            compare(
                    then,
                    present,
                    undo.files(),
                    namedBy(undo, bench),
                    "undo" + story + undo.skipped());
            compare(
                    then,
                    present,
                    restore,
                    namedBy(restore),
                    "restore" + story + restore.kept() + refusalsOf(restore));
        }
    }

    /** Edits a file that the model lacks, or goes back to an earlier moment. */
    private void changeAtRandom(UndoBench bench, long earlier) throws IOException {
        Map.Entry<String, String> file = pick(OTHER_FILES);
        String text = String.format(Locale.ROOT, file.getValue(), 1 + random.nextInt(9));
        switch (random.nextInt(10)) {
            case 0 -> bench.undoAllAfter(earlier);
            case 1 -> bench.carryOut(bench.restoration(Subject.OfPath.EVERYTHING, earlier, false));
            case 2, 3 -> bench.task("anna@pve", "remove", files -> files.delete(file.getKey()));
            case 4, 5 -> bench.edit(file.getKey(), text);
            default -> bench.save(pick(List.of("anna@pve", "ci@pve!tf")), file.getKey(), text);
        }
    }

    private void compare(
            Map<Place, String> then,
            Map<String, String> present,
            RestorationPlan plan,
            Predicate<Place> isNamed,
            String story) {
        Map<String, String> files = new TreeMap<>(present);
        for (Action action : plan.actions()) {
            if (action.refusal().isEmpty()) {
                files.remove(action.presentPath());
                action.wanted()
                        .ifPresent(content -> files.put(action.path(), Names.ofBytes(content)));
            }
        }
        Map<Place, String> now = settingsIn(present);
        Map<Place, String> result = settingsIn(files);
        Set<Place> places = new HashSet<>(then.keySet());
        places.addAll(now.keySet());
        places.addAll(result.keySet());
        for (Place place : places) {
            if (Objects.equals(then.get(place), result.get(place))) {
                revertedCount += Objects.equals(then.get(place), now.get(place)) ? 0 : 1;
            } else {
                assertTrue(
                        isNamed.test(place),
                        () ->
                                "%s is %s, not %s, after the %s%n%s"
                                        .formatted(
                                                place,
                                                result.get(place),
                                                then.get(place),
                                                story,
                                                plan.notes()));
                namedCount++;
            }
        }
    }

    /** What a skipped change has set, and all of a guest that it has created or destroyed. */
    private static Predicate<Place> namedBy(UndoPlan undo, UndoBench bench) throws IOException {
        Predicate<Place> isNamed = namedIn(undo.notes());
        for (UndoPlan.Skipped skipped : undo.skipped()) {
            for (ChangedFile file : bench.change(skipped.change().number()).files()) {
                for (ObjectChange edit : file.objects()) {
                    isNamed = isNamed.or(place -> isSetBy(edit, place));
                }
            }
        }
        return isNamed;
    }

    private static boolean isSetBy(ObjectChange edit, Place place) {
        boolean isOwn = GuestSettings.isOwnSection(edit.key());
        if (!place.key.equals(isOwn ? edit.key().withSection("") : edit.key())) {
            return false;
        }
        return (edit.effect() != ObjectChange.Effect.CHANGED && !edit.key().isImplicit())
                || edit.settings().stream()
                        .flatMap(it -> isOwn ? GuestSettings.namesIn(it) : Stream.of(it.name()))
                        .anyMatch(place.setting::equals);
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
                                .anyMatch(note -> note.startsWith(place.key + " is left")))
                .or(place -> files.stream().anyMatch(file -> isInFile(place.key, file)));
    }

    private static List<String> refusalsOf(RestorationPlan plan) {
        return plan.actions().stream().flatMap(action -> action.refusal().stream()).toList();
    }

    private static boolean isInFile(ObjectKey key, String file) {
        return key.kind().isGuest()
                ? file.endsWith("/" + key.name() + ".conf")
                : key.kind() == ObjectKind.GUEST_FIREWALL
                        && file.endsWith("/" + key.name() + ".fw");
    }

    private static Predicate<Place> namedIn(List<String> notes) {
        return place ->
                !place.setting.isEmpty()
                        && notes.stream()
                                .anyMatch(note ->
                                        note.contains(place.key.toString())
                                                && note.contains(place.setting));
    }

    /** Of a guest, the chosen settings: without its node, lock, snapshots and unused disks. */
    private static Map<Place, String> settingsIn(Map<String, String> files) {
        Map<Place, String> settings = new HashMap<>();
        files.forEach((path, text) -> {
            Optional<byte[]> content = Optional.of(Names.toBytes(text));
            GuestPath guest = GuestPath.parse(path);
            Collection<ConfigObject> objects =
                    guest == null
                            ? ObjectFile.read(path, content).orElseThrow().objects().values()
                            : List.of(
                                    new ConfigObject(
                                            ObjectFile.keyOf(guest),
                                            GuestSettings.read(guest, content)
                                                    .orElseThrow()
                                                    .all()));
            for (ConfigObject object : objects) {
                if (!object.key().isImplicit()) {
                    settings.put(new Place(object.key(), ""), "there");
                }
                object.settings()
                        .forEach((name, value) ->
                                settings.put(new Place(object.key(), name), value));
            }
        });
        settings.keySet().removeIf(place -> Disk.isUnused(place.setting));
        return settings;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
