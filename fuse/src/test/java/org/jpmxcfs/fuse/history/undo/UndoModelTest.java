package org.jpmxcfs.fuse.history.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.data.files.SharedFiles;
import org.jpmxcfs.fuse.history.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.ModelCluster.Guest;
import org.jpmxcfs.fuse.proxmox.objects.ObjectFile;
import org.jpmxcfs.fuse.proxmox.objects.ValueForm;
import org.jpmxcfs.fuse.proxmox.reversal.GuestSettings;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each undo in a random history is refused, or gives the settings of the same history without that
 * change. {@code -Dundo.histories=N} asks for more histories.
 */
class UndoModelTest {
    private static final int HISTORIES = Integer.getInteger("undo.histories", 12);
    private static final int CHANGES = 24;
    private static final List<String> SETTINGS =
            List.of("cores", "memory", "onboot", "sockets", "balloon");
    private static final List<String> CONTENTS = List.of("iso", "backup", "vztmpl");

    /** What somebody did. It can be done again in a history that lacks an earlier change. */
    private record Deed(String task, Consumer<ModelCluster> effect) {}

    private final Random random = TestSeed.random();
    private int lifeCount;
    private int undoneCount;
    private int refusedCount;

    @Test
    void shouldGiveTheSettingsOfTheHistoryWithoutAChangeOrRefuse(@TempDir Path directory)
            throws IOException {
        for (int i = 0; i < HISTORIES; i++) {
            try (UndoBench bench = new UndoBench(directory.resolve("node" + i))) {
                checkHistory(bench);
            }
        }

        System.out.printf("%d undone, %d refused%n", undoneCount, refusedCount);
        assertTrue(
                undoneCount > HISTORIES * CHANGES / 6,
                "only %d were undone".formatted(undoneCount));
        assertTrue(refusedCount > 0);
    }

    private void checkHistory(UndoBench bench) throws IOException {
        ModelCluster model = replay(List.of(), -1);
        bench.task("anna@pve", "setup", files -> write(files, Map.of(), model.files(random)));
        List<Deed> deeds = new ArrayList<>();
        List<Long> numbers = new ArrayList<>();
        while (deeds.size() < CHANGES) {
            Deed deed = nextDeed(model);
            Map<String, String> before = bench.tree();
            SortedSet<String> settingsBefore = model.settings();
            deed.effect.accept(model);
            Map<String, String> after = model.files(random);
            if (!deed.task.equals("storage")) {
                after.put("storage.cfg", before.get("storage.cfg"));
            }
            boolean isEdit = List.of("storage", "qmconfig").contains(deed.task);
            assertTrue(
                    !isEdit || !settingsBefore.equals(model.settings()),
                    "an edit changes something");
            if (!after.equals(before) || deed.task.equals("qmrollback")) {
                deeds.add(deed);
                numbers.add(
                        bench.task(
                                "anna@pve",
                                deed.task,
                                files -> perform(deed, files, before, after)));
            }
        }
        Map<String, String> present = bench.tree();
        Optional<UndoPlan> last = Optional.empty();
        for (int i = 0; i < deeds.size(); i++) {
            long number = numbers.get(i);
            String story =
                    "undo of %d (%s) in %s"
                            .formatted(
                                    i, deeds.get(i).task, deeds.stream().map(Deed::task).toList());
            try {
                UndoPlan plan = bench.plan(undo -> undo.of(number));
                Map<String, String> result = resultOf(plan, present);
                assertEquals(replay(deeds, i).settings(), settingsIn(result), story);
                assertRestIsKept(present, result, story);
                undoneCount += plan.isEmpty() ? 0 : 1;
                last = plan.isEmpty() ? last : Optional.of(plan);
            } catch (RefusedException refused) {
                refusedCount++;
            }
        }
        assertEquals(present, bench.tree());
        if (last.isPresent()) {
            assertTrue(bench.carryOut(last.get()).done());
            assertEquals(resultOf(last.get(), present), bench.tree());
        }
    }

