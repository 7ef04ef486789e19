package org.jpmxcfs.fuse.cluster.separation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.cli.CommandRun;
import org.jpmxcfs.fuse.cluster.stopped.PredictedStart;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.history.undo.plan.RestorationPlan;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.history.view.Subject;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.fuse.proxmox.StoppedMachine;
import org.jpmxcfs.log.util.FileTree;
import org.jpmxcfs.materializer.history.ProgressListener;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A stopped node of a cluster leaves it without a plan. */
class ClusterTracesTest {
    private static final Map<String, String> OF_NODE =
            Map.of(
                    "nodes/b/lxc/200.conf",
                    "cores: 2\n",
                    "ha/resources.cfg",
                    "ct: 200\n",
                    "priv/jpmxcfs/tokens/backup",
                    "{}");

    private static final Map<String, String> OF_CLUSTER =
            Map.of(
                    "corosync.conf",
                    "totem {\n}\n",
                    "ha/manager_status",
                    "{}",
                    "priv/jpmxcfs/ca.crt",
                    "certificate",
                    "priv/jpmxcfs/ca.key",
                    "key",
                    "priv/jpmxcfs/invitations/c",
                    "{}",
                    "priv/jpmxcfs/switchover-request",
                    "{}");

    private static final Map<String, String> OF_OTHERS =
            Map.of("nodes/a/lxc/100.conf", "cores: 1\n", "firewall/100.fw", "[RULES]\n");

    @TempDir Path dir;
    private Path machine;

    @BeforeEach
    void prepare() throws IOException {
        machine = dir.resolve("machine");
        for (Map<String, String> files : List.of(OF_NODE, OF_CLUSTER, OF_OTHERS)) {
            StoppedMachine.write(machine, files);
        }
    }

    @Test
    void shouldRemoveOnlyWhatIsOfTheCluster() throws IOException {
        // when
        CommandRun left = leave(machine);

        // then
        Map<String, String> expected = new HashMap<>(OF_NODE);
        expected.putAll(OF_OTHERS);
        assertEquals(0, left.status(), left::toString);
        assertTrue(left.out().contains("nodes/a belongs to another node"), left::toString);
        assertEquals(expected, StoppedMachine.files(machine));
    }

    /** {@link NodeSeparationTest} has a cluster without an authority. */
    @Test
    @Tag("slow")
    void shouldFinishWhereverItWasKilled() throws IOException {
        // given
        long first = StoppedMachine.lastIndex(machine) + 1;
        CommandRun left = leave(machine, "--purge");
        long last = StoppedMachine.lastIndex(machine);
        assertTrue(left.out().contains("nodes/a: removed"), left::toString);
        assertEquals(OF_NODE, StoppedMachine.files(machine));
        assertTrue(last > first + 8, first + " to " + last);

        for (long index = first; index < last; index++) {
            // when
            Path killed = dir.resolve("killed-" + index);
            StoppedMachine.copyAfter(machine, index, killed);
            CommandRun again = leave(killed, "--purge");

            // then
            assertEquals(0, again.status(), again::toString);
            assertEquals(OF_NODE, StoppedMachine.files(killed), "killed after entry " + index);
            FileTree.delete(killed);
        }
    }

    /** Otherwise its next start would look for the cluster, and be read-only without it. */
    @Test
    @Tag("slow")
    void shouldStayAloneWhenAllFilesAreRestored() throws IOException {
        // given
        DataDirectory data = StoppedMachine.data(machine);
        long before = StoppedMachine.lastIndex(machine);
        leave(machine, "--purge");

        // when
        StoppedMachine.change(
                machine,
                tree -> {
                    try (OpenPast past = OpenPast.of(data)) {
                        RestorationPlan plan =
                                RestorationPlan.of(
                                        past,
                                        Subject.OfPath.EVERYTHING,
                                        Moment.after(before),
                                        RestorationTarget.of(tree),
                                        false,
                                        () -> {
                                            throw new AssertionError("no guest is overwritten");
                                        },
                                        ProgressListener.NONE);
                        plan.actions().forEach(plan::carryOut);
                    }
                });

        // then
        assertTrue(StoppedMachine.files(machine).containsKey("firewall/100.fw"));
        assertEquals(StartDecision.Mode.SINGLE, PredictedStart.of(data, "b", dir).mode());
        CommandRun again = leave(machine);
        assertTrue(again.err().contains("is in no cluster"), again::toString);
    }

    private static CommandRun leave(Path machine, String... options) {
        List<String> words =
                new ArrayList<>(List.of("cluster", "leave", "--to-local", "--yes", "--node=b"));
        words.add("--data-dir=" + StoppedMachine.data(machine));
        words.addAll(List.of(options));
        return CommandRun.of(words.toArray(String[]::new));
    }
}
