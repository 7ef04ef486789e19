package org.jpmxcfs.fuse.it.cluster;

import static org.jpmxcfs.fuse.it.cluster.Cluster.patiently;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jpmxcfs.fuse.it.InProcess;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Changes on trial in a cluster of three of the program's own. */
@LongTest(Subject.HISTORY)
class TrialIT {
    private static Cluster cluster;

    @BeforeAll
    static void startCluster() throws IOException {
        cluster = Cluster.of(TrialIT.class, 3);
    }

    @AfterAll
    static void stopCluster() throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    @BeforeEach
    void writeFiles() throws Exception {
        cluster.awaitQuorate();
        patiently(() -> Files.createDirectories(cluster.member(1).path("firewall")));
        patiently(() -> Files.writeString(cluster.member(1).path("storage.cfg"), "old"));
        patiently(() -> Files.writeString(cluster.member(1).path("firewall/cluster.fw"), "old"));
        cluster.awaitEqual();
    }

    @Test
    void shouldUndoChangesAfterTheDeathOfTheNodeWhereTheTrialBegan() throws Exception {
        // given
        run("try", 1, "--for=30s");
        patiently(() -> Files.writeString(cluster.member(2).path("storage.cfg"), "new"));
        patiently(() -> Files.writeString(cluster.member(3).path("firewall/cluster.fw"), "new"));
        Until.holds(
                "the third node knows what is pending",
                () ->
                        run("try", 3, "--status")
                                .out()
                                .matches(
                                        "(?s).*\nfirewall/cluster.fw .* on \\S+3 +will be reverted\nstorage.cfg .* reverted\n"));

        // when
        cluster.member(1).kill();

        // then
        for (Member member : cluster.others(cluster.member(1))) {
            awaitText("old", member.path("storage.cfg"));
            awaitText("old", member.path("firewall/cluster.fw"));
        }
        String history =
                InProcess.run(
                                "history",
                                "--steps",
                                cluster.member(2).path("storage.cfg").toString())
                        .requireSuccess()
                        .out();
        assertTrue(history.contains("root (jpmxcfs-undo)"), history);
        cluster.member(1).start();
        cluster.awaitQuorate();
        cluster.awaitEqual();
        Until.holds(
                "it says so",
                () -> run("try", 1, "--status").out().contains("it has reverted 2 files"));
    }

    @Test
    void shouldKeepWhatIsConfirmedOnAnotherNode() throws Exception {
        // given
        String begun = run("try", 1, "--for=2m", "--json").out();
        assertTrue(begun.contains("\"seconds\":120"), begun);
        patiently(() -> Files.writeString(cluster.member(1).path("storage.cfg"), "new"));

        // when
        run("confirm", 2);
        run("try", 3, "--for=1s", "firewall");
        Until.holds(
                "a later trial is over",
                () -> run("try", 3, "--status").out().contains("no file was reverted"));

        // then
        assertEquals("new", Files.readString(cluster.member(3).path("storage.cfg")));
    }

    @Test
    void shouldNameTheEditOfAColleagueAndBringItBackByOneUndo() throws Exception {
        // given
        Path storages = cluster.member(2).path("storage.cfg");
        Path firewall = cluster.member(1).path("firewall/cluster.fw");
        run("try", 1, "--for=10m");
        patiently(() -> Files.writeString(firewall, "[OPTIONS]\nenable: 1\n"));
        String colleague = "dir: nas\n\tpath /mnt/nas\n";
        CommandRun.of(
                        "sh",
                        "-ec",
                        "echo 54322 >/proc/self/loginuid; printf %s \"$1\" >\"$0\"",
                        storages.toString(),
                        colleague)
                .requireSuccess();
        cluster.awaitEqual();
        Until.holds(
                "the status names the colleague",
                () -> run("try", 1, "--status", "--json").out().contains("[\"54322 (sh) on "));

        // when
        String said = run("try", 1, "--cancel").out();

        // then
        String named = "(?s).*reverted the edits of 54322 \\(sh\\) on \\S+: storage.cfg\n.*";
        assertTrue(said.matches(named), said);
        awaitText("old", storages);
        Until.holds("the cluster log says so", () -> run("log", 3).out().matches(named));

        // and when
        String row = run("history", 2, "storage.cfg", "-n", "1").out().lines().toList().get(1);
        run("undo", 2, row.strip().split(" +", -1)[1], "storage.cfg", "--yes");

        // then
        assertEquals(colleague, Files.readString(storages));
        cluster.awaitEqual();
        assertEquals("old", Files.readString(firewall));
    }

    @Test
    void shouldComeBackFromAddressesThatCutTheNodesOff() throws Exception {
        // given
        Path file = cluster.member(1).path("corosync.conf");
        String old = Files.readString(file);
        run("try", 1, "--for=20s");

        // when every node gets an address where it is not
        String wrong = old.replaceAll("(ring0_addr: \\d+\\.\\d+\\.\\d+\\.)(\\d+)", "$120$2");
        int version = version(old);
        patiently(() -> Files.writeString(file, withVersion(wrong, version + 1)));
        Until.holds(
                "the cluster is cut",
                () -> cluster.members().stream().noneMatch(Member::isQuorate));

        // then
        String back = withVersion(old, version + 2);
        for (Member member : cluster.members()) {
            awaitText(back, member.path("corosync.conf"));
            awaitText(back, member.daemon().beside("corosync/corosync.conf"));
        }
        cluster.awaitQuorate();
        patiently(() -> Files.writeString(cluster.member(3).path("again"), "written"));
        cluster.awaitEqual();
    }

    private static int version(String conf) {
        return Integer.parseInt(conf.replaceAll("(?s).*config_version: (\\d+).*", "$1"));
    }

    private static String withVersion(String conf, int version) {
        return conf.replaceAll("config_version: \\d+", "config_version: " + version);
    }

    private static void awaitText(String text, Path file) {
        Until.holds(() -> file + " is back", () -> Files.readString(file).equals(text));
    }

    private static CommandRun run(String command, int member, String... arguments) {
        List<String> all = new ArrayList<>(List.of(command));
        all.addAll(List.of(arguments));
        all.add("--mount=" + cluster.member(member).path(""));
        return InProcess.run(all.toArray(String[]::new)).requireSuccess();
    }
}