    private static ModelCluster replay(List<Deed> deeds, int omitted) {
        ModelCluster model = new ModelCluster();
        model.storages.put("one", new TreeSet<>(List.of("images")));
        for (int i = 0; i < deeds.size(); i++) {
            if (i != omitted) {
                deeds.get(i).effect.accept(model);
            }
        }
        return model;
    }

    // --- what people do -------------------------------------------------------------------------

    private Deed nextDeed(ModelCluster model) {
        int id = 100 + random.nextInt(2);
        Optional<Integer> life =
                model.guests.entrySet().stream()
                        .filter(guest -> guest.getValue().id == id)
                        .map(Map.Entry::getKey)
                        .findFirst();
        if (life.isEmpty()) {
            int next = ++lifeCount;
            Map<String, String> settings =
                    Map.of("name", "guest" + next, "cores", "1", "scsi1", disk(id));
            return new Deed(
                    "qmcreate", cluster -> cluster.guests.put(next, new Guest(id, settings)));
        }
        return random.nextInt(5) == 0
                ? storageDeed(model)
                : guestDeed(life.get(), model.guests.get(life.get()));
    }

    private Deed guestDeed(int life, Guest now) {
        int kind = random.nextInt(22);
        if (now.lock.isPresent() || kind == 0) {
            Optional<String> lock = now.lock.isPresent() ? Optional.empty() : Optional.of("backup");
            return of("vzdump", life, guest -> guest.lock = lock);
        } else if (kind == 1) {
            return new Deed("qmdestroy", cluster -> cluster.guests.remove(life));
        } else if (kind <= 3) {
            String node = now.node.equals("a") ? "b" : "a";
            return of("qmigrate", life, guest -> guest.node = node);
        } else if (kind <= 5) {
            String name = "s" + now.snapshots.size();
            Map<String, String> taken = new TreeMap<>(now.active);
            return of(
                    "qmsnapshot",
                    life,
                    guest -> {
                        guest.snapshots.put(name, taken);
                        guest.parent = Optional.of(name);
                    });
        } else if (kind == 6 && !now.snapshots.isEmpty()) {
            String name = pick(List.copyOf(now.snapshots.keySet()));
            Map<String, String> taken = now.snapshots.get(name);
            return of(
                    "qmrollback",
                    life,
                    guest -> {
                        guest.choose(taken);
                        guest.parent = Optional.of(name);
                    });
        } else if (kind == 7) {
            return of("qmstart", life, Guest::restart);
        } else if (kind <= 9) {
            boolean isDetach = now.chosen.containsKey("scsi1");
            return of(
                    "qmconfig",
                    life,
                    guest -> {
                        set(
                                guest,
                                "scsi1",
                                Optional.of(disk(guest.id)).filter(disk -> !isDetach),
                                false);
                        set(
                                guest,
                                "unused0",
                                Optional.of(disk(guest.id)).filter(disk -> isDetach),
                                false);
                    });
        }
        String name = pick(SETTINGS);
        List<Optional<String>> values =
                new ArrayList<>(
                        List.of(
                                Optional.empty(),
                                Optional.of("1"),
                                Optional.of("2"),
                                Optional.of("3")));
        values.remove(Optional.ofNullable(now.chosen.get(name)));
        Optional<String> value = pick(values);
        boolean isPending = random.nextInt(3) == 0;
        return of("qmconfig", life, guest -> set(guest, name, value, isPending));
    }

    private Deed storageDeed(ModelCluster model) {
        String name = pick(List.of("one", "two"));
        SortedSet<String> now = model.storages.get(name);
        if (now == null) {
            return new Deed(
                    "storage",
                    cluster -> cluster.storages.put(name, new TreeSet<>(List.of("images"))));
        } else if (random.nextInt(6) == 0) {
            return new Deed("storage", cluster -> cluster.storages.remove(name));
        }
        String kind = pick(CONTENTS);
        boolean isAdded = !now.contains(kind);
        return new Deed(
                "storage",
                cluster -> {
                    SortedSet<String> kinds = cluster.storages.getOrDefault(name, new TreeSet<>());
                    kinds.remove(kind);
                    if (isAdded) {
                        kinds.add(kind);
                    }
                });
    }

