package org.jpmxcfs.fuse.proxmox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionPlan;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.cluster.rename.NodeRename;
import org.jpmxcfs.fuse.cluster.separation.NodeRemoval;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.fuse.files.ProtectedPaths;
import org.jpmxcfs.fuse.files.SharedFiles;
import org.jpmxcfs.fuse.machine.KeptFiles;
import org.jpmxcfs.fuse.status.OrderStatus;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of many nodes gets another name, is removed, or leaves and comes back. */
class ClusterChangesTest {
    private static final String NODE = "hamburg";

    @TempDir Path dir;
    private Path machine;

    @BeforeEach
    void prepare() throws Exception {
        machine = dir.resolve("machine");
        StoppedMachine.write(machine, ProxmoxCluster.files());
    }

    @Test
    void shouldLeaveNoOldNameAfterARenaming() throws IOException {
        // when
        NodeRename rename =
                new NodeRename(NODE, "cologne", machine, StoppedMachine.data(machine), line -> {});
        StoppedMachine.change(machine, rename::changeSharedTree);

        // then
        Map<String, String> after = StoppedMachine.files(machine);
        assertEquals(List.of(), naming(after, List.of(NODE)));
        assertEquals(7, ProxmoxCluster.guests(NODE).size());
        for (String guest : ProxmoxCluster.guests(NODE)) {
            assertEquals(
                    1, after.keySet().stream().filter(p -> isConfig(p, "cologne", guest)).count());
        }
    }

    private static boolean isConfig(String path, String node, String guest) {
        return path.startsWith("nodes/" + node + "/") && path.endsWith("/" + guest + ".conf");
    }

    @Test
    void shouldForgetARemovedNodeAndItsGuests() throws IOException {
        // given
        List<String> names = new ArrayList<>(ProxmoxCluster.guests(NODE));
        names.add(NODE);
        assertTrue(naming(StoppedMachine.files(machine), names).size() > 30);

        // when
        StoppedMachine.change(machine, tree -> remove(tree, machine));

        // then
        Map<String, String> after = StoppedMachine.files(machine);
        assertEquals(List.of(), naming(after, names));
        assertEquals(
                Set.of("lan", "wide"),
                References.partsOf("sdn/zones.cfg", after.get("sdn/zones.cfg")).sections().stream()
                        .map(SectionFile.Section::id)
                        .collect(Collectors.toSet()));
        assertTrue(after.get("user.cfg").contains("pool:web:Web servers:7001:local-lvm:"));
    }

    private static void remove(SharedFiles tree, Path machine) throws IOException {
        NodeRemoval.of(
                        NODE,
                        "berlin",
                        tree,
                        new OrderStatus(OrderStatus.Mode.COROSYNC, null, List.of()))
                .run(new KeptFiles(machine, Instant.now()));
    }

    @Test
    @Tag("slow")
    void shouldBeTheSameTreeAfterANodeHasLeftAndComeBack() throws Exception {
        // given a node that serves alone, and a cluster without it
        Path alone = dir.resolve("alone");
        StoppedMachine.write(alone, ProxmoxCluster.files());
        Files.createDirectories(alone.resolve("etc"));
        CommandRun separated =
                CommandRun.of(
                        "node",
                        "separate",
                        "--yes",
                        "--accept=" + Risk.SHARED_STORAGE,
                        "--node=" + NODE,
                        "--root=" + alone,
                        "--data-dir=" + StoppedMachine.data(alone));
        assertEquals(0, separated.status(), separated::toString);
        Map<String, String> first = StoppedMachine.files(machine);
        StoppedMachine.change(machine, tree -> remove(tree, machine));

        // when
        List<String> leftOut = new ArrayList<>();
        try (FormerTree former = FormerTree.in(StoppedMachine.data(alone).path())) {
            StoppedMachine.change(
                    machine,
                    tree -> {
                        AdoptionPlan plan =
                                AdoptionPlan.of(former.tree(), NODE, Map.of(), Set.of(), tree);
                        plan.carryOut(edit -> {});
                        leftOut.addAll(plan.leftOut());
                    });
        }

        // then all is there but keys, states, the membership, and replication between the two sides
        assertTrue(separated.out().contains("replication.cfg: without"), separated::toString);
        first.put("replication.cfg", "local: 7002-0\n\ttarget munich\n\tsource bremen\n");
        first.remove("corosync.conf");
        Map<String, String> expected = normalized(first);
        Map<String, String> after = normalized(StoppedMachine.files(machine));
        Set<String> different = new TreeSet<>(expected.keySet());
        different.addAll(after.keySet());
        different.removeIf(path ->
                expected.getOrDefault(path, "").equals(after.getOrDefault(path, ""))
                        || path.equals("corosync.conf")
                        || isMadeAgain(path)
                        || leftOut.stream().anyMatch(line -> line.startsWith(path)));
        assertEquals(Set.of(), different, leftOut::toString);
    }

    private static boolean isMadeAgain(String path) {
        return !path.equals("replication.cfg") && ProtectedPaths.isKeyLockOrState(path);
    }

    /** The files with their lines, and the items in these, in alphabetical order. */
    private static Map<String, String> normalized(Map<String, String> files) {
        Map<String, String> sorted = new TreeMap<>();
        files.forEach((path, text) ->
                sorted.put(
                        path,
                        text.lines()
                                .filter(line -> !line.isBlank())
                                .map(line ->
                                        String.join(
                                                ",",
                                                new TreeSet<>(
                                                        List.of(line.strip().split("[,\\s]+")))))
                                .sorted()
                                .collect(Collectors.joining("\n"))));
        return sorted;
    }

    /** The files that have one of these texts in their path or content. */
    private static List<String> naming(Map<String, String> files, List<String> texts) {
        return files.entrySet().stream()
                .filter(file ->
                        texts.stream()
                                .anyMatch(text ->
                                        (file.getKey() + "\n" + file.getValue()).contains(text)))
                .map(Map.Entry::getKey)
                .toList();
    }
}
