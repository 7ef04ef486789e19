package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.fuse.testing.Workplace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes and a witness, each in a network of its own. */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WitnessIT {
    private static final String PRESENT = "a member is seen";

    /** One life of a cluster: each part goes on where the one before has left it. */
    @Test
    void shouldSurviveTheLossOfAnyMemberAndKeepWhatOnlyTheWitnessHas() throws Exception {
        try (Cluster cluster = Cluster.ofOne(WitnessIT.class, 3, Cluster.SMALL, first -> {})) {
            Member one = cluster.member(1);
            Member two = cluster.member(2);
            Member witness = cluster.member(3);
            Until.holds("node1 takes changes", one::isQuorate);
            cluster.join(2, cluster.invite(2)).requireSuccess();
            two.start();
            cluster.join(3, cluster.invite(3, "--witness")).requireSuccess();
            witness.launch();
            awaitOnline(one, 3);
            Until.holds("it votes", () -> one.status().order().members().get(2).voter());

            stayOutOfSight(one);
            lose(witness, one);
            takeBack(witness, one);
            lose(one, two);
            takeBack(one, two);
            answerWithoutAMount(witness);
            showTheTreeReadOnly(witness, two);
            keepWhatOnlyTheWitnessHas(one, two, witness);
            beReadOnlyAlone(one, two, witness);
            leave(one, two, witness);
        }
    }

    /** HA takes each node that Proxmox sees for a place where guests can run. */
    private static void stayOutOfSight(Member one) throws IOException {
        assertFalse(Files.readString(one.path(".members")).contains("node3"));
        assertFalse(Files.readString(one.path(".version")).contains("node3"));
        assertFalse(Files.exists(one.path("nodes/node3")));
        String conf = Files.readString(one.path("corosync.conf"));
        String nodes = conf.substring(conf.indexOf("nodelist"), conf.indexOf("jpmxcfs {"));
        assertFalse(nodes.contains("node3"), conf);
        assertTrue(one.clusterStatus().out().contains("witness"));
        assertTrue(one.command("invite", "node4", "--witness").err().contains("a witness already"));
    }

    private static void lose(Member lost, Member present) throws Exception {
        boolean wasLeader = lost.number() < 3 && lost.isLeader();
        lost.kill();
        long begin = System.nanoTime();
        patiently(() -> Files.writeString(present.path("without-" + lost.name()), "x"));
        System.out.printf(
                "WitnessIT: a change %d ms after the loss of %s%s%n",
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin),
                lost.name(),
                wasLeader ? ", the leader" : "");
    }

    private static void takeBack(Member lost, Member present) throws Exception {
        if (lost.number() < 3) {
            lost.start();
            Until.holds("it takes changes", lost::isQuorate);
        } else {
            lost.launch();
        }
        awaitOnline(present, 3);
        Until.holds(
                "it has caught up",
                () ->
                        present.status().order().members().stream()
                                .allMatch(m -> m.lag() != null && m.lag() == 0));
    }

    private static void answerWithoutAMount(Member witness) throws IOException {
        assertFalse(witness.daemon().isMounted());
        CommandRun status = witness.clusterStatus();
        assertTrue(status.out().contains("witness"), status::toString);
        CommandRun history = witness.runOnData("history");
        assertTrue(history.out().contains("without-node1"), history::toString);
        CommandRun shown = witness.runOnData("show", "without-node1", "--at=-1s");
        assertEquals("x", shown.out(), shown::toString);

        Path copy = witness.daemon().beside("copy");
        witness.runOnData("restore", "/", "--into=" + copy).requireSuccess();
        assertEquals("x", Files.readString(copy.resolve("without-node1")));
        String mount = "--mount=" + witness.path("");
        CommandRun refused =
                witness.runOnData("restore", "--yes", "without-node1", "--at=-1s", mount);
        assertTrue(refused.err().contains("has no mount"), refused::toString);
        assertFalse(Files.exists(witness.path("without-node1")));
        Path archive = witness.daemon().beside("node3.tar");
        witness.runOnData("node", "backup", "--unencrypted", "--node=node3", archive.toString())
                .requireSuccess();
    }

    private static void showTheTreeReadOnly(Member witness, Member two) throws IOException {
        // given
        Path shown = witness.daemon().beside("shown");
        CommandRun mounted = witness.daemon().runOnData("mount", shown.toString(), "--read-only");
        assertTrue(mounted.requireSuccess().out().contains("mounted on " + shown));
        assertEquals("x", Files.readString(shown.resolve("without-node1")));

        // when
        patiently(() -> Files.writeString(two.path("without-node1"), "changed"));

        // then
        Until.holds(
                "the change is seen",
                () -> Files.readString(shown.resolve("without-node1")).equals("changed"));
        for (Cluster.Change change :
                List.<Cluster.Change>of(
                        () -> Files.writeString(shown.resolve("new"), "x"),
                        () -> Files.writeString(shown.resolve("without-node1"), "x"),
                        () -> Files.createDirectory(shown.resolve("directory")),
                        () -> Files.delete(shown.resolve("without-node1")))) {
            FileSystemException refused = assertThrows(FileSystemException.class, change::make);
            assertEquals("Read-only file system", refused.getReason());
        }
        CommandRun status = witness.daemon().run("cluster", "status", shown.toString());
        assertTrue(status.out().contains("witness"), status::toString);

        // when
        witness.daemon().run("umount", shown.toString()).requireSuccess();

        // then
        assertFalse(Workplace.mounts().contains(shown));
        assertTrue(witness.clusterStatus().out().contains("witness"), "it goes on");
        witness.daemon().runOnData("mount", shown.toString(), "--read-only").requireSuccess();
        assertEquals("changed", Files.readString(shown.resolve("without-node1")));
        patiently(() -> Files.writeString(two.path("without-node1"), "x"));
    }

    /** A quorum device only counts votes, so the second node would begin with its older tree. */
    private static void keepWhatOnlyTheWitnessHas(Member one, Member two, Member witness)
            throws Exception {
        // given
        lose(two, one);
        patiently(() -> Files.writeString(one.path("while-two-was-off"), "newest"));
        one.kill();

        // when
        two.start();
        patiently(() -> Files.writeString(two.path("after"), "x"));

        // then
        assertEquals("newest", Files.readString(two.path("while-two-was-off")));
        Until.holds("the witness hands the lead over", two::isLeader);
        takeBack(one, two);
        assertEquals("x", Files.readString(one.path("after")));
    }

    private static void beReadOnlyAlone(Member one, Member two, Member witness) throws Exception {
        witness.stop();
        assertFalse(Workplace.mounts().contains(witness.daemon().beside("shown")));
        two.kill();
        Until.holds("no majority", () -> !one.isQuorate());
        assertThrows(IOException.class, () -> Files.writeString(one.path("alone"), "x"));
        assertEquals("x", Files.readString(one.path("after")));
        two.start();
        Until.holds("a majority again", one::isQuorate);
        CommandRun health = one.daemon().run("health", one.path("").toString());
        assertTrue(health.out().contains("the witness, is offline"), health::toString);
    }

    private static void leave(Member one, Member two, Member witness) throws Exception {
        witness.launch();
        awaitOnline(one, 3);
        one.command("remove", "node3", "--yes").requireSuccess();
        awaitOnline(two, 2);
        assertFalse(Files.readString(two.path("corosync.conf")).contains("jpmxcfs {"));

        // A machine without Proxmox has no directory /etc/pve.
        ProcessHandle daemon = witness.daemon().process();
        Files.deleteIfExists(witness.path(""));
        witness.daemon().run("umount", witness.path("").toString()).requireSuccess();
        Workplace.awaitEnd(daemon);
    }

    private static void awaitOnline(Member seen, int count) {
        Until.holds(PRESENT, () -> seen.status().order().onlineCount() == count);
    }
}
