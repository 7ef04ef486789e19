package org.jpmxcfs.fuse.history.undo;

import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.history.change.ChangeHead;
import org.jpmxcfs.fuse.history.undo.ModelAdministrator.Operation;
import org.jpmxcfs.fuse.history.undo.ModelCluster.Fact;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan.Action;
import org.jpmxcfs.fuse.history.undo.reversal.GuestSettings;
import org.jpmxcfs.log.TestSeed;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.materializer.views.GuestPath;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each undo in a random history is refused, or gives the same history without that change: the same
 * settings, pools, permissions and firewall rules, and each disk with its newest data. A cascade
 * gives the history without all of its changes. {@code -Dundo.histories=N} asks for more histories.
 */
@Tag("slow")
class UndoModelTest {
    private static final int HISTORIES = Integer.getInteger("undo.histories", 12);
    private static final int CHANGES = 30;
    private static final Pattern VOLUME = Pattern.compile("(?m)^(?:scsi|unused)\\d+: (.+)$");
    private static final Pattern POOL = Pattern.compile("(?m)^pool:(\\w+)::([\\d,]+):");
    private static final Pattern ACL = Pattern.compile("(?m)^acl:1:/vms/(\\d+):ben@pve:(.+):");
    private static final Pattern STORAGE =
            Pattern.compile("dir: (\\w+)\\n(?:\\t.*\\n)*?\\tcontent (.+)");

    private final Random random = TestSeed.random();
    private int undoneCount;
    private int refusedCount;
    private int cascadeCount;

    @Test
    void shouldGiveTheHistoryWithoutAChangeOrRefuse(@TempDir Path directory) throws IOException {
        for (int i = 0; i < HISTORIES; i++) {
            try (UndoBench bench = new UndoBench(directory.resolve("node" + i))) {
                checkHistory(bench);
            }
        }

        System.out.printf(
                "%d undone, %d refused, %d of them with a cascade%n",
                undoneCount, refusedCount, cascadeCount);
        assertTrue(
                undoneCount > HISTORIES * CHANGES / 6,
                "only %d were undone".formatted(undoneCount));
        assertTrue(cascadeCount > 0 && refusedCount > cascadeCount);
    }

    private void checkHistory(UndoBench bench) throws IOException {
        ModelCluster model = new ModelCluster();
        ModelHistory history = makeHistory(bench, model, random);
        Map<String, String> present = bench.tree();
        Optional<UndoPlan> last = Optional.empty();
        for (long number : history.numbers()) {
            UndoPlan plan;
            try {
                plan = bench.plan(undo -> undo.of(number));
            } catch (DependentChangesException refused) {
                refusedCount++;
                if (refused.offer().isEmpty()) {
                    continue;
                }
                plan = refused.offer().get();
                cascadeCount++;
            } catch (RefusedException refused) {
                refusedCount++;
                continue;
            }
            List<Long> omitted = plan.changes().stream().map(ChangeHead::number).toList();
            Map<String, String> result = resultOf(plan, present);
            Map<Fact, String> expected = history.factsWithout(omitted);
            String story = "undo of %s after%n%s".formatted(omitted, history);
            assertEquals(model.lines(expected), factsIn(result), story);
            assertEquals(List.of(), duplicatesIn(expected), story);
            assertRestIsKept(present, result, story);
            undoneCount += plan.isEmpty() || omitted.size() > 1 ? 0 : 1;
            last = plan.isEmpty() ? last : Optional.of(plan);
        }
        assertEquals(present, bench.tree());
        if (last.isPresent()) {
            assertTrue(bench.carryOut(last.get()).done());
            assertEquals(resultOf(last.get(), present), bench.tree());
        }
    }

    /** Applies random operations to the model and the node. */
    static ModelHistory makeHistory(UndoBench bench, ModelCluster model, Random random)
            throws IOException {
        bench.task("anna@pve", "setup", files -> write(files, Map.of(), model.files(random)));
        ModelAdministrator administrator = new ModelAdministrator(model, random);
        ModelHistory history = new ModelHistory();
        while (history.numbers().size() < CHANGES) {
            Operation operation = administrator.next();
            String task = operation.task();
            operation.effect().accept(model);
            Map<String, String> before = bench.tree();
            if (history.numbers().size() >= CHANGES / 3) { // Proxmox was upgraded
                model.identifySaved(before);
            }
            Map<String, String> after = model.files(random);
            if (!task.equals("storage")) {
                after.put("storage.cfg", before.get("storage.cfg"));
            }
            if (!after.equals(before) || task.equals("qmrollback")) {
                history.add(
                        bench.task("anna@pve", task, files -> perform(task, files, before, after)),
                        operation);
            }
        }
        return history;
    }