    private static Deed of(String task, int life, Consumer<Guest> effect) {
        return new Deed(task, cluster -> cluster.guest(life).ifPresent(effect));
    }

    private static void set(Guest guest, String name, Optional<String> value, boolean isPending) {
        guest.chosen.compute(name, (same, old) -> value.orElse(null));
        if (!isPending) {
            guest.active.compute(name, (same, old) -> value.orElse(null));
        }
    }

    private static String disk(int id) {
        return "one:%d/vm-%1$d-disk-0.raw".formatted(id);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    // --- files ----------------------------------------------------------------------------------

    private static void perform(
            Deed deed, SharedFiles files, Map<String, String> before, Map<String, String> after)
            throws IOException {
        if (deed.task.equals("qmigrate")) {
            String from =
                    before.keySet().stream()
                            .filter(path -> !after.containsKey(path))
                            .findAny()
                            .orElseThrow();
            String to =
                    after.keySet().stream()
                            .filter(path -> !before.containsKey(path))
                            .findAny()
                            .orElseThrow();
            files.move(from, to);
        } else if (deed.task.equals("qmrollback") && before.equals(after)) {
            // Proxmox saves the guest also if nothing differs. Here all are saved.
            write(files, Map.of(), after);
        } else {
            write(files, before, after);
        }
    }

    private static void write(
            SharedFiles files, Map<String, String> before, Map<String, String> after)
            throws IOException {
        for (String path : before.keySet()) {
            if (!after.containsKey(path)) {
                files.delete(path);
            }
        }
        for (Map.Entry<String, String> file : after.entrySet()) {
            if (!file.getValue().equals(before.get(file.getKey()))) {
                files.replace(file.getKey(), Names.toBytes(file.getValue()));
            }
        }
    }

    private static Map<String, String> resultOf(UndoPlan plan, Map<String, String> present) {
        SortedMap<String, String> result = new TreeMap<>(present);
        for (Action action : plan.files().actions()) {
            result.compute(
                    action.path(),
                    (path, old) ->
                            action.content() == null ? null : Names.ofBytes(action.content()));
        }
        return result;
    }

    private static SortedSet<String> settingsIn(Map<String, String> files) {
        SortedSet<String> all = new TreeSet<>();
        files.forEach(
                (path, text) -> {
                    Optional<byte[]> content = Optional.of(Names.toBytes(text));
                    GuestPath guest = GuestPath.parse(path);
                    if (guest != null) {
                        GuestSettings.read(guest, content)
                                .orElseThrow()
                                .all()
                                .forEach(
                                        (name, value) ->
                                                all.add(guest.id() + " " + name + " " + value));
                        return;
                    }
                    ObjectFile.read(path, content)
                            .orElseThrow()
                            .objects()
                            .forEach(
                                    (key, storage) -> {
                                        all.add(key.name() + " exists");
                                        ValueForm.SET
                                                .items(storage.setting("content").orElseThrow())
                                                .forEach(kind -> all.add(key.name() + " " + kind));
                                    });
                });
        return all;
    }

    /** A guest that stays keeps its node, its lock and its snapshots. */
    private static void assertRestIsKept(
            Map<String, String> before, Map<String, String> after, String story) {
        after.forEach(
                (path, text) -> {
                    GuestPath guest = GuestPath.parse(path);
                    if (guest != null) {
                        Optional<String> place =
                                before.keySet().stream()
                                        .filter(old -> old.endsWith("/" + guest.id() + ".conf"))
                                        .findAny();
                        assertEquals(place.orElse(path), path, story);
                        String old = place.map(before::get).orElse("");
                        assertEquals(old.contains("lock:"), text.contains("lock:"), story);
                        assertEquals(
                                snapshotsIn(place.isPresent() ? old : text),
                                snapshotsIn(text),
                                story);
                    }
                });
    }

    /** A new section of pending changes may follow them. */
    private static List<String> snapshotsIn(String text) {
        return Pattern.compile("(?m)^(?=\\[)")
                .splitAsStream(text)
                .filter(section -> section.startsWith("[s"))
                .map(String::strip)
                .toList();
    }
}