    /** The attached disks and the MAC addresses that are in use more than once. */
    private static List<String> duplicatesIn(Map<Fact, String> facts) {
        return facts.values().stream()
                .filter(value -> value.startsWith("#") || value.startsWith("virtio="))
                .filter(value -> Collections.frequency(facts.values(), value) > 1)
                .toList();
    }

    // --- files ----------------------------------------------------------------------------------

    private static void perform(
            String task, SharedFiles files, Map<String, String> before, Map<String, String> after)
            throws IOException {
        if (task.equals("qmigrate")) {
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
        } else if (task.equals("qmrollback") && before.equals(after)) {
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
        // Proxmox takes a disk from one guest before it gives it to another.
        List<String> paths = new ArrayList<>(after.keySet());
        paths.sort(
                comparingInt(
                        path -> after.get(path).length() - before.getOrDefault(path, "").length()));
        for (String path : paths) {
            if (!after.get(path).equals(before.get(path))) {
                files.replace(path, Names.toBytes(after.get(path)));
            }
        }
    }

    private static Map<String, String> resultOf(UndoPlan plan, Map<String, String> present) {
        SortedMap<String, String> result = new TreeMap<>(present);
        for (Action action : plan.files().actions()) {
            result.compute(
                    action.path(),
                    (_, _) -> action.content() == null ? null : Names.ofBytes(action.content()));
        }
        return result;
    }

    /** The sorted facts that files hold, in the form of {@link ModelCluster#lines}. */
    private static List<String> factsIn(Map<String, String> files) {
        return files.entrySet().stream()
                .flatMap(file -> factsIn(file.getKey(), file.getValue()))
                .sorted()
                .toList();
    }

    private static Stream<String> factsIn(String path, String text) {
        Optional<byte[]> content = Optional.of(Names.toBytes(text));
        GuestPath guest = GuestPath.parse(path);
        if (guest != null) {
            return GuestSettings.read(guest, content).orElseThrow().all().entrySet().stream()
                    .filter(setting -> !setting.getKey().startsWith(ModelCluster.UNUSED))
                    .map(setting -> guest.id() + " " + setting.getKey() + " " + setting.getValue());
        } else if (path.equals("user.cfg")) {
            return Stream.concat(
                    itemsIn(text, POOL, (pool, id) -> id + " pool " + pool),
                    itemsIn(text, ACL, (id, role) -> id + " " + role + " granted"));
        } else if (path.equals("storage.cfg")) {
            return itemsIn(text, STORAGE, (name, kind) -> name + " " + kind + " allowed");
        }
        List<String> rules = text.lines().filter(line -> line.startsWith("IN ")).toList();
        return rules.isEmpty()
                ? Stream.empty()
                : Stream.of(path.replaceAll("\\D", "") + " rules " + rules);
    }

    /** A fact for each item of each match; the pattern's groups are a name and a list. */
    private static Stream<String> itemsIn(
            String text, Pattern pattern, BinaryOperator<String> fact) {
        return pattern.matcher(text)
                .results()
                .flatMap(match ->
                        Stream.of(match.group(2).split(","))
                                .map(item -> fact.apply(match.group(1), item)));
    }

    /** A guest that stays keeps its node, its lock, its uid, its snapshots and its volumes. */
    private static void assertRestIsKept(
            Map<String, String> before, Map<String, String> after, String story) {
        after.forEach((path, text) -> {
            GuestPath guest = GuestPath.parse(path);
            if (guest != null) {
                Optional<String> place =
                        before.keySet().stream()
                                .filter(old -> old.endsWith("/" + guest.id() + ".conf"))
                                .findAny();
                assertEquals(place.orElse(path), path, story);
                assertEquals(
                        before.getOrDefault(path, "").contains("lock:"),
                        text.contains("lock:"),
                        story);
                String old = before.getOrDefault(path, text);
                assertEquals(snapshotsIn(old), snapshotsIn(text), story);
                if (old.contains("uid=")) {
                    assertEquals(uidIn(old), uidIn(text), story);
                }
                assertEquals(volumesIn(old), volumesIn(text), story);
            }
        });
    }

    private static List<String> uidIn(String text) {
        return text.lines().filter(line -> line.startsWith("meta: ")).toList();
    }

    private static Set<String> volumesIn(String text) {
        return VOLUME.matcher(text).results().map(match -> match.group(1)).collect(toSet());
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
